import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { Entry, LogPart } from '../../../protocols/viewstamped-replication/shape.js';
import { entry, FIVE, log, replica, THREE, type Scripted } from './cluster.js';

// State and messages from an earlier view, epoch or incarnation must have no effect on a later one.

function reconfiguration(opNumber: number, group: readonly string[]): Entry {
  return { opNumber, command: { op: 'reconfigure', configuration: group.map(nodeId) }, session: null, ref: 'r' };
}

/** A checkpoint at this op-number, and the entries after it. */
function logFrom(after: number, ...entries: Entry[]): LogPart {
  return { after, entries, checkpoint: { opNumber: after, machine: { data: new Map(), sessions: new Map() } } };
}

function prepare(node: Scripted, m: Entry, { e = 0, v = 0, k = 0 } = {}): Scripted {
  return node.deliver(FIVE[v]!, { type: 'Prepare', e, v, m, n: m.opNumber, k });
}

/** STARTEPOCH for the reconfiguration at op-number n, which was committed in view v. */
function startEpoch(node: Scripted, group: readonly string[], { e = 1, v = 0, n = 1 } = {}): Scripted {
  const groups = { oldConfiguration: node.volatile.configuration, newConfiguration: group.map(nodeId) };
  return node.deliver('n2', { type: 'StartEpoch', e, v, n, ...groups });
}

/** NEWSTATE with the whole log of epoch 0, which has only the reconfiguration. */
function sendOldEpoch(node: Scripted, group: readonly string[]): Scripted {
  return node.deliver('n2', { type: 'NewState', e: 1, v: 0, log: logFrom(0, reconfiguration(1, group)), n: 1, k: 1 });
}

function recovering(id: string): Scripted {
  return replica(id, { crashVectors: false }).crash().restart();
}

/**
 * Delivers a RECOVERYRESPONSE for view 0. For the primary's response, pass its log. The response reports
 * that the primary had this whole log at the start of the view.
 */
function respond(node: Scripted, from: string, entries?: Entry[]): Scripted {
  const { epochNumber: e, nonce: x, epochStart: k } = node.volatile;
  const state = entries ? { log: logFrom(0, ...entries), n: entries.length, k, viewStart: entries.length } : null;
  return node.deliver(from, { type: 'RecoveryResponse', e, x, v: 0, state, crashVector: new Map() });
}

describe('recovery', () => {
  it('ignores crash vectors sent to an earlier incarnation', () => {
    const n3 = replica('n3').crash().restart();
    const earlier = n3.volatile.nonce;
    n3.now += ms(10);
    n3.crash().restart();
    const reply = (x: string, count: number) => {
      const crashVector = new Map([[n3.id, count]]);
      for (const from of ['n1', 'n2']) n3.deliver(from, { type: 'CrashVectorReply', e: 0, x, crashVector });
    };
    reply(earlier, 0);
    expect(n3.sentOfType('Recovery')).toEqual([]);
    reply(n3.volatile.nonce, 1);
    expect(n3.volatile.crashVector.get(n3.id)).toBe(2);
  });

  it('does not count a response from the previous epoch', () => {
    const n3 = startEpoch(respond(recovering('n3'), 'n1', []), THREE);
    expect(respond(n3, 'n2').volatile.status).toBe('recovering');
    expect(respond(n3, 'n1', [reconfiguration(1, THREE)]).volatile.status).toBe('normal');
  });

  it('is repeated in the next epoch if other requests precede the reconfiguration', () => {
    const n3 = respond(respond(recovering('n3'), 'n2'), 'n1', [entry(1, 1), reconfiguration(2, THREE)]);
    n3.deliver('n1', { type: 'Commit', e: 0, v: 0, k: 2, sentAt: 0 });
    expect(n3.volatile).toMatchObject({ epochNumber: 1, status: 'recovering' });
  });

  it('is repeated in the next epoch if the log also has the reconfiguration that started this one', () => {
    const n3 = startEpoch(recovering('n3'), THREE);
    respond(respond(n3, 'n2'), 'n1', [reconfiguration(1, THREE), reconfiguration(2, THREE)]);
    n3.deliver('n1', { type: 'Commit', e: 1, v: 0, k: 2, sentAt: 0 });
    expect(n3.volatile).toMatchObject({ epochNumber: 2, status: 'recovering' });
  });

  it('is complete once a later view has replaced the reconfiguration', () => {
    const n3 = respond(respond(recovering('n3'), 'n2'), 'n1', [reconfiguration(1, THREE)]);
    expect(viewstampedReplication.recovered!(n3.view())).toBe(false);
    n3.deliver('n2', { type: 'StartView', e: 0, v: 1, log: logFrom(0, entry(1, 1)), n: 1, k: 1 });
    expect(viewstampedReplication.recovered!(n3.view())).toBe(true);
  });
});

