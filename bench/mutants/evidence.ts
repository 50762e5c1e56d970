// The searches that show a mutant to be harmful. Two of them know where the mutation is, which the benchmark does not.
import { withSettings, type Scenario, type Settings } from '../../harness/index.js';
import { fuzzSeed } from '../../analysis/search/fuzz/fuzz-seed.js';
import { withClaims } from '../first-drafts/claims.js';
import { cpuClock } from '../timing/cpu-clock.js';
import { mutate } from './mutate.js';
import { MUTANT_BUG, type Mutant } from './mutation.js';

export type SearchName = 'plain' | 'restarts' | 'crash-at-sync' | 'blackout-at-sync';

/** A seed that fails with the mutation, and passes without it. */
export interface Evidence {
  readonly search: SearchName;
  readonly seed: number;
  readonly property: string;
}

/** The benchmark's campaigns use lower seeds. */
const FIRST_SEED = 1_000_001;

const SYNC_MARK = 'reached-mutated-sync';

const clock = cpuClock();

function crashesAtSync(target: string, disk: object): Settings {
  const faults = ['0s', '400ms', '800ms', '1300ms', '1900ms'].map((from) => ({
    do: 'crash',
    target,
    when: { mark: SYNC_MARK, from },
    after: '9ms',
    for: '5ms',
    times: 2,
  }));
  return { faults: JSON.stringify(faults), disk: JSON.stringify({ syncLatency: '10ms', ...disk }) };
}

function settingsOf(search: SearchName, written: Scenario): Settings {
  // Only the protocols with `onDisk` are written for a disk that tears and reorders.
  const disk = written.protocol.onDisk === undefined ? {} : { torn: 0.5, reorder: 0.5 };
  const restarts = { do: 'crash', target: { random: 2 }, at: '200ms', for: '5ms', every: '170ms', times: 12 };
  switch (search) {
    case 'plain':
      return {};
    case 'restarts':
      return { faults: JSON.stringify([restarts]) };
    case 'crash-at-sync':
      return crashesAtSync('subject', disk);
    case 'blackout-at-sync':
      return crashesAtSync('all', disk);
  }
}

/** Returns a function that runs one seed of a search, and returns the evidence that the seed gives. */
export function searchOf(
  written: Scenario,
  mutant: Mutant,
  search: SearchName,
): (seed: number) => Evidence | undefined {
  const mutated = mutate(withClaims(written, 'none'), mutant, (node) => node.mark(SYNC_MARK));
  const marks = [...(mutated.protocol.marks ?? []), ...(mutant.kind === 'forgets' ? [] : [SYNC_MARK])];
  const settings = settingsOf(search, written);
  const scenario = withSettings({ ...mutated, protocol: { ...mutated.protocol, marks } }, settings);
  return (seed) => {
    const { verdict, property } = fuzzSeed(scenario, String(seed), { settings, bug: MUTANT_BUG });
    // A livelock can take a minute to detect, which is too slow for a benchmark.
    if (verdict !== 'violation' || property === null || property === 'no-livelock') return undefined;
    return fuzzSeed(scenario, String(seed), { settings }).verdict === 'ok' ? { search, seed, property } : undefined;
  };
}

/** Runs the searches for a mutant in turn, until one shows harm or the CPU time is used up. */
export function findEvidence(written: Scenario, mutant: Mutant, seconds: number): Evidence | undefined {
  const names: SearchName[] = mutant.kind === 'forgets' ? ['restarts', 'plain'] : ['crash-at-sync', 'blackout-at-sync'];
  const searches = names.map((name) => searchOf(written, mutant, name));
  const endNs = clock.nowNs() + seconds * 1e9;
  for (let seed = FIRST_SEED; clock.nowNs() < endNs; seed++) {
    for (const search of searches) {
      const evidence = search(seed);
      if (evidence !== undefined) return evidence;
    }
  }
  return undefined;
}
