import { expect, it } from 'vitest';
import { fuzzSeed } from '../../search/fuzz/fuzz-seed.js';
import { named, SEEDS } from '../scenarios/catalogue-runs.js';
import { CORE_PROTOCOLS } from '../subjects.js';

/** Two Generals has no storm, because no protocol can solve the problem if messages are lost. */
const WITH_STORM = CORE_PROTOCOLS.filter((protocol) => protocol !== 'two-generals');

// This is the sample for `npm test`. tests/scenarios/catalogue-fuzz.test.ts runs every storm with every strategy.
it.each(WITH_STORM)('the search finds no violation in %s/stormy', (protocol) => {
  for (const seed of SEEDS) {
    const { verdict, strategy, message } = fuzzSeed(named(`${protocol}/stormy`), seed, { settings: {} });
    expect(verdict, `seed ${seed} (${strategy}): ${message}`).toBe('ok');
  }
});
