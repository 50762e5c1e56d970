import { legible } from '../../../checkers/report/legible.js';
import { shorten } from '../../../engine/content/format-plain.js';
import { partsText } from '../../diagnosis/explain/explanation.js';
import { MEMBERSHIP_MARKS } from '../../../engine/membership/membership-config.js';
import type { FuzzReport, MergeReport } from '../json/campaign-reports.js';
import { withUntriedCounted } from '../main-gaps.js';
import { shellWord } from '../shell-words.js';
import type { Terminal } from './terminal.js';
import { codeCoverageLines } from './code-coverage-lines.js';
import {
  assumesLines,
  checkedLines,
  mainCheckedLines,
  mainUncheckedLines,
  reachedLines,
  uncheckedLines,
  warningAdvice,
} from './coverage-lines.js';
import {
  counted,
  dimParagraph,
  fittedHeadline,
  grouped,
  label,
  many,
  prose,
  spanText,
  tallies,
  wrapped,
} from './layout.js';
import { legibleReport } from './legible-report.js';
import { checksNothing } from '../../../harness/check/checks-nothing.js';
import { paintedSign } from './painted-sign.js';

type Summary = Omit<FuzzReport, 'campaign'> & Partial<Pick<MergeReport, 'missing'>>;

type CampaignWarning = NonNullable<FuzzReport['warnings']>[number];

type SmallRepro = NonNullable<FuzzReport['failures'][number]['small']>;

/** A longer search seldom removes more than one of this many faults and operations. */
const SMALL_ENTRIES_MAX = 5;
const ROW_MAX = 100;
const CAUSES_SHOWN_MAX = 10;
const SEARCH_GAVE_UP = /^linearizability is undecided: .* budget/;
const MESSAGE_MAX = 160;
const DETAILS_SHOWN_MAX = 4;
/** Fewer runs give neither a bound on the failure rate nor a speed. */
const ENOUGH_RUNS = 30;

/** Formats the size of a minimized failure. */
export function shrunkText({
  faults,
  operations,
  runs,
}: Readonly<Record<'faults' | 'operations' | 'runs', number>>): string {
  return `shrunk to ${partsText(faults, operations)} in ${counted(runs, 'run')}`;
}

/**
 * Formats the summary of a campaign: its failures, its coverage and, if nothing failed, a bound on the failure rate.
 *
 * @param shown the number of failures already printed above the summary
 * @param isFull true to list the strategies, the marks, and every check and gap
 */
export function fuzzScreen(campaign: Summary, terminal: Terminal, shown = 0, isFull = false): string {
  const report = legibleReport(campaign);
  const { runs, failed, failures, warnings = [] } = report;
  const hasFailed = failures.length > 0;
  const lines = [fittedHeadline(headline(report, terminal, shown), terminal)];
  if (failed > shown || report.causes.length > shown) lines.push(...causeLines(report, terminal));
  if (isFull) lines.push(...strategyLines(report, terminal));
  lines.push(...problemLines(report, terminal));
  if (warnings.some(({ isQuestion }) => !isQuestion) && !hasFailed) lines.push(...warningAdvice(report, terminal));
  if (runs === 0) return lines.join('\n');
  // A finding in one pair of requests says nothing about the other pairs.
  const isSweep = report.matrix !== undefined;
  if (!hasFailed || isSweep) lines.push(...checkLines(report, terminal, isFull));
  if (isFull) lines.push(...markLines(report, terminal));
  if (isFull || !hasFailed) lines.push(...faultLines(report, terminal));
  lines.push(...codeCoverageLines(report.coverage, runs, terminal));
  const isRandomSample = !isSweep && report.setAside === undefined;
  if (!hasFailed && isRandomSample && report.lacksRequiredCheck !== true && !isIdle(report))
    lines.push(...failureBoundLines(report, terminal));
  return lines.join('\n');
}

function isIdle({ checked }: Summary): boolean {
  return checksNothing(checked.map(({ check }) => check));
}

/** Formats a line such as `✗ raft/stormy   120 runs in 3.1 s (39 runs/s)   1 failure`. */
function headline(report: Summary, terminal: Terminal, shown: number): string {
  const { paint } = terminal;
  const { scenario, runs, seconds, failed, failures } = report;
  // A short search spends most of its time in loading the code and in profiling runs, so its rate would mislead.
  const rate = runs < ENOUGH_RUNS ? '' : ` (${rateText(runs / Math.max(0.001, seconds))})`;
  const effort = `${many(runs, 'run')} in ${seconds.toFixed(1)} s${rate}`;
  const small = failed === shown ? failures[0]?.small : undefined;
  // The scenario's own network may have lost a message, although the repro has no fault.
  const shrunk =
    small === undefined || small.faults + small.operations === 0 ? '' : paint('dim', `, ${shrunkText(small)}`);
  return `${paintedSign(report.verdict, terminal)} ${paint('bold', scenario)}   ${effort}   ${outcomes(report).join(', ')}${shrunk}`;
}

