import { describe, expect, it } from 'vitest';
import type { Caching } from '../../../protocols/caching/protocol.js';
import { readYamlScenario, runScenario } from '../../../harness/index.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import {
  assertFailsWithoutGuarantee,
  inPart,
  overridesNode,
  swallowsReplies,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<Caching['options']>;

function run(options: Options, fields: object, nodes = 1, store: object = { db: { protocol: 'raft' } }) {
  const parts = { cache: { protocol: 'caching', nodes, options, uses: { store: 'db' } }, ...store };
  const scenario = {
    name: 'test/cache',
    summary: 'A test.',
    parts,
    network: { latency: '1ms' },
    until: '3s',
    ...fields,
  };
  return runScenario(readYamlScenario(yamlText(scenario), 'test.yaml'), { seed: '1' });
}

type Run = ReturnType<typeof run>;

/** Returns the value of each successful read, and the type of every other completion. */
function answers({ result }: Run): unknown[] {
  return result.history
    .filter(({ type }) => type !== 'invoke')
    .map(({ type, f, value }) => (type === 'ok' && f === 'read' ? value : type));
}

function storeCalls({ result }: Run): string[] {
  const calls = result
    .parts!.find(({ name }) => name === 'db')!
    .histories()
    .get('db')!;
  return calls.filter(({ type }) => type === 'invoke').map(({ f }) => f);
}

const ask = (atMs: number, request: string, args: unknown) => ({
  at: `${atMs}ms`,
  client: 'c1',
  request,
  args,
  target: 'cache',
});
const get = (atMs: number, client = 'c1', key = 'x') => read(atMs, client, 'cache', key);
const put = (atMs: number, value: number, client = 'c1') => write(atMs, client, 'cache', value);
const link = (from: string, to: string, atMs: number, rule: object) => ({
  do: 'link',
  from,
  to,
  rule,
  at: `${atMs}ms`,
  for: '40ms',
});

const sharded = {
  db: { protocol: 'shard-router', uses: { shards: 'shard' } },
  shard: { protocol: 'raft', copies: 2 },
};

describe.each([
  ...['raft', 'multi-paxos', 'zab', 'viewstamped-replication', 'primary-backup', 'abd', 'quorum'].map(
    (protocol) => [protocol, { db: { protocol, nodes: 3 } }] as const,
  ),
  ['shard-router', sharded] as const,
])('in front of %s', (_, store) => {
  it.each([
    [{ reads: 'aside', writes: 'aside' }, 3, 1],
    [{ reads: 'through', writes: 'through' }, 1, 0],
    [{ reads: 'aside', writes: 'back' }, 2, 0],
  ] as const)('%o on %i nodes stores a write and caches it until it expires', (options, nodes, misses) => {
    const script = [put(800, 1), get(900), get(950), get(1_300)];
    const outcome = run({ ...options, ttlMs: 200 }, { script, until: '1400ms' }, nodes, store);
    expect(answers(outcome)).toEqual(['ok', 1, 1, 1]);
    expect(storeCalls(outcome)).toEqual(['write', ...new Array<string>(misses + 1).fill('read')]);
  });
});

describe('other requests', () => {
  it.each([1, 3])('are forwarded and invalidate their key, on %i nodes', (nodes) => {
    const script = [
      put(500, 1),
      get(600),
      ask(700, 'cas', { key: 'x', from: 1, to: 2 }),
      get(800),
      ask(900, 'append', { key: 'x', value: 3 }),
      get(1_000),
    ];
    expect(answers(run({}, { script }, nodes))).toEqual(['ok', 1, 'ok', 2, 'ok', [3]]);
  });

  it('invalidate every key if they have arguments but no key', () => {
    const script = [
      get(500),
      get(600, 'c1', 'y'),
      ask(700, 'txn', [
        ['w', 'x', 1],
        ['w', 'y', 2],
      ]),
      get(1_000),
      get(1_100, 'c1', 'y'),
    ];
    const store = { ...sharded, db: { ...sharded.db, options: { versioned: true } } };
    expect(answers(run({}, { script }, 1, store))).toEqual([null, null, 'ok', 1, 2]);
  });

  it('invalidate nothing if they have no arguments', () => {
    const store = { db: { protocol: 'app-server', uses: { backend: 'disk' } }, disk: { protocol: 'raft' } };
    const outcome = run({}, { script: [get(500), ask(600, 'health', {}), get(700)] }, 1, store);
    expect(storeCalls(outcome)).toEqual(['read', 'health']);
  });

  it('fail with write-back, because the store lacks the unflushed writes', () => {
    const outcome = run(
      { writes: 'back' },
      { script: [put(500, 1), ask(520, 'cas', { key: 'x', from: null, to: 2 })] },
    );
    expect(outcome.result.history.at(-1)).toMatchObject({
      type: 'fail',
      error: 'a write-back cache handles only read and write, not cas',
    });
  });
});

