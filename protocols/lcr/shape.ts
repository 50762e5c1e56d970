import type { ElectionStatus } from '../parts/election-properties.js';
import type { Numbering } from '../parts/identities.js';
import type { Rounds } from '../parts/rounds.js';

export type Incoming = { kind: 'uid' | 'report'; uid: number };

/** The options of LCR. */
export interface LcrOptions extends Numbering {
  /**
   * The length of a round on each node's clock, in milliseconds. It must exceed the maximum latency plus the maximum
   * clock skew. Default 20.
   */
  roundMs: number;
}

/** The types of the options, state and events of LCR. */
export interface Lcr {
  options: LcrOptions;
  durable: { identity: number | null };
  volatile: {
    status: ElectionStatus;
    leader: number | null;
    /** The UID to send at the start of the next round. */
    send: number | null;
    /** The leader's UID, to be reported in the next round. */
    report: number | null;
    /** The round in which the process learned who the leader is. */
    learnedInRound: number | null;
    halted: boolean;
    rounds: Rounds<Incoming>;
  };
  messages: { Uid: { round: number; uid: number }; Report: { round: number; uid: number } };
  timers: { round: void };
  bugs: 'relays-smaller' | 'halts-before-relaying';
}
