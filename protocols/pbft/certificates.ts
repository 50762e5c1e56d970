import { digestOf, type NodeId, type Signed } from '../../engine/index.js';
import type { PbftCertificate, PbftCheckpoint, PbftProposal, PbftRequest, PbftVote, Replica } from './shape.js';

type Statement = PbftVote['value'];

/** Returns f, the number of Byzantine replicas that a group of this size tolerates. */
export function faultyMax(replicas: number): number {
  return Math.floor((replicas - 1) / 3);
}

/** Returns 2f + 1 for 3f + 1 replicas. At any other size too, two quorums share an honest replica. */
export function quorumOf(replicas: number): number {
  return Math.floor((replicas + faultyMax(replicas)) / 2) + 1;
}

export function primaryOf({ members }: Pick<Replica, 'members'>, view: number): NodeId {
  return members[view % members.length]!;
}

export function isPrimary(node: Replica): boolean {
  return primaryOf(node, node.durable.view) === node.id;
}

/** True if a replica has signed the statement. A Byzantine one may have put any number in it. */
export function isFromReplica(node: Replica, signed: Signed<{ readonly view: number }>): boolean {
  return node.verify(signed) && node.members.includes(signed.signer as NodeId) && isCount(signed.value.view);
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

export function isValidRequest(node: Replica, request: PbftRequest): boolean {
  return node.verify(request) && !node.isNode(request.signer);
}

/** Only the primary of a view pre-prepares, and only its backups prepare. */
export function isValidVote(node: Replica, vote: PbftVote, phase: Statement['phase']): boolean {
  if (!isFromReplica(node, vote) || vote.value.phase !== phase || !isCount(vote.value.sequence)) return false;
  const isOfPrimary = vote.signer === primaryOf(node, vote.value.view);
  return isOfPrimary ? phase !== 'prepare' : phase !== 'pre-prepare';
}

export function signProposal(node: Replica, sequence: number, request: PbftRequest | null): PbftProposal {
  const { view } = node.durable;
  return { vote: node.sign({ phase: 'pre-prepare', view, sequence, digest: digestOf(request) }), request };
}

/** Section 4.2: both signatures are correct, and d is the digest of m. */
export function isValidProposal(node: Replica, { vote, request }: PbftProposal): boolean {
  if (!isValidVote(node, vote, 'pre-prepare') || vote.value.digest !== digestOf(request)) return false;
  return request === null || isValidRequest(node, request);
}

/** Returns the votes that match a statement, or null if too few different replicas have cast them. */
export function quorumFor(
  node: Replica,
  votes: Iterable<PbftVote>,
  statement: Statement,
  phase = statement.phase,
): PbftVote[] | null {
  const { view, sequence, digest } = statement;
  const matching = [...votes].filter(
    ({ value }) =>
      value.view === view &&
      value.sequence === sequence &&
      (value.digest === digest || node.bug('votes-ignore-digest')),
  );
  // The pre-prepare stands for the primary's prepare.
  const needed = quorumOf(node.members.length) - (phase === 'prepare' ? 1 : 0);
  return matching.length >= needed && new Set(matching.map(({ signer }) => signer)).size >= needed ? matching : null;
}

function proves(node: Replica, votes: readonly PbftVote[], statement: Statement): boolean {
  return votes.every((vote) => isValidVote(node, vote, statement.phase)) && quorumFor(node, votes, statement) !== null;
}

export function isValidCertificate(node: Replica, certificate: PbftCertificate, phase: 'prepare' | 'commit'): boolean {
  if (!Array.isArray(certificate?.votes) || !isValidProposal(node, certificate)) return false;
  return proves(node, certificate.votes, { ...certificate.vote.value, phase });
}

export function isValidCheckpoint(node: Replica, { sequence, votes }: PbftCheckpoint): boolean {
  const digest = votes[0]?.value?.digest ?? '';
  return sequence === 0 || proves(node, votes, { phase: 'checkpoint', view: 0, sequence, digest });
}
