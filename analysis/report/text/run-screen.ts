import { columnsOf } from '../../../base/terminal-width.js';
import { formatSeconds } from '../../../base/format-time.js';
import { formatFrame } from '../../../base/stack-frames.js';
import { formatDuration, formatLongDuration } from '../../../engine/time.js';
import type { Phase, RunReport, StoryLine } from '../json/reports.js';
import { violationName } from '../model/shown-verdict.js';
import type { Terminal } from './terminal.js';
import { addedLines } from './added-lines.js';
import { codeCoverageLines } from './code-coverage-lines.js';
import { coverageLines, mainCheckedLines, mainUncheckedLines, warningAdvice } from './coverage-lines.js';
import { eventLines } from './explain-screen.js';
import {
  copyLines,
  counted,
  dimParagraph,
  durationText,
  fittedHeadline,
  flowed,
  label,
  paragraph,
  prose,
  proseWidth,
  roundText,
  tallies,
  wrapped,
} from './layout.js';
import { latencyPicture, timeSpentLines } from './latency-lines.js';
import { legibleReport } from './legible-report.js';
import { partLines } from './part-lines.js';
import { serviceLines, uptimeLines } from './service-lines.js';
import { briefTimelineLines, captionLines, storyLines } from './story-lines.js';
import { originText } from '../../diagnosis/repro/origin.js';
import { checksNothing } from '../../../harness/check/checks-nothing.js';

const PHASES_MAX = 12;
/** The width of a row of the availability table without its faults, and their indent if they need their own line. */
const PHASE_COLUMNS = 62;
const PHASE_FAULTS_INDENT = 17;
const WARNINGS_MAX = { brief: 3, full: 8 };
/** A gap between responses is highlighted if it takes up more than this fraction of the phase in which it occurs. */
const LONG_SILENCE = 0.15;

/**
 * Formats the output of `run`: the evidence for any violation, then the timeline, then the statistics.
 *
 * @param logs true to show the whole timeline, with all console output
 * @param details lines to show after the statistics
 */
export function runScreen(
  report: RunReport,
  terminal: Terminal,
  logs = false,
  details: readonly string[] = [],
): string {
  const shown = legibleReport(report);
  const failed = shown.verdict === 'violation';
  const lines = failed ? failureScreen(shown, terminal, logs, true) : summaryScreen(shown, terminal, logs);
  return [...lines, ...details, ...closing(shown, terminal)].join('\n');
}

/** Formats a failed run without its tables. */
export function briefFailureScreen(report: RunReport, terminal: Terminal): string {
  const shown = legibleReport(report);
  return [...failureScreen(shown, terminal, false, false), ...closing(shown, terminal)].join('\n');
}

/**
 * Formats the output of `run` without `--full`. A run that passed is shortened, also if it has warnings. The timeline and
 * the statistics are needed to understand any other result, and are the point of a scenario that reproduces an outage.
 */
export function briefRunScreen(report: RunReport, terminal: Terminal): string {
  const { verdict, expected, warnings, service, published } = report;
  const hasUnexplainedStop = Boolean(service?.stopped) && warnings === undefined;
  const hasPassed = verdict === 'ok' && expected && !hasUnexplainedStop;
  if (!hasPassed || published !== undefined) return runScreen(report, terminal);
  const shown = legibleReport(report);
  return [
    headline(shown, terminal),
    ...warningLines(shown, terminal, false),
    ...dimParagraph(shown.summary, 2, terminal),
    ...(shown.captions ? captionLines(shown.captions, terminal, false) : briefTimelineLines(shown.story, terminal)),
    ...mainCheckedLines(shown.checked, shown, terminal),
    ...briefGapLines(shown, terminal),
    ...onlineLines(shown, terminal),
    ...briefClientLines(shown, terminal),
    ...flowed('run', figures(shown, terminal), terminal),
    ...additions(shown, terminal),
    ...adviceLines(shown, terminal),
    ...(shown.look === null ? [] : [`  ${terminal.paint('dim', 'visualize:')} ${shown.look}`]),
  ].join('\n');
}

