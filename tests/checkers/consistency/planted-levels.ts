import type { ConsistencyLevel } from '../../../checkers/index.js';
import type { PatternName } from '../../../checkers/consistency/finding.js';

/** A correct history, with one read result that can be replaced by a wrong result. */
export interface PlantedLevel {
  readonly says: string;
  /** The levels that are violated directly, each with its pattern. All stronger levels are violated too. */
  readonly breaks: Partial<Record<ConsistencyLevel, PatternName | 'none'>>;
  /** Do not mix in other operations, because this case needs a search that would then take too long. */
  readonly alone?: true;
  /**
   * The steps, each starting with its client's number. `w x 1`, `r x 1` and `r x` (the initial value) complete
   * immediately. `w x 1 …` and `r …` are only invoked, and `ends` completes the pending operation (`ends x 1` for a
   * read). `r x 1 | r x` gives the correct result and the planted wrong one. `@n1` names the responding node.
   */
  readonly steps: string;
}

export const PLANTED_LEVELS: readonly PlantedLevel[] = [
  {
    says: 'an old value after a new one, while the write is pending',
    breaks: { linearizable: 'none' },
    steps: '1 w x 1 …, 2 r x 1, 3 r x 1 | r x, 1 ends',
  },
  {
    says: 'two clients see two writes in opposite orders',
    breaks: { sequential: 'CyclicOrder' },
    steps: '1 w x 1 …, 2 w y 1 …, 3 r x 1, 3 r y, 4 r y 1, 4 r x 1 | r x, 1 ends, 2 ends',
  },
  {
    says: 'two concurrent writes to each of two keys, with reads that rule out every order',
    breaks: { sequential: 'NoOrder' },
    alone: true,
    steps: `9 w x 9 …, 1 w x 1 …, 2 w x 2 …, 1 ends, 2 ends, 1 w a 1, 2 w b 1, 3 w y 1, 3 w c 1, 1 r b 1, 1 r y 1, 4 w y 2,
      4 w d 1, 4 r c 1, 2 r a 1, 2 r y 2, 3 r d 1, 4 r x 2, 3 r x 2 | r x 1, 9 ends`,
  },
  {
    says: 'a client misses a write that causally precedes another write, which it sees as overwritten',
    breaks: { causal: 'WriteHBInitRead' },
    steps: '4 w z 1 …, 1 w x 2 …, 3 r z 1, 3 w x 1, 3 w y 1 …, 1 ends, 1 r z 1 | r z, 1 r y 1, 1 r x 2, 3 ends, 4 ends',
  },
  {
    says: 'a client reads an older value than one that causally precedes an overwrite it saw',
    breaks: { causal: 'CyclicHB' },
    steps: `4 w z 5, 4 w z 1 …, 1 w x 2 …, 3 r z 1, 3 w x 1, 3 w y 1 …, 1 ends, 1 r z 1 | r z 5, 1 r y 1, 1 r x 2, 3 ends,
      4 ends`,
  },
  {
    says: "two writers each read the other's write as the latest",
    breaks: { 'causal-convergence': 'CyclicCF' },
    steps: '3 w x 3 …, 1 w x 1 …, 2 w x 2, 1 ends, 1 r x 2, 2 r x 2 | r x 1, 3 ends',
  },
  {
    says: 'writers disagree on two keys, in a cycle that passes through a read',
    breaks: { 'causal-convergence': 'CyclicCF' },
    steps: `8 w x 9 …, 9 w y 9 …, 1 w x 2 …, 4 r x 2, 4 w y 1 …, 2 w y 2, 4 ends, 4 r y 2, 2 w x 1, 1 ends,
      2 r x 1 | r x 2, 8 ends, 9 ends`,
  },
  {
    says: 'a client returns to its own older write',
    breaks: { session: 'CyclicOrder', pram: 'CyclicHB' },
    steps: '1 w x 1 …, 2 w x 2 …, 3 w x 3 …, 2 ends, 2 r x 1, 2 r x 1 | r x 2, 1 ends, 3 ends',
  },
  {
    says: "a client returns to its own write, which is overwritten in the client's view",
    breaks: { pram: 'WriteHBInitRead', regular: 'StaleRead' },
    steps: `2 w x 2 …, 3 w z 9 …, 1 w z 1, 1 w x 1 …, 2 ends, 1 ends, 1 w y 1 …, 2 r z 1 | r z, 2 r y 1, 2 r x 2, 1 ends,
      3 ends`,
  },
  {
    says: 'a stale read through a causal chain of three clients',
    breaks: { 'weak-causal': 'WriteCORead' },
    steps:
      '1 w x 7, 1 w x 1 …, 2 r x 1, 2 w y 1 …, 3 r y 1, 3 w z 1 …, 4 r z 1, 4 r x 1 | r x 7, 1 ends, 2 ends, 3 ends',
  },
  {
    says: 'two reads that causally depend on each other',
    breaks: {
      'weak-causal': 'CyclicCO',
      'writes-follow-reads': 'CyclicCO',
      'bounded-staleness': 'FutureRead',
      safe: 'FutureRead',
    },
    steps: '1 r x | r x 1, 1 w y 1, 2 r y 1, 2 w x 1',
  },
  {
    says: 'a value that is never written',
    breaks: {
      'weak-causal': 'ThinAirRead',
      'monotonic-reads': 'ThinAirRead',
      'read-your-writes': 'ThinAirRead',
      eventual: 'ThinAirRead',
      'bounded-staleness': 'ThinAirRead',
      safe: 'ThinAirRead',
    },
    steps: '1 w x 1, 2 r x 1 | r x 9',
  },
  {
    says: 'a client sees a write but not what its writer had read',
    breaks: { 'weak-causal': 'WriteCOInitRead', 'writes-follow-reads': 'InitialAfterWrite' },
    steps: '1 w x 1 …, 2 r x 1, 2 w y 1 …, 3 r y 1, 3 r x 1 | r x, 1 ends, 2 ends',
  },
  {
    says: "a client's second write is seen without its first",
    breaks: {
      'weak-causal': 'WriteCOInitRead',
      'monotonic-writes': 'InitialAfterWrite',
      eventual: 'Diverged',
      safe: 'StaleRead',
    },
    steps: '1 w x 1, 1 w y 1 …, 2 r y 1, 2 r x 1 | r x, 1 ends',
  },
  {
    says: "a client's two writes are seen in reverse order",
    breaks: { 'weak-causal': 'WriteCORead', 'monotonic-writes': 'CyclicOrder' },
    steps: '1 w x 1, 1 w x 2 …, 2 r x 2, 2 r x 2 | r x 1, 1 ends',
  },
  {
    says: 'a client loses a write that it had seen',
    breaks: {
      'weak-causal': 'WriteCOInitRead',
      'monotonic-reads': 'InitialAfterWrite',
      'strong-eventual': 'InitialAfterWrite',
    },
    steps: '1 w x 1 …, 2 r x 1, 2 r x 1 | r x, 1 ends',
  },
  {
    says: 'a client misses its own write',
    breaks: {
      'weak-causal': 'WriteCOInitRead',
      'read-your-writes': 'InitialAfterWrite',
      eventual: 'Diverged',
      safe: 'StaleRead',
    },
    steps: '1 w x 1, 1 r x 1 | r x',
  },
  {
    says: 'a client misses its own write while another client writes',
    breaks: { 'weak-causal': 'WriteCOInitRead', 'read-your-writes': 'InitialAfterWrite', regular: 'StaleRead' },
    steps: '2 w x 2 …, 1 w x 1, 1 r x 1 | r x, 2 ends, 3 r x 2',
  },
  {
    says: 'two nodes return writes in different orders',
    breaks: { 'strong-eventual': 'CyclicOrder' },
    steps: `7 w x 3 …, 1 w x 1 …, 2 w x 2 …, 3 r x 1 @n1, 4 r x 2 @n1, 1 ends, 2 ends, 5 r x 2 @n2,
      6 r x 2 @n2 | r x 1 @n2, 7 ends`,
  },
  {
    says: 'two nodes return writes in different orders, with concurrent reads at one node',
    breaks: { 'strong-eventual': 'CyclicOrder' },
    steps: `9 w x 9 …, 1 w x 1 …, 2 w x 2 …, 3 w x 3 …, 4 r x …, 5 r x …, 4 ends x 1 @n1, 5 ends x 2 @n1, 6 r x 3 @n1,
      1 ends, 2 ends, 3 ends, 7 r x 3 @n2, 8 r x 3 @n2 | r x 1 @n2, 9 ends`,
  },
  {
    says: 'a node forgets a write',
    breaks: { 'strong-eventual': 'InitialAfterWrite' },
    steps: '1 w x 1 …, 2 r x 1 @n1, 3 r x 1 @n1 | r x @n1, 1 ends',
  },
  {
    says: 'two clients end with different values',
    breaks: { eventual: 'Diverged' },
    steps: '1 w x 1 …, 2 w x 2, 1 ends, 3 r x 2, 4 r x 2 | r x 1',
  },
  { says: 'a write is lost', breaks: { eventual: 'Diverged', safe: 'StaleRead' }, steps: '1 w x 1, 2 r x 1 | r x' },
  {
    says: 'a stale read while another write is pending',
    breaks: { regular: 'StaleRead' },
    steps: '1 w x 1, 1 w x 2, 2 w x 3 …, 3 r x 2 | r x 1, 2 ends',
  },
  {
    says: 'a read of a future write while another write is pending',
    breaks: { 'bounded-staleness': 'FutureRead' },
    steps: '2 w x 2 …, 3 r x 2 | r x 1, 1 w x 1, 2 ends, 3 r x 1',
  },
  {
    says: 'a read two versions behind while another write is pending',
    breaks: { 'bounded-staleness': 'StaleRead' },
    steps: '1 w x 1, 1 w x 2, 1 w x 3, 2 w x 4 …, 3 r x 3 | r x 1, 2 ends',
  },
  {
    says: 'a stale read with no concurrent write',
    breaks: { safe: 'StaleRead' },
    steps: '1 w x 1, 1 w x 2, 3 r x 2 | r x 1',
  },
  {
    says: 'a read of a future write with no concurrent write',
    breaks: { 'bounded-staleness': 'FutureRead', safe: 'FutureRead' },
    steps: '3 r x | r x 1, 1 w x 1',
  },
];
