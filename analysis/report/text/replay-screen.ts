import { EARLIER_RULES_ADVICE, NO_EVIDENCE_OF_FIX } from './earlier-rules-text.js';
import { legible } from '../../../checkers/report/legible.js';
import { originText } from '../../diagnosis/repro/origin.js';
import { isUntestedAim } from '../../../harness/verdict/untested-aim.js';
import type { ReplayReport, RunReport } from '../json/reports.js';
import { uncheckedLines } from './coverage-lines.js';
import { verdictLines } from './fix-search-lines.js';
import { copyLines, flowed, prose } from './layout.js';
import { legibleReport } from './legible-report.js';
import { additions, briefFailureScreen, noteLines, runScreen, summaryLines, warningLines } from './run-screen.js';
import type { Terminal } from './terminal.js';
import { replayOutcome, type ReplayOutcome } from '../replay-outcome.js';
import { TRACE_DIFFERS } from '../../diagnosis/repro/saved-run-difference.js';

/** The message for each outcome. The first difference, if any, is appended to it. */
const SENTENCES: Readonly<Record<ReplayOutcome, string>> = {
  same: 'identical to the recorded run',
  sameFailure: 'identical to the recorded run, which has a violation',
  sameUndecided: 'identical to the recorded run, which is undecided',
  different: TRACE_DIFFERS,
  earlierTrace: "undecided: the trace was recorded under earlier rules, and today's give another run",
  earlierRepro: `undecided: the saved run passes, but ${NO_EVIDENCE_OF_FIX}`,
  there: 'the failure still occurs',
  another: 'a different failure occurs',
  gone: 'undecided: the failure is gone from this one run, but only a search can confirm a fix',
  passes: 'the run passes, and the repro names no failure',
  hidden: 'undecided: the saved run passes, but a gap could hide the failure',
  saved: 'identical to the saved run: the digests match',
  undecided: 'undecided: this run does not show whether the failure is gone',
};

const REMEDIES: Readonly<Partial<Record<ReplayOutcome, string>>> = {
  earlierRepro: EARLIER_RULES_ADVICE,
  gone: 'replay without --runs 1 or --break-at, which skip the search',
};

/** Formats the verdict of a replay that no search has followed. */
export function oneRunLines(report: ReplayReport, terminal: Terminal): string[] {
  const { difference, verdict } = report;
  const outcome = replayOutcome(report);
  const isInconclusive = ['undecided', 'hidden', 'earlierRepro', 'gone'].includes(outcome);
  const says =
    difference === null || isInconclusive ? SENTENCES[outcome] : `${SENTENCES[outcome]}: ${legible(difference)}`;
  const aims = outcome === 'hidden' ? report.run.notChecked.filter((gap) => isUntestedAim(gap, 'run')) : [];
  const gaps = legibleReport([...aims, ...(report.notChecked ?? [])]);
  const remedy = REMEDIES[outcome];
  const advice = remedy === undefined ? [] : prose('to decide', remedy, terminal);
  return [...verdictLines([verdict, says], terminal), ...uncheckedLines(gaps, terminal), ...advice];
}

export interface ReplayDetail {
  readonly isFull: boolean;
  /** True to show the whole timeline, with all console output. */
  readonly logs: boolean;
}

/** Formats the run below the verdict. A run that passes gets no sign, because its ✓ would look like that of a fix. */
export function savedRunLines(report: ReplayReport, { isFull, logs }: ReplayDetail, terminal: Terminal): string[] {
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
    // The failures of a search have commands of their own.
    ...(search?.failures.length ? [] : copyLines(shown.reproduce, shown.look, terminal)),
  ];
}

function savedRunText(run: RunReport): string {
  const bug = run.bug === undefined ? [] : [`bug ${run.bug}`];
  return [run.scenario, originText(run.origin ?? run), ...bug, `digest ${run.digest}`].join('   ');
}
