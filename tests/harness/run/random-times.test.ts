import { describe, expect, it } from 'vitest';
import { writtenOut } from '../../../analysis/diagnosis/shrink/explicit-plan.js';
import { makeRepro } from '../../../analysis/diagnosis/repro/repro.js';
import { ms } from '../../../engine/index.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { withPlan } from '../../../harness/run/plan.js';
import { requireUnits } from '../../../harness/schema/duration-units.js';
import { mean } from '../../../harness/statistics.js';
import { skipSteady } from '../../../harness/timeline/skip-steady.js';
import { scenarioNamed } from '../../../scenarios/catalogue.js';

function withFault(timing: object, settings: Record<string, string> = {}): Scenario {
  const faults = JSON.stringify([{ do: 'crash', target: 'n1', ...timing }]);
  return withSettings(scenarioNamed('raft/happy-path') as Scenario, { faults, until: '100ms', ...settings });
}
const injected = (scenario: Scenario, seed: number) =>
  runScenario(scenario, { seed: String(seed), warnings: false }).result.struckFaults[0]!;
const EARLY = { uniform: ['20ms', '60ms'] };

describe('a distribution as the time of a fault', () => {
  it('gives each seed and each field its own draw', () => {
    const scenario = withFault({ at: EARLY, for: EARLY });
    const faults = Array.from({ length: 200 }, (_, seed) => injected(scenario, seed));
    const times = faults.map(({ at }) => at!);
    expect(Math.min(...times)).toSatisfy((first: number) => first >= ms(20) && first < ms(22));
    expect(Math.max(...times)).toSatisfy((last: number) => last <= ms(60) && last > ms(58));
    // Three standard errors are 2.5 ms.
    expect(Math.abs(mean(times) - ms(40))).toBeLessThan(2_500);
    expect(faults.filter((fault) => fault.at === fault.for)).toEqual([]);
  });

  it('is the same in every variant, and gives the run that its fixed time gives', () => {
    const scenario = withFault({ at: EARLY });
    const { at } = injected(scenario, 7);
    expect(injected(withFault({ at: EARLY }, { nodes: '3', 'options.heartbeatMs': '20' }), 7).at).toBe(at);
    const digestOf = (one: Scenario): string => runScenario(one, { seed: '7' }).result.digest;
    expect(digestOf(scenario)).toBe(digestOf(withFault({ at })));
  });

  it('delays a triggered fault', () => {
    const when = { mark: 'became-leader' };
    const timeOf = (after: unknown): number => injected(withFault({ when, after }, { until: '1s' }), 1).at!;
    expect(timeOf(EARLY) - timeOf('20ms')).toSatisfy((later: number) => later > 0 && later <= ms(40));
  });

  it('is a plain time in the plans of a repro, and when steady periods are skipped', () => {
    const scenario = withFault({ at: EARLY, for: EARLY }, { until: '2s' });
    const run = runScenario(scenario, { seed: '3' });
    const { plan, drawn } = writtenOut(scenario, makeRepro(run, {}));
    const { at } = run.result.struckFaults[0]!;
    for (const one of [plan, drawn]) expect(injected(withPlan(scenario, one), 99).at).toBe(at);
    expect(skipSteady(scenario, { seed: '3' }).scenario.faults).toMatchObject([{ at }]);
  });

  it('is refused with its path if it is invalid', () => {
    expect(() => withFault({ at: { uniform: ['2s', '1s'] } })).toThrow(/faults\.0\.at: uniform.*expected/);
    expect(() => withFault({ at: 'soon' })).toThrow(/faults\.0\.at: expected a duration such as 150ms/);
    expect(() => requireUnits([['faults.0.at', '{ "uniform": [20, 60] }']])).toThrow('such as 20ms');
  });
});
