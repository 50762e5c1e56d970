import type { MessageOfType, NodeId } from '../../engine/index.js';
import { compareBallots, showBallot } from '../parts/ballot.js';
import type { Paxos, PaxosNode } from './shape.js';

/** Paxos Made Simple, section 2.2, Phase 1 (b): promise to reject lower ballots, and report the latest vote. */
export function onPhase1a(node: PaxosNode, { bal }: MessageOfType<Paxos, 'Phase1a'>, from: NodeId): void {
  const { durable, volatile } = node;
  if (sendOutcome(node, from)) return;
  const { maxBal, maxVBal, maxVal } = durable.acceptor;
  if (maxBal !== null && compareBallots(bal, maxBal) < 0) {
    node.mark('refused-phase-1', undefined, `it has promised the higher ballot ${showBallot(maxBal)}`);
    return node.send(from, { type: 'Nack', bal, maxBal });
  }
  // If this ballot has already been promised, the request is a duplicate. Respond again, in case the first response was
  // lost.
  durable.acceptor = { maxBal: bal, maxVBal, maxVal };
  volatile.promised += 1;
  node.mark('promised');
  node.send(from, { type: 'Phase1b', bal, maxVBal, maxVal });
}

/** Phase 2 (b): vote, unless the acceptor has promised a higher ballot. */
export function onPhase2a(node: PaxosNode, { bal, val }: MessageOfType<Paxos, 'Phase2a'>, from: NodeId): void {
  const { durable } = node;
  const { maxBal } = durable.acceptor;
  if (maxBal !== null && compareBallots(bal, maxBal) < 0 && !node.bug('accepts-below-promise')) {
    node.mark('refused-phase-2', undefined, `it has promised the higher ballot ${showBallot(maxBal)}`);
    return node.send(from, { type: 'Nack', bal, maxBal });
  }
  durable.acceptor = { maxBal: bal, maxVBal: bal, maxVal: val };
  node.mark('voted');
  // Section 2.3: notify the learners, which may include this node.
  const learners = node.options.learners === 'all' ? node.members : [from];
  for (const learner of learners) node.send(learner, { type: 'Phase2b', bal, val });
}

/** If this node already knows the chosen value, sends it to the proposer and returns true. */
function sendOutcome(node: PaxosNode, to: NodeId): boolean {
  const { outcome } = node.durable;
  if (outcome === null || to === node.id) return false;
  node.send(to, { type: 'Learned', val: outcome });
  return true;
}
