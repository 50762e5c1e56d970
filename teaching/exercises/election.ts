import type { Exercise, Goal } from './exercise.js';
import { repeated, stragglers } from './random-faults.js';

type Faults = NonNullable<Goal['scenario']['faults']>;

export const leads = { mark: 'became-leader' };
const leaves = { mark: 'stepped-down' };

/**
 * Liveness: exactly one node is leader once the faults have ended. Safety alone is not enough, because a protocol that
 * never elects a leader is trivially safe.
 */
const oneLeader = {
  property: 'eventuallyAlways',
  name: 'there is exactly one leader',
  holds: { inside: { enter: leads, leave: leaves, min: 1, max: 1 } },
  within: '3s',
} as const;
const leaderStays = { ...oneLeader, name: 'there is no further election', holds: { not: leads } } as const;
export const onePerTerm = { property: 'one leader a term', name: 'one leader per term', leads, term: 'term' } as const;
const properties = [onePerTerm, oneLeader, leaderStays];
const network = { latency: { uniform: ['1ms', '10ms'] } } as const;

/**
 * Returns faults that make candidates compete, if election timeouts are near `timeoutMs`. They last for 20 timeouts.
 * Each new leader is soon replaced, requests and votes arrive late, and nodes restart between two requests.
 */
function contestedElections(timeoutMs: number, fromMs: number): Faults {
  const untilMs = fromMs + 20 * timeoutMs;
  const period = { from: `${fromMs}ms`, until: `${untilMs}ms` };
  return [
    stragglers(50, 2 * timeoutMs, fromMs, untilMs),
    // Paused nodes time out together when they resume, and so stand in the same term.
    { do: 'pause', target: { random: 3 }, for: `${timeoutMs}ms`, ...repeated(fromMs, untilMs, 2 * timeoutMs) },
    // A candidate with a slow clock keeps collecting votes while the others move on to later terms.
    {
      do: 'clock',
      target: { random: 1 },
      driftPpm: -800_000,
      for: `${4 * timeoutMs}ms`,
      ...repeated(fromMs, untilMs, 5 * timeoutMs),
    },
    { do: 'crash', target: 'subject', when: { ...leads, ...period }, after: '5ms', for: '1ms', times: 20 },
    { do: 'crash', target: { random: 1 }, for: '1ms', ...repeated(fromMs, untilMs, timeoutMs / 2) },
  ];
}

/**
 * Returns faults that keep a node down during an election. The node returns seconds later, cannot hear the leader, and
 * so stands in a term that already has a leader.
 */
function lateCandidate(node: string, atSeconds: number): Faults {
  const at = `${atSeconds}s`;
  return [
    { do: 'crash', target: node, at, for: '4s' },
    { do: 'crash', target: { not: node }, at, for: '1ms' },
    { do: 'link', from: 'subject', to: node, rule: { loss: 1 }, when: { ...leads, from: at }, for: '5s' },
  ];
}

const [firstLeader, secondLeader] = [1, 2].map((nth) => ({ ...leads, nth, until: '13s' }));
const sends = (node: string) => ({ sent: '*', node, until: '13s' });

/** Faults that deliver a candidate's request a whole term late, while the candidate is still waiting for votes. */
const requestFromEarlierTerm: Faults = [
  // n1 stands first, and gets the vote of n2. Its slow clock keeps it in that term.
  { do: 'clock', target: 'n1', driftPpm: -900_000, at: 0, for: '14s' },
  { do: 'restart', target: 'n1', at: '1ms' },
  { do: 'crash', target: { not: 'n1' }, at: 0, for: '14s' },
  { do: 'restart', target: { not: 'n1' }, when: sends('n1') },
  { do: 'crash', target: 'n2', when: sends('n2'), for: '3s' },
  // The other three nodes elect a leader in the same term.
  { do: 'link', from: 'n1', to: ['n4', 'n5'], rule: { loss: 1 }, at: 0, for: '14s' },
  { do: 'link', from: 'n1', to: 'n3', rule: { hold: true }, at: 0, for: '14s' },
  { do: 'link', from: ['n3', 'n4', 'n5'], to: 'n1', rule: { loss: 1 }, at: 0, for: '14s' },
  // n2, n4 and n5 elect the next leader, so n3 reaches the next term without voting in it.
  { do: 'link', from: 'n2', to: 'n1', rule: { loss: 1 }, when: firstLeader, for: '3s' },
  { do: 'restart', target: ['subject', 'n2'], when: firstLeader },
  { do: 'crash', target: 'n3', when: firstLeader, for: '3s' },
  { do: 'restart', target: 'n3', when: secondLeader },
  // n1's request finally reaches n3, whose vote would complete a second majority.
  {
    do: 'link',
    from: 'n1',
    to: 'n3',
    bothWays: true,
    rule: { hold: false, loss: 0 },
    when: secondLeader,
    after: '250ms',
    for: '1s',
  },
];

