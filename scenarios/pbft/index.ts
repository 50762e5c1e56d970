import { pbft } from '../../protocols/pbft/protocol.js';
import { linearizableStore, mixedWorkload } from '../shared/key-value-workload.js';
import { scenariosOf } from '../shared/scenarios-of.js';
import { read, write } from '../shared/scripted-workload.js';

const scripted = {
  nodes: 4,
  network: { latency: { uniform: ['8ms', '10ms'] } },
  // Retransmission comes late, so that the phases stay apart.
  options: { statusMs: 300 },
  clocks: 'true',
  check: linearizableStore,
} as const;

export const scenarios = scenariosOf(pbft, [
  {
    ...scripted,
    name: 'pbft/equivocation',
    summary: 'A Byzantine primary gives two writes the same number, and the backups replace it.',
    teaches: 'Each honest backup accepts only one request for a number, so at most one of the two gets a quorum.',
    until: '550ms',
    script: [write('10ms', 'c1', 'n1', 1), write('15ms', 'c2', 'n1', 2), read('400ms', 'c1', 'n2')],
    // n2 hears only the original, n4 only the twin, and n3 first one and then the other.
    faults: [
      { do: 'twin', target: 'n1', peers: ['n4', 'c2'], at: 0 },
      { do: 'twin', target: 'n1', peers: ['n3', 'n4', 'c2'], at: '21ms' },
      { do: 'link', from: 'n3', to: 'n2', types: ['Prepare'], rule: { loss: 1 }, at: '31ms', for: '5ms' },
    ],
  },
  {
    ...scripted,
    name: 'pbft/view-change',
    summary: 'The primary crashes after a write has committed only there, and the next view keeps its number.',
    teaches: 'A request that has committed anywhere has prepared at a quorum, so some view change reports it.',
    until: '550ms',
    script: [write('10ms', 'c1', 'n1', 1), write('15ms', 'c2', 'n1', 2), read('400ms', 'c1', 'n2')],
    faults: [
      // The next primary receives the two writes in the other order.
      { do: 'link', from: 'c1', to: 'n2', rule: { hold: true }, at: 0, for: '30ms' },
      { do: 'link', to: ['n2', 'n3', 'n4'], types: ['Commit'], rule: { loss: 1 }, at: 0, for: '100ms' },
      { do: 'crash', target: 'n1', at: '100ms' },
    ],
  },
  {
    ...scripted,
    name: 'pbft/two-traitors',
    summary: 'Two of four replicas are Byzantine, and the honest two prepare different writes with the same number.',
    teaches: 'Two quorums of three share two replicas. If both are Byzantine, each can vote for both requests.',
    until: '250ms',
    script: [write('10ms', 'c1', 'n1', 1), write('80ms', 'c2', 'n1', 2), read('160ms', 'c1', 'n1')],
    faults: [{ do: 'twin', target: ['n1', 'n2'], peers: ['n4', 'c2'], at: 0 }],
    expects: { violation: 'Unique Prepare' },
  },
  {
    name: 'pbft/stormy',
    summary: 'Fuzzing gives one of four replicas a twin, and adds crashes, partitions and lost messages.',
    teaches: 'The store stays linearizable with one Byzantine replica. It fails with --set swarm.byzantine=2.',
    nodes: 4,
    until: '6s',
    clients: { ...mixedWorkload, count: 3, think: { exponential: { mean: '100ms' } } },
    network: { loss: 0.02, duplicate: 0.02 },
    check: linearizableStore,
    progress: '2s',
    swarm: { options: true },
  },
  {
    ...scripted,
    name: 'pbft/intro',
    summary: 'Four replicas order a write and a read in three phases: pre-prepare, prepare and commit.',
    teaches: 'No replica is trusted alone. Each phase needs three of the four, and the client needs two equal replies.',
    until: '290ms',
    script: [write('10ms', 'c1', 'n1', 1), read('80ms', 'c1', 'n1')],
  },
]);
