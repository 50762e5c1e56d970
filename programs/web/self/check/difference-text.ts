import type { RowDifference } from '../outcomes/compare-outcomes.js';
import type { FieldRules } from '../outcomes/field-rules.js';
import { flatRows, type Cell, type FlatRow } from '../outcomes/outcome.js';
import { formatPlain, shorten } from '../../../../engine/content/format-plain.js';
import { oneLine, type OutcomeComparison } from '../../../../harness/check/outcome-comparison.js';
import type { OrderAnswer, OrderMismatch } from './find-serial-order.js';
import { isInTemporaryFile } from './minor-difference.js';
import { errorOf, type CheckedRequest } from './requests.js';
import { isSuccess } from '../../../../harness/reach/reply-status.js';

const ORDERS_SHOWN_MAX = 4;
const ROWS_SHOWN_MAX = 3;
const VALUE_MAX = 48;
const CLIENT_NAME = /\bc\d+\b/g;
/** Digits and punctuation, such as `12.50`. */
const NUMERIC = /^[\d\W]+$/;
const DATE = /^\d{4}-\d\d-.*$/;
/** PostgreSQL writes `t` and `f`. */
const BOOLEANS = ['t', 'f', 'true', 'false'];

/** The order in which a row shows its fields. A name identifies a row to a reader better than a number does. */
const RANK = { status: 0, name: 1, quantity: 2, nestedName: 3, nestedQuantity: 4, emptyOrGenerated: 5 };
/** Puts the fields that both outcomes have after all those that differ. */
const SHARED_FIELD_PENALTY = 10;

/** @param finding the entry of `check.accept` for this difference */
export function outcomeComparison(
  involved: readonly CheckedRequest[],
  { mismatches, rules }: Pick<OrderAnswer, 'mismatches' | 'rules'>,
  finding: string,
): OutcomeComparison {
  const sizeOf = ({ difference }: OrderMismatch): number => difference[0].length + difference[1].length;
  const all = mismatches
    .toSorted((a, b) => sizeOf(a) - sizeOf(b))
    .map(({ order, difference }) => {
      const [extra, missing] = withoutTemporaryFiles(difference);
      const names = order
        .filter((one) => involved.some(({ reply }) => reply === one.reply))
        .map(({ reply: { operation } }) => `${operation.client}'s ${operation.request}`);
      return {
        order: orderText(names),
        actual: rowLines(extra, missing, rules).map(oneLine),
        serial: rowLines(missing, extra, rules).map(oneLine),
      };
    });
  // The two orders of pay + pay differ only in the names of the clients.
  const mirrored = [...Map.groupBy(all, (one) => JSON.stringify(one).replace(CLIENT_NAME, '')).values()];
  const more = mirrored.slice(ORDERS_SHOWN_MAX).flat().length;
  return {
    requests: involved.map(({ reply }) => {
      const { client, request, args, target } = reply.operation;
      return oneLine(
        `${client} sent ${request} ${formatPlain(args, VALUE_MAX)} to ${String(target)}: ${isSuccess(reply) ? 'ok' : errorOf(reply)}`,
      );
    }),
    orders: mirrored.slice(0, ORDERS_SHOWN_MAX).map(([first, ...others]) => ({
      ...first!,
      order: first!.order + (others.length > 0 ? ' (or with the clients swapped)' : ''),
    })),
    notes: [
      ...(more > 0 ? [`${more} more serial orders differ too`] : []),
      `if this is intended, add to check: accept: [${JSON.stringify(finding)}]`,
    ],
  };
}

/** A leftover file often has a copy of every record, which would push the harmful difference out of the report. */
function withoutTemporaryFiles([extra, missing]: RowDifference): RowDifference {
  const lasting = extra.filter((row) => !isInTemporaryFile(row));
  return lasting.length === 0 ? [extra, missing] : [lasting, missing];
}

function orderText(names: readonly string[]): string {
  if (names.length === 0) return 'no request at all';
  return names.length === 1 ? `${names[0]} alone` : names.join(', then ');
}

/** @param shown the cell as the report prints it */
function fieldRank({ path, text, isString }: Cell, shown: string): number {
  if (shown.endsWith(' null') || shown.endsWith(' ""') || shown.includes('‹')) return RANK.emptyOrGenerated;
  if (path === 'status') return RANK.status;
  const isName = isString && !NUMERIC.test(text) && !BOOLEANS.includes(text) && !DATE.test(text);
  if (path.includes('.')) return isName ? RANK.nestedName : RANK.nestedQuantity;
  return isName ? RANK.name : RANK.quantity;
}

/** Describes the first few rows, with stored rows before replies. */
function rowLines(rows: readonly FlatRow[], others: readonly FlatRow[], rules: FieldRules): string[] {
  const isReply = ({ table }: FlatRow): boolean => table.kind === 'reply';
  const shown = rows.toSorted((a, b) => Number(isReply(a)) - Number(isReply(b))).slice(0, ROWS_SHOWN_MAX);
  const lines = shown.map((row) => rowLine(row, others, rules));
  return rows.length > shown.length ? [...lines, `and ${rows.length - shown.length} more rows`] : lines;
}

/**
 * Returns a line such as `db seats (twice): course 1, user 2`.
 * @param others the rows that only the other outcome has
 */
function rowLine(row: FlatRow, others: readonly FlatRow[], rules: FieldRules): string {
  const { node, name } = row.table;
  const textOf = (cell: Cell): string => `${cell.path} ${shorten(rules.patternOf(cell).text, VALUE_MAX) || '""'}`;
  const counterpart = others.find(({ table }) => table.node === node && table.name === name);
  const shared = new Set(counterpart?.cells.map(textOf));
  const rank = (cell: Cell): number =>
    (shared.has(textOf(cell)) ? SHARED_FIELD_PENALTY : 0) + fieldRank(cell, textOf(cell));
  const texts = row.cells
    .filter((cell) => rules.isCompared(cell))
    .sort((a, b) => rank(a) - rank(b))
    .map(textOf);
  const looksTheSame = shared.size === texts.length && texts.every((text) => shared.has(text));
  const linkage = looksTheSame ? ' (its ids lead to other rows)' : '';
  const repeats = shared.size > 0 ? '' : repeatsText(row, rules);
  // The node of a reply is its client and its number.
  return `${node.split(' ')[0]} ${name}${linkage}${repeats}: ${texts.join(', ')}`;
}

/** Says how often a table has a row, apart from its ids. An extra row is often a second copy. */
function repeatsText(row: FlatRow, rules: FieldRules): string {
  const contentOf = ({ cells }: FlatRow): string =>
    cells
      .filter((cell) => rules.isCompared(cell) && cell.sequence === undefined)
      .flatMap((cell) => [cell.path, rules.patternOf(cell).text])
      .join('\n');
  const content = contentOf(row);
  const copies = flatRows([row.table]).filter((other) => contentOf(other) === content).length;
  if (copies < 2) return '';
  return copies === 2 ? ' (twice)' : ` (${copies} times)`;
}
