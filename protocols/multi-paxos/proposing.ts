import { ms, type NodeId } from '../../engine/index.js';
import { stepDown } from './ballots.js';
import {
  heartbeatRecipients,
  configurationOf,
  currentConfiguration,
  isMember,
  isSettled,
  retireIfNotNeeded,
} from './configuration.js';
import type { Entry, MultiPaxosNode, Proposal } from './shape.js';

// Messages initiated by the leader: phase 2 (a) requests and heartbeats.

/**
 * Phase 2 (a) for the next slot. The request goes to every acceptor in the slot's configuration, including the leader
 * itself.
 */
export function propose(node: MultiPaxosNode, entry: Entry): void {
  const { volatile } = node;
  const slot = volatile.nextSlot;
  volatile.nextSlot += 1;
  volatile.reported.delete(slot);
  const proposal: Proposal = { entry, voters: [], sentAt: node.monotonic() };
  volatile.proposals.set(slot, proposal);
  for (const acceptor of configurationOf(volatile, slot).members) askVote(node, acceptor, slot, entry);
}

function askVote(node: MultiPaxosNode, acceptor: NodeId, slot: number, entry: Entry): void {
  const { ballot, executed } = node.volatile;
  if (ballot !== null) node.send(acceptor, { type: 'Phase2a', bal: ballot, slot, entry, executed });
}

/** Retransmits phase 2 (a) requests that have gone unanswered for a heartbeat interval. */
export function retransmitProposals(node: MultiPaxosNode): void {
  const now = node.monotonic();
  for (const [slot, proposal] of node.volatile.proposals) {
    if (now - proposal.sentAt < ms(node.options.heartbeatMs)) continue;
    proposal.sentAt = now;
    for (const acceptor of configurationOf(node.volatile, slot).members) {
      if (!proposal.voters.includes(acceptor)) askVote(node, acceptor, slot, proposal.entry);
    }
  }
}

/** Sends all members a heartbeat with the last executed slot, and schedules the next heartbeat. */
export function sendHeartbeats(node: MultiPaxosNode): void {
  const { ballot, executed } = node.volatile;
  if (ballot === null) return;
  const settled = isSettled(node) ? currentConfiguration(node.volatile).from : 0;
  for (const other of heartbeatRecipients(node))
    node.send(other, { type: 'Heartbeat', bal: ballot, executed, settled });
  node.setTimer('heartbeat', ms(node.options.heartbeatMs));
  if (settled > 0 && !isMember(node.id, node.volatile)) {
    retireIfNotNeeded(node, settled);
    stepDown(node);
  }
}
