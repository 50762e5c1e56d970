import { describe, expect, it } from 'vitest';
import type { RaftBug } from '../../../protocols/raft/shape.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineScenario, runScenario, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

/**
 * Returns the first violated property, or the verdict if there is no violation. The run excludes the extra faults that
 * a campaign would add. A run with a bug is not continued in search of warnings.
 */
function first(storm: string, seed: string, bug?: RaftBug): string {
  const scenario = scenarioNamed(storm) as Scenario;
  const { verdict, violations } = runScenario(scenario, {
    seed,
    evidence: false,
    ...(bug === undefined ? {} : { bug, warnings: false }),
  });
  return violations[0]?.property ?? verdict;
}

describe('seeds of a storm that find a planted bug', () => {
  it.each<[string, string, RaftBug, string]>([
    ['raft/stormy-late-messages', '9', 'counts-outdated-heartbeats', 'linearizable'],
    ['raft/stormy-reads', '116', 'credits-refused-snapshot', 'linearizable'],
    ['raft/stormy-snapshots', '5', 'trusts-log-behind-snapshot', 'Log Matching'],
    ['raft/stormy-snapshots', '15', 'cuts-log-with-snapshot', 'progress'],
  ])('%s, seed %s, finds %s, and the correct protocol passes', (storm, seed, bug, property) => {
    expect(first(storm, seed, bug)).toBe(property);
    expect(first(storm, seed)).toBe('ok');
  });
});

// Seed 402 of upload/stormy first found this false alarm. With seed 2, n1 wins term 1 twice.
it('a single server may lose the entries of a term whose vote it never synced', () => {
  const scenario = defineScenario({
    name: 'single',
    summary: 'One server with a slow disk crashes repeatedly.',
    protocol: raft,
    nodes: 1,
    disk: { syncLatency: { constant: '300ms' } },
    clients: { count: 3, keys: 2, timeout: '100ms', operations: [{ request: 'read' }, { request: 'write' }] },
    faults: [{ do: 'crash', target: 'n1', at: '400ms', for: '10ms', every: '450ms', times: 6 }],
    until: '5s',
  });
  for (const seed of ['2', '3', '4']) expect(runScenario(scenario, { seed }).violations).toEqual([]);
});
