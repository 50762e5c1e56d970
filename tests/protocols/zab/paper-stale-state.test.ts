import { describe, expect, it } from 'vitest';
import { ms, nodeId, type Message } from '../../../engine/index.js';
import { zab, type Zab } from '../../../protocols/zab/protocol.js';
import {
  established,
  follower,
  historyOf,
  notification,
  promised,
  prospective,
  settle,
  syncNode,
  txn,
  vote,
  write,
  z,
  zxidsOf,
  type ZabScripted,
} from './cluster.js';

// Pending disk syncs, state and messages from an earlier election must have no effect on a later election.

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

function loseLeader(node: ZabScripted): ZabScripted {
  return node.step((api) => zab.onConnection!.reset!(api, node.volatile.leader!));
}

/** Makes the node and `voters` elect either n2 or the node itself. */
function elect(node: ZabScripted, leader: 'n2' | 'itself', voters = ['n2']): ZabScripted {
  const choice = leader === 'itself' ? node.volatile.vote! : vote(leader, 9, z(9, 0));
  for (const voter of voters) node.deliver(voter, notification(choice, node.volatile.logicalclock));
  node.fire('finalize').takeSent();
  return node;
}

/** Makes the leader time out on its followers and start another election. */
function giveUp(node: ZabScripted): ZabScripted {
  node.now += ms(1_000);
  return node.fire('tick');
}

function offerEpoch(node: ZabScripted, leader: string, epoch: number): ZabScripted {
  return node.deliver(leader, { type: 'NEWEPOCH', epoch, session: node.volatile.session });
}

function ackEpoch(node: ZabScripted, from: string): ZabScripted {
  return node.deliver(from, { type: 'ACK-E', currentEpoch: 0, lastZxid: z(0, 0), history: historyOf(), promise: true });
}

function connect(node: ZabScripted, ...followers: string[]): ZabScripted {
  for (const from of followers) node.deliver(from, { type: 'CEPOCH', acceptedEpoch: 0, session: 2 });
  return syncNode(node);
}

describe('a sync that completes after the leader is lost', () => {
  it('does not send the promise for n3 to n2, which may have chosen the same epoch', () => {
    const node = elect(loseLeader(offerEpoch(follower(), 'n3', 5)), 'n2');
    syncNode(offerEpoch(node, 'n2', 5));
    expect(node.sentOfType('ACK-E')).toMatchObject([{ to: 'n2', message: { promise: false } }]);
  });

  it('does not change the current epoch, with which the node has already voted', () => {
    const node = promised(5).deliver('n3', { type: 'NEWLEADER', epoch: 5, history: historyOf(txn(4, 1)) });
    syncNode(loseLeader(node));
    expect([node.durable.currentEpoch, node.volatile.vote?.peerEpoch]).toEqual([0, 0]);
  });
});

