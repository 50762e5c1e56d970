import { EARLIER_RULES_ADVICE, NO_EVIDENCE_OF_FIX } from './earlier-rules-text.js';
import { legible } from '../../../checkers/report/legible.js';
import { originText } from '../../diagnosis/repro/origin.js';
import { isUntestedAim, untestedAim } from '../../../harness/check/untested-aim.js';
import type { ReplayReport, RunReport } from '../json/reports.js';
import { uncheckedLines } from './coverage-lines.js';
import { verdictLines, type ReplayVerdict } from './fix-search-lines.js';
import { copyLines, flowed, prose } from './layout.js';
import { legibleReport } from './legible-report.js';
import { additions, briefFailureScreen, noteLines, runScreen, summaryLines, warningLines } from './run-screen.js';
import type { Terminal } from './terminal.js';

/** The symbol and the message for each outcome. The first difference, if any, is appended to the message. */
const OUTCOMES = {
  same: ['✓', 'identical to the recorded run'],
  different: ['✗', 'the run differs from the trace'],
  earlierTrace: ['?', "undecided: the trace was recorded under earlier rules, and today's give another run"],
  earlierRepro: ['?', `undecided: the saved run passes, but ${NO_EVIDENCE_OF_FIX}`],
  there: ['✗', 'the failure still occurs'],
  another: ['✗', 'a different failure occurs'],
  gone: ['✓', 'the failure is gone from this one run'],
  hidden: ['!', 'the saved run passes, but a gap could hide the failure'],
  saved: ['✓', 'identical to the saved run: the digests match'],
  undecided: ['?', 'undecided: this run does not show whether the failure is gone'],
} as const;

/** Formats the verdict of a replay that no search has followed. */
export function oneRunLines(report: ReplayReport, terminal: Terminal): string[] {
  // A trace tests only that the run repeats.
  const hasPassed = report.of === 'repro' && report.failure === 'gone';
  const aims = hasPassed ? report.run.notChecked.filter((gap) => isUntestedAim(gap, 'run')) : [];
  const untested = untestedAim(aims, 'run');
  const verdict: ReplayVerdict =
    untested === undefined ? verdictOf(report) : ['!', `the saved run passes, but ${untested}`];
  const gaps = legibleReport([...aims, ...(report.notChecked ?? [])]);
  const advice = outcomeOf(report) === 'earlierRepro' ? prose('to decide', EARLIER_RULES_ADVICE, terminal) : [];
  return [...verdictLines(verdict, terminal), ...uncheckedLines(gaps, terminal), ...advice];
}

function verdictOf(report: ReplayReport): ReplayVerdict {
  const { difference } = report;
  const outcome = outcomeOf(report);
  const [sign, says] = OUTCOMES[outcome];
  const isInconclusive = ['undecided', 'hidden', 'earlierRepro'].includes(outcome);
  return [sign, difference === null || isInconclusive ? says : `${says}: ${legible(difference)}`];
}

function outcomeOf(report: ReplayReport): keyof typeof OUTCOMES {
  const { of, same, difference, failure, digest, recorded, notChecked, earlierRules } = report;
  if (of === 'trace' && same) return 'same';
  if (of === 'trace') return earlierRules ? 'earlierTrace' : 'different';
  if (earlierRules && failure === null && report.run.verdict !== 'undecided') return 'earlierRepro';
  if (failure !== 'gone') return failure ?? 'undecided';
  if (notChecked !== undefined) return 'hidden';
  // A repro does not always describe a failure: the visualizer can also save a passing run as a repro.
  return difference === null && digest === recorded ? 'saved' : 'gone';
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
