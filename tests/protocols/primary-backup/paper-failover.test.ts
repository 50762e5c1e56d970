import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import {
  primaryBackup,
  promisesLinearizability,
  type PrimaryBackup,
  type PrimaryBackupOptions,
} from '../../../protocols/primary-backup/protocol.js';
import { ScriptedCluster, ScriptedNode } from '../scripted-cluster.js';

// Failover tests. The failure detector follows Budhiraja, Marzullo, Schneider, Toueg, The Primary-Backup Approach,
// 1993. Configuration changes follow Lin, Yang, Zhang, Zhou, PacificA, 2008.

type Cluster = ScriptedCluster<PrimaryBackup>;

const WITNESSED = ['n1', 'n2', 'n3', 'w1', 'w2'];
const witnesses = ['w1', 'w2'];

function cluster(options: Partial<PrimaryBackupOptions> = {}, members = WITNESSED): Cluster {
  const own = members.filter((member) => member.startsWith('w'));
  return new ScriptedCluster(primaryBackup, members, { options: { witnesses: own, ...options } }).deliverAll();
}

function write(c: Cluster, value: number, at = 'n1'): string {
  return c.do(at, (node) => node.request('write', { key: 'x', value }));
}

/** Fires a node's election timer after `afterMs`, and leaves the resulting messages pending. */
function suspect(c: Cluster, id: string, afterMs = 400): void {
  c.now += afterMs * 1_000;
  c.do(id, (node) => node.fire('election'));
}

function inFlight(c: Cluster, type: string): string[] {
  return c.pending.filter(({ message }) => message.type === type).map(({ from, to }) => `${from}>${to}`);
}

/** Delivers messages among these nodes, and drops messages to or from other nodes. */
function among(c: Cluster, ids: readonly string[]): void {
  for (let at = c.pending[0]; at !== undefined; at = c.pending[0]) {
    const fits = { from: at.from, to: at.to, type: at.message.type };
    if (ids.includes(at.from) && ids.includes(at.to)) c.deliver(fits);
    else c.drop(fits);
  }
}

const role = (c: Cluster, id: string): string => c.node(id).volatile.role;
const epochs = (c: Cluster): number[] => WITNESSED.map((id) => c.node(id).durable.vote.epoch);

describe('the failure detector', () => {
  const pair: Partial<PrimaryBackupOptions> = { fencing: 'none', electionTimeoutMsMin: 80, electionTimeoutMsMax: 80 };

  it('treats silence as a crash, so the backup becomes primary and serves clients alone', () => {
    const c = cluster(pair, ['n1', 'n2']).crash('n1');
    suspect(c, 'n2', 80);
    expect(role(c, 'n2')).toBe('primary');
    const ref = write(c, 7, 'n2');
    c.deliverAll();
    expect(c.node('n2').answerTo(ref)?.kind).toBe('reply');
  });

  it('is reset by any message from the primary', () => {
    const c = cluster(pair, ['n1', 'n2']);
    c.now = 50_000;
    write(c, 7);
    c.deliverAll();
    c.now = 80_000;
    c.do('n2', (node) => node.fire('election'));
    expect(role(c, 'n2')).toBe('backup');
    expect(c.node('n2').timers.get('election')?.after).toBe(50_000);
  });

  it('makes the primary drop a silent backup', () => {
    const c = cluster(pair, ['n1', 'n2']).crash('n2');
    const ref = write(c, 7);
    c.deliverAll();
    expect(c.node('n1').answerTo(ref)).toBeUndefined();
    c.now = 100_000;
    c.do('n1', (node) => node.fire('heartbeat'));
    expect(c.node('n1').answerTo(ref)?.kind).toBe('reply');
    expect(c.node('n1').volatile.recorded).toEqual(['n1']);
  });

  it('mistakes a slow primary for a dead one, which leaves two primaries that ignore each other', () => {
    const c = cluster(pair, ['n1', 'n2']);
    suspect(c, 'n2', 80);
    c.deliverAll();
    for (const id of ['n1', 'n2']) c.do(id, (node) => node.fire('heartbeat'));
    c.deliverAll();
    expect([role(c, 'n1'), role(c, 'n2')]).toEqual(['primary', 'primary']);
  });
});

