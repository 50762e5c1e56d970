import type { Aftermath, Continuation, Steering } from '../../engine/control/aftermath.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Repetitions } from '../run/repetitions.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { allowsPartialOutage, lastingFaultsOf } from './lasting-faults.js';
import { LivenessJudge } from './liveness-judge.js';
import type { UnservedSubject } from './unserved-subject.js';
import { hasPassedChecks } from './has-passed-checks.js';

/** Even a brief continuation has this many events, so that it outlasts a lease in a system that is nearly idle. */
const BRIEF_EVENTS_MIN = 2_000;

export interface FollowedSubjects {
  readonly judge: LivenessJudge;
  readonly continuation?: Continuation;
}

/** True if final reads, or the continuation that looks for hangs, would change the answer by healing or by asking. */
export function needsUndisturbedEnd({ scenario, result }: JudgedRun, unserved: readonly UnservedSubject[]): boolean {
  const canRepeat = result.ending === 'finished' && nodeKindOf(scenario.protocol).isRealTime !== true;
  if (unserved.length === 0 || !canRepeat) return false;
  return lastingFaultsOf(result).length > 0 || unserved.some(({ needsIdleTime }) => needsIdleTime);
}

/**
 * Continues a run for its unserved subjects alone, with its lasting faults in place.
 *
 * @param unused the run's own aftermath, unless that has been continued or cannot be
 * @param isBrief true to stop as soon as all subjects seem stuck, and not at the end of the budget
 */
export function followUnserved(
  run: JudgedRun,
  unserved: readonly UnservedSubject[],
  { unused, repetitions, isBrief }: { unused: Aftermath | undefined; repetitions: Repetitions; isBrief: boolean },
): FollowedSubjects {
  const mayStop = isBrief || (hasPassedChecks(run) && allowsPartialOutage(run.scenario, run.result));
  const follow = (aftermath: Aftermath): FollowedSubjects => {
    const judge = new LivenessJudge(run, unserved, aftermath);
    if (judge.open.length === 0 || nodeKindOf(run.scenario.protocol).isRealTime === true) return { judge };
    const steer: Steering = ({ now }) => {
      const next = judge.poll(now);
      return mayStop && judge.areAllStuck && aftermath.laterEvents >= BRIEF_EVENTS_MIN ? 'end' : next;
    };
    return { judge, continuation: aftermath.continue(steer, { ...judge.options, keepsFaults: true }) };
  };
  const isDisturbed = run.result.finalPhase !== undefined && needsUndisturbedEnd(run, unserved);
  return unused === undefined || isDisturbed ? repetitions.withoutFinalReads(follow) : follow(unused);
}