/** An introduction is one example, and was never meant to test its protocol, so its gaps say nothing. */
function briefGapLines(report: RunReport, terminal: Terminal): string[] {
  const isExample = report.captions !== undefined && noteOf(report) === undefined;
  if (!isExample) return mainUncheckedLines(report, 'run', terminal);
  const bug = report.bug === undefined ? '' : ` --bug ${report.bug}`;
  return prose(
    'not checked',
    `other faults and timings; to try them: npx splitbrain fuzz ${report.protocol}${bug}`,
    terminal,
  );
}

function headline(report: RunReport, terminal: Terminal): string {
  return fittedHeadline(verdictText(report, terminal), terminal);
}

function verdictText(report: RunReport, { paint }: Terminal): string {
  const bug = report.bug === undefined ? '' : `   bug ${report.bug}`;
  const about = `${paint('bold', report.scenario)}   ${originText(report.origin ?? report)}${bug}`;
  if (report.verdict === 'violation') {
    const broken = [...new Set(report.violations.map(violationName))].join(', ');
    const mark = report.expected ? paint('magenta', '✓') : paint('red', '✗');
    const expected = report.expected ? ', as expected' : '';
    return `${mark} ${about}   ${paint(report.expected ? 'magenta' : 'red', `violation: ${broken}${expected}`)}`;
  }
  if (report.verdict === 'undecided')
    return `${paint('magenta', '?')} ${about}   ${paint('magenta', `undecided: ${report.undecided}`)}`;
  if (!report.expected) return `${paint('red', '✗')} ${about}   ${paint('red', unmetExpectationText(report))}`;
  // A ✓ would claim more than that nothing has thrown.
  if (checksNothing(report.checked))
    return `${about}   ${paint('yellow', ['nothing was checked', noteOf(report) ?? []].flat().join(', '))}`;
  const note = noteOf(report);
  return `${paint('green', '✓')} ${about}   ${paint('green', 'ok')}${note === undefined ? '' : paint('yellow', `, but ${note}`)}`;
}

/** Describes a run that lacks the violation which its scenario expects. */
export function unmetExpectationText({ expects }: RunReport): string {
  return `expected ${expects}, but it did not occur`;
}

/** Returns the suspicion that the headline of a passing run mentions, if there is one. */
function noteOf(report: RunReport): string | undefined {
  const [stall] = report.stalls ?? [];
  const { length } = report.warnings ?? [];
  const trouble =
    stall === undefined
      ? counted(length, 'warning')
      : `${stall.part ?? stall.node ?? (stall.key === undefined ? stall.request : `key ${stall.key}`)} stalled`;
  if (length > 0) return trouble;
  const stopped = report.service?.stopped;
  if (stopped && stopped.cause !== 'no-quorum') return `service stopped at ${formatLongDuration(stopped.time)}`;
  return undefined;
}

/** Formats the headline of a failed run, its violations and their evidence. */
export function violationLines(report: RunReport, terminal: Terminal): string[] {
  const { paint } = terminal;
  const lines = [headline(report, terminal)];
  if (report.published !== undefined) lines.push(...dimParagraph(report.summary, 2, terminal), '');
  for (const violation of report.violations) {
    if (violation.diagnosis !== undefined) lines.push(...paragraph(violation.diagnosis, 4, terminal));
    const at = violation.time === undefined ? '' : `   at ${formatLongDuration(violation.time)}`;
    // The drawing replaces the message, unless the message also says at which boundary the violation first appears.
    const namesBoundary =
      violation.part !== undefined || (report.parts !== undefined && violation === report.violations[0]);
    if (violation.property !== 'linearizable' || report.drawing === null || namesBoundary) {
      const described = paragraph(violation.message, 4, terminal);
      const hasRoom = columnsOf(described.at(-1)! + at) <= proseWidth(terminal);
      lines.push(...described.slice(0, -1), described.at(-1)! + (hasRoom && at !== '' ? paint('dim', at) : ''));
    }
    lines.push(...(violation.stack ?? []).map((frame) => `      ${formatFrame(frame)}`));
    lines.push(...(violation.details ?? []).flatMap((detail) => paragraph(detail, 4, terminal)));
  }
  lines.push(...warningLines(report, terminal));
  if (report.drawing !== null) lines.push(...evidence(report.drawing, report).map((line) => `  ${line}`.trimEnd()));
  return lines;
}

