import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { Cdn, Edge } from '../../../protocols/cdn/shape.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { ttlTradeOff } from '../../../scenarios/cdn/experiments/ttl.js';
import { readYamlScenario, runScenario } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  inPart,
  overridesNode,
  replacesHandlers,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

function run(options: Partial<Cdn['options']>, fields: object, origin: object = { origin: { protocol: 'raft' } }) {
  const parts = { edge: { protocol: 'cdn', nodes: 2, options, uses: { origin: 'origin' } }, ...origin };
  const scenario = { name: 'test/cdn', summary: 'A test.', parts, network: { latency: '1ms' }, until: '3s', ...fields };
  return runScenario(readYamlScenario(yamlText(scenario), 'test.yaml'), { seed: '1' });
}

type Run = ReturnType<typeof run>;

/** Returns the value of each successful read, and the type of every other completion. */
function answers({ result }: Run): unknown[] {
  return result.history
    .filter(({ type }) => type !== 'invoke')
    .map(({ type, f, value }) => (type === 'ok' && f === 'read' ? value : type));
}

function fetches({ result }: Run): number {
  const calls = result
    .parts!.find(({ name }) => name === 'origin')!
    .histories()
    .get('origin')!;
  return calls.filter(({ type, f }) => type === 'invoke' && f === 'read').length;
}

const get = (atMs: number, client = 'c1', key = 'x') => read(atMs, client, 'edge-2', key);
const put = (atMs: number, value: number) => write(atMs, 'c9', 'edge-1', value);
const purge = (atMs: number) => ({
  at: `${atMs}ms`,
  client: 'c9',
  request: 'purge',
  args: { key: 'x' },
  target: 'edge-1',
});
const farOrigin = { latency: '1ms', links: [{ from: 'origin', to: 'edge-2', latency: '200ms' }] };

describe('purges', () => {
  const staleUntil = (name: string): number =>
    runScenario(named(name), { seed: '1' }).result.history.findLast(({ f, value }) => f === 'read' && value === 1)!
      .time;

  it('a lost purge leaves stale content until the TTL expires, and an acknowledged purge does not', () => {
    expect(staleUntil('cdn/lost-purge')).toBeGreaterThan(ms(2_500));
    expect(staleUntil('cdn/lost-purge')).toBeLessThan(ms(2_750));
    expect(staleUntil('cdn/acknowledged-purge')).toBeLessThan(ms(1_400));
  });

  it.each(['acknowledged', 'best-effort'] as const)('a purge request reaches the other edges (%s)', (purges) => {
    const script = [get(500), put(600, 1), get(700), purge(800), get(900)];
    expect(answers(run({ purges, purgeOnWrite: false }, { script }))).toEqual([null, 'ok', null, 'ok', 1]);
  });

  it('the outcome is unknown if an edge does not acknowledge the purge', () => {
    const faults = [{ do: 'crash', target: 'edge-2', at: '400ms' }];
    const { history } = run({ timeoutMs: 300 }, { script: [put(500, 1)], faults }).result;
    expect(history.at(-1)).toMatchObject({ type: 'info', error: 'edge-2 did not acknowledge the purge' });
  });

  it('a write that times out is purged too, because it may have taken effect', () => {
    const faults = [{ do: 'link', from: 'origin', to: 'edge-1', rule: { loss: 1 }, at: '600ms', for: '1s' }];
    expect(answers(run({ timeoutMs: 100 }, { script: [get(500), put(700, 1), get(900)], faults }))).toEqual([
      null,
      'info',
      1,
    ]);
  });

  it('a purge passes through a second tier of caches', () => {
    const tiers = {
      origin: { protocol: 'cdn', options: { purgeOnWrite: false }, uses: { origin: 'db' } },
      db: { protocol: 'raft' },
    };
    const script = [get(500), put(600, 1), get(700), purge(800), get(900)];
    expect(answers(run({}, { script }, tiers))).toEqual([null, 'ok', null, 'ok', 1]);
  });
});

describe('reads', () => {
  it.each([
    [true, 1],
    [false, 3],
  ])('with coalesce: %s, three concurrent misses cause %i fetches', (coalesce, expected) => {
    const outcome = run({ coalesce }, { script: ['c1', 'c2', 'c3'].map((c) => get(500, c)), network: farOrigin });
    expect([answers(outcome), fetches(outcome)]).toEqual([[null, null, null], expected]);
  });

  it('the TTL counts from the start of the fetch', () => {
    expect(fetches(run({ ttlMs: 300 }, { script: [get(500), get(750), get(850)], network: farOrigin }))).toBe(2);
  });

  it('stale-while-revalidate serves the old value during one background fetch, and only within its period', () => {
    const script = [get(500), put(800, 1), get(1_050), get(1_100), get(1_400), put(1_500, 2), get(2_000)];
    const outcome = run(
      { ttlMs: 500, staleWhileRevalidateMs: 300, staleIfErrorMs: 5_000, purgeOnWrite: false },
      { script, network: farOrigin },
    );
    expect([answers(outcome), fetches(outcome)]).toEqual([[null, 'ok', null, null, 1, 'ok', 2], 3]);
  });

  it('stale-if-error ends after its period, or with a purge', () => {
    const options = { ttlMs: 200, staleIfErrorMs: 1_000, timeoutMs: 100 };
    const faults = [{ do: 'crash', target: 'origin', at: '700ms' }];
    const before = [put(500, 1), get(600), get(1_000)];
    expect(answers(run(options, { script: [...before, get(1_800)], faults }))).toEqual(['ok', 1, 1, 'info']);
    expect(answers(run(options, { script: [...before, purge(1_200), get(1_300)], faults }))).toEqual([
      'ok',
      1,
      1,
      'ok',
      'info',
    ]);
  });

  it('a full edge evicts the least recently used entry', () => {
    const script = [...'xyxzxy'].map((key, i) => get(500 + 100 * i, 'c1', key));
    expect(fetches(run({ capacity: 2 }, { script }))).toBe(4);
  });
});

describe('cdn/stormy fails', () => {
  const acknowledgesOnly = replacesHandlers({
    onMessage: {
      Purge: ((node: Edge, { ref }: { ref: string }, from: Edge['id']) =>
        node.send(from, { type: 'Purged', ref })) as never,
    },
  });
  const neverShares = overridesNode<Cdn>(({ options }) => ({ options: { ...options, coalesce: false } }));

  it.each([
    ['an edge acknowledges a purge without applying it', acknowledgesOnly, 'regular'],
    ['misses do not share a fetch', neverShares, 'One Fetch Per Key'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('cdn/stormy', inPart('edge', sabotage))).toBe(property);
  });
});

it('cdn/ttl: origin load and staleness follow their formulas', () => {
  const { comparisons } = ttlTradeOff.run({ seed: '1', settings: { seconds: 4 }, progress: () => undefined });
  expect(comparisons).toHaveLength(16);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