/** Faults for five nodes that duplicate votes, and delay them across terms. */
export const lateVotes: Faults = [
  { do: 'link', rule: { duplicate: 1 }, at: 0, for: '15s' },
  // Candidates on both sides of the partition compete for n3's vote. Paused leaders resume and send heartbeats
  // with outdated terms.
  { do: 'partition', shape: { bridge: 'n3' }, at: 0, for: '1s' },
  { do: 'pause', target: 'subject', when: leads, for: '250ms', times: 10 },
  // Round trips take longer than election timeouts, so votes arrive in later terms. Each new leader is isolated
  // to force another election.
  { do: 'link', rule: { latency: { uniform: ['1ms', '200ms'] } }, at: '3s', for: '4s' },
  { do: 'link', rule: { loss: 1 }, at: '3s', for: '300ms' },
  { do: 'partition', shape: { isolate: 'subject' }, when: { ...leads, from: '3s' }, for: '300ms', times: 8 },
  // Repeat these faults with longer delays, to test solutions with election timeouts of up to one second.
  { do: 'link', rule: { latency: { uniform: ['200ms', '600ms'] } }, at: '7s', for: '8s' },
  { do: 'link', rule: { loss: 1 }, at: '7s', for: '1s' },
  { do: 'partition', shape: { isolate: 'subject' }, when: { ...leads, from: '7s' }, for: '1s', times: 4 },
];

/** Faults for four nodes that restart voters during elections. */
export const restartingVoters: Faults = [
  // n1 and n2 cannot reach each other, so both can be candidates in the same term. n3 and n4 restart after
  // voting for the first candidate and before the second candidate's request arrives.
  { do: 'link', from: 'n1', to: 'n2', bothWays: true, rule: { loss: 1 }, at: 0, for: '2s' },
  { do: 'crash', target: ['n3', 'n4'], when: leads, for: '5ms' },
  { do: 'link', rule: { latency: { uniform: ['1ms', '60ms'] } }, at: '2s', for: '3s' },
  { do: 'crash', target: { random: 1 }, at: '2s', for: '5ms', times: 24, every: '120ms' },
  // All nodes restart twice. After the first restart, the cluster is split in half, so both halves hold an
  // election in the same term and neither has a majority. After the second restart, all vote requests are lost.
  { do: 'crash', target: 'all', at: '6s', for: '5ms', times: 2, every: '2s' },
  { do: 'partition', shape: { halves: true }, at: '6s', for: '1s' },
  { do: 'link', rule: { loss: 1 }, at: '8s', for: '1s' },
];

