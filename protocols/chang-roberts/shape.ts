import type { ElectionStatus } from '../parts/election-properties.js';
import type { Numbering } from '../parts/identities.js';

/** The shape of the Chang–Roberts election: the types of its options, state and events. */
export interface ChangRoberts {
  options: Numbering & {
    /** The nodes that start an election; empty means all. The others join when they receive a message. */
    starters: readonly string[];
    /** Each starter begins at a random time within this many milliseconds. With 0, all start together. */
    startWithinMs: number;
  };
  durable: { identity: number | null };
  volatile: {
    status: ElectionStatus;
    /** True once the process has sent its own number or forwarded a larger one. */
    participating: boolean;
    leader: number | null;
  };
  messages: { Election: { number: number }; Elected: { number: number } };
  timers: { start: void };
  bugs: 'forwards-smaller' | 'prefers-smaller' | 'sleeper-swallows';
}
