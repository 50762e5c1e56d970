import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { append, endOfEpoch, offsetOfRepeated } from '../../../protocols/partitioned-log/log.js';
import { partitionedLog, type PartitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import type { LogRecord, PartitionLog } from '../../../protocols/partitioned-log/shape.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Tests for each replication rule in Kafka's documentation, the KIPs and Gustafson's TLA+ specification.

type Cluster = ScriptedCluster<PartitionedLog>;

const MEMBERS = ['controller', 'n1', 'n2', 'n3'];

function record(epoch: number, value: number): LogRecord {
  return { epoch, key: 'x', value, producer: null, sequence: 0 };
}

/** Returns a log whose records have these epochs. */
function log(epochs: readonly number[], highWatermark = 0): PartitionLog {
  const records = epochs.map((epoch, offset) => record(epoch, epoch * 100 + offset));
  return { start: 0, records, deleted: { epoch: -1, producers: new Map() }, highWatermark };
}

/** Returns a cluster in which all nodes know that n1 leads the only partition. */
function cluster(
  options: Partial<PartitionedLog['options']> = {},
  bugs: Script<PartitionedLog>['bugs'] = [],
  durable: Script<PartitionedLog>['durable'] = {},
): Cluster {
  return settle(
    new ScriptedCluster(partitionedLog, MEMBERS, { options: { partitions: 1, ...options }, bugs, durable }),
  );
}

/** Delivers all messages except redundant fetches, which followers would send forever. */
function settle(c: Cluster): Cluster {
  for (let steps = 0; c.pending.length > 0 && steps < 500; steps++) c.deliver();
  expect(c.pending).toEqual([]);
  return c;
}

function send(c: Cluster, to: string, value: number, sequence: number | null = null): string {
  const session = sequence === null ? null : { client: 'c1', sequence };
  return c.do(to, (node) => node.request('send', { key: 'x', value }, session));
}

const values = (c: Cluster, id: string): unknown[] => c.node(id).durable.logs[0]!.records.map(({ value }) => value);
const epochs = (c: Cluster, id: string): unknown[] => c.node(id).durable.logs[0]!.records.map(({ epoch }) => epoch);
const replica = (c: Cluster, id: string): PartitionedLog['volatile']['replicas'][number] =>
  c.node(id).volatile.replicas[0]!;
const cluster0 = (c: Cluster) => c.node('controller').durable.cluster!.partitions[0]!;

/** Advances time by one session timeout, during which every broker except this one sends heartbeats. */
function silence(c: Cluster, id: string): Cluster {
  c.crash(id);
  c.now += partitionedLog.options.sessionMs * 1_000 + ms(1);
  for (const broker of ['n1', 'n2', 'n3']) {
    if (c.node(broker).up) c.do(broker, (node) => node.fire('heartbeat'));
  }
  settle(c);
  c.do('controller', (node) => node.fire('sessions'));
  return settle(c);
}

describe('a record', () => {
  it('is committed and acknowledged when all in-sync replicas have it', () => {
    const c = cluster();
    const ref = send(c, 'n1', 7);
    c.deliver({ type: 'Written' }).deliver({ type: 'Records', to: 'n2' }).deliver({ type: 'Fetch', from: 'n2' });
    expect([replica(c, 'n1').highWatermark, c.node('n1').answerTo(ref)]).toEqual([0, undefined]);
    settle(c);
    expect(c.node('n1').answerTo(ref)).toMatchObject({ kind: 'reply', value: { partition: 0, offset: 0 } });
    expect([values(c, 'n2'), values(c, 'n3')]).toEqual([[7], [7]]);
  });

  it('is acknowledged by the leader alone with acks=1', () => {
    const c = cluster({ acks: 'leader' });
    expect(c.node('n1').answerTo(send(c, 'n1', 7))).toMatchObject({ kind: 'reply' });
    expect(replica(c, 'n1').highWatermark).toBe(0);
  });

  it('is rejected while too few replicas are in sync', () => {
    const c = silence(silence(cluster(), 'n3'), 'n2');
    expect(cluster0(c).inSync).toEqual(['n1']);
    expect(c.node('n1').answerTo(send(c, 'n1', 7))).toMatchObject({ kind: 'fail' });
  });

  it.each(['all', 'leader', 'none'] as const)('is not committed below minInSync, with acks=%s (KIP-966)', (acks) => {
    const c = cluster({ acks });
    c.crash('n2').crash('n3');
    send(c, 'n1', 7);
    silence(c, 'n2');
    expect([cluster0(c).inSync, values(c, 'n1'), replica(c, 'n1').highWatermark]).toEqual([['n1'], [7], 0]);
    c.do('n2', (node) => node.restart());
    settle(c).do('n2', (node) => node.fire('fetch'));
    expect([replica(settle(c), 'n1').highWatermark, c.violations]).toEqual([1, []]);
  });

  it('is committed by all replicas if there are fewer than minInSync', () => {
    const c = cluster({ acks: 'leader', minInSync: 4 });
    send(c, 'n1', 7);
    expect(replica(settle(c), 'n1').highWatermark).toBe(1);
  });

  it('goes to the leader of its partition', () => {
    const c = cluster();
    expect(c.node('n2').answerTo(send(c, 'n2', 7))).toMatchObject({ kind: 'redirect', value: 'n1' });
  });

  it('is appended once when retried, even across a leader change (KIP-98)', () => {
    const c = cluster();
    send(c, 'n1', 7, 1);
    silence(settle(c), 'n1');
    const ref = send(c, 'n2', 7, 1);
    expect(c.node('n2').answerTo(ref)).toMatchObject({ kind: 'reply', value: { offset: 0 } });
    expect(values(c, 'n2')).toEqual([7]);
  });

  it('is deduplicated after deletion, for the producersMax most recent producers', () => {
    const kept = log([]);
    const records = ['a', 'b', 'a', 'c'].map((producer, sequence) => ({ ...record(1, 0), producer, sequence }));
    append(kept, records, 4, { retainedMax: 0, producersMax: 2 });
    expect(records.slice(1).map((one) => offsetOfRepeated(kept, one))).toEqual([null, 2, 3]);
  });
});

describe('a leader', () => {
  it('ignores a fetch from another epoch', () => {
    const c = cluster();
    send(c, 'n1', 7);
    c.deliver({ type: 'Written' });
    for (const follower of ['n2', 'n3']) {
      const fetch = { type: 'Fetch', partition: 0, leaderEpoch: 2, offset: 1, waited: false } as const;
      c.do('n1', (node) => node.deliver(follower, fetch));
    }
    expect(replica(c, 'n1').highWatermark).toBe(0);
  });

  it('ignores its own disk write from another epoch, and does not answer a follower in that epoch', () => {
    const c = cluster();
    send(c, 'n1', 7);
    c.pending = [];
    c.do('n1', (node) => node.deliver('n1', { type: 'Written', partition: 0, leaderEpoch: 0, end: 1 }));
    c.do('n1', (node) => node.deliver('n2', { type: 'EpochEnd', partition: 0, leaderEpoch: 0, epoch: 0 }));
    expect([replica(c, 'n1').progress.get(nodeId('n1'))!.end, c.pending]).toEqual([0, []]);
  });

  it('sends the high watermark to an idle follower that repeats its fetch', () => {
    const c = cluster();
    send(c, 'n1', 7);
    expect(replica(settle(c), 'n2').highWatermark).toBe(0);
    c.do('n2', (node) => node.fire('fetch'));
    expect(replica(settle(c), 'n2').highWatermark).toBe(1);
  });

  it('ignores metadata addressed to an earlier incarnation', () => {
    const c = cluster();
    const { version, partitions } = c.node('controller').durable.cluster!;
    c.crash('n1').do('n1', (node) => node.restart());
    const decision = { type: 'Metadata', version, partitions } as const;
    c.do('n1', (node) => node.deliver('controller', { ...decision, life: 1 }));
    expect(replica(c, 'n1').role).toBe('none');
    c.do('n1', (node) => node.deliver('controller', { ...decision, life: 2 }));
    expect(replica(c, 'n1').role).toBe('leader');
    // The real controller would have started a new epoch for this incarnation.
    expect(c.violations).toEqual(['One Leader Per Epoch: n1 leads partition 0 in epoch 1 again after a restart']);
  });

  it('is unique in its epoch, and the invariant detects a second one', () => {
    const c = cluster();
    replica(c, 'n2').role = 'leader';
    c.do('n2', (node) => node.fire('heartbeat'));
    expect(c.violations).toEqual(['One Leader Per Epoch: n1 and n2 both lead partition 0 in epoch 1']);
  });
});

describe('the in-sync replica set', () => {
  it('loses a lagging follower only after the controller has recorded the change (KIP-497)', () => {
    const c = cluster();
    const ref = send(c, 'n1', 7);
    c.drop({ type: 'Records', to: 'n3' });
    settle(c);
    c.now += ms(partitionedLog.options.lagMs + 1);
    c.do('n2', (node) => node.fire('fetch'));
    settle(c);
    c.do('n1', (node) => node.fire('lag'));
    expect([replica(c, 'n1').proposed, replica(c, 'n1').highWatermark]).toEqual([['n1', 'n2'], 0]);
    settle(c);
    expect([cluster0(c).inSync, replica(c, 'n1').highWatermark]).toEqual([['n1', 'n2'], 1]);
    expect(c.node('n1').answerTo(ref)).toMatchObject({ kind: 'reply' });
  });

  it('adds back a follower that has caught up', () => {
    const c = silence(cluster(), 'n3');
    send(c, 'n1', 7);
    settle(c);
    expect(cluster0(c).inSync).toEqual(['n1', 'n2']);
    c.do('n3', (node) => node.restart());
    settle(c);
    c.do('n3', (node) => node.fire('fetch'));
    expect([cluster0(settle(c)).inSync, values(c, 'n3')]).toEqual([['n1', 'n2', 'n3'], [7]]);
  });

  it.each([
    ['is at the end of the log', [1], true],
    ['has reached the log end as of its previous fetch', [0, 1], true],
    ['makes no progress', [0, 0], false],
  ])('keeps a follower only if it catches up: a follower that %s', (_, offsets, stays) => {
    const c = cluster();
    for (const [i, offset] of offsets.entries()) {
      send(c, 'n1', i);
      c.now += ms(250);
      const fetch = { type: 'Fetch', partition: 0, leaderEpoch: 1, offset, waited: false } as const;
      c.do('n1', (node) => node.deliver('n2', fetch));
    }
    c.now = ms(600);
    c.do('n1', (node) => node.fire('lag'));
    expect(replica(c, 'n1').proposed).toEqual(stays ? ['n1', 'n2'] : ['n1']);
  });

  it('drops a dead broker in a new version, and a leader’s request cannot add it back', () => {
    const c = silence(cluster(), 'n3');
    expect(replica(c, 'n1')).toMatchObject({ inSync: ['n1', 'n2'], version: 2 });
    const inSync = ['n1', 'n2', 'n3'].map(nodeId);
    c.do('controller', (node) =>
      node.deliver('n1', { type: 'AlterInSync', partition: 0, leaderEpoch: 1, version: 2, inSync }),
    );
    expect(cluster0(c)).toMatchObject({ inSync: ['n1', 'n2'], version: 3 });
  });

  it('changes once per version, so a late or duplicated request has no effect', () => {
    const c = cluster();
    const ask = { type: 'AlterInSync', partition: 0, leaderEpoch: 1, version: 1, inSync: ['n1'] } as never;
    c.do('controller', (node) => node.deliver('n1', ask));
    const changed = cluster0(c);
    expect([changed.version, changed.inSync]).toEqual([2, ['n1']]);
    c.do('controller', (node) => node.deliver('n1', ask));
    expect(cluster0(c)).toEqual(changed);
    const late = { type: 'AlterInSync', partition: 0, leaderEpoch: 1, version: 1, inSync: ['n1', 'n2'] } as never;
    c.do('controller', (node) => node.deliver('n1', late));
    expect(cluster0(c)).toEqual(changed);
  });
});

describe('when a leader fails', () => {
  it('only an in-sync replica can lead the new epoch', () => {
    const c = silence(cluster({ minInSync: 1 }), 'n1');
    expect(cluster0(c)).toMatchObject({ leader: 'n2', leaderEpoch: 2, inSync: ['n2', 'n3'] });
    silence(silence(c, 'n3'), 'n2');
    expect(cluster0(c)).toMatchObject({ leader: null, inSync: ['n2'] });
    c.do('n3', (node) => node.restart());
    expect(cluster0(settle(c)).leader).toBeNull();
    c.do('n2', (node) => node.restart());
    expect(cluster0(settle(c)).leader).toBe('n2');
  });

  it('the last in-sync replica leads again when its heartbeats resume', () => {
    const c = silence(silence(cluster({ minInSync: 1 }), 'n3'), 'n2');
    c.now += ms(partitionedLog.options.sessionMs + 1);
    c.do('controller', (node) => node.fire('sessions'));
    expect(cluster0(settle(c)).leader).toBeNull();
    c.do('n1', (node) => node.fire('heartbeat'));
    expect(cluster0(settle(c)).leader).toBe('n1');
  });

  it('a heartbeat from an earlier incarnation does not make the broker count as alive', () => {
    const c = cluster();
    c.crash('n1').do('n1', (node) => node.restart());
    silence(settle(c), 'n1');
    c.do('controller', (node) => node.deliver('n1', { type: 'Heartbeat', life: 1, version: 0 }));
    expect([...c.node('controller').volatile.sessions.keys()]).toEqual(['n2', 'n3']);
  });

  it('an unclean election can pick any replica', () => {
    const c = silence(silence(silence(cluster({ uncleanElection: true }), 'n1'), 'n3'), 'n2');
    c.do('n3', (node) => node.restart());
    expect(cluster0(settle(c))).toMatchObject({ leader: 'n3', inSync: ['n3'] });
  });

  it('a leader that restarts quickly gets a new epoch, because it has lost its followers’ progress', () => {
    const c = cluster();
    c.crash('n1').do('n1', (node) => node.restart());
    expect(cluster0(settle(c))).toMatchObject({ leader: 'n2', leaderEpoch: 2, inSync: ['n1', 'n2', 'n3'] });
  });
});

describe('a follower', () => {
  it('truncates to the end of the last common epoch, not to its high watermark (KIP-101)', () => {
    expect(endOfEpoch(log([1, 1, 4]), 1)).toEqual({ epoch: 1, end: 2 });
    const c = cluster({}, [], { logs: { 0: log([1, 1], 1) } });
    expect([epochs(c, 'n2'), c.node('n2').marked('truncated')]).toEqual([[1, 1], 0]);
    const wrong = cluster({}, ['truncates-to-high-watermark'], { logs: { 0: log([1, 1], 1) } });
    expect(wrong.node('n2').marked('truncated')).toBe(1);
  });

  it('asks again if the leader does not have its epoch (KIP-279)', () => {
    expect(endOfEpoch(log([1, 1, 3]), 2)).toEqual({ epoch: 1, end: 2 });
    for (const [bugs, kept] of [
      [[], [1, 1, 3]],
      [['trusts-first-epoch-end'], [1, 2, 3]],
    ] as const) {
      const c = cluster({}, bugs);
      c.node('n1').durable.logs[0] = log([1, 1, 3]);
      c.node('n2').durable.logs[0] = log([1, 2]);
      c.crash('n2').do('n2', (node) => node.restart());
      expect(epochs(settle(c), 'n2')).toEqual(kept);
      expect(c.violations.length > 0).toBe(bugs.length > 0);
    }
  });

  it.each([
    ['an epoch that the leader does not have', 2],
    ['more records of an epoch than the leader has', 1],
  ])('discards its log and its high watermark if it has deleted %s', (_, epoch) => {
    const c = cluster();
    c.node('n1').durable.logs[0] = log([1]);
    const deleted = { epoch, producers: new Map([['c1', { sequence: 9, offset: 2 }]]) };
    c.node('n2').durable.logs[0] = { start: 3, records: [record(epoch, 3)], deleted, highWatermark: 4 };
    c.crash('n2').do('n2', (node) => node.restart());
    while (!replica(c, 'n2').matches) c.deliver();
    expect([c.node('n2').durable.logs[0], replica(c, 'n2').highWatermark]).toEqual([log([]), 0]);
  });

  it('keeps its log when a BeginAt response arrives late', () => {
    const c = cluster({ retainedMax: 1 });
    for (const value of [1, 2, 3]) {
      send(c, 'n1', value);
      settle(c);
    }
    const { start } = c.node('n1').durable.logs[0]!;
    c.do('n1', (node) =>
      node.deliver('n2', { type: 'Fetch', partition: 0, leaderEpoch: 1, offset: start - 1, waited: false }),
    );
    c.deliver({ type: 'BeginAt' });
    expect(values(c, 'n2')).toContain(3);
  });

  it('restarts its log if the leader has deleted the records that it needs', () => {
    const c = silence(cluster({ retainedMax: 2 }), 'n3');
    for (let value = 1; value <= 5; value++) {
      send(c, 'n1', value);
      settle(c);
    }
    c.do('n3', (node) => node.restart());
    settle(c);
    c.do('n3', (node) => node.fire('fetch'));
    settle(c);
    expect(c.node('n3').marked('began-anew')).toBe(1);
    expect(values(c, 'n3')).toEqual(values(c, 'n1'));
    expect(c.node('n3').durable.logs[0]!.start).toBe(c.node('n1').durable.logs[0]!.start);
  });
});
