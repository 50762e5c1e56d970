import type { StackFrame } from '../../../engine/index.js';
import { KILLED_MARK } from '../../../engine/nodes/signals.js';
import {
  totalsOfRun,
  type CheckTotal,
  diagnosed,
  firstRows,
  hasExhaustedEvents,
  type Attempt,
  type CheckCoverage,
  type Reach,
  type ScenarioRun,
} from '../../../harness/search-entry.js';
import { makeRepro, type Repro } from '../../diagnosis/repro/repro.js';
import type { CodeCoverage } from './code-coverage.js';
import { faultOutcome, NO_FAULTS, type FaultOutcome } from './fault-tally.js';
import type { Missed } from './missed.js';
import type { RequestMatrix } from './request-matrix.js';
import { warningsOfSeed } from './seed-warnings.js';
import type { WarnedRuns } from './warned-runs.js';
import type { SeedLedger } from './seed-ledger.js';
import type { RunSum, SeedResult } from '../strategies/proposal.js';

/**
 * The outcome of running one seed. It holds only a summary of the run, because a campaign may run a very large number
 * of seeds.
 */
export interface SeedOutcome {
  readonly seed: string;
  /** The search strategy that made the run. Absent if the seed was not fuzzed, or comes from an earlier release. */
  readonly strategy?: string;
  readonly verdict: ScenarioRun['verdict'];
  /** The first violated property, or null if there is none. */
  readonly property: string | null;
  /** The violation message, or the reason why the run is undecided. Null if the run passed. */
  readonly message: string | null;
  /** Set if the run reached its limit of events. */
  readonly isEndless?: true;
  /** The first stall of a run that passed, if it has one. */
  readonly stall?: string;
  /** The warnings of a run that passed, if it has any. */
  readonly warnings?: readonly WarnedRuns[];
  /** See `Violation.cause`. */
  readonly cause?: string;
  /** If something is stuck, the types of the messages that the nodes keep exchanging. */
  readonly stallTraffic?: readonly string[];
  /** For a violation of `model: self`, its kind, the first rows that differ, and the requests in its name. */
  readonly finding?: { readonly kind: string; readonly rows: readonly string[]; readonly requests?: readonly string[] };
  /** If protocol code threw, its stack frames. */
  readonly stack?: readonly StackFrame[];
  /** The violation's further sentences, such as the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** The digest of the run, or null if a handler hung. */
  readonly digest: string | null;
  readonly events: number;
  readonly faults: FaultOutcome;
  /** How many times each mark was reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** The marks and handlers that the run did not reach. Absent if the run did not finish. */
  readonly missed?: Missed;
  /** The coverage of each check. Absent if the run did not finish. */
  readonly checks?: readonly CheckTotal[];
  /** The faults and requests that the seed tried. Absent if the run did not finish. */
  readonly reach?: Reach;
  /** With `--coverage`, the last outcome of each batch has the code that its worker has run. */
  readonly code?: CodeCoverage;
  /** With `model: self`, the seed's part of the campaign's matrix. */
  readonly matrix?: RequestMatrix;
  /** A repro of the failure, or null if the run did not fail. */
  readonly repro: Repro | null;
}

/** A single run has a note about this, which a campaign does not show. */
const KILLED = {
  check: 'graceful shutdown',
  reason: 'a process outlasted its grace period and got SIGKILL, which is no violation',
  isRequired: false,
};

/** Summarizes a seed from the runs that represent it, and from the ledger's records of the others. */
export function summarizeSeed({ attempt, sum }: SeedResult, ledger: SeedLedger): SeedOutcome {
  const { seed, options } = ledger;
  const own = attempt === undefined ? summaryOfSum(sum!, ledger) : summaryOfAttempt(attempt, ledger);
  const outcome = {
    ...own,
    ...(sum && { seed, checks: totalsOfRun(sum.coverage) }),
    ...(sum?.totals && { faults: sum.totals.faults }),
    ...(sum?.matrix && { matrix: sum.matrix(options.settings) }),
  };
  const further = outcome.verdict === 'ok' ? warningsOfOtherRuns(outcome, ledger) : [];
  return further.length === 0 ? outcome : { ...outcome, warnings: [...further, ...(outcome.warnings ?? [])] };
}

