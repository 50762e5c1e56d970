import { quorum } from '../../../protocols/quorum/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { mostlyQuick } from '../key-value-workload.js';
import { succeedAtAll } from '../liveness-properties.js';
import { contextualWorkload, registerWorkload, regularStore } from './workload.js';

/**
 * Faults for twelve seconds (those of a swarm end before the twenty-fourth), and then time to converge: with one message in
 * five lost, as some swarms have it, comparing replicas has to be tried again and again.
 */
const storm = {
  nodes: 5,
  until: '30s',
  network: { latency: mostlyQuick, loss: 0.05, duplicate: 0.05 },
  faults: [
    { do: 'crash', whom: { random: 1 }, at: '300ms', for: '4ms', times: 60, every: '190ms' },
    { do: 'crash', whom: { random: 2 }, at: '700ms', for: '300ms', times: 8, every: '1300ms' },
    { do: 'partition', shape: { halves: true }, at: '1200ms', for: '600ms', times: 8, every: '1400ms' },
  ],
  // Of 10,000 seeds one, with a fifth of all messages lost, had no success for 2.6 s.
  progress: '4s',
  properties: succeedAtAll('4s', 'get', 'put'),
} satisfies Partial<ScenarioInput>;

const inStorm = { antiEntropyMs: 200, handoffMs: 200, graceMs: 22_000, settledAfterMs: 24_000 };

export const stormy: ScenarioDefinition = {
  ...storm,
  protocol: quorum,
  name: 'quorum/stormy',
  summary:
    'Nodes restart all the time, messages are late, doubled or lost, clients write and delete at once: nothing is lost.',
  teaches:
    'The promises of an eventually consistent store: quorums that meet show acknowledged writes, siblings are ' +
    'concurrent, no acknowledged write is lost, and when faults are over all replicas become the same. Fuzz it with ' +
    '--bug.',
  options: { ...inStorm, versions: 'dotted' },
  clients: { ...contextualWorkload, stop: '22s' },
  swarm: { late: true },
};

export const alwaysWriteable: ScenarioDefinition = {
  ...storm,
  protocol: quorum,
  name: 'quorum/always-writeable',
  summary: 'The same storm with R = W = 1 and a sloppy quorum: every node takes writes, and none is lost.',
  teaches:
    'Dynamo’s way: never refuse a write. One acknowledged copy, perhaps a hint, is enough for it to arrive everywhere ' +
    'in the end. Until then, readers may see old values.',
  options: { ...inStorm, versions: 'dotted', sloppy: true, r: 1, w: 1 },
  clients: { ...contextualWorkload, stop: '22s' },
  swarm: { late: true },
};

export const stormyMembers: ScenarioDefinition = {
  ...storm,
  protocol: quorum,
  name: 'quorum/stormy-members',
  summary:
    'The storm of quorum/stormy, while nodes join the ring and leave it, and the power fails while keys change hands.',
  teaches:
    'Keys move from node to node, whichever of the two crashes, and whichever ring each of them knows: no acknowledged write is lost, ' +
    'and in the end all know one ring.',
  options: { ...inStorm, versions: 'dotted', ring: ['n1', 'n2', 'n3', 'n4'] },
  clients: { ...contextualWorkload, stop: '22s' },
  swarm: {
    late: true,
    requests: [
      { request: 'join', args: { node: '$node' } },
      { request: 'leave', args: { node: '$node' } },
    ],
    powerCutsAfter: ['ring-changed', 'gave-away'],
  },
};

/** A register for each key: no siblings, as timestamps tell which write is the later one. */
const registers = {
  ...storm,
  protocol: quorum,
  clocks: 'true',
  clients: { ...registerWorkload, stop: '22s' },
  check: regularStore,
  properties: succeedAtAll('4s', 'read', 'write'),
  swarm: { families: ['crash', 'pause', 'partition', 'link'], disk: true, late: true },
} as const satisfies Partial<ScenarioInput> & { protocol: typeof quorum };

