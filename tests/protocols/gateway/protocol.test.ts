import { expect, it } from 'vitest';
import type { Gateway } from '../../../protocols/gateway/protocol.js';
import { tailAtScale } from '../../../scenarios/gateway/experiments/tail-at-scale.js';
import { runScenario } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, inPart, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

it('a strangler migration moves the traffic, and its rollback ends the errors', () => {
  const { verdict, result } = runScenario(named('gateway/strangler'), { seed: '1' });
  expect(verdict).toBe('ok');
  const [api, monolith, service] = result.parts!.map(({ windows }) => windows);
  const share = (i: number): number => service![i]!.offered / (service![i]!.offered + monolith![i]!.offered);
  // The windows last 500 ms. The bad release starts in window 5, and the rollback follows in window 6.
  expect([1, 7, 11, 12].map(share)).toEqual([0, 0, 1, 1]);
  expect(share(4)).toBeGreaterThan(0.2);
  expect(share(4)).toBeLessThan(0.8);
  expect(api![5]!.failed).toBeGreaterThan(3);
  expect([...api!.slice(0, 5), ...api!.slice(7)].filter(({ failed }) => failed > 0)).toEqual([]);
});

it('a fan-out to 100 servers that are slow 1% of the time is slow 63% of the time', () => {
  const { comparisons } = tailAtScale.run({ seed: '1', settings: { requests: 40 }, progress: () => {} });
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
  expect(comparisons.find(({ name }) => name.includes('all, fan-out 100'))!.expected).toBeCloseTo(0.634, 3);
});

it('gateway/stormy fails if the gateway nodes send a key to different stores', () => {
  const diverges = overridesNode<Gateway>((node) => ({
    forward: (port, request, context, options) =>
      node.forward(port, request, context, node.id === 'api-1' ? { ...options, to: 'other' } : options),
  }));
  expect(assertFailsWithoutGuarantee('gateway/stormy', inPart('api', diverges))).toBe('linearizable');
});
