import { expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { Resolver } from '../../../protocols/resolver/protocol.js';
import { ttl } from '../../../scenarios/resolver/experiments/ttl.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

function run(name: string, settings: Record<string, string> = {}) {
  return runScenario(withSettings(named(`resolver/${name}`), settings), { seed: '1' }).result;
}

it.each([1_500, 3_000])('sends requests to a dead address until its TTL of %i ms expires', (ttlMs) => {
  const { history } = run('dead-address', { 'parts.dns.options.ttlMs': String(ttlMs) });
  const lost = history.filter(({ error }) => error === 'timed out').map(({ time }) => time / ms(1));
  // The first lookup is soon after 50 ms, and the resolver waits 100 ms for a reply.
  expect(Math.abs(Math.max(...lost) - (ttlMs + 150))).toBeLessThan(150);
});

it('makes one lookup per TTL, however many requests wait for it', () => {
  const { parts } = run('dead-address', { 'network.latency': '50ms' });
  expect(parts![0]!.total.queueMax).toBeGreaterThan(1);
  expect(parts![1]!.total.ok).toBe(2);
});

it('fails requests while the registry is down, unless it serves stale addresses', () => {
  expect(run('registry-down').latencies.all.failed).toBeGreaterThan(50);
  const { latencies, marks } = run('serve-stale');
  expect([latencies.all.failed, marks.get('lookup-failed')]).toEqual([0, 3]);
});

it('caches an empty answer for negativeTtlMs', () => {
  const faults = JSON.stringify([{ do: 'crash', target: 'app', at: '0s', for: '1s' }]);
  const served = (negativeTtlMs: string): number =>
    run('dead-address', { faults, 'parts.dns.options.negativeTtlMs': negativeTtlMs }).latencies.all.ok;
  expect(served('100')).toBeGreaterThan(100);
  expect(served('10000')).toBe(0);
});

it('ignores a registered address that is not a node of its backend', () => {
  const script = JSON.stringify([
    { at: '0s', client: 'c1', target: 'registry', request: 'register', args: { service: 'app', address: 'x' } },
  ]);
  const { ending, latencies } = run('dead-address', { script, faults: '[]' });
  expect([ending, latencies.all.failed]).toEqual(['finished', 0]);
});

it('the storm fails if the cache does not expire', () => {
  const endless = overridesNode<Resolver>((node) => ({ options: { ...node.options, ttlMs: 1e9 } }));
  expect(assertFailsWithoutGuarantee('resolver/stormy', inPart('dns', endless))).toBe('Fresh Addresses');
});

it('the experiment agrees with its formula', () => {
  const { comparisons } = ttl.run({ seed: '1', settings: { crashes: 4 }, progress() {} });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  expect(comparisons.at(-1)!.measured).toBeGreaterThan(2 * comparisons[0]!.measured);
});
