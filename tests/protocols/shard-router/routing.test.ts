import { describe, expect, it } from 'vitest';
import { precedes } from '../../../protocols/shard-router/placement.js';
import { placements } from '../../../scenarios/shard-router/experiments/placements.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { callsByShard, outcomes, scripted } from './scripted.js';

const write = (key: string) => ({ request: 'write', args: { key, value: 1 } });

describe('plain routing', () => {
  it.each([
    [{ placement: 'range', boundaries: ['k10'] }, ['a', 'k9'], ['k10', 'k100']],
    [{ placement: 'directory', directory: { a: 'db2', b: 'db1' } }, ['b'], ['a']],
    [{ placement: 'geographic', regions: { eu: ['db2'], us: ['db1'] } }, ['us/a', 'us/b'], ['eu/a', 'eu/b']],
    [{ spare: 1 }, ['a', 'b', 'c', 'constructor'], []],
  ])('makes one call per request with %j', (options, db1, db2) => {
    const calls = callsByShard(scripted(options, [...db1, ...db2].map(write)));
    expect(calls.map((shard) => shard.map(({ key }) => key))).toEqual([db1, db2]);
  });

  it('orders runs of digits as numbers', () => {
    expect([precedes('k9', 'k10'), precedes('k10', 'k9'), precedes('k10', 'x')]).toEqual([true, false, true]);
  });

  it('refuses splits and transactions', () => {
    const run = scripted({}, [
      { request: 'split', args: { shard: 'db1', to: 'db2' } },
      { request: 'txn', args: [['r', 'x', null]] },
    ]);
    expect(outcomes(run)).toEqual(['split', 'txn'].map((name) => `${name} needs the router's option versioned: true`));
  });

  it.each([
    [{ placement: 'range' }, 'expected 1, got 0'],
    [{ placement: 'range', boundaries: ['b', 'a'] }, 'ascending order'],
    [{ placement: 'geographic' }, 'needs regions'],
    [{ directory: { x: 'db3' } }, 'directory names the shard "db3" (expected one of db1, db2)'],
    [{ regions: { eu: [] } }, 'non-empty lists'],
    [{ spare: 2 }, 'spare (2) must be less than the number of shards (2)'],
  ])('rejects %j before the run', (options, message) => {
    expect(() => scripted(options, [])).toThrow(message);
  });
});

it('a hot range receives most requests, and hashing shortens its queue', () => {
  const hot = runScenario(named('shard-router/hot-shard'), { seed: '1' });
  const hashed = withSettings(named('shard-router/hot-shard'), { 'parts.route.options.placement': 'hash' });
  const counts = callsByShard(hot).map(({ length }) => length);
  expect(counts[0]! / (counts[0]! + counts[1]! + counts[2]!)).toBeCloseTo(0.73, 1);
  const medianOf = ({ result }: typeof hot): number => result.parts![0]!.total.p50!;
  expect(medianOf(hot)).toBeGreaterThan(1.5 * medianOf(runScenario(hashed, { seed: '1' })));
});

it('only the keys of a shard that is down are unavailable', () => {
  const { history } = runScenario(named('shard-router/shard-down'), { seed: '1' }).result;
  const during = history.filter(({ time }) => time > 1_050_000 && time < 2_000_000);
  const keysWith = (...types: string[]) => new Set(during.filter((e) => types.includes(e.type)).map(({ key }) => key));
  expect(keysWith('ok')).toEqual(new Set(['x', 'z']));
  expect(keysWith('fail', 'info')).toEqual(new Set(['y']));
});

it('the placements have the derived hot spots and move the derived fractions of keys', () => {
  const { comparisons } = placements.run({ seed: '1', settings: { requests: 100 }, progress() {} });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  const measured = Object.fromEntries(comparisons.map(({ name, measured }) => [name, measured]));
  expect(measured['range, sequential keys: hottest shard']).toBe(100);
  expect(measured['range, skewed keys: hottest shard']).toBeGreaterThan(
    1.5 * measured['hash, skewed keys: hottest shard']!,
  );
  expect(measured['modulo: keys moved']).toBeGreaterThan(3 * measured['hash: keys moved']!);
});
