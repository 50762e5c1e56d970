import type { Action, Micros, PartitionShape, Trigger, Whom } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import { ifAllowed, type PlanFrame } from './plan-frame.js';

/** One of the faults that make up a disturbance. Its times are relative to the start of the disturbance. */
export interface DisturbanceFault {
  readonly action: Action;
  readonly offset: Micros;
  readonly lasts: Micros;
}

/** One fault, or a few that belong together, without a starting time. */
export interface Disturbance {
  /** The typical duration. Each injection lasts between half and one and a half times as long. */
  readonly duration: Micros;
  /** Returns the faults for an injection of the given duration. They all end within it. */
  parts(lasts: Micros): readonly DisturbanceFault[];
}

const ONE: Whom = { random: 1 };

/**
 * Draws a disturbance from the allowed families. It usually aims at the node where the trigger event happened. This
 * finds a protocol's important nodes without knowing its roles: the node that sends `AppendEntries` is a leader.
 *
 * @param victim a node that several of the run's faults may aim at
 */
export function drawDisturbance(frame: PlanFrame, when: Trigger | null, victim: string): Disturbance {
  const { random, roundTrip, isDatagram, scenario } = frame;
  const whom = when === null ? timedTarget(frame, victim) : triggeredTarget(frame, when, victim);
  const orAll = (probability: number): Whom => (random.chance(probability) ? 'all' : whom);
  const duration = drawDuration(frame);
  const lasting = (action: Action, typical = duration): Disturbance => singleFault(action, typical);
  // A random selector is resolved again for each part, so a disturbance with several parts needs a definite node.
  const node = typeof whom === 'string' ? whom : victim;
  const instant = random.logUniform(roundTrip / 20, roundTrip);
  const mayStraggle = isDatagram && scenario.swarm?.late !== false;
  // Few protocols depend on clocks for their safety, but ordinary programs often trust `Date.now()`.
  const clockWeight = scenario.protocol.programs === undefined ? 0.3 : 2;
  return random.weighted<() => Disturbance>([
    // The node is back while its messages, and the replies to them, are still in flight.
    [ifAllowed(frame, 'crash', 3), () => lasting({ do: 'crash', whom: orAll(0.12) }, instant)],
    [
      ifAllowed(frame, 'crash', ifAllowed(frame, 'partition', 2)),
      () => restartIntoPartition(frame, node, instant, duration),
    ],
    [ifAllowed(frame, 'link', mayStraggle ? 2.5 : 0), () => stragglers(frame, node)],
    [ifAllowed(frame, 'crash', 1.5), () => lasting({ do: 'crash', whom: orAll(0.1) })],
    [ifAllowed(frame, 'partition', 3), () => lasting({ do: 'partition', shape: drawShape(frame, whom) })],
    [ifAllowed(frame, 'link', 2), () => lasting(linkAction(frame, whom))],
    // After a pause of all nodes, their overdue timers fire together, so several of them start an election at once.
    [ifAllowed(frame, 'pause', 0.9), () => lasting({ do: 'pause', whom: orAll(0.3) })],
    [ifAllowed(frame, 'pause', 0.1), () => lasting(slowAction(frame, whom))],
    [ifAllowed(frame, 'clock', clockWeight), () => lasting(clockAction(frame, whom))],
    [ifAllowed(frame, 'disk', 1), () => lasting({ do: 'disk', whom, how: random.pick(DISK_FAULTS) })],
    [ifAllowed(frame, 'membership', 1), () => lasting({ do: 'restart', whom })],
  ])();
}

/** Draws the typical duration of a disturbance. */
export function drawDuration({ random, roundTrip, longest }: PlanFrame): Micros {
  return random.chance(0.85) ? random.logUniform(longest / 16, longest / 2) : random.logUniform(roundTrip, longest);
}

/** Returns a disturbance that consists of one fault. */
export function singleFault(action: Action, duration: Micros): Disturbance {
  return { duration, parts: (lasts) => [{ action, offset: 0, lasts }] };
}

/** The kinds of damage in the `disk` family. */
export const DISK_FAULTS = ['slow', 'corrupt', 'full', 'unreadable', 'misdirected'] as const;

function timedTarget({ random }: PlanFrame, victim: string): Whom {
  return random.weighted<Whom>([
    [4, ONE],
    [2, victim],
    [1.5, { random: 2 }],
  ]);
}

