import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { FIVE, cluster, put, get, put1, get1, held, values, sent, type Cluster } from './cluster.js';

// DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007.

describe('4.6, hinted handoff', () => {
  const unreachable = (c: Cluster, ids: readonly string[]) => {
    c.pending = c.pending.filter(({ from, to }) => !ids.includes(from) && !ids.includes(to));
  };

  it('the next healthy nodes act as fallbacks and store hints', () => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = put(c, 'n1', 'a');
    unreachable(c, ['n2', 'n3']);
    c.deliverAll();
    expect(c.node('n1').answerTo(ref)).toBeUndefined();
    c.do('n1', (node) => node.fire('replicas', ref));
    expect(sent(c, 'Replicate')).toEqual(['n1>n4', 'n1>n1']);
    c.deliverAll();
    expect(c.node('n1').answerTo(ref)?.kind).toBe('reply');
    // n4 stores a hint for n3, the first unresponsive replica, and n1 stores a hint for n2. Neither node puts the key
    // in its main store.
    expect([...c.node('n4').durable.hints.keys()]).toEqual(['n3']);
    expect([...c.node('n1').durable.hints.keys()]).toEqual(['n2']);
    expect([held(c, 'n1'), held(c, 'n4')]).toEqual([[], []]);
  });

  it('a duplicated acknowledgement does not hide a silent replica', () => {
    const c = cluster();
    const ref = put(c, 'n1', 'a');
    c.drop({ to: 'n3' }).deliverAll();
    c.do('n1', (node) => node.deliver('n2', { type: 'Replicated', ref }).fire('replicas', ref));
    expect([...c.node('n1').durable.hints.keys()]).toEqual(['n3']);
  });

  it.each<[string, (c: Cluster) => void]>([
    ['after suspectMs', (c) => void (c.now += ms(500))],
    ['once it sends a message', (c) => void c.node('n1').deliver('n3', { type: 'Replicated', ref: 'earlier' })],
  ])('a silent replica is contacted again %s', (_, clearSuspicion) => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = put(c, 'n1', 'a');
    c.drop({ to: 'n3' }).deliverAll();
    c.do('n1', (node) => node.fire('replicas', ref));
    get(c, 'n1');
    expect(sent(c, 'Fetch')).toEqual(['n1>n5', 'n1>n4', 'n1>n2']);
    clearSuspicion(c.deliverAll());
    get(c, 'n1');
    expect(sent(c, 'Fetch')).toEqual(['n1>n5', 'n1>n3', 'n1>n2']);
  });

  it('a handoff carries at most batchMax keys', () => {
    const n1 = cluster({ batchMax: 2 }).node('n1');
    for (const key of ['x', 'y', 'z']) n1.fire('replicas', n1.request('put', { key, value: 'a' }));
    const handoffs = n1.fire('handoff').sentOfType('Handoff');
    expect(handoffs.map(({ message }) => message.entries.length)).toEqual([2, 2, 2]);
  });

  it('a hint is deleted only after it is delivered and acknowledged', () => {
    const c = cluster({ sloppy: true }, FIVE);
    const ref = put(c, 'n1', 'a');
    unreachable(c, ['n2', 'n3']);
    c.deliverAll();
    c.do('n1', (node) => node.fire('replicas', ref));
    c.deliverAll();
    c.do('n4', (node) => node.fire('handoff'));
    expect(sent(c, 'Handoff')).toEqual(['n4>n3']);
    c.deliver({ type: 'Handoff' });
    expect(values(c, 'n3')).toEqual(['a']);
    expect(c.node('n4').durable.hints.size).toBe(1);
    c.deliver({ type: 'HandedOff' });
    expect(c.node('n4').durable.hints.size).toBe(0);
  });

  it('versions added to a hint during its delivery are kept', () => {
    const c = cluster({ sloppy: true }, FIVE);
    const hint = (counter: number) =>
      c.do('n4', (node) =>
        node.deliver('n1', {
          type: 'Replicate',
          ref: `r${counter}`,
          key: 'x',
          version: { value: counter, dot: { actor: 'n1', counter }, context: {}, timestamp: counter },
          hintFor: nodeId('n3'),
        }),
      );
    hint(1);
    c.do('n4', (node) => node.fire('handoff'));
    hint(2);
    c.deliver({ type: 'Handoff' }).deliver({ type: 'HandedOff' });
    expect(
      c
        .node('n4')
        .durable.hints.get(nodeId('n3'))
        ?.get('x')
        ?.map(({ value }) => value),
    ).toEqual([2]);
  });

  it('in a strict quorum the coordinator keeps the hint, which does not count towards W', () => {
    const c = cluster({}, FIVE);
    const ref = put(c, 'n1', 'a');
    unreachable(c, ['n2', 'n3']);
    c.deliverAll();
    c.do('n1', (node) => node.fire('replicas', ref));
    c.deliverAll();
    expect(c.node('n1').answerTo(ref)).toBeUndefined();
    expect([...c.node('n1').durable.hints.keys()]).toEqual(['n3', 'n2']);
  });
});

