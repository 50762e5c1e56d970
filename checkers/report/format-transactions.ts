import { clipped, columnsOf } from '../../base/terminal-width.js';
import type { Spent } from '../budget.js';
import { describeImplication } from '../lattice.js';
import type { FormatOptions } from './format-verdict.js';
import { mark, painter, type Painter } from './paint.js';
import { describeExhaustion } from './exhaustion.js';
import { counted, shorten } from '../values.js';
import type { Anomaly, CycleStep, ShownTransaction } from '../transactions/anomaly.js';
import type { IsolationVerdict } from '../transactions/isolation-verdicts.js';
import { isolationLevels, LEVELS, type AnomalyName, type IsolationLevel } from '../transactions/levels.js';
import { describePhenomena, PHENOMENA } from '../transactions/phenomena.js';
import { MERGED_LISTS } from '../transactions/merged-lists.js';
import { breaks, type TransactionsResult } from '../transactions/transactions.js';

const COLUMNS_MAX = 120;
const NAME_WIDTH = Math.max(...LEVELS.map(({ length }) => length));
const ARROWS: Readonly<Record<CycleStep['type'], string>> = {
  ww: 'ww',
  wr: 'wr',
  rw: 'rw',
  process: 'session',
  realtime: 'time',
};

/**
 * Formats a transaction result as multi-line text: the verdict, then each anomaly with its evidence. There is no
 * trailing newline.
 */
export function formatTransactions(result: TransactionsResult, options: FormatOptions = {}): string {
  const paint = painter(options.colour === true);
  const columns = options.columnsMax ?? COLUMNS_MAX;
  const totals = paint.dim(`${counted(result.transactions, 'transaction')}, ${result.kind}`);
  if (result.consistency === 'all')
    return [...lattice(result, paint, totals, columns), ...listNote(result, paint)].join('\n');
  const lines = [`${head(result, paint)}   ${totals}`, ...openLevels(result, paint), ...listNote(result, paint)];
  // The anomalies that violate the requested level come first. They are already in the order of their size.
  const rank = (anomaly: Anomaly): number => (breaks(anomaly, result.consistency) ? 0 : 1);
  const worst = [...result.anomalies].sort((a, b) => rank(a) - rank(b));
  for (const anomaly of worst) {
    // A long fork is already listed as a G-nonadjacent cycle.
    if (anomaly.name === 'long-fork') continue;
    // Several cycles can shorten to the same one.
    if (anomaly === worst.find(({ name, says }) => name === anomaly.name && says === anomaly.says))
      lines.push(...described(anomaly, paint, columns));
  }
  for (const [name, count] of Object.entries(result.counts)) {
    const shown = result.anomalies.filter((anomaly) => anomaly.name === (name as AnomalyName)).length;
    if (count > shown)
      lines.push(paint.dim(`  and ${count - shown} more ${name} ${count - shown === 1 ? 'anomaly' : 'anomalies'}`));
  }
  if (result.verdict === 'ok' && result.not.length === 0) return lines.join('\n');
  lines.push(paint.dim(`  ${strongestText(result.strongest)}`), ...strongNameNotes(result.strongest, paint));
  if (result.not.length > 0) lines.push(paint.dim(`  ruled out: ${result.not.join(', ')} and all stronger levels`));
  return lines.join('\n');
}

/** Names the levels that no stronger one without a violation implies. */
export function strongestText(strongest: readonly string[]): string {
  if (strongest.length === 0) return 'every level is violated';
  return `strongest ${strongest.length === 1 ? 'level' : 'levels'} with no violation found: ${strongest.join(', ')}`;
}

/** Explains the names that begin with "strong", which come from Elle and seem to contradict a weak level. */
function strongNameNotes(strongest: readonly IsolationLevel[], paint: Painter): string[] {
  return strongest
    .filter((level) => level.startsWith('strong-'))
    .map((level) => paint.dim(`  ${level} means ${isolationLevels[level]}`));
}

/** Says which definition of a list applies, if the verdict on `causal` depends on it. */
function listNote({ consistency, assumptions, counts }: TransactionsResult, paint: Painter): string[] {
  if (assumptions.includes(MERGED_LISTS)) return [paint.dim(`  assuming that ${MERGED_LISTS}`)];
  if (!('incompatible-order' in counts) || (consistency !== 'all' && consistency !== 'causal')) return [];
  const hint = consistency === 'all' ? '; --consistency causal allows replicas to merge appends' : '';
  return [paint.dim(`  assuming that each list has one chain of versions${hint}`)];
}

function head(result: TransactionsResult, paint: Painter): string {
  const level = result.consistency.replaceAll('-', ' ');
  if (result.verdict === 'violation') return `${paint.bad('✗')} not ${level}`;
  if (result.verdict === 'undecided')
    return `${paint.unsure('?')} ${level} undecided: ${describeExhaustion(result.exhausted ?? 'steps', result)}`;
  const found = result.anomalies.length === 0 ? '' : ', with anomalies that this level allows';
  return `${paint.good('✓')} ${level}${found}`;
}

