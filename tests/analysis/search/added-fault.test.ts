import { expect, it } from 'vitest';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { tryVariation } from '../../../analysis/search/fixes/try-variation.js';
import { freedomOf, variationOf } from '../../../analysis/search/fixes/variation.js';

const LEASE = ms(300);

/** A node may act for 300 ms after its start. With the wall clock, it gives up if it sees that clock go back. */
function leaseScenario(clock, swarm = {}) {
  function isValid(node) {
    const { volatile } = node;
    const now = node[clock]();
    volatile.start ??= now;
    volatile.hasEnded ||= now < volatile.latest || now - volatile.start > LEASE;
    volatile.latest = now;
    return !volatile.hasEnded;
  }
  const protocol = defineProtocol({
    name: 'lease',
    durable: () => ({ hasStarted: false }),
    volatile: () => ({ start: null, latest: 0, hasEnded: false }),
    onStart(node) {
      node.volatile.hasEnded = node.durable.hasStarted;
      node.durable.hasStarted = true;
      node.setTimer('tick', 0);
    },
    onTimer: {
      tick(node) {
        if (isValid(node) && node.monotonic() > 1.2 * LEASE) throw new Error('acted too late');
        node.setTimer('tick', ms(10));
      },
    },
    onRequest: { ping: (node, { ref }) => node.reply(ref, null) },
  });
  return defineScenario({
    protocol,
    name: 'lease',
    summary: 'A.',
    nodes: 1,
    until: '2s',
    clocks: true,
    swarm,
  });
}

const REPRO = {
  format: 'splitbrain-repro',
  version: 1,
  scenario: 'lease',
  seed: '1',
  plan: {
    nodes: 1,
    until: ms(2_000),
    clocks: true,
    script: [{ at: ms(600), client: 'c1', request: 'ping', args: {} }],
    faults: [{ do: 'clock', target: 'n1', jump: -ms(900), at: ms(100) }],
  },
};

function variationsOf(scenario) {
  const freedom = freedomOf(scenario, REPRO);
  return Array.from({ length: 60 }, (_, i) => variationOf(REPRO, freedom, i + 1));
}

const failuresOf = (scenario) =>
  variationsOf(scenario).flatMap((repro) => tryVariation(scenario, repro, {}).failure ?? []);
const kindsIn = (scenario) =>
  [...new Set(variationsOf(scenario).flatMap(({ plan }) => plan.faults.map((fault) => fault.do)))].sort();

it('a pause gets past a guard against the jump of a clock, and the true fix passes', () => {
  expect(failuresOf(leaseScenario('wall')).length).toBeGreaterThan(0);
  expect(failuresOf(leaseScenario('wall', { families: ['clock'] }))).toEqual([]);
  expect(failuresOf(leaseScenario('monotonic'))).toEqual([]);
});

it('a variation gains only faults that the swarm allows', () => {
  expect(kindsIn(leaseScenario('wall', { families: ['clock', 'crash'] }))).toEqual(['clock', 'crash']);
  expect(kindsIn(leaseScenario('wall', { faultsMax: 1 }))).toEqual(['clock']);
});
