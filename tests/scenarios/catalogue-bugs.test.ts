import { describe, expect, it } from 'vitest';
import { protocols } from '../../harness/index.js';
import { NIGHTLY, sampled } from '../optional.js';
import { named, runs, SEEDS } from './catalogue-runs.js';

const bugs = protocols.flatMap((protocol) =>
  Object.entries(protocol.bugs).map(([bug, { property, scenario }]) => ({ protocol, bug, property, scenario })),
);

const seeds = sampled(SEEDS, { every: 3 });

describe.each(bugs)('$protocol.name with $bug', ({ protocol, bug, property, scenario }) => {
  // One run of this scenario takes ten seconds. tests/protocols/raft/storms.test.ts also finds its bug.
  const tier = scenario === 'raft/bug-torn-compaction' ? NIGHTLY : {};

  it(`violates ${property} in ${scenario} with every seed`, tier, () => {
    const shows = named(scenario);
    expect(shows.protocol.name).toBe(protocol.name);
    expect(runs(shows, bug, seeds).map(({ violations }) => violations[0]?.property)).toEqual(seeds.map(() => property));
    // catalogue.test.ts checks that the scenario has the expected outcome without the bug.
    expect(shows.expects ?? 'ok').toBe('ok');
  });
});
