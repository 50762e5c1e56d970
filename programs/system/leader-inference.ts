import { US_PER_SECOND, type Micros } from '../../engine/time.js';
import { MessageRoles } from './message-roles.js';

/** It takes this many nodes to tell a leader from a follower. */
export const PEERS_MIN = 3;
/** The counts are compared and halved this often. */
const PERIOD: Micros = US_PER_SECOND / 2;
/** A leader has at least this score, and this many times the score of any other node. */
const [SCORE_MIN, LEAD_MIN] = [2, 2];
/** A score that falls below this fraction of the previous one is only the remainder of a burst. */
const STEADY_FRACTION = 0.75;

/**
 * Guesses the leader of some nodes from their traffic. A leader keeps sending to all followers, whereas a follower sends
 * mostly to the leader. A node's score is therefore the number of its recent packets to its second busiest receiver.
 */
export class LeaderInference {
  /** The latest node that stood out. It stays the leader until another one does, or until it crashes. */
  leader: string | undefined;
  /** The decayed numbers of delivered packets, by sender and receiver. */
  private readonly counts = new Map<string, Map<string, number>>();
  private nextComparison: Micros = PERIOD;
  /** Present once a message with a type has been counted. */
  private roles: MessageRoles | undefined;
  /** The lowest score in the previous comparison, or 0 unless all nodes had similar ones. */
  private previousCommonScore = 0;
  /**
   * The score that all nodes have kept up at the same time, as gossiping replicas do. If a partition lets only one of them
   * reach two peers, that node stands out without sending any more, and is no leader.
   */
  private steadyCommonScore = 0;

  /** @param type the type of a message of the hooks. A socket's label will not do, because all nodes may share one. */
  count(from: string, to: string, now: Micros, type?: string): void {
    if (now >= this.nextComparison) this.compare(now);
    if (type !== undefined) (this.roles ??= new MessageRoles()).count(from, to, type);
    const sent = this.counts.get(from) ?? new Map<string, number>();
    this.counts.set(from, sent.set(to, (sent.get(to) ?? 0) + 1));
  }

  crashed(node: string): void {
    this.counts.delete(node);
    if (this.leader === node) this.leader = undefined;
  }

  private compare(now: Micros): void {
    this.nextComparison = now + PERIOD;
    const scores = Array.from(this.counts, ([node, sent]) => ({
      node,
      score: [...sent.values()].sort((a, b) => b - a)[1] ?? 0,
    }));
    const [best, second] = scores.sort((a, b) => b.score - a.score);
    // The types of messages, if there are any, tell symmetric replicas apart more reliably.
    if (this.roles === undefined) this.noteCommonScore(scores.map(({ score }) => score));
    const rivalScore = Math.max(second?.score ?? 0, this.steadyCommonScore);
    const standsOut = best !== undefined && best.score >= Math.max(SCORE_MIN, LEAD_MIN * rivalScore);
    if (standsOut && (this.roles?.hasOwnRole(best.node) ?? true)) this.leader = best.node;
    this.roles?.endPeriod();
    for (const sent of this.counts.values()) for (const [to, count] of sent) sent.set(to, count / 2);
  }

  private noteCommonScore(scores: readonly number[]): void {
    const lowest = Math.min(...scores);
    const areSimilar = scores.length >= PEERS_MIN && lowest >= SCORE_MIN && Math.max(...scores) < LEAD_MIN * lowest;
    const isSteady = this.previousCommonScore > 0 && lowest >= STEADY_FRACTION * this.previousCommonScore;
    if (areSimilar && isSteady) this.steadyCommonScore = lowest;
    this.previousCommonScore = areSimilar ? lowest : 0;
  }
}
