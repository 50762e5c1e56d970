import { paxos } from '../../../protocols/paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { holdUntil, lose, oneCourse, propose, proposers } from './course.js';

export const happyPath: ScenarioDefinition = {
  protocol: paxos,
  name: 'paxos/happy-path',
  summary: 'One node proposes a value, a majority votes for it, and all nodes learn it.',
  teaches:
    'The two phases without failures: prepare (1a, 1b), so that no older ballot interferes; accept (2a, 2b), so that ' +
    'a majority has the value. A node that proposes another value later is told the chosen one.',
  nodes: 3,
  until: '1s',
  network: { latency: '10ms' },
  properties: [{ property: 'uniform agreement', deliver: { mark: 'learned' }, message: 'val', complete: true }],
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('200ms', 'c2', 'n3', 'b')],
};

/**
 * Every message takes 10 ms, and a proposer loses patience after 30 ms, before its votes are in. The other one begins just
 * when this one has its promises.
 */
const duel = {
  nodes: 3,
  network: { latency: '10ms' },
  clocks: 'true',
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('25ms', 'c2', 'n3', 'b')],
  until: '6s',
  progress: '5s',
} as const satisfies Partial<ScenarioInput>;

export const duellingProposers: ScenarioDefinition = {
  ...duel,
  protocol: paxos,
  name: 'paxos/duelling-proposers',
  summary: 'Two proposers overtake each other with ever higher ballots, for ever: nothing is chosen.',
  teaches:
    'Paxos is always safe, but may not terminate. If message delays have no bound and even one process may crash, no ' +
    'deterministic consensus protocol terminates in every run (Fischer, Lynch, Paterson 1985). No node crashes here, ' +
    'but a proposer cannot distinguish a slow rival from a crashed one, so each interrupts the other for ever.',
  options: { timeoutMs: 30, cure: 'none' },
  expects: { violation: 'progress' },
};

export const randomBackOff: ScenarioDefinition = {
  ...duel,
  protocol: paxos,
  name: 'paxos/random-back-off',
  summary: 'The same two proposers, but each waits for a random and growing time before it tries again.',
  teaches:
    'Chance breaks the tie that no fixed time-out can: sooner or later one proposer is left alone for the four message delays ' +
    'that it needs. Compare paxos/duelling-proposers.',
  options: { timeoutMs: 30, cure: 'back-off' },
};

export const distinguishedProposer: ScenarioDefinition = {
  ...duel,
  protocol: paxos,
  name: 'paxos/distinguished-proposer',
  summary:
    'The same two clients, but only the first node that is alive proposes, for both; it crashes, and the next takes over.',
  teaches:
    'Progress needs one proposer at a time. A guess is enough to choose it (here: the first node that is heard), ' +
    'because two nodes that both propose lose time, and never agreement.',
  options: { timeoutMs: 30, cure: 'distinguished' },
  script: [propose('10ms', 'c1', 'n2', 'a'), propose('25ms', 'c2', 'n3', 'b')],
  clients: { count: 0, operations: [], retry: true },
  faults: [{ do: 'crash', whom: 'n1', at: '12ms' }],
};

export const noMajority: ScenarioDefinition = {
  protocol: paxos,
  name: 'paxos/no-majority',
  summary: 'Three nodes of five crash and do not come back: the two that are left choose nothing.',
  teaches:
    'Two majorities always share a node, which is why they agree; and why a minority, however long it waits, may not decide.',
  nodes: 5,
  until: '5s',
  clients: proposers,
  faults: [{ do: 'crash', whom: ['n3', 'n4', 'n5'], at: 0 }],
  progress: '3s',
  expects: { violation: 'progress' },
};

export const bugLastPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-last-promise',
  summary: 'A proposer hears of two votes for different values: an old one that failed, and one that was chosen.',
  teaches:
    'Of several votes the one in the highest ballot decides: only that value can have been chosen. With --bug ' +
    'adopts-last-promise, n2 takes the one that it hears of last, and a second value is chosen.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b'), propose('300ms', 'c3', 'n2', 'c')],
  faults: [
    // Ballot 1 of n1: only n1 votes for a.
    lose({ from: 'n1', to: ['n2', 'n3'], types: ['Phase2a'] }),
    // Ballot 2 of n3: n2 and n3 choose b, and n2 does not hear of it.
    { do: 'partition', shape: { isolate: 'n1' }, at: '80ms', for: '120ms' },
    lose({ from: 'n3', to: 'n2', types: ['Phase2b'] }),
    // Ballot 3 of n2: it knows n2's vote for b, and n1 tells it of the one for a.
    { do: 'partition', shape: { isolate: 'n3' }, at: '200ms' },
  ],
};

export const bugOwnValue: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-own-value',
  summary: 'A value is chosen, only its proposer knows, and that one is cut off; another node proposes another value.',
  teaches:
    'Once a value may have been chosen, a proposer is no longer free: it must carry on with that one. With --bug ' +
    'keeps-own-value it does not.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('150ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ to: ['n2', 'n3'], types: ['Phase2b'], for: '100ms' }),
    { do: 'partition', shape: { isolate: 'n1' }, at: '100ms' },
  ],
};

export const bugDuplicatedPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-duplicated-promise',
  summary: 'Two of five acceptors promise, and one promise arrives twice.',
  teaches:
    'A majority is made of acceptors and not of messages. With --bug counts-promises-not-promisers n3 goes on with two of ' +
    'five, hears nothing of the value that the other three have chosen, and has its own chosen too.',
  nodes: 5,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('12ms', 'c2', 'n3', 'b')],
  faults: [
    { do: 'link', types: ['Phase1b'], rule: { duplicate: 1 }, at: 0 },
    // n1 asks n4 and n5, n3 asks n2; what n3 says after that arrives everywhere, late.
    lose({ from: 'n1', to: ['n2', 'n3'] }),
    lose({ from: 'n3', to: ['n1', 'n4', 'n5'], types: ['Phase1a'] }),
    { do: 'link', from: 'n3', types: ['Phase2a'], rule: { hold: true }, at: 0, for: '100ms' },
  ],
};

export const bugReusedBallot: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-reused-ballot',
  summary: 'A proposer crashes when it has asked for votes, restarts, and proposes something else.',
  teaches:
    'A ballot stands for one value. A proposer must remember, on its disk, which numbers it has used; with --bug reuses-ballot ' +
    'a late promise to the first attempt serves the second, and both values are chosen in one ballot.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n1', 'b')],
  faults: [
    { do: 'crash', whom: 'n1', when: { sent: 'Phase2a', node: 'n1' }, for: '50ms' },
    // n3's promise comes late, and nobody tells n1 what was chosen meanwhile.
    holdUntil('200ms', { from: 'n3', to: 'n1', types: ['Phase1b'] }),
    lose({ to: 'n1', types: ['Learned'] }),
  ],
};
