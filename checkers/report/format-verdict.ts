import type { Operation } from '../history/operation.js';
import { shownOperation } from '../linearizability/evidence.js';
import type { Evidence, KeyVerdict, LinearizabilityResult } from '../linearizability/verdict.js';
import { counted, showValue } from '../values.js';
import { drawBars } from './bars.js';
import { painter, type Painter } from './paint.js';
import { describeExhaustion } from './exhaustion.js';

/** The options of the text reports. */
export interface FormatOptions {
  /** Whether to use ANSI colours. Defaults to false. */
  readonly colour?: boolean;
  /** The maximum width of a timeline, in characters. Defaults to 120. */
  readonly columnsMax?: number;
  /** The client of each process, which labels its operations in a linearizability timeline in place of `p0`. */
  readonly clients?: ReadonlyMap<number | string, string>;
}

const KEYS_SHOWN = 5;
const COLUMNS_MAX = 120;

/**
 * Formats a linearizability result as multi-line text, with a timeline for each violated key that has evidence. There
 * is no trailing newline.
 */
export function formatVerdict(result: LinearizabilityResult, options: FormatOptions = {}): string {
  const paint = painter(options.colour === true);
  const totals = `${counted(result.operations, 'operation')}, model ${result.model}`;
  if (result.verdict === 'ok') {
    const keys = result.keys.length === 1 ? '' : `, ${result.keys.length} keys`;
    return `${paint.good('✓')} linearizable   ${paint.dim(totals + keys)}`;
  }
  if (result.verdict === 'undecided') return undecided(result, paint, totals);
  const violated = result.keys.filter((key) => key.verdict === 'violation');
  const parts = violated.slice(0, KEYS_SHOWN).map((key) => violation(key, paint, totals, options));
  if (violated.length > KEYS_SHOWN) parts.push(`  and ${violated.length - KEYS_SHOWN} more keys`);
  // If no evidence was requested, the check deliberately stops at the first violation, so there is no need to list the
  // unchecked keys.
  const isExplained = violated.some((key) => key.evidence !== undefined);
  return [...parts, ...(isExplained ? leftOpen(result.keys, paint) : [])].join('\n');
}

/** Returns the lines of a timeline of some operations, none of which is highlighted. */
export function formatOperations(operations: readonly Operation[], options: FormatOptions): string[] {
  if (operations.length === 0) return [];
  const part = operations.map((operation) => shownOperation(undefined, operation, Infinity));
  const drawn = { part, cut: Infinity, fitsNowhere: -1, why: '' };
  return drawBars(drawn, painter(options.colour === true), options.columnsMax ?? COLUMNS_MAX, options.clients);
}

/** Lists the keys that were left undecided because a violation was found on another key. */
function leftOpen(keys: readonly KeyVerdict[], paint: Painter): string[] {
  const open = keys.filter(({ openBecause }) => openBecause !== undefined);
  if (open.length === 0) return [];
  const names = open.slice(0, KEYS_SHOWN).map(({ key }) => showValue(key));
  const more = open.length > KEYS_SHOWN ? ` and ${open.length - KEYS_SHOWN} more` : '';
  const which = `${open.length === 1 ? 'key' : 'keys'} ${names.join(', ')}${more}`;
  return [
    paint.dim(
      `  ${which}: not fully checked, because a violation was already found (use --every-key or everyKey to check all keys)`,
    ),
  ];
}

function undecided(result: LinearizabilityResult, paint: Painter, totals: string): string {
  const open = result.keys.filter((key) => key.verdict === 'undecided');
  const lines = open.slice(0, KEYS_SHOWN).map((key) => {
    return `    ${named(key)}the first ${key.returnedBefore ?? 0} of ${key.operations} operations to return are linearizable; the rest are undecided${describeFrontier(key)}`;
  });
  const head = `${paint.unsure('?')} undecided: ${describeExhaustion(result.exhausted ?? 'steps', result)}   ${paint.dim(totals)}`;
  return [head, ...lines].join('\n');
}

/** Describes the states that were still possible at the point where the check stopped. */
function describeFrontier({ frontier }: KeyVerdict): string {
  const first = frontier?.shown[0];
  if (frontier === undefined || first === undefined) return '';
  const { configurations } = frontier;
  const more = configurations === 1 ? '' : `, or one of ${configurations - 1} others`;
  return `; the state at that point may be ${first.state}${more}`;
}

function named(key: KeyVerdict): string {
  return key.key === undefined ? '' : `key ${showValue(key.key)}: `;
}

function violation(key: KeyVerdict, paint: Painter, totals: string, options: FormatOptions): string {
  const where = key.key === undefined ? '' : ` (key ${showValue(key.key)})`;
  const head = `${paint.bad('✗')} not linearizable${where}   ${paint.dim(totals)}`;
  if (key.evidence === undefined) return head;
  const { evidence } = key;
  return [
    head,
    ...drawBars(evidence, paint, options.columnsMax ?? COLUMNS_MAX, options.clients),
    ...longest(evidence, paint),
    footer(key, evidence, paint),
  ].join('\n');
}

const ORDER_SHOWN = 8;

function longest(evidence: Evidence, paint: Painter): string[] {
  const best = evidence.longest[0];
  if (best === undefined) return [];
  const texts = new Map([...evidence.part, ...evidence.free].map((operation) => [operation.id, operation.text]));
  const names = best.order.map((id) => texts.get(id) ?? String(id));
  const shown =
    names.length > ORDER_SHOWN ? [`… ${names.length - ORDER_SHOWN} more`, ...names.slice(-ORDER_SHOWN)] : names;
  const more = evidence.longest.length - 1;
  const others = more === 0 ? '' : `   (and ${more} more such order${more === 1 ? '' : 's'})`;
  const order = shown.length === 0 ? 'nothing' : shown.join(', ');
  return [paint.dim(`  longest valid order: ${order}; the state is then ${best.state}${others}`)];
}

function footer(key: KeyVerdict, evidence: Evidence, paint: Painter): string {
  const size = evidence.part.length;
  const free = evidence.free.length === 0 ? '' : `, plus ${evidence.free.length} whose results are ignored`;
  if (size === key.operations) return paint.dim(size === 1 ? '  the only operation' : `  all ${size} operations`);
  const rest = evidence.minimal ? 'these alone are not linearizable' : 'possibly not minimal';
  return paint.dim(`  ${size} of ${key.operations} operations${free}: ${rest}`);
}
