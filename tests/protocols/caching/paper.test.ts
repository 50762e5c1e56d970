import { describe, expect, it } from 'vitest';
import { ms, nodeId } from '../../../engine/index.js';
import { caching, type Caching } from '../../../protocols/caching/protocol.js';
import { ScriptedCluster, type Script } from '../scripted-cluster.js';

// The rules that keep a cache from serving stale values (Nishtala et al., Scaling Memcache at Facebook, NSDI 2013).

class Cluster extends ScriptedCluster<Caching> {
  constructor(options: Partial<Caching['options']> = {}, bugs: Script<Caching>['bugs'] = []) {
    super(caching, ['cache', 'store', 'a', 'b'], { options: { storeTimes: 'constant', ...options }, bugs });
  }

  read(at: 'a' | 'b', key = 'x'): string {
    return this.do(at, (node) => node.request('read', { key }));
  }

  write(at: 'a' | 'b', value: number, key = 'x'): string {
    return this.do(at, (node) => node.request('write', { key, value }));
  }

  /** Completes the store's oldest running call. */
  serve(): this {
    const [, timer] = [...this.node('store').timers][0]!;
    this.do('store', (node) => node.fire('served', timer.key));
    return this;
  }

  /** Runs until no messages are in flight and the store is idle. */
  settle(): this {
    this.deliverAll();
    while (this.node('store').timers.size > 0) this.serve().deliverAll();
    return this;
  }

  /** Notifies a node that it has reconnected to a peer. */
  reconnect(at: string, peer: string): this {
    this.do(at, (node) => node.step((handled) => caching.onConnection!.open!(handled, nodeId(peer))));
    return this;
  }

  answer(ref: string): unknown {
    for (const node of this.nodes.values()) if (node.answerTo(ref) !== undefined) return node.answerTo(ref)!.value;
    return undefined;
  }

  get cached(): Record<string, unknown> {
    return Object.fromEntries([...this.node('cache').volatile.cache.byKey].map(([key, { value }]) => [key, value]));
  }
}

describe('cache-aside', () => {
  it('a write updates the store, then invalidates the cache, then replies', () => {
    const c = new Cluster();
    c.write('a', 1);
    c.settle();
    c.read('a');
    c.settle();
    expect(c.cached).toEqual({ x: 1 });
    const ref = c.write('a', 2);
    c.deliver({ type: 'Call' }).serve();
    expect([c.cached, c.answer(ref)]).toEqual([{ x: 1 }, undefined]);
    c.deliver({ type: 'Answer' }).deliver({ type: 'Delete' });
    expect([c.cached, c.answer(ref)]).toEqual([{}, undefined]);
    expect(c.deliverAll().answer(ref)).toBe(null);
  });

  it.each([
    [[], {}, 1],
    [['fills-without-lease' as const], { x: null }, 0],
  ])('rejects a value that was read before a write (bugs: %s)', (bugs, cached, refused) => {
    const c = new Cluster({}, bugs);
    const read = c.read('a');
    c.deliver({ type: 'Get' }).deliver({ type: 'Miss' }).deliver({ type: 'Call' }).serve().deliver({ type: 'Answer' });
    expect(c.answer(read)).toBe(undefined);
    c.write('b', 2);
    c.deliver({ type: 'Call' }).serve().deliver({ type: 'Answer' }).deliver({ type: 'Delete' }).deliverAll();
    expect(c.cached).toEqual(cached);
    expect(c.node('cache').marked('refused-fill')).toBe(refused);
    // The rejected reader has started a new fetch.
    expect(c.settle().answer(read)).toBe(refused === 0 ? null : 2);
  });

  it('only one reader fetches a key, and the others get its result', () => {
    const c = new Cluster();
    const reads = [c.read('a'), c.read('b'), c.read('b')];
    c.deliverAll();
    expect(c.node('store').volatile.store.busy).toBe(1);
    c.settle();
    expect(reads.map((ref) => c.answer(ref))).toEqual([null, null, null]);
    expect(c.node('store').volatile.served).toBe(1);
  });

  it('a lease that times out passes to the next reader', () => {
    const c = new Cluster();
    c.read('a');
    const second = c.read('b');
    c.deliver({ type: 'Get' }).deliver({ type: 'Get' }).deliver({ type: 'Miss' });
    c.crash('a');
    c.do('cache', (node) => node.fire('leaseIsOver', 'x'));
    expect(c.settle().answer(second)).toBe(null);
    expect(c.cached).toEqual({ x: null });
  });
});

