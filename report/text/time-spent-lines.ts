import type { RunReport } from '../json/reports.js';
import type { Terminal } from './terminal.js';
import { aligned, durationText, label } from './layout.js';

const PARTS_MAX = 8;

/** Formats a breakdown of request latency, averaged over all requests and over the slowest ones. */
export function timeSpentLines(spent: RunReport['timeSpent'], terminal: Terminal): string[] {
  if (spent === undefined || spent === null) return [];
  const { parts, slowest } = spent;
  const shown = parts.slice(0, PARTS_MAX);
  const rest = parts.slice(PARTS_MAX);
  const sum = (key: 'usual' | 'slowest'): number => rest.reduce((total, part) => total + part[key], 0);
  const rows = [
    ...shown,
    ...(rest.length === 0 ? [] : [{ what: 'other', usual: sum('usual'), slowest: sum('slowest') }]),
  ].map(({ what, usual, slowest: most }) => [what, durationText(usual), durationText(most)]);
  const heading = ['', 'all requests', `slowest ${slowest === 1 ? 'request' : slowest}`];
  const [first = '', ...lines] = aligned([heading, ...rows]);
  return [
    label('time spent', terminal.paint('dim', first), terminal),
    ...lines.map((line) => label('', line, terminal)),
  ];
}
