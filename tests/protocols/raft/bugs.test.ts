import { expect, it } from 'vitest';
import { Simulation } from '../../../engine/index.js';
import { simulationConfig, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

// tests/scenarios/catalogue-bugs.test.ts checks that each planted bug is found in its own scenario.

it('clears-vote-on-leader: a server’s second vote elects a second leader in the same term', () => {
  const scenario = scenarioNamed('raft/bug-delayed-vote-request') as Scenario;
  const config = simulationConfig(scenario, { seed: '1', bug: 'clears-vote-on-leader' });
  const { violations } = new Simulation({ ...config, continueAfterViolation: true }).run();
  expect(violations.map(({ property }) => property)).toContain('Election Safety');
});
