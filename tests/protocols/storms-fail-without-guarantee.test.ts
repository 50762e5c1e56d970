import { describe, expect, it } from 'vitest';
import { runScenario, type Scenario } from '../../harness/index.js';
import { catalogue } from '../../scenarios/index.js';
import { assertFailsWithoutGuarantee } from '../laws/fails-without-guarantee.js';
import { membershipSabotages, neverCommits, sabotages } from './sabotages.js';

/**
 * With `SOAK` set, every storm runs against every sabotaged variant. Otherwise, each storm runs only against the first
 * variant, and is skipped if an earlier storm has the same properties and duration.
 */
const isExhaustive = process.env['SOAK'] !== undefined;

const storms = catalogue.filter(
  (entry): entry is Scenario => entry.kind === 'scenario' && /\/stormy(-|$)/.test(entry.name),
);

function areAlike(a: Scenario, b: Scenario): boolean {
  return a.until === b.until && a.input.properties === b.input.properties;
}

describe.each(Object.entries(sabotages))('the storms of %s', (protocol, variants) => {
  const cases = storms
    .filter((storm) => storm.protocol.name === protocol)
    .filter((storm, i, all) => isExhaustive || !all.slice(0, i).some((earlier) => areAlike(earlier, storm)))
    .flatMap(({ name }) =>
      Object.entries(variants)
        .slice(0, isExhaustive ? undefined : 1)
        .map(([flaw, sabotage]) => [name, flaw, sabotage] as const),
    );

  it.each(cases)('%s fails if the protocol %s', (storm, _, sabotage) => {
    expect(() => assertFailsWithoutGuarantee(storm, sabotage)).not.toThrow();
  });
});

it.each(Object.entries(membershipSabotages))('%s fails if the membership never changes', (storm, sabotage) => {
  expect(assertFailsWithoutGuarantee(storm, sabotage)).toMatch(/ changes$/);
});

// If swarm testing picks a slow disk, even a correct protocol may commit nothing, so these storms cannot treat the
// absence of commits as a violation.
it.each(
  storms.filter(({ protocol }) => protocol.name === 'two-phase-commit').map((storm) => [storm.name, storm] as const),
)('%s is undecided if no transaction commits', (_, storm) => {
  for (const sabotage of Object.values(neverCommits).slice(0, isExhaustive ? undefined : 1)) {
    const { undecided } = runScenario({ ...storm, protocol: sabotage(storm.protocol) }, { seed: '1' });
    expect(undecided).toContain('a transaction commits was not checked');
  }
});
