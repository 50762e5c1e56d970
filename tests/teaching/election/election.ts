import { defineProtocol, ms, type Node } from '../../../engine/index.js';

interface Election {
  durable: { term: number; votedFor: string | null };
  volatile: { role: 'follower' | 'candidate' | 'leader'; votes: string[] };
  messages: { RequestVote: { term: number }; Vote: { term: number }; Heartbeat: { term: number } };
  timers: { election: void; heartbeat: void };
}

function resetElectionTimer(node: Node<Election>): void {
  node.setTimer('election', ms(node.random.integer('timeout', 150, 300)));
}

function follow(node: Node<Election>, term: number): void {
  const { durable, volatile } = node;
  if (volatile.role === 'leader') {
    node.mark('stepped-down');
    node.cancelTimer('heartbeat');
  }
  if (term !== durable.term) durable.votedFor = null;
  durable.term = term;
  volatile.role = 'follower';
  resetElectionTimer(node);
}

function sendHeartbeats(node: Node<Election>): void {
  node.broadcast({ type: 'Heartbeat', term: node.durable.term });
  node.setTimer('heartbeat', ms(50));
}

/** The model answer to the election exercise: Raft's leader election. */
export const protocol = defineProtocol<Election>({
  name: 'election',
  summary: 'Elects a leader.',
  durable: () => ({ term: 0, votedFor: null }),
  volatile: () => ({ role: 'follower', votes: [] }),
  roles: ['follower', 'candidate', 'leader'],
  role: (node) => ({ name: node.volatile.role, term: node.durable.term }),
  onStart(node) {
    resetElectionTimer(node);
  },
  onTimer: {
    election(node) {
      const { durable, volatile } = node;
      durable.term += 1;
      durable.votedFor = node.id;
      volatile.role = 'candidate';
      volatile.votes = [node.id];
      resetElectionTimer(node);
      node.broadcast({ type: 'RequestVote', term: durable.term });
    },
    heartbeat: sendHeartbeats,
  },
  onMessage: {
    RequestVote(node, { term }, from) {
      const { durable } = node;
      if (term > durable.term) follow(node, term);
      if (term < durable.term) return;
      if (durable.votedFor !== null && durable.votedFor !== from) return;
      durable.votedFor = from;
      node.send(from, { type: 'Vote', term });
    },
    Vote(node, { term }, from) {
      const { durable, volatile } = node;
      if (volatile.role !== 'candidate' || term !== durable.term) return;
      if (!volatile.votes.includes(from)) volatile.votes.push(from);
      if (volatile.votes.length <= node.members.length / 2) return;
      volatile.role = 'leader';
      node.mark('became-leader', { term: durable.term });
      node.cancelTimer('election');
      sendHeartbeats(node);
    },
    Heartbeat(node, { term }) {
      if (term >= node.durable.term) follow(node, term);
    },
  },
});
