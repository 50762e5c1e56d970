import { ms, type MessageOfType, type NodeId } from '../../engine/index.js';
import { sameBallot } from '../parts/ballot.js';
import { followLeader, promise, refusesOlder, stepDown } from './ballots.js';
import { currentConfiguration, retireIfNotNeeded } from './configuration.js';
import { askPromises } from './leadership.js';
import { catchUp, learnUpTo } from './learning.js';
import { retransmitProposals, sendHeartbeats } from './proposing.js';
import { phase2Quorum } from './quorums.js';
import type { MultiPaxos, MultiPaxosNode } from './shape.js';

// On each heartbeat, the leader announces its last executed slot and retransmits unanswered requests.

export function onHeartbeatTimer(node: MultiPaxosNode): void {
  if (node.options.checkQuorum && !hearsQuorum(node)) {
    node.mark('lost-quorum', undefined, 'it has not heard from a quorum within the election timeout');
    return stepDown(node);
  }
  retransmitProposals(node);
  askPromises(node);
  sendHeartbeats(node);
}

function hearsQuorum(node: MultiPaxosNode): boolean {
  const since = node.monotonic() - ms(node.options.electionTimeoutMsMax);
  const { members } = currentConfiguration(node.volatile);
  let heard = 0;
  for (const member of members) if (member === node.id || (node.volatile.heardAt.get(member) ?? 0) >= since) heard += 1;
  return heard >= Math.min(phase2Quorum(members, node.options), members.length);
}

export function onHeartbeat(node: MultiPaxosNode, message: MessageOfType<MultiPaxos, 'Heartbeat'>, from: NodeId): void {
  const { bal, executed, settled } = message;
  if (refusesOlder(node, bal, from)) return;
  // A node must promise a ballot before it learns commands from that ballot's leader. Suppose n3 learned commands from
  // ballot 5 without promising it. n3 could then promise n1's ballot 4 and send n1 a snapshot containing commands
  // chosen in ballot 5. n1 would announce those slots as executed, and an acceptor that had voted for a different
  // command in ballot 4 would treat its own vote as chosen (see `learnUpTo`).
  if (!node.bug('learns-unpromised')) promise(node, bal);
  followLeader(node, bal);
  learnUpTo(node, bal, executed);
  retireIfNotNeeded(node, settled);
  node.send(from, { type: 'HeartbeatReply', bal, executed: node.volatile.executed });
}

export function onHeartbeatReply(
  node: MultiPaxosNode,
  { bal, executed }: MessageOfType<MultiPaxos, 'HeartbeatReply'>,
  from: NodeId,
): void {
  const { volatile } = node;
  if (volatile.role !== 'leader' || !sameBallot(bal, volatile.ballot)) return;
  volatile.heardAt.set(from, node.monotonic());
  volatile.executedBy.set(from, executed);
  if (executed < volatile.executed) catchUp(node, from, executed + 1);
}
