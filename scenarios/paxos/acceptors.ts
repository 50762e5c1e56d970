import type { ScenarioInput } from '../../harness/schema/schema.js';
import { holdUntil, lose, fixedSchedule, propose, proposers } from './workload.js';

export const lossyDisks: ScenarioInput = {
  name: 'paxos/lossy-disks',
  summary: 'Nodes crash repeatedly and disks lose or tear unsynced writes, but only one value is chosen.',
  teaches:
    'A node sends a promise or a vote only after it is on disk, so a crash loses nothing that another node has seen.',
  nodes: 5,
  until: '3s',
  options: { timeoutMs: 120 },
  network: { latency: { uniform: ['1ms', '20ms'] } },
  disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
  clients: { ...proposers, think: { exponential: { mean: '150ms' } } },
  faults: [{ do: 'crash', target: { random: 2 }, at: '30ms', for: '20ms', times: 12, every: '47ms' }],
  progress: '1500ms',
  swarm: {},
};

export const wipedDisk: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/wiped-disk',
  summary:
    'Two acceptors choose a value. One restarts with an empty disk and chooses another value with the third ' +
    'acceptor.',
  teaches:
    'Paxos tolerates acceptors that stop, but not acceptors that forget their votes. A node that has lost its disk ' +
    'must not rejoin as if nothing had happened.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('200ms', 'c2', 'n3', 'b')],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: 0, for: '100ms' },
    { do: 'crash', target: 'n2', disk: 'wiped', at: '100ms', for: '20ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '100ms' },
  ],
  expects: { violation: 'Agreement' },
};

export const bugForgottenPromise: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-forgotten-promise',
  summary: 'An acceptor makes a promise, restarts, and is then asked to vote in a lower ballot.',
  teaches:
    'A promise must survive a restart. With --bug forgets-promise, n2 votes in both ballots after restarting, and ' +
    'each proposer believes that its own value was chosen.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ from: 'n1', to: 'n3' }),
    lose({ from: 'n3', to: 'n1' }),
    // n2 promises n1's ballot 1, but the Phase 2a message is delayed.
    holdUntil('200ms', { from: 'n1', to: 'n2', types: ['Phase2a'] }),
    // n2 promises n3's ballot 2 and then crashes. n3's Phase 2a message is delayed even longer.
    { do: 'crash', target: 'n2', at: '150ms', for: '10ms' },
    holdUntil('300ms', { from: 'n3', to: 'n2', types: ['Phase2a'] }),
  ],
};

export const bugLateAccept: ScenarioInput = {
  ...fixedSchedule,
  name: 'paxos/bug-late-accept',
  summary: 'The Phase 2a message of an old ballot arrives after a newer ballot has chosen its value.',
  teaches:
    'Promises make delayed messages harmless. With --bug accepts-below-promise, n2 breaks its promise and also votes ' +
    'in the old ballot, so two values get a majority.',
  nodes: 3,
  script: [propose('10ms', 'c1', 'n1', 'a'), propose('100ms', 'c2', 'n3', 'b')],
  faults: [
    lose({ from: 'n1', to: 'n3' }),
    lose({ from: 'n3', to: 'n1' }),
    lose({ from: 'n2', to: 'n1', types: ['Phase2b'], for: '200ms' }),
    holdUntil('300ms', { from: 'n1', to: 'n2', types: ['Phase2a'] }),
  ],
};
