import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { partitionedLog, type PartitionedLog } from '../../../protocols/partitioned-log/protocol.js';
import { resumeOffset } from '../../../protocols/partitioned-log/read-epochs.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Tests for the consumer rules in Kafka's documentation (groups, committed offsets, delivery semantics) and KIP-345
// (static membership).

type Cluster = ScriptedCluster<PartitionedLog>;

/** Returns a cluster with one broker and these consumers, after partitions have been assigned. */
function cluster(
  options: Partial<PartitionedLog['options']> = {},
  consumers = ['a'],
  bugs: Script<PartitionedLog>['bugs'] = [],
): Cluster {
  const all = { brokers: 1, minInSync: 1, partitions: 1, ...options };
  const c: Cluster = new ScriptedCluster(partitionedLog, ['controller', 'n1', ...consumers], { options: all, bugs });
  c.deliverAll().do('controller', (node) => node.fire('rebalance'));
  return c.deliverAll();
}

function send(c: Cluster, ...values: (number | string)[]): Cluster {
  for (const value of values) {
    c.do('n1', (node) => node.request('send', { key: 'x', value }));
    c.deliverAll();
  }
  return c;
}

/** Fires a timer and delivers all resulting messages. */
function fire(c: Cluster, id: string, timer: 'poll' | 'work' | 'stillHere' | 'sessions' | 'rebalance'): Cluster {
  c.do(id, (node) => node.fire(timer));
  return c.deliverAll();
}

const owners = (c: Cluster): unknown => c.node('controller').volatile.group.owners;
const offset = (c: Cluster): unknown => c.node('controller').durable.group.offsets[0] ?? 0;
const effects = (c: Cluster, id: string): unknown[] =>
  c.node(id).marks.flatMap(({ name, detail }) => (name === 'effect' ? [(detail as { offset: number }).offset] : []));

/** Advances time by one session timeout, during which only this consumer sends heartbeats. */
function outlives(c: Cluster, id: string): Cluster {
  c.now += ms(partitionedLog.options.sessionMs + 1);
  fire(c, id, 'stillHere');
  c.do('n1', (node) => node.fire('heartbeat'));
  fire(c.deliverAll(), 'controller', 'sessions');
  return fire(c, id, 'stillHere');
}

describe('a group', () => {
  it('assigns each partition to one consumer and leaves extra consumers idle', () => {
    expect(owners(cluster({ partitions: 3 }, ['a', 'b']))).toEqual(['a', 'b', 'a']);
    const c = cluster({ partitions: 2 }, ['a', 'b', 'c']);
    expect(owners(c)).toEqual(['a', 'b']);
    expect(c.node('c').volatile.consumer).toMatchObject({ generation: 1, assigned: new Map() });
  });

  it('resumes at the committed offset when a consumer dies', () => {
    const c = fire(send(cluster({}, ['a', 'b']), 1, 2, 3, 4, 5, 6), 'a', 'poll');
    for (let i = 0; i < 4; i++) fire(c, 'a', 'work');
    expect([effects(c, 'controller'), offset(c)]).toEqual([[0, 1, 2, 3], 4]);
    outlives(c.crash('a'), 'b');
    expect([owners(c), c.node('controller').durable.group.generation]).toEqual([['b'], 2]);
    fire(fire(c, 'b', 'poll'), 'b', 'work');
    expect(effects(c, 'controller')).toEqual([0, 1, 2, 3, 4]);
  });

  it('lets a member that restarts within its session keep its partitions (KIP-345)', () => {
    const c = cluster({}, ['a', 'b']);
    c.crash('a').do('a', (node) => node.restart());
    c.deliverAll();
    expect([owners(c), c.node('a').volatile.consumer.generation]).toEqual([['a'], 1]);
  });

  it('ends a rebalance as soon as all members have joined', () => {
    const c = cluster({}, ['a', 'b']);
    outlives(c, 'a');
    fire(fire(c, 'b', 'stillHere'), 'b', 'stillHere');
    expect(c.node('controller').durable.group.generation).toBe(2);
    fire(c, 'a', 'stillHere');
    expect([c.node('controller').durable.group.generation, c.node('controller').hasTimer('rebalance')]).toEqual([
      3,
      false,
    ]);
  });

  it('gives no partition to a member that misses the rebalance', () => {
    const c = outlives(cluster({}, ['a', 'b']), 'a');
    fire(c.crash('a'), 'b', 'stillHere');
    expect(owners(fire(c, 'controller', 'rebalance'))).toEqual(['b']);
  });

  it('does not restart a rebalance when a session expires while it is in progress', () => {
    const c = outlives(cluster({}, ['a', 'b']), 'a');
    c.now += ms(partitionedLog.options.sessionMs + 1);
    fire(c, 'b', 'stillHere');
    fire(c, 'controller', 'sessions');
    expect(owners(fire(c, 'controller', 'rebalance'))).toEqual(['b']);
  });

  it.each([
    { type: 'StillHere', generation: 0 },
    { type: 'Commit', generation: 0, partition: 0, offset: 1, effect: null, deadLetter: null },
  ] as const)('answers $type from an earlier generation with Rejoin', (message) => {
    const c = cluster();
    c.do('controller', (node) => node.deliver('a', message));
    expect(c.pending.map((sent) => sent.message)).toEqual([{ type: 'Rejoin', generation: 0 }]);
  });

  it.each([
    [[], [0], 1],
    [['ignores-generations'], [0, 0], 0],
  ] as const)('rejects commits from an earlier generation, with bugs %j', (bugs, had, violations) => {
    const c = fire(send(cluster({}, ['a', 'b'], bugs), 1), 'a', 'poll');
    // Consumer a is paused while processing, and b processes the record instead.
    outlives(c, 'b');
    fire(fire(c, 'b', 'poll'), 'b', 'work');
    send(c, 2);
    fire(fire(c, 'b', 'poll'), 'b', 'work');
    fire(c, 'a', 'work');
    expect(effects(c, 'controller').filter((one) => one === 0)).toEqual(had);
    expect([c.node('controller').marked('refused-commit'), c.violations.length > 0]).toEqual([
      violations,
      bugs.length > 0,
    ]);
  });
});

