import { Lattice, UnknownLevel } from '../lattice.js';

/** A pattern that some isolation level forbids, named as in Adya's thesis, Elle or the RAMP paper. */
export type AnomalyClass =
  | 'garbage-read'
  | 'duplicate-append'
  | 'incompatible-order'
  | 'cyclic-versions'
  | 'cyclic-commits'
  | 'future-read'
  | 'internal'
  | 'dirty-update'
  | 'lost-update'
  | 'fractured-read'
  | 'long-fork'
  | 'G1a'
  | 'G1b'
  | CycleClass;

/** The classes of dependency cycle, as defined by Adya and by Elle. */
export type CycleClass = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

/**
 * The name of an anomaly. The suffix `-process` or `-realtime` marks a cycle that needs a session or real-time edge.
 */
export type AnomalyName = AnomalyClass | `${CycleClass}-process` | `${CycleClass}-realtime`;

/** The isolation levels, weakest first, each with a description of its guarantee. */
export const isolationLevels = Object.freeze({
  'read-uncommitted': 'two transactions never overwrite each other in opposite orders (Adya PL-1)',
  'read-committed': 'reads see only the final versions of committed transactions (Adya PL-2)',
  'monotonic-atomic-view': "once a transaction has seen one write of T, its later reads see all of T's writes",
  'read-atomic': "either all of a transaction's writes are seen or none are, and reads are repeatable",
  'repeatable-read': 'no dependency cycle through items that were read (Adya PL-2.99)',
  'parallel-snapshot-isolation':
    'snapshots are causally consistent and updates are never lost, but long forks are allowed',
  'snapshot-isolation': 'reads come from one snapshot; concurrent writers of a key cannot both commit',
  serializable: 'equivalent to running the transactions one at a time (Adya PL-3)',
  'serializable-with-linearizable-keys': 'serializable, and each key on its own is linearizable',
  'strong-session-read-uncommitted': 'read uncommitted, respecting session order',
  'strong-session-read-committed': 'read committed, respecting session order',
  'strong-session-monotonic-atomic-view': 'monotonic atomic view, respecting session order',
  'strong-session-read-atomic': "read atomic, and a transaction sees its session's earlier writes",
  causal: 'a transaction sees its whole causal past, and all transactions agree on the order of writes',
  'strong-session-repeatable-read': 'repeatable read, respecting session order',
  'strong-session-snapshot-isolation': "snapshot isolation, and a snapshot includes its session's earlier commits",
  'strong-session-serializable': 'serializable, respecting session order',
  'strong-read-uncommitted': 'read uncommitted, respecting real-time order',
  'strong-read-committed': 'read committed, respecting real-time order',
  'strong-repeatable-read': 'repeatable read, respecting real-time order',
  'strong-snapshot-isolation': 'snapshot isolation, and a snapshot includes every earlier commit',
  'strict-serializable': 'serializable, respecting real-time order',
});

/** The name of an isolation level. */
export type IsolationLevel = keyof typeof isolationLevels;

/** The names of all isolation levels, weakest first. */
export const LEVELS = Object.freeze(Object.keys(isolationLevels)) as readonly IsolationLevel[];

export const isolationLattice = new Lattice<IsolationLevel>({
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'monotonic-atomic-view': ['read-committed'],
  'read-atomic': ['monotonic-atomic-view'],
  'repeatable-read': ['read-atomic'],
  'parallel-snapshot-isolation': ['read-atomic'],
  'snapshot-isolation': ['parallel-snapshot-isolation'],
  serializable: ['repeatable-read', 'snapshot-isolation'],
  'serializable-with-linearizable-keys': ['serializable'],
  'strong-session-read-uncommitted': ['read-uncommitted'],
  'strong-session-read-committed': ['strong-session-read-uncommitted', 'read-committed'],
  'strong-session-monotonic-atomic-view': ['strong-session-read-committed', 'monotonic-atomic-view'],
  'strong-session-read-atomic': ['strong-session-monotonic-atomic-view', 'read-atomic'],
  causal: ['strong-session-read-atomic'],
  'strong-session-repeatable-read': ['causal', 'repeatable-read'],
  'strong-session-snapshot-isolation': ['causal', 'snapshot-isolation'],
  'strong-session-serializable': [
    'strong-session-repeatable-read',
    'strong-session-snapshot-isolation',
    'serializable',
  ],
  'strong-read-uncommitted': ['strong-session-read-uncommitted'],
  'strong-read-committed': ['strong-read-uncommitted', 'strong-session-read-committed'],
  'strong-repeatable-read': ['strong-read-committed', 'strong-session-repeatable-read'],
  'strong-snapshot-isolation': ['strong-read-committed', 'strong-session-snapshot-isolation'],
  'strict-serializable': [
    'strong-repeatable-read',
    'strong-snapshot-isolation',
    'strong-session-serializable',
    'serializable-with-linearizable-keys',
  ],
});

