import { definedFields } from '../../../base/maps.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';
import type { Repro } from '../../../analysis/diagnosis/repro/repro.js';
import type { Scenario, ScenarioRun } from '../../../harness/index.js';
import { searchSentence, undecidedText } from '../../../analysis/report/text/fix-search-lines.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import type { FixHost } from '../../../analysis/search/fixes/confirm-fix.js';
import { NO_EVIDENCE_OF_FIX } from '../../../analysis/report/text/earlier-rules-text.js';
import { fixPlanOf } from '../../../analysis/search/fixes/fix-plan.js';
import { SeedSequence } from '../../../analysis/search/fixes/seed-sequence.js';
import { tryVariation } from '../../../analysis/search/fixes/try-variation.js';
import { variationOf } from '../../../analysis/search/fixes/variation.js';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { isEarlier, RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { localFixHost } from '../../../analysis/search/fixes/local-fix-host.js';
import { runEvidence } from '../../../analysis/search/fixes/run-evidence.js';
import { failureText, type Advice } from './failure-text.js';
import { ScenarioFailure } from './scenario-failure.js';
import { simulate, simulateFailure } from './simulate.js';
import { fieldSettings, hasModulesPerNode } from '../../../harness/instances/modules-setting.js';
import { applySettings } from '../../input/loading/apply-settings.js';
import { appliesToOwnModules, compareModules, CONFIGURED_MODULES } from '../../workers/jobs/compare-modules.js';
import { confirmFixPerNode } from '../../../analysis/search/fixes/confirm-fix-per-node.js';
import { warnOfSharedModules } from './modules-test.js';
import { MARKS } from '../../../analysis/report/html/verdict-marks.js';
import { shrunk } from './shrunk.js';
import { gapText } from './warn-of-limits.js';
import { evidenceOfFix } from '../../../analysis/search/fixes/fix-evidence.js';
import { ONE_RUN, outcomeOf } from '../../../harness/verdict/outcome.js';

/** Options for `expectFixed`. */
export interface FixOptions {
  /** The number of runs, including the saved one. Default: 200, or 50 for a scenario of programs. */
  readonly runs?: number;
  /** An HTML file to write, which shows the failure in the visualizer. */
  readonly page?: string;
}

/**
 * Searches for the failure of a repro whose own run has passed.
 *
 * @param written the scenario without the repro's settings
 * @throws ScenarioFailure if the failure is found, or if the runs could not have shown it
 */
export async function testFix(written: Scenario, repro: Repro, runs: number, advice: Advice): Promise<void> {
  const shared = await applySettings(written, fieldSettings(repro.settings));
  const comparison = await compareModules(shared, { bug: repro.bug, repro, mayBeConfigured: true });
  const hostFor = async (searched: Repro): Promise<FixHost> =>
    localFixHost(await applySettings(written, searched.settings ?? {}), searched, (run) => simulate(shared, run));
  let search = await confirmFixPerNode(repro, comparison, hostFor, runs);
  const perNode = hasModulesPerNode(repro.settings)
    ? undefined
    : search.failures.find((failure) => hasModulesPerNode(failure.repro.settings));
  if (perNode !== undefined && !(await appliesToOwnModules(shared, perNode.repro)))
    search = await confirmFixPerNode(repro, CONFIGURED_MODULES, hostFor, runs);
  const sentence = searchSentence({ ...search, origin: originOf(repro) }, repro.property ?? '');
  const { verdict: outcome } = outcomeOf(evidenceOfFix(search), ONE_RUN);
  const verdict = `${MARKS[outcome]} ${shared.name}: ${sentence}`;
  const outside = search.outsideState ? [search.outsideState.message] : [];
  const [first] = search.failures;
  if (first !== undefined) {
    const scenario = await applySettings(written, first.repro.settings ?? {});
    const small = (await shrunk(scenario, first.repro)) ?? first;
    const report = await simulateFailure(scenario, () =>
      failureText(scenario, small.repro, { ...advice, seen: first }),
    );
    throw new ScenarioFailure([verdict, ...outside, report].join('\n'));
  }
  const text = [
    verdict,
    ...outside,
    ...search.notChecked.map(gapText),
    ...(search.undecided ? [`undecided: ${undecidedText(search.undecided)}`] : []),
    ...(search.result === 'too-short' ? [`to search longer, pass { runs: ${search.longerRuns} }`] : []),
  ].join('\n  ');
  if (search.result === 'earlier-rules') reportUnconfirmed(shared, text);
  else if (outcome === 'undecided') throw new ScenarioFailure(text);
  else if (text !== verdict) testConsole().warn(text);
}

/**
 * Judges the passing run of a repro, if no search follows it.
 *
 * @throws ScenarioFailure if the run could not have shown the failure
 */
export function testOneRun(scenario: Scenario, repro: Repro, run: ScenarioRun): void {
  const { isChecked, notChecked } = runEvidence(scenario, repro, run);
  const gaps = notChecked.map(gapText).join('\n  ');
  if (!isChecked)
    throw new ScenarioFailure(
      `? ${scenario.name}: undecided: the saved run could not have shown the failure\n  ${gaps}`,
    );
  if (isEarlier(repro))
    reportUnconfirmed(scenario, `? ${scenario.name}: the saved run passes, but ${NO_EVIDENCE_OF_FIX}`);
  else if (notChecked.length > 0)
    throw new ScenarioFailure(`? ${scenario.name}: undecided: a gap could hide the failure\n  ${gaps}`);
  warnOfSharedModules(scenario);
}

/**
 * Searches for the failure of an earlier release's run, which passes with today's rules. `confirmFix` would need the test
 * to be asynchronous.
 *
 * @throws ScenarioFailure if the failure is found
 */
export function testEarlierRun(scenario: Scenario, repro: Repro, runs: number, advice: Advice): void {
  const { freedom, seeds, laterSeeds, seedOptions } = fixPlanOf(scenario, repro, {});
  const sequence = new SeedSequence(seeds, laterSeeds);
  const options = { settings: {}, ...seedOptions, ...definedFields(repro, ['bug']) };
  const throwIfSame = (found: Repro | null | undefined): void => {
    if (found?.property === repro.property) throw new ScenarioFailure(failureText(scenario, found!, advice));
  };
  for (let round = 0; 2 * round < runs; round++) {
    if (freedom !== null)
      throwIfSame(tryVariation(scenario, variationOf(repro, freedom, round + 1), {})?.failure?.repro);
    throwIfSame(fuzzSeed(scenario, sequence.at(round), options).repro);
  }
  reportUnconfirmed(
    scenario,
    `? ${scenario.name}: no run of ${runs} violates ${repro.property}, but ${NO_EVIDENCE_OF_FIX}`,
  );
}

/** Most exported tests guard bugs that are fixed, so they do not all fail when the rules change. */
function reportUnconfirmed({ strict }: Scenario, text: string): void {
  const advice = `find the failure in the unfixed code and export it again, or set runtimeVersion: ${RUNTIME_VERSION} in its run`;
  const message = `${text}\n  to confirm the fix, ${advice}`;
  if (strict === true) throw new ScenarioFailure(message);
  testConsole().warn(message);
}
