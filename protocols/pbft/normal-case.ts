import { clone } from '../../engine/index.js';
import { isPrimary, isValidProposal, isValidRequest, isValidVote, quorumFor, signProposal } from './certificates.js';
import { execute, replyIfExecuted, watchPrimary } from './execution.js';
import { castVote, checkStable, isInWindow, slotAt, type VotePhase } from './log.js';
import type { PbftProposal, PbftRequest, PbftVote, Replica } from './shape.js';

/** Section 4.1: handles a request from its client, or from a backup that relays it. */
export function receiveRequest(node: Replica, request: PbftRequest): void {
  if (!isValidRequest(node, request) || replyIfExecuted(node, request)) return;
  const { waiting } = node.volatile;
  const { client, sequence } = request.value.session;
  if (sequence > (waiting.get(client)?.value.session.sequence ?? 0)) waiting.set(client, request);
  watchPrimary(node);
  propose(node);
}

/** Section 4.2: the primary assigns the next sequence numbers to the waiting requests, up to the high water mark. */
export function propose(node: Replica): void {
  const { durable, volatile } = node;
  if (durable.isChanging || !isPrimary(node)) return;
  const assigned = new Set<number | undefined>();
  let { sequence } = durable.stable;
  for (const { proposal } of durable.log.values()) {
    assigned.add(proposal?.request?.signature);
    sequence = Math.max(sequence, proposal?.vote.value.sequence ?? 0);
  }
  for (const request of Array.from(volatile.waiting.values())) {
    if (assigned.has(request.signature)) continue;
    if (!isInWindow(node, ++sequence)) return;
    const proposal = signProposal(node, sequence, clone(request));
    node.broadcast({ type: 'PrePrepare', ...proposal });
    accept(node, proposal);
  }
}

/** Section 4.2: the four conditions under which a backup accepts a pre-prepare. */
export function receivePrePrepare(node: Replica, { vote, request }: PbftProposal): void {
  const { view, sequence, digest } = vote.value;
  if (view !== node.durable.view || !isInWindow(node, sequence)) return;
  if (!isValidProposal(node, { vote, request })) return reject(node, 'its signatures or its digest are wrong');
  if (node.durable.isChanging) return void node.volatile.early.set(sequence, { vote, request });
  const accepted = slotAt(node, sequence).proposal?.vote.value.digest;
  if (accepted === digest) return;
  if (accepted !== undefined && !node.bug('accepts-second-pre-prepare'))
    return reject(node, `the primary has already assigned number ${sequence} to another request`);
  accept(node, { vote, request });
}

export function reject(node: Replica, why: string): void {
  node.mark('rejected', undefined, why);
}

export function accept(node: Replica, proposal: PbftProposal): void {
  const { value } = proposal.vote;
  slotAt(node, value.sequence).proposal = proposal;
  if (!isPrimary(node)) castVote(node, 'prepare', value);
  advance(node, value.sequence);
}

/** Logs a vote. One for a later view is kept too, because it may have overtaken the NEW-VIEW. */
export function receiveVote(node: Replica, vote: PbftVote, phase: VotePhase): void {
  const { view, sequence } = vote.value;
  if (!isInWindow(node, sequence)) return;
  if (!isValidVote(node, vote, phase)) return reject(node, 'it is not a correctly signed vote');
  const votes = slotAt(node, sequence)[phase];
  const known = votes.get(vote.signer);
  if (known !== undefined && (view < known.value.view || known.signature === vote.signature)) return;
  votes.set(vote.signer, vote);
  const h = node.durable.stable.sequence;
  if (phase === 'checkpoint') checkStable(node, sequence);
  else advance(node, sequence);
  if (node.durable.stable.sequence > h) propose(node);
}

/** Section 4.2: acts on the predicates prepared(m, v, n, i) and committed-local(m, v, n, i). */
function advance(node: Replica, sequence: number): void {
  const slot = slotAt(node, sequence);
  const { proposal } = slot;
  if (proposal === null) return;
  const { vote, request } = proposal;
  const { value, signature } = vote;
  if (slot.prepared?.vote.signature !== signature) {
    const votes = quorumFor(node, slot.prepare.values(), value, 'prepare');
    if (votes === null) return;
    slot.prepared = { vote, request, votes };
    node.mark('prepared', { sequence });
    castVote(node, 'commit', value);
  }
  const votes = slot.committed === null && quorumFor(node, slot.commit.values(), value, 'commit');
  if (!votes) return;
  slot.committed = { vote, request, votes };
  execute(node);
}
