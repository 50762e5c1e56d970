import { faultPeriodOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { horizonOf } from '../horizon.js';
import { aimsAt, drawAimDuration, faultOf, type Aim } from '../probes/aimed-faults.js';
import { caseAt } from '../probes/case-at.js';
import type { Schedule } from '../recipes/recipe.js';

/** The numbers of repetitions in successive passes. Most pools and retry limits have a size of 10, 20 or 100. */
const TIMES = [12, 25, 12, 110];
/** The number of points that one run visits in turn. A leak outlasts the faults at the next point. */
const POINTS_PER_RUN = 3;

/** Repeats one fault at one point while the sender keeps running, to exhaust whatever each fault leaks there. */
export function repeat(frame: ProfiledFrame): Schedule | null {
  const {
    scenario,
    random,
    seen,
    context: { turn },
  } = frame;
  const aims = seen.points.filter(({ isSteady }) => isSteady).flatMap((point) => aimsAt(scenario, point));
  const batches = batchesOf(aims.filter(isRepeatable));
  if (batches.length === 0) return null;
  const batch = caseAt(batches, turn);
  const wanted = TIMES[Math.floor(turn / batches.length) % TIMES.length]!;
  const { limit, last } = faultPeriodOf(scenario);
  const room = (Math.min(horizonOf(scenario), 2 * last) - seen.settled) / batch.length;
  let end = seen.settled;
  const faults = batch.map((aim) => {
    const times = Math.min(
      wanted,
      aim.action.do === 'crash' ? TIMES[0]! : Infinity,
      scenario.swarm?.faultsMax ?? Infinity,
    );
    const duration = drawAimDuration(random, seen, aim, Math.min(limit, room / 3));
    const gap = (2 * (seen.settled - seen.begin)) / aim.point.times.length;
    const from = end;
    end += Math.max(duration, Math.floor(Math.min(room, times * (2 * gap + duration + 4 * seen.roundTrip))));
    return { ...faultOf(aim, { from, until: end - duration }, duration), times };
  });
  return { faults, end };
}

function isRepeatable({ action, lasts }: Aim): boolean {
  return action.do === 'crash'
    ? action.target === 'peer' && lasts === 'instant'
    : ['reset', 'link'].includes(action.do);
}

/** Groups the aims that have the same fault. A crash stays alone, because it would clear the leaks of its node. */
function batchesOf(aims: readonly Aim[]): Aim[][] {
  return [...Map.groupBy(aims, ({ action }) => JSON.stringify(action)).values()].flatMap((alike) => {
    const size = alike[0]!.action.do === 'crash' ? 1 : POINTS_PER_RUN;
    return Array.from({ length: Math.ceil(alike.length / size) }, (_, i) => alike.slice(i * size, (i + 1) * size));
  });
}
