import { describe, expect, it } from 'vitest';
import { testSeeds } from '../../../host/api/test-support/seed-test.js';
import { ms, type AnyProtocol } from '../../../engine/index.js';
import { runScenario, type ScenarioRun } from '../../../harness/index.js';
import { drawSwarm } from '../../../analysis/search/strategies/draw-swarm.js';
import { measureScenario } from '../../../host/tasks/study/measure-scenario.js';
import { fuzzSeed, type FuzzOptions } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { runSwarm } from './run-swarm.js';
import { planOf } from '../../../analysis/search/strategies/plan-of.js';
import { STRATEGIES } from '../../../analysis/search/strategies/portfolio.js';
import type { Strategy } from '../../../analysis/search/strategies/strategy.js';
import { failingIn, type CountedRuns } from './fails-once.js';

const UNREPEATED = /Calm was violated \(a storm broke out\).*state outside the nodes/;

function optionsFor(strategy: Strategy): FuzzOptions {
  return { settings: {}, assignment: { strategy, turn: 0 } };
}

describe.each([
  { kind: 'an invariant', when: 'step', fields: { progress: '500ms', swarm: { byzantine: 1 } } },
  { kind: 'a final check', when: 'end', fields: { clients: undefined, swarm: { byzantine: 1 } } },
] as const)('$kind that fails only in the nth run of a seed', ({ when, fields }) => {
  it.each(STRATEGIES)('violates determinism with $name', (strategy) => {
    const sound = failingIn(() => false, fields, when);
    expect(fuzzSeed(sound.scenario, '1', optionsFor(strategy)).verdict).toBe('ok');
    let failures = 0;
    for (let n = 1; n <= sound.counts.runs; n++) {
      const { scenario, counts } = failingIn((run) => run === n, fields, when);
      const { seed, property, message } = fuzzSeed(scenario, '1', optionsFor(strategy));
      // A schedule of `phases` makes no final checks.
      if (counts.violations === 0) continue;
      expect({ n, seed, property }).toEqual({ n, seed: '1', property: 'determinism' });
      expect(message).toMatch(UNREPEATED);
      failures++;
    }
    expect(failures).toBeGreaterThan(0);
  });
});

describe('a violation that recurs, in a run that the strategy replaces with a passing one', () => {
  const forgetful: Strategy = {
    name: 'forgetful',
    *propose({ scenario }) {
      yield { plan: planOf(scenario, {}), checks: 'none', isExtra: true };
      yield { plan: planOf(scenario, { until: ms(1_000) }) };
    },
  };

  it.each([
    { kind: 'safety', when: 'step', property: 'Calm' },
    { kind: 'liveness', when: 'end', property: null },
  ] as const)('of $kind leaves the seed with the property $property', ({ when, property }) => {
    const { scenario } = failingIn((run) => run !== 2, {}, when);
    expect(fuzzSeed(scenario, '1', optionsFor(forgetful)).property).toBe(property);
  });
});

it('runSwarm keeps the violation of a run that could have ended early', () => {
  const { scenario } = failingIn((run) => run === 1);
  const plan = { ...drawSwarm(scenario, '1'), endOnRecoveryFrom: ms(1_500) };
  expect(runSwarm(scenario, '1', plan, {}, 'direct').violations[0]?.message).toMatch(UNREPEATED);
});

it('a run keeps a violation in the repetitions with which it examines an endless exchange of messages', () => {
  const runWithEcho = ({ scenario }: CountedRuns): ScenarioRun => {
    const onMessage: AnyProtocol['onMessage'] = { Ping: (node, message, from) => node.send(from, message) };
    return runScenario({ ...scenario, protocol: { ...scenario.protocol, onMessage } }, { seed: '1' });
  };
  const fields = { clients: undefined, until: '80ms' };
  const sound = failingIn(() => false, fields);
  expect(runWithEcho(sound).verdict).toBe('ok');
  expect(sound.counts.runs).toBeGreaterThan(1);
  for (let n = 2; n <= sound.counts.runs; n++)
    expect(runWithEcho(failingIn((run) => run === n, fields)).violations[0]?.message).toMatch(UNREPEATED);
  // The healthy system, which is the second run, repeats this violation. The repetition of the first run must not.
  expect(runWithEcho(failingIn((run) => run > 1, fields)).violations[0]?.message).toMatch(UNREPEATED);
});

it('a study keeps the violation of its pilot run', () => {
  const { scenario } = failingIn((run) => run === 1, { until: '60s' });
  expect(measureScenario(scenario, { seed: '1', timers: [], skipsSteady: true }, {}).violated).toBe('determinism');
});

it.each([1, 2, 3, 4, 5, 8])('a test reports a violation that only the first %i runs have', async (last) => {
  const { scenario } = failingIn((run) => run <= last);
  const text = await testSeeds(scenario, { seeds: 1 }, 'testScenario(scenario').then(() => '✓', String);
  expect(text.replaceAll(/\s+/g, ' ')).toMatch(/violation: determinism.*Calm.*a storm broke out/);
  expect(text).not.toContain('✓');
});
