import { MEASURED_UNKNOWN_MAX } from '../../engine/clients/operation-ledger.js';
import type { Aftermath, Continuation, Steering } from '../../engine/control/aftermath.js';
import { seconds, type HostServices, type Micros, type ObservedEvent, type Violation } from '../../engine/index.js';
import type { Wait } from '../../engine/programs/wait.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { CheckCoverage } from '../check/coverage.js';
import { isLivenessViolation } from '../check/liveness.js';
import { patienceOf } from '../check/stalls.js';
import { beforeFinalReads } from '../run/final-reads.js';
import {
  asExpected,
  type ContinuationShortcuts,
  type JudgedRun,
  type RunOptions,
  type ScenarioRun,
} from '../run/scenario-run.js';
import { AwaitedCondition } from './awaited-condition.js';
import { findWarnings, healedNote, isMerelyLong, stallWarning, type Findings } from './find-warnings.js';
import { lostCommits } from './lost-commits.js';
import { NO_PROBES, Outstanding, resumedAt, servedAgainText } from './outstanding.js';
import { SteadyState } from './steady-state.js';
import { roughly } from './warning-text.js';
import { strictProperty, WARNING_KINDS, type Warning } from './warning.js';

/** A continuation that reaches its limit of events sooner than this cannot tell late from never. */
const CONCLUSIVE_MIN = seconds(5);
const WARNINGS_MAX = 50;

/** Runs the same run again, without a trace or an observer. */
export type Repeat = <T>(host: Pick<HostServices, 'locatedWaits'>, examine: (aftermath: Aftermath) => T) => T;

interface FollowOptions extends Pick<Findings, 'locate' | 'awaited'> {
  readonly shortcuts: ContinuationShortcuts | undefined;
  /** The duration after which the continuation ends in any case. */
  readonly needed: Micros | undefined;
}

type Follow = (aftermath: Aftermath, needed?: Micros) => Findings;

/**
 * Accounts for every operation of a run that its checks have passed, and diagnoses a liveness violation. If anything is
 * outstanding, the run is continued. If something then hangs, it is repeated to find the source line.
 *
 * @param events the events that the run's properties were checked against
 */
export function account(
  run: JudgedRun,
  options: RunOptions,
  aftermath: Aftermath,
  repeat: Repeat,
  events: readonly ObservedEvent[],
): ScenarioRun {
  const [first] = run.violations;
  const isWanted = options.sought !== undefined || (options.warnings !== false && options.explored === undefined);
  const hasEnded = run.result.ending === 'finished' || run.verdict === 'ok';
  if (!isWanted) return { ...run, warnings: [] };
  const shortcuts = shortcutsFor(run, options);
  if (!hasEnded || (first !== undefined && !isLivenessViolation(run, first)) || shortcuts?.isSuperseded(run) === true)
    return withStallWarnings(run, lostCommits(aftermath.trouble()));
  const locate = options.host?.locate ?? ((frame) => frame);
  const follow: Follow = (one, needed) =>
    followUp(run, one, { locate, awaited: AwaitedCondition.of(run, events), shortcuts, needed });
  let findings = options.live === true && mayContinue(run, aftermath) ? repeat({}, follow) : follow(aftermath);
  // A refuted symptom is never assumed again, so the result is that of a worker that already knew the samples.
  while (!isConfirmed(findings, shortcuts)) findings = repeat({}, follow);
  const symptoms = shortcuts && { symptoms: symptomsIn(findings) };
  if (shortcuts?.isSample !== true) findings = withSourceLines(findings, repeat, follow);
  const stalls = run.stalls.filter((stall) => !isMerelyLong(stall, findings));
  const warnings = inOrder(findWarnings({ ...findings, run: { ...run, stalls } }));
  const violations = run.violations.map((one) => (one === first ? withDiagnosis(one, warnings, findings) : one));
  const coverage = [...run.coverage, ...limitsOf(findings)];
  return { ...run, result: aftermath.result, violations, stalls, coverage, warnings, ...symptoms };
}

/** A continuation is never shortened if a verdict or a diagnosis depends on it. */
function shortcutsFor({ verdict, scenario }: JudgedRun, options: RunOptions): ContinuationShortcuts | undefined {
  const { strict = false } = scenario;
  return verdict === 'ok' && strict === false ? options.shortcuts : undefined;
}

