import type { Fault, Micros, Trigger } from '../../engine/index.js';
import { ANY_MARK } from '../../engine/faults/triggers.js';
import { REQUEST_PREFIX } from '../../engine/protocol/runtime.js';
import { drawAction, type TimedAction } from './fault-actions.js';
import type { PlanFrame, RunKind } from './plan-frame.js';

/** The largest number of rules, by kind of run. In a flood, more faults would keep requests from being served. */
const RULES_MAX: Readonly<Record<RunKind, number>> = { brief: 7, short: 7, long: 4, flood: 2 };
/** The largest average number of episodes of one rule. */
const EPISODES_MAX = 20;

/** A pattern that recurs throughout a run, such as "restart a node just after it sends a Vote". */
interface Rule {
  /** The event that starts an episode; null if episodes start at fixed times. */
  readonly when: Trigger | null;
  /** The actions that are injected together. */
  readonly actions: readonly TimedAction[];
  /** The average time between episodes. */
  readonly gap: Micros;
  /** The longest delay between the event and the injection. */
  readonly delayMax: Micros;
  /** The number of consecutive events that inject the actions in one episode. */
  readonly times: number;
}

/**
 * Draws a few rules and repeats each of them throughout the fault window. Many bugs need the same unlucky step more
 * than once, such as two leaders in a row that are cut off just after their election. Independent faults rarely
 * produce that.
 */
export function recurringFaults(frame: PlanFrame): Fault[] {
  const { random, allowed, nodes, kind } = frame;
  if (allowed.families.length === 0) return [];
  const victim = random.pick(nodes);
  const count = random.weighted([
    [0.7, 1],
    [1.5, 2],
    [4, 4],
    [3, 7],
  ]);
  return Array.from({ length: Math.min(count, RULES_MAX[kind]) }, () =>
    episodes(frame, drawRule(frame, victim)),
  ).flat();
}

function drawRule(frame: PlanFrame, victim: string): Rule {
  const { random, begin, end, roundTrip, longest } = frame;
  const when = drawTrigger(frame);
  const actions = Array.from({ length: random.chance(0.2) ? 2 : 1 }, () => drawAction(frame, when, victim));
  const duration = Math.max(...actions.map((one) => one.duration));
  // Damage to a disk accumulates, and no protocol survives it on every node.
  const isRare = actions.some(({ action }) => action.do === 'disk');
  const gap = Math.max(
    duration * (0.7 + 2 * random.unit()),
    random.logUniform(longest / 50, longest / 4),
    (end - begin) / (isRare ? 1 : EPISODES_MAX),
  );
  if (when === null) return { when, actions, gap, delayMax: 0, times: 1 };
  const delayMax = random.weighted([
    [3, 0],
    [2, roundTrip],
    [0.6, longest / 10],
  ]);
  return { when, actions, gap, delayMax, times: isRare ? 1 : random.pick([1, 1, 1, 3, 8]) };
}

/**
 * Picks one of the protocol's message types, marks or requests. Each name is equally likely, so a message that is sent
 * once per election gets as many faults as a heartbeat.
 */
function drawTrigger({ random, types, scenario: { protocol, clients } }: PlanFrame): Trigger | null {
  const { marks = [ANY_MARK] } = protocol;
  const requests = (clients?.operations ?? []).flatMap((first) => [first, ...(first.then ?? [])]);
  const ifAny = (list: readonly unknown[], weight: number): number => (list.length > 0 ? weight : 0);
  return random.weighted<() => Trigger | null>([
    [2.5, () => null],
    [ifAny(types, 2.5), () => ({ sent: random.pick(types) })],
    [ifAny(types, 2.5), () => ({ delivered: random.pick(types) })],
    [ifAny(marks, 1.5), () => ({ mark: random.pick(marks) })],
    [ifAny(requests, 0.5), () => ({ sent: 'reply:ok' })],
    [ifAny(requests, 0.5), () => ({ delivered: REQUEST_PREFIX + random.pick(requests).request })],
  ])();
}

function episodes(frame: PlanFrame, { when, actions, gap, delayMax, times }: Rule): Fault[] {
  const { random, begin, end } = frame;
  const faults: Fault[] = [];
  const waitsFromStart = when !== null && random.chance(0.5);
  let at = begin + (waitsFromStart ? 0 : Math.floor(Math.min(gap, (end - begin) / 2) * random.unit()));
  while (at < end) {
    const next = at + 1 + Math.floor(gap * (0.3 + 1.4 * random.unit()));
    const after = Math.floor(delayMax * random.unit());
    const nth = random.chance(0.5) ? 1 : random.integer(2, 4);
    for (const { action, duration } of actions) {
      // A triggered fault leaves half of the remaining time for its event to happen.
      const lasts = Math.floor(Math.min(duration * (0.5 + random.unit()), (end - at) / (when === null ? 1 : 2)));
      const until = Math.min(end - lasts - after, next + Math.floor(gap / 2));
      if (lasts < 1 || until < at) continue;
      const timing =
        when === null
          ? { at }
          : { when: { ...when, ...(nth > 1 && { nth }), from: at, until }, ...(after > 0 && { after }) };
      faults.push({
        ...action,
        ...timing,
        ...(action.do !== 'restart' && { for: lasts }),
        ...(times > 1 && { times }),
      });
    }
    at = next;
  }
  return faults;
}