describe('fencing', () => {
  const heartbeat = (epoch: number) => ({ type: 'Heartbeat', epoch, seq: 0, round: 0 }) as const;

  it('a node that has seen a higher epoch rejects lower ones and notifies the sender', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n3' }).start().deliver('n2', heartbeat(4));
    node.takeSent();
    node.deliver('n1', heartbeat(3));
    expect(node.takeSent()).toEqual([{ to: 'n1', message: { type: 'Refuse', epoch: 4 } }]);
  });

  it('a primary steps down for a higher epoch, redirecting reads and leaving writes unanswered', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n1' }).start();
    const written = node.request('write', { key: 'x', value: 7 });
    const asked = node.request('read', { key: 'x' });
    node.deliver('n2', { type: 'Refuse', epoch: 2 });
    expect(node.volatile.role).toBe('backup');
    expect(node.answerTo(written)).toBeUndefined();
    expect(node.answerTo(asked)).toMatchObject({ kind: 'redirect' });
    expect(node.hasTimer('heartbeat')).toBe(false);
  });

  it('without witnesses, a new primary picks its own epoch', () => {
    const c = cluster({ fencing: 'epochs' }, ['n1', 'n2']);
    suspect(c, 'n2');
    expect(c.node('n2').durable.vote).toEqual({ epoch: 2, votedFor: 'n2' });
    c.deliverAll();
    expect([role(c, 'n1'), role(c, 'n2')]).toEqual(['backup', 'primary']);
  });
});

describe('votes', () => {
  const claim = (epoch: number) => ({ type: 'Claim', epoch, position: { epoch: 1, seq: 0 } }) as const;
  const witness = (): ScriptedNode<PrimaryBackup> =>
    new ScriptedNode(primaryBackup, { id: 'w1', members: WITNESSED, options: { witnesses } }).start();
  const granted = (node: ScriptedNode<PrimaryBackup>): string[] =>
    node.sentOfType('Grant').map(({ to, message }) => `${message.epoch} to ${to}`);

  it('an epoch is granted to only one node, even across a restart', () => {
    const node = witness().deliver('n2', claim(2)).deliver('n3', claim(2)).crash().restart();
    node.deliver('n3', claim(2)).deliver('n2', claim(2)).deliver('n3', claim(3));
    expect(granted(node)).toEqual(['2 to n2', '2 to n2', '3 to n3']);
  });

  it('include the last recorded configuration', () => {
    const configuration = { epoch: 1, version: 3, inSync: ['n1', 'n3'].map(nodeId) };
    const node = witness().deliver('n1', { type: 'Record', configuration });
    node.deliver('n1', { type: 'Record', configuration: { epoch: 1, version: 2, inSync: [nodeId('n1')] } });
    node.deliver('n2', claim(2));
    expect(node.sentOfType('Grant')[0]?.message.configuration).toEqual(configuration);
  });

  it('a node that still hears from a primary does not vote', () => {
    const node = witness().deliver('n1', { type: 'Heartbeat', epoch: 1, seq: 0, round: 0 });
    node.now = 100_000;
    expect(granted(node.deliver('n2', claim(2)))).toEqual([]);
    node.now = 200_000;
    expect(granted(node.deliver('n2', claim(2)))).toEqual(['2 to n2']);
  });

  it('outside synchronous mode, a node does not vote for a less up-to-date candidate', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n3', options: { mode: 'semi-synchronous' } }).start();
    node.durable.replica.seq = 4;
    node.deliver('n2', { type: 'Claim', epoch: 2, position: { epoch: 1, seq: 3 } });
    expect(granted(node)).toEqual([]);
    node.deliver('n2', { type: 'Claim', epoch: 3, position: { epoch: 1, seq: 4 } });
    expect(granted(node)).toEqual(['3 to n2']);
  });
});

