// Two-phase commit of one transaction. commit.pml is the same model in Promela: change both together.

import { defineProtocol, invariant, ms, seconds, type Node } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';

type Decision = 'committed' | 'aborted';

interface Commit {
  /** `commitsEarly` is a planted bug. */
  options: { commitsEarly: boolean };
  volatile: { phase: 'working' | 'prepared' | Decision; votes: number };
  messages: { Prepare: Record<never, never>; Vote: { yes: boolean }; Decide: { decision: Decision } };
  timers: { begin: undefined; giveUp: undefined };
}

function enter(node: Node<Commit>, phase: 'prepared' | Decision): void {
  node.volatile.phase = phase;
  node.cancelTimer('giveUp');
}

function decide(node: Node<Commit>, decision: Decision): void {
  enter(node, decision);
  if (node.id === node.members[0]) for (const peer of node.peers) node.send(peer, { type: 'Decide', decision });
}

const protocol = defineProtocol<Commit>({
  name: 'bench-commit',
  source: 'bench/README.md',
  summary: 'The first node coordinates a transaction. Any node may give up until it is prepared.',
  options: { commitsEarly: false },
  volatile: () => ({ phase: 'working', votes: 0 }),
  onStart(node) {
    node.setTimer('giveUp', ms(100));
    if (node.id === node.members[0]) node.setTimer('begin', ms(1));
  },
  onTimer: {
    begin(node) {
      for (const peer of node.peers) node.send(peer, { type: 'Prepare' });
    },
    giveUp: (node) => decide(node, 'aborted'),
  },
  onMessage: {
    Prepare(node, _message, from) {
      const yes = node.volatile.phase === 'working';
      if (yes) enter(node, 'prepared');
      node.send(from, { type: 'Vote', yes });
    },
    Vote(node, { yes }) {
      if (node.volatile.phase !== 'working') return;
      const needed = node.peers.length - (node.options.commitsEarly ? 1 : 0);
      if (!yes) decide(node, 'aborted');
      else if (++node.volatile.votes === needed) decide(node, 'committed');
    },
    Decide: (node, { decision }) => enter(node, decision),
  },
  invariants: [
    invariant({
      name: 'atomicity',
      says: 'All nodes that decide reach the same decision.',
      memory: (): { decision: Decision | null } => ({ decision: null }),
      afterStep(memory, { id, volatile: { phase } }) {
        if (phase === 'working' || phase === 'prepared' || (memory.decision ??= phase) === phase) return undefined;
        return `${id} has ${phase}, but another node has ${memory.decision}`;
      },
    }),
  ],
  exploration: {
    symmetric: (members) => members.slice(1),
    bounds: { faults: 0, requests: 0, timeouts: Infinity, messages: Infinity },
  },
});

export const commit = defineScenario({
  name: 'bench/commit',
  summary: 'A transaction.',
  protocol,
  nodes: 3,
  until: seconds(1),
});
