import { legible } from '../../../checkers/report/legible.js';
import type { Terminal } from './terminal.js';
import type { ZooReport, ZooRow } from '../json/zoo-report.js';
import { aligned, counted, dimParagraph, widthOf } from './layout.js';

/**
 * Formats the output of `zoo`: one table per protocol, with the number of seeds needed to find each bug and the
 * violation it causes.
 */
export function zooScreen(report: ZooReport, asked: number, terminal: Terminal): string {
  const { rows, budget, campaigns, interrupted } = report;
  const { paint } = terminal;
  const lines: string[] = [];
  for (const protocol of new Set(rows.map((row) => row.protocol))) {
    const here = rows.filter((row) => row.protocol === protocol);
    const [asItIs] = here.filter(({ bug }) => bug === null);
    lines.push(`  ${paint('bold', protocol)}${asItIs === undefined ? '' : `   ${cleanText(asItIs, terminal)}`}`);
    const bugs = here.filter(({ bug }) => bug !== null);
    lines.push(...bugLines(bugs, budget, terminal), '');
  }
  const planted = rows.filter(({ bug }) => bug !== null);
  const found = planted.filter((row) => row.found).length;
  const cut = interrupted ? `; interrupted with ${asked - rows.length} of ${asked} unfinished` : '';
  const what = `${found} of ${counted(planted.length, 'planted bug')} found in stress scenarios`;
  lines.push(
    `  ${paint('bold', what)}, by ${counted(campaigns, 'campaign')} of up to ${counted(budget, 'seed')}${cut}`,
    ...dimParagraph(
      'Each seed runs in every stress scenario of the protocol until one fails. Seeds and times are medians over the campaigns. The other columns describe the first failure; ' +
        'size is its number of faults and operations before → after shrinking. To reproduce it: splitbrain fuzz SCENARIO --bug BUG --seed SEED',
      2,
      terminal,
    ),
  );
  return lines.join('\n');
}

function cleanText({ campaigns, property, says, scenario, seed, undecided }: ZooRow, { paint }: Terminal): string {
  if (property !== null) {
    const line = `splitbrain fuzz ${scenario!} --seed ${seed!} --runs 1`;
    return `${paint('red', '✗')} fails with no planted bug: ${legible(says!)}   ${line}`;
  }
  const open = undecided > 0 ? `, ${undecided} undecided` : '';
  return paint('dim', `without planted bugs: no failures in ${counted(campaigns.length, 'campaign')}${open}`);
}

function bugLines(rows: readonly ZooRow[], budget: number, terminal: Terminal): string[] {
  if (rows.length === 0) return [];
  const { paint } = terminal;
  const all = [
    ['bug', 'found', 'seeds', 'time', 'size', 'found in', 'seed'],
    ...rows.map((row) => [
      row.bug!,
      foundText(row),
      seedsText(row, budget),
      row.secondsMedian === null ? '–' : `${row.secondsMedian.toFixed(1)} s`,
      sizeText(row),
      row.scenario ?? '–',
      row.seed ?? '–',
    ]),
  ];
  const isLeft = all[0]!.map(() => true);
  const wide = aligned(all, isLeft);
  // Each row is followed by its message, so in a narrow terminal the last two columns move there.
  const fits = wide[0]!.length <= widthOf(terminal, 4);
  const narrow = aligned(
    all.map((row) => row.slice(0, -2)),
    isLeft,
    '  ',
  );
  const [titles, ...cells] = (fits ? wide : narrow).map((line) => `    ${line}`.trimEnd());
  const origin = ({ scenario, seed }: ZooRow): string => (fits || !scenario ? '' : `${scenario}, seed ${seed}: `);
  return [
    paint('dim', titles!),
    ...rows.flatMap((row, i) => [
      cells[i]!,
      ...dimParagraph(legible(origin(row) + (row.says ?? 'not found')), 6, terminal),
      ...(row.withoutBug ? [`      ${paint('red', '✗')} this run also fails without the bug`] : []),
    ]),
  ];
}

function foundText({ campaigns }: ZooRow): string {
  return `${campaigns.filter(({ seeds }) => seeds !== null).length} of ${campaigns.length}`;
}

/** Returns a string rather than a number, so that the column is left-aligned like the others. */
function seedsText({ seedsMedian }: ZooRow, budget: number): string {
  return seedsMedian === null ? `> ${budget}` : String(seedsMedian);
}

function sizeText({ sizeBefore, sizeAfter }: ZooRow): string {
  if (sizeBefore === null) return '–';
  return sizeAfter === null ? String(sizeBefore) : `${sizeBefore} → ${sizeAfter}`;
}

/** Formats the output of `zoo --markdown`. */
export function zooMarkdown({ rows, budget }: ZooReport): string {
  const titles = ['protocol', 'bug', 'found', 'seeds', 'found in', 'violation'];
  const cells = rows
    .filter(({ bug }) => bug !== null)
    .map((row) => [
      row.protocol,
      `\`${row.bug!}\``,
      foundText(row),
      seedsText(row, budget),
      `\`${row.scenario ?? '–'}\``,
      row.says ?? '–',
    ]);
  return markdownTable(titles, cells);
}

export function markdownTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  return [titles, titles.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}
