import type { Fault, Micros, ScriptedOperation } from '../../../engine/index.js';
import type { RunPlan } from '../../../harness/index.js';
import { nodeGroupsOf } from './smaller-parts.js';

/** Scripts shorter than this are not worth replacing with a pause. */
const OPERATIONS_MIN = 5;
/** Start and end times to try for the pause, as fractions of the time to failure. */
const FROM: readonly number[] = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5];
const TO: readonly number[] = [1, 1.05, 1.1];

/**
 * Replaces a long workload with a pause. For example, a plan may contain twenty operations only to keep a node busy
 * until something else happens. Sending a single operation and pausing the node in the middle of it has the same
 * effect.
 *
 * @param at the time at which the current run fails
 */
export function pauseInsteadOfWork(at: Micros): (plan: RunPlan) => readonly RunPlan[] {
  return (plan) => {
    const { script = [], faults = [] } = plan;
    const few = script.filter((one, i) => script.findIndex((other) => isAlike(one, other)) === i);
    if (script.length < OPERATIONS_MIN || few.length > script.length / 2) return [];
    return nodeGroupsOf(plan)
      .flat()
      .flatMap((target) =>
        FROM.flatMap((from) =>
          TO.map((to) => {
            const pause: Fault = {
              do: 'pause',
              target,
              at: Math.round(at * from),
              for: Math.round(at * (to - from)),
            };
            return { ...plan, script: few, faults: [...faults, pause], until: Math.max(plan.until, 2 * at) };
          }),
        ),
      );
  };
}

function isAlike(a: ScriptedOperation, b: ScriptedOperation): boolean {
  return JSON.stringify(a.target) === JSON.stringify(b.target) && a.request === b.request;
}
