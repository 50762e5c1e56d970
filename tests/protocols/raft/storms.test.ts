import { describe, expect, it } from 'vitest';
import type { RaftBug } from '../../../protocols/raft/bugs.js';
import { runScenario, scenarioNamed, type Scenario } from '../../../scenarios/index.js';

/**
 * Returns the first violated property, or the verdict if there is no violation. The run excludes the extra faults that
 * a campaign would add.
 */
function first(storm: string, seed: string, bug?: RaftBug): string {
  const scenario = scenarioNamed(storm) as Scenario;
  const { verdict, violations } = runScenario(scenario, {
    seed,
    evidence: false,
    ...(bug === undefined ? {} : { bug }),
  });
  return violations[0]?.property ?? verdict;
}

describe('seeds of a storm that find a planted bug', () => {
  it.each<[string, string, RaftBug, string]>([
    ['raft/stormy-late-messages', '9', 'counts-outdated-heartbeats', 'linearizable'],
    ['raft/stormy-reads', '262', 'credits-refused-snapshot', 'linearizable'],
    ['raft/stormy-snapshots', '5', 'trusts-log-behind-snapshot', 'Log Matching'],
    ['raft/stormy-snapshots', '11', 'cuts-log-with-snapshot', 'progress'],
  ])('%s, seed %s, finds %s, and the correct protocol passes', (storm, seed, bug, property) => {
    expect(first(storm, seed, bug)).toBe(property);
    expect(first(storm, seed)).toBe('ok');
  });
});