function triggeredTarget({ random, types }: PlanFrame, { sent, delivered }: Trigger, victim: string): Whom {
  const hasPeer = types.some((type) => type === sent || type === delivered);
  return random.weighted<Whom>([
    [8, 'subject'],
    [hasPeer ? 2 : 0, 'peer'],
    [1.5, ['subject', { random: 1, of: { not: 'subject' } }]],
    [0.7, { not: 'subject' }],
    [1, ONE],
    [0.7, victim],
    [0.7, { random: 2 }],
  ]);
}

/** Restarts a node and cuts it off from one other node, so that it rebuilds its state from an incomplete view. */
function restartIntoPartition({ random }: PlanFrame, node: string, downtime: Micros, duration: Micros): Disturbance {
  const other: Whom = { random: 1, of: { not: node } };
  const shape: PartitionShape = random.chance(0.5) ? { groups: [node, other] } : { isolate: other };
  return {
    duration,
    parts: (lasts) => [
      { action: { do: 'crash', whom: node }, offset: 0, lasts: Math.min(downtime, lasts) },
      { action: { do: 'partition', shape }, offset: 0, lasts },
    ],
  };
}

/**
 * Delays the messages to or from a node for a moment, so that they arrive one or more rounds late. Usually its later
 * messages are lost, so that no newer message corrects the old ones. For example, a lease renewal reaches a node that
 * the others have already given up on.
 */
function stragglers({ random, roundTrip, longest }: PlanFrame, node: string): Disturbance {
  const links = random.chance(0.6) ? { from: 'all', to: node } : { from: node, to: 'all' };
  const [momentMax, delay, isCutOff] = [
    random.logUniform(roundTrip, longest / 8),
    0.3 + 0.45 * random.unit(),
    random.chance(0.7),
  ];
  return {
    duration: random.logUniform(longest / 6, longest),
    parts(lasts) {
      const moment = Math.min(momentMax, Math.ceil(lasts / 4));
      const late: DisturbanceFault = {
        action: { do: 'link', ...links, rule: { latency: { constant: Math.floor(delay * lasts) } } },
        offset: 0,
        lasts: moment,
      };
      return isCutOff && lasts > moment
        ? [
            late,
            {
              action: { do: 'link', ...links, bothWays: true, rule: { loss: 1 } },
              offset: moment,
              lasts: lasts - moment,
            },
          ]
        : [late];
    },
  };
}

function drawShape({ random }: PlanFrame, whom: Whom): PartitionShape {
  return random.weighted<PartitionShape>([
    [6, { isolate: whom }],
    [1.5, { from: whom, to: 'all' }],
    [1, { from: 'all', to: whom }],
    [1, { halves: true }],
    [1, { bridge: ONE }],
    [0.25, { hub: whom }],
    [0.25, { ring: 'majorities' }],
    [0.25, { chain: true }],
  ]);
}

function linkAction({ random, types }: PlanFrame, whom: Whom): Action {
  const scope = random.weighted<Pick<Extract<Action, { do: 'link' }>, 'from' | 'to' | 'bothWays'>>([
    // This includes the clients' links. When held messages are released, a new request can overtake old news.
    [2, { from: whom, bothWays: true }],
    [2, { from: whom, to: 'all' }],
    [2, { to: whom }],
    [1, { from: whom, to: ONE }],
    [1, { from: ONE, to: whom }],
    [1, { from: whom, to: ONE, bothWays: true }],
  ]);
  return {
    do: 'link',
    ...scope,
    ...(types.length > 0 && random.chance(0.2) && { types: [random.pick(types)] }),
    rule: random.chance(0.7) ? { hold: true } : { loss: 1 },
  };
}

function slowAction({ random, workTime }: PlanFrame, whom: Whom): Action {
  return { do: 'slow', whom, processing: { exponential: { mean: random.logUniform(workTime / 10, 2 * workTime) } } };
}

function clockAction({ random }: PlanFrame, whom: Whom): Action {
  return random.chance(0.4)
    ? { do: 'clock', whom, jump: random.integer(-5_000, 5_000) * US_PER_MS }
    : { do: 'clock', whom, driftPpm: random.integer(-200_000, 200_000) };
}