export const election: Exercise = {
  name: 'election',
  title: 'Elect a leader',
  task: `Implement leader election for a cluster of four or five nodes. When the leader crashes, another node must
take over, as long as a majority of the nodes is up. The network may drop or duplicate messages, or delay them across
several elections. Clocks may run at different speeds. Your protocol must have two properties:

- **Safety:** there is never more than one leader in a *term* (a numbered election round).
- **Liveness:** three seconds after the last fault, exactly one node is leader, and it remains the leader.

Write the handlers. A node must call \`node.mark('became-leader', { term })\` when it becomes leader, and
\`node.mark('stepped-down')\` when it steps down. State in \`durable\` survives a crash; state in \`volatile\` does not.

- \`node.id\` is this node's name, and \`node.members\` lists all nodes.
- \`node.send(to, message)\` sends to one node, and \`node.broadcast(message)\` sends to all other nodes.
- \`node.setTimer('heartbeat', ms(50))\` starts or resets a one-shot timer. \`node.cancelTimer('heartbeat')\` cancels it.
- State is updated in place, as in \`node.durable.term += 1\`.

Hints: when should a node become a candidate? How many votes may it cast per term? How many votes form a quorum?`,
  start: `import { defineProtocol, ms, type Node } from 'splitbrain';

interface Election {
  /** Survives a crash. */
  durable: { term: number; votedFor: string | null };
  /** Lost in a crash. */
  volatile: { role: 'follower' | 'candidate' | 'leader'; votes: string[] };
  messages: {
    RequestVote: { term: number };
    Vote: { term: number };
    /** Sent periodically by the leader. */
    Heartbeat: { term: number };
  };
  timers: { election: void; heartbeat: void };
}

/** A node that hears from no leader before this timeout starts an election. */
function resetElectionTimer(node: Node<Election>): void {
  node.setTimer('election', ms(node.random.integer('timeout', 150, 300)));
}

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
      // Election timeout. Request votes in a new term: node.broadcast({ type: 'RequestVote', term: … })
    },
    heartbeat(node) {
      // Send a heartbeat to the other nodes, and restart this timer.
    },
  },
  onMessage: {
    RequestVote(node, { term }, from) {
      // If you may vote for the candidate in this term: node.send(from, { type: 'Vote', term })
    },
    Vote(node, { term }, from) {
      // Count the vote. Has a majority of node.members voted for you?
    },
    Heartbeat(node, { term }, from) {
      // The sender claims to be the leader of this term.
    },
  },
});
`,
  // No fault selects its target by the `leader` role, because such a fault would never be injected if the student's
  // protocol does not report roles.
  goals: [
    {
      says: 'elects a leader',
      scenario: { nodes: 5, until: '5s', network, properties },
    },
    {
      says: 'survives the crash of its leader',
      scenario: {
        nodes: 5,
        until: '10s',
        network,
        properties,
        // Every node crashes at least once, so the leader is certain to crash. The last two nodes to crash stay down.
        faults: [
          { do: 'crash', target: ['n1', 'n2'], at: '2s', for: '1500ms' },
          { do: 'crash', target: ['n3', 'n4'], at: '4s', for: '1500ms' },
          { do: 'crash', target: ['n5', 'n1'], at: '6s' },
        ],
      },
    },
    {
      says: 'elects exactly one leader when votes arrive late',
      scenario: { nodes: 5, until: '30s', network, properties, faults: lateVotes },
    },
    {
      says: 'elects exactly one leader when voters restart',
      scenario: { nodes: 4, until: '13s', network, properties, faults: restartingVoters },
    },
    {
      says: 'elects exactly one leader in contested elections',
      scenario: {
        nodes: 5,
        until: '65s',
        network,
        properties,
        faults: [
          ...contestedElections(100, 0),
          ...contestedElections(300, 2000),
          ...contestedElections(1000, 8000),
          // Both sides of a long partition start from the same term, and the minority never wins.
          { do: 'crash', target: 'all', at: '30s', for: '1ms' },
          { do: 'partition', shape: { groups: [['n1', 'n2'], ['n3', 'n4'], 'n5'] }, at: '30s', for: '10s' },
          ...lateCandidate('n1', 44),
          // The voters restart between the two candidates' requests.
          ...lateCandidate('n5', 52),
          { do: 'crash', target: { not: 'subject' }, when: { ...leads, from: '52s' }, after: '100ms', for: '1ms' },
        ],
      },
    },
    {
      says: 'elects exactly one leader when a request arrives a term late',
      scenario: { nodes: 5, until: '20s', network, properties, faults: requestFromEarlierTerm },
    },
  ],
};