it('a reader that is rejected five times gets a value without filling the cache', () => {
  const c = new Cluster();
  const ref = c.read('a');
  c.deliverAll();
  for (let value = 1; value <= 5; value++) {
    expect(c.answer(ref)).toBe(undefined);
    c.serve().deliver({ type: 'Answer', to: 'a' }).write('b', value);
    c.deliver({ type: 'Call' }).serve().deliver({ type: 'Answer' }).deliver({ type: 'Delete' }).deliverAll();
  }
  expect([c.answer(ref), c.cached, c.violations]).toEqual([4, {}, []]);
});

describe('writes and reads through the cache', () => {
  it('write-through replies after updating the store, and write-back replies before', () => {
    for (const [writes, before] of [
      ['through', undefined],
      ['back', null],
    ] as const) {
      const c = new Cluster({ reads: 'through', writes });
      const ref = c.write('a', 1);
      c.deliverAll();
      expect(c.answer(ref), writes).toBe(before);
      if (writes === 'back') c.do('cache', (node) => node.fire('flush', 'x'));
      expect(c.settle().answer(ref)).toBe(null);
      expect([c.cached, c.node('store').durable.machine.data]).toEqual([{ x: 1 }, new Map([['x', 1]])]);
    }
  });

  it('a write that arrives during a flush is flushed as well', () => {
    const c = new Cluster({ reads: 'through', writes: 'back' });
    c.write('a', 1);
    c.deliverAll();
    c.do('cache', (node) => node.fire('flush', 'x'));
    c.write('a', 2);
    c.settle();
    expect(c.node('cache').volatile.cache.byKey.get('x')).toMatchObject({ value: 2, unsaved: expect.any(Number) });
    c.do('cache', (node) => node.fire('flush', 'x'));
    c.settle();
    expect(c.node('store').durable.machine.data.get('x')).toBe(2);
    expect(c.node('cache').volatile.cache.byKey.get('x')!.unsaved).toBe(0);
  });

  it('an entry close to expiry is refreshed without blocking readers', () => {
    const c = new Cluster({ reads: 'through', writes: 'through', ttlMs: 1_000, refreshAhead: 0.2 });
    c.read('a');
    c.settle();
    c.now = ms(900);
    const ref = c.read('a');
    c.deliverAll();
    expect([c.answer(ref), c.node('store').volatile.store.busy]).toEqual([null, 1]);
    c.settle();
    c.now = ms(1_500);
    c.read('a');
    c.deliverAll();
    expect(c.node('cache').volatile.cache).toMatchObject({ hits: 2, misses: 1 });
  });
});

it.each([
  ['lru', ['x', 'z']],
  ['lfu', ['x', 'z']],
] as const)('%s evicts an entry to admit a new key', (eviction, left) => {
  const c = new Cluster({ capacity: 2, eviction });
  for (const key of ['x', 'y', 'x', 'z']) {
    c.read('a', key);
    c.settle();
  }
  expect(Object.keys(c.cached).sort()).toEqual(left);
  expect(c.violations).toEqual([]);
});

it('the invariants detect an idle thread and a cache over capacity', () => {
  const c = new Cluster({ capacity: 1 });
  const call = { number: 1, key: 'x', session: null };
  c.node('store').volatile.store.waiting.push({ from: nodeId('a'), call });
  c.do('store', (node) => node.step(() => undefined));
  for (const key of ['x', 'y'])
    c.node('cache').volatile.cache.byKey.set(key, { value: 1, expiresAt: 0, uses: 0, unsaved: 0 });
  c.do('cache', (node) => node.step(() => undefined));
  expect(c.violations).toEqual([
    'No Idle Thread: 1 calls are queued at store while 4 of its threads are idle',
    'The Cache Fits: cache holds 2 entries, but its capacity is 1',
  ]);
});

