// The election of Raft without its log. election.pml is the same model in Promela: change both together.

import { defineProtocol, invariant, ms, seconds, type Node } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';

interface Election {
  /** `votesTwice` is a planted bug. */
  options: { terms: number; votesTwice: boolean };
  volatile: { term: number; role: 'follower' | 'candidate' | 'leader'; hasVoted: boolean; votes: number };
  messages: { Request: { term: number }; Reply: { term: number; granted: boolean } };
  timers: { election: undefined };
}

/** Whether the timer is set depends only on the term and the role, so the timer adds no states. */
function updateTimer(node: Node<Election>): void {
  const { term, role } = node.volatile;
  if (role !== 'leader' && term < node.options.terms) node.setTimer('election', ms(100));
  else node.cancelTimer('election');
}

function observeTerm(node: Node<Election>, term: number): void {
  if (term > node.volatile.term) Object.assign(node.volatile, { term, role: 'follower', hasVoted: false, votes: 0 });
}

const protocol = defineProtocol<Election>({
  name: 'bench-election',
  source: 'bench/README.md',
  summary: 'Nodes elect at most one leader per term.',
  options: { terms: 2, votesTwice: false },
  volatile: () => ({ term: 0, role: 'follower', hasVoted: false, votes: 0 }),
  onStart: updateTimer,
  onTimer: {
    election(node) {
      const term = node.volatile.term + 1;
      Object.assign(node.volatile, { term, role: 'candidate', hasVoted: true, votes: 1 });
      for (const peer of node.peers) node.send(peer, { type: 'Request', term });
      updateTimer(node);
    },
  },
  onMessage: {
    Request(node, { term }, from) {
      const state = node.volatile;
      observeTerm(node, term);
      const granted = term === state.term && (!state.hasVoted || node.options.votesTwice);
      if (granted) state.hasVoted = true;
      node.send(from, { type: 'Reply', term: state.term, granted });
      updateTimer(node);
    },
    Reply(node, { term, granted }) {
      const state = node.volatile;
      observeTerm(node, term);
      if (granted && term === state.term && state.role === 'candidate') {
        state.votes++;
        if (2 * state.votes > node.members.length) state.role = 'leader';
      }
      updateTimer(node);
    },
  },
  invariants: [
    invariant({
      name: 'one-leader-per-term',
      says: 'At most one node becomes the leader of a term.',
      memory: (): Record<number, string> => ({}),
      afterStep(leaders, { id, volatile: { role, term } }) {
        if (role !== 'leader' || (leaders[term] ??= id) === id) return undefined;
        return `${leaders[term]} and ${id} both lead term ${term}`;
      },
    }),
  ],
  exploration: { symmetric: true, bounds: { faults: 0, requests: 0, timeouts: Infinity, messages: Infinity } },
});

export const election = defineScenario({
  name: 'bench/election',
  summary: 'An election.',
  protocol,
  nodes: 3,
  until: seconds(1),
});
