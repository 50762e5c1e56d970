import type { Fault, MembershipConfig, Micros } from '../../../../engine/index.js';
import { MEMBERSHIP_MARKS } from '../../../../engine/membership/membership-config.js';
import { cutOff } from '../moves/move.js';
import type { Frame } from '../frame.js';
import type { Schedule } from '../recipes/recipe.js';

/** The fraction of the walks without any change, which find the other bugs as well as they would without `membership`. */
const UNCHANGED = 0.1;
/** The fraction of the others whose only moves interrupt changes. Their leaders last long enough for a series of them. */
const CALM = 0.35;
/** The most changes that elections cause in one walk. */
const REACTIONS_MAX = 6;

/** Adds the changes of membership to the moves of a walk. The operator chooses each one when it is due. */
export function withMembershipMoves(frame: Frame, moves: Schedule): Schedule {
  const { scenario, random, allowed } = frame;
  if (scenario.membership === undefined || random.chance(UNCHANGED)) return moves;
  const mayInterrupt = allowed.families.includes('partition');
  const isCalm = mayInterrupt && random.chance(CALM);
  const times = requestTimes(frame, isCalm);
  const faults = [
    ...times.map((at): Fault => ({ do: 'reconfigure', at })),
    ...(random.chance(0.7) ? [changeAtElections(frame, scenario.membership)] : []),
    ...(isCalm || (mayInterrupt && random.chance(0.3)) ? interruptions(frame, times) : []),
  ];
  return isCalm ? { faults } : { ...moves, faults: [...moves.faults, ...faults] };
}

function requestTimes({ random, begin, end, timeout, roundTrip }: Frame, isCalm: boolean): Micros[] {
  const gap = random.logUniform(timeout / 4, isCalm ? timeout / 2 : 2 * timeout);
  const overlap = random.pick([0, 0.3]);
  const times: Micros[] = [];
  let at = begin + random.integer(0, gap);
  while (at < end - roundTrip) {
    times.push(at);
    // Within a round trip, the next request arrives before this one is committed.
    at += random.integer(1, random.chance(overlap) ? roundTrip : 2 * gap);
  }
  return times;
}

/**
 * A new leader does not yet know which of its predecessor's changes will survive. A removal is the change that it can
 * make soonest, because no node must catch up first.
 */
function changeAtElections({ random, begin, end }: Frame, { remove }: MembershipConfig): Fault {
  const when = { mark: MEMBERSHIP_MARKS.leads, from: begin, until: end, nth: random.integer(1, 2) };
  const removes = remove !== undefined && random.chance(0.5);
  return { do: 'reconfigure', ...(removes && { change: 'remove' }), via: 'subject', when, times: REACTIONS_MAX };
}

/**
 * Cuts off the first node that adopts a change, which is usually the leader. It keeps no peer, or only those that do not
 * vote, whose answers it must not count.
 */
function interruptions({ random, end, timeout }: Frame, times: readonly Micros[]): Fault[] {
  const faults: Fault[] = [];
  let healed = 0;
  for (const from of times) {
    const lasts = random.logUniform(timeout, 3 * timeout);
    const until = Math.min(from + timeout, end - lasts);
    if (from < healed || until <= from || random.chance(0.65)) continue;
    const partition = cutOff(random.pick(['subject', ['subject', { not: 'voters' }]]));
    faults.push({ ...partition, for: lasts, when: { mark: MEMBERSHIP_MARKS.adopted, from: from + 1, until } });
    healed = from + lasts;
  }
  return faults;
}