function outcomes(report: Summary): string[] {
  const { failed, undecided, setAside, stalled = [], missing = [], whyUndecided } = report;
  const warnings = (report.warnings ?? []).filter(({ isQuestion }) => !isQuestion).length;
  const parts = [many(failed, 'failure')];
  if (setAside !== undefined) parts.push(`${setAside} set aside`);
  if (undecided > 0) parts.push(`${undecided} undecided`);
  if (stalled.length > 0) parts.push(`${stalled.reduce((sum, some) => sum + some.runs, 0)} ${stallText(report)}`);
  if (warnings > 0) parts.push(many(warnings, 'warning'));
  if (missing.length > 0) parts.push(`${many(missing.length, 'shard')} missing`);
  if (report.interrupted) parts.push('interrupted');
  const isExplained = undecided > 0 || missing.length > 0 || report.interrupted;
  if (whyUndecided !== undefined && !isExplained) parts.push(`undecided: ${whyUndecided}`);
  return parts;
}

/** `stalled` also counts the runs whose service resumed after their end. Only the warnings tell the two apart. */
function stallText({ warnings = [] }: Summary): string {
  const kinds = new Set(warnings.map(({ kind }) => kind));
  if (!kinds.has('late')) return 'stalled';
  return kinds.has('stall') ? 'stalled or recovered late' : 'recovered late';
}

/** Lists the repros that could not be written, the reasons for undecided runs, skipped checks and the warnings. */
function problemLines(report: Summary, terminal: Terminal): string[] {
  const lines: string[] = [];
  const unwritten = report.failures.filter((failure) => failure.unwritten !== undefined);
  if (unwritten[0] !== undefined) {
    const seeds = unwritten.map(({ seed }) => seed).join(', ');
    lines.push(...prose('not written', `repros for seeds ${seeds}; to reproduce: ${unwritten[0].reproduce}`, terminal));
  }
  for (const { reason, runs: some, first } of report.undecidedFor)
    lines.push(
      ...prose('undecided', `${many(some, 'run')} (first seed: ${first}): ${shorten(reason, MESSAGE_MAX)}`, terminal),
    );
  if (report.verdict === 'undecided' && report.undecidedFor.some(({ reason }) => SEARCH_GAVE_UP.test(reason)))
    lines.push(...prose('', 'With fewer clients or more keys, fewer orders need to be tried.', terminal));
  for (const { check, reason } of report.rarelyChecked ?? [])
    lines.push(...prose('skipped', `${check}: ${reason}`, terminal));
  if (report.outsideState !== undefined) lines.push(...prose('modules', report.outsideState.message, terminal));
  for (const { kind, isQuestion, message, runs: some, first, file } of campaignWarnings(report).slice(
    0,
    CAUSES_SHOWN_MAX,
  )) {
    lines.push(
      ...prose(isQuestion ? 'question' : kind, `${many(some, 'run')} (first seed: ${first}): ${message}`, terminal),
    );
    if (file !== undefined) lines.push(label('', `${terminal.paint('dim', 'repro:')} ${file}`, terminal));
  }
  return lines;
}

/** Returns the warnings of a campaign, with its questions first. One that was saved by an earlier release has only its stalls. */
export function campaignWarnings({
  warnings,
  stalled = [],
}: Pick<FuzzReport, 'warnings' | 'stalled'>): readonly Omit<CampaignWarning, 'cause' | 'repro'>[] {
  const rankOf = ({ isQuestion }: CampaignWarning): number => (isQuestion ? 0 : 1);
  return (
    warnings?.toSorted((a, b) => rankOf(a) - rankOf(b)) ??
    stalled.map(({ reason, ...runs }) => ({ kind: 'stall', message: reason, ...runs }))
  );
}

function markLines(report: Summary, terminal: Terminal): string[] {
  const marks = tallies(report.marks);
  if (marks.length > 0) return reachedLines(marks, terminal);
  return prose('reached', 'no coverage points (marks): the protocol has none, or no run reached one', terminal);
}

