import type { ScenarioInput } from '../../harness/schema/schema.js';
import { holdUntil, lose, fixedSchedule, propose, proposers } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

export const happyPath: ScenarioInput = {
  name: 'paxos/happy-path',
  summary: 'One node proposes a value, a majority votes for it, and all nodes learn it.',
  teaches:
    'The two phases without failures: prepare (1a, 1b) locks out older ballots, and accept (2a, 2b) stores the value ' +
    'on a majority. A node that later proposes another value is told the chosen one.',
  nodes: 3,
  until: '1s',
  network: { latency: '10ms' },
  properties: [{ property: 'uniform agreement', deliver: { mark: 'learned' }, message: 'val', complete: true }],
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('200ms', 'c2', 'n3', 'b')],
  swarm: NO_ADDED_FAULTS,
};

/**
 * Every message takes 10 ms, and a proposer times out after 30 ms, before its votes arrive. Each proposer starts a
 * ballot just as the other has collected its promises.
 */
const duel = {
  nodes: 3,
  network: { latency: '10ms' },
  clocks: 'true',
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('25ms', 'c2', 'n3', 'b')],
  until: '6s',
  progress: '5s',
} as const satisfies Partial<ScenarioInput>;

export const duellingProposers: ScenarioInput = {
  ...duel,
  name: 'paxos/duelling-proposers',
  summary: 'Two proposers keep preempting each other with higher ballots, and no value is ever chosen.',
  teaches:
    'Paxos is always safe, but it may not terminate. If message delays are unbounded and even one process may crash, ' +
    'no deterministic consensus protocol terminates in every run (Fischer, Lynch, Paterson 1985). No node crashes ' +
    'here, but a proposer cannot distinguish a slow rival from a crashed one, so the two preempt each other forever.',
  options: { timeoutMs: 30, cure: 'none' },
  expects: { violation: 'progress' },
  swarm: NO_ADDED_FAULTS,
};

export const randomBackOff: ScenarioInput = {
  ...duel,
  name: 'paxos/random-back-off',
  summary: 'The two proposers from paxos/duelling-proposers, but each retries after a random, growing delay.',
  teaches:
    'With a fixed timeout, the two proposers stay in lockstep. With random delays, one of them eventually runs ' +
    'uninterrupted for the four message delays that it needs. Compare paxos/duelling-proposers.',
  options: { timeoutMs: 30, cure: 'back-off' },
  swarm: NO_ADDED_FAULTS,
};

export const distinguishedProposer: ScenarioInput = {
  ...duel,
  name: 'paxos/distinguished-proposer',
  summary:
    'Two clients propose values, but only the first live node runs ballots. It crashes, and the next node takes ' +
    'over.',
  teaches:
    'Progress requires a single proposer at a time. A heuristic is enough to select it (here, the reachable node ' +
    'with the lowest name), because competing proposers can delay a decision but never violate agreement.',
  options: { timeoutMs: 30, cure: 'distinguished' },
  script: [propose('10ms', 'c1', 'n2', 'a'), propose('25ms', 'c2', 'n3', 'b')],
  clients: { count: 0, operations: [], retry: true },
  faults: [{ do: 'crash', target: 'n1', at: '12ms' }],
};

export const noMajority: ScenarioInput = {
  name: 'paxos/no-majority',
  summary: 'Three of five nodes crash permanently, and the remaining two cannot choose a value.',
  teaches:
    'Agreement rests on the fact that any two majorities share a node. A minority must therefore never decide, ' +
    'however long it waits.',
  nodes: 5,
  until: '5s',
  clients: proposers,
  faults: [{ do: 'crash', target: ['n3', 'n4', 'n5'], at: 0 }],
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugLastPromise: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-last-promise',
  summary:
    'A proposer receives two votes for different values: an older vote for a failed proposal, and a vote for the ' +
    'chosen value.',
  teaches:
    'The proposer must adopt the vote with the highest ballot, because only that value can have been chosen. With ' +
    '--bug adopts-last-promise, n2 adopts the vote that it received last, and a second value is chosen.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b'), propose('300ms', 'c3', 'n2', 'c')],
  faults: [
    // Ballot 1 (n1): only n1 votes for a.
    lose({ from: 'n1', to: ['n2', 'n3'], types: ['Phase2a'] }),
    // Ballot 2 (n3): n2 and n3 choose b, but n2 does not learn the result.
    { do: 'partition', shape: { isolate: 'n1' }, at: '80ms', for: '120ms' },
    lose({ from: 'n3', to: 'n2', types: ['Phase2b'] }),
    // Ballot 3 (n2): n2 knows its own vote for b, and n1 reports its vote for a.
    { do: 'partition', shape: { isolate: 'n3' }, at: '200ms' },
  ],
};

export const bugOwnValue: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-own-value',
  summary:
    'A value is chosen, but the only node that knows this is isolated. Another node then proposes a different value.',
  teaches:
    'Once a value may have been chosen, every later proposer must propose that value instead of its own. With --bug ' +
    'keeps-own-value, the second proposer keeps its own value, and two values are chosen.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('150ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ to: ['n2', 'n3'], types: ['Phase2b'], for: '100ms' }),
    { do: 'partition', shape: { isolate: 'n1' }, at: '100ms' },
  ],
};

export const bugDuplicatedPromise: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-duplicated-promise',
  summary: 'Two of five acceptors promise, and one of the promises is duplicated.',
  teaches:
    'A proposer must count distinct acceptors rather than messages. With --bug counts-promises-not-promisers, n3 ' +
    'proceeds with two of five promises, misses the value that the other three have chosen, and gets its own value ' +
    'chosen too.',
  nodes: 5,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('12ms', 'c2', 'n3', 'b')],
  faults: [
    { do: 'link', types: ['Phase1b'], rule: { duplicate: 1 }, at: 0 },
    // The Phase 1a message from n1 reaches n4 and n5, and the one from n3 reaches n2. The Phase 2a message from n3 is
    // delayed but reaches every node.
    lose({ from: 'n1', to: ['n2', 'n3'] }),
    lose({ from: 'n3', to: ['n1', 'n4', 'n5'], types: ['Phase1a'] }),
    { do: 'link', from: 'n3', types: ['Phase2a'], rule: { hold: true }, at: 0, for: '100ms' },
  ],
};

export const bugReusedBallot: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-reused-ballot',
  summary: 'A proposer crashes after sending Phase 2a, restarts, and proposes a different value.',
  teaches:
    'A ballot must have only one value, so a proposer must persist the ballot numbers that it has used. With --bug ' +
    'reuses-ballot, a delayed promise from the first attempt counts for the second, and both values are chosen in ' +
    'the same ballot.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n1', 'b')],
  faults: [
    { do: 'crash', target: 'n1', when: { sent: 'Phase2a', node: 'n1' }, for: '50ms' },
    // n3's promise is delayed, and n1 is never told which value was chosen in the meantime.
    holdUntil('200ms', { from: 'n3', to: 'n1', types: ['Phase1b'] }),
    lose({ to: 'n1', types: ['Learned'] }),
  ],
};
