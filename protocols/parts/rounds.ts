import type { Micros } from '../../engine/index.js';

/**
 * Lynch's synchronous rounds, implemented with clocks on an asynchronous network. Each round has a fixed length. Every
 * node uses its own clock to send at the start of a round and to process its inbox at the end. This is sound as long as
 * no node pauses and the sum of latency and clock skew is less than the round length. A message that arrives after its
 * round has ended is treated as lost.
 */
export interface Rounds<M> {
  /** The current round, starting at 1. */
  round: number;
  /** The start of round 1 on this node's clock. */
  startedAt: Micros;
  /**
   * The messages received for each round. Peers whose clocks are ahead may already have sent messages for later rounds.
   */
  inbox: Map<number, M[]>;
}

export function newRounds<M>(): Rounds<M> {
  return { round: 1, startedAt: 0, inbox: new Map() };
}

/** Adds a message to the inbox. Returns false, and drops the message, if its round has ended. */
export function arrive<M>(rounds: Rounds<M>, round: number, message: M): boolean {
  if (round < rounds.round) return false;
  const waiting = rounds.inbox.get(round);
  if (waiting === undefined) rounds.inbox.set(round, [message]);
  else waiting.push(message);
  return true;
}

/** Ends the current round and starts the next. Returns the messages of the finished round in arrival order. */
export function endRound<M>(rounds: Rounds<M>): readonly M[] {
  const came = rounds.inbox.get(rounds.round) ?? [];
  rounds.inbox.delete(rounds.round);
  rounds.round++;
  return came;
}

/**
 * Returns the time left in the current round. It is computed from the start of round 1, so timer delays do not
 * accumulate.
 */
export function restOfRound(rounds: Rounds<unknown>, length: Micros, now: Micros): Micros {
  return Math.max(0, rounds.startedAt + rounds.round * length - now);
}
