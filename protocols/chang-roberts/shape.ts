import type { ElectionStatus } from '../parts/election-properties.js';
import type { Numbering } from '../parts/identities.js';

/** The options of the Chang–Roberts election. */
export interface ChangRobertsOptions extends Numbering {
  /**
   * The nodes that start an election. If the list is empty, all nodes do. Other nodes join when they receive a message.
   * Default `[]`.
   */
  starters: readonly string[];
  /**
   * Each starting node begins at a random time within this many milliseconds. If it is 0, all nodes start
   * simultaneously. Default 0.
   */
  startWithinMs: number;
}

/** The types of the options, state and events of the Chang–Roberts election. */
export interface ChangRoberts {
  options: ChangRobertsOptions;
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
