import { expect, it } from 'vitest';
import { writtenOut } from '../../../analysis/diagnosis/index.js';
import { nearbyPlan, randomSubplan } from '../../../analysis/diagnosis/shrink/nearby-plans.js';
import { reproOf } from '../../../analysis/diagnosis/repro/repro.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { probe } from '../../engine/probe.js';

const protocol = probe({ onRequest: { ask: (node, { ref }) => node.reply(ref, null) } });

/** Returns the nodes to which the first client sends its requests in the shrinker's random variations of a run. */
function askedNodes(target) {
  const clients = { count: 1, operations: [{ request: 'ask' }], think: '200ms', target };
  const scenario = defineScenario({ name: 'a', summary: 'A.', protocol, nodes: 3, until: '1s', clients });
  const written = writtenOut(scenario, reproOf(runScenario(scenario, { seed: '1' }), {}));
  const plans = Array.from({ length: 200 }, (_, seed) =>
    [nearbyPlan, randomSubplan].map((vary) => vary(written.plan, written, String(seed))),
  );
  return new Set(plans.flat().flatMap(({ script }) => script.map((operation) => operation.target)));
}

it.each([
  { target: { nodes: ['n1'] }, asked: ['n1'] },
  { target: { nodes: ['n3'] }, asked: ['n3'] },
  { target: 'sticky', asked: ['n1'] },
  { target: 'random', asked: ['n1', 'n2', 'n3'] },
])('with the target $target, a smaller plan asks only $asked', ({ target, asked }) => {
  expect(askedNodes(target)).toEqual(new Set(asked));
});
