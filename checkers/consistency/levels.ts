import { Lattice, UnknownLevel } from '../lattice.js';

/**
 * The consistency levels for single-object operations, strongest first. Each entry has a description (`says`), the
 * defining paper (`source`) and the names used elsewhere (`names`).
 */
export const consistencyLevels = Object.freeze({
  'strict-linearizable': {
    says: 'linearizable, and an abandoned operation takes effect before it is abandoned or never',
    source: 'Aguilera and Frølund, 2003',
  },
  linearizable: {
    says: 'every operation takes effect atomically at some point between its invocation and its response',
    source: 'Herlihy and Wing, 1990',
    names: 'atomic, strong (Cosmos DB)',
  },
  sequential: {
    says: "all clients see the same order of operations, and it respects each client's session order",
    source: 'Lamport, 1979',
  },
  causal: {
    says: 'each client sees the operations it depends on in one order that respects causality',
    source: 'Ahamad et al., 1995; CM of Bouajjani et al., POPL 2017',
    names: 'causal (jepsen.io), causal memory, CM',
  },
  'causal-convergence': {
    says: 'a read sees every write it depends on, and all clients order the writes of a key in the same way',
    source: 'CCv of Bouajjani et al., POPL 2017',
    names: 'CCv, causality (Viotti and Vukolić)',
  },
  session: {
    says: 'all four session guarantees hold',
    source: 'Terry et al., 1994',
    names: 'session (Cosmos DB), causal consistency (MongoDB)',
  },
  'weak-causal': {
    says: 'no read misses a write that it depends on',
    source: 'Perrin et al., 2016; CC of Bouajjani et al., POPL 2017',
    names: 'weak causal consistency (Perrin et al.), CC',
  },
  pram: {
    says: "each client sees every other client's writes in the order in which they were issued",
    source: 'Lipton and Sandberg, 1988',
    names: 'PRAM (jepsen.io), FIFO',
  },
  'writes-follow-reads': {
    says: 'a client that sees a write also sees everything the writer had read before it (checked together with monotonic reads)',
    source: 'Terry et al., 1994',
  },
  'monotonic-writes': {
    says: 'a client that sees a write also sees all earlier writes by the same writer (checked together with monotonic reads)',
    source: 'Terry et al., 1994',
  },
  'monotonic-reads': {
    says: 'once a client has seen a write, its later reads see it too',
    source: 'Terry et al., 1994',
  },
  'read-your-writes': {
    says: 'a client sees its own writes',
    source: 'Terry et al., 1994',
    names: 'read my writes',
  },
  'strong-eventual': {
    says: 'replicas that have seen the same writes return the same values, and every replica eventually sees every write',
    source: 'Shapiro et al., 2011',
    names: 'SEC',
  },
  eventual: {
    says: 'once writes stop, all clients eventually read the same value for each key',
    source: 'Terry et al., 1995; Vogels, 2009',
    names: 'eventual (Cosmos DB)',
  },
  regular: {
    says: 'a read returns the last value written before it, or the value of a concurrent write',
    source: 'Lamport, 1986; weak regularity for several writers: Shao et al., 2011',
  },
  'bounded-staleness': {
    says: 'a read lags behind by at most a given number of versions or a given time',
    source: 'Golab et al., 2011 (both measures are lower bounds)',
  },
  safe: {
    says: 'a read that overlaps no write returns the last value written',
    source: 'Lamport, 1986',
  },
} as const satisfies Record<string, ConsistencyLevelAbout>);

interface ConsistencyLevelAbout {
  readonly says: string;
  readonly source: string;
  readonly names?: string;
}

/** The name of a consistency level. */
export type ConsistencyLevel = keyof typeof consistencyLevels;

/** The levels that need no total order of all operations and can be checked in polynomial time. */
export type WeakLevel = Exclude<ConsistencyLevel, 'strict-linearizable' | 'linearizable' | 'sequential'>;

/** All level names, strongest first. */
export const LEVEL_NAMES = Object.freeze(Object.keys(consistencyLevels)) as readonly ConsistencyLevel[];

/**
 * The levels that are checked if none is named, strongest first. `strict-linearizable` is not among
 * them, because even most linearizable stores do not promise it.
 */
export const CONSISTENCY_LEVELS: readonly ConsistencyLevel[] = Object.freeze(
  LEVEL_NAMES.filter((level) => level !== 'strict-linearizable'),
);

/**
 * The implications between levels. `tests/checkers/consistency/consistency-oracle.slow.test.ts` verifies them on random
 * histories.
 */
export const consistencyLattice = new Lattice<ConsistencyLevel>({
  'strict-linearizable': ['linearizable'],
  linearizable: ['sequential', 'strong-eventual', 'regular'],
  sequential: ['causal', 'causal-convergence'],
  causal: ['session', 'pram'],
  'causal-convergence': ['session'],
  session: ['weak-causal', 'writes-follow-reads', 'monotonic-writes', 'read-your-writes'],
  'weak-causal': [],
  pram: ['monotonic-writes', 'read-your-writes'],
  'writes-follow-reads': ['monotonic-reads'],
  'monotonic-writes': ['monotonic-reads'],
  'monotonic-reads': [],
  'read-your-writes': [],
  'strong-eventual': ['eventual'],
  eventual: [],
  regular: ['bounded-staleness', 'safe'],
  'bounded-staleness': [],
  safe: [],
});

/** Returns true if every history that satisfies `stronger` also satisfies `weaker`. A level implies itself. */
export function impliesConsistency(stronger: ConsistencyLevel, weaker: ConsistencyLevel): boolean {
  return consistencyLattice.isImplied(weaker, stronger);
}

/** Thrown when a name does not refer to a consistency level. */
export class UnknownConsistencyError extends UnknownLevel {
  override readonly name = 'UnknownConsistencyError';
  readonly code = 'unknown-consistency';

  constructor(given: string) {
    super(given, 'consistency level', LEVEL_NAMES);
  }
}

/**
 * Validates the name of a consistency level.
 *
 * @throws UnknownConsistencyError if there is no such level.
 */
export function consistencyNamed(name: string): ConsistencyLevel {
  if (!Object.hasOwn(consistencyLevels, name)) throw new UnknownConsistencyError(name);
  return name as ConsistencyLevel;
}
