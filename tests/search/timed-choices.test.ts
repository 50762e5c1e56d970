import { expect, it } from 'vitest';
import { runRepro, tryRepro, writtenOut, type Repro } from '../../search/index.js';
import {
  defaultsExcept,
  copyingByTime,
  nonDefaultChoices,
  overridesOf,
  type TimedChoices,
} from '../../search/shrink/timed-choices.js';
import { scenarioNamed, type Scenario } from '../../scenarios/index.js';

const like: TimedChoices = { timeout: { dull: 0.5, times: [10, 20, 20, 40], values: [0.1, 0.2, 0.3, 0.4] } };

function drawnAt(times: readonly number[], choices = like, stream = 'timeout'): number[] {
  const revise = copyingByTime(choices);
  return times.map((now) => revise(0.99, stream, 0.5, now));
}

it.each([
  [
    'at the same times, each choice is its own, also where two are made at once',
    [10, 20, 20, 40],
    [0.1, 0.2, 0.3, 0.4],
  ],
  ['without the first ones, the last keeps its value', [38], [0.4]],
  [
    'one more choice repeats the one before it, and uses up no later one',
    [10, 12, 21, 41, 90],
    [0.1, 0.1, 0.2, 0.4, 0.4],
  ],
])('%s', (_, times, values) => expect(drawnAt(times)).toEqual(values));

it('a stream that the first run did not have is dull, and so are choices that are left out', () => {
  expect(drawnAt([10], like, 'other')).toEqual([0.5]);
  const fewer = defaultsExcept(like, nonDefaultChoices(like).slice(2, 3));
  expect(drawnAt([10, 20, 20, 40], fewer)).toEqual([0.5, 0.5, 0.3, 0.5]);
  expect(overridesOf(fewer)).toEqual({ 'timeout#3': 0.3 });
});

it('a run follows its own choices to the same end, by their times and by their keys', () => {
  const scenario = { ...(scenarioNamed('raft/stormy') as Scenario), until: 1_500_000 };
  const repro: Repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
  const { choices } = writtenOut(scenario, repro);
  const other = { ...repro, seed: '2', others: 'dull' } as const;
  expect(tryRepro(scenario, { ...other, like: choices })).toEqual(tryRepro(scenario, repro));
  expect(runRepro(scenario, { ...other, overrides: overridesOf(choices) }).result.digest).toBe(
    runRepro(scenario, repro).result.digest,
  );
});