describe('taking over with witnesses', () => {
  it('needs two round trips: a majority of votes, then a configuration recorded by a majority', () => {
    const c = cluster().crash('n1');
    suspect(c, 'n2');
    expect(inFlight(c, 'Claim')).toEqual(['n2>n1', 'n2>n3', 'n2>w1', 'n2>w2']);
    c.deliver({ type: 'Claim', to: 'w1' }).deliver({ type: 'Claim', to: 'w2' });
    c.deliver({ type: 'Grant' });
    expect(inFlight(c, 'Record')).toEqual([]);
    c.deliver({ type: 'Grant' });
    expect(inFlight(c, 'Record')).toEqual(['n2>n1', 'n2>n3', 'n2>w1', 'n2>w2']);
    expect(role(c, 'n2')).toBe('candidate');
    c.deliver({ type: 'Record', to: 'w1' }).deliver({ type: 'Record', to: 'w2' });
    c.deliver({ type: 'Recorded' }).deliver({ type: 'Recorded' });
    expect(role(c, 'n2')).toBe('primary');
    expect(c.node('n2').volatile.recorded).toEqual(['n2']);
  });

  it('the other nodes copy the state and are then in sync', () => {
    const c = cluster();
    write(c, 7);
    c.deliverAll().crash('n1');
    suspect(c, 'n2');
    c.deliverAll();
    expect(c.node('n2').volatile.recorded).toEqual(['n2', 'n3']);
    expect(c.node('n3').durable.replica).toMatchObject({ epoch: 2, seq: 1 });
    expect(epochs(c).slice(1)).toEqual([2, 2, 2, 2]);
    expect(c.violations).toEqual([]);
  });

  it('an out-of-sync node does not take over, and skips timeouts before standing for election again', () => {
    const c = cluster();
    c.now = 400_000;
    c.do('n1', (node) => node.fire('heartbeat'));
    among(c, ['n1', 'n2', 'w1', 'w2']);
    c.do('n1', (node) => node.fire('heartbeat'));
    among(c, ['n1', 'n2', 'w1', 'w2']);
    expect(c.node('w1').durable.configuration?.inSync).toEqual(['n1', 'n2']);
    c.crash('n1');
    suspect(c, 'n3');
    c.deliverAll();
    expect(role(c, 'n3')).toBe('backup');
    expect(c.node('n3').marked('not-in-sync')).toBe(1);
    suspect(c, 'n3');
    expect(inFlight(c, 'Claim')).toEqual([]);
  });

  it('an old primary cannot drop the new one, acknowledge writes or serve reads', () => {
    const c = cluster();
    suspect(c, 'n2');
    among(c, ['n2', 'n3', 'w1', 'w2']);
    expect(role(c, 'n2')).toBe('primary');
    const written = write(c, 7);
    const asked = c.do('n1', (node) => node.request('read', { key: 'x' }));
    among(c, ['n1']);
    c.do('n1', (node) => node.fire('heartbeat'));
    among(c, ['n1']);
    c.do('n1', (node) => node.fire('heartbeat'));
    expect([written, asked].map((ref) => c.node('n1').answerTo(ref))).toEqual([undefined, undefined]);
    c.deliverAll();
    expect(role(c, 'n1')).toBe('backup');
    expect(c.violations).toEqual([]);
  });
});