function isConfirmed({ steady }: Findings, shortcuts: ContinuationShortcuts | undefined): boolean {
  return [...(steady?.assumed ?? [])].every((symptom) => shortcuts?.isLasting(symptom));
}

/** A continuation that ends in a violation must not be shortened, so none of its symptoms counts as lasting. */
function symptomsIn({ steady, trouble, probes, violation, obstacle }: Findings): ReadonlyMap<string, number> {
  const isWhole = (violation ?? obstacle) === undefined;
  const outcomes = steady?.outcomes(trouble, probes) ?? [];
  return new Map(Array.from(outcomes, ([symptom, cases]) => [symptom, isWhole ? cases : 0]));
}

/** Repeats the run to find the lines of its waits. A program that does not repeat its run keeps them without lines. */
function withSourceLines(findings: Findings, repeat: Repeat, follow: Follow): Findings {
  const { outstanding, trouble, steady, run } = findings;
  const waits = outstanding.waits(trouble);
  const locatedWaits = new Set(waits.flatMap(({ id, stack }) => (stack === undefined ? id : [])));
  if (!findings.isConclusive || locatedWaits.size === 0) return findings;
  // A campaign already knows that these waits never end, so it follows them only until their code has come to rest.
  const isBrief = steady !== undefined && waits.every(({ isTentative }) => isTentative !== true);
  const again = repeat({ locatedWaits }, (aftermath) =>
    aftermath.result.digest === run.result.digest
      ? follow(aftermath, isBrief ? steady.restingTime : undefined)
      : findings,
  );
  if (!isBrief) return again;
  const located = new Map(again.trouble.waits.map((wait) => [wait.id, wait]));
  const withLine = (wait: Wait): Wait => {
    const { stack = [], reason } = located.get(wait.id) ?? wait;
    return locatedWaits.has(wait.id) ? { ...wait, stack, reason } : wait;
  };
  return { ...findings, trouble: { ...trouble, waits: trouble.waits.map(withLine) } };
}

/** Completes a run that cannot be continued. */
export function withStallWarnings(run: JudgedRun, others: readonly Warning[] = []): ScenarioRun {
  return { ...run, warnings: [...others, ...run.stalls.map(stallWarning)] };
}

/** The processes of a live run are gone once it has reached its end, so only a repetition can show their waits. */
function mayContinue(run: JudgedRun, aftermath: Aftermath): boolean {
  const trouble = aftermath.trouble();
  return (
    !nodeKindOf(run.scenario.protocol).canCopyState || new Outstanding(run, trouble).steer(trouble, NO_PROBES) !== 'end'
  );
}

function followUp(
  run: JudgedRun,
  aftermath: Aftermath,
  { locate, awaited, shortcuts, needed = Infinity }: FollowOptions,
): Findings {
  const atEnd: Continuation = { trouble: aftermath.trouble(), probes: NO_PROBES };
  const outstanding = new Outstanding(run, atEnd.trouble);
  const isSettled = ({ trouble, probes }: Continuation): boolean => outstanding.steer(trouble, probes) === 'end';
  const hasWorkload = (run.scenario.clients?.operations.length ?? 0) > 0;
  const { isRealTime } = nodeKindOf(run.scenario.protocol);
  const steady = shortcuts && new SteadyState(aftermath, outstanding, shortcuts);
  const steer: Steering = (trouble, probes) => {
    if (trouble.now - outstanding.end >= needed) return 'end';
    const next = outstanding.steer(trouble, probes);
    if (next !== 'end') return steady?.poll(trouble, probes) ?? next;
    if (awaited?.isPending(trouble) !== true) return next;
    return hasWorkload ? 'probe' : 'wait';
  };
  const impossible = isRealTime === true ? { ...atEnd, obstacle: 'the processes are real' } : null;
  const isOver = steer(atEnd.trouble, NO_PROBES) === 'end';
  const later = isOver ? atEnd : (impossible ?? aftermath.continue(steer, awaited?.observe));
  const isCutShort =
    (later.violation ?? later.obstacle) !== undefined || later.trouble.now - outstanding.end < CONCLUSIVE_MIN;
  return {
    ...later,
    atEnd: atEnd.trouble,
    run,
    outstanding,
    awaited,
    locate,
    isConclusive: !isCutShort || isSettled(atEnd) || isSettled(later),
    steady,
  };
}