describe('a new epoch', () => {
  it('its primary does not count a PREPAREOK from the previous epoch', () => {
    const n1 = replica('n1', {}, [], FIVE);
    for (const value of [1, 2]) n1.request('write', { key: 'x', value });
    n1.deliver('n2', { type: 'PrepareOk', e: 0, v: 0, n: 2 });
    sendOldEpoch(startEpoch(n1, THREE, { v: 2 }), THREE);
    const ref = n1.request('write', { key: 'x', value: 3 });
    expect(n1.answerTo(ref)).toBeUndefined();
    n1.deliver('n2', { type: 'PrepareOk', e: 1, v: 0, n: 2 });
    expect(n1.answerTo(ref)?.kind).toBe('reply');
  });

  it('a replaced replica does not count an EPOCHSTARTED from the previous epoch', () => {
    const n3 = prepare(replica('n3', { configuration: THREE }, [], FIVE), reconfiguration(1, THREE), { k: 1 });
    n3.deliver('n1', { type: 'EpochStarted', e: 1 });
    prepare(n3, reconfiguration(2, ['n1', 'n2', 'n4']), { e: 1, k: 2 });
    expect(n3.deliver('n2', { type: 'EpochStarted', e: 2 }).volatile.status).toBe('transitioning');
    expect(n3.deliver('n4', { type: 'EpochStarted', e: 2 }).volatile.status).toBe('shut-down');
  });

  it('a new replica waits for the old log, and then sends EPOCHSTARTED to the replaced replica', () => {
    const group = ['n2', 'n3', 'n4'];
    const n4 = startEpoch(replica('n4', { configuration: THREE }, [], FIVE), group);
    expect(n4.sentOfType('GetState')).toHaveLength(1);
    for (const from of ['n2', 'n3']) n4.deliver(from, { type: 'EpochStarted', e: 1 });
    expect(sendOldEpoch(n4, group).volatile.status).toBe('normal');
    expect(n4.sentOfType('EpochStarted').map(({ to }) => to)).toEqual(['n1']);
  });

  it('a replaced replica does not join the group when it gets the old log', () => {
    const group = ['n1', 'n2', 'n4'];
    const n3 = sendOldEpoch(startEpoch(replica('n3', { configuration: THREE }, [], FIVE), group), group);
    expect(n3.volatile).toMatchObject({ commitNumber: 1, status: 'transitioning' });
  });

  /** n3 has prepared a write at op-number 1, but view 1 has committed the reconfiguration there. */
  const withReplacedEntry = () => startEpoch(prepare(replica('n3'), entry(1, 1)), THREE, { v: 1 });

  it('a replica does not send its uncommitted entries as the log of the previous epoch', () => {
    const n3 = withReplacedEntry().deliver('n1', { type: 'GetState', e: 1, v: 0, n: 0 });
    expect(n3.sentOfType('NewState')).toEqual([]);
  });

  it('a replica does not execute its uncommitted entries when a further epoch starts', () => {
    const n3 = startEpoch(withReplacedEntry(), THREE, { e: 2, n: 2 });
    expect(n3.volatile).toMatchObject({ epochNumber: 2, commitNumber: 0 });
  });

  it('a replica that has missed a whole epoch does not execute its uncommitted entries', () => {
    const n3 = startEpoch(prepare(replica('n3'), entry(1, 1)), THREE, { e: 2, n: 2 });
    expect(n3.volatile).toMatchObject({ epochNumber: 2, commitNumber: 0 });
  });
});

