import { flattened } from '../../base/lists.js';
import { hasUnrepairedFault } from '../faults/unrepaired-faults.js';
import type { RunResult, Violation } from '../../engine/index.js';
import { isComposed } from '../../engine/layout/parts-of.js';
import { addedBy, type Added } from './added.js';
import { beforeFinalReads, needsQuietPeriod } from '../description/final-reads.js';
import type { ExploredFindings } from './explored-run.js';
import { finalReadsStalls } from './final-reads-coverage.js';
import type { Check, CheckResult, FinishedRun } from './check.js';
import { checksOf, namesOfChecks } from './checks.js';
import { isAsWritten, provenCoverage, triesCorruptions } from './corruptions.js';
import { asLimit, type CheckCoverage } from './coverage.js';
import { withEnvironment } from '../swarm/swarm-environment.js';
import { recoveryStart } from '../liveness/recovery-period.js';
import { whyNoMajority } from '../liveness/progress.js';
import { findStalls, type Stall } from '../liveness/stalls.js';
import { whyUnchecked } from './undecided.js';
import { NO_BUG, type Scenario } from '../schema/scenario.js';
import type { OnlineFindings, Watch } from './watch.js';
import { type JudgedRun, type RunOptions } from './scenario-run.js';
import { coverageOf } from './run-coverage.js';

type EndedWatch = Pick<Watch, 'events' | 'findings'> & Partial<Pick<Watch, 'hasRecovered'>>;

/** Collects the results of a run's invariants and of its scenario's checks. */
export function applyChecks(
  general: Scenario,
  options: RunOptions,
  result: RunResult,
  watch?: EndedWatch,
  explored?: ExploredFindings,
): JudgedRun {
  const scenario = withEnvironment(general, options);
  const run = finishedRun(scenario, options, result, watch, explored);
  const checks = scenario.history === 'measured' ? [] : checksOf(general);
  const results = checks.map((check) => ({ ...check.judge(run), stage: check.stage }));
  const { judgement, boundaries, properties, progress } = detailsOf(results);
  const asked = namesOfChecks(general).filter((name) => name !== 'progress' || progress?.unjudged === null);
  const online = watch?.findings(result.violations, asked) ?? null;
  const violations = orderedViolations(result, results, online, explored);
  const mustProve = violations.length === 0 && run.isComplete && triesCorruptions(scenario, options);
  const ofChecks = mustProve
    ? provenCoverage(checks, results, run, options)
    : flattened(results.map((one) => one.coverage));
  const facts = { result, judgement, boundaries, isAsWritten: isAsWritten(scenario, options) };
  const coverage = [
    ...coverageOf(scenario, facts, [...ofChecks, ...unmeasuredChecks(general)]),
    ...(explored?.coverage ?? []),
  ];
  const { requireChecks = facts.isAsWritten || !run.workload.hasMajority } = options;
  const undecided =
    violations.length > 0 ? null : (whyUnfinished(run, results) ?? (requireChecks ? whyUnchecked(coverage) : null));
  return {
    scenario,
    seed: options.seed,
    bug: bugOf(scenario, options),
    added: addedBy(options),
    violations,
    undecided,
    stalls: options.explored === 'safety' ? [] : stallsOf(run),
    coverage,
    judgement,
    ...(isComposed(scenario.protocol) && { boundaries }),
    properties,
    progress,
    online,
    result,
  };
}

function finishedRun(
  scenario: Scenario,
  options: RunOptions,
  result: RunResult,
  watch: EndedWatch | undefined,
  explored: ExploredFindings | undefined,
): FinishedRun {
  const workload = beforeFinalReads(result);
  const hasReachedMark = result.ending === 'reached-mark';
  return {
    // No deadline after the mark can be missed.
    scenario: hasReachedMark ? { ...scenario, until: workload.virtualTime } : scenario,
    addedFaults: options.faults ?? [],
    result,
    workload,
    events: watch?.events,
    recoveryFrom: recoveryStart(workload.quietSince, scenario, options),
    recoveryFromFor: (within) => recoveryStart(workload.quietSince, scenario, options, within),
    isComplete: result.ending === 'finished' || hasReachedMark || watch?.hasRecovered === true,
    needsQuietPeriod: options.explored === undefined && needsQuietPeriod(scenario),
    livenessWaived: explored?.cutShort ?? whyLivenessWaived(scenario, options, workload),
    evidence: options.evidence !== false,
  };
}

