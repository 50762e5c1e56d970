import { campaignVerdict } from '../../../analysis/search/fuzz/campaign-verdict.js';
import { concludedTotals, type CheckTotal } from '../../../analysis/search/fuzz/check-tally.js';
import { rareFinalChecks } from '../../../analysis/search/fuzz/skipped-final-checks.js';
import type { SeedOutcome } from '../../../analysis/search/index.js';
import { doubtInvariants } from '../../../analysis/search/invariants/doubt-invariants.js';
import { asNotChecked, withDoubts } from '../../../analysis/search/invariants/doubted-invariant.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import { counted } from '../../../checkers/values.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import type { Scenario } from '../../../harness/index.js';
import type { OutsideState } from '../../../harness/instances/outside-state.js';
import { isUntestedAim } from '../../../harness/verdict/untested-aim.js';
import { expectChecked } from './expect-coverage.js';
import { ScenarioFailure } from './scenario-failure.js';
import { simulate } from './simulate.js';
import { warnOfLimits } from './warn-of-limits.js';

/** The seeds of a test, none of which has failed. */
interface PassedSeeds {
  readonly runs: number;
  readonly bug: string | undefined;
  readonly checks: readonly CheckTotal[];
  readonly warned: readonly SeedOutcome[];
  readonly outsideState: OutsideState | undefined;
  /** False for a list of seeds, which need not exercise every check and fault. */
  readonly isCampaign: boolean;
}

/**
 * Gives the seeds of a test the outcome that `fuzz` would give them, and prints their warnings and limits.
 *
 * @throws ScenarioFailure if that outcome is `?`
 */
export async function expectPassed(scenario: Scenario, passed: PassedSeeds): Promise<void> {
  const { runs, bug, checks, warned, outsideState, isCampaign } = passed;
  if (isCampaign) expectChecked(scenario, runs, checks);
  const totals = concludedTotals(checks);
  const idle = notCheckedIn(totals.filter((total) => total.runs === 0));
  const doubts = isCampaign ? await simulate(scenario, () => doubtInvariants(scenario, { bug, runs })) : [];
  const listed = { checked: totals.filter((total) => total.runs > 0), notChecked: idle };
  const { doubtedInvariants = [], ...coverage } = withDoubts(listed, doubts);
  const rarelyChecked = rareFinalChecks(totals, runs);
  const warnings = warned.flatMap((outcome) => outcome.warnings ?? []);
  const evidence = { runs, failures: [], undecided: 0, warnings, outsideState, doubtedInvariants };
  const { whyUndecided } = campaignVerdict(isCampaign ? { ...evidence, ...coverage, rarelyChecked } : evidence);
  const doubted = doubtedInvariants.map(asNotChecked);
  if (whyUndecided !== undefined) {
    const question = warnings.find(({ isQuestion }) => isQuestion);
    const gaps = [...doubted, ...idle.filter((gap) => isUntestedAim(gap, 'campaign')), ...rarelyChecked];
    const lines = [
      `? ${scenario.name}   ${counted(runs, 'run')}   undecided: ${whyUndecided}`,
      ...(question === undefined ? [] : [`seed ${question.first}: ${question.message}`]),
      ...(outsideState === undefined ? [] : [outsideState.message]),
      ...gaps.map(({ check, reason }) => `not checked: ${check}: ${reason}`),
    ];
    throw new ScenarioFailure(lines.join('\n  '));
  }
  const [first] = warnings;
  if (first !== undefined)
    testConsole().warn(
      `${scenario.name}: ${warned.length} of ${runs} runs had warnings; seed ${first.first}: ${first.message}`,
    );
  for (const { check, reason } of doubted) testConsole().warn(`${scenario.name}: not checked: ${check}: ${reason}`);
  warnOfLimits(scenario, idle);
}
