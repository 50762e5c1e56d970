import type { Exercise } from './exercise.js';

const leads = { mark: 'became-leader' };
const leaves = { mark: 'stepped-down' };

/** Exactly one node leads once the faults have ended. Safety alone is not enough: a protocol that never elects anyone is safe. */
const oneLeader = {
  property: 'eventuallyAlways',
  name: 'there is exactly one leader',
  holds: { inside: { enter: leads, leave: leaves, min: 1, max: 1 } },
  within: '3s',
} as const;
const leaderStays = { ...oneLeader, name: 'there is no further election', holds: { not: leads } } as const;
const onePerTerm = { property: 'one leader a term', name: 'one leader per term', leads, term: 'term' } as const;
const properties = [onePerTerm, oneLeader, leaderStays];
const network = { latency: { uniform: ['1ms', '10ms'] } } as const;

export const election: Exercise = {
  name: 'election',
  title: 'Elect a leader',
  task: `Four or five nodes must agree on who leads. When the leader crashes, another one takes over, as long as a majority is up. There must never
be two leaders in one *term*, whatever the network does: messages may be lost, arrive twice, or arrive several elections late. Three seconds
after the last fault, exactly one node must lead, and it must stay the leader.

Write the handlers. A node says that it leads with \`node.mark('became-leader', { term })\`, and that it no longer does with
\`node.mark('stepped-down')\`. What is in \`durable\` survives a crash, what is in \`volatile\` does not.

- \`node.id\` is the name of the node, and \`node.members\` has the names of all.
- \`node.send(to, message)\` sends to one node, \`node.broadcast(message)\` to all others.
- \`node.setTimer('heartbeat', ms(50))\` sets a timer, or sets it anew. It fires once. \`node.cancelTimer('heartbeat')\` stops it.
- \`node.durable.term += 1\` changes what the node knows.

Think of an election: who may stand, and when? How many votes has a node? How many are enough?`,
  start: `import { defineProtocol, ms, type Node } from 'splitbrain';

interface Election {
  /** Survives a crash. */
  durable: { term: number; votedFor: string | null };
  /** Is gone after a crash. */
  volatile: { role: 'follower' | 'candidate' | 'leader'; votes: string[] };
  messages: {
    VoteForMe: { term: number };
    Yes: { term: number };
    /** From the leader, again and again. */
    IAmHere: { term: number };
  };
  timers: { patience: void; heartbeat: void };
}

/** A node that hears no leader for this long stands for election. */
function waitForALeader(node: Node<Election>): void {
  node.setTimer('patience', ms(node.random.integer('patience', 150, 300)));
}

export const protocol = defineProtocol<Election>({
  name: 'election',
  summary: 'Elects a leader.',
  durable: () => ({ term: 0, votedFor: null }),
  volatile: () => ({ role: 'follower', votes: [] }),
  roles: ['follower', 'candidate', 'leader'],
  role: (node) => ({ name: node.volatile.role, term: node.durable.term }),

  onStart(node) {
    waitForALeader(node);
  },

  onTimer: {
    patience(node) {
      // Nobody leads. Ask for votes in a new term: node.broadcast({ type: 'VoteForMe', term: … })
    },
    heartbeat(node) {
      // Tell all that you still lead, and set the timer again.
    },
  },

  onMessage: {
    VoteForMe(node, { term }, from) {
      // May you vote for this node in this term? node.send(from, { type: 'Yes', term })
    },
    Yes(node, { term }, from) {
      // Is this a majority of node.members?
    },
    IAmHere(node, { term }, from) {
      // Somebody leads.
    },
  },
});
`,
  // No fault selects the role `leader`: it would never be injected into a solution that does not report roles.
  goals: [
    {
      says: 'elects a leader',
      scenario: { nodes: 5, until: '5s', network, properties },
    },
    {
      says: 'survives the crash of its leader',
      scenario: {
        ...{ nodes: 5, until: '10s', network, properties },
        // Every node crashes once, so the leader does too. The last two stay down.
        faults: [
          { do: 'crash', whom: ['n1', 'n2'], at: '2s', for: '1500ms' },
          { do: 'crash', whom: ['n3', 'n4'], at: '4s', for: '1500ms' },
          { do: 'crash', whom: ['n5', 'n1'], at: '6s' },
        ],
      },
    },
    {
      says: 'has never two leaders in a term',
      scenario: {
        ...{ nodes: 5, until: '30s', network, properties },
        faults: [
          { do: 'link', rule: { duplicate: 1 }, at: 0, for: '15s' },
          // Candidates on both sides of n3 compete for its vote, and paused leaders return with heartbeats of old terms.
          { do: 'partition', shape: { bridge: 'n3' }, at: 0, for: '1s' },
          { do: 'pause', whom: 'subject', when: leads, for: '250ms', times: 10 },
          // Round trips outlast election timeouts, so votes arrive in later terms. Isolating each winner keeps elections coming.
          { do: 'link', rule: { latency: { uniform: ['1ms', '200ms'] } }, at: '3s', for: '4s' },
          { do: 'link', rule: { loss: 1 }, at: '3s', for: '300ms' },
          { do: 'partition', shape: { isolate: 'subject' }, when: { ...leads, from: '3s' }, for: '300ms', times: 8 },
          // The same again, for solutions with timeouts of up to a second.
          { do: 'link', rule: { latency: { uniform: ['200ms', '600ms'] } }, at: '7s', for: '8s' },
          { do: 'link', rule: { loss: 1 }, at: '7s', for: '1s' },
          { do: 'partition', shape: { isolate: 'subject' }, when: { ...leads, from: '7s' }, for: '1s', times: 4 },
        ],
      },
    },
    {
      says: 'nor after crashes',
      scenario: {
        ...{ nodes: 4, until: '13s', network, properties },
        faults: [
          // n1 and n2 cannot hear each other. Their voters restart between the two requests for one term.
          { do: 'link', from: 'n1', to: 'n2', bothWays: true, rule: { loss: 1 }, at: 0, for: '2s' },
          { do: 'crash', whom: ['n3', 'n4'], when: leads, for: '5ms' },
          { do: 'link', rule: { latency: { uniform: ['1ms', '60ms'] } }, at: '2s', for: '3s' },
          { do: 'crash', whom: { random: 1 }, at: '2s', for: '5ms', times: 24, every: '120ms' },
          // All nodes restart twice. First, two halves elect for the same term, and neither is a majority. Then all requests are lost.
          { do: 'crash', whom: 'all', at: '6s', for: '5ms', times: 2, every: '2s' },
          { do: 'partition', shape: { halves: true }, at: '6s', for: '1s' },
          { do: 'link', rule: { loss: 1 }, at: '8s', for: '1s' },
        ],
      },
    },
  ],
};
