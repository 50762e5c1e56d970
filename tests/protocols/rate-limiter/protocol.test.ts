import { describe, expect, it } from 'vitest';
import { ms, Simulation } from '../../../engine/index.js';
import { ALGORITHMS } from '../../../protocols/rate-limiter/algorithms.js';
import type { RateLimiter } from '../../../protocols/rate-limiter/protocol.js';
import { bursts } from '../../../scenarios/rate-limiter/experiments/bursts.js';
import { runScenario, simulationConfig, withSettings, type Scenario } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

function scenario(name: string, options: Record<string, string> = {}, more: Record<string, string> = {}): Scenario {
  const own = Object.entries(options).map(([option, value]) => [`parts.limiter.options.${option}`, value] as const);
  return withSettings(named(`rate-limiter/${name}`), { ...Object.fromEntries(own), ...more });
}

/** Returns the times, in milliseconds, at which the limiters called their backend. */
function forwarded(one: Scenario): number[] {
  const { result, violations } = runScenario(one, { seed: '1' });
  expect(violations).toEqual([]);
  const calls = result.parts![1]!.histories().get('app')!;
  return calls.flatMap(({ type, time }) => (type === 'invoke' ? [time / ms(1)] : []));
}

describe('a local limit', () => {
  it('admits twice the limit around the boundary of a fixed window, but not with a sliding log', () => {
    const times = forwarded(scenario('window-boundary'));
    expect(times).toHaveLength(10);
    expect(times.at(-1)! - times[0]!).toBeLessThanOrEqual(110);
    expect(forwarded(scenario('window-boundary', { algorithm: 'sliding-log' }))).toHaveLength(5);
  });

  it('spaces the requests of a leaky bucket evenly, and reports its queue', () => {
    expect(forwarded(scenario('smoothing'))).toEqual([101, 201, 301, 401, 501, 601]);
    expect(runScenario(scenario('smoothing'), { seed: '1' }).result.parts![0]!.total.queueMax).toBe(5);
  });

  it('applies to each node separately', () => {
    expect(forwarded(scenario('local-limits'))).toHaveLength(6);
  });

  it('forgets idle clients', () => {
    const perClient = scenario('window-boundary', { per: 'client', windowMs: '10' });
    const simulation = new Simulation(simulationConfig(perClient, { seed: '1' }));
    simulation.run();
    const { usage, admitted } = simulation.node('limiter-1')!.volatile as RateLimiter['volatile'];
    expect([admitted, [...usage.keys()]]).toEqual([14, ['c13', 'c14']]);
  });
});

describe('a shared limit', () => {
  it('admits exactly the limit when two limiters race with compare-and-set', () => {
    expect(forwarded(scenario('two-limiters'))).toHaveLength(3);
    expect(runScenario(scenario('two-limiters'), { seed: '1' }).result.marks.get('limit-conflict')).toBeGreaterThan(0);
  });

  it.each(ALGORITHMS)('%s exceeds its bound if they read and then write', (algorithm) => {
    const race = scenario('two-limiters', { algorithm }, { 'script.1.at': '1s' });
    expect(runScenario(race, { seed: '1' }).verdict).toBe('ok');
    expect(runScenario(race, { seed: '1', bug: 'read-then-write' }).violations[0]?.property).toBe('Rate Limit');
  });

  // Seed 1305 of the storm found that a limiter refused everything until its clock reached the stored time again.
  it.each(ALGORITHMS)('%s keeps admitting after the limiters restart with clocks that stepped back', (algorithm) => {
    const faults = JSON.stringify([
      { do: 'clock', target: 'limiter', jump: '-60s', at: '1105ms' },
      { do: 'crash', target: 'limiter', at: '1110ms', for: '1ms' },
    ]);
    const options = { algorithm, limit: '1', burst: '1', windowMs: '100' };
    const times = forwarded(scenario('skewed-clocks', options, { faults, clocks: 'true', until: '3s' }));
    expect(times.filter((time) => time > 1_120).length).toBeGreaterThan(0);
  });

  it('is separate for each key', () => {
    const keys = { 'script.0.args': JSON.stringify({ key: 'a' }), 'script.1.args': JSON.stringify({ key: 'b' }) };
    expect(forwarded(scenario('two-limiters', { per: 'key' }, keys))).toHaveLength(5);
  });

  it('refuses a request after conflictsMax conflicts', () => {
    const { history } = runScenario(scenario('two-limiters', { conflictsMax: '0' }), { seed: '1' }).result;
    expect(history.map(({ error }) => error)).toContain('too much contention for the rate limit');
  });

  it.each([
    ['refuse', 0],
    ['admit', 8],
  ])('with onStoreFailure: %s, forwards %i requests while the store is down', (onStoreFailure, count) => {
    const down = { faults: JSON.stringify([{ do: 'crash', target: 'db', at: '900ms' }]) };
    expect(forwarded(scenario('two-limiters', { onStoreFailure }, down))).toHaveLength(count);
  });
});

it('the storm fails if the limiters do not share their state', () => {
  const ownKeys = overridesNode<RateLimiter>((node) => ({
    call: (port, request, args, context, options) =>
      node.call(port, request, { ...(args as object), key: node.id }, context, options),
  }));
  expect(assertFailsWithoutGuarantee('rate-limiter/stormy', inPart('limiter', ownKeys))).toBe('Rate Limit');
});

it('every algorithm reaches its bound in the experiment, and none exceeds it', () => {
  const { comparisons } = bursts.run({ seed: '1', settings: { floods: 1 }, progress() {} });
  expect(comparisons.map(({ measured }) => measured)).toEqual([40, 40, 20, 20, 21, 39, 21, 39, 2, 20]);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
