import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { UniqueIds } from '../../../protocols/unique-ids/protocol.js';
import { designs } from '../../../scenarios/unique-ids/experiments/designs.js';
import { readYamlScenario, runScenario, type ScenarioRun } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { optionsOf, runVariant, variant } from '../run-variant.js';
import { yamlText } from '../../harness/yaml-text.js';

type Options = Partial<UniqueIds['options']>;

function run(options: Options, fields: object, store?: string): ScenarioRun {
  const ids = { protocol: 'unique-ids', nodes: 2, options };
  const parts = store ? { ids: { ...ids, uses: { store: 'db' } }, db: { protocol: store, nodes: 3 } } : { ids };
  const scenario = { name: 'test/ids', summary: 'A test.', parts, clocks: true, network: { latency: '1ms' } };
  return runScenario(readYamlScenario(yamlText({ ...scenario, until: '3s', ...fields }), 'test.yaml'), {
    seed: '1',
  });
}

/** Returns a script with one request at each time, each from its own client. */
function script(...requests: (number | [atMs: number, target: string])[]): object[] {
  return requests.map((request, i) => {
    const [atMs, target] = typeof request === 'number' ? [request, 'ids-1'] : request;
    return { at: `${atMs}ms`, client: `c${i + 1}`, request: 'generate', args: {}, target };
  });
}

/** Returns the id or the error of each request, in order of completion. */
function answers({ result }: Pick<ScenarioRun, 'result'>): string[] {
  return result.history.filter(({ type }) => type !== 'invoke').map(({ value, error }) => error ?? (value as string));
}

function fields(id: string): number[] {
  return [BigInt(id) >> 22n, (BigInt(id) >> 12n) & 1023n, BigInt(id) & 4095n].map(Number);
}

const duplicates = (ids: readonly unknown[]): number => ids.length - new Set(ids).size;

describe('Snowflake', () => {
  it('packs the time, the machine and the sequence, and waits when the sequence runs out', () => {
    const outcome = run({ elapsedMs: 1_000, firstMachine: 7, idsPerMs: 2 }, { script: script(9, 9, 9, [20, 'ids-2']) });
    expect(answers(outcome).map(fields)).toEqual([
      [1_010, 7, 0],
      [1_010, 7, 1],
      [1_011, 7, 0],
      [1_021, 8, 0],
    ]);
  });

  it('issues ids that differ as strings but not as numbers', () => {
    const ids = answers(run({}, { script: script(9, 9, 9) }));
    expect([duplicates(ids), duplicates(ids.map(Number))]).toEqual([0, 2]);
  });

  it('uses all 63 bits, and refuses requests after the last timestamp', () => {
    const outcome = run({ elapsedMs: 2 ** 41 - 11, firstMachine: 1_022 }, { script: script([9, 'ids-2'], 10) });
    expect(answers(outcome)).toEqual([
      String(2n ** 63n - 4_096n),
      'the timestamp 2199023255552 does not fit in 41 bits',
    ]);
  });

  it.each([
    ['unique-ids/clock-steps-back', 'none', 15],
    ['unique-ids/clock-steps-back', 'memory', 0],
    ['unique-ids/restart', 'memory', 15],
    ['unique-ids/restart', 'disk', 0],
  ])('%s with the guard %s repeats %i ids', (name, guard, expected) => {
    // The step of 50 ms repeats five bursts of three requests.
    const { history } = runVariant(name, optionsOf('ids', { guard })).result;
    const ids = history.filter(({ type }) => type === 'ok').map(({ value }) => value);
    expect(ids.length).toBeGreaterThan(60);
    expect(duplicates(ids)).toBe(expected);
  });

  it('refuses while the clock is more than waitMs behind, and then waits', () => {
    const faults = [{ do: 'clock', target: 'ids', jump: '-500ms', at: '1010ms' }];
    const outcome = run({ elapsedMs: 0 }, { script: script(999, 1_099, 1_449), faults });
    const [first, refusal, second] = answers(outcome);
    expect(refusal).toBe('the clock is 400 ms behind the latest timestamp');
    expect([fields(first!), fields(second!)]).toEqual([
      [1_000, 0, 0],
      [1_000, 0, 1],
    ]);
    expect(outcome.result.history.at(-1)!.time).toBe(ms(1_501));
  });

  it('bounds its queue', () => {
    expect(answers(run({ idsPerMs: 1, queueMax: 1 }, { script: script(9, 9, 9) }))).toContain('overloaded');
  });
});