describe('delivery', () => {
  it('at most once: the offset is committed before processing', () => {
    const c = fire(send(cluster({ delivery: 'at-most-once' }), 1), 'a', 'poll');
    expect([offset(c), effects(c, 'a')]).toEqual([1, []]);
    expect(effects(fire(c, 'a', 'work'), 'a')).toEqual([0]);
  });

  it('at least once: the offset is committed after processing, and a crash in between repeats it', () => {
    const c = fire(send(cluster({ delivery: 'at-least-once' }), 1), 'a', 'poll');
    c.do('a', (node) => node.fire('work'));
    c.drop({ type: 'Commit' });
    expect([offset(c), effects(c, 'a')]).toEqual([0, [0]]);
    c.crash('a').do('a', (node) => node.restart());
    fire(fire(c.deliverAll(), 'a', 'poll'), 'a', 'work');
    expect([offset(c), effects(c, 'a')]).toEqual([1, [0, 0]]);
  });

  it('effectively once: a retried commit has no second effect', () => {
    const c = fire(send(cluster(), 1), 'a', 'poll');
    c.do('a', (node) => node.fire('work'));
    c.deliver({ type: 'Commit' }).drop({ type: 'Committed' });
    fire(c, 'a', 'poll');
    expect([offset(c), effects(c, 'controller'), c.node('a').volatile.consumer.task]).toEqual([1, [0], null]);
  });

  it.each([
    { partition: 0, offset: 2 },
    { partition: 1, offset: 1 },
  ])('a commit is retried if the reply is for a different commit, %j', (other) => {
    const c = fire(send(cluster(), 1), 'a', 'poll');
    c.do('a', (node) => node.fire('work'));
    c.drop({ type: 'Commit' });
    c.do('a', (node) => node.deliver('controller', { type: 'Committed', generation: 1, ...other }));
    expect(effects(fire(c, 'a', 'poll'), 'controller')).toEqual([0]);
  });

  it('dead-letters a record that fails three times, and continues', () => {
    const c = fire(send(cluster(), 'poison', 2), 'a', 'poll');
    for (let i = 0; i < 3; i++) fire(c, 'a', 'work');
    expect(c.node('controller').durable.group.deadLetters).toEqual([{ partition: 0, offset: 0, tries: 3 }]);
    expect(effects(fire(c, 'a', 'work'), 'controller')).toEqual([1]);
    expect(c.violations).toEqual([]);
  });
});

