// The whole default search, as two tables. `npm run bench -- weights` and `strategies` measure the first.
import type { MoveName } from './moves/moves.js';

/**
 * - `cluster`: one protocol of handlers, which the walks suit.
 * - `library`: the same for a library that exchanges its messages through the hooks.
 * - `handlers`: other systems of handlers or libraries, such as those with several parts.
 * - `programs`: an application and its services, whose bugs are mostly in the handling of errors and timeouts.
 * - `peers`: programs whose nodes are all alike. Their runs are slow, so they get few of the long ones.
 */
export type SystemKind = 'cluster' | 'library' | 'handlers' | 'programs' | 'peers';

/** The number of seeds that a strategy gets in each round of the default portfolio, if it applies to the scenario. */
export const SEEDS = {
  dense: { cluster: 4, library: 4, handlers: 6, programs: 3, peers: 6 },
  walk: { cluster: 12, library: 14, handlers: 3, programs: 0, peers: 0 },
  calm: { cluster: 5, library: 3, handlers: 0, programs: 0, peers: 0 },
  phases: { cluster: 6, library: 5, handlers: 6, programs: 0, peers: 0 },
  chaos: { cluster: 1, library: 1, handlers: 1, programs: 1, peers: 3 },
  pressure: { cluster: 2, library: 4, handlers: 8, programs: 0, peers: 0 },
  overtake: { cluster: 1, library: 2, handlers: 4, programs: 1, peers: 8 },
  sweep: { cluster: 0, library: 1, handlers: 1, programs: 3, peers: 2 },
  outlast: { cluster: 0, library: 1, handlers: 1, programs: 3, peers: 1 },
  repeat: { cluster: 0, library: 0, handlers: 0, programs: 2, peers: 1 },
  barrier: { cluster: 0, library: 0, handlers: 0, programs: 2, peers: 1 },
  interrupt: { cluster: 0, library: 4, handlers: 4, programs: 1, peers: 6 },
  storage: { cluster: 10, library: 10, handlers: 12, programs: 2, peers: 2 },
  twins: { cluster: 15, library: 15, handlers: 15, programs: 15, peers: 15 },
} as const satisfies Record<string, Record<SystemKind, number>>;

/** The numbers of seeds that replace those above, if a scenario asks for faults that only one strategy draws. */
export const SEEDS_ON_REQUEST = {
  /** A cluster has `swarm.kinds`, or a family that is not a default. */
  dense: 12,
  /** The scenario has `membership`. */
  walk: 48,
  /** The scenario has `wipes` or `upgrade`, and no other storage faults. */
  storage: 3,
} as const;

/** The recipes that draw moves. `pressure` repeats some at the events of a point, and lets others last on its links. */
export type MoveUser = 'dense' | 'walk' | 'calm' | 'race' | 'chaos' | 'pressureAtEvents' | 'pressureOnLinks';

/** The weight of each move, among those that a strategy can make in a scenario. */
export const MOVE_WEIGHTS: Readonly<Record<MoveName, Partial<Record<MoveUser, number>>>> = {
  reboot: { dense: 3, walk: 3.5, calm: 3, pressureAtEvents: 3 },
  'reboot-apart': { dense: 2, walk: 1, pressureAtEvents: 2 },
  stragglers: { dense: 2.5, walk: 3, calm: 1, pressureAtEvents: 1 },
  crash: { dense: 1.5, walk: 1.5, calm: 1, chaos: 1.3, pressureAtEvents: 0.7 },
  partition: { dense: 3 },
  link: { dense: 2 },
  pause: { dense: 0.9, walk: 3, calm: 2, chaos: 0.5, pressureAtEvents: 0.7 },
  slow: { dense: 0.1 },
  clock: { dense: 0.3, walk: 1.5, calm: 0.5 },
  disk: { dense: 1 },
  restart: { dense: 1 },
  shutdown: { dense: 3 },
  failover: { dense: 3 },
  fsync: { dense: 3 },
  'reboot-all': { walk: 1.5, calm: 1 },
  'reboot-into-isolation': { walk: 3 },
  'reboot-into-old-messages': { walk: 3.5 },
  'overlapping-restarts': { walk: 1, chaos: 2 },
  'forgetful-nodes': { walk: 2, calm: 2 },
  isolate: { walk: 3.5, calm: 2, chaos: 2.2, pressureAtEvents: 2 },
  'isolate-pair': { walk: 2 },
  split: { walk: 1, chaos: 3 },
  'cut-link': { walk: 4.5, calm: 1 },
  'cut-one-way': { walk: 4, calm: 1 },
  abandon: { walk: 1.5, calm: 4 },
  'echoing-pair': { walk: 1, pressureAtEvents: 6 },
  'late-link': { walk: 2.5 },
  'late-messages': { walk: 1, race: 4, pressureOnLinks: 5 },
  'late-last-word': { walk: 1.5, calm: 1 },
  'held-link': { walk: 2.5, calm: 1 },
  'left-behind': { walk: 1, calm: 1 },
  'lost-messages': { race: 1, pressureOnLinks: 2 },
  'lost-type': { walk: 2 },
  'lossy-node': { walk: 3 },
  'lost-replies': { walk: 1, calm: 1 },
  'deaf-client': { walk: 1, calm: 3 },
  duplicates: { race: 4, pressureOnLinks: 1 },
  reset: { walk: 3, calm: 2, pressureAtEvents: 1 },
};