describe('4.7, replica synchronisation', () => {
  function compared(c: Cluster): number {
    c.do('n1', (node) => node.fire('antiEntropy'));
    let messages = 0;
    for (; c.pending.length > 0; messages++) c.deliver();
    return messages;
  }

  it('equal replicas compare one hash', () => {
    const c = cluster();
    put1(c, 'n1', 'a');
    expect(compared(c)).toBe(1);
  });

  it('differing replicas descend the tree and exchange the leaf in both directions', () => {
    const c = cluster();
    put(c, 'n3', 'a');
    c.deliver({ to: 'n3', type: 'Replicate' });
    c.pending = [];
    put(c, 'n1', 'b');
    c.deliver({ to: 'n1', type: 'Replicate' });
    c.pending = [];
    // The scripted random value 0.5 selects n3 as the peer. The nodes compare four levels of the tree, and then send
    // the leaf in each direction.
    expect(compared(c)).toBe(6);
    for (const id of ['n1', 'n3']) expect(values(c, id)).toEqual(['b', 'a']);
  });
});

describe('4.8 and 4.9, membership', () => {
  it('nodes exchange the membership and transfer keys that they no longer replicate', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3'] }, FIVE);
    put1(c, 'n1', 'a');
    expect(FIVE.filter((id) => held(c, id).length > 0)).toEqual(['n1', 'n2', 'n3']);
    c.do('n4', (node) => node.request('join', { node: 'n5' }));
    c.deliverAll();
    for (const id of FIVE)
      expect(c.node(id).durable.membership).toMatchObject({ number: 2, members: ['n1', 'n2', 'n3', 'n5'] });
    // n1 is no longer a replica. It keeps the version as hints until the three replicas have it.
    expect(held(c, 'n1')).toEqual([]);
    expect([...c.node('n1').durable.hints.keys()]).toEqual(['n5', 'n3', 'n2']);
    c.do('n1', (node) => node.fire('handoff'));
    c.deliverAll();
    expect(values(c, 'n5')).toEqual(['a']);
    expect(c.node('n1').durable.hints.size).toBe(0);
    c.do('n2', (node) => node.request('leave', { node: 'n5' }));
    c.deliverAll();
    c.do('n5', (node) => node.fire('handoff'));
    c.deliverAll();
    expect(FIVE.filter((id) => held(c, id).length > 0)).toEqual(['n1', 'n2', 'n3']);
    expect(c.end()).toEqual([]);
  });

  it('concurrent changes at two nodes both take effect', () => {
    const c = cluster({ n: 2, ring: ['n1', 'n2', 'n3'] }, FIVE);
    c.do('n1', (node) => node.request('join', { node: 'n4' }));
    c.do('n2', (node) => node.request('leave', { node: 'n3' }));
    c.do('n3', (node) => node.request('join', { node: 'n4' }));
    c.deliverAll();
    for (const id of FIVE) expect(c.node(id).durable.membership?.members).toEqual(['n1', 'n2', 'n4']);
    c.do('n1', (node) => node.request('leave', { node: 'n4' }));
    c.deliverAll();
    for (const id of FIVE) expect(c.node(id).durable.membership?.members).toEqual(['n1', 'n2']);
  });

  it('if two concurrent leaves would make the ring too small, one node stays until another joins', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3', 'n4'] }, FIVE);
    c.do('n1', (node) => node.request('leave', { node: 'n3' }));
    c.do('n2', (node) => node.request('leave', { node: 'n4' }));
    c.deliverAll();
    for (const id of FIVE) expect(c.node(id).durable.membership?.members).toEqual(['n1', 'n2', 'n3']);
    c.do('n1', (node) => node.request('join', { node: 'n5' }));
    c.deliverAll();
    for (const id of FIVE) expect(c.node(id).durable.membership?.members).toEqual(['n1', 'n2', 'n5']);
  });

  it('an unknown node cannot join, and a node cannot leave if too few would remain', () => {
    const c = cluster({ ring: ['n1'] });
    const asked = [
      c.do('n2', (node) => node.request('join', { node: 'n9' })),
      c.do('n2', (node) => node.request('leave', { node: 'n1' })),
      c.do('n2', (node) => node.request('leave', { node: 'n3' })),
    ];
    expect(asked.map((ref) => c.node('n2').answerTo(ref)?.kind)).toEqual(['fail', 'fail', 'reply']);
  });

  it('a transferred key is copied in one step and deleted in a later step', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3'] }, FIVE);
    put1(c, 'n1', 'a');
    c.do('n1', (node) => node.request('join', { node: 'n5' }));
    expect([held(c, 'n1').length, c.node('n1').durable.hints.size]).toEqual([1, 3]);
    c.deliver({ from: 'n1', to: 'n1', type: 'Copied' });
    expect([held(c, 'n1').length, c.node('n1').durable.hints.size]).toEqual([0, 3]);
  });

  it('a hint for a node that no longer replicates the key goes to the new replicas', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3'] }, FIVE);
    // n4 coordinates a write that reaches no replica, so its hints are the only copies.
    const ref = put(c, 'n4', 'a');
    c.pending = [];
    c.do('n4', (node) => node.fire('replicas', ref).request('join', { node: 'n5' }));
    c.deliverAll();
    expect([...c.node('n4').durable.hints.keys()].sort()).toEqual(['n2', 'n3', 'n5']);
    c.do('n4', (node) => node.fire('handoff'));
    expect(values(c.deliverAll(), 'n5')).toEqual(['a']);
  });

  it('a handoff from another ring is rejected, and an acknowledgement from another ring deletes no hint', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3'] }, FIVE);
    put1(c, 'n1', 'a');
    c.do('n1', (node) => node.request('join', { node: 'n5' }));
    c.drop({ to: 'n5', type: 'Members' }).deliverAll();
    c.do('n1', (node) => node.fire('handoff'));
    c.deliver({ to: 'n5', type: 'Handoff' });
    expect([sent(c, 'HandedOff'), sent(c, 'Members')]).toEqual([[], ['n5>n1']]);
    const dots = [{ actor: 'n1', counter: 1 }];
    c.do('n1', (node) => node.deliver('n5', { type: 'HandedOff', ring: '', entries: [{ key: 'x', dots }] }));
    expect(c.node('n1').durable.hints.has(nodeId('n5'))).toBe(true);
  });

  it('a node that missed a change learns of it during anti-entropy', () => {
    const c = cluster({ ring: ['n1', 'n2', 'n3'] }, FIVE);
    c.do('n1', (node) => node.request('join', { node: 'n4' }));
    c.pending = [];
    c.do('n2', (node) => node.fire('antiEntropy'));
    c.deliverAll();
    c.do('n1', (node) => node.fire('antiEntropy'));
    c.deliverAll();
    expect(['n1', 'n3'].map((id) => c.node(id).durable.membership?.number)).toEqual([2, 2]);
  });
});