it('two ticket servers issue odd and even ids, and continue after a restart', () => {
  const faults = [{ do: 'crash', target: 'ids', at: '35ms', for: '1ms' }];
  const requests = script(10, [20, 'ids-2'], 30, 40, [50, 'ids-2']);
  expect(answers(run({ design: 'ticket' }, { script: requests, faults }))).toEqual(['1', '2', '3', '5', '4']);
});

describe('leased ranges', () => {
  const ranges = { design: 'ranges', rangeSize: 4 } as const;

  it.each(['raft', 'zab', 'multi-paxos'])('are disjoint over %s, and a restart leaves a gap', (store) => {
    const faults = [{ do: 'crash', target: 'ids-1', at: '1350ms', for: '1ms' }];
    const requests = script(1_000, [1_200, 'ids-2'], 1_300, 1_400);
    const outcome = run({ ...ranges, prefetch: false }, { script: requests, faults }, store);
    expect(answers(outcome)).toEqual(['1', '5', '2', '9']);
  });

  it.each([
    [true, 8],
    [false, 4],
  ])('with prefetch: %s, a server issues %i ids in all if the store dies after the third', (prefetch, expected) => {
    const faults = [{ do: 'crash', target: 'db', at: '1250ms' }];
    const requests = script(...Array.from({ length: 10 }, (_, i) => 1_000 + 100 * i));
    const all = answers(run({ ...ranges, prefetch }, { script: requests, faults }, 'raft'));
    expect(all.slice(0, expected)).toEqual(Array.from({ length: expected }, (_, i) => String(i + 1)));
    expect(new Set(all.slice(expected))).toEqual(new Set(['no range could be leased: timed out']));
  });

  it('are refused if the key holds something else', () => {
    const write = { at: '800ms', client: 'c9', request: 'write', args: { key: 'ids', value: 'x' }, target: 'db' };
    expect(answers(run(ranges, { script: [write, ...script(1_000)] }, 'raft')).at(-1)).toMatch(/^the key ids holds x;/);
  });
});

it.each([
  [{ design: 'ranges' }, /needs a store/],
  [{ firstMachine: 1_023 }, /need more than the 1024 machine numbers/],
] as const)('rejects the options %j', (options, message) => {
  expect(() => run(options, {})).toThrow(message);
});

describe('unique-ids/stormy fails', () => {
  const storm = (design: string) => variant('unique-ids/stormy', { 'swarm.options': { 'ids/design': [design] } });
  const unguarded = overridesNode<UniqueIds>(({ options }) => ({ options: { ...options, guard: 'none' } }));
  const alone = overridesNode<UniqueIds>(({ id }) => ({ members: [id] }));
  const ownCounter = overridesNode<UniqueIds>(({ id, options }) => ({ options: { ...options, key: id } }));
  const silent = overridesNode<UniqueIds>(() => ({ relay: () => undefined }));

  it.each([
    ['Snowflake has no guard', 'snowflake', unguarded, 'linearizable'],
    ['ticket servers ignore each other', 'ticket', alone, 'linearizable'],
    ['servers do not share the counter', 'ranges', ownCounter, 'linearizable'],
    ['no request is answered', 'ranges', silent, 'progress'],
  ])('if %s', (_, design, sabotage, property) => {
    expect(assertFailsWithoutGuarantee(storm(design), inPart('ids', sabotage))).toBe(property);
  });
});

it('unique-ids/designs: latency, syncs and availability follow their formulas', () => {
  const { comparisons, tables } = designs.run({ seed: '1', settings: { seconds: 2 }, progress: () => undefined });
  expect(comparisons).toHaveLength(10);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  const [ticket, ranges, snowflake] = tables[0]!.rows.map((row) => Number(row[4]));
  expect(ticket).toBeLessThan(snowflake!);
  expect(snowflake).toBeLessThan(ranges!);
});
