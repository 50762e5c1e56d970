import { describe, expect, it } from 'vitest';
import { notCheckedIn } from '../../harness/check/coverage.js';
import { runScenario, type Scenario } from '../../harness/index.js';
import { asBuiltIn } from '../../harness/wording/edit-advice.js';
import { mainGaps } from '../../analysis/report/main-gaps.js';
import { catalogue } from '../../scenarios/index.js';
import { campaignGaps } from '../../analysis/search/fuzz/campaign-gaps.js';
import { NO_RUNS } from '../../analysis/search/fuzz/campaign-tally.js';
import { fuzzSeed } from '../../analysis/search/fuzz/fuzz-seed.js';
import { strategyOf } from '../../analysis/search/strategies/portfolio.js';
import { SOAK } from '../checkers/soak.js';
import { named } from './catalogue-runs.js';
import { editAdviceIn } from './edit-advice.js';
import { addsFaults } from '../../harness/swarm/adds-faults.js';

/** Returns the first failing seed, counting from 1. */
function firstFound(scenario: Scenario, bug: string, seedsMax: number): number | null {
  for (let seed = 1; seed <= seedsMax; seed++)
    if (fuzzSeed(scenario, `${seed}`, { settings: {}, bug }).verdict === 'violation') return seed;
  return null;
}

/** Returns the first seeds of each strategy that applies to the scenario. */
function seedsOfEachStrategy(scenario: Scenario): string[] {
  const seeds = Array.from({ length: 60 * SOAK }, (_, i) => `${i + 1}`);
  const byStrategy = Map.groupBy(seeds, (seed) => strategyOf(scenario, seed).strategy);
  return [...byStrategy.values()].flatMap((own) => own.slice(0, SOAK));
}

const targets = catalogue.filter((entry): entry is Scenario => entry.kind === 'scenario' && addsFaults(entry));

describe('swarms', () => {
  it.each(targets.map((scenario) => [scenario.name, asBuiltIn(scenario)] as const))(
    'find no violation in the correct %s, and do not advise editing it',
    (_, scenario) => {
      // The tests of each protocol run its main storms with more seeds.
      for (const seed of seedsOfEachStrategy(scenario)) {
        const {
          verdict,
          strategy,
          message,
          checks = [],
          warnings,
          reach,
          missed,
        } = fuzzSeed(scenario, seed, { settings: {} });
        expect(verdict, `seed ${seed} (${strategy}): ${message}`).toBe('ok');
        expect(warnings?.find(({ isQuestion }) => isQuestion)?.message, `seed ${seed}`).toBeUndefined();
        const idle = notCheckedIn(checks);
        const notChecked = [
          ...idle,
          ...campaignGaps({ ...NO_RUNS, runs: 1, reach: reach!, missed: missed ?? null }, idle),
        ];
        const { shown } = mainGaps({ notChecked, reach }, 'campaign');
        expect(editAdviceIn([...notChecked, ...shown], warnings), `seed ${seed}`).toEqual([]);
      }
    },
  );

  // `splitbrain zoo raft` measures how many seeds find each bug.
  it.each([
    ['counts-votes-not-voters', 60],
    ['clears-vote-on-leader', 60],
    ['compares-length-only', 60],
    ['skips-log-check', 5],
    ['refuses-only-if-both-higher', 5],
    ['truncates-unconditionally', 5],
    ['credits-wrong-follower', 5],
    ['reads-local', 10],
    ['reads-before-own-term-commit', 10],
    ['commits-past-new-entries', 10],
  ])('find %s in raft/stormy within %d seeds', (bug, seedsMax) => {
    expect(firstFound(named('raft/stormy'), bug, seedsMax)).not.toBeNull();
  });

  // These bugs appear only with few nodes, with an even number of nodes, or with options and clock faults that the
  // protocol's standard storm does not use.
  it.each([
    ['raft/stormy-small', 'forgets-vote', 15],
    ['split-brain/stormy-small', 'half-is-enough', 5],
    ['chang-roberts/stormy-small', 'sleeper-swallows', 10],
    ['flood-max/stormy-small', 'speaks-once', 15],
    ['leases/stormy-clocks', 'ignores-drift', 15],
  ])('%s finds %s within %d seeds', (storm, bug, seedsMax) => {
    expect(firstFound(named(storm), bug, seedsMax)).not.toBeNull();
  });

  it.each(['skips-log-check', 'refuses-only-if-both-higher', 'truncates-unconditionally', 'credits-wrong-follower'])(
    'find %s in raft/leader-crash',
    (bug) => {
      expect(firstFound(named('raft/leader-crash'), bug, 20)).not.toBeNull();
    },
  );
});

it('a clock can change its drift while its node is paused', () => {
  const frozen = (driftPpm: number): Scenario['faults'] => [
    { do: 'pause', target: 'all', at: 1_000_000, for: 1_000_000 },
    { do: 'clock', target: 'all', driftPpm, at: 1_700_000, for: 600_000 },
  ];
  for (const driftPpm of [-500_000, 500_000]) {
    const faults = frozen(driftPpm) ?? [];
    expect(runScenario(named('raft/happy-path'), { seed: '1', faults }).verdict).toBe('ok');
  }
});
