import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { BudgetMeter } from '../../../checkers/budget.js';
import { scenarios } from '../../../scenarios/bully/index.js';
import { runScenario } from '../../../harness/run/run.js';
import { defineScenario, type ScenarioDefinition } from '../../../harness/schema/scenario.js';

beforeEach(() => void vi.spyOn(BudgetMeter.prototype, 'left', 'get').mockReturnValue(0));
afterEach(() => vi.restoreAllMocks());

it.each([[[]], [[{ do: 'crash', target: 'n1', at: 1_000_000 } as const]]])(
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
