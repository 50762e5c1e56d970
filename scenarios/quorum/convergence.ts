import type { ScenarioInput } from '../../harness/schema/schema.js';
import { dataCentre } from '../shared/key-value-workload.js';
import { ceases, happens, never, servedWithin } from '../shared/liveness-properties.js';
import { blindWorkload, contextualWorkload, noBackgroundRepair, scriptedSetup, read, write } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** n6 joins or leaves the ring every 300 ms, and all nodes lose power just after they learn of each change. */
const CHANGES = Array.from({ length: 28 }, (_, i) => ({
  at: `${1000 + 300 * i}ms`,
  client: `c${i + 1}`,
  request: i % 2 === 0 ? 'join' : 'leave',
  args: { node: 'n6' },
  target: 'n1',
}));

export const convergenceScenarios: readonly ScenarioInput[] = [
  {
    name: 'quorum/hinted-handoff',
    summary: 'While a node is down, fallback nodes accept its writes. They hand the writes off when it restarts.',
    teaches:
      'A hint is a write labelled with its intended recipient. Anti-entropy and read repair are off here, so hints ' +
      'alone bring the node up to date. This works as long as the nodes that hold the hints survive.',
    nodes: 5,
    options: { sloppy: true, r: 1, antiEntropyMs: 0, readRepair: false, settledAfterMs: 6_000 },
    until: '7s',
    network: dataCentre,
    clocks: 'true',
    clients: { ...blindWorkload, keys: 20, stop: '3s' },
    faults: [{ do: 'crash', target: 'n3', at: '1s', for: '2s' }],
    properties: [
      happens('hints are handed over', { mark: 'handed-off' }, '3s', { mark: 'kept-hint' }),
      ceases('hints are deleted', { mark: 'handed-off' }, '3s'),
    ],
  },
  {
    name: 'quorum/anti-entropy',
    summary:
      'A partitioned node misses writes, and hinted handoff is off. Comparing Merkle trees finds the missing writes.',
    teaches:
      'Two replicas compare their roots, descend only into branches that differ, and exchange a few leaves. With ' +
      '--bug hashes-keys-only, all trees look the same and the replicas never converge.',
    nodes: 5,
    options: { hintedHandoff: false, readRepair: false, antiEntropyMs: 300, settledAfterMs: 6_000 },
    until: '9s',
    network: dataCentre,
    clocks: 'true',
    clients: { ...blindWorkload, count: 6, keys: 12, stop: '4s' },
    faults: [{ do: 'partition', shape: { isolate: 'n3' }, at: '2s', for: '2s' }],
    properties: [ceases('equal replicas exchange no keys', { mark: 'found-difference' }, '4500ms')],
  },
  {
    ...scriptedSetup,
    name: 'quorum/read-repair',
    summary:
      'n3 misses writes to x and y, and only read repair can bring it up to date. n2’s reply to the read of y is lost.',
    teaches:
      'A coordinator responds after R replies, but keeps listening. When all replicas have replied or the request ' +
      'times out, it sends the newest versions to the replicas that lack them.',
    options: { ...noBackgroundRepair, readRepair: true, hintedHandoff: false, settledAfterMs: 700 },
    until: '2s',
    script: [
      write('100ms', 'c1', 'n1', 1, 'ALL'),
      write('250ms', 'c1', 'n1', 2),
      { ...write('300ms', 'c1', 'n1', 3), args: { key: 'y', value: 3 } },
      read('500ms', 'c2', 'n1'),
      { ...read('700ms', 'c2', 'n1'), args: { key: 'y' } },
    ],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '200ms', for: '200ms' },
      { do: 'link', from: 'n3', to: 'n1', types: ['Fetched'], rule: { latency: '20ms' }, at: 0 },
      { do: 'link', from: 'n2', to: 'n1', types: ['Fetched'], rule: { loss: 1 }, at: '650ms' },
    ],
    properties: [
      never('current replicas are not repaired', { mark: 'repaired', detail: { replica: 'n1' } }),
      ...servedWithin('50ms', 'c1', 'c2'),
    ],
  },
  {
    name: 'quorum/wiped-disk',
    summary:
      'A node loses its disk. It restarts with a new actor ID for its version vectors and recovers from other ' +
      'replicas.',
    teaches:
      'Anti-entropy with Merkle trees restores the lost data. The node’s version counters start again at 1, so it ' +
      'needs a new actor ID: existing versions already use those numbers with the old ID.',
    nodes: 5,
    options: { versions: 'dotted', antiEntropyMs: 300, settledAfterMs: 7_000 },
    until: '9s',
    network: dataCentre,
    clients: { ...contextualWorkload, keys: 6, stop: '6s' },
    faults: [{ do: 'crash', target: 'n3', disk: 'wiped', at: '3s', for: '500ms' }],
  },
  {
    ...scriptedSetup,
    name: 'quorum/two-wiped-disks',
    summary: 'Two of three replicas store a write, and both lose their disks before the third receives it.',
    teaches:
      'An acknowledged write can be lost if W disks fail. No protocol can recover a write once all its copies are ' +
      'gone.',
    options: { ...noBackgroundRepair, hintedHandoff: false },
    until: '1s',
    script: [write('100ms', 'c1', 'n1', 1), write('300ms', 'c1', 'n1', 2)],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '200ms', for: '300ms' },
      { do: 'crash', target: ['n1', 'n2'], disk: 'wiped', at: '400ms', for: '100ms' },
    ],
    expects: { violation: 'No Lost Write' },
  },
  {
    name: 'quorum/join-and-leave',
    summary:
      'A fifth node joins the ring and another node later leaves. The affected keys are handed off to their new ' +
      'replicas.',
    teaches:
      'With consistent hashing, a joining node takes over about 1/(n + 1) of the keys, a few from every other node, ' +
      'and the remaining keys do not move. See quorum/ring for measurements.',
    nodes: 5,
    options: {
      versions: 'dotted',
      ring: ['n1', 'n2', 'n3', 'n4'],
      antiEntropyMs: 300,
      handoffMs: 200,
      settledAfterMs: 7_000,
    },
    until: '9s',
    network: dataCentre,
    clients: { ...contextualWorkload, keys: 20, stop: '6s' },
    script: [
      { at: '2s', client: 'c5', request: 'join', args: { node: 'n5' }, target: 'n1' },
      { at: '4s', client: 'c5', request: 'leave', args: { node: 'n2' }, target: 'n3' },
    ],
    swarm: NO_ADDED_FAULTS,
  },
  {
    name: 'quorum/bug-torn-give-away',
    summary:
      'A node repeatedly joins and leaves the ring. All nodes lose power during each key transfer, and disks tear ' +
      'writes.',
    teaches:
      'To transfer a key, a node stores it as a hint and deletes the original once the hint is on disk. With --bug ' +
      'deletes-before-copy-is-synced, both steps share one disk write, which may tear and save only the deletion.',
    nodes: 6,
    until: '12s',
    options: {
      n: 1,
      r: 1,
      w: 1,
      ring: ['n1', 'n2', 'n3', 'n4', 'n5'],
      versions: 'dotted',
      antiEntropyMs: 200,
      handoffMs: 50,
      settledAfterMs: 10_500,
    },
    disk: { syncLatency: '20ms', torn: 1 },
    network: { latency: '2ms' },
    script: [
      ...Array.from({ length: 30 }, (_, i) => ({
        at: '100ms',
        client: `c${i + 1}`,
        request: 'put',
        target: 'n1',
        args: { key: `k${i + 1}`, value: i + 1, context: null },
      })),
      ...CHANGES,
    ],
    faults: [{ do: 'crash', target: 'all', at: '1030ms', for: '100ms', times: CHANGES.length, every: '300ms' }],
  },
  {
    name: 'quorum/bug-crossed-handovers',
    summary:
      'n2 has been added to the ring but does not know it yet. n1 hands off a key to n2, which still believes that ' +
      'the key belongs to n1.',
    teaches:
      'A handoff is valid only if both nodes have the same ring. With --bug ignores-ring-of-handoff, each node hands ' +
      'the key to the other, gets an acknowledgement, and deletes its own copy.',
    nodes: 2,
    until: '3s',
    options: {
      n: 1,
      r: 1,
      w: 1,
      ring: ['n1'],
      versions: 'dotted',
      antiEntropyMs: 200,
      handoffMs: 200,
      settledAfterMs: 2_500,
    },
    network: { latency: '2ms' },
    script: [
      ...['x', 'y', 'z'].map((key, i) => ({
        at: '100ms',
        client: `c${i + 1}`,
        request: 'put',
        target: 'n1',
        args: { key, value: i + 1, context: null },
      })),
      { at: '500ms', client: 'c4', request: 'join', args: { node: 'n2' }, target: 'n1' },
    ],
    faults: [
      { do: 'link', from: 'n1', to: 'n2', types: ['Members'], rule: { hold: true }, at: '400ms', for: '1s' },
      { do: 'link', from: 'n2', to: 'n1', types: ['HandedOff'], rule: { hold: true }, at: '400ms', for: '1s' },
      // Allow only one handoff, because a second handoff would restore the key that n2 has deleted.
      {
        do: 'link',
        from: 'n1',
        to: 'n2',
        types: ['Handoff'],
        rule: { loss: 1 },
        for: '1s',
        when: { delivered: 'Handoff', node: 'n2' },
      },
    ],
  },
  {
    ...scriptedSetup,
    name: 'quorum/bug-lost-hint',
    summary:
      'A partition cuts off all replicas of a key. Fallback nodes accept a write and immediately try to hand it off.',
    teaches:
      'Until a replica acknowledges the handoff, the hint is the only copy. With --bug forgets-hint-at-once, a ' +
      'single dropped message is enough to lose an acknowledged write.',
    nodes: 5,
    options: { sloppy: true, r: 1, w: 1, antiEntropyMs: 0, settledAfterMs: 3_000 },
    until: '4s',
    script: [write('500ms', 'c1', 'n1', 1), read('3500ms', 'c2', 'n2')],
    faults: [
      {
        do: 'partition',
        shape: {
          groups: [
            ['n1', 'n4'],
            ['n2', 'n3', 'n5'],
          ],
        },
        at: '300ms',
        for: '2s',
      },
    ],
  },
  {
    ...scriptedSetup,
    name: 'quorum/bug-late-repair',
    summary: 'Read repair sends a version to a stale replica, but the replica receives an even newer version first.',
    teaches:
      'A replica must merge a read repair like any other write. With --bug repairs-blindly, the repair overwrites ' +
      'the newer version with the older one that the read saw.',
    options: { antiEntropyMs: 0, handoffMs: 0, hintedHandoff: false },
    until: '1500ms',
    script: [
      write('200ms', 'c1', 'n1', 1),
      read('400ms', 'c1', 'n1'),
      write('600ms', 'c1', 'n1', 2),
      read('1200ms', 'c2', 'n3'),
    ],
    faults: [
      { do: 'partition', shape: { isolate: 'n3' }, at: '100ms', for: '200ms' },
      { do: 'link', from: 'n1', to: 'n3', types: ['Repair'], rule: { hold: true }, at: '350ms', for: '500ms' },
    ],
  },
];