/**
 * Specifies which earlier transactions a transaction T must see. T may not read a version that any of them overwrote.
 *
 * - `anything`: none, and T may read uncommitted writes.
 * - `committed`: none, but T may read only committed writes.
 * - `read before`: the transactions that T's earlier steps read from.
 * - `read`: all transactions that T reads from.
 * - `causes`: the transactions that T reads from, its session predecessors, and everything that they must see.
 * - `versions`: the transactions that T reads from, earlier writers of keys that T writes, and all that they must see.
 * - `snapshot`: all transactions committed before T's snapshot. No other transaction may write T's keys between that
 *   snapshot and T's commit.
 * - `latest`: all earlier transactions.
 */
export type Sees = 'anything' | 'committed' | 'read before' | 'read' | 'causes' | 'versions' | 'snapshot' | 'latest';
/**
 * The additional ordering that the commit order must respect. `real time of keys` means real-time order, but only
 * between transactions that access the same key.
 */
export type Keeps = 'nothing' | 'sessions' | 'real time' | 'real time of keys';

export interface Guarantee {
  readonly sees: Sees;
  readonly keeps: Keeps;
}

/**
 * The definition of each level, as a pair of rules. A level holds if there is a commit order that satisfies its
 * visibility rule (`Sees`) and its ordering rule (`Keeps`).
 */
const GUARANTEES: Readonly<Record<IsolationLevel, readonly [Sees, Keeps]>> = {
  'read-uncommitted': ['anything', 'nothing'],
  'read-committed': ['committed', 'nothing'],
  'monotonic-atomic-view': ['read before', 'nothing'],
  'read-atomic': ['read', 'nothing'],
  // Without predicate reads, Adya's PL-2.99 is equivalent to PL-3.
  'repeatable-read': ['latest', 'nothing'],
  'parallel-snapshot-isolation': ['versions', 'nothing'],
  'snapshot-isolation': ['snapshot', 'nothing'],
  serializable: ['latest', 'nothing'],
  'serializable-with-linearizable-keys': ['latest', 'real time of keys'],
  'strong-session-read-uncommitted': ['anything', 'sessions'],
  'strong-session-read-committed': ['committed', 'sessions'],
  'strong-session-monotonic-atomic-view': ['read before', 'sessions'],
  'strong-session-read-atomic': ['read', 'sessions'],
  causal: ['causes', 'sessions'],
  'strong-session-repeatable-read': ['latest', 'sessions'],
  'strong-session-snapshot-isolation': ['snapshot', 'sessions'],
  'strong-session-serializable': ['latest', 'sessions'],
  'strong-read-uncommitted': ['anything', 'real time'],
  'strong-read-committed': ['committed', 'real time'],
  'strong-repeatable-read': ['latest', 'real time'],
  'strong-snapshot-isolation': ['snapshot', 'real time'],
  'strict-serializable': ['latest', 'real time'],
};

export function guaranteeOf(level: IsolationLevel): Guarantee {
  const [sees, keeps] = GUARANTEES[level];
  return { sees, keeps };
}

/** Returns true if every history that satisfies `stronger` also satisfies `weaker`. A level implies itself. */
export function impliesLevel(stronger: IsolationLevel, weaker: IsolationLevel): boolean {
  return isolationLattice.isImplied(weaker, stronger);
}

/** Thrown when a name does not refer to an isolation level. */
export class UnknownLevelError extends UnknownLevel {
  override readonly name = 'UnknownLevelError';
  readonly code = 'unknown-level';

  constructor(given: string) {
    super(given, 'isolation level', LEVELS);
  }
}

