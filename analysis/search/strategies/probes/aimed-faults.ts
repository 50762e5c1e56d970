import { familyOf } from '../../../../engine/faults/fault.js';
import type { Action, Fault, Micros, Trigger } from '../../../../engine/index.js';
import { selectorOf } from '../../../../engine/selectors/node-selector.js';
import type { PlanRandom, Scenario } from '../../../../harness/search-entry.js';
import type { Observation } from './observe.js';
import type { Point } from './points.js';
import { crashOf, type Tier } from './tiers.js';

/** A fault that fits a point. It lasts no time, less than a round trip, or until one of the code's timers has fired. */
export interface Aim {
  readonly point: Point;
  readonly action: Action;
  readonly lasts: 'no time' | 'instant' | 'timeout';
}

/** Returns the allowed faults for a point, with the cheapest first. */
export function aimsAt(scenario: Scenario, point: Point): Aim[] {
  const { event, node, peer, isOnConnection } = point;
  const aim = (fits: unknown, action: Action, lasts: Aim['lasts']): Aim[] => {
    const isAllowed = [node, peer].every((tier) => tier?.families.includes(familyOf(action)) ?? true);
    return fits && isAllowed ? [{ point, action, lasts }] : [];
  };
  const [isMessage, isCall] = [event.sent !== undefined, event.systemCall !== undefined];
  const answers = { do: 'link', from: 'peer', to: 'subject' } as const;
  return [
    // These cut a message in its header, in its body, and before its answer.
    ...aim(isOnConnection, { do: 'reset', keep: 0.01 }, 'no time'),
    ...aim(isOnConnection, { do: 'reset', keep: 0.5 }, 'no time'),
    ...aim(isOnConnection, { do: 'reset', keep: 1 }, 'no time'),
    ...aim(isMessage, { ...answers, rule: { hold: true } }, 'timeout'),
    ...aim(isMessage && !isOnConnection, { ...answers, rule: { loss: 1 } }, 'timeout'),
    ...aim(peer, crashOf(scenario, 'peer', 'process'), 'instant'),
    ...aim(node, crashOf(scenario, 'subject', 'process'), 'instant'),
    ...aim(peer, crashOf(scenario, 'peer', 'machine'), 'timeout'),
    ...aim(node && !isCall, { do: 'pause', target: 'subject' }, 'timeout'),
    ...aim(node, crashOf(scenario, 'subject', 'machine'), isCall ? 'instant' : 'timeout'),
    ...aim(node && !isCall, { do: 'partition', shape: { isolate: 'subject' } }, 'timeout'),
    ...aim(node && isMessage, { do: 'failover', target: 'primary' }, 'timeout'),
  ];
}

/** Returns the fault of an aim, which waits for its point in a period. */
export function faultOf(
  { point, action, lasts }: Aim,
  period: Pick<Trigger, 'from' | 'until' | 'nth'>,
  duration: Micros,
): Fault {
  const selector = (tier: Tier | undefined) => (tier === undefined ? 'clients' : selectorOf(tier.nodes));
  const ends = { node: selector(point.node), ...(point.peer && { peer: selector(point.peer) }) };
  return { ...action, when: { ...point.event, ...ends, ...period }, ...(lasts !== 'no time' && { for: duration }) };
}

/** Draws the duration of an aim's fault, which is at most `longest`. */
export function drawAimDuration(
  random: PlanRandom,
  { timers, roundTrip }: Observation,
  { lasts }: Aim,
  longest: Micros,
): Micros {
  const fitting = timers.filter((delay) => delay < longest);
  const duration =
    lasts !== 'timeout'
      ? roundTrip / 10
      : fitting.length > 0
        ? random.pick(fitting) * (1.1 + random.unit())
        : random.logUniform(roundTrip, longest);
  return Math.max(1, Math.floor(Math.min(duration, longest)));
}