function detailsOf(results: readonly CheckResult[]): Required<NonNullable<CheckResult['details']>> {
  const details = results.map((one) => one.details ?? {});
  return {
    judgement: details.find((one) => one.judgement !== undefined)?.judgement ?? null,
    boundaries: flattened(details.map((one) => one.boundaries ?? [])),
    properties: flattened(details.map((one) => one.properties ?? [])),
    progress: details.find((one) => one.progress !== undefined)?.progress ?? null,
  };
}

/** Returns the violations of a run. The first names the failure, so repros depend on their order. */
function orderedViolations(
  result: RunResult,
  results: readonly (CheckResult & Pick<Check, 'stage'>)[],
  online: OnlineFindings | null,
  explored: ExploredFindings | undefined,
): Violation[] {
  const of = (stage: Check['stage']): Violation[] =>
    flattened(results.map((one) => (one.stage === stage ? one.violations : [])));
  const violations = [...result.violations];
  if (result.ending === 'livelock')
    violations.push({
      kind: 'safety',
      property: 'no-livelock',
      message: result.endingMessage,
      time: result.virtualTime,
    });
  violations.push(...of('history'));
  if (violations.length === 0) violations.push(...(explored?.violations ?? []));
  violations.push(...of('outcomes'), ...of('events'));
  violations.push(...onlineViolations(online, violations));
  return violations.length > 0 ? violations : of('service');
}

/** Explains why the run or one of its checkers stopped before reaching a result. */
function whyUnfinished({ result, isComplete }: FinishedRun, results: readonly CheckResult[]): string | null {
  if (!isComplete) return result.endingMessage;
  return results.find(({ unfinished }) => unfinished !== undefined)?.unfinished ?? null;
}

/** Lists the checks that `history: measured` has removed. They remain in the input, and their names need no parsing. */
function unmeasuredChecks(scenario: Scenario): CheckCoverage[] {
  if (scenario.history !== 'measured') return [];
  const reason = 'history is "measured", so operations and events are not kept';
  const isAccepted = scenario.notChecked?.['history'] !== undefined;
  const gap = isAccepted
    ? { reason }
    : ({ reason: `${reason}; to accept that, set notChecked.history to your reason`, code: 'unmeasured' } as const);
  return namesOfChecks({ ...scenario, ...scenario.input } as Scenario).map((check) => asLimit({ check, ...gap }));
}

function stallsOf({ scenario, result, workload, recoveryFrom }: FinishedRun): Stall[] {
  const ofWorkload = result.ending === 'finished' ? findStalls(scenario, workload, recoveryFrom) : [];
  return [...ofWorkload, ...finalReadsStalls(result)];
}

/**
 * Returns the reason why liveness is not required in this run, if there is one. A scenario's liveness properties are
 * written with its own faults in mind. They no longer apply if extra faults, such as those injected in the visualizer,
 * have permanently left the cluster without a majority.
 */
function whyLivenessWaived(scenario: Scenario, added: Added, result: RunResult): string | undefined {
  const { faults = [], interventions = [] } = added;
  const wasChanged =
    hasUnrepairedFault(faults, scenario) || interventions.some((one) => one.do !== 'reseed' && one.do !== 'request');
  return wasChanged && !result.hasMajority ? whyNoMajority(scenario, faults, result) : undefined;
}

/**
 * Returns the violation that stopped the run early, unless the final check has already reported it. This is needed
 * because the final check may run out of budget before it finds the same violation again.
 */
function onlineViolations(online: OnlineFindings | null, found: readonly Violation[]): Violation[] {
  const refuted = online?.refuted ?? null;
  if (refuted === null || found.some(({ property }) => property === refuted.property)) return [];
  const { property, event, time } = refuted;
  return [
    { kind: 'safety', property, message: `not ${property}: the violation was detected during the run`, time, event },
  ];
}

/** Returns the planted bug requested in the options, falling back to the scenario's. */
export function bugOf(scenario: Scenario, options: RunOptions): string | undefined {
  return options.bug ?? (scenario.bug === NO_BUG ? undefined : scenario.bug);
}
