import type { FieldRules } from '../../checkers/outcomes/field-rules.js';
import type { Cell, FlatRow } from '../../checkers/outcomes/outcome.js';
import { formatPlain, shorten } from '../../engine/content/format-plain.js';
import type { OrderAnswer, OrderMismatch } from './find-serial-order.js';
import { errorOf, isSuccess, type CheckedRequest } from './requests.js';

const ORDERS_SHOWN_MAX = 4;
const ROWS_SHOWN_MAX = 3;
const VALUE_MAX = 48;
const LINE_MAX = 110;

/** Shows the requests, and the rows in which the run differs from each serial order. */
export function differenceLines(involved: readonly CheckedRequest[], { mismatches, rules }: OrderAnswer): string[] {
  const sizeOf = ({ difference }: OrderMismatch): number => difference[0].length + difference[1].length;
  const closest = mismatches.toSorted((a, b) => sizeOf(a) - sizeOf(b)).slice(0, ORDERS_SHOWN_MAX);
  const lines = [
    ...involved.map(({ reply }) => {
      const { client, request, args, target } = reply.operation;
      return `${client} sent ${request} ${formatPlain(args, VALUE_MAX)} to ${String(target)}: ${isSuccess(reply) ? 'ok' : errorOf(reply)}`;
    }),
    ...closest.flatMap(({ order, difference: [extra, missing] }) => {
      const names = order
        .filter((one) => involved.includes(one))
        .map(({ reply: { operation } }) => `${operation.client}'s ${operation.request}`);
      return [
        '',
        `compared with ${names.length === 0 ? 'no request at all' : names.join(', then ')}${names.length === 1 ? ' alone' : ''}`,
        ...rowLines('this run', extra, missing, rules),
        ...rowLines('serial  ', missing, extra, rules),
      ];
    }),
    ...(mismatches.length > closest.length
      ? ['', `${mismatches.length - closest.length} more serial orders differ too`]
      : []),
  ];
  return lines.map((line) => shorten(line.replace(/\p{Cc}/gu, ' '), LINE_MAX));
}

/** Stored rows come before replies, and in each row the fields that differ come first. */
function rowLines(label: string, rows: readonly FlatRow[], others: readonly FlatRow[], rules: FieldRules): string[] {
  const textOf = (cell: Cell): string => `${cell.path} ${shorten(rules.patternOf(cell).text, VALUE_MAX) || '""'}`;
  const isReply = ({ table }: FlatRow): boolean => table.kind === 'reply';
  const shown = rows.toSorted((a, b) => Number(isReply(a)) - Number(isReply(b))).slice(0, ROWS_SHOWN_MAX);
  const lines = shown.map((row) => {
    const { node, name } = row.table;
    const shared = new Set(others.find(({ table }) => table.node === node && table.name === name)?.cells.map(textOf));
    const rank = (text: string): number =>
      (shared.has(text) ? 4 : 0) + (/( null| ""|›)$/.test(text) ? 2 : 0) + (text.startsWith('status ') ? 0 : 1);
    const texts = row.cells.filter((cell) => rules.isCompared(cell)).map(textOf);
    const linkage =
      shared.size === texts.length && texts.every((text) => shared.has(text)) ? ' (its ids lead to other rows)' : '';
    return `  ${label}  ${node.split(' ')[0]} ${name}${linkage}: ${texts.sort((a, b) => rank(a) - rank(b)).join(', ')}`;
  });
  return rows.length > shown.length ? [...lines, `  ${label}  and ${rows.length - shown.length} more rows`] : lines;
}
