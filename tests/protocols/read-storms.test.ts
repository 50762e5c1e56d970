import { describe, expect, it } from 'vitest';
import { fuzzSeed } from '../../search/index.js';
import { runScenario, withSettings } from '../../scenarios/index.js';
import { named } from '../scenarios/catalogue-runs.js';

type Change = { readonly bug: string } | { readonly settings: Readonly<Record<string, string>> };

/** What a seed of a storm ends in, without what a swarm adds. */
function first(storm: string, seed: string, change: Change = { settings: {} }): string {
  const scenario = 'settings' in change ? withSettings(named(storm), change.settings) : named(storm);
  const bug = 'bug' in change ? { bug: change.bug } : {};
  const { verdict, violations } = runScenario(scenario, { seed, evidence: false, ...bug });
  return violations[0]?.property ?? verdict;
}

describe('storms of the ways to read', () => {
  it.each<[storm: string, seed: string, change: Change, property: string]>([
    // Clients that go from server to server, and servers that are asked for more than they promise.
    ['zab/stormy-local', '1', { settings: { 'clients.target': 'random' } }, 'sequential'],
    ['zab/stormy-local', '1', { settings: { 'check.consistency': 'linearizable' } }, 'linearizable'],
    // The primary answers with a write that only it has, and loses it.
    ['primary-backup/stormy-local', '6', { bug: 'reads-local' }, 'strong-eventual'],
    ['primary-backup/stormy-replica', '1', { bug: 'applies-out-of-order' }, 'Same State'],
    ['primary-backup/stormy-replica', '2', { settings: { 'check.consistency': 'strong-eventual' } }, 'strong-eventual'],
    // Quorums that do not meet.
    ['quorum/stormy-read-one', '1', { settings: { 'options.w': '2' } }, 'regular'],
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
  ])('%s, seed %s: with %o it breaks, without it all holds', (storm, seed, change, property) => {
    expect(first(storm, seed, change)).toBe(property);
    expect(first(storm, seed)).toBe('ok');
  });

  it.each([
    // All last writes of a key were lost, so that the one before them counted; a replica was behind while the faults went on.
    ['5001763'],
    // After the last fault, no read came late enough to tell.
    ['5001434'],
  ])('raft/stormy-local, seed %s of a campaign: nothing has to converge while faults last', (seed) => {
    expect(fuzzSeed(named('raft/stormy-local'), seed, { settings: {} }).verdict).toBe('ok');
  });
});
