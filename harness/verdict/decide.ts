import type { RecordedViolation, Violation } from '../../engine/index.js';
import { isElectionRule } from '../../engine/programs/election-rules.js';
import { optional } from '../check/coverage.js';
import type { RunEvidence, RunOptions, ScenarioRun } from '../check/scenario-run.js';
import { unrepeated } from './unrepeated.js';
import { asViolation, DEFECTS, forbids, WARNING_KINDS, type Warning } from '../wording/warning.js';
import { ONE_RUN, outcomeFields, outcomeOf } from './outcome.js';
import { evidenceOfRun, type DecidedRun } from './run-evidence.js';
import { isOfHistory } from '../check/liveness.js';

/** The options of a run that bear on its verdict. The scenario adds `strict` and `expects`. */
export type Policy = Pick<RunOptions, 'sought' | 'warnings' | 'waives'>;

const WAIVED = 'a shrunk run may lack the operations or the random choices that this needs';

/** Turns the results of a run's checks into its verdict and its outcome. */
export function decide(collected: RunEvidence, policy: Policy = {}): ScenarioRun {
  return withOutcome(withVerdict(collected, policy));
}

/** Gives a run its outcome, which must be renewed if the run gains a question. */
export function withOutcome(run: DecidedRun): ScenarioRun {
  const { verdict: outcome, whyUndecided = null } = outcomeFields(outcomeOf(evidenceOfRun(run), ONE_RUN));
  return { ...run, outcome, whyUndecided: run.undecided ?? whyUndecided };
}

function withVerdict(collected: RunEvidence, policy: Policy): DecidedRun {
  const { defects: _, ...run } = withoutWaived(withDefects(collected, policy), policy);
  const { scenario, violations } = run;
  const sought = typeof scenario.expects === 'object' ? scenario.expects.violation : undefined;
  if (violations.length > 0) {
    const shown = violations.filter(({ property }) => property === sought);
    const expected = violations.every((violation) => shown.some((other) => isSameFailure(violation, other)));
    return { ...run, verdict: 'violation', undecided: null, expected };
  }
  const isDecided = run.undecided === null;
  return { ...run, verdict: isDecided ? 'ok' : 'undecided', expected: isDecided && sought === undefined };
}

/** Decides a run again, after a repetition has shown a further violation. That one names the failure. */
export function failedWith(run: RunEvidence, violation: Violation): ScenarioRun {
  return decide({ ...run, violations: [violation, ...run.violations] });
}

/** Fails a run that has no violation, if another execution of the same run had one. */
export function keepingViolation(run: ScenarioRun, seen: RecordedViolation | undefined): ScenarioRun {
  return seen === undefined || run.violations.length > 0 ? run : failedWith(run, unrepeated(seen));
}

/** One step can break several invariants, and one history several rules of its check. */
function isSameFailure(a: Violation, b: Violation): boolean {
  if (a.property === b.property) return true;
  if (isOfHistory(a)) return isOfHistory(b) && a.part === b.part;
  return a.event !== undefined && b.event !== undefined && a.time === b.time && a.node === b.node;
}

/** Moves the findings that fail the run from its warnings to its violations. */
function withDefects(run: RunEvidence, policy: Policy): RunEvidence {
  const { scenario, violations: ofChecks, warnings, defects = [] } = run;
  if (warnings.length === 0 && defects.length === 0) return run;
  const forbidden = forbiddenWarnings(run, policy);
  const moved = (some: readonly Warning[]): Violation[] => some.map((warning) => violationOf(warning, run));
  const without = (some: readonly Warning[]): Warning[] => warnings.filter((warning) => !some.includes(warning));
  // The repro of a broken rule keeps its property, even if harm follows.
  const hasSoughtRule = isElectionRule(policy.sought) && forbidden[0]?.kind === policy.sought;
  if (forbidden.length > 0 && (ofChecks.length === 0 || hasSoughtRule))
    return { ...run, violations: [...moved(forbidden), ...ofChecks], warnings: without(forbidden) };
  if (ofChecks.length === 0) {
    const isDefect = (warning: Warning): boolean => defects.some(({ cause }) => cause === warning.cause);
    return { ...run, violations: defects, warnings: without(warnings.filter(isDefect)) };
  }
  // Beside a failure, the other findings explain it. An expected violation must not hide a further defect.
  if (typeof scenario.expects !== 'object') return run;
  const further = forbidden.filter(({ kind }) => DEFECTS.includes(kind) && !isElectionRule(kind));
  return { ...run, violations: [...ofChecks, ...moved(further)], warnings: without(further) };
}

function forbiddenWarnings({ scenario, warnings, finding }: RunEvidence, policy: Policy): Warning[] {
  const examined = policy.warnings === false ? DEFECTS : WARNING_KINDS;
  // Correct code often shows a minor difference, such as a temporary file after a crash, so `true` does not forbid it.
  const allowed = scenario.strict === true && finding?.kind === 'minor difference' ? 'side-effect' : undefined;
  const kinds = examined.filter((kind) => kind !== policy.sought && kind !== allowed && forbids(scenario, kind));
  return [policy.sought, ...kinds].flatMap((kind) => warnings.filter((warning) => warning.kind === kind));
}

function violationOf(warning: Warning, { result }: RunEvidence): Violation {
  const rule = result.brokenRules?.find(({ kind, node }) => kind === warning.kind && node === warning.node);
  return { ...asViolation(warning), ...(rule && { event: rule.event }) };
}

/** If the policy waives every violation, their properties are listed as not checked instead. */
function withoutWaived(run: RunEvidence, { waives }: Policy): RunEvidence {
  const { violations } = run;
  if (waives === undefined || violations.length === 0) return run;
  if (!violations.every((violation) => waives(violation, run))) return run;
  const violated = new Set(violations.map(({ property }) => property));
  return {
    ...run,
    violations: [],
    stalls: [],
    progress: violated.has('progress') ? null : run.progress,
    coverage: run.coverage.map((entry) => (violated.has(entry.check) ? optional(entry.check, WAIVED) : entry)),
    properties: run.properties.map((judged) =>
      judged.verdict === 'violation' ? { property: judged.property, verdict: 'undecided', says: WAIVED } : judged,
    ),
  };
}
