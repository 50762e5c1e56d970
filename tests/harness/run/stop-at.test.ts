import { describe, expect, it } from 'vitest';
import { ms, Simulation } from '../../../engine/index.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { planNotes } from '../../../harness/run/plan-notes.js';
import { simulationConfig } from '../../../harness/run/run.js';
import { scenarioNamed } from '../../../scenarios/catalogue.js';

const CRASH = { faults: [{ do: 'crash', target: 'leader', at: '600ms' }], until: '2s' };
const NEW_LEADER = { mark: 'became-leader', after: 'crash' };

function raft(fields: Record<string, string | object>): Scenario {
  const settings = Object.entries(fields).map(([key, value]) => [
    key,
    typeof value === 'string' ? value : JSON.stringify(value),
  ]);
  return withSettings(
    scenarioNamed('raft/happy-path') as Scenario,
    Object.fromEntries(settings) as Record<string, string>,
  );
}

describe('stopAt', () => {
  const whole = runScenario(raft(CRASH), { seed: '1', trace: 'events' }).result.trace!;
  const [first, second] = [...whole.events(['mark'])].filter(({ name }) => name === 'became-leader');

  it.each([
    { stopAt: { mark: 'became-leader' }, mark: first },
    { stopAt: { mark: ['elected', 'became-leader'] }, mark: first },
    { stopAt: NEW_LEADER, mark: second },
    { stopAt: { mark: 'became-leader', after: 'fault' }, mark: second },
    { stopAt: { mark: 'became-leader', after: 'became-leader' }, mark: second },
  ])('ends the same run after the step of $stopAt', ({ stopAt, mark }) => {
    const { result } = runScenario(raft({ ...CRASH, stopAt }), { seed: '1', trace: 'events' });
    expect(result).toMatchObject({ ending: 'reached-mark', virtualTime: mark!.time });
    expect(result.trace!.event(mark!.id)).toEqual(mark);
  });

  it('passes, and has one digest in each execution mode and after a rewind', () => {
    const scenario = raft({ ...CRASH, stopAt: NEW_LEADER });
    const run = runScenario(scenario, { seed: '1' });
    expect(run.verdict).toBe('ok');
    expect(planNotes(run)).toEqual([expect.stringContaining('stopped at the mark "became-leader"')]);
    const live = new Simulation(simulationConfig(scenario, { seed: '1', live: true, executionMode: 'recorded' }));
    live.run();
    live.goTo({ time: ms(10) });
    expect(live.run().digest).toBe(run.result.digest);
  });

  it('says so if the mark never comes', () => {
    const run = runScenario(raft({ until: '500ms', stopAt: { mark: 'became-leder' } }), { seed: '1' });
    expect(run.result.ending).toBe('finished');
    expect(planNotes(run)).toEqual([expect.stringMatching(/"became-leder" never occurred.*became-leader/)]);
  });

  it('is followed by the final reads', () => {
    const { result, verdict } = runScenario(raft({ ...CRASH, stopAt: NEW_LEADER, finalReads: 'true' }), { seed: '1' });
    expect([verdict, result.ending, result.finalPhase!.from]).toEqual(['ok', 'reached-mark', second!.time]);
    expect(result.finalPhase!.answered).toBeGreaterThan(0);
  });

  it('leaves a deadline after the mark unchecked, and fails one before it', () => {
    const runWith = (progress: string) => runScenario(raft({ ...CRASH, stopAt: NEW_LEADER, progress }), { seed: '1' });
    const { verdict, coverage } = runWith('1s');
    expect([verdict, coverage.find(({ check }) => check === 'progress')?.reason]).toEqual([
      'ok',
      expect.stringContaining('stopAt'),
    ]);
    expect(runWith('50ms').violations).toMatchObject([{ property: 'progress' }]);
  });

  it('checks the history up to the mark', () => {
    const settings = { ...CRASH, stopAt: NEW_LEADER };
    expect(runScenario(raft(settings), { seed: '1' }).judgement?.verdict).toBe('ok');
  });

  it('refuses an empty list of marks', () => {
    expect(() => raft({ stopAt: { mark: [] } })).toThrow('stopAt.mark');
    const config = simulationConfig(raft({}), { seed: '1' });
    expect(() => new Simulation({ ...config, stopAt: 'became-leader' as never })).toThrow('stopAt: expected');
  });
});
