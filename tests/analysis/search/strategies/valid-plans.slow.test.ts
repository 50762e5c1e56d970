import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readRepro } from '../../../../analysis/diagnosis/index.js';
import { defineProtocol } from '../../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../../harness/index.js';
import { inMacrotask } from '../../../../programs/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { STRATEGIES } from '../../../../analysis/search/strategies/portfolio.js';
import { scenarioOf } from '../../../programs/programs.js';
import { byTier } from '../../../optional.js';

const SOAK = Number(process.env['SOAK'] ?? 1);

const optional = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 2 });
const percentage = fc.integer({ min: 1, max: 90 });

/** Times are percentages of `until`, which is rarely a round number. */
const setups = fc.record({
  until: fc.integer({ min: 1_000, max: 9_999_999 }),
  nodes: fc.constantFrom(3, 3, 1, 2, 5),
  beats: fc.integer({ min: 2, max: 12 }),
  latency: fc.integer({ min: 1, max: 99_999 }),
  progress: optional(percentage),
  clientsStart: optional(fc.oneof(fc.constant(0), percentage)),
  families: optional(fc.subarray(['crash', 'pause', 'partition', 'link', 'clock'])),
  faultsMax: fc.constantFrom(undefined, undefined, undefined, 1, 2),
  firstSeed: fc.integer({ min: 1, max: 50 }),
});

function fieldsOf({ until, nodes, latency, progress, clientsStart, families, faultsMax }, strategies: string) {
  const timeAt = (percent: number): number => Math.floor((until * percent) / 100);
  const hasTwins = strategies === 'twins';
  const workload = { count: 1, target: 'random', think: { constant: timeAt(10) }, operations: [{ request: 'read' }] };
  return {
    until,
    nodes: hasTwins ? nodes + 3 : nodes,
    network: { latency: { uniform: [0, latency] } },
    ...(clientsStart !== undefined && {
      clients: { ...workload, start: timeAt(clientsStart) },
      ...(progress && { progress: timeAt(progress) }),
    }),
    swarm: {
      strategies,
      ...(hasTwins ? { byzantine: 1 } : families && { families }),
      ...(faultsMax !== undefined && { faultsMax }),
    },
  };
}

function withHandlers(setup, strategy: string): Scenario {
  const beat = (node) => {
    node.broadcast({ type: 'Beat' });
    node.setTimer('beat', Math.floor(setup.until / setup.beats));
  };
  const protocol = defineProtocol({
    name: 'beats',
    role: ({ id }) => ({ name: id === 'n2' ? 'leader' : 'follower' }),
    onStart: beat,
    onTimer: { beat },
    onMessage: { Beat() {} },
    onRequest: { read: (node, { ref }) => node.reply(ref, null) },
  });
  return defineScenario({ name: 'beats', summary: 'A test.', protocol, ...fieldsOf(setup, strategy) });
}

function withPrograms(setup, strategy: string): Scenario {
  const main = `
    const socket = require('node:dgram').createSocket('udp4').bind(7000);
    splitbrain.serve({ read: () => null });
    setInterval(() => {
      require('node:fs').writeFileSync('beat', 'x');
      socket.send('BEAT', 7000, 'n1');
    }, ${Math.max(500, setup.until / setup.beats / 1_000)});`;
  return scenarioOf({ 'main.js': main }, { define: { requests: ['read'] }, ...fieldsOf(setup, strategy) });
}

/** The engine throws for an invalid plan, and the schema of repros for one that could not be stored. */
function expectValidPlans(scenario: Scenario, firstSeed: number): void {
  const onRun = ({ isPartial: _, ...plan }) =>
    void readRepro(JSON.stringify({ format: 'splitbrain-repro', version: 1, scenario: 'beats', ...plan }), 'plan.json');
  for (const seed of [firstSeed, firstSeed + 1]) {
    const { property } = fuzzSeed(scenario, String(seed), { settings: {}, onRun });
    // A random progress limit may be shorter than a round trip.
    expect([null, 'progress']).toContain(property);
  }
}

const FIVE_SECONDS = {
  until: 5_000_000,
  nodes: 3,
  beats: 10,
  latency: 1_000,
  progress: 40,
  clientsStart: 0,
  firstSeed: 3,
};
const names = STRATEGIES.map(({ name }) => name).filter((name) => name !== 'self-model');

it.each(names)('%s gives valid plans for every scenario of handlers', async (strategy) => {
  const property = fc.property(setups, (setup) => expectValidPlans(withHandlers(setup, strategy), setup.firstSeed));
  await fc.assert(property, { seed: 1, numRuns: byTier(3, 15) * SOAK, endOnFailure: true });
});

it.each(names.filter((name) => name !== 'twins'))(
  '%s gives valid plans for every scenario of programs',
  async (strategy) => {
    const property = fc.property(setups, (setup) =>
      inMacrotask(() => expectValidPlans(withPrograms(setup, strategy), setup.firstSeed)),
    );
    await fc.assert(property, { seed: 1, numRuns: 2 * SOAK, endOnFailure: true, examples: [[FIVE_SECONDS]] });
  },
);
