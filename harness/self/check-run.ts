import type { Observation } from '../../engine/control/aftermath.js';
import { isEndless, kindOf } from '../../engine/faults/fault.js';
import { hasTarget, targetOf } from '../../engine/faults/target-key.js';
import type { Fault, Micros, SimulationConfig, Violation } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { formatDuration, seconds } from '../../engine/time.js';
import type { CheckCoverage } from '../check/coverage.js';
import { asExpected, type RunOptions, type ScenarioRun } from '../run/scenario-run.js';
import type { SelfCheck } from '../schema/self-check-schema.js';
import type { WarningKind } from '../warnings/warning.js';
import { judgeOutcome, noVerdict, type Finding, type FindingKind, type OutcomeVerdict } from './judge-outcome.js';
import { freshRunner } from './serial-runs.js';

export const LINEARIZABLE = 'linearizable';
/** A longer delay of a message is a fault, which excuses errors. A shorter one only chooses an interleaving. */
export const HOLD_MAX: Micros = seconds(0.5);
const WARNINGS: Partial<Record<FindingKind, WarningKind>> = {
  error: 'error',
  'side effect': 'side-effect',
  'minor difference': 'side-effect',
};

/** Queues of jobs commonly take a minute to notice a lost worker. */
export function settleTime({ settle }: SelfCheck, hasFaults: boolean): Micros {
  return settle ?? seconds(hasFaults ? 65 : 1);
}

/** Adds the result of the check with `model: self` to a run whose other checks are done. */
export function withOutcomeCheck(
  run: ScenarioRun,
  seen: Observation | undefined,
  config: SimulationConfig,
  options: RunOptions,
): ScenarioRun {
  if (run.verdict === 'violation' || run.result.ending !== 'finished') return run;
  const verdict = judgeRun(run, seen, config);
  const { finding, unjudged } = verdict;
  const warnings = run.warnings.filter(({ kind }) => kind !== 'error' || verdict.coversErrors !== true);
  const found = finding?.kind ?? verdict.accepted;
  const covered = {
    ...run,
    ...(found && { finding: { kind: found, isAccepted: finding === undefined } }),
    warnings,
    coverage: [...run.coverage, ...outcomeCoverage(verdict)],
  };
  const concluded = (changes: Pick<ScenarioRun, 'verdict' | 'violations' | 'undecided'>): ScenarioRun => ({
    ...covered,
    ...changes,
    expected: asExpected(run.scenario, changes.verdict, changes.violations),
  });
  if (finding === undefined) {
    if (unjudged === undefined || run.verdict !== 'ok' || (options.requireChecks === false && verdict.isConclusive))
      return covered;
    return concluded({
      verdict: 'undecided',
      violations: [],
      undecided: `${LINEARIZABLE} was not checked: ${unjudged}`,
    });
  }
  const kind = WARNINGS[finding.kind];
  if (kind === undefined)
    return concluded({ verdict: 'violation', violations: [violationOf(finding, run)], undecided: null });
  return { ...covered, warnings: [{ kind, message: finding.message, cause: finding.name }, ...warnings] };
}

export function outcomeCoverage({ unjudged, unstable, notChecked }: OutcomeVerdict): CheckCoverage[] {
  return [
    { check: LINEARIZABLE, reason: unjudged ?? null, isRequired: true },
    ...unstable.map((check) => ({
      check,
      reason: 'differs between two runs of the same serial order',
      isRequired: false,
    })),
    ...notChecked.map((one) => ({ ...one, isRequired: false })),
  ];
}

function judgeRun(
  { scenario, result }: ScenarioRun,
  seen: Observation | undefined,
  config: SimulationConfig,
): OutcomeVerdict {
  const check = scenario.selfCheck!;
  const faults = result.struckFaults.filter((fault) => !isHold(fault));
  if (seen === undefined || faults.some(isEndless))
    return noVerdict('a request or a fault was still open at the end of the run');
  if (seen.replies.length === 0) return noVerdict('no request was sent', true);
  const idle = scenario.until - seen.replies.at(-1)!.endedAt;
  const { simulated } = nodeKindOf(scenario.protocol);
  const verdict = judgeOutcome(seen, check, {
    faultsFrom: Math.min(...faults.map(({ at = 0 }) => at - 1)),
    restarted: [...new Set(faults.flatMap(killedBy))],
    settle: idle,
    runner: {
      fresh: freshRunner(
        { ...config, protocol: { ...config.protocol, ...(simulated && { nodeKind: simulated }) } },
        result.history[0]!.time,
      ),
    },
  });
  const needed = settleTime(check, faults.length > 0 && verdict.finding !== undefined);
  const hasSettled = Math.min(idle, scenario.until - result.quietSince) >= needed;
  return hasSettled
    ? verdict
    : noVerdict(`the run must last for ${formatDuration(needed)} after its last request and fault`);
}

function isHold(fault: Fault): boolean {
  if (fault.do !== 'link') return false;
  const { latency, ...rest } = fault.rule;
  return (
    Object.keys(rest).length === 0 && latency !== undefined && 'constant' in latency && latency.constant <= HOLD_MAX
  );
}

function killedBy(fault: Fault): string[] {
  return kindOf(fault).family === 'crash' && hasTarget(fault) ? ([targetOf(fault)].flat() as string[]) : [];
}

function violationOf({ name, message, comparison, involved }: Finding, { result }: ScenarioRun): Violation {
  const operations = involved.map(
    ({ reply }) =>
      result.history.find(
        ({ type, process, time }) => type === 'invoke' && process === reply.process && time === reply.operation.at,
      )!.index,
  );
  return { property: LINEARIZABLE, message, cause: name, evidence: { operations, comparison } };
}