describe('5, read repair', () => {
  it('updates the replicas that returned stale versions, once all have replied', () => {
    const c = cluster();
    put(c, 'n1', 'a');
    c.drop({ to: 'n3', type: 'Replicate' }).deliverAll();
    get(c, 'n2');
    c.deliver({ to: 'n1', type: 'Fetch' }).deliver({ to: 'n2', type: 'Fetch' });
    c.deliver({ type: 'Fetched' }).deliver({ type: 'Fetched' });
    expect(sent(c, 'Repair')).toEqual([]);
    c.deliver({ to: 'n3', type: 'Fetch' }).deliver({ type: 'Fetched' });
    expect(sent(c, 'Repair')).toEqual(['n2>n3']);
    c.deliverAll();
    expect(values(c, 'n3')).toEqual(['a']);
  });
});

describe('tombstones', () => {
  const deletedAt = (graceMs: number) => {
    const c = cluster({ graceMs });
    const context = put1(c, 'n1', 'a');
    put1(c, 'n1', null, context);
    return c;
  };

  it('a delete is stored as a version that a get does not return', () => {
    const c = deletedAt(1_000);
    expect(values(c, 'n3')).toEqual([null]);
    expect(get1(c, 'n2').values).toEqual([]);
  });

  it('a get returns all values that are concurrent with a delete, and a context that covers the delete too', () => {
    const c = deletedAt(1_000);
    put1(c, 'n2', 'b');
    put1(c, 'n3', 'c');
    const got = get1(c, 'n1');
    expect(got.values).toEqual(['b', 'c']);
    put1(c, 'n1', 'd', got.context);
    expect(values(c, 'n2')).toEqual(['d']);
  });

  it('is collected after its grace period, and not before', () => {
    const c = deletedAt(1_000);
    c.now += ms(998);
    c.do('n3', (node) => node.fire('handoff'));
    expect(held(c, 'n3')).toHaveLength(1);
    c.now += ms(4);
    c.do('n3', (node) => node.fire('handoff'));
    expect(held(c, 'n3')).toEqual([]);
    expect(c.end()).toEqual([]);
  });
});