export const lastWriterWins: ScenarioDefinition = {
  ...registers,
  name: 'quorum/last-writer-wins',
  summary:
    'The same storm with timestamps and perfect clocks: of two writes, one after the other, the later one stays.',
  teaches:
    'With clocks that are right, the last writer wins indeed, and a strict quorum is regular: a read finds the last write before it, ' +
    'or one at the same time. Of writes at the same time one stays; clients that write blindly asked for no more.',
  options: inStorm,
};

export const stormyReadOne: ScenarioDefinition = {
  ...registers,
  name: 'quorum/stormy-read-one',
  summary: 'The storm of quorum/last-writer-wins with R = 1 and W = 3: any one replica answers a read.',
  teaches:
    'One replica is enough for a read if every write waits for all of them: the store is as regular as with R = W = 2. Writes pay for ' +
    'it, as each node that is down stops them.',
  options: { ...inStorm, r: 1, w: 3 },
};

export const stormyReadAll: ScenarioDefinition = {
  ...registers,
  name: 'quorum/stormy-read-all',
  summary:
    'The storm of quorum/last-writer-wins with R = 3 and W = 1: a read asks all replicas, a write waits for one.',
  teaches:
    'A write that one replica has is found by a read that asks all of them. Here reads pay: each node that is down ' +
    'stops them.',
  options: { ...inStorm, r: 3, w: 1 },
};

/** Everybody loses power again and again, in the middle of what the disks were about to write. */
const powerFailures = {
  nodes: 5,
  until: '14s',
  network: { latency: mostlyQuick },
  options: { ...inStorm, versions: 'dotted', r: 1, w: 1, settledAfterMs: 11_000 },
  clients: { ...contextualWorkload, count: 8, keys: 2, think: { exponential: { mean: '20ms' } }, stop: '9s' },
  faults: [{ do: 'crash', whom: 'all', at: '1s', for: '100ms', times: 16, every: '450ms' }],
} satisfies Partial<ScenarioInput>;

export const unsyncedDisk: ScenarioDefinition = {
  ...powerFailures,
  protocol: quorum,
  name: 'quorum/unsynced-disk',
  summary:
    'Power fails everywhere, again and again, and disks lose or tear unsynced writes: no acknowledged write is lost.',
  teaches:
    'A replica acknowledges when its disk has the version, and a coordinator stores its counter before a version ' +
    'leaves. So a crash loses nothing that another node knows of, and no number is used twice.',
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5 },
  swarm: {},
};

export const unsyncedDiskCareless: ScenarioDefinition = {
  ...powerFailures,
  protocol: quorum,
  name: 'quorum/unsynced-disk-careless',
  summary: 'The same disks and power failures, but nodes answer without waiting for the sync: numbers are used twice.',
  teaches:
    'A node that counts only in memory starts from an old number after a crash, and gives a new version the number of ' +
    'an old one.',
  disk: { syncLatency: { uniform: ['10ms', '60ms'] }, torn: 0.5, syncBeforeSend: false },
  expects: { violation: 'One Version Per Dot' },
};

export const stormySmall: ScenarioDefinition = {
  ...stormy,
  nodes: 4,
  name: 'quorum/stormy-small',
  summary:
    'The storm of quorum/stormy with three or four nodes and options of its own for each seed: quorums, repairs, places on the ring.',
  teaches:
    'Repairs on reading and hints only save time: comparing replicas is enough for all to become the same. Fuzz it: without a swarm it is quorum/stormy.',
  options: { ...inStorm, versions: 'dotted' },
  swarm: { ...stormy.swarm, nodesMin: 3, options: true },
};

export const storms = [
  unsyncedDisk,
  unsyncedDiskCareless,
  alwaysWriteable,
  lastWriterWins,
  stormyReadOne,
  stormyReadAll,
  stormyMembers,
  stormy,
  stormySmall,
];
