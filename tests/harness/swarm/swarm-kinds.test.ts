import { expect, it } from 'vitest';
import { defineScenario, type Scenario, type ScenarioInput } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { raft } from '../../../protocols/raft/protocol.js';

const storm = (swarm: ScenarioInput['swarm']): Scenario =>
  defineScenario({ name: 'storm', summary: 'Many faults.', protocol: raft, nodes: 3, until: '5s', swarm });

/** Counts the seeds, out of 60, whose plan has a fault of this kind. */
function seedsWith(kind: string, scenario: Scenario): number {
  const plans = Array.from({ length: 60 }, (_, seed) => drawSwarm(scenario, String(seed)).added);
  return plans.filter(({ faults = [] }) => faults.some((fault) => fault.do === kind)).length;
}

it('swarm.kinds makes a rare kind frequent, and allows its family', () => {
  expect(seedsWith('slow', storm({}))).toBeLessThan(8);
  expect(seedsWith('slow', storm({ kinds: ['slow'] }))).toBeGreaterThan(20);
  expect(seedsWith('disk', storm({}))).toBe(0);
  expect(seedsWith('disk', storm({ kinds: ['disk'] }))).toBeGreaterThan(20);
});

it.each<[ScenarioInput['swarm'], string]>([
  [{ kinds: ['slow'], families: ['crash'] }, 'slow requires pause in swarm.families'],
  [{ kinds: ['heal'] }, 'swarm.kinds.0'],
])('rejects %j, which could never be drawn', (swarm, message) => expect(() => storm(swarm)).toThrow(message));