function failureScreen(report: RunReport, terminal: Terminal, logs: boolean, hasTables: boolean): string[] {
  const { paint } = terminal;
  const lines = violationLines(report, terminal);
  const described = report.published === undefined && !logs ? beforeViolation(report) : report.story;
  const story = timelineLines(report, described, terminal, logs);
  if (story.length > 0) lines.push('', ...story);
  lines.push(...publishedLines(report, terminal));
  // If the scenario reproduces a real outage and clients had to wait a long time, include the client statistics, since
  // they help to describe the failure.
  const waited = report.availability.some(({ from, to, longestSilence }) => longestSilence > (to - from) / 2);
  if (hasTables && report.published !== undefined && waited) lines.push('', ...clientLines(report, terminal));
  if (report.causes !== undefined)
    lines.push('', `  ${paint('bold', 'causal chain')}`, ...report.causes.flatMap((one) => eventLines(one, terminal)));
  if (hasTables && report.parts !== undefined) lines.push('', ...partLines(report.parts, terminal));
  lines.push('', failureFigures(report, terminal), ...onlineLines(report, terminal));
  return lines;
}

function timelineLines(
  { captions, published }: RunReport,
  story: readonly StoryLine[],
  terminal: Terminal,
  logs: boolean,
): string[] {
  return captions ? captionLines(captions, terminal, logs) : storyLines(story, published, terminal, logs);
}

/** Removes the short causal chain from a report. Use this when a full explanation will be printed after the report. */
export function withoutCauses({ causes: _, ...report }: RunReport): RunReport {
  return report;
}

/** Removes the lines of a drawing that would repeat the report's headline or one of its violations. */
function evidence(drawing: string, { violations }: RunReport): string[] {
  const lines = drawing.split('\n');
  const body = lines[0]!.includes('✗') ? lines.slice(1) : lines;
  return body.filter((line) => !violations.some(({ message }) => line === `  ${message}`));
}

/** Returns the timeline up to the last violation, since later events cannot have caused it. */
function beforeViolation(report: RunReport): readonly StoryLine[] {
  const times = report.violations.map(({ time }) => time);
  if (times.some((time) => time === undefined)) return report.story;
  const last = Math.max(...times.map((time) => time ?? 0));
  return report.story.filter(({ timeUs }) => timeUs <= last);
}

function failureFigures(report: RunReport, terminal: Terminal): string {
  const parts = [
    counted(report.faults, 'fault'),
    counted(report.operations.total, 'operation'),
    counted(report.nodes, 'node'),
    counted(report.events, 'event'),
  ];
  const figures = `  ${parts.join(', ')}`;
  const digest = `digest ${report.digest}`;
  const wide = figures.length + 6 + digest.length <= proseWidth(terminal);
  return `${figures}${wide ? '      ' : '\n  '}digest ${terminal.paint('bold', report.digest)}`;
}

export function warningLines({ warnings = [], violations }: RunReport, terminal: Terminal, isFull = true): string[] {
  const texts = warnings
    .filter(({ message }) => violations[0]?.diagnosis?.endsWith(message) !== true)
    .map(({ kind, isQuestion, message }) => `${isQuestion ? 'question' : kind}: ${message}`);
  const max = isFull ? WARNINGS_MAX.full : WARNINGS_MAX.brief;
  const flag = texts.length > WARNINGS_MAX.full ? '--json' : '--full';
  if (texts.length > max) texts.splice(max, Infinity, `and ${texts.length - max} more; ${flag} lists them`);
  return texts.flatMap((text) => paragraph(text, 4, terminal));
}