/** Describes the progress made before the budget ran out: the size of the graph, and the levels that were decided. */
function openLevels({ levels, graph }: TransactionsResult, paint: Painter): string[] {
  const open = levels
    .filter(({ unjudged }) => unjudged !== undefined && unjudged !== 'not asked for')
    .map(({ level }) => level);
  if (open.length === 0) return [];
  const held = levels.filter(({ verdict }) => verdict === 'ok').map(({ level }) => level);
  const missing = graph.complete ? '' : '; more edges did not fit in the memory budget';
  return [
    paint.dim(`  dependency graph: ${graph.transactions} transactions and ${graph.edges} edges${missing}`),
    paint.dim(`  undecided: ${open.length === levels.length ? 'every level' : open.join(', ')}`),
    paint.dim(`  proved to hold: ${held.length === 0 ? 'none' : held.join(', ')}`),
  ];
}

/**
 * Formats a table of all isolation levels, followed by the SQL phenomena that were found and the smallest
 * counterexample for each violated level.
 */
function lattice(result: TransactionsResult, paint: Painter, totals: string, columns: number): string[] {
  const { strongest, verdict, levels, counts } = result;
  const lines = [
    `${mark(verdict, paint)} ${strongestText(strongest)}   ${totals}`,
    ...strongNameNotes(strongest, paint),
    ...levels.map((one) => row(one, result, paint, columns)),
    ...openLevels(result, paint).slice(0, 1),
    ...phenomenaSeen(result, paint),
  ];
  const found = Object.entries(counts).map(([name, count]) => `${name} ${count}`);
  if (found.length > 0) lines.push(paint.dim(`  found: ${found.join(', ')}`));
  for (const { level, evidence } of [...levels].reverse()) {
    if (evidence !== undefined) lines.push(`${paint.bad('✗')} not ${level}`, ...described(evidence, paint, columns));
  }
  return lines;
}

function row(
  { level, verdict, follows, evidence, unjudged }: IsolationVerdict,
  spent: Spent,
  paint: Painter,
  columns: number,
): string {
  const why =
    unjudged !== undefined
      ? unjudged === 'not asked for'
        ? unjudged
        : describeExhaustion(unjudged, spent)
      : follows !== undefined
        ? describeImplication(verdict, follows)
        : evidence !== undefined
          ? titleOf(evidence)
          : isolationLevels[level];
  // Truncate prose at the end, not in the middle as `shorten` does for values.
  const room = columns - NAME_WIDTH - 5;
  const shown = columnsOf(why) <= room ? why : `${clipped(why, room - 1).trimEnd()}…`;
  return `  ${mark(verdict, paint)} ${level.padEnd(NAME_WIDTH)} ${paint.dim(shown)}`;
}

function phenomenaSeen({ phenomena }: TransactionsResult, paint: Painter): string[] {
  const seen = PHENOMENA.filter((one) => phenomena[one] > 0);
  const unseen = PHENOMENA.filter((one) => phenomena[one] === 0);
  const listed = seen.map((one) => `${describePhenomena([one])} ${phenomena[one]}`).join(', ');
  return [
    `  SQL phenomena: ${listed === '' ? 'none' : listed}${unseen.length === 0 ? '' : paint.dim(`; not seen: ${unseen.join(', ')}`)}`,
  ];
}

function titleOf({ name, alias, sql }: Anomaly): string {
  return `${[name, alias].filter((one) => one !== undefined).join(', ')}${sql === undefined ? '' : `   SQL: ${sql}`}`;
}

function described(anomaly: Anomaly, paint: Painter, columns: number): string[] {
  const names = [anomaly.name, anomaly.alias].filter((name) => name !== undefined);
  const sql = anomaly.sql === undefined ? '' : paint.dim(`   SQL: ${anomaly.sql}`);
  const title = `  ${paint.bad(names.join(', '))}${sql}`;
  const byId = new Map(anomaly.transactions.map((transaction) => [transaction.id, transaction]));
  if (anomaly.cases !== undefined) {
    return [
      title,
      ...anomaly.cases.flatMap(({ assumed, cycle }) => [`    If ${assumed}:`, ...cycleLines(cycle, byId, columns)]),
    ];
  }
  if (anomaly.cycle.length === 0) {
    return [title, `    ${anomaly.says}`, ...anomaly.transactions.map((one) => paint.dim(line(one, columns)))];
  }
  return [title, ...cycleLines(anomaly.cycle, byId, columns)];
}

function cycleLines(
  cycle: readonly CycleStep[],
  byId: ReadonlyMap<number, ShownTransaction>,
  columns: number,
): readonly string[] {
  const lines = cycle.flatMap((step) => [
    line(byId.get(step.from) as ShownTransaction, columns),
    `      ↓ ${ARROWS[step.type].padEnd(7)} ${step.says}`,
  ]);
  return [...lines, `    back to T${(cycle[0] as CycleStep).from}, which would have to precede itself`];
}

function line({ name, node, process, text, outcome }: ShownTransaction, columns: number): string {
  const answer = outcome === 'ok' ? '' : outcome === 'failed' ? '   (aborted)' : '   (outcome unknown)';
  return `    ${shorten(`${name}  ${node ?? `p${process}`}  ${text}${answer}`, columns - 4)}`;
}