describe('a store that keeps no order', () => {
  const through = { reads: 'through', writes: 'through' } as const;

  it('write-through does not cache a write whose reply was overtaken', () => {
    const script = [put(1_000, 1), put(1_100, 2, 'c2'), get(1_500)];
    const faults = [link('db', 'cache', 990, { latency: '300ms' })];
    expect(answers(run(through, { script, faults }))).toEqual(['ok', 'ok', 2]);
  });

  it('write-through does not cache a retried write, which the store answers from its session table', () => {
    const script = [put(1_000, 1), put(1_100, 2, 'c2'), get(2_800, 'c2')];
    const clients = { count: 0, operations: [], retry: true, timeout: '500ms' };
    const outcome = run(through, { script, clients, faults: [link('cache', 'c1', 990, { loss: 1 })] });
    expect(answers(outcome)).toEqual(['ok', 'ok', 2]);
  });

  it.each(['aside', 'through'] as const)('writes: %s reports a timeout as unknown and drops the entry', (writes) => {
    const faults = [link('db', 'cache', 990, { loss: 1 })];
    const script = [get(500), put(1_000, 1), get(1_500)];
    expect(answers(run({ writes, timeoutMs: 100 }, { script, faults }))).toEqual([null, 'info', 1]);
  });

  it('a write that lands after its timeout becomes visible when the entry expires', () => {
    const faults = [link('cache', 'db', 990, { latency: '400ms' })];
    const script = [put(1_000, 1), get(1_200), get(1_600), get(1_800)];
    expect(answers(run({ timeoutMs: 100, ttlMs: 500 }, { script, faults }))).toEqual(['info', null, null, 1]);
  });

  it('a flush that lands late does not overwrite a newer one', () => {
    const faults = [link('cache', 'db', 1_000, { latency: '600ms' })];
    const script = [put(1_000, 1), put(1_050, 2), get(2_000)];
    const outcome = run({ writes: 'back', flushMs: 10, timeoutMs: 100, ttlMs: 100 }, { script, faults });
    expect([answers(outcome), storeCalls(outcome)]).toEqual([
      ['ok', 'ok', 2],
      ['write', 'write', 'read'],
    ]);
  });
});

describe('while the store is down', () => {
  const down = { faults: [{ do: 'crash', target: 'db', at: '500ms' }], until: '950ms' };

  it.each(['aside', 'through'] as const)('reads: %s passes one timeout on to all waiting readers', (reads) => {
    const outcome = run({ reads, timeoutMs: 100 }, { ...down, script: ['c1', 'c2', 'c3'].map((c) => get(600, c)) });
    expect([answers(outcome), storeCalls(outcome)]).toEqual([['info', 'info', 'info'], ['read']]);
  });

  it('a call fails if the queue is full, or if it has waited too long for a connection', () => {
    const script = [1, 2, 3, 4].map((n) => put(600 + n, n, `c${n}`));
    const outcome = run({ connections: 1, waitingMax: 2, timeoutMs: 100 }, { ...down, script });
    expect([answers(outcome), storeCalls(outcome).length]).toEqual([['fail', 'info', 'info', 'fail'], 2]);
  });
});

it('a part that is too small for the built-in store must connect the port', () => {
  const scenario = { name: 'test/cache', summary: 'A test.', parts: { cache: { protocol: 'caching' } }, until: '1s' };
  expect(() => readYamlScenario(yamlText(scenario), 'test.yaml')).toThrow('caching needs at least 3 nodes');
});

it('stale reads first appear at the cache, while the calls to Raft are linearizable', () => {
  const outcome = runScenario(named('caching/raft-bypassed'), { seed: '1' });
  expect(answers(outcome)).toEqual(['ok', 1, 'ok', 1, 2]);
  expect(outcome.violations.map(({ property, part }) => [property, part])).toEqual([['linearizable', 'cache']]);
  expect(outcome.boundaries).toMatchObject([{ part: 'db' }]);
});

describe('the storms in front of Raft fail', () => {
  const withoutSessions = overridesNode<Caching>((node) => ({
    call: (port, request, args, context, options) =>
      node.call(port, request, args, context, { ...options, session: null }),
  }));
  const unknownAsFailed = overridesNode<Caching>((node) => ({
    relay: (ref, result) => node.relay(ref, result.outcome === 'unknown' ? { ...result, outcome: 'failed' } : result),
  }));

  it.each([
    ['caching/stormy-raft-write-back', 'if flushes are not fenced', withoutSessions, 'linearizable'],
    ['caching/stormy-raft-single', 'if an unknown outcome is reported as a failure', unknownAsFailed, 'linearizable'],
    ['caching/stormy-raft', 'if no write is answered', swallowsReplies('write'), 'a write succeeds'],
  ])('%s, %s', (storm, _, sabotage, property) => {
    expect(assertFailsWithoutGuarantee(storm, inPart('cache', sabotage))).toBe(property);
  });
});
