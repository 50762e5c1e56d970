import { expect, it, vi } from 'vitest';
import type * as budget from '../../checkers/budget.js';
// An isolated test compiles its imports afresh, so this one avoids the whole catalogue.
import { scenarios } from '../../scenarios/bully/index.js';
import { runScenario } from '../../harness/run/run.js';
import { defineScenario, type ScenarioDefinition } from '../../harness/schema/scenario.js';

vi.mock('../../checkers/budget.js', async (original) => ({
  ...(await original<typeof budget>()),
  DEFAULT_BUDGET: { steps: 3, memoryBytes: 1_000_000 },
}));

it.each([[[]], [[{ do: 'crash', whom: 'n1', at: 1_000_000 } as const]]])(
  'a property that exhausts its budget leaves the run undecided, even with added faults: %j',
  (faults) => {
    const scenario = defineScenario(
      scenarios.find(({ name }) => name === 'bully/returning-coordinator') as ScenarioDefinition,
    );
    const { verdict, undecided, properties } = runScenario(scenario, { seed: '1', faults });
    expect(properties.map(({ exhausted }) => exhausted)).toContain('steps');
    expect([verdict, undecided]).toEqual(['undecided', expect.stringContaining('the step budget ran out after')]);
  },
);
