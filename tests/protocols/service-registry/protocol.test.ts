import { expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { ServiceRegistry } from '../../../protocols/service-registry/protocol.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

function run(name: string, settings: Record<string, string> = {}) {
  return runScenario(withSettings(named(`service-registry/${name}`), settings), { seed: '1' }).result;
}

it('lists a crashed instance until its lease expires, and again after it restarts', () => {
  const { history, marks } = run('instance-crash');
  const lost = history.filter(({ type, error }) => type === 'info' && error === 'timed out').map(({ time }) => time);
  expect(lost.length).toBeGreaterThan(2);
  // The last renewal is at 1002 ms, the lease lasts 600 ms, and the resolver waits 100 ms for a reply.
  expect(Math.max(...lost)).toBeLessThan(ms(1_710));
  expect([marks.get('instance-expired'), marks.get('instance-registered')]).toEqual([1, 4]);
});

it('expires the instances that it cannot reach', () => {
  const { history, marks } = run('partitioned');
  expect(marks.get('instance-expired')).toBe(3);
  expect(history.filter(({ error }) => error === 'no instance is registered').length).toBeGreaterThan(20);
});

it('keeps a renewed lease, and drops a deregistered or silent instance', () => {
  const { parts, marks } = run('self-registration');
  expect([parts![0]!.total.ok, marks.get('instance-expired')]).toEqual([8, 1]);
  const answers: unknown[] = [];
  const listening = overridesNode<ServiceRegistry>((node) => ({
    reply(ref, result) {
      if (Array.isArray(result)) answers.push(result);
      node.reply(ref, result);
    },
  }));
  const scenario = named('service-registry/self-registration');
  runScenario({ ...scenario, protocol: inPart('registry', listening)(scenario.protocol) }, { seed: '1' });
  expect(answers).toEqual([['leaves', 'renews', 'silent'], ['renews', 'silent'], ['renews']]);
});

it('does not answer with an empty list just after a restart', () => {
  const { history } = run('self-registration', {
    faults: JSON.stringify([{ do: 'crash', target: 'registry', at: '350ms', for: '10ms' }]),
  });
  expect(history.flatMap(({ error }) => error ?? [])).toEqual(['the registry has just started']);
});

it('rejects a probe that the instances do not handle', () => {
  expect(() => run('instance-crash', { 'parts.registry.options.probe': 'ping' })).toThrow(
    'app does not handle the probe ping; set the option probe to one of work, health',
  );
});

it('the storm fails if leases do not expire', () => {
  const endless = overridesNode<ServiceRegistry>((node) => ({ options: { ...node.options, leaseMs: 1e9 } }));
  const seeds = Array.from({ length: 20 }, (_, i) => String(i + 1));
  expect(assertFailsWithoutGuarantee('service-registry/stormy', inPart('registry', endless), seeds)).toBe(
    'Leases Expire',
  );
});
