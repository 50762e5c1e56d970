import { describe, expect, it } from 'vitest';
import { commit } from '../../bench/explore/commit.js';
import { election } from '../../bench/explore/election.js';
import { hasSpin, runSpin } from '../../bench/explore/spin.js';
import { withSettings, type Scenario, type Settings } from '../../harness/index.js';
import { buildModel } from '../../analysis/search/explore/model/build-model.js';
import type { SearchOptions } from '../../analysis/search/explore/search/search-types.js';
import { NIGHTLY } from '../optional.js';
import { searchToEnd } from '../analysis/search/explore/search-to-end.js';

const FULL = { symmetry: false, partialOrder: false };

function explore(scenario: Scenario, nodes: number, settings: Settings, options: SearchOptions) {
  return searchToEnd(buildModel(withSettings(scenario, settings), { bounds: { nodes } }), options);
}

function spin(name: string, defines: Record<string, number>) {
  return runSpin({ file: `bench/explore/${name}.pml`, defines, hashBits: 16, optimization: '-O0' });
}

// In `.ci/run all` these tests run, and fail, without SPIN.
describe.skipIf(process.env['CI'] === undefined && !hasSpin())('the same model in SPIN', NIGHTLY, () => {
  it('has as many states and transitions for an election', () => {
    const { states, transitions, errors } = spin('election', { TERMS: 1, VOTES_TWICE: 0 });
    expect(errors).toBe(0);
    expect(explore(election, 3, { 'options.terms': '1' }, FULL)).toMatchObject({ verdict: 'ok', states, transitions });
  });

  it('has as many states and transitions for two-phase commit', () => {
    const { states, transitions, errors } = spin('commit', { PARTICIPANTS: 4, COMMITS_EARLY: 0 });
    expect(errors).toBe(0);
    expect(explore(commit, 5, {}, FULL)).toMatchObject({ verdict: 'ok', states, transitions });
  });
});

describe.each([
  {
    scenario: election,
    nodes: 3,
    settings: { 'options.terms': '1' },
    bug: 'votesTwice',
    property: 'one-leader-per-term',
  },
  { scenario: commit, nodes: 4, settings: {}, bug: 'commitsEarly', property: 'atomicity' },
])('the reductions of $scenario.name', ({ scenario, nodes, settings, bug, property }) => {
  const reductions = [{ partialOrder: false }, { symmetry: false }, {}];

  it('visit fewer states, and find no violation', () => {
    const full = explore(scenario, nodes, settings, FULL);
    for (const options of reductions) {
      const { verdict, states } = explore(scenario, nodes, settings, options);
      expect(verdict).toBe('ok');
      expect(states).toBeLessThan(full.states);
    }
  });

  it('find the planted bug in as few steps as the full search', () => {
    const [full, ...reduced] = [FULL, ...reductions].map(
      (options) => explore(scenario, nodes, { ...settings, [`options.${bug}`]: 'true' }, options).counterexample,
    );
    for (const counterexample of reduced) {
      expect(counterexample).toMatchObject({ kind: 'safety', violation: { property } });
      expect(counterexample?.steps).toHaveLength(full!.steps.length);
    }
  });
});
