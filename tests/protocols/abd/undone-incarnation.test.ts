import { expect, it } from 'vitest';
import { ms } from '../../../engine/index.js';
import { runScenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

it('a single writer may issue a tag again if a crash has undone its whole incarnation', () => {
  const faults = [{ do: 'crash', target: 'n1', at: ms(100), for: ms(1), times: 40, every: ms(30) }];
  const disk = { syncLatency: { constant: ms(100) } };
  const clients = { opening: { until: ms(1_300), keys: 1, timeout: ms(20), think: { constant: ms(1) } } };
  expect(runScenario(scenarioNamed('abd/single-writer'), { seed: '1', faults, disk, clients }).violations).toEqual([]);
});