/** Formats the root cause of a published outage and its source. */
function publishedLines({ published, teaches }: RunReport, terminal: Terminal): string[] {
  if (published === undefined) return [];
  const { source, url, assumed } = published;
  return [
    '',
    ...(teaches === undefined ? [] : prose('explanation', teaches, terminal)),
    ...prose('│ source', source, terminal),
    label('', url, terminal),
    ...(assumed === undefined ? [] : prose('assumptions', assumed, terminal)),
  ];
}

function summaryScreen(report: RunReport, terminal: Terminal, logs: boolean): string[] {
  return [headline(report, terminal), ...warningLines(report, terminal), ...summaryLines(report, terminal, logs)];
}

/** Formats the timeline, the checks and the statistics of a run. */
export function summaryLines(report: RunReport, terminal: Terminal, logs: boolean): string[] {
  const lines = [...dimParagraph(report.summary, 2, terminal), ''];
  const story = timelineLines(report, report.story, terminal, logs);
  if (story.length > 0) lines.push(...story, ...publishedLines(report, terminal), '');
  lines.push(...coverageLines(report.checked, report.notChecked, terminal));
  lines.push(...onlineLines(report, terminal));
  if (report.operations.total > 0) lines.push(...clientLines(report, terminal));
  lines.push(...partLines(report.parts, terminal));
  lines.push(...flowed('network', network(report), terminal));
  lines.push(...wrapped('marks', tallies(report.marks), terminal));
  lines.push(...flowed('run', figures(report, terminal), terminal));
  return lines;
}

/** Formats the results of online checking. */
function onlineLines({ online }: RunReport, terminal: Terminal): string[] {
  if (online === null) return [];
  const { judged, afterwards, refuted, untilUs, gaveUp } = online;
  const late = gaveUp ? [...afterwards, 'a key with too many possible states'] : afterwards;
  const rest = late.length === 0 ? '' : `; checked after the run: ${late.join(', ')}`;
  if (refuted === null)
    return flowed('online', `${counted(judged.length, 'check')} found no violation${rest}`, terminal);
  const { property, event, timeUs } = refuted;
  const at = `event ${event} violated ${property}`;
  const phase = timeUs > untilUs ? ', in the final reads' : ` of ${formatDuration(untilUs)}`;
  return flowed('online', `${at}; the run stopped at ${formatDuration(timeUs)}${phase}${rest}`, terminal);
}

function outcomesText({ total, ok, failed, unknown }: RunReport['operations']): string {
  return `${counted(total, 'operation')}: ${ok} ok, ${failed} failed, ${unknown} unknown`;
}

function errorLines({ errors = [] }: RunReport, terminal: Terminal): string[] {
  return errors.flatMap(({ error, operations }, i) =>
    prose(i === 0 ? 'errors' : '', `${operations} × ${error}`, terminal),
  );
}

function briefClientLines(report: RunReport, terminal: Terminal): string[] {
  const { operations, latency } = report;
  if (operations.total === 0) return [];
  const latencies = latency === null ? '' : `   p50 ${durationText(latency.p50)}, p99 ${durationText(latency.p99)}`;
  return [
    ...flowed('clients', outcomesText(operations) + latencies, terminal),
    ...errorLines(report, terminal),
    ...uptimeLines(report, terminal),
  ];
}

function clientLines(report: RunReport, terminal: Terminal): string[] {
  const { throughput } = report;
  const rate = `${throughput >= 0.1 ? throughput.toFixed(1) : roundText(throughput)} ok/s`;
  const lines = flowed('clients', `${outcomesText(report.operations)}   ${rate}`, terminal);
  lines.push(...errorLines(report, terminal));
  if (report.latency !== null) {
    const { p50, p90, p99, max } = report.latency;
    const parts = Object.entries({ p50, p90, p99, max }).map(([name, us]) => `${name} ${durationText(us)}`);
    lines.push(...flowed('latency', parts.join('   '), terminal));
    if (!narrow(terminal)) lines.push(...latencyPicture(report.latencies, terminal));
    lines.push(...timeSpentLines(report.timeSpent, terminal));
  }
  lines.push(...serviceLines(report, terminal));
  if (report.availability.length > 1) {
    const columns = narrow(terminal)
      ? 'sent, served, longest gap'
      : 'phase                 sent  served  longest gap in responses';
    lines.push(label('availability', terminal.paint('dim', columns), terminal));
    const shown = longestSilences(report.availability);
    for (const phase of shown) lines.push(...phaseLines(phase, terminal));
    const left = report.availability.length - shown.length;
    if (left > 0) {
      lines.push(label('', terminal.paint('dim', `… and ${counted(left, 'phase')} with shorter gaps`), terminal));
    }
  }
  return lines;
}

