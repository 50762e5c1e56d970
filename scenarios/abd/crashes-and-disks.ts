import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre, linearizableStore } from '../shared/key-value-workload.js';
import { read, write } from '../shared/scripted-workload.js';
import { evenNetwork, readersAndWriters, threeScriptedNodes } from './workload.js';

export const scenarios: readonly ScenarioInput[] = [
  {
    name: 'abd/happy-path',
    summary: 'Clients read and write through any node, with no leader and no faults.',
    teaches:
      'Each operation contacts a majority twice: first to find the highest tag, then to store the value. Any two ' +
      'majorities intersect, which is enough to make the register atomic.',
    nodes: 3,
    until: '4s',
    network: dataCentre,
    clients: { ...readersAndWriters, stop: '3500ms' },
    check: linearizableStore,
    progress: '1s',
  },
  {
    name: 'abd/minority-crash',
    summary:
      'Two of five nodes crash together and restart. Later, a partition isolates two others. No failover is needed.',
    teaches:
      'Without a leader there is no failover delay: an operation needs any three of the five nodes. Only requests ' +
      'sent to the crashed nodes go unanswered.',
    nodes: 5,
    until: '6s',
    network: dataCentre,
    clients: { ...readersAndWriters, stop: '5500ms' },
    faults: [
      { do: 'crash', target: ['n1', 'n2'], at: '1s', for: '1s' },
      { do: 'partition', shape: { isolate: ['n3', 'n4'] }, at: '2500ms', for: '1s' },
    ],
    check: linearizableStore,
    progress: '1500ms',
    swarm: {},
  },
  {
    name: 'abd/single-writer',
    summary:
      'The original single-writer algorithm: n1 writes in one round trip and any node reads in two. n1 crashes and ' +
      'restarts.',
    teaches:
      'A single writer already knows the highest tag, because it issued that tag. This saves a round trip but ' +
      'creates a single point of failure: while n1 is down, writes fail and reads continue.',
    nodes: 3,
    options: { writer: 'n1' },
    until: '5s',
    network: dataCentre,
    clients: { ...readersAndWriters, stop: '4500ms' },
    faults: [{ do: 'crash', target: 'n1', at: '1s', for: '1s' }],
    check: linearizableStore,
    progress: '1500ms',
    swarm: { permanent: { not: 'n1' } },
  },
  {
    name: 'abd/majority-lost',
    summary: 'Three of five nodes crash permanently, so the remaining two can neither read nor write.',
    teaches:
      'A node cannot distinguish a partition from a crash. Once half of the nodes are unreachable, the rest must not ' +
      'answer any request, not even a read. The paper proves that no algorithm can do better.',
    nodes: 5,
    options: { giveUpMs: 500 },
    until: '4s',
    network: dataCentre,
    clients: { ...readersAndWriters, stop: '3900ms' },
    faults: [{ do: 'crash', target: ['n3', 'n4', 'n5'], at: 0 }],
    check: linearizableStore,
    progress: '2s',
    expects: { violation: 'progress' },
  },
  {
    name: 'abd/repeated-write',
    summary:
      'A client retries an unanswered write after another client has overwritten it, and the old value reappears.',
    teaches:
      'In ABD, a retried write is a new write. A replicated log can deduplicate retries because all replicas execute ' +
      'them in the same order. Registers cannot, so clients must not retry writes.',
    nodes: 3,
    until: '1s',
    network: evenNetwork,
    clients: { count: 3, operations: [], retry: true, timeout: '800ms' },
    script: [
      write('100ms', 'c1', 'n1', 1),
      read('150ms', 'c3', 'n2'),
      write('200ms', 'c2', 'n2', 2),
      read('280ms', 'c3', 'n2'),
      read('420ms', 'c3', 'n2'),
    ],
    faults: [{ do: 'link', from: 'n1', to: 'c1', rule: { loss: 1 }, at: 0, for: '200ms' }],
    check: linearizableStore,
    expects: { violation: 'linearizable' },
  },
  {
    ...threeScriptedNodes,
    name: 'abd/wiped-disk',
    summary:
      'n1 and n2 store a write. n2 restarts with an empty disk and forms a majority with n3, so the write is lost.',
    teaches:
      'Quorums work only if their members keep their state. A node that has lost its disk must not reply as if it ' +
      'had never stored anything. Here it does, and a read misses an acknowledged write.',
    script: [write('100ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n3')],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '200ms' },
      { do: 'crash', target: 'n2', disk: 'wiped', at: '200ms', for: '50ms' },
      { do: 'partition', shape: { isolate: 'n1' }, at: '260ms' },
    ],
    expects: { violation: 'linearizable' },
  },
  {
    name: 'abd/unsynced-disk',
    summary: 'All nodes lose power three times, and unsynced writes are lost or torn. Replies wait for the disk sync.',
    teaches:
      'The ABD paper assumes that crashed nodes never restart. Here they do, and they must still have every write ' +
      'that they acknowledged. An acknowledgement is therefore sent only after the disk has synced.',
    nodes: 3,
    until: '5s',
    network: dataCentre,
    disk: { syncLatency: { uniform: ['5ms', '30ms'] }, torn: 0.5 },
    clients: { ...readersAndWriters, think: { exponential: { mean: '20ms' } }, stop: '4500ms' },
    faults: [{ do: 'crash', target: 'all', at: '1s', for: '200ms', times: 3, every: '900ms' }],
    check: linearizableStore,
    progress: '1500ms',
    swarm: {},
  },
];

export const bugScenarios: readonly ScenarioInput[] = [
  {
    ...threeScriptedNodes,
    name: 'abd/bug-forgotten-register',
    summary: 'n1 and n2 store a write. Then n2 restarts, n1 is isolated, and a client reads through n3.',
    teaches:
      'A replica must keep every write that it has acknowledged. With --bug forgets-registers, n2 restarts empty and ' +
      'forms a majority with n3 in which neither node has the write.',
    script: [write('100ms', 'c1', 'n1', 1), read('400ms', 'c2', 'n3')],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '200ms' },
      { do: 'crash', target: 'n2', at: '200ms', for: '50ms' },
      { do: 'partition', shape: { isolate: 'n1' }, at: '260ms' },
    ],
  },
];
