// Plans allow for faults that are in effect exactly from their start to their end.

import { expect, it } from 'vitest';
import { repeatsUntilEnd } from '../../../engine/faults/fault.js';
import { ms } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { SeededDraws } from '../../../harness/swarm/seeded-draws.js';
import { withFewerRestarts } from '../../../analysis/search/strategies/dense/fewer-restarts.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { marks, probe } from '../../engine/probe.js';

const protocol = probe({
  onStart(node) {
    node.mark('started');
    node.setTimer('beat', ms(50));
  },
  onTimer: {
    beat(node) {
      node.broadcast({ type: 'Beat' });
      node.setTimer('beat', ms(50));
    },
  },
  onMessage: { Beat: (node, _, from) => node.mark('heard', from) },
});
const beating = (fields) => defineScenario({ name: 'beats', summary: 'Beats.', protocol, until: '2s', ...fields });
const SEEDS = Array.from({ length: 100 }, (_, i) => String(i + 1));
const faultsOf = (scenario) => SEEDS.flatMap((seed) => drawSwarm(scenario, seed).added.faults ?? []);

it('no drawn fault revives a node that the scenario has crashed for good', () => {
  const faults = [{ do: 'crash', target: 'n3', at: '500ms' }];
  const scenario = beating({ nodes: 3, faults, swarm: { families: ['crash', 'membership'] } });
  const runs = SEEDS.map((seed) =>
    runScenario(scenario, { seed, trace: 'events', ...drawSwarm(scenario, seed).added }),
  );
  const starts = runs.flatMap(({ result }) => marks(result, 'started')).filter(({ time }) => time > ms(500));
  expect(new Set(starts.map(({ node }) => node))).toEqual(new Set(['n1', 'n2']));
});

it('a cluster of six nodes gets partitions with a bare majority, and also without any', () => {
  const scenario = beating({ nodes: 6, swarm: { families: ['partition'], nodesMin: 6 } });
  const sizes = faultsOf(scenario)
    .filter(({ shape }) => shape?.halves === true || shape?.isolate?.of === 'all')
    .map(({ shape }, i) => {
      const faults = [{ do: 'partition', shape, at: 0 }];
      const heard = marks(
        runScenario(scenario, { seed: String(i), faults, trace: 'events', until: ms(90) }).result,
        'heard',
      );
      return Math.max(
        ...['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].map((id) => heard.filter(({ node }) => node === id).length + 1),
      );
    });
  expect(new Set(sizes)).toEqual(new Set([3, 4]));
});

it('a drawn jump of a clock stays', () => {
  const jumps = faultsOf(beating({ nodes: 3, swarm: { families: ['clock'] } })).filter(
    ({ jump }) => jump !== undefined,
  );
  expect(new Set(jumps.map((fault) => fault.for))).toEqual(new Set([undefined]));
});

it('a crash that is thinned out to one injection is not repeated until the run ends', () => {
  const crashes = Array.from({ length: 30 }, (_, at) => ({
    do: 'crash',
    target: 'n1',
    at,
    for: 1,
    every: 100,
    times: 5,
  }));
  const kept = withFewerRestarts(new SeededDraws('1'), crashes);
  expect(kept.length).toBeGreaterThan(0);
  expect(kept.filter(repeatsUntilEnd)).toEqual([]);
});
