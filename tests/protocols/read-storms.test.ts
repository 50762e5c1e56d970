import { describe, expect, it } from 'vitest';
import { runScenario, withSettings } from '../../harness/index.js';
import { named } from '../scenarios/catalogue-runs.js';
import { fuzzKeptSeed } from '../analysis/search/kept-seed.js';

type Change = { readonly bug: string } | { readonly settings: Readonly<Record<string, string>> };

/** Returns the outcome of one seed of a storm, without swarm faults. */
function first(storm: string, seed: string, change: Change = { settings: {} }): string {
  const scenario = 'settings' in change ? withSettings(named(storm), change.settings) : named(storm);
  const bug = 'bug' in change ? { bug: change.bug } : {};
  const { verdict, violations } = runScenario(scenario, { seed, evidence: false, ...bug });
  return violations[0]?.property ?? verdict;
}

describe('storms for the read modes', () => {
  it.each<[storm: string, seed: string, change: Change, property: string]>([
    // These cases use clients that switch servers, or checks that demand more than the read mode guarantees.
    ['zab/stormy-local', '1', { settings: { 'clients.target': 'random' } }, 'sequential'],
    ['zab/stormy-local', '1', { settings: { 'check.consistency': 'linearizable' } }, 'linearizable'],
    // The primary returns a value that it has not replicated yet, and then loses that value.
    ['primary-backup/stormy-local', '3', { bug: 'reads-local' }, 'strong-eventual'],
    ['primary-backup/stormy-replica', '1', { bug: 'applies-out-of-order' }, 'Same State'],
    ['primary-backup/stormy-replica', '2', { settings: { 'check.consistency': 'strong-eventual' } }, 'strong-eventual'],
    // Quorums that do not intersect.
    ['quorum/stormy-read-one', '2', { settings: { 'options.w': '2' } }, 'regular'],
    ['quorum/stormy-read-all', '1', { settings: { 'options.r': '2' } }, 'regular'],
    ['transactions/stormy-repeatable-read', '1', { bug: 'releases-write-locks-early' }, 'strong-repeatable-read'],
    [
      'transactions/stormy-repeatable-read',
      '1',
      { settings: { 'options.level': 'read-committed' } },
      'strong-repeatable-read',
    ],
    ['transactions/stormy-read-committed', '1', { bug: 'releases-write-locks-early' }, 'strong-read-committed'],
    ['transactions/stormy-read-uncommitted', '1', { bug: 'replies-before-logging' }, 'strong-read-uncommitted'],
  ])('%s, seed %s: fails with %o and passes without it', (storm, seed, change, property) => {
    expect(first(storm, seed, change)).toBe(property);
    expect(first(storm, seed)).toBe('ok');
  });

  it.each([
    // With this seed, the final writes to a key were all lost. An earlier write therefore counted as the last one, and
    // a replica was still lagging while the faults continued.
    ['5001763'],
    // With this seed, no read happened long enough after the last fault for convergence to be checked.
    ['5001434'],
  ])('raft/stormy-local, campaign seed %s: convergence is not required while faults continue', (seed) => {
    expect(fuzzKeptSeed(named('raft/stormy-local'), seed).verdict).toBe('ok');
  });
});
