import type { Aftermath, Continuation, Steering } from '../../engine/control/aftermath.js';
import { seconds, type Micros, type ObservedEvent, type Observer } from '../../engine/index.js';
import type { Wait } from '../../engine/programs/wait.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { LivenessJudge } from '../liveness/liveness-judge.js';
import type { UnservedSubject } from '../liveness/unserved-subject.js';
import type { Repetitions } from '../run/repetitions.js';
import type { ContinuationShortcuts, JudgedRun, RunOptions } from '../check/scenario-run.js';
import { AwaitedCondition } from './awaited-condition.js';
import type { Findings } from './find-warnings.js';
import { NO_PROBES, Outstanding } from './outstanding.js';
import { SteadyContinuation } from './steady-continuation.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';

/** A continuation that reaches its limit of work sooner than this cannot tell late from never. */
const CONCLUSIVE_MIN = seconds(5);

/** A run that has ended, with the means to continue or repeat it. */
export interface EndedRun {
  readonly run: JudgedRun;
  readonly options: RunOptions;
  readonly aftermath: Aftermath;
  readonly repetitions: Repetitions;
  /** The events that the run's properties were checked against. */
  readonly events: readonly ObservedEvent[];
}

interface FollowOptions extends Pick<Findings, 'locate' | 'awaited' | 'judge'> {
  readonly shortcuts: ContinuationShortcuts | undefined;
  /** The duration after which the continuation ends in any case. */
  readonly needed: Micros | undefined;
}

type Follow = (aftermath: Aftermath, needed?: Micros) => Findings;

/**
 * Heals the faults and continues the run, if anything is outstanding. If something then hangs, the run is repeated to
 * find the source line.
 *
 * @param newUnserved returns the subjects that one continuation must follow too
 */
export function followUp(
  { run, options, aftermath, repetitions, events }: EndedRun,
  shortcuts: ContinuationShortcuts | undefined,
  newUnserved: () => readonly UnservedSubject[],
): Findings & Pick<JudgedRun, 'symptoms'> {
  const locate = options.host?.locate ?? ((frame) => frame);
  const follow: Follow = (ended, needed) => {
    const judge = new LivenessJudge(run, newUnserved(), ended);
    return continueOnce(run, ended, { locate, judge, awaited: AwaitedCondition.of(run, events), shortcuts, needed });
  };
  const needsRepetition = options.live === true && (newUnserved().length > 0 || mayContinue(run, aftermath));
  let findings = needsRepetition ? repetitions.unchanged({}, follow) : follow(aftermath);
  // A refuted symptom is never assumed again, so the result is that of a worker that already knew the samples.
  while (!isConfirmed(findings, shortcuts)) findings = repetitions.unchanged({}, follow);
  const symptoms = shortcuts && { symptoms: symptomsIn(findings) };
  if (shortcuts?.isSample !== true) findings = withSourceLines(findings, repetitions, follow);
  return { ...findings, ...symptoms };
}

function isConfirmed({ steady }: Findings, shortcuts: ContinuationShortcuts | undefined): boolean {
  return [...(steady?.assumed ?? [])].every((symptom) => shortcuts?.isLasting(symptom));
}

/** A continuation that ends in a violation must not be shortened, so none of its symptoms counts as lasting. */
function symptomsIn({ steady, trouble, violation, obstacle }: Findings): ReadonlyMap<string, number> {
  const isWhole = (violation ?? obstacle) === undefined;
  const outcomes = steady?.outcomes(trouble) ?? [];
  return new Map(Array.from(outcomes, ([symptom, cases]) => [symptom, isWhole ? cases : 0]));
}

/** Repeats the run to find the lines of its waits. A program that does not repeat its run keeps them without lines. */
function withSourceLines(findings: Findings, repetitions: Repetitions, follow: Follow): Findings {
  const { outstanding, trouble, steady, run } = findings;
  const waits = outstanding.waits(trouble);
  const locatedWaits = new Set(waits.flatMap(({ id, stack }) => (stack === undefined ? id : [])));
  if (!findings.isConclusive || locatedWaits.size === 0) return findings;
  // A campaign already knows that these waits never end, so it follows them only until their code has come to rest.
  const isBrief = steady !== undefined && waits.every(({ isTentative }) => isTentative !== true);
  const again = repetitions.unchanged({ locatedWaits }, (aftermath) =>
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

/** The processes of a live run are gone once it has reached its end, so only a repetition can show their waits. */
function mayContinue(run: JudgedRun, aftermath: Aftermath): boolean {
  const trouble = aftermath.trouble();
  return (
    !nodeKindOf(run.scenario.protocol).canCopyState || new Outstanding(run, trouble).steer(trouble, NO_PROBES) !== 'end'
  );
}

function continueOnce(
  run: JudgedRun,
  aftermath: Aftermath,
  { locate, judge, awaited, shortcuts, needed = Infinity }: FollowOptions,
): Findings {
  const atEnd: Continuation = { trouble: aftermath.trouble(), probes: NO_PROBES };
  const outstanding = new Outstanding(run, atEnd.trouble);
  const isSettled = ({ trouble, probes }: Continuation): boolean => outstanding.steer(trouble, probes) === 'end';
  const { isRealTime } = nodeKindOf(run.scenario.protocol);
  const steady = shortcuts && new SteadyContinuation(aftermath, outstanding, shortcuts);
  const steer: Steering = (trouble, probes) => {
    if (trouble.now - outstanding.end >= needed) return 'end';
    const ofJudge = judge.poll(trouble.now);
    const next = ofJudge === 'end' ? outstanding.steer(trouble, probes) : ofJudge;
    if (next !== 'end') return steady?.poll(trouble, probes) ?? next;
    if (awaited?.isPending(trouble) !== true) return next;
    return hasWorkload(run.scenario.clients) ? 'probe' : 'wait';
  };
  const impossible = isRealTime === true ? { ...atEnd, obstacle: 'the processes are real' } : null;
  const observer: Observer = (event) => judge.options.observer(event) ?? awaited?.observe(event);
  const isOver = judge.open.length === 0 && steer(atEnd.trouble, NO_PROBES) === 'end';
  const later = isOver ? atEnd : (impossible ?? aftermath.continue(steer, { ...judge.options, observer }));
  const isCutShort =
    (later.violation ?? later.obstacle) !== undefined || later.trouble.now - outstanding.end < CONCLUSIVE_MIN;
  return {
    ...later,
    atEnd: atEnd.trouble,
    run,
    outstanding,
    judge,
    awaited,
    locate,
    isConclusive: !isCutShort || isSettled(atEnd) || isSettled(later),
    steady,
  };
}
