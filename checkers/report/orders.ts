import type { FoundOrder } from '../verdict/judgement.js';
import type { FormatOptions } from './format-verdict.js';
import { painter } from './paint.js';

const ORDERS_SHOWN = 5;
const FIRST_SHOWN = 12;
const LAST_SHOWN = 3;

/**
 * Formats the orders that prove a verdict, one per line. The middle of a long order is replaced by a count.
 *
 * @param text returns the description of an operation, given the `index` of its invocation.
 */
export function formatOrders(
  orders: readonly FoundOrder[],
  text: (id: number) => string,
  { colour = false }: FormatOptions = {},
): string {
  const paint = painter(colour);
  const lines = orders.slice(0, ORDERS_SHOWN).map(({ of, operations }) => {
    const cut = operations.length - FIRST_SHOWN - LAST_SHOWN;
    const names = (from: number, to?: number): string[] => operations.slice(from, to).map(text);
    const shown = cut > 1 ? [...names(0, FIRST_SHOWN), `… ${cut} more …`, ...names(-LAST_SHOWN)] : names(0);
    return `    ${of === '' ? '' : `${of}: `}${shown.length === 0 ? 'nothing happened' : shown.join('; ')}`;
  });
  const more = orders.length - ORDERS_SHOWN;
  if (more > 0) lines.push(`    and ${more} more keys`);
  const isCut = more > 0 || orders.some(({ operations }) => operations.length > FIRST_SHOWN + LAST_SHOWN + 1);
  const all = isCut ? paint.dim('  (use --json or --html to see it in full)') : '';
  return [`  an order that explains the results${all}`, ...lines].join('\n');
}

interface Span {
  readonly from: number;
  /** Null if the operation is indeterminate. */
  readonly to: number | null;
}

/**
 * When choosing an operation's linearization point, leave room for at most this many of the operations that follow it.
 */
const AHEAD_MAX = 16;

/**
 * Chooses an increasing sequence of linearization points for the operations of an order. Each point lies between its
 * operation's invocation and return. Returns undefined if the order contradicts the timestamps, which can happen
 * because a serializable history need not respect real time, or because clocks disagree with the event order.
 */
export function momentsOf(spans: readonly Span[]): readonly number[] | undefined {
  const latest = new Array<number>(spans.length);
  let end = spans.reduce((most, { from, to }) => Math.max(most, to ?? from), 0) + 1;
  for (let i = spans.length - 1; i >= 0; i--) latest[i] = end = Math.min(end, spans[i]!.to ?? end);
  const moments: number[] = [];
  let now = -Infinity;
  for (const [i, { from }] of spans.entries()) {
    const until = latest[i] as number;
    now = Math.max(now, from);
    if (now > until) return undefined;
    let waiting = 1;
    while (waiting < AHEAD_MAX && i + waiting < spans.length && spans[i + waiting]!.from < until) waiting++;
    now += (until - now) / (waiting + 1);
    moments.push(now);
  }
  return moments;
}
