import { expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';

const protocol = defineProtocol({
  name: 'echo',
  onStart: (node) => node.broadcast({ type: 'Echo' }),
  onMessage: { Echo: (node, _, from) => node.send(from, { type: 'Echo' }) },
});
const DUPLICATES = [{ do: 'link', rule: { duplicate: 0.5 } }];

function runWith(faults, budget = {}) {
  const fields = { nodes: 2, until: '1s', budget: { events: 500_000, ...budget } };
  return runScenario(defineScenario({ name: 'echo', summary: 'A test.', protocol, ...fields }), { seed: '1', faults });
}

it('soon ends a loop of messages that added duplicates multiply', () => {
  const { verdict, undecided } = runWith(DUPLICATES);
  expect(verdict).toBe('undecided');
  expect(undecided).toContain('20080 pending events');
});

it('leaves the same loop alone without duplicates', () => expect(runWith([]).result.ending).toBe('finished'));

it("keeps the scenario's own limit", () =>
  expect(runWith(DUPLICATES, { queue: 50 }).undecided).toContain('50 pending'));