function faultLines(report: Summary, terminal: Terminal): string[] {
  const faults = tallies(report.faults.struck);
  const changes = report.marks[MEMBERSHIP_MARKS.changed];
  return [
    ...wrapped('faults', faults.length > 0 ? faults : ['none injected in any run'], terminal),
    ...(changes === undefined ? [] : wrapped('membership', [`${counted(changes, 'change')} took effect`], terminal)),
  ];
}

function strategyLines({ failures }: Pick<FuzzReport, 'failures'>, terminal: Terminal): string[] {
  const firsts = failures.filter(
    ({ strategy }, i) => strategy !== undefined && failures.findIndex((one) => one.strategy === strategy) === i,
  );
  return wrapped(
    'strategy',
    firsts.map(({ strategy, seed }) => `${strategy} (seed ${seed})`),
    terminal,
  );
}

function rateText(rate: number): string {
  return `${rate < 10 ? rate.toPrecision(2) : Math.round(rate)} runs/s`;
}

/** Formats the checks, then the assumptions, and then the gaps. */
function checkLines(report: Summary, terminal: Terminal, isFull: boolean): string[] {
  const { runs, checked, notChecked, matrix } = report;
  const assumes = assumesLines(report, terminal);
  const namesWithRunsBelow = (limit: number): string[] =>
    checked.map(({ check, runs: own }) => (own < limit ? `${check} (${many(own, 'run')})` : check));
  // An undecided campaign must show the check that had no input.
  if (isFull || (report.lacksRequiredCheck === true && report.undecided === 0)) {
    const gaps = isFull ? notChecked : withUntriedCounted(notChecked);
    return [...checkedLines(namesWithRunsBelow(runs), terminal), ...assumes, ...uncheckedLines(gaps, terminal)];
  }
  // Each seed of a sweep tries one pair of requests. The check that they all serve comes first, and the pairs follow.
  const isSweep = matrix !== undefined;
  return [
    ...mainCheckedLines(namesWithRunsBelow(isSweep ? 0 : runs / 2), report, terminal, isSweep ? 'first' : 'last'),
    ...assumes,
    ...mainUncheckedLines(report, isSweep ? 'sweep' : 'campaign', terminal),
  ];
}

function causeLines(
  { causes, failures, failed }: Pick<FuzzReport, 'causes' | 'failures' | 'failed'>,
  terminal: Terminal,
): string[] {
  const lines = causes
    .slice(0, CAUSES_SHOWN_MAX)
    .flatMap(({ property, message, runs, repro, rows = [], details = [] }, i) => [
      ...prose(
        i === 0 ? 'causes' : '',
        `${many(runs, 'seed')}: ${message?.startsWith(`${property}: `) ? '' : `${property}: `}${shorten(message ?? '', MESSAGE_MAX)}`,
        terminal,
      ),
      ...rows.map((row) => label('', shorten(row, ROW_MAX), terminal)),
      ...detailLines(details, terminal),
      ...signatureLines(
        failures.find((failure) => failure.repro === repro)!,
        terminal,
      ),
      label('', terminal.paint('dim', repro), terminal),
    ]);
  const more = causes.length - CAUSES_SHOWN_MAX;
  if (more > 0) lines.push(label('', `and ${more} more, in the same folder`, terminal));
  const examined = failures.filter(({ signature, isHidden }) => signature !== undefined && !isHidden).length;
  const notes = [
    ...(causes.length > 1 ? ['several of these groups may be one bug: fix one, and replay the others'] : []),
    ...(examined < failed && failed > 1
      ? [`${failed - examined} of the failures were grouped only by their messages`]
      : []),
    ...(examined > 0 ? ['to search past a cause, add --set-aside with its repro'] : []),
  ];
  return notes.length === 0 ? lines : [...lines, ...dimParagraph(notes.join('; '), 2, terminal)];
}

function detailLines(details: readonly string[], terminal: Terminal): string[] {
  const shown = details.slice(0, DETAILS_SHOWN_MAX);
  const omitted = details.length - shown.length;
  if (omitted > 0) shown.push(`… ${counted(omitted, 'more line')}; replay shows all`);
  return shown.flatMap((detail) => prose('', detail, terminal));
}

function signatureLines({ signature, isHidden }: FuzzReport['failures'][number], terminal: Terminal): string[] {
  if (signature === undefined) return [];
  const { faults, lines } = signature;
  const parts = [
    faults.length === 0 ? 'needs no fault' : `needs ${faults.join(' + ')}`,
    ...lines.slice(0, 1).map(({ file, line }) => `suspect ${file}:${line}`),
    ...(isHidden ? ['hidden by an earlier failure of its run'] : []),
  ];
  return prose('', parts.join('; '), terminal);
}

