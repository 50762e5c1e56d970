import { describe, expect, it } from 'vitest';
import type { KeyRecord, ShardRouter } from '../../../protocols/shard-router/shape.js';
import { runScenario, simulationConfig } from '../../../harness/index.js';
import { inPart } from '../../laws/fails-without-guarantee.js';
import {
  assertFailsWithoutGuarantee,
  assertReplaysIdentically,
  assertSameAtBothSpeeds,
  assertTravelsInTime,
  overridesNode,
} from '../../laws/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { callsByShard, outcomes, scripted } from './scripted.js';
import { fuzzKeptSeed } from '../../analysis/search/kept-seed.js';
import { NIGHTLY } from '../../optional.js';

const versioned = { versioned: true, spare: 1 };
const append = (value: number, key = 'y') => ({ request: 'append', args: { key, value } });
const read = (key = 'y') => ({ request: 'read', args: { key } });
const split = (shard: string, to: string) => ({ request: 'split', args: { shard, to, at: 'y' } });
const seeds = Array.from({ length: 30 }, (_, i) => String(i + 1));

/** Changes the value that each compare-and-set of a router stores. */
const altersWrites = (alter: (to: KeyRecord, from: KeyRecord | null) => unknown) =>
  inPart(
    'route',
    overridesNode<ShardRouter>((node) => ({
      call(port, request, args, context, options) {
        const { key, from, to } = args as { key: string; from: KeyRecord | null; to: KeyRecord };
        if (request !== 'cas') return node.call(port, request, args, context, options);
        node.call(port, request, { key, from, to: alter(to, from) as KeyRecord }, context, options);
      },
    })),
  );

describe('a split', () => {
  it('moves only the keys from the boundary upwards, which then survive the loss of the old shard', () => {
    const requests = [append(1, 'x'), append(2), split('db1', 'db2'), append(3), read(), read(), read('x')];
    const run = scripted({ ...versioned, refreshMs: 100, timeoutMs: 450 }, requests, {
      faults: [{ do: 'crash', target: 'db1', at: '2400ms' }],
    });
    expect(outcomes(run).slice(4)).toEqual([[2, 3], [2, 3], 'timed out']);
  });

  it('can move a key back, and routers that never refresh follow the tombstones', () => {
    const requests = [split('db1', 'db2'), append(1), append(2), split('db2', 'db1'), append(3), append(4), read()];
    const run = scripted({ ...versioned, refreshMs: 1e6 }, requests);
    expect(outcomes(run).at(-1)).toEqual([1, 2, 3, 4]);
    expect(callsByShard(run)[0]!.at(-1)!.key).toBe('2/y');
    expect(run.result.marks.get('stale-map')).toBe(1);
  });

  it('does not apply an append again when its client retries after the move', () => {
    const requests = [
      { ...append(1), target: ['route-1', 'route-2'] },
      { ...split('db1', 'db2'), client: 'c2', at: '550ms' },
      read(),
    ];
    const run = scripted(versioned, requests, {
      clients: { count: 2, operations: [], retry: true },
      faults: [{ do: 'link', from: 'route-1', to: 'c1', rule: { loss: 1 }, at: 0, for: '1s' }],
    });
    expect(outcomes(run).at(-1)).toEqual([1]);
    expect(callsByShard(run)[1]!.find(({ f }) => f === 'cas')!.time).toBeLessThan(1_000_000);
  });

  it('rejects an unknown shard, and a shard that is its own target', () => {
    expect(outcomes(scripted(versioned, [split('db1', 'db9'), split('db1', 'db1')]))).toEqual([
      'unknown shard "db9" (expected one of db1, db2)',
      '"shard" and "to" must differ, but both are db1',
    ]);
  });

  it('is completed in shard-router/live-split although a router crashes after the fence', () => {
    const { verdict, result } = runScenario(named('shard-router/live-split'), { seed: '1' });
    expect(verdict).toBe('ok');
    expect(result.marks.get('copying')).toBeGreaterThanOrEqual(2);
  });
});

