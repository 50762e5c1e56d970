import { expect, test } from 'vitest';
import { defineProtocol } from '../../engine/index.js';
import { REPRO_FORMAT } from '../../harness/schema/repro-schema.js';
import { election } from '../../teaching/exercises/election.js';
import { scenarioOfGoal } from '../../teaching/exercises/index.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';

test('the playground opens a run that has the former name of a goal', () => {
  const engine = new LiveEngine();
  for (const goal of election.goals) engine.register(scenarioOfGoal(election, goal, defineProtocol({ name: 'idle' })));
  const repro = { format: REPRO_FORMAT, version: 1, scenario: 'election/nor-after-crashes', seed: '1' };
  const { header } = engine.open(JSON.stringify(repro));
  expect(header.scenario).toBe('election/elects-exactly-one-leader-when-voters-restart');
});
