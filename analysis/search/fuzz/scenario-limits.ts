import { definedFields, getOrInsert } from '../../../base/maps.js';
import {
  addedTotals,
  bugOf,
  disabledBug,
  editAdvice,
  experimentsOf,
  finalInvariantsOf,
  totalsOfGaps,
  totalsOfRun,
  variedOptions,
  type CheckTotal,
  type Scenario,
} from '../../../harness/search-entry.js';
import { omitsTwins } from '../strategies/portfolio.js';
import { endingsCoverage } from '../strategies/recipes/short-walks.js';
import { omittedSearch } from './omitted-search.js';
import type { SeedLedger } from './seed-ledger.js';
import type { SeedOutcome } from './seed-outcome.js';

const NO_TWINS = {
  check: 'Byzantine nodes',
  reason: 'the protocol tolerates some, but swarm.families omits byzantine or swarm.strategies omits twins',
  isRequired: false,
};

const omissions = new WeakMap<Scenario, readonly CheckTotal[]>();

/** Adds the limits that follow from a seed's scenario, rather than from its runs. */
export function withLimitsOfScenario(outcome: SeedOutcome, { scenario, seed, options }: SeedLedger): SeedOutcome {
  const checks = outcome.checks && withSkippedFinalChecks(scenario, outcome.checks);
  const omitted = getOrInsert(omissions, scenario, () => omittedChecks(scenario));
  const disabled = disabledInCampaign(scenario, bugOf(scenario, { ...options, seed }));
  if (omitted.length === 0 && disabled.length === 0) return { ...outcome, ...definedFields({ checks }) };
  return { ...outcome, checks: addedTotals([...disabled, ...(checks ?? [])], omitted) };
}

/** Returns an entry if the scenario's options disable the planted bug, and the swarm tries no value that enables it. */
function disabledInCampaign(scenario: Scenario, bug: string | undefined): CheckTotal[] {
  const disabled = disabledBug(scenario, bug);
  // An upgrade may change the options, or the protocol itself.
  if (disabled.length === 0 || scenario.swarm?.upgrade !== undefined) return [];
  const isEnabledBy = (option: string, value: unknown): boolean =>
    disabledBug({ ...scenario, options: { ...scenario.options, [option]: value } }, bug).length === 0;
  const varied = variedOptions(scenario).flatMap((together) => Object.entries(together));
  const isEverEnabled = varied.some(([option, values]) => values!.some((value) => isEnabledBy(option, value)));
  return isEverEnabled ? [] : totalsOfGaps(disabled);
}

function omittedChecks(scenario: Scenario): readonly CheckTotal[] {
  return totalsOfRun([
    ...(omitsTwins(scenario) ? [NO_TWINS] : []),
    ...omittedSearch(scenario),
    ...endingsCoverage(scenario),
  ]);
}

/** Marks the totals of one seed whose runs all stopped before a final check that needs a full run. */
function withSkippedFinalChecks(scenario: Scenario, totals: readonly CheckTotal[]): readonly CheckTotal[] {
  // The seeds of a sweep are experiments, and no sample of runs.
  if (experimentsOf(scenario) !== undefined) return totals;
  const names = finalInvariantsOf(scenario.protocol).map(({ name }) => name);
  return totals.map((total) =>
    total.code === 'cut-off' && names.includes(total.check)
      ? { ...total, skipped: { runs: 1, advice: adviceFor(scenario) } }
      : total,
  );
}

function adviceFor(scenario: Scenario): string {
  if (scenario.prefix !== undefined) return 'runs that continue a script check only safety, so fuzz a scenario too';
  const advice = editAdvice(scenario, ', so set swarm.permanent to true (check anyway) or false (no such runs)');
  return `a run ends early if a node stays down${advice}`;
}