describe('a new view', () => {
  it('DOVIEWCHANGE needs f STARTVIEWCHANGE messages for this view', () => {
    const n5 = replica('n5', {}, [], FIVE);
    const start = (from: string, v: number) => n5.deliver(from, { type: 'StartViewChange', e: 0, v });
    start('n1', 1);
    start('n2', 2);
    expect(start('n3', 1).sentOfType('DoViewChange')).toEqual([]);
    expect(start('n3', 2).sentOfType('DoViewChange')).toMatchObject([{ to: 'n3', message: { v: 2 } }]);
  });

  it('its primary serves local reads only with a lease from this view', () => {
    const n2 = replica('n2', { fastReads: true });
    const report = { vNormal: 0, n: 0, k: 0, log: logFrom(0), crashVector: new Map() };
    n2.deliver('n3', { type: 'DoViewChange', e: 0, v: 1, ...report });
    const readWithLeaseOf = (v: number) =>
      n2.answerTo(n2.deliver('n3', { type: 'LeaseGranted', e: 0, v, sentAt: 0 }).request('read', { key: 'x' }))?.kind;
    expect([readWithLeaseOf(0), readWithLeaseOf(1)]).toEqual([undefined, 'reply']);
  });

  it('a duplicated STARTVIEW does not remove the requests that were prepared since', () => {
    const startView = { type: 'StartView', e: 0, v: 1, log: logFrom(0), n: 0, k: 0 } as const;
    const n3 = prepare(replica('n3').deliver('n2', startView), entry(1, 1), { v: 1 });
    expect(log(n3.deliver('n2', startView))).toEqual([[1, 1]]);
  });

  it('a PREPARE that arrived out of order in the previous view is not appended', () => {
    const n3 = prepare(replica('n3'), entry(2, 2));
    n3.deliver('n2', { type: 'NewState', e: 0, v: 1, log: logFrom(0), n: 0, k: 0 });
    expect(log(prepare(n3, entry(1, 3), { v: 1 }))).toEqual([[1, 3]]);
  });

  it('a NEWSTATE that leaves a gap after the commit-number is ignored', () => {
    const n3 = prepare(replica('n3'), entry(1, 1));
    const part = { after: 1, entries: [entry(2, 2)], checkpoint: null };
    n3.deliver('n2', { type: 'NewState', e: 0, v: 1, log: part, n: 2, k: 0 });
    expect([n3.volatile.lastNormalView, log(n3)]).toEqual([0, [[1, 1]]]);
  });

  it('an older checkpoint does not undo executed requests', () => {
    const n3 = prepare(replica('n3'), entry(1, 1), { k: 1 });
    n3.deliver('n2', { type: 'StartView', e: 0, v: 1, log: logFrom(0, entry(1, 1)), n: 1, k: 0 });
    expect([n3.volatile.commitNumber, n3.volatile.machine.data.get('x')]).toEqual([1, 1]);
  });

  it('an installed checkpoint is reported in the next view change', () => {
    const installed = logFrom(2, entry(3, 3));
    const n1 = replica('n1').deliver('n2', { type: 'StartView', e: 0, v: 1, log: installed, n: 3, k: 2 });
    n1.deliver('n3', { type: 'StartViewChange', e: 0, v: 2 });
    expect(n1.sentOfType('DoViewChange').map(({ message }) => message.log)).toEqual([installed]);
  });
});
