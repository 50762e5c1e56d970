import { clone, digestOf } from '../../engine/index.js';
import {
  faultyMax,
  isFromReplica,
  isPrimary,
  isValidCertificate,
  isValidCheckpoint,
  isValidProposal,
  primaryOf,
  quorumOf,
  signProposal,
} from './certificates.js';
import { startTimer, stopTimer, watchPrimary } from './execution.js';
import { adoptCheckpoint, isInWindow } from './log.js';
import { accept, propose, receivePrePrepare, reject } from './normal-case.js';
import type { PbftCertificate, PbftCheckpoint, PbftNewView, PbftRequest, PbftViewChange, Replica } from './shape.js';

/** Section 4.4: the replica leaves its view, and reports every request that has prepared since its stable checkpoint. */
export function startViewChange(node: Replica, view: number): void {
  const { durable } = node;
  leaveView(node, view);
  node.volatile.failedViews++;
  node.volatile.early.clear();
  const prepared = [...durable.log.values()].flatMap((slot) =>
    slot.committed === null && node.bug('view-change-omits-prepared') ? [] : (slot.prepared ?? []),
  );
  const signed = node.sign(clone({ view, stable: durable.stable, prepared }));
  durable.viewChanges.set(node.id, signed);
  node.mark('view-change', { view });
  node.broadcast({ type: 'ViewChange', signed });
  countViewChanges(node);
}

function leaveView(node: Replica, view: number): void {
  const { durable } = node;
  durable.view = view;
  durable.isChanging = true;
  for (const slot of durable.log.values()) slot.proposal = null;
  stopTimer(node);
}

export function receiveViewChange(node: Replica, signed: PbftViewChange): void {
  const { viewChanges, view } = node.durable;
  if (signed.value.view < view || signed.value.view <= (viewChanges.get(signed.signer)?.value.view ?? 0)) return;
  if (!isValidViewChange(node, signed)) return reject(node, 'its signature or one of its certificates is invalid');
  viewChanges.set(signed.signer, signed);
  countViewChanges(node);
}

function isValidViewChange(node: Replica, signed: PbftViewChange): boolean {
  if (!isFromReplica(node, signed)) return false;
  const { view, stable, prepared } = signed.value;
  const isValid = (one: PbftCertificate): boolean =>
    isValidCertificate(node, one, 'prepare') &&
    one.vote.value.view < view &&
    isInWindow(node, one.vote.value.sequence, stable.sequence);
  return isValidCheckpoint(node, stable) && prepared.every(isValid);
}

export function countViewChanges(node: Replica): void {
  const { view, isChanging } = node.durable;
  const all = [...node.durable.viewChanges.values()];
  const later = all.map(({ value }) => value.view).filter((one) => one > view);
  // Section 4.5.2: of f + 1 replicas that have moved on, at least one is honest.
  if (later.length > faultyMax(node.members.length)) return startViewChange(node, Math.min(...later));
  if (!isChanging) return;
  const current = all.filter(({ value }) => value.view === view);
  const quorum = quorumOf(node.members.length);
  // Section 4.5.2: the timer waits for a quorum, so that an isolated replica does not run ahead.
  if (current.length + later.length >= quorum) startTimer(node);
  if (current.length < quorum || !isPrimary(node)) return;
  const viewChanges = clone(current);
  const first = latestCheckpoint(viewChanges).sequence + 1;
  const proposals = carriedOver(viewChanges).map((request, i) => signProposal(node, first + i, request));
  const signed = node.sign({ view, viewChanges, proposals });
  node.broadcast({ type: 'NewView', signed });
  enterView(node, signed);
}

/** Returns the checkpoint at the paper's min-s. */
function latestCheckpoint(viewChanges: readonly PbftViewChange[]): PbftCheckpoint {
  return viewChanges.map(({ value }) => value.stable).reduce((a, b) => (b.sequence > a.sequence ? b : a));
}

/** Section 4.4: for each number after min-s up to max-s, the request that prepared in the highest view, or null. */
function carriedOver(viewChanges: readonly PbftViewChange[]): (PbftRequest | null)[] {
  const minS = latestCheckpoint(viewChanges).sequence;
  const byView = viewChanges
    .flatMap(({ value }) => value.prepared)
    .sort((a, b) => a.vote.value.view - b.vote.value.view);
  const latest = new Map(byView.map(({ vote, request }) => [vote.value.sequence, request]));
  const maxS = Math.max(minS, ...latest.keys());
  return Array.from({ length: maxS - minS }, (_, i) => latest.get(minS + 1 + i) ?? null);
}

export function receiveNewView(node: Replica, signed: PbftNewView): void {
  const { view, isChanging } = node.durable;
  if (signed.value.view < view + (isChanging ? 0 : 1)) return;
  if (isValidNewView(node, signed)) enterView(node, signed);
  else reject(node, 'it does not follow from a quorum of valid view changes');
}

/** Section 4.4: a backup repeats the primary's computation. */
function isValidNewView(node: Replica, signed: PbftNewView): boolean {
  const { view, viewChanges, proposals } = signed.value;
  if (!isFromReplica(node, signed) || signed.signer !== primaryOf(node, view)) return false;
  if (!viewChanges.every((one) => isValidViewChange(node, one) && one.value.view === view)) return false;
  if (new Set(viewChanges.map(({ signer }) => signer)).size < quorumOf(node.members.length)) return false;
  const first = latestCheckpoint(viewChanges).sequence + 1;
  const requests = carriedOver(viewChanges);
  const isExpected = ({ vote: { value } }: (typeof proposals)[number], i: number): boolean =>
    value.view === view && value.sequence === first + i && value.digest === digestOf(requests[i]);
  return (
    proposals.length === requests.length &&
    proposals.every((one, i) => isValidProposal(node, one) && isExpected(one, i))
  );
}

function enterView(node: Replica, signed: PbftNewView): void {
  const { view, viewChanges, proposals } = signed.value;
  leaveView(node, view);
  node.durable.isChanging = false;
  node.durable.newView = signed;
  for (const [replica, { value }] of Array.from(node.durable.viewChanges))
    if (value.view <= view) node.durable.viewChanges.delete(replica);
  node.mark('new-view', { view });
  adoptCheckpoint(node, latestCheckpoint(viewChanges));
  for (const proposal of proposals) if (isInWindow(node, proposal.vote.value.sequence)) accept(node, proposal);
  for (const proposal of node.volatile.early.values()) receivePrePrepare(node, clone(proposal));
  node.volatile.early.clear();
  watchPrimary(node);
  propose(node);
}