describe('a consumer', () => {
  it('processes records in offset order, and the invariant detects any other order', () => {
    const c = cluster({ delivery: 'at-least-once' });
    for (const [count, offset] of [
      [1, 5],
      [2, 3],
    ] as const) {
      c.node('a').volatile.consumer.effects = { count, partition: 0, offset, value: 0 };
      fire(c, 'a', 'poll');
    }
    expect(c.violations).toEqual(['Effects In Order: record 3 of partition 0 took effect at a after a later record']);
  });

  it('buffers only a few records and leaves the rest in the log', () => {
    const c = send(cluster({ recordsPerPollMax: 2 }), 1, 2, 3, 4, 5, 6, 7, 8);
    for (let i = 0; i < 5; i++) fire(c, 'a', 'poll');
    const { position, records } = c.node('a').volatile.consumer.assigned.get(0)!;
    expect([position, records.length]).toEqual([4, 3]);
  });

  it('receives only committed records, and skips deleted ones', () => {
    const c = send(cluster({ retainedMax: 2 }), 1, 2, 3, 4, 5);
    fire(c, 'a', 'poll');
    expect(c.node('a').marked('skipped')).toBe(1);
    const { start } = c.node('n1').durable.logs[0]!;
    expect(effects(fire(c, 'a', 'work'), 'controller')).toEqual([start]);
    expect(c.violations[0]).toContain('No Record Skipped');
  });
});

describe('after an unclean election (KIP-320)', () => {
  it.each([
    ['at its position if nothing was replaced', [1, 1, 2], { 1: 2 }, 2],
    ['where its epoch ends in the new log', [1, 2, 2, 2], { 1: 3 }, 1],
    ['at the end of a shorter log', [1], { 1: 3 }, 1],
    ['at the start if no record is left', [2, 2], { 1: 2 }, 0],
    ['at the exact offset if the leader lacks its last epoch', [1, 1, 3], { 1: 1, 2: 2 }, 1],
    ['after the records that it had read, if they reappear in the log', [1, 1, 3], { 1: 2, 2: 1 }, 2],
    [
      'after the records of epochs that it has forgotten',
      [1, 1, 30],
      Object.fromEntries(Array.from({ length: 16 }, (_, i) => [i + 2, i + 3])),
      2,
    ],
    [
      'where the oldest epoch that it remembers ends',
      [2, 2, 2, 2],
      Object.fromEntries(Array.from({ length: 16 }, (_, i) => [i + 2, i + 3])),
      3,
    ],
  ])('a consumer resumes %s', (_, epochs, ends, expected) => {
    const records = epochs.map((epoch) => ({ epoch, key: 'x', value: 0, producer: null, sequence: 0 }));
    const log = { start: 0, records, deleted: { epoch: -1, producers: new Map() }, highWatermark: 0 };
    const read = Object.entries(ends).map(([epoch, end]) => ({ epoch: Number(epoch), end }));
    expect(resumeOffset(log, read)).toBe(expected);
  });

  /** Returns a cluster in which record 0 has been consumed and then replaced by a record from epoch 2. */
  function replaced(): Cluster {
    const c = fire(fire(send(cluster({ uncleanElection: true }), 'old'), 'a', 'poll'), 'a', 'work');
    c.crash('n1').node('n1').durable.logs = {};
    c.do('n1', (node) => node.restart());
    return send(c.deliverAll(), 'new');
  }

  const consumed = (c: Cluster): unknown[] =>
    c
      .node('controller')
      .marks.flatMap(({ name, detail }) => (name === 'effect' ? [(detail as { value: string }).value] : []));

  it('a consumer that restarts detects the truncation from the committed epochs', () => {
    const c = replaced();
    c.crash('a').do('a', (node) => node.restart());
    fire(c.deliverAll(), 'a', 'work');
    expect([consumed(c), c.node('a').marked('detected-truncation')]).toEqual([['old', 'new'], 1]);
  });

  it('a consumer detects the truncation before there are new records', () => {
    const c = fire(fire(send(cluster({ uncleanElection: true }), 'old'), 'a', 'poll'), 'a', 'work');
    c.crash('n1').node('n1').durable.logs = {};
    c.do('n1', (node) => node.restart());
    expect(fire(c.deliverAll(), 'a', 'poll').node('a').marked('detected-truncation')).toBe(1);
  });

  it('a late response for the same offset of the old log is ignored', () => {
    const c = replaced();
    for (let i = 0; i < 2; i++) c.do('a', (node) => node.fire('poll'));
    const { consumer } = c.deliverAll().node('a').volatile;
    expect([consumer.task?.record.value, consumer.assigned.get(0)!.records]).toEqual(['new', []]);
    c.do('a', (node) => node.fire('work'));
    c.drop({ type: 'Commit' });
    c.do('a', (node) =>
      node.deliver('controller', { type: 'Committed', generation: 1, partition: 0, offset: 1, epoch: 1 }),
    );
    expect(consumed(fire(c, 'a', 'poll'))).toEqual(['old', 'new']);
  });
});
