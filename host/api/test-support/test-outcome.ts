import { evidenceOfCampaign } from '../../../analysis/search/fuzz/campaign-evidence.js';
import { doubtInvariants } from '../../../analysis/search/invariants/doubt-invariants.js';
import { asNotChecked, withDoubts } from '../../../analysis/search/invariants/doubted-invariant.js';
import { testConsole } from '../../../base/node/realm-bridge.js';
import { counted } from '../../../checkers/values.js';
import type { NotChecked } from '../../../engine/index.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import type { OutsideState } from '../../../harness/instances/outside-state.js';
import { claimGaps } from '../../../harness/reach/claim-gaps.js';
import { concludedTotals, rareFinalChecks } from '../../../harness/verdict/check-totals.js';
import { describeGap } from '../../../harness/verdict/finding.js';
import { missedObligation, outcomeOf, type Asked } from '../../../harness/verdict/outcome.js';
import { idleCheckText } from './expect-coverage.js';
import { ScenarioFailure } from './scenario-failure.js';
import { simulate } from './simulate.js';
import type { ShownSeed, TestCampaign, TestedSystem } from './test-campaign.js';
import { gapText, warnOfLimits } from './warn-of-limits.js';

/**
 * Gives seeds that have not failed the outcome that `fuzz` would give them. With ✓, it prints their warnings and limits.
 *
 * @returns the first undecided seed, if such seeds are the reason for a ?
 * @throws ScenarioFailure if the outcome is ? for another reason
 */
export async function concludeTest(
  { scenario, bug }: TestedSystem,
  { tally, undecided, warned }: TestCampaign,
  asked: Asked,
  outsideState: OutsideState | undefined,
): Promise<ShownSeed | undefined> {
  const { runs, warnings = [] } = tally;
  const doubts = asked.isSearch ? await simulate(scenario, () => doubtInvariants(scenario, { bug, runs })) : [];
  const end = { asked, doubts, hasOutsideState: outsideState !== undefined };
  const { gap } = outcomeOf(evidenceOfCampaign(tally, end), asked);
  if (gap?.code === 'undecided-runs' || gap?.code === 'many-undecided-runs') return undecided[0];

  const totals = concludedTotals(tally.checks ?? []);
  const idle = [...notCheckedIn(totals.filter((total) => total.runs === 0)), ...claimGaps(tally.reach, asked)];
  const listed = { checked: totals.filter((total) => total.runs > 0), notChecked: idle };
  const doubted = (withDoubts(listed, doubts).doubtedInvariants ?? []).map(asNotChecked);
  if (gap !== undefined) {
    const question = warnings.find(({ isQuestion }) => isQuestion);
    const missed = idle.filter((entry) => missedObligation(entry, asked) !== undefined);
    const lines = [
      `? ${scenario.name}   ${counted(runs, 'run')}   undecided: ${gap.code === 'idle-check' ? idleCheckText(totals) : describeGap(gap)}`,
      ...(question === undefined ? [] : [`seed ${question.first}: ${question.message}`]),
      ...(outsideState === undefined ? [] : [outsideState.message]),
      ...[...doubted, ...missed, ...rareFinalChecks(totals, runs)].map(gapText),
    ];
    throw new ScenarioFailure(lines.join('\n  '));
  }
  const [first] = warnings;
  if (first !== undefined)
    testConsole().warn(
      `${scenario.name}: ${warned} of ${runs} runs had warnings; seed ${first.first}: ${first.message}`,
    );
  for (const entry of doubted) testConsole().warn(`${scenario.name}: ${gapText(entry)}`);
  warnOfLimits(scenario, [...idle, ...undecidedLimit(undecided)]);
  return undefined;
}

function undecidedLimit(undecided: readonly ShownSeed[]): NotChecked[] {
  const [first] = undecided;
  return first === undefined
    ? []
    : [{ check: counted(undecided.length, 'undecided run'), reason: first.outcome.message! }];
}
