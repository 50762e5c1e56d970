import { paxos } from '../../../protocols/paxos/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { holdUntil, lose, oneCourse, propose, proposers } from './course.js';

export const lossyDisks: ScenarioDefinition = {
  protocol: paxos,
  name: 'paxos/lossy-disks',
  summary: 'All nodes crash again and again, and disks lose or tear unsynced writes: still one value.',
  teaches:
    'A promise or a vote leaves a node only when it is on the disk. So a crash loses nothing that another node knows ' +
    'of.',
  nodes: 5,
  until: '3s',
  options: { timeoutMs: 120 },
  network: { latency: { uniform: ['1ms', '20ms'] } },
  disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
  clients: { ...proposers, think: { exponential: { mean: '150ms' } } },
  faults: [{ do: 'crash', whom: { random: 2 }, at: '30ms', for: '20ms', times: 12, every: '47ms' }],
  progress: '1500ms',
  swarm: {},
};

export const wipedDisk: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/wiped-disk',
  summary:
    'Two acceptors choose a value; one of them comes back with an empty disk, and chooses another with the third.',
  teaches:
    'The model of Paxos allows acceptors that stop, and none that forget: a vote that is gone was never safe. A node that has ' +
    'lost its disk must not take part as if nothing had happened.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('200ms', 'c2', 'n3', 'b')],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: 0, for: '100ms' },
    { do: 'crash', whom: 'n2', disk: 'wiped', at: '100ms', for: '20ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '100ms' },
  ],
  expects: { violation: 'Agreement' },
};

export const bugForgottenPromise: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-forgotten-promise',
  summary: 'An acceptor promises, restarts, and is then asked to vote in a ballot below its promise.',
  teaches:
    'A promise counts as long as the ballot it was given to. With --bug forgets-promise, n2 votes in both ballots after its ' +
    'restart, and each proposer believes that its value was chosen.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ from: 'n1', to: 'n3' }),
    lose({ from: 'n3', to: 'n1' }),
    // Ballot 1 of n1 has n2's promise; its Phase 2a is late.
    holdUntil('200ms', { from: 'n1', to: 'n2', types: ['Phase2a'] }),
    // Ballot 2 of n3 has n2's promise, which then crashes; n3's Phase 2a is later still.
    { do: 'crash', whom: 'n2', at: '150ms', for: '10ms' },
    holdUntil('300ms', { from: 'n3', to: 'n2', types: ['Phase2a'] }),
  ],
};

export const bugLateAccept: ScenarioDefinition = {
  ...oneCourse,
  protocol: paxos,
  name: 'paxos/bug-late-accept',
  summary: 'The Phase 2a of an old ballot arrives after a newer ballot has chosen its value.',
  teaches:
    'A promise keeps old messages harmless. With --bug accepts-below-promise n2 votes in the old ballot too: it ' +
    'breaks its promise, and two values have a majority.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ from: 'n1', to: 'n3' }),
    lose({ from: 'n3', to: 'n1' }),
    lose({ from: 'n2', to: 'n1', types: ['Phase2b'], for: '200ms' }),
    holdUntil('300ms', { from: 'n1', to: 'n2', types: ['Phase2a'] }),
  ],
};