function limitsOf({ run, isConclusive, trouble, outstanding, violation, obstacle }: Findings): CheckCoverage[] {
  const limits: CheckCoverage[] = [];
  if (!isConclusive) {
    const why = violation?.message ?? obstacle ?? 'it reached its limit of events';
    const reason = `work was still outstanding when the continuation ended after ${roughly(trouble.now - outstanding.end)}: ${why}`;
    limits.push({ check: 'hangs', reason, isRequired: false });
  }
  const { scenario, added, result } = run;
  const unexplained = (reason: string): number => limits.push({ check: 'causes of errors', reason, isRequired: false });
  const settledAt = beforeFinalReads(result).quietSince + patienceOf(scenario);
  // The fuzzer's own permanent faults are in only a few runs of a campaign.
  const isPermanent = added.faults === undefined && trouble.faults.some(({ to }) => to >= scenario.until);
  if (scenario.history === 'measured' && trouble.unknown.length >= MEASURED_UNKNOWN_MAX)
    unexplained(`history is "measured", so only the first ${MEASURED_UNKNOWN_MAX} are examined`);
  else if (isPermanent && trouble.unknown.some(({ startedAt }) => startedAt > settledAt && startedAt < scenario.until))
    unexplained('a fault lasted until the end of the run, and so excuses every error and timeout');
  return limits;
}

function inOrder(warnings: readonly Warning[]): Warning[] {
  return WARNING_KINDS.flatMap((kind) => warnings.filter((one) => one.kind === kind).slice(0, WARNINGS_MAX));
}

/** Adds what is stuck to a liveness violation or, if nothing is, the time at which service resumed. */
function withDiagnosis(
  violation: Violation,
  warnings: readonly Warning[],
  { run, probes, outstanding, awaited, trouble }: Findings,
): Violation {
  const resumed = violation.property === 'progress' ? resumedAt(run, probes) : awaited?.heldAt;
  // One node may serve again while another is deadlocked.
  if (resumed !== undefined && !warnings.some(({ kind }) => kind === 'hang')) {
    const late = awaited
      ? `the condition is late, not stuck: it held at ${roughly(resumed)}`
      : `service is late, not stuck: ${servedAgainText(run.result.history, resumed)}`;
    const healed = resumed > outstanding.end ? healedNote(outstanding) : '';
    return { ...violation, diagnosis: `${late}${healed}`, cause: 'late' };
  }
  const stuck = warnings.find(({ kind }) => kind === 'hang' || (kind === 'stall' && violation.property === 'progress'));
  if (stuck === undefined) return awaited ? { ...violation, diagnosis: awaited.waitingText(trouble) } : violation;
  return {
    ...violation,
    diagnosis: stuck.message,
    cause: stuck.kind === 'hang' ? stuck.cause : (stuck.part ?? 'stuck'),
  };
}

/** Turns the warnings that the scenario forbids into violations, unless the run has already failed. */
export function applyStrict(run: ScenarioRun, { sought, warnings: areWanted }: RunOptions): ScenarioRun {
  const { warnings: all } = run;
  if (all.length === 0) return run;
  const { strict = false } = areWanted === false ? {} : run.scenario;
  // Correct code often shows a minor difference, such as a temporary file after a crash, so `true` does not forbid it.
  const minorKind = run.finding?.kind === 'minor difference' ? 'side-effect' : undefined;
  const kinds = WARNING_KINDS.filter(
    (kind) => kind !== sought && (typeof strict === 'boolean' ? strict && kind !== minorKind : strict.includes(kind)),
  );
  const forbidden = [sought, ...kinds].flatMap((kind) => all.filter((one) => one.kind === kind));
  if (forbidden.length === 0 || run.verdict === 'violation') return run;
  const violations = forbidden.map(({ kind, ...fields }) => ({ property: strictProperty(kind), ...fields }));
  const expected = asExpected(run.scenario, 'violation', violations);
  const warnings = all.filter((one) => !forbidden.includes(one));
  return { ...run, verdict: 'violation', undecided: null, expected, violations, warnings };
}
