import { expect, it } from 'vitest';
import { runRepro, tryRepro, writtenOut, type Repro } from '../../../analysis/diagnosis/index.js';
import {
  defaultsExcept,
  copyingByTime,
  nonDefaultChoices,
  overridesOf,
  type TimedChoices,
} from '../../../analysis/diagnosis/shrink/timed-choices.js';
import type { Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

const like: TimedChoices = { timeout: { defaultDraw: 0.5, times: [10, 20, 20, 40], values: [0.1, 0.2, 0.3, 0.4] } };

function drawnAt(times: readonly number[], choices = like, stream = 'timeout'): number[] {
  const revise = copyingByTime(choices);
  return times.map((now) => revise(0.99, stream, 0.5, now));
}

it.each([
  [
    'at the original times, each choice keeps its value, even if two are simultaneous',
    [10, 20, 20, 40],
    [0.1, 0.2, 0.3, 0.4],
  ],
  ['if earlier choices are removed, the last one keeps its value', [38], [0.4]],
  [
    'an extra choice repeats the previous value and does not consume the next value',
    [10, 12, 21, 41, 90],
    [0.1, 0.1, 0.2, 0.4, 0.4],
  ],
])('%s', (_, times, values) => expect(drawnAt(times)).toEqual(values));

it('unknown streams and removed choices use the default', () => {
  expect(drawnAt([10], like, 'other')).toEqual([0.5]);
  const fewer = defaultsExcept(like, nonDefaultChoices(like).slice(2, 3));
  expect(drawnAt([10, 20, 20, 40], fewer)).toEqual([0.5, 0.5, 0.3, 0.5]);
  expect(overridesOf(fewer)).toEqual({ 'timeout#3': 0.3 });
});

it('a run is reproduced by replaying its choices, whether they are matched by time or by key', () => {
  const scenario = { ...(scenarioNamed('raft/stormy') as Scenario), until: 1_500_000 };
  const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
  const { choices } = writtenOut(scenario, repro);
  const other = { ...repro, seed: '2', others: 'default' } as const;
  expect(tryRepro(scenario, { ...other, like: choices })).toEqual(tryRepro(scenario, repro));
  expect(runRepro(scenario, { ...other, overrides: overridesOf(choices) }).result.digest).toBe(
    runRepro(scenario, repro).result.digest,
  );
});
