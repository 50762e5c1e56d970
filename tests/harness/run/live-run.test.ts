import { describe, expect, it } from 'vitest';
import { ms, seconds } from '../../../engine/index.js';
import { makeRepro, readRepro } from '../../../analysis/diagnosis/index.js';
import { openRun, runScenario, simulationConfig, type Scenario } from '../../../harness/index.js';
import { catalogue, scenarioNamed } from '../../../scenarios/index.js';
import { assertTravelsInTime } from '../../laws/index.js';
import { NIGHTLY, sampled } from '../../optional.js';

const storms = catalogue.filter(
  (entry): entry is Scenario => entry.kind === 'scenario' && /^[^/]+\/(.+\/)?stormy$/.test(entry.name),
);

describe('every protocol can be rewound', () => {
  it.each(sampled(storms, { every: 8 }).map((storm) => [storm.name, storm] as const))('%s', (_, storm) => {
    const config = simulationConfig(storm, { seed: '7' });
    // Stop early: this is long enough to include a few faults, and running the whole storm would test nothing more.
    assertTravelsInTime({ ...config, until: Math.min(config.until, seconds(3)) }, 6);
  });
});

describe('a run with manual interventions', () => {
  const scenario = scenarioNamed('raft/leader-crash') as Scenario;

  it('is checked, and its repro reproduces it', () => {
    const { simulation, finish } = openRun(scenario, { seed: '42' });
    simulation.runUntil((run) => run.world.nodes.some(({ id }) => run.role(id)?.name === 'leader'));
    const leader = simulation.world.nodes.find(({ id }) => simulation.role(id)?.name === 'leader')!.id;
    simulation.intervene({ do: 'partition', shape: { isolate: leader }, for: ms(500) });
    simulation.goTo({ time: seconds(2) });
    simulation.intervene({ do: 'request', client: 'c1', request: 'read', args: { key: 'x' } });
    const run = finish();
    expect(run.verdict).toBe('ok');
    expect(run.result.digest).not.toBe(runScenario(scenario, { seed: '42' }).result.digest);

    const repro = readRepro(JSON.stringify(makeRepro(run, {})), 'changed.json');
    expect(repro.interventions).toMatchObject([
      { do: 'partition', shape: { isolate: leader } },
      { do: 'request', afterTime: seconds(2) },
    ]);
    const { seed, interventions } = repro;
    expect(runScenario(scenario, { seed, ...(interventions && { interventions }) }).result.digest).toBe(repro.digest);
  });

  it('has its properties checked like a normal run', NIGHTLY, () => {
    const judged = catalogue.filter(
      (entry): entry is Scenario => entry.kind === 'scenario' && entry.properties !== undefined,
    );
    expect(judged.length).toBeGreaterThan(2);
    for (const one of judged.slice(0, 2)) {
      const usual = runScenario(one, { seed: '3' });
      const live = openRun(one, { seed: '3' }).finish();
      expect([one.name, live.verdict, live.properties]).toEqual([one.name, usual.verdict, usual.properties]);
    }
  });

  it.each([
    [{ do: 'lose', message: 'Ping', afterEvent: 3 }, 'expected a message ID (link, type and number)'],
    [{ do: 'heal' }, 'one of afterEvent and afterTime'],
    [{ do: 'heal', afterEvent: 1, afterTime: '2s' }, 'one of afterEvent and afterTime'],
    [{ do: 'crash', target: 'n1', at: '1s', afterEvent: 1 }, 'unknown key "at"'],
    [{ do: 'request', client: 'me', request: 'read', afterEvent: 1 }, 'expected a client name such as c1 or c2'],
  ])('is rejected if its repro contains %j', (intervention, message) => {
    const repro = {
      format: 'splitbrain-repro',
      version: 1,
      scenario: 'raft/leader-crash',
      seed: '1',
      interventions: [intervention],
    };
    expect(() => readRepro(JSON.stringify(repro), 'r.json')).toThrow(message);
  });
});
