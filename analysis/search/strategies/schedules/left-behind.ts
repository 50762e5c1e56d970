import type { Fault } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { faultPeriodOf, leaderOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { horizonOf } from '../horizon.js';
import { leaveBehind } from '../moves/late-moves.js';
import { faultOfPart } from '../moves/move.js';
import { impatientLoad, takeoverTime } from '../probes/takeover-time.js';
import type { Schedule } from '../recipes/recipe.js';

const EPISODES_MAX = { costly: 3, cheap: 4 };

/** Makes the move `left-behind` a few times in a row, usually with the leader, and with a timeout that was measured. */
export function leftBehind(frame: ProfiledFrame): Schedule | null {
  const { context, scenario, random, seen } = frame;
  const { tiers, timers, begin, settled, roundTrip } = seen;
  const { limit, last } = faultPeriodOf(scenario);
  const { hasProcesses = false, isCostly } = nodeKindOf(scenario.protocol);
  const measured = takeoverTime(context);
  const timeouts = timers.filter((delay) => delay <= limit / 2);
  const takeover = measured ?? random.pick([...timeouts, random.logUniform(4 * roundTrip, limit / 2)]);
  const anyNode = (): string => random.pick(random.pick(tiers).nodes);
  const plan = { faults: [] as Fault[], end: 0 };
  let at = Math.min(settled, begin + 2 * takeover);
  for (let count = 0; count < EPISODES_MAX[isCostly ? 'costly' : 'cheap']; count++) {
    const victim = measured !== null && random.chance(0.85) ? leaderOf(scenario)! : anyNode();
    const parts = leaveBehind({ target: victim }, { ...frame, timeout: takeover })(takeover);
    const faults = parts.map((part) => ({ ...faultOfPart(part), at: at + part.offset }));
    const end = Math.max(...faults.map((fault) => fault.at + fault.for!));
    if (end > (hasProcesses || count === 0 ? horizonOf(scenario) : last)) break;
    plan.faults.push(...faults);
    plan.end = end;
    at = end + random.logUniform(takeover / 4, takeover);
  }
  return plan.end === 0 ? null : { ...plan, load: { ...impatientLoad(scenario, takeover, roundTrip), keys: 1 } };
}
