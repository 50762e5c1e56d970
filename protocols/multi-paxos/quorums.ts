import type { MultiPaxosNode } from './shape.js';

/*
 * Howard, Malkhi, Spiegelman, Flexible Paxos, 2016: it is enough for every phase 1 quorum to intersect every phase 2
 * quorum. Two quorums of the same phase need not intersect.
 */

interface QuorumOptions {
  readonly q1: number | null;
  readonly q2: number | null;
}

function majority(members: readonly unknown[]): number {
  return Math.floor(members.length / 2) + 1;
}

/** Returns the number of promises required from `members`. */
export function phase1Quorum(members: readonly unknown[], { q1 }: QuorumOptions): number {
  return q1 ?? majority(members);
}

/** Returns the number of votes required from `members`. */
export function phase2Quorum(members: readonly unknown[], { q2 }: QuorumOptions): number {
  return q2 ?? majority(members);
}

/**
 * Checks that the quorum sizes `q1` and `q2` are in range and that the quorums intersect.
 *
 * @returns a description of the problem, or null if the sizes are safe.
 */
export function quorumProblem({
  members,
  options,
}: {
  readonly members: readonly unknown[];
  readonly options: QuorumOptions;
}): string | null {
  const n = members.length;
  const q1 = phase1Quorum(members, options);
  const q2 = phase2Quorum(members, options);
  for (const q of [q1, q2]) if (!Number.isInteger(q) || q < 1 || q > n) return `a quorum of ${q} out of ${n} nodes`;
  return q1 + q2 > n
    ? null
    : `${q1} promises and ${q2} votes out of ${n} nodes need not meet: q1 + q2 must exceed ${n}`;
}

/** Halts the node and returns false if the quorum sizes are unsafe. This runs before the node promises anything. */
export function acceptsQuorums(node: MultiPaxosNode): boolean {
  const { options } = node;
  const problem = quorumProblem({ members: options.configuration ?? node.members, options });
  if (problem === null || node.bug('accepts-unsafe-quorums')) return true;
  node.halt(`unsafe quorums: ${problem}`);
  return false;
}