it('an entry keeps its use count when it is overwritten', () => {
  const c = new Cluster({ reads: 'through', writes: 'through', capacity: 2, eviction: 'lfu' });
  for (const key of ['x', 'x', 'x', 'y', 'y']) {
    c.read('a', key);
    c.settle();
  }
  c.write('a', 1);
  c.settle().read('a', 'z');
  expect(c.settle().cached).toEqual({ x: 1, z: null });
});

it('lfu evicts the least frequently used entry, even if it was used last', () => {
  const keep = (eviction: 'lru' | 'lfu'): string[] => {
    const c = new Cluster({ capacity: 2, eviction });
    for (const key of ['x', 'x', 'x', 'y', 'z']) {
      c.read('a', key);
      c.settle();
    }
    return Object.keys(c.cached);
  };
  expect([keep('lru'), keep('lfu')]).toEqual([
    ['y', 'z'],
    ['x', 'z'],
  ]);
});

it.each([
  { reads: 'aside', ttlMs: 1_000 },
  { reads: 'through', ttlMs: 0 },
] as const)('refresh-ahead does nothing with %j', (options) => {
  const c = new Cluster({ ...options, refreshAhead: 0.2 });
  c.read('a');
  c.settle().now = ms(900);
  c.read('a');
  expect(c.settle().node('store').volatile.served).toBe(1);
});

it('lfu counts the reads of an entry that is not flushed', () => {
  const c = new Cluster({ writes: 'back', eviction: 'lfu' });
  c.write('a', 1);
  c.deliverAll().read('a');
  expect(c.deliverAll().node('cache').volatile.cache.byKey.get('x')!.uses).toBe(1);
});

describe('after a reconnect', () => {
  it('the store applies the writes of all application servers, whatever their call numbers', () => {
    const c = new Cluster().reconnect('store', 'cache');
    c.write('a', 1);
    c.settle().write('b', 2);
    expect(c.settle().node('store').durable.machine.data.get('x')).toBe(2);
  });

  it.each([
    ['through', 'Answer'],
    ['back', 'Answer'],
    ['back', 'Refused'],
  ] as const)('a write-%s cache ignores a late %s from the store', (writes, type) => {
    const c = new Cluster({ writes });
    c.write('a', 1);
    c.deliver({ type: 'Put' });
    if (writes === 'back') c.do('cache', (node) => node.fire('flush', 'x'));
    const number = c.node('cache').volatile.lastNumber;
    c.reconnect('cache', 'store');
    c.do('cache', (node) => node.deliver('store', { type, number, key: 'x', value: 1 }));
    expect([c.node('cache').volatile.connections.busy, c.node('cache').volatile.cache.savings.size]).toEqual([0, 0]);
  });

  it('an application server ignores late replies to abandoned requests', () => {
    const c = new Cluster();
    c.read('a');
    c.reconnect('a', 'cache').pending = [];
    c.do('a', (node) => node.deliver('cache', { type: 'Miss', number: 1, lease: 1 }));
    c.do('a', (node) => node.deliver('cache', { type: 'Done', number: 1 }));
    c.do('a', (node) => node.deliver('store', { type: 'Refused', number: 1, key: 'x' }));
    expect([c.pending, c.node('a').answers.map(({ kind }) => kind)]).toEqual([[], ['fail']]);
  });
});

it('no node keeps a request that was answered or refused', () => {
  const c = new Cluster({ writes: 'through', threads: 1, waitingMax: 0 });
  c.write('a', 1);
  c.write('a', 2);
  const { answers, volatile } = c.settle().node('a');
  expect(answers.map(({ kind }) => kind)).toEqual(['fail', 'reply']);
  expect([volatile.asked.size, c.node('cache').volatile.cache.savings.size]).toEqual([0, 0]);
});

it('a reader that has been overtaken by five writes gets the next fetched value', () => {
  const c = new Cluster();
  c.read('a');
  c.deliverAll();
  // Each write passes the lease to the next reader, so the last reader never gets one.
  const last = Array.from({ length: 6 }, () => c.read('b')).at(-1)!;
  c.deliverAll();
  for (let number = 1; number <= 5; number++)
    c.do('cache', (node) => node.deliver('a', { type: 'Delete', number: 100 + number, key: 'x' }));
  c.pending = [];
  expect([c.serve().deliverAll().answer(last), c.cached]).toEqual([null, {}]);
});
