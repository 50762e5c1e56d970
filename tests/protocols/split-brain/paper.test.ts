import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { splitBrain, type SplitBrain } from '../../../protocols/split-brain/protocol.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// Message-by-message tests of a three-node cluster with shared storage.

type Cluster = ScriptedCluster<SplitBrain>;

function cluster(options: Partial<SplitBrain['options']> = {}, bugs: Script<SplitBrain>['bugs'] = []): Cluster {
  return new ScriptedCluster(splitBrain, ['n1', 'n2', 'n3', 'storage'], { options, bugs });
}

const inFlight = (c: Cluster): string[] => c.pending.map(({ from, to, message }) => `${from}>${to} ${message.type}`);
const role = (c: Cluster, id: string): string => c.node(id).volatile.role;
const storage = (c: Cluster) => c.node('storage').durable.storage;
const add = (c: Cluster, id: string): string => c.do(id, (node) => node.request('add', {}));

/** Makes `id` the leader, lets it read the storage, and drops all other pending messages. */
function leading(c: Cluster, id: string): void {
  c.do(id, (node) => node.fire('election'));
  const voter = id === 'n2' ? 'n3' : 'n2';
  if (c.node(id).options.quorum) {
    c.deliver({ type: 'RequestVote', from: id, to: voter }).deliver({ type: 'Vote', from: voter });
  }
  c.deliver({ type: 'Mount', from: id }).deliver({ type: 'Mounted', to: id });
  c.pending = [];
}

describe('without a quorum', () => {
  it('a node that times out becomes leader of the next epoch', () => {
    const c = cluster({ quorum: false });
    c.do('n2', (node) => node.fire('election'));
    expect(role(c, 'n2')).toBe('leader');
    expect(inFlight(c)).toEqual(['n2>storage Mount', 'n2>n1 Heartbeat', 'n2>n3 Heartbeat']);
  });

  it('when two leaders of one epoch meet, the one with the lower name wins', () => {
    const c = cluster({ quorum: false });
    leading(c, 'n1');
    leading(c, 'n2');
    c.do('n1', (node) => node.deliver('n2', { type: 'Heartbeat', epoch: 1, sentAt: 0 }));
    c.do('n2', (node) => node.deliver('n1', { type: 'Heartbeat', epoch: 1, sentAt: 0 }));
    expect([role(c, 'n1'), role(c, 'n2')]).toEqual(['leader', 'follower']);
  });
});

describe('with a quorum', () => {
  it('a node that times out requests votes, and becomes leader with a majority', () => {
    const c = cluster();
    c.do('n1', (node) => node.fire('election'));
    expect(role(c, 'n1')).toBe('candidate');
    c.deliver({ type: 'RequestVote', to: 'n2' }).deliver({ type: 'Vote' });
    expect(role(c, 'n1')).toBe('leader');
  });

  it('a node votes once per epoch, even across a restart', () => {
    const c = cluster();
    c.do('n1', (node) => node.fire('election'));
    c.do('n3', (node) => node.fire('election'));
    c.deliver({ type: 'RequestVote', from: 'n1', to: 'n2' });
    c.crash('n2').do('n2', (node) => node.restart());
    c.deliver({ type: 'RequestVote', from: 'n3', to: 'n2' });
    const votes = c.pending.filter(({ message }) => message.type === 'Vote').map(({ to, message }) => [to, message]);
    expect(votes).toEqual([
      ['n1', { type: 'Vote', epoch: 1, granted: true }],
      ['n3', { type: 'Vote', epoch: 1, granted: false }],
    ]);
  });

  it('a node does not vote again after a torn write rolls back its epoch', () => {
    const c = cluster();
    c.do('n2', (node) => node.deliver('n1', { type: 'RequestVote', epoch: 5 }));
    c.do('n2', (node) => node.deliver('n1', { type: 'RequestVote', epoch: 6 }));
    c.crash('n2').node('n2').durable.epoch = 5;
    c.do('n2', (node) => node.restart());
    c.pending = [];
    c.do('n2', (node) => node.deliver('n3', { type: 'RequestVote', epoch: 5 }));
    expect(c.pending.map(({ message }) => message)).toEqual([{ type: 'Vote', epoch: 5, granted: false }]);
  });

  it('a delayed heartbeat reply counts from when the heartbeat was sent', () => {
    const c = cluster({ stepDownMs: 200 });
    leading(c, 'n1');
    c.now = ms(50);
    c.do('n1', (node) => node.fire('heartbeat'));
    c.deliver({ type: 'Heartbeat', to: 'n2' });
    c.now = ms(260);
    c.deliver({ type: 'HeartbeatOk' }).do('n1', (node) => node.fire('heartbeat'));
    expect(role(c, 'n1')).toBe('follower');
  });

  it('a leader steps down if it does not hear from a majority', () => {
    const c = cluster({ stepDownMs: 200 });
    leading(c, 'n1');
    c.now = ms(200);
    c.do('n1', (node) => node.fire('heartbeat'));
    expect(role(c, 'n1')).toBe('leader');
    c.pending = [];
    c.now = ms(201);
    c.do('n1', (node) => node.fire('heartbeat'));
    expect(role(c, 'n1')).toBe('follower');
    expect(c.node('n1').marked('lost-quorum')).toBe(1);
  });

  it('a leader continues if one of two peers replies', () => {
    const c = cluster({ stepDownMs: 200 });
    leading(c, 'n1');
    c.now = ms(150);
    c.do('n1', (node) => node.fire('heartbeat'));
    c.deliver({ type: 'Heartbeat', to: 'n2' }).deliver({ type: 'HeartbeatOk' });
    c.now = ms(300);
    c.do('n1', (node) => node.fire('heartbeat'));
    expect(role(c, 'n1')).toBe('leader');
  });
});

