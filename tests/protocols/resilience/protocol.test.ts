import { describe, expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import type { Resilience } from '../../../protocols/resilience/protocol.js';
import { policies } from '../../../scenarios/resilience/experiments/policies.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

it('hedging removes the tail, and Raft executes each hedged write once', () => {
  const scenario = named('resilience/hedging');
  const hedged = runScenario(scenario, { seed: '1' });
  const plain = runScenario(withSettings(scenario, { 'parts.proxy.options.hedgeAfterMs': 'null' }), { seed: '1' });
  expect(hedged.verdict).toBe('ok');
  expect(hedged.result.marks.get('retried-session-request')).toBeGreaterThan(0);
  expect(hedged.result.latencies.all.p99).toBeLessThan(ms(200));
  expect(plain.result.latencies.all.p99).toBeGreaterThan(ms(500));
  expect(runScenario(scenario, { seed: '1', bug: 'new-key-per-attempt' }).violations[0]?.property).toBe('linearizable');
});

it('the experiment finds the predicted policies to end the storm, and matches the formulas', () => {
  const { comparisons } = policies.run({ seed: '1', settings: { runs: 1, requests: 100 }, progress: () => {} });
  expect(comparisons).toHaveLength(24);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});

describe('resilience/stormy fails', () => {
  const seeds = Array.from({ length: 20 }, (_, i) => String(i + 1));
  const failure = (sabotage: Parameters<typeof overridesNode<Resilience>>[0]): string =>
    assertFailsWithoutGuarantee('resilience/stormy', inPart('proxy', overridesNode(sabotage)), seeds);

  it('if attempts carry no idempotency key', () => {
    expect(
      failure((node) => ({
        forward: (port, request, context, options) =>
          node.forward(port, request, context, { ...options, session: null }),
      })),
    ).toBe('linearizable');
  });
  it('if the budget is ignored', () => {
    expect(failure(({ options }) => ({ options: { ...options, retryBudget: null } }))).toBe('Retry Budget');
  });
  it('if the bulkhead admits one operation too many', () => {
    expect(failure(({ options }) => ({ options: { ...options, concurrencyMax: 3 } }))).toBe('Bulkhead Limit');
  });
});