describe('a follower that has lost its leader', () => {
  it('serves no local read, and does not redirect clients to the old leader', () => {
    const node = loseLeader(established({ reads: 'local' }).node('n1'));
    expect(node.answerTo(node.request('read', { key: 'x' }))).toMatchObject({ kind: 'redirect', value: null });
  });

  it('acknowledges no proposal of the next leader before its ACK-LD', () => {
    const node = elect(loseLeader(established().node('n1')), 'n2');
    syncNode(offerEpoch(node, 'n2', 2)).takeSent();
    node.deliver('n2', { type: 'NEWLEADER', epoch: 2, history: historyOf() });
    syncNode(node.deliver('n2', { type: 'PROPOSE', txn: txn(2, 1) }));
    expect(node.takeSent()).toEqual([{ to: 'n2', message: { type: 'ACK-LD', epoch: 2, zxid: z(2, 1) } }]);
  });

  it.each<Message<Zab>>([
    { type: 'DIFF', txns: [txn(1, 3)] },
    { type: 'TRUNC', zxid: z(1, 1) },
    { type: 'NEWLEADER', epoch: 5, history: historyOf() },
    { type: 'COMMIT-LD', zxid: z(1, 2) },
  ])('ignores a late $type from the old leader while synchronizing with a new one', (message) => {
    const node = promised(5, { durable: { history: historyOf(txn(1, 1), txn(1, 2)) } });
    syncNode(offerEpoch(elect(loseLeader(node), 'n2'), 'n2', 5));
    const before = node.view();
    expect(node.deliver('n3', message).view()).toEqual(before);
  });

  it('does not deliver a transaction again when the next leader sends its history', () => {
    const c = established({ marksDeliveries: true });
    write(c, 1);
    const node = elect(loseLeader(settle(c).node('n1')), 'n2');
    syncNode(offerEpoch(node, 'n2', 2)).deliver('n2', { type: 'NEWLEADER', epoch: 2, history: node.durable.history });
    syncNode(node).deliver('n2', { type: 'COMMIT-LD', zxid: z(1, 1) });
    expect([node.volatile.phase, node.marked('delivered')]).toEqual(['broadcast', 1]);
  });

  it('accepts an epoch only from its new leader', () => {
    const node = elect(loseLeader(follower()), 'n2');
    expect(offerEpoch(node, 'n3', 5).durable.acceptedEpoch).toBe(0);
    expect(offerEpoch(node, 'n2', 5).durable.acceptedEpoch).toBe(5);
  });

  it('does not append a transaction that its history already ends with', () => {
    const node = promised(5).deliver('n3', { type: 'NEWLEADER', epoch: 5, history: historyOf(txn(5, 1)) });
    node.deliver('n3', { type: 'PROPOSE', txn: txn(5, 1) });
    expect(zxidsOf(node.durable.history)).toEqual(['5.1']);
  });
});

describe('a leader that is elected again', () => {
  it('chooses its epoch only after a new CEPOCH from a quorum', () => {
    const node = elect(giveUp(established().node('n3')), 'itself');
    expect(node.volatile).toMatchObject({ state: 'leading', epoch: 0 });
    expect(connect(node, 'n2').volatile.epoch).toBe(2);
  });

  it('does not count the promises for its earlier epoch', () => {
    const node = connect(prospective({ members: FIVE }, ['n2', 'n3']), 'n2', 'n3');
    giveUp(ackEpoch(node, 'n2'));
    connect(elect(node, 'itself', ['n4', 'n5']), 'n4', 'n5');
    expect(ackEpoch(node, 'n4').volatile).toMatchObject({ epoch: 2, phase: 'discovery' });
    expect(ackEpoch(node, 'n5').volatile.phase).toBe('synchronization');
  });

  it('does not count an ACK of 1.1 for 2.1', () => {
    const node = connect(elect(giveUp(established().node('n3')), 'itself'), 'n2');
    syncNode(ackEpoch(node, 'n2')).deliver('n2', { type: 'ACK-LD', epoch: 2, zxid: z(0, 0) });
    const ref = node.request('write', { key: 'x', value: 1 });
    syncNode(node).deliver('n2', { type: 'ACK', zxid: z(1, 1) });
    expect(node.answerTo(ref)).toBeUndefined();
    node.deliver('n2', { type: 'ACK', zxid: z(2, 1) });
    expect(node.answerTo(ref)?.kind).toBe('reply');
  });
});

describe('a prospective leader', () => {
  it('does not count an ACK-LD from a follower whose connection was reset', () => {
    const node = syncNode(ackEpoch(connect(prospective(), 'n2'), 'n2'));
    node.step((api) => zab.onConnection!.reset!(api, nodeId('n2')));
    node.deliver('n2', { type: 'ACK-LD', epoch: 1, zxid: z(0, 0) });
    expect(node.volatile.phase).toBe('synchronization');
  });

  it('sends NEWLEADER once per connection', () => {
    const node = ackEpoch(ackEpoch(connect(prospective(), 'n2'), 'n2'), 'n2');
    expect(node.sentOfType('NEWLEADER')).toHaveLength(1);
  });
});
