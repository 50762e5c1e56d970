import { expect, it } from 'vitest';
import { LeastCluster } from '../../bench/floor/least-cluster.js';
import { QueueScheduler, SimjsScheduler } from '../../bench/floor/schedulers.js';
import { runScenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

const scenario = scenarioNamed('raft/leader-crash');
const everything = { copies: true, invariants: true };

it.each([QueueScheduler, SimjsScheduler])(
  'the minimal engine on %o does about as much work as the real one',
  (Loop) => {
    const { steps } = new LeastCluster(scenario.protocol, new Loop(), everything, '1').run();
    const real = runScenario(scenario, { seed: '1' }).result.statistics.steps;
    expect(steps / real).toBeGreaterThan(0.7);
    expect(steps / real).toBeLessThan(1.4);
  },
);

it('the minimal engine calls the invariants', () => {
  const invariants = [{ name: 'Planted', memory: () => null, afterStep: () => 'broken' }];
  const cluster = new LeastCluster({ ...scenario.protocol, invariants }, new QueueScheduler(), everything, '1');
  expect(() => cluster.run()).toThrow('Planted: broken');
});