/** The weakest levels that forbid each anomaly. */
export const FORBIDDEN_AT: Readonly<Record<AnomalyName, readonly IsolationLevel[]>> = {
  // No level allows a store to invent or duplicate values.
  'garbage-read': ['read-uncommitted'],
  'duplicate-append': ['read-uncommitted'],
  G0: ['read-uncommitted'],
  // If two reads of a list disagree, so that neither is a prefix of the other, one of them must have seen an aborted
  // write (Kingsbury and Alvaro, Elle, 2020).
  'incompatible-order': ['read-committed'],
  'cyclic-versions': ['read-committed'],
  'cyclic-commits': ['causal'],
  'future-read': ['read-committed'],
  'dirty-update': ['read-committed'],
  G1a: ['read-committed'],
  G1b: ['read-committed'],
  G1c: ['read-committed'],
  internal: ['read-atomic'],
  'fractured-read': ['read-atomic'],
  'lost-update': ['repeatable-read', 'parallel-snapshot-isolation'],
  'G-single': ['repeatable-read', 'parallel-snapshot-isolation'],
  'long-fork': ['repeatable-read', 'snapshot-isolation'],
  'G-nonadjacent': ['repeatable-read', 'snapshot-isolation'],
  'G2-item': ['repeatable-read'],
  'G0-process': ['strong-session-read-uncommitted'],
  'G1c-process': ['strong-session-read-committed'],
  'G-single-process': ['strong-session-repeatable-read', 'strong-session-snapshot-isolation'],
  'G-nonadjacent-process': ['strong-session-repeatable-read', 'strong-session-snapshot-isolation'],
  'G2-item-process': ['strong-session-repeatable-read'],
  'G0-realtime': ['strong-read-uncommitted'],
  'G1c-realtime': ['strong-read-committed'],
  'G-single-realtime': ['strong-repeatable-read', 'strong-snapshot-isolation'],
  'G-nonadjacent-realtime': ['strong-repeatable-read', 'strong-snapshot-isolation'],
  'G2-item-realtime': ['strong-repeatable-read'],
};

/** Returns the weakest levels that forbid an anomaly. */
export function forbiddenAt(name: AnomalyName): readonly IsolationLevel[] {
  return FORBIDDEN_AT[name];
}

/** The isolation levels that a history does and does not rule out. */
export interface Standing {
  /** The strongest levels that were not refuted. */
  readonly strongest: readonly IsolationLevel[];
  /** The weakest levels that were refuted. */
  readonly not: readonly IsolationLevel[];
  /** The stronger levels that are refuted as a consequence. */
  readonly notAlso: readonly IsolationLevel[];
}

/** True if the level depends on the real-time order of transactions. */
export function countsTime(level: IsolationLevel): boolean {
  return impliesLevel(level, 'strong-read-uncommitted') || level === 'serializable-with-linearizable-keys';
}

/**
 * Given the levels that were violated, works out the strongest levels that may still hold and the weakest levels that
 * are ruled out.
 *
 * @param broken the levels that were refuted directly.
 * @param levels the levels to include in the result.
 */
export function standing(broken: Iterable<IsolationLevel>, levels: readonly IsolationLevel[] = LEVELS): Standing {
  const direct = [...new Set(broken)];
  const out = levels.filter((level) => direct.some((weaker) => impliesLevel(level, weaker)));
  const left = levels.filter((level) => !out.includes(level));
  const weakest = isolationLattice.weakestOf(out);
  return {
    strongest: isolationLattice.strongestOf(left),
    not: weakest,
    notAlso: out.filter((level) => !weakest.includes(level)),
  };
}

/** The levels that can be decided in polynomial time (Biswas and Enea, OOPSLA 2019, arXiv 1908.04509). */
export type WeakLevel = 'read-committed' | 'read-atomic' | 'causal';

/** A description of each `WeakLevel`. */
export const weakLevels = Object.freeze({
  'read-committed': 'once a transaction has read from T, it never reads a version that T overwrote',
  'read-atomic':
    "a transaction sees all writes of the transactions it reads from and of its session's earlier transactions",
  causal: 'a transaction sees its whole causal past, and one order of all transactions explains every overwrite',
} as const satisfies Record<WeakLevel, string>);
