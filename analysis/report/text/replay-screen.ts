import { EARLIER_RULES_ADVICE, NO_EVIDENCE_OF_FIX } from './earlier-rules-text.js';
import { legible } from '../../../checkers/report/legible.js';
import { originText } from '../../diagnosis/repro/origin.js';
import type { ReplayReport, RunReport } from '../json/reports.js';
import { uncheckedLines } from './coverage-lines.js';
import { verdictLines } from './fix-search-lines.js';
import { copyLines, flowed, prose } from './layout.js';
import { legibleReport } from './legible-report.js';
import {
  additions,
  briefFailureScreen,
  noteLines,
  runScreen,
  summaryLines,
  unmetExpectationText,
  warningLines,
} from './run-screen.js';
import type { Terminal } from './terminal.js';
import { TRACE_DIFFERS } from '../../diagnosis/repro/saved-run-difference.js';
import { missedObligation, ONE_RUN, outcomeOf, type Outcome } from '../../../harness/verdict/outcome.js';
import { evidenceOfReplay } from '../replay-evidence.js';

interface ReplayHeadline {
  readonly says: string;
  readonly remedy?: string;
}

/** Formats the verdict of a replay that no search has followed. */
export function oneRunLines(report: ReplayReport, terminal: Terminal): string[] {
  const outcome = outcomeOf(evidenceOfReplay(report), ONE_RUN);
  const { says, remedy } = report.of === 'trace' ? traceHeadline(report, outcome) : reproHeadline(report, outcome);
  const missed = report.run.notChecked.filter((entry) => missedObligation(entry, ONE_RUN) !== undefined);
  const gaps = legibleReport([...(outcome.gap === undefined ? [] : missed), ...(report.notChecked ?? [])]);
  const advice = remedy === undefined ? [] : prose('to decide', remedy, terminal);
  return [...verdictLines([outcome.verdict, says], terminal), ...uncheckedLines(gaps, terminal), ...advice];
}

const OF_SAME_TRACE = { ok: '', violation: ', which has a violation', undecided: ', which is undecided' } as const;

function traceHeadline({ difference }: ReplayReport, { verdict }: Outcome): ReplayHeadline {
  if (difference === null) return { says: `identical to the recorded run${OF_SAME_TRACE[verdict]}` };
  const ofEarlier = "undecided: the trace was recorded under earlier rules, and today's give another run";
  return { says: `${verdict === 'undecided' ? ofEarlier : TRACE_DIFFERS}: ${legible(difference)}` };
}

function reproHeadline(report: ReplayReport, { verdict, gap }: Outcome): ReplayHeadline {
  const { failure, difference, digest, recorded, run } = report;
  if (verdict === 'violation') {
    if (run.verdict === 'ok' && !run.expected && difference === null) return { says: unmetExpectationText(run) };
    const says = failure === 'there' ? 'the failure still occurs' : 'a different failure occurs';
    return { says: difference === null ? says : `${says}: ${legible(difference)}` };
  }
  switch (gap?.code) {
    case undefined:
      return {
        says:
          digest === recorded
            ? 'identical to the saved run: the digests match'
            : 'the run passes, and the repro names no failure',
      };
    case 'earlier-rules':
      return { says: `undecided: the saved run passes, but ${NO_EVIDENCE_OF_FIX}`, remedy: EARLIER_RULES_ADVICE };
    case 'idle-check':
      return { says: 'undecided: this run does not show whether the failure is gone' };
    case 'short-search':
      return {
        says: 'undecided: the failure is gone from this one run, but only a search can confirm a fix',
        remedy: 'replay without --runs 1 or --break-at, which skip the search',
      };
    default:
      return { says: 'undecided: the saved run passes, but a gap could hide the failure' };
  }
}

export interface ReplayDetail {
  readonly isFull: boolean;
  /** True to show the whole timeline, with all console output. */
  readonly logs: boolean;
  /** The command that exports the repro as a test, with which the report of a confirmed fix ends. */
  readonly keepAsTest: string | undefined;
}

/** Formats the run below the verdict. A run that passes gets no sign, because its ✓ would look like that of a fix. */
export function savedRunLines(report: ReplayReport, detail: ReplayDetail, terminal: Terminal): string[] {
  const { isFull, logs } = detail;
  const { run, search } = report;
  if (run.verdict === 'violation' && search === undefined)
    return ['', isFull ? runScreen(run, terminal, logs) : briefFailureScreen(run, terminal)];
  const shown = legibleReport(run);
  const details = isFull
    ? [...summaryLines(shown, terminal, logs), ...additions(shown, terminal)]
    : noteLines(shown, terminal);
  return [
    ...flowed('saved run', savedRunText(shown), terminal),
    ...warningLines(shown, terminal, isFull),
    ...(shown.undecided === null ? [] : prose('undecided', shown.undecided, terminal)),
    ...details,
    ...commandLines({ ...report, run: shown }, detail, terminal),
  ];
}

function commandLines({ run, search, verdict }: ReplayReport, detail: ReplayDetail, terminal: Terminal): string[] {
  // The failures of a search have commands of their own.
  if (search?.failures.length) return [];
  const ofSavedRun = copyLines(run.reproduce, run.look, terminal);
  if (search === undefined || verdict !== 'ok' || detail.keepAsTest === undefined) return ofSavedRun;
  const keep = `  ${terminal.paint('dim', 'keep as a test:')} ${detail.keepAsTest}`;
  return detail.isFull ? [...ofSavedRun, keep] : [keep];
}

function savedRunText(run: RunReport): string {
  const bug = run.bug === undefined ? [] : [`bug ${run.bug}`];
  return [run.scenario, originText(run.origin ?? run), ...bug, `digest ${run.digest}`].join('   ');
}
