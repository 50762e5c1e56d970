import { expect, it } from 'vitest';
import { mergedCoverage, type ModelCoverage } from '../../../search/explore/model/coverage.js';

const unchecked = (names: string[]) => names.map((check) => ({ check, reason: 'nothing to check' }));

function seen(checked: string[], vacuous: string[], marks: string[]): ModelCoverage {
  return { checked, vacuous, goals: ['goal'], notChecked: unchecked(vacuous), assumptions: [], marks };
}

it('a property counts as checked if any thread has checked it', () => {
  const merged = mergedCoverage([seen(['a'], ['b', 'c'], ['y']), seen(['b'], ['a', 'c'], ['x', 'y'])]);
  expect(merged).toEqual(seen(['a', 'b'], ['c'], ['x', 'y']));
});
