import type { NotChecked } from '../../../engine/index.js';
import { STOPPED_BEFORE_FINAL_CHECK } from '../../../engine/nodes/invariants.js';
import { editAdvice, experimentsOf, finalInvariantsOf, type Scenario } from '../../../harness/search-entry.js';
import type { CheckTotal } from './check-tally.js';

/** Marks the totals of one seed whose runs all stopped before a final check that needs a full run. */
export function withSkippedFinalChecks(scenario: Scenario, totals: readonly CheckTotal[]): readonly CheckTotal[] {
  // The seeds of a sweep are experiments, and no sample of runs.
  if (experimentsOf(scenario) !== undefined) return totals;
  const names = finalInvariantsOf(scenario.protocol).map(({ name }) => name);
  return totals.map((total) =>
    total.reason === STOPPED_BEFORE_FINAL_CHECK && names.includes(total.check)
      ? { ...total, skipped: { runs: 1, advice: adviceFor(scenario) } }
      : total,
  );
}

function adviceFor(scenario: Scenario): string {
  if (scenario.prefix !== undefined) return 'the continuations of a script check only safety, so fuzz a scenario too';
  const advice = editAdvice(scenario, ', so set swarm.permanent to true (check anyway) or false (no such runs)');
  return `a run ends early if a node stays down${advice}`;
}

/** Returns the final checks that a campaign made in fewer than half of its runs, each with a way to change that. */
export function rareFinalChecks(totals: readonly CheckTotal[], runs: number): NotChecked[] {
  return totals.flatMap(({ check, skipped }) => {
    if (skipped === undefined || skipped.runs <= runs / 2) return [];
    return { check, reason: `only ${runs - skipped.runs} of ${runs} runs reached its final check: ${skipped.advice}` };
  });
}