/** Returns the phases that had the longest gaps between responses, in time order. */
function longestSilences(phases: readonly Phase[]): readonly Phase[] {
  if (phases.length <= PHASES_MAX) return phases;
  const worst = phases.toSorted((a, b) => b.longestSilence - a.longestSilence || a.from - b.from).slice(0, PHASES_MAX);
  return worst.toSorted((a, b) => a.from - b.from);
}

/** True if the terminal is too narrow to show a table next to its label. */
function narrow(terminal: Terminal): boolean {
  return terminal.columns < 70;
}

function phaseLines(phase: Phase, terminal: Terminal): string[] {
  const { operations, served, longestSilence } = phase;
  const time = `${formatSeconds(phase.from, 2)} – ${formatSeconds(phase.to, 2)}`;
  const asked = String(operations).padStart(5);
  const share = operations === 0 ? '–' : `${Math.round((served / operations) * 100)} %`;
  const silent = longestSilence / Math.max(1, phase.to - phase.from);
  const wait = longestSilence === 0 ? '–' : durationText(longestSilence);
  const painted =
    silent > 0.5 ? terminal.paint('red', wait) : silent > LONG_SILENCE ? terminal.paint('magenta', wait) : wait;
  const gap = ' '.repeat(Math.max(0, 9 - wait.length));
  if (narrow(terminal)) {
    const faults = phase.faults.flatMap((fault) => paragraph(fault, 6, terminal));
    return [`  ${time.padEnd(15)} ${asked}  ${share.padEnd(5)} ${painted}`, ...faults];
  }
  const row = label('', `${time.padEnd(19)}  ${asked}  ${share.padEnd(6)}  ${painted}`, terminal);
  const faults = phase.faults.join('; ');
  if (faults === '') return [row];
  if (PHASE_COLUMNS + columnsOf(faults) <= terminal.columns) return [`${row}${gap}  ${faults}`];
  return [row, ...paragraph(faults, PHASE_FAULTS_INDENT, terminal)];
}

function network({ messages, syncs }: RunReport): string {
  const lost = messages.sent === 0 ? 0 : Math.round((messages.dropped / messages.sent) * 1000) / 10;
  const disks = syncs === 0 ? '' : `   ${counted(syncs, 'disk sync')}`;
  return `${counted(messages.sent, 'message')}, ${messages.dropped} lost (${lost} %)${disks}`;
}

function figures(report: RunReport, terminal: Terminal): string {
  const time = `${formatLongDuration(report.virtualTimeUs)} of virtual time`;
  return `${counted(report.nodes, 'node')}, ${time}, ${counted(report.events, 'event')}      digest ${terminal.paint('bold', report.digest)}`;
}

/** Lists the files that a run wrote, and its notes. */
export function noteLines({ files, notes }: RunReport, terminal: Terminal): string[] {
  return [
    ...files.map((file) => label('wrote', file, terminal)),
    ...notes.flatMap((note) => prose('note', note, terminal)),
  ];
}

export function additions(report: RunReport, terminal: Terminal): string[] {
  return [
    ...addedLines(report.added, terminal),
    ...codeCoverageLines(report.coverage, 1, terminal),
    ...noteLines(report, terminal),
  ];
}

function adviceLines(report: RunReport, terminal: Terminal): string[] {
  return 'repro' in report && report.verdict !== 'violation' ? warningAdvice(report, terminal) : [];
}

function closing(report: RunReport, terminal: Terminal): string[] {
  const lines = [...additions(report, terminal), ...adviceLines(report, terminal)];
  return [...lines, ...copyLines(report.reproduce, report.look, terminal)];
}