describe('the in-sync set', () => {
  it('writes wait for a silent backup until a majority has recorded its removal', () => {
    const c = cluster().crash('n3');
    const ref = write(c, 7);
    c.deliverAll();
    c.now = 400_000;
    for (let i = 0; i < 2; i++) {
      c.do('n1', (node) => node.fire('heartbeat'));
      if (i === 0) among(c, ['n1', 'n2']);
    }
    expect(inFlight(c, 'Record')).toContain('n1>w1');
    expect(c.node('n1').answerTo(ref)).toBeUndefined();
    c.deliverAll();
    expect(c.node('n1').answerTo(ref)?.kind).toBe('reply');
    expect(c.node('n1').volatile.recorded).toEqual(['n1', 'n2']);
  });

  it('writes wait for a rejoining backup even before it is recorded', () => {
    const c = cluster();
    c.now = 400_000;
    for (let i = 0; i < 2; i++) {
      c.do('n1', (node) => node.fire('heartbeat'));
      among(c, ['n1', 'n2', 'w1', 'w2']);
    }
    expect(c.node('n1').volatile.recorded).toEqual(['n1', 'n2']);
    c.do('n1', (node) => node.fire('heartbeat'));
    c.deliver({ type: 'Heartbeat', to: 'n3' }).deliver({ type: 'Acknowledge', from: 'n3' });
    const ref = write(c, 7);
    for (let i = 0; i < 4; i++) if (inFlight(c, 'Record').length > 0) c.drop({ type: 'Record' });
    c.drop({ type: 'Copy', to: 'n3' });
    among(c, ['n1', 'n2']);
    expect(c.node('n1').answerTo(ref)).toBeUndefined();
  });
});

describe('manual failover', () => {
  const options: Partial<PrimaryBackupOptions> = { failover: 'manual', fencing: 'epochs' };
  const members = ['n1', 'n2'];

  it('no node takes over automatically', () => {
    expect(new ScriptedNode(primaryBackup, { id: 'n2', members, options }).start().timers.size).toBe(0);
  });

  it('the operator can promote a node', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n2', members, options: { ...options, primary: 'n2' } });
    node.start('upgrade');
    expect(node.volatile.role).toBe('primary');
    expect(node.durable.vote.epoch).toBe(2);
  });

  it('a promoted node that has heard from a primary does not replace it automatically', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n2', options: { failover: 'manual', primary: 'n2' } });
    node.start('upgrade').deliver('n1', { type: 'Heartbeat', epoch: 3, seq: 0, round: 0 });
    node.now = ms(10_000);
    node.takeSent();
    node.fire('election');
    expect([node.sent, node.timers.size]).toEqual([[], 0]);
  });

  it('a restarted primary uses higher round numbers than before', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n1', members, options }).start();
    const asked = (): number => {
      node.request('read', { key: 'x' });
      return Math.max(...node.sentOfType('Heartbeat').map(({ message }) => message.round));
    };
    const before = asked();
    node.crash().restart().takeSent();
    node.request('read', { key: 'x' });
    node.deliver('n2', { type: 'Acknowledge', epoch: 1, seq: 0, round: before });
    expect(node.answers).toEqual([]);
    expect(asked()).toBeGreaterThan(before);
  });

  it('a restarted primary resumes unless it knows of another primary', () => {
    const node = new ScriptedNode(primaryBackup, { id: 'n1', members, options }).start().crash().restart();
    expect(node.volatile.role).toBe('primary');
    node.deliver('n2', { type: 'Heartbeat', epoch: 2, seq: 0, round: 0 }).crash().restart();
    expect(node.volatile.role).toBe('backup');
  });
});

it('each configuration has the documented guarantees', () => {
  const { options } = primaryBackup;
  const promised = (changes: Partial<PrimaryBackupOptions>, nodes = 3): boolean =>
    promisesLinearizability({ ...options, ...changes }, nodes);
  expect(promised({})).toBe(true);
  expect(promised({ fencing: 'epochs' })).toBe(false);
  expect(promised({ fencing: 'none' })).toBe(false);
  expect(promised({ mode: 'asynchronous' })).toBe(false);
  expect(promised({ readMode: 'local' })).toBe(false);
  expect(promised({ mode: 'semi-synchronous', acknowledgements: 1 })).toBe(true);
  expect(promised({ mode: 'semi-synchronous', acknowledgements: 1 }, 5)).toBe(false);
  expect(promised({ mode: 'semi-synchronous', acknowledgements: 2 }, 5)).toBe(true);
});