function summaryOfSum({ totals, warned }: RunSum, { scenario, seed, options, handlers }: SeedLedger): SeedOutcome {
  const nothing = { property: null, message: null, digest: '', events: 0, faults: NO_FAULTS, repro: null };
  const reached = totals && {
    marks: Object.fromEntries(totals.marks),
    missed: handlers.missed(scenario, totals.marks),
  };
  const warnings = warned && warningsOfSeed(warned, options.settings);
  return { ...nothing, ...totals, marks: {}, ...reached, ...warnings, seed, verdict: 'ok' };
}

function summaryOfAttempt({ plan, run }: Attempt, { options: { settings }, handlers }: SeedLedger): SeedOutcome {
  const first = run.violations[0];
  return {
    seed: run.seed,
    verdict: run.verdict,
    property: first?.property ?? null,
    message: first === undefined ? run.undecided : diagnosed(first),
    ...(first?.cause !== undefined && { cause: first.cause }),
    ...(first && run.stallTraffic && { stallTraffic: run.stallTraffic }),
    ...(first &&
      run.finding && { finding: { kind: run.finding.kind, rows: firstRows(first), requests: run.finding.requests } }),
    ...(first?.stack !== undefined && { stack: first.stack }),
    ...(first?.details !== undefined && { details: first.details }),
    ...warningsOfSeed(run, settings),
    ...(hasExhaustedEvents(run.result) && { isEndless: true }),
    digest: run.result.digest,
    events: run.result.events,
    faults: faultOutcome(run.scenario, plan, run.result),
    marks: Object.fromEntries(run.result.marks),
    missed: handlers.missed(run.scenario, run.result.marks),
    checks: totalsOfRun([
      ...run.coverage,
      ...(run.result.marks.has(KILLED_MARK) ? [KILLED] : []),
      ...undecidedGaps(run),
    ]),
    repro: run.verdict === 'violation' ? makeRepro(run, settings) : null,
  };
}

/** No other run has this check, so it leaves the whole campaign undecided. Only a checker's budget can be excused. */
function undecidedGaps({ scenario, result, undecided: reason }: Attempt['run']): CheckCoverage[] {
  if (reason === null) return [];
  if (hasExhaustedEvents(result))
    return [{ check: 'the end of the runs with too many events', reason, isRequired: true }];
  if (scenario.strict !== true) return [];
  return [{ check: 'the undecided runs, which strict does not allow', reason, isRequired: true }];
}

/** Returns the suspicion and the question of the runs that do not represent their seed. A seed asks one question. */
function warningsOfOtherRuns({ warnings = [] }: SeedOutcome, ledger: SeedLedger): WarnedRuns[] {
  const { suspicion, asking, seed, options } = ledger;
  const questionsIn = (some: readonly WarnedRuns[] = []): WarnedRuns[] => some.filter(({ isQuestion }) => isQuestion);
  const mayAsk = asking !== undefined && questionsIn(warnings).length === 0;
  const questions = mayAsk ? questionsIn(warningsOfSeed(asking, options.settings).warnings) : [];
  if (suspicion === undefined) return questions;
  const { property, message } = suspicion.violation;
  const warning: WarnedRuns = {
    kind: 'error',
    message: `${property} is violated in a run that the fuzzer made to plan its faults: ${message}`,
    cause: property,
    ...(suspicion.ifRecurring === 'question' && { isQuestion: true }),
    runs: 1,
    first: seed,
    repro: makeRepro(suspicion.run, options.settings),
  };
  return [warning, ...questions];
}
