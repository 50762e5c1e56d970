import { expect, it } from 'vitest';
import { TallySum } from '../../../analysis/search/fuzz/campaign-tally.js';
import { foldTotals } from '../../../analysis/search/fuzz/fold-totals.js';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { scenarioNamed } from '../../../scenarios/index.js';

function tallyOf(outcomes) {
  const sum = new TallySum();
  for (const outcome of outcomes) sum.take(outcome);
  return sum.tally();
}

const outcomes = Array.from({ length: 6 }, (_, i) =>
  fuzzSeed(scenarioNamed('abd/happy-path'), String(i + 1), { settings: {} }),
);
const undecided = { ...outcomes[2], verdict: 'undecided', message: 'no budget' };

it.each([
  ['all pass', outcomes],
  ['one is undecided', outcomes.with(2, undecided)],
  ['the first is undecided', outcomes.with(0, undecided)],
  ['there are none', []],
])('a batch has the same tally after folding, if %s', (_, batch) => {
  expect(tallyOf(foldTotals(batch))).toEqual(tallyOf(batch));
});

it('leaves the totals only with the last seed', () => {
  expect(foldTotals(outcomes).map(({ reach }) => reach !== undefined)).toEqual([
    false,
    false,
    false,
    false,
    false,
    true,
  ]);
});