describe('the storage', () => {
  it('accepts every write without fencing, so the second leader overwrites the first', () => {
    const c = cluster({ fencing: false });
    leading(c, 'n1');
    leading(c, 'n2');
    add(c, 'n1');
    add(c, 'n2');
    c.deliver({ type: 'Write' }).deliver({ type: 'Write' });
    expect(storage(c)).toMatchObject({ value: 1, writes: 2 });
    expect(c.violations).toEqual([
      'no write is lost: lost update: storage accepted 2 increments, but the counter is 1 after the write from n2',
    ]);
  });

  it('rejects a leader once its successor has read, with fencing', () => {
    const c = cluster();
    leading(c, 'n1');
    leading(c, 'n2');
    const ref = add(c, 'n1');
    c.deliver({ type: 'Write', from: 'n1' }).deliver({ type: 'Fenced' });
    expect(storage(c)).toMatchObject({ value: 0, writes: 0, highest: 2 });
    expect(c.node('n1').answerTo(ref)).toMatchObject({ kind: 'fail' });
    expect(role(c, 'n1')).toBe('follower');
  });

  it('rejects reads from an old leader too', () => {
    const c = cluster();
    leading(c, 'n2');
    leading(c, 'n3');
    c.do('storage', (node) => node.deliver('n2', { type: 'Mount', epoch: 1 }));
    expect(inFlight(c)).toEqual(['storage>n2 Fenced']);
  });
});

describe('a leader', () => {
  it('reads once and then pipelines writes from memory', () => {
    const c = cluster();
    leading(c, 'n1');
    const refs = [add(c, 'n1'), add(c, 'n1')];
    for (const type of ['Write', 'Write', 'Written', 'Written'] as const) c.deliver({ type });
    expect(refs.map((ref) => c.node('n1').answerTo(ref)?.value)).toEqual([1, 2]);
  });

  it('reads again after its connection to the storage breaks, because writes may be lost', () => {
    const c = cluster();
    leading(c, 'n1');
    const { reset, open } = splitBrain.onConnection!;
    c.do('n1', (node) => node.step((inside) => reset!(inside, 'storage' as never)));
    expect(c.node('n1').answerTo(add(c, 'n1'))).toMatchObject({ kind: 'fail', value: 'no leader' });
    c.do('n1', (node) => node.step((inside) => open!(inside, 'storage' as never)));
    expect(inFlight(c)).toEqual(['n1>storage Mount']);
  });
});
