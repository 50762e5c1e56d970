import { expect, it } from 'vitest';
import { defineProtocol, invariant } from '../../engine/index.js';
import { DETERMINISM } from '../../search/fuzz/determinism.js';
import { fuzzSeed, runRepro, shrink, tryRepro, writtenOut, type ShrinkHost } from '../../search/index.js';
import { defineScenario } from '../../scenarios/index.js';

interface Counter {
  durable: { list: { n: number }; seen: number };
  requests: { count: { args: object; result: boolean } };
}

/** A part of n1's state, behind the back of the engine. */
let kept: { n: number };

const counter = defineProtocol<Counter>({
  name: 'counter',
  summary: 'Each request counts, and n1 may count for others',
  durable: () => ({ list: { n: 0 }, seen: 0 }),
  onStart(node) {
    if (node.id === 'n1') kept = node.durable.list;
  },
  requests: { count: {} },
  onRequest: {
    count(node, { ref }) {
      try {
        kept.n += 1;
      } catch {
        // At the recorded speed this is a draft of a step that is over.
      }
      node.durable.seen += 1 + node.durable.list.n;
      node.reply(ref, true);
    },
  },
  invariants: [
    invariant({
      name: 'Few',
      says: 'No node counts far.',
      memory: () => null,
      afterStep: (_, { id, durable }) => (durable.seen > 2 ? `${id} has counted to ${durable.seen}` : null),
    }),
  ],
});

const scenario = defineScenario({
  protocol: counter,
  name: 'counter',
  summary: 'Three clients count.',
  nodes: 3,
  until: '2s',
  clients: { count: 3, operations: [{ request: 'count', args: {} }], think: '100ms' },
});

it('a run that ends differently at the two speeds is a failure, and shrinks as one', async () => {
  const { property, repro } = fuzzSeed(scenario, '1', { settings: {} });
  expect([property, repro?.property]).toEqual([DETERMINISM, DETERMINISM]);
  const host: ShrinkHost = {
    run: (repros) => Promise.resolve(repros.map((one) => tryRepro(scenario, one))),
    writeOut: (one) => Promise.resolve(writtenOut(scenario, one)),
    stopped: () => false,
  };
  const small = await shrink(repro!, host, { runsMax: 500 });
  expect([small!.faults, small!.operations]).toEqual([0, 1]);
  expect(runRepro(scenario, small!.repro).violations[0]).toMatchObject({ property: DETERMINISM });
});