describe('a versioned record', () => {
  it('supports write and cas', () => {
    const cas = (from: number, to: number) => ({ request: 'cas', args: { key: 'y', from, to } });
    const run = scripted(versioned, [{ request: 'write', args: { key: 'y', value: 1 } }, cas(2, 3), cas(1, 4), read()]);
    expect(outcomes(run)).toEqual([1, 'mismatch', [1, 4], 4]);
  });

  it('is not updated again if the evidence of the first attempt may have been evicted', () => {
    const others = [2, 3].map((n) => ({ ...append(n), client: `c${n}`, target: 'route-2', at: `${500 + 30 * n}ms` }));
    const run = scripted({ ...versioned, sessionsMax: 2 }, [append(1), ...others, read()], {
      faults: [{ do: 'link', from: 'db1', to: 'route-1', rule: { loss: 1 }, at: '504ms', for: '100ms' }],
    });
    expect(outcomes(run)).toEqual([2, 3, 'its session may have been evicted', [1, 2, 3]]);
  });
});

describe('a transaction', () => {
  const twoShards = { versioned: true, placement: 'range', boundaries: ['y'] };
  const txn = (...args: unknown[]) => ({ request: 'txn', args });

  it('sees its own writes, and single-key requests see its result', () => {
    const transfer = txn(['add', 'y', 5], ['add', 'x', -5], ['r', 'y', null]);
    const run = scripted(twoShards, [txn(['w', 'x', 20]), transfer, read('x'), read('y'), txn()]);
    const steps = [
      ['w', 'y', 5],
      ['w', 'x', 15],
      ['r', 'y', 5],
    ];
    expect(outcomes(run).slice(1)).toEqual([steps, 15, 5, []]);
  });

  it('is aborted or completed by another router if its coordinator crashes', () => {
    const run = runScenario(named('shard-router/coordinator-crash'), { seed: '1' });
    const reads = outcomes(run).filter((steps) => Array.isArray(steps) && (steps as string[][])[0]![0] === 'r');
    expect(reads).toEqual([
      [
        ['r', 'x', null],
        ['r', 'y', null],
      ],
      [
        ['r', 'x', [3]],
        ['r', 'y', [4]],
      ],
    ]);
  });

  it('releases its locks when it times out', () => {
    const requests = [txn(['w', 'x', 1], ['w', 'y', 2]), { ...read('x'), at: '1200ms' }];
    const run = scripted({ ...twoShards, timeoutMs: 450 }, requests, {
      faults: [{ do: 'crash', target: 'db2', at: 0 }],
    });
    expect(outcomes(run)).toEqual(['timed out', null]);
    expect(run.result.marks.get('lock-expired')).toBeUndefined();
  });
});

describe('the storms', () => {
  it.each(['21', '880'])('recover from the abandoned locks of seed %s', (seed) => {
    expect(fuzzKeptSeed(named('shard-router/stormy-transactions'), seed).message).toBeNull();
  });

  it('see a duplicated append if records forget their sessions when they move', () => {
    const forgets = altersWrites((to, from) => (from === null && to.version > 1 ? { ...to, sessions: [] } : to));
    expect(assertFailsWithoutGuarantee('shard-router/stormy', forgets, seeds)).toBe('linearizable');
  });

  it('see a partial commit if the commit record omits the other keys', NIGHTLY, () => {
    const omits = altersWrites((to) => (to.lock?.committed ? { ...to, lock: { ...to.lock, committed: [] } } : to));
    expect(assertFailsWithoutGuarantee('shard-router/stormy-transactions', omits, seeds)).toBe('strict-serializable');
  });

  it('see routers that disagree about the map', () => {
    const reverses = altersWrites((to) => (Array.isArray(to) ? to.toReversed() : to));
    expect(assertFailsWithoutGuarantee('shard-router/stormy', reverses, seeds)).toBe('Map Agreement');
  });
});

describe('shard-router/late-write', () => {
  const config = simulationConfig(named('shard-router/late-write'), { seed: '1' });
  it('is the same in both execution modes', () => assertSameAtBothSpeeds(config, ['1']));
  it('replays identically', () => assertReplaysIdentically(config));
  it('can be rewound', () => assertTravelsInTime(config));
});
