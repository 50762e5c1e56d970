import { legible } from '../../../checkers/report/legible.js';
import { genericName } from '../../../scenarios/shared/front-parts.js';
import type { BugMeasurement, GenericZooControl, GenericZooReport, GenericZooRow } from '../json/generic-zoo-report.js';
import { timeRatio } from '../json/generic-zoo-summary.js';
import { commandLine } from '../reproduce.js';
import { counted, dimParagraph, durationText, grouped, many, paragraph } from './layout.js';
import { table } from './table.js';
import type { Terminal } from './terminal.js';
import { markdownTable } from './zoo-screen.js';

/** Formats the output of `zoo --generic`: one table per protocol, then the summary. */
export function genericZooScreen(report: GenericZooReport, terminal: Terminal): string {
  const { rows, controls, unreachable } = report;
  const { paint } = terminal;
  const lines: string[] = [];
  for (const name of new Set([...rows, ...controls, ...unreachable].map(({ protocol }) => protocol))) {
    const isHere = ({ protocol }: { readonly protocol: string }): boolean => protocol === name;
    const control = controls.find(isHere);
    const cells = rows.filter(isHere).map((row) => [row.bug, ...cellsOf(row, report)]);
    const note = control === undefined ? '' : paint('dim', `   without planted bugs: ${controlText(control)}`);
    lines.push(
      `  ${paint('bold', name)}${note}`,
      ...(control?.falseAlarms ?? []).flatMap(({ seed, message }) => [
        `    ${paint('red', '✗')} seed ${legible(seed)}: ${legible(message)}`,
        `      ${commandLine('fuzz', genericName(name, report.behind), seed, {})}`,
      ]),
      ...(cells.length === 0 ? [] : table(['bug', ...titlesOf(report)], cells, terminal)),
      ...unreachable
        .filter(isHere)
        .flatMap(({ bug, needs }) => dimParagraph(`${bug} is unreachable: it needs ${needs}`, 4, terminal)),
      '',
    );
  }
  lines.push(...summaryLines(report).flatMap((line) => paragraph(line, 2, terminal)));
  if (rows.length > 0) lines.push(...dimParagraph(legend(report), 2, terminal));
  return lines.join('\n');
}

/** Formats the output of `zoo --generic --markdown`. */
export function genericZooMarkdown(report: GenericZooReport): string {
  const { rows, controls, unreachable } = report;
  const section = (titles: readonly string[], cells: readonly (readonly string[])[]): string[] =>
    cells.length === 0 ? [] : [markdownTable(titles, cells)];
  return [
    summaryLines(report)
      .map((line) => `- ${line}`)
      .join('\n'),
    ...section(
      ['protocol', 'bug', ...titlesOf(report)],
      rows.map((row) => [row.protocol, `\`${row.bug}\``, ...cellsOf(row, report)]),
    ),
    ...section(
      ['protocol', 'without planted bugs'],
      controls.map((control) => [control.protocol, controlText(control)]),
    ),
    ...section(
      ['protocol', 'seed', 'false alarm'],
      controls.flatMap(({ protocol, falseAlarms }) =>
        falseAlarms.map(({ seed, message }) => [protocol, legible(seed), legible(message)]),
      ),
    ),
    ...section(
      ['protocol', 'unreachable bug', 'needs'],
      unreachable.map(({ protocol, bug, needs }) => [protocol, `\`${bug}\``, needs]),
    ),
  ].join('\n\n');
}

function titlesOf({ summary }: GenericZooReport): string[] {
  const titles = ['first', 'mean', 'seed'];
  return summary.baseline === null ? titles : [...titles, 'baseline first', 'mean', 'seed', 'ratio'];
}

function cellsOf(row: GenericZooRow, { secondsMax }: GenericZooReport): string[] {
  const { current, baseline } = row;
  if (baseline === null) return measurementCells(current);
  const ratio = timeRatio(row, secondsMax);
  const ratioCell = ratio === null ? '–' : `${current.first === null ? '> ' : ''}${ratioText(ratio)}`;
  return [...measurementCells(current), ...measurementCells(baseline), ratioCell];
}

function measurementCells({ first, secondsPerFailure }: BugMeasurement): string[] {
  if (first === null) return ['missed', '–', '–'];
  return [durationText(first.seconds * 1e6), durationText(secondsPerFailure! * 1e6), legible(first.seed)];
}

function ratioText(ratio: number): string {
  return String(Number(ratio.toPrecision(3)));
}

function controlText({ runs, undecided, falseAlarms }: Omit<GenericZooControl, 'protocol'>): string {
  const alarms = falseAlarms.length === 0 ? 'no false alarms' : counted(falseAlarms.length, 'false alarm');
  return `${alarms} in ${many(runs, 'seed')}${undecided > 0 ? `, ${grouped(undecided)} undecided` : ''}`;
}

function summaryLines(report: GenericZooReport): string[] {
  const { controls, unreachable } = report;
  const lines = foundLines(report);
  if (unreachable.length > 0) lines.push(`Not measured: ${counted(unreachable.length, 'unreachable bug')}.`);
  if (controls.length > 0) {
    const total = controlText({
      runs: controls.reduce((sum, { runs }) => sum + runs, 0),
      undecided: controls.reduce((sum, { undecided }) => sum + undecided, 0),
      falseAlarms: controls.flatMap(({ falseAlarms }) => falseAlarms),
    });
    lines.push(`${counted(controls.length, 'protocol')} without planted bugs: ${total}.`);
  }
  if (report.clock === 'elapsed')
    lines.push('This system has no CPU clock per thread, so all times are elapsed times.');
  if (report.interrupted) lines.push(`Interrupted, with ${counted(report.unfinished, 'measurement')} unfinished.`);
  return lines;
}

function foundLines({ summary, behind, secondsMax }: GenericZooReport): string[] {
  const { bugs, found, baseline } = summary;
  if (bugs === 0) return [];
  const subject = behind === undefined ? 'Fuzzing' : `Fuzzing behind the ${behind}`;
  // Round down, so that 89.96% is not reported as 90%.
  const line = (name: string, count: number): string =>
    `${name} found ${count} of ${counted(bugs, 'reachable bug')} (${Math.floor((1_000 * count) / bugs) / 10}%) within ${counted(secondsMax, 'CPU second')} each.`;
  const lines = [line(subject, found)];
  if (baseline === null) return lines;
  lines.push(line('Fuzzing the bare protocol, the baseline,', baseline.found));
  if (baseline.timeRatio !== null)
    lines.push(
      `${subject} takes ${ratioText(baseline.timeRatio)} times the baseline's CPU time per failure (geometric mean over the ${counted(baseline.found, 'bug')} that the baseline found).`,
    );
  if (baseline.countedAsLimit > 0)
    lines.push(
      `${subject} missed ${baseline.countedAsLimit} of the bugs that the baseline found; in that mean, a miss counts as ${counted(secondsMax, 'second')}.`,
    );
  return lines;
}

function legend({ failuresMax, behind }: GenericZooReport): string {
  return (
    `First is the CPU time to the first failure, and mean is the CPU time per failure, over up to ${counted(failuresMax, 'failure')}. ` +
    `To reproduce the first failure: splitbrain fuzz ${genericName('PROTOCOL', behind)} --bug BUG --seed SEED`
  );
}
