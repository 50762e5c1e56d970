import { columnsOf } from '../../../base/terminal-width.js';
import type { PartFigures } from '../../../engine/index.js';
import { formatLongDuration } from '../../../engine/time.js';
import type { PartReport } from '../json/reports.js';
import { plottedWindows, TOTALS_HEADINGS, totalsRows } from '../model/parts.js';
import { label, proseWidth } from './layout.js';
import { fittedTable } from './table.js';
import { inColumns, logSparkline, sparkline } from './sparkline.js';
import type { Terminal } from './terminal.js';

const SPARKLINES = ['offered', 'goodput', 'queue', 'p99'];
const INDENT = '    ';
const GAP = '  ';

/** Formats the load on each part of a composed system: a table of totals, and sparklines over time. */
export function partLines(parts: readonly PartReport[] | undefined, terminal: Terminal): string[] {
  if (parts === undefined) return [];
  return [
    label('parts', terminal.paint('dim', 'goodput counts the replies that arrived in time'), terminal),
    ...fittedTable([TOTALS_HEADINGS, ...parts.flatMap(totalsRows)], [true, true], terminal, GAP),
    ...overTime(parts, terminal),
  ];
}

function overTime(parts: readonly PartReport[], terminal: Terminal): string[] {
  const called = parts.filter(({ total }) => total.offered > 0);
  if (called.length === 0 || plottedWindows(called[0]!.windows).length < 2) return [];
  const step = (columns: readonly PartFigures[][]): string => `per ${formatLongDuration(columns[0]!.at(-1)!.to)}`;
  const nameWidth = Math.max('per 500 ms'.length, ...called.map(({ name }) => columnsOf(name)));
  const width = Math.floor((proseWidth(terminal) - INDENT.length - nameWidth) / SPARKLINES.length) - GAP.length;
  const columns = called.map(({ windows }) => inColumns(plottedWindows(windows), Math.max(2, width)));
  const rows = called.map(({ name }, i) => [name, ...sparklinesOf(columns[i]!)]);
  const headings = [step(columns[0]!), ...SPARKLINES];
  const isLeft = headings.map(() => true);
  return fittedTable([headings, ...rows], isLeft, terminal, GAP);
}

/** Offered load and goodput have the same scale, so that the gap between them shows the wasted calls. */
function sparklinesOf(columns: readonly PartFigures[][]): string[] {
  const mean = (rate: 'offered' | 'goodput'): number[] =>
    columns.map((windows) => windows.reduce((sum, one) => sum + one[rate], 0) / windows.length);
  const max = (name: 'queueMax' | 'p99'): number[] =>
    columns.map((windows) => Math.max(...windows.map((one) => one[name] ?? 0)));
  const [offered, goodput] = [mean('offered'), mean('goodput')];
  const most = Math.max(...offered, ...goodput);
  return [sparkline(offered, most), sparkline(goodput, most), sparkline(max('queueMax')), logSparkline(max('p99'))];
}
