import type { DeepReadonly, NodeId } from '../../engine/index.js';
import { configuration } from './configuration.js';
import type { Progress, RaftNode } from './shape.js';

/*
 * Majorities. A quorum is a majority of the voters. While the configuration is joint (C_old,new) it is a majority of
 * the old voters and a majority of the new ones (paper, section 6).
 */

/**
 * True if these votes win an election. Each server must be listed only once; the `counts-votes-not-voters` bug shows
 * what happens otherwise.
 */
export function isQuorum(node: RaftNode, votes: readonly NodeId[]): boolean {
  const { voters, oldVoters } = configuration(node);
  return hasMajority(voters, votes) && (oldVoters === null || hasMajority(oldVoters, votes));
}

function hasMajority(voters: readonly NodeId[], votes: readonly NodeId[]): boolean {
  // This function runs after every vote, so do not check which votes come from voters until there are enough votes in
  // total.
  if (votes.length < majority(voters)) return false;
  let count = 0;
  for (const vote of votes) if (voters.includes(vote)) count += 1;
  return count >= majority(voters);
}

/** True if this server is the only voter, and therefore a quorum by itself. */
export function isAlone(node: RaftNode): boolean {
  const { voters, oldVoters } = configuration(node);
  return voters.length === 1 && voters[0] === node.id && oldVoters === null;
}

/**
 * Returns the highest value that a quorum has reached. For example, with five voters at matchIndex 9, 7, 7, 4 and 2,
 * the result is 7, because three of them are at 7 or above.
 *
 * @param own The leader's own value. It is ignored if the leader is being removed and is no longer a voter (thesis,
 *   4.2.2).
 * @param valueOf Extracts the value from a follower's progress.
 */
export function reachedByQuorum(
  node: RaftNode,
  own: number,
  valueOf: (follower: DeepReadonly<Progress>) => number,
): number {
  const { voters, oldVoters } = configuration(node);
  const reached = reachedByMajority(node, voters, own, valueOf);
  return oldVoters === null ? reached : Math.min(reached, reachedByMajority(node, oldVoters, own, valueOf));
}

function reachedByMajority(
  node: RaftNode,
  voters: readonly NodeId[],
  own: number,
  valueOf: (follower: DeepReadonly<Progress>) => number,
): number {
  const { id, volatile } = node;
  const descending: number[] = [];
  for (const voter of voters) {
    const follower = volatile.progress[voter];
    if (voter === id) insertDescending(descending, own);
    else insertDescending(descending, follower === undefined ? UNKNOWN : valueOf(follower));
  }
  if (node.bug('counts-learners')) {
    for (const learner of configuration(node).learners) {
      const follower = volatile.progress[learner];
      if (follower !== undefined) insertDescending(descending, valueOf(follower));
    }
  }
  return descending[majority(voters) - 1] ?? UNKNOWN;
}

/**
 * True if `reachedByQuorum` would return at least `value`. This version counts instead of sorting, which is much
 * cheaper: in a cluster of 1,000 servers, the leader calls it 500 times per entry before the entry commits.
 */
export function hasQuorumReached(
  node: RaftNode,
  value: number,
  own: number,
  valueOf: (follower: DeepReadonly<Progress>) => number,
): boolean {
  if (node.bug('counts-learners')) return reachedByQuorum(node, own, valueOf) >= value;
  const { voters, oldVoters } = configuration(node);
  return (
    hasMajorityReached(node, voters, value, own, valueOf) &&
    (oldVoters === null || hasMajorityReached(node, oldVoters, value, own, valueOf))
  );
}

function hasMajorityReached(
  { id, volatile }: RaftNode,
  voters: readonly NodeId[],
  value: number,
  own: number,
  valueOf: (follower: DeepReadonly<Progress>) => number,
): boolean {
  const { progress } = volatile;
  let missing = majority(voters);
  let left = voters.length;
  for (const voter of voters) {
    const follower = progress[voter];
    const reached = voter === id ? own : follower === undefined ? UNKNOWN : valueOf(follower);
    if (reached >= value) missing -= 1;
    left -= 1;
    if (missing === 0) return true;
    if (left < missing) return false;
  }
  return false;
}

/**
 * The value used for a voter without a progress record. It must compare lower than every index and every timestamp,
 * including negative timestamps.
 */
const UNKNOWN = -Infinity;

function majority(voters: readonly NodeId[]): number {
  return Math.floor(voters.length / 2) + 1;
}

function insertDescending(values: number[], value: number): void {
  let place = values.length;
  while (place > 0 && (values[place - 1] ?? 0) < value) {
    values[place] = values[place - 1] ?? 0;
    place -= 1;
  }
  values[place] = value;
}
