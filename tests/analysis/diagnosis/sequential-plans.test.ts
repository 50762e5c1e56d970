import { expect, it } from 'vitest';
import type { RunPlan } from '../../../harness/index.js';
import { sequentialPlans } from '../../../analysis/diagnosis/shrink/sequential-plans.js';

const second = 1_000_000;
const read = { at: 0, client: 'c1', request: 'read' } as const;
const write = { at: 0, client: 'c2', request: 'write' } as const;

it('tries every order of a few operations and faults', () => {
  const plan: RunPlan = { nodes: 2, script: [read, write], faults: [{ at: 5, do: 'crash', target: 'n1' }], until: 10 };
  const orders = sequentialPlans(plan).map(({ script = [], faults = [] }) =>
    [...script.map(({ request, at }) => ({ what: request, at })), ...faults.map(({ at }) => ({ what: 'crash', at }))]
      .sort((a, b) => a.at! - b.at!)
      .map(({ what }) => what)
      .join(', '),
  );
  expect(new Set(orders).size).toBe(6);
  expect(orders).toContain('write, crash, read');
});

it('either ends a fault before the next entry, or makes it span as many entries as before', () => {
  const crash = { at: 5, do: 'crash', target: 'n1', for: 20 } as const;
  const plan: RunPlan = { nodes: 2, script: [read, { ...write, at: 10 }], faults: [crash], until: 30 };
  const lasting = sequentialPlans(plan).flatMap(({ faults }) => faults!.map((fault) => fault.for));
  expect([...new Set(lasting)]).toEqual([0.05 * second, 0.5 * second, 1.5 * second]);
});
