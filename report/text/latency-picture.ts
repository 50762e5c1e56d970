import { formatLongDuration } from '../../engine/time.js';
import type { RunReport } from '../json/reports.js';
import type { Terminal } from './terminal.js';
import { durationText, label } from './layout.js';

const HEIGHTS = '▁▂▃▄▅▆▇█';
const NOTHING = '·';
const COLUMNS_MAX = 60;

/**
 * Draws a sparkline of p99 latency over the run, on a logarithmic scale. Each column shows the slowest request type.
 */
export function latencyPicture({ window, windows }: RunReport['latencies'], terminal: Terminal): string[] {
  const inWindow = new Map<number, number>();
  for (const { from, p99 } of windows) inWindow.set(from, Math.max(inWindow.get(from) ?? 0, p99 ?? 0));
  const times = [...inWindow.values()];
  if (times.length < 2) return [];
  const perColumn = Math.ceil(times.length / COLUMNS_MAX);
  const columns = Array.from({ length: Math.ceil(times.length / perColumn) }, (_, i) =>
    Math.max(...times.slice(i * perColumn, (i + 1) * perColumn)),
  );
  const answered = columns.filter((time) => time > 0);
  const [least, most] = [Math.min(...answered), Math.max(...answered)];
  const heightOf = (time: number): string => {
    const share = most === least ? 0 : Math.log(time / least) / Math.log(most / least);
    return HEIGHTS[Math.round(share * (HEIGHTS.length - 1))]!;
  };
  const picture = columns.map((time) => (time === 0 ? NOTHING : heightOf(time))).join('');
  const range = least === most ? durationText(most) : `${durationText(least)} to ${durationText(most)}`;
  return [label('over time', `${picture}   p99 per ${formatLongDuration(window * perColumn)}: ${range}`, terminal)];
}