/** Describes the runs that support a bound on the failure rate, so that a reader sees what the others lack. */
function sampleText({ runs, checkedRuns, checked, undecided }: Summary): string {
  if (checkedRuns === runs) return many(runs, 'run');
  const rarest = checked.findLast((check) => check.runs === checkedRuns)?.check ?? 'every check';
  const condition = checkedRuns === runs - undecided ? 'were decided' : `tested ${rarest}`;
  return `the ${grouped(checkedRuns)} of ${many(runs, 'run')} that ${condition}`;
}

function failureBoundLines(report: Summary, terminal: Terminal): string[] {
  const { failingAtMost, warnings = [] } = report;
  const bound =
    failingAtMost === null
      ? 'too few to estimate a failure rate'
      : `the failure rate is below ${(100 * failingAtMost).toPrecision(2)} % with 95 % confidence`;
  const sample = sampleText(report);
  const exception = failingAtMost === null ? '' : uncountedText(warnings);
  return dimParagraph(`no failures in ${sample}: ${bound}${exception}`, 2, terminal);
}

/** Uses the names that the screen has for these entries: the headline does not count a question as a warning. */
function uncountedText(warnings: readonly CampaignWarning[]): string {
  const byName = Map.groupBy(warnings, ({ isQuestion }) => (isQuestion ? 'question' : 'warning'));
  const names = Array.from(byName, ([name, { length }]) => (length === 1 ? name : `${name}s`));
  return names.length === 0 ? '' : `, not counting the ${names.join(' and the ')} above`;
}

/** Formats the advice for a campaign that its time limit has ended, if it has found nothing in few seeds. */
export function fewSeedsLines({ runs, failures, matrix, reach, warnings = [] }: Summary, terminal: Terminal): string[] {
  // A sweep has one seed for each pair of requests, and lists the pairs that it has not tried.
  if (runs >= ENOUGH_RUNS || failures.length > 0 || matrix !== undefined) return [];
  const hasClients = (reach?.scale.clients ?? 0) > 0;
  const cheaper = `a shorter until${hasClients ? ', a lower clients.count or a longer clients.think' : ''}`;
  const problem = `--time ended the search after ${many(runs, 'seed')}, which can miss even a common bug`;
  const advice = warnings.some(({ kind }) => kind === 'leak')
    ? 'Each run with a leak continues for up to 20 virtual minutes, so fix the leak first'
    : `For more seeds, allow more time, or --set ${cheaper}`;
  return prose('few seeds', `${problem}. ${advice}.`, terminal);
}

/**
 * Formats a campaign's progress on one line. The most important values come first, because a narrow terminal truncates
 * the line.
 */
export function fuzzProgress(
  target: string,
  { runs, failed, seconds }: { readonly runs: number; readonly failed: number; readonly seconds: number },
  limits: { readonly runs: number; readonly timeMs: number },
): string {
  const rate = runs / Math.max(0.001, seconds);
  const done = Number.isFinite(limits.runs) ? `${grouped(runs)} of ${many(limits.runs, 'run')}` : many(runs, 'run');
  const left = Math.min(limits.timeMs / 1_000 - seconds, (limits.runs - runs) / Math.max(0.001, rate));
  return [target, done, many(failed, 'failure'), rateText(rate), `${spanText(Math.max(0, left))} left`].join('   ');
}

type Found = { readonly seed: string } & Readonly<Record<'property' | 'message' | 'repro', string | null>>;

/** Formats a failure on one line, for a campaign that is still running. */
export function foundText({ seed, property, repro }: Found): string {
  return `seed ${seed} violates ${property}${repro === null ? '' : `: ${repro}`}`;
}

/** Formats the early report of a failure, which precedes its shrinking. */
export function foundLines(failure: Found, terminal: Terminal): string {
  const message = legible(shorten(failure.message ?? '', MESSAGE_MAX));
  return [legible(foundText(failure)), ...dimParagraph(message, 4, terminal)].join('\n');
}

/** Formats the advice that follows a large repro, because a campaign shrinks it only briefly. */
export function largeReproLines({ repro, faults, operations }: SmallRepro, terminal: Terminal): string[] {
  if (faults + operations <= SMALL_ENTRIES_MAX) return [];
  return [label('shrink more', `npx splitbrain shrink ${shellWord(repro)}`, terminal)];
}

/** Formats the advice that follows a repro whose shrinking was interrupted. */
export function unfinishedLine(repro: string, terminal: Terminal): string {
  return label('interrupted', `to shrink it further: npx splitbrain shrink ${shellWord(repro)}`, terminal);
}
