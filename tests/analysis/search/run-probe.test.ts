import { describe, expect, it } from 'vitest';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { planOf } from '../../../analysis/search/strategies/plan-of.js';
import { ProbeCache } from '../../../analysis/search/strategies/probes/probe-cache.js';

const protocol = defineProtocol({
  name: 'register',
  durable: () => ({ value: null }),
  onStart(node, { reason }) {
    if (reason !== 'first' && node.bug('throws')) throw new Error('cannot restart');
    if (reason !== 'first' && node.bug('corrupts')) node.durable.value = 'garbage';
  },
  onRequest: { read: (node, { ref }) => node.reply(ref, node.durable.value) },
  bugs: {
    throws: { summary: 'A restart throws.', property: 'no-exceptions' },
    corrupts: { summary: 'A restart corrupts the value.', property: 'linearizable' },
  },
});

function scenarioWith(swarm) {
  const clients = { count: 1, think: '50ms', timeout: '100ms', operations: [{ request: 'read' }] };
  const check = { consistency: 'linearizable', model: 'kv' };
  return defineScenario({ name: 'a', summary: 'A.', protocol, nodes: 1, until: '3s', clients, check, swarm });
}

const FAULTS = [
  { do: 'clock', target: 'n1', driftPpm: 10, at: ms(50) },
  { do: 'crash', target: 'n1', at: ms(100), for: ms(50) },
];
const probes = new ProbeCache(({ scenario, probe }) => probe(planOf(scenario, { faults: FAULTS, until: ms(600) })));

/** Only its profiling run has faults. */
const strategy = {
  name: 'timid',
  *propose(context) {
    probes.get(context);
    yield { plan: planOf(context.scenario, {}) };
  },
};

const fuzz = (scenario, seed, bug) =>
  fuzzSeed(scenario, seed, { settings: {}, bug, assignment: { strategy, turn: 0 } });

describe('a violation in a profiling run', () => {
  it.each(['throws', 'corrupts'])('fails every seed that uses the run, if a node %s', (bug) => {
    const scenario = scenarioWith({});
    const { property } = protocol.bugs[bug];
    for (const seed of ['1', '2']) {
      const { repro, ...outcome } = fuzz(scenario, seed, bug);
      expect(outcome).toMatchObject({ seed, property, strategy: 'profiling-run' });
      expect(repro).toMatchObject({ origin: { seed }, faults: [{ for: ms(550) }, { for: ms(50) }] });
      expect(runRepro(scenario, repro)).toMatchObject({ violations: [{ property }], result: { digest: repro.digest } });
      expect(runRepro(scenario, { ...repro, bug: undefined }).verdict).toBe('ok');
    }
  });

  it.each([{ families: ['link'] }, { faultsMax: 1 }])(
    'is a warning of those seeds if %j rules out its faults',
    (swarm) => {
      const scenario = scenarioWith(swarm);
      for (const seed of ['1', '2'])
        expect(fuzz(scenario, seed, 'throws')).toMatchObject({
          verdict: 'ok',
          warnings: [{ first: seed, repro: { seed: 'probe', property: 'no-exceptions' } }],
        });
    },
  );
});
