import { definedFields } from '../../../base/maps.js';
import { counted } from '../../../checkers/values.js';
import { campaignGaps } from '../../../analysis/search/fuzz/campaign-gaps.js';
import { byRankedCause } from '../../../analysis/search/fuzz/causes.js';
import type { CampaignState } from '../../../analysis/search/index.js';
import { isPrecondition, notCheckedIn } from '../../../harness/check/coverage.js';
import { untriedAssumptions } from '../../../harness/reach/assumptions-reach.js';
import { addedReport } from '../../../analysis/report/json/added-report.js';
import type { CampaignKey } from './campaign-key.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import type { SavedFailure } from './repro-files.js';
import { commandLine, fileLines } from '../../../analysis/report/reproduce.js';
import type { SmallFailure } from './shrink-failures.js';
import {
  checkedRunsOf,
  concludedTotals,
  idleRequiredCheck,
  rareFinalChecks,
} from '../../../harness/verdict/check-totals.js';
import { claimGaps } from '../../../harness/reach/claim-gaps.js';
import type { Asked } from '../../../harness/verdict/outcome.js';

/** With fewer runs than this, the rule of three (3/n) is a poor approximation. */
const RULE_OF_THREE_RUNS_MIN = 30;

/** Summarizes a campaign. The report lists the failures or, if there were none, the coverage of the passing runs. */
export function fuzzReport(
  key: CampaignKey,
  state: CampaignState,
  asked: Asked,
  failures: readonly SavedFailure[],
  small: ReadonlyMap<SavedFailure, SmallFailure> = new Map(),
): Omit<FuzzReport, 'verdict' | 'interrupted' | 'campaign'> {
  const { scenario, bug } = key;
  const { runs, undecided, events, failed, marks, faults, seconds, tally } = state;
  const checks = concludedTotals(tally.checks ?? []);
  const checkedRuns = Math.min(runs - undecided, checkedRunsOf(checks));
  const isUnchecked = runs === 0 || idleRequiredCheck(checks) !== undefined;
  const idle = notCheckedIn(checks.filter((one) => one.runs === 0));
  const rarelyChecked = failures.length > 0 ? [] : rareFinalChecks(checks, runs);
  // Gaps matter only if the campaign found no failure.
  const untried = failures.length > 0 ? [] : [...claimGaps(tally.reach, asked), ...campaignGaps(tally, idle)];
  return {
    scenario,
    ...(bug === undefined ? {} : { bug }),
    ...(isUnchecked && runs > 0 && { lacksRequiredCheck: true }),
    runs,
    undecided,
    undecidedFor: tally.undecided,
    events,
    failed,
    ...definedFields(tally, ['setAside']),
    ...(tally.stalled && { stalled: tally.stalled }),
    ...(tally.warnings && { warnings: tally.warnings.map((some) => ({ ...some, repro: { ...some.repro } })) }),
    ...(tally.matrix && { matrix: tally.matrix as FuzzReport['matrix'] }),
    failures: failures.map((failure) => failureReport(key, failure, small.get(failure))),
    causes: byRankedCause(failures).map((alike) => causeReport(alike, tally)),
    checkedRuns,
    // Rule of three: with no failure in n runs, the failure rate for this fault distribution is below 3/n at 95%
    // confidence. The seeds of a matrix are a sweep, and no random sample.
    failingAtMost:
      failures.length > 0 || isUnchecked || tally.matrix || tally.setAside || checkedRuns < RULE_OF_THREE_RUNS_MIN
        ? null
        : 3 / checkedRuns,
    checked: checks.filter((one) => one.runs > 0 && !isPrecondition(one)).map(({ check, runs }) => ({ check, runs })),
    ...(rarelyChecked.length > 0 && { rarelyChecked }),
    notChecked: [...idle, ...setAsideGap(tally), ...untried],
    ...reachReport(tally, failures.length > 0),
    marks,
    missed: tally.missed,
    faults,
    seconds,
  };
}

function reachReport({ reach }: CampaignState['tally'], hasFailed: boolean): Pick<FuzzReport, 'assumes' | 'reach'> {
  if (reach === undefined) return {};
  return hasFailed ? { reach } : { assumes: untriedAssumptions(reach), reach };
}

function failureReport(
  { scenario, bug, settings }: CampaignKey,
  failure: SavedFailure,
  shrunk: SmallFailure | undefined,
): FuzzReport['failures'][number] {
  const { seed, strategy, property, message, stack, file, unwritten, digest, repro, isHidden } = failure;
  const added = addedReport(repro ?? {});
  return {
    seed,
    property,
    message,
    ...(stack !== undefined && { stack }),
    repro: file,
    ...(unwritten === undefined ? {} : { unwritten }),
    reproduce:
      unwritten === undefined || isHidden
        ? fileLines(file).reproduce
        : commandLine('fuzz', scenario, seed, { ...repro?.settings, ...settings }, bug),
    digest,
    ...(strategy !== undefined && { strategy }),
    ...definedFields(failure, ['signature', 'isHidden']),
    ...(added === undefined ? {} : { added }),
    ...(shrunk === undefined ? {} : { small: shrunk }),
  };
}

/** Summarizes the failures that have one cause. */
function causeReport(
  alike: readonly [SavedFailure, ...SavedFailure[]],
  tally: CampaignState['tally'],
): FuzzReport['causes'][number] {
  const [{ property, message, file, finding, details, isHidden }] = alike;
  const seeds = [...new Set(alike.map(({ seed }) => seed))];
  const unstored = isHidden ? 0 : seeds.reduce((sum, seed) => sum + (tally.alike?.[seed] ?? 0), 0);
  return {
    property,
    message,
    runs: seeds.length + unstored,
    seeds,
    repro: file,
    ...(finding && { rows: finding.rows }),
    ...(details && { details }),
  };
}

function setAsideGap({ setAside }: CampaignState['tally']): FuzzReport['notChecked'] {
  if (setAside === undefined) return [];
  const reason = `${counted(setAside, 'run')} failed with a cause that is set aside, and continued only without its faults`;
  return [{ check: 'known causes', reason }];
}
