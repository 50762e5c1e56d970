import { familyOf } from '../../../../engine/faults/fault.js';
import type { Fault, Micros, Trigger } from '../../../../engine/index.js';
import { ANY_MARK } from '../../../../engine/faults/triggers.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { asynchronousFaults, isAsynchronous } from './asynchronous-faults.js';
import { drawDisturbance, type Disturbance } from './disturbances.js';
import { networkFaults } from './network-faults.js';
import { faultOfPart } from '../moves/move.js';
import type { WindowFrame, RunKind } from './window.js';

/** The largest number of rules, by kind of run. In a flood, more faults would keep requests from being served. */
const RULES_MAX: Readonly<Record<RunKind, number>> = { brief: 7, short: 7, long: 4, flood: 2 };
/** The largest average number of episodes of one rule. */
const EPISODES_MAX = 20;

/** A pattern that recurs throughout a run, such as "restart a node just after it sends a Vote". */
interface Rule {
  /** The event that starts an episode; null if episodes start at fixed times. */
  readonly when: Trigger | null;
  /** The disturbances that begin together. */
  readonly disturbances: readonly Disturbance[];
  /** The average time between episodes. */
  readonly gap: Micros;
  /** The longest delay between the event and the injection. */
  readonly delayMax: Micros;
  /** The number of consecutive events that inject the disturbances in one episode. */
  readonly times: number;
}

/** The source of a rule's trigger and disturbances. */
export interface RuleSource {
  trigger(frame: WindowFrame): Trigger | null;
  disturbance(frame: WindowFrame, when: Trigger | null, victim: string): Disturbance;
}

const CLUSTER: RuleSource = { trigger: drawTrigger, disturbance: drawDisturbance };

/** Returns the temporary faults for one cluster: asynchrony, one episode at a time, or many that overlap. */
export function clusterFaults(frame: WindowFrame, isSerial: boolean): Fault[] {
  if (isAsynchronous(frame)) return asynchronousFaults(frame);
  return isSerial ? serialFaults(frame) : [...recurringFaults(frame), ...networkFaults(frame)];
}

/**
 * Draws a few rules and repeats each of them throughout the fault window. Many bugs need the same unlucky step more
 * than once, such as two leaders in a row that are cut off just after their election. Independent faults rarely
 * produce that.
 */
export function recurringFaults(frame: WindowFrame, source = CLUSTER): Fault[] {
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
    repeated(frame, drawRule(frame, source, victim)),
  ).flat();
}

/**
 * Draws a new rule for each episode, and starts the next episode at about the time when the last one ends. Some bugs
 * show only in a system that is otherwise healthy, so overlapping faults would mask them.
 */
export function serialFaults(frame: WindowFrame, source = CLUSTER): Fault[] {
  const { random, allowed, nodes, begin, end, longest } = frame;
  const faults: Fault[] = [];
  const pause = (): Micros => random.logUniform(Math.max(longest / 30, (end - begin) / 60), longest / 6);
  for (let at = begin + pause(); allowed.families.length > 0 && at < end;) {
    const rule = { ...drawRule(frame, source, random.pick(nodes)), times: 1 };
    const wait = pause();
    const drawn = episode(frame, rule, at, at + wait);
    faults.push(...drawn);
    at += wait + Math.max(0, ...drawn.map((fault) => fault.for ?? 0));
  }
  return faults;
}

function drawRule(frame: WindowFrame, source: RuleSource, victim: string): Rule {
  const { random, begin, end, roundTrip, longest } = frame;
  const when = source.trigger(frame);
  const disturbances = Array.from({ length: random.chance(0.2) ? 2 : 1 }, () =>
    source.disturbance(frame, when, victim),
  );
  const duration = Math.max(...disturbances.map((one) => one.duration));
  // Damage to a disk accumulates, and no protocol survives it on every node.
  const isRare = disturbances.some((one) => one.parts(1).some(({ action }) => familyOf(action) === 'disk'));
  const gap = Math.max(
    duration * (0.7 + 2 * random.unit()),
    random.logUniform(longest / 50, longest / 4),
    (end - begin) / (isRare ? 1 : EPISODES_MAX),
  );
  if (when === null) return { when, disturbances, gap, delayMax: 0, times: 1 };
  const delayMax = random.weighted([
    [3, 0],
    [2, roundTrip],
    [0.6, longest / 10],
  ]);
  return { when, disturbances, gap, delayMax, times: isRare ? 1 : random.pick([1, 1, 1, 3, 8]) };
}

/**
 * Picks one of the protocol's message types, marks or requests. Each name is equally likely, so a message that is sent
 * once per election gets as many faults as a heartbeat.
 */
function drawTrigger({ random, labels, requests, scenario: { protocol } }: WindowFrame): Trigger | null {
  const { marks = [ANY_MARK] } = protocol;
  const ifAny = (list: readonly unknown[], weight: number): number => (list.length > 0 ? weight : 0);
  return random.weighted<() => Trigger | null>([
    [2.5, () => null],
    [ifAny(labels, 2.5), () => ({ sent: random.pick(labels) })],
    [ifAny(labels, 2.5), () => ({ delivered: random.pick(labels) })],
    [ifAny(marks, 1.5), () => ({ mark: random.pick(marks) })],
    [ifAny(requests, 0.5), () => ({ sent: 'reply:ok' })],
    [ifAny(requests, 0.5), () => ({ delivered: REQUEST_PREFIX + random.pick(requests) })],
  ])();
}

function repeated(frame: WindowFrame, rule: Rule): Fault[] {
  const { random, begin, end } = frame;
  const { when, gap } = rule;
  const faults: Fault[] = [];
  const waitsFromStart = when !== null && random.chance(0.5);
  let at = begin + (waitsFromStart ? 0 : Math.floor(Math.min(gap, (end - begin) / 2) * random.unit()));
  while (at < end) {
    const next = at + 1 + Math.floor(gap * (0.3 + 1.4 * random.unit()));
    faults.push(...episode(frame, rule, at, next + Math.floor(gap / 2)));
    at = next;
  }
  return faults;
}

/**
 * Returns the faults of one episode. They all end within the fault window.
 *
 * @param at the time of injection, or the time from which the rule's event is awaited
 * @param deadline the time after which the event is no longer awaited
 */
function episode(frame: WindowFrame, rule: Rule, at: Micros, deadline: Micros): Fault[] {
  const { random, end } = frame;
  const { when, disturbances, delayMax, times } = rule;
  const delay = Math.floor(delayMax * random.unit());
  const nth = random.chance(0.5) ? 1 : random.integer(2, 4);
  // A triggered fault leaves a third of the remaining time for its event to happen.
  const room = (end - at) * (when === null ? 1 : 2 / 3);
  return disturbances.flatMap((disturbance) => {
    const length = Math.floor(Math.min(disturbance.duration * (0.5 + random.unit()), room));
    const until = Math.min(end - length - delay, deadline);
    if (length < 1 || until < at) return [];
    const trigger = when && { ...when, ...(nth > 1 && { nth }), from: at, until };
    return disturbance.parts(length).map((part): Fault => {
      const after = delay + part.offset;
      return {
        ...faultOfPart(part),
        ...(trigger === null ? { at: at + after } : { when: trigger, ...(after > 0 && { after }) }),
        ...(times > 1 && { times }),
      };
    });
  });
}
