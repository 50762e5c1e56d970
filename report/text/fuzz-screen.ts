import { partsText } from '../../search/explain/explanation.js';
import type { FuzzReport } from '../json/campaign-reports.js';
import type { Terminal } from './terminal.js';
import { coverageLines } from './coverage-lines.js';
import { counted, grouped, label, paragraph, wrapped } from './layout.js';
import { legibleReport } from './legible-report.js';

const CAUSES_SHOWN_MAX = 10;
const MESSAGE_MAX = 160;

/** What the failure came down to, and where it is as it was found. */
export function shrunkLine(
  { faults, operations, runs }: { readonly faults: number; readonly operations: number; readonly runs: number },
  found: string,
  terminal: Terminal,
): string {
  return wrapped(
    'shrunk',
    `to ${partsText(faults, operations)}, in ${counted(runs, 'run')}; as it was found: ${found}`.split(' '),
    terminal,
    ' ',
  ).join('\n');
}

/**
 * How a campaign ended: what it found, what it reached, and what its silence is worth.
 *
 * @param shown how many failures stand above it
 */
export function fuzzScreen(campaign: Omit<FuzzReport, 'campaign'>, terminal: Terminal, shown = 0): string {
  const { paint } = terminal;
  const report = legibleReport(campaign);
  const { runs, failed, failures, undecided, interrupted, seconds } = report;
  const mark =
    failures.length > 0
      ? paint('red', '✗')
      : report.verdict === 'undecided' || interrupted
        ? paint('magenta', '?')
        : paint('green', '✓');
  const parts = [many(failed, 'failure')];
  if (undecided > 0) parts.push(`${undecided} undecided`);
  const isUnchecked = report.verdict === 'undecided' && undecided === 0;
  if (isUnchecked) parts.push('undecided: a check had no input');
  if (interrupted) parts.push('interrupted');
  const rate = Math.round(runs / Math.max(0.001, seconds));
  const lines = [
    `${mark} ${paint('bold', report.scenario)}   ${many(runs, 'run')} in ${seconds.toFixed(1)} s (${rate} a second)   ${parts.join(', ')}`,
  ];
  if (failed > shown) lines.push(...causeLines(report, terminal));
  const unwritten = failures.filter((failure) => failure.unwritten !== undefined);
  if (unwritten[0] !== undefined) {
    const seeds = unwritten.map(({ seed }) => seed).join(', ');
    lines.push(...prose('not written', `the repros of seeds ${seeds}; again: ${unwritten[0].reproduce}`, terminal));
  }
  for (const { reason, runs: some, first } of report.undecidedFor)
    lines.push(...prose('undecided', `${many(some, 'run')}, the first with seed ${first}: ${cut(reason)}`, terminal));
  if (runs === 0) return lines.join('\n');
  if (failures.length === 0) lines.push(...checkLines(report, terminal));
  const marks = Object.entries(report.marks).map(([name, count]) => `${name} ×${count}`);
  if (marks.length > 0) lines.push(...wrapped('reached', marks, terminal));
  else lines.push(label('reached', 'no mark: the protocol makes none, or no run came to one', terminal));
  lines.push(...faultLines(report, terminal));
  // What a campaign did not see matters where it saw no failure.
  if (failures.length === 0)
    lines.push(...missedLines(report, terminal), ...(isUnchecked ? [] : worth(report, terminal)));
  return lines.join('\n');
}

function checkLines({ runs, checked, notChecked }: Omit<FuzzReport, 'campaign'>, terminal: Terminal): string[] {
  const names = checked.map((one) => (one.runs === runs ? one.check : `${one.check} (${many(one.runs, 'run')})`));
  return coverageLines(names, notChecked, terminal);
}

function causeLines({ causes }: Pick<FuzzReport, 'causes'>, terminal: Terminal): string[] {
  const lines = causes
    .slice(0, CAUSES_SHOWN_MAX)
    .flatMap(({ property, message, runs, repro }, i) => [
      ...prose(i === 0 ? 'causes' : '', `${many(runs, 'seed')}: ${property}: ${cut(message ?? '')}`, terminal),
      label('', terminal.paint('dim', repro), terminal),
    ]);
  const more = causes.length - CAUSES_SHOWN_MAX;
  return more <= 0 ? lines : [...lines, label('', `and ${more} more, in the same folder`, terminal)];
}

/** What of the protocol no run came by: the campaign says nothing about it. */
function missedLines({ missed }: Pick<FuzzReport, 'missed'>, terminal: Terminal): string[] {
  return [
    ...wrapped('not reached', missed?.marks ?? [], terminal),
    ...wrapped('never ran', missed?.handlers ?? [], terminal),
  ];
}

/** What struck, and what the campaign says nothing about, as it never did. */
function faultLines({ faults: { struck, neverStruck } }: Pick<FuzzReport, 'faults'>, terminal: Terminal): string[] {
  const counts = Object.entries(struck).map(([family, times]) => `${family} ×${times}`);
  const lines =
    counts.length > 0 ? wrapped('faults', counts, terminal) : [label('faults', 'none struck in any run', terminal)];
  return [...lines, ...neverStruck.flatMap((what, i) => prose(i === 0 ? 'never struck' : '', what, terminal))];
}

function worth({ runs, undecided, failingAtMost }: Omit<FuzzReport, 'campaign'>, terminal: Terminal): string[] {
  const bound =
    failingAtMost === null
      ? 'too few to say how rare failures are'
      : `fewer than ${(100 * failingAtMost).toPrecision(2)} % of such runs fail, at 95 % confidence`;
  const text = `no failure in ${many(runs - undecided, 'run')}: ${bound}`;
  return paragraph(text, 2, terminal).map((line) => terminal.paint('dim', line));
}

/** Where a campaign is, on one line. A narrow terminal cuts its end off, so that what matters most comes first. */
export function fuzzProgress(
  target: string,
  { runs, failed, seconds }: { readonly runs: number; readonly failed: number; readonly seconds: number },
  limits: { readonly runs: number; readonly timeMs: number },
): string {
  const rate = runs / Math.max(0.001, seconds);
  const done = Number.isFinite(limits.runs) ? `${grouped(runs)} of ${many(limits.runs, 'run')}` : many(runs, 'run');
  const left = Math.min(limits.timeMs / 1_000 - seconds, (limits.runs - runs) / Math.max(0.001, rate));
  return [target, done, many(failed, 'failure'), `${Math.round(rate)} a second`, `${spanText(left)} left`].join('   ');
}

/** Rounded as people say it: `40 s`, `12 min`, `3.5 h`. */
function spanText(seconds: number): string {
  if (seconds < 100) return `${Math.max(0, Math.ceil(seconds))} s`;
  return seconds < 6_000 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3_600).toFixed(1)} h`;
}

/** With a comma in thousands: campaigns are long. */
function many(count: number, one: string): string {
  return `${grouped(count)} ${one}${count === 1 ? '' : 's'}`;
}

function prose(name: string, text: string, terminal: Terminal): string[] {
  return wrapped(name, text.split(' '), terminal, ' ');
}

function cut(text: string): string {
  return text.length <= MESSAGE_MAX ? text : `${text.slice(0, MESSAGE_MAX)}…`;
}
