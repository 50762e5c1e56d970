import { columnsOf, paddedEnd, paddedStart } from '../../../base/terminal-width.js';
import { formatLongDuration } from '../../../engine/time.js';
import type { Terminal } from './terminal.js';

export { counted } from '../../../checkers/values.js';

const LABEL_WIDTH = 13;
const COLUMNS_MAX = 120;

/** The width available for a table or drawing with the given indent. */
export function widthOf({ columns }: Pick<Terminal, 'columns'>, indent = 0): number {
  return Math.max(60, Math.min(columns - indent, 140));
}

/**
 * Formats a number with thousands separators. This avoids `toLocaleString`, because Node takes 20 ms to load the locale
 * data for it.
 */
export function grouped(count: number): string {
  return String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ',');
}

/** Like `counted`, but with thousands separators. */
export function many(count: number, one: string): string {
  return `${grouped(count)} ${one}${count === 1 ? '' : 's'}`;
}

/** The maximum line width for prose. */
export function proseWidth(terminal: Terminal): number {
  return Math.max(40, Math.min(terminal.columns, COLUMNS_MAX));
}

export function label(name: string, text: string, terminal: Terminal): string {
  return `  ${terminal.paint('dim', paddedEnd(name, LABEL_WIDTH))}${text}`;
}

/** Formats a label followed by a list of items, wrapping between items. */
export function wrapped(name: string, items: readonly string[], terminal: Terminal, between = ', '): string[] {
  const lines = filled(items, between, proseWidth(terminal) - LABEL_WIDTH - 4);
  return lines.map((line, i) =>
    label(i === 0 ? name : '', `${line}${i < lines.length - 1 ? between.trimEnd() : ''}`, terminal),
  );
}

/** Formats a label followed by prose, wrapping between words. */
export function prose(name: string, text: string, terminal: Terminal): string[] {
  return wrapped(name, text.split(' '), terminal, ' ');
}

/** Formats each name with its count: `crash ×3`. */
export function tallies(counts: Readonly<Record<string, number>> = {}): string[] {
  return Object.entries(counts).map(([name, count]) => `${name} ×${count}`);
}

/**
 * Formats a label followed by a string. A string that is too long for one line is wrapped at gaps of two or more spaces
 * where possible, and otherwise at single spaces.
 */
export function flowed(name: string, text: string, terminal: Terminal): string[] {
  const lines = wrappedAtGaps(text, proseWidth(terminal) - LABEL_WIDTH - 2);
  return lines.map((line, i) => label(i === 0 ? name : '', line, terminal));
}

/** Wraps the headline of a result in a narrow terminal. A pipe has the full width, and keeps the verdict on one line. */
export function fittedHeadline(text: string, terminal: Terminal): string {
  if (terminal.columns >= COLUMNS_MAX) return text;
  return wrappedAtGaps(text, proseWidth(terminal) - 2).join('\n  ');
}

function wrappedAtGaps(text: string, width: number): string[] {
  const lines = [''];
  const fits = (line: string): boolean => columnsOf(line) <= width;
  // Keep each group of words together if it fits on one line.
  const pieces = text
    .split(/(?<=\S)(?= {2})/)
    .flatMap((part) => (fits(part.trimStart()) ? [part] : part.split(/(?<=\S)(?= )/)));
  for (const piece of pieces) {
    const longer = lines.at(-1)! + piece;
    if (fits(longer) || lines.at(-1) === '') lines[lines.length - 1] = longer;
    else lines.push(piece.trimStart());
  }
  return lines;
}

/** Wraps and indents prose to fit the terminal. */
export function paragraph(text: string, indent: number, terminal: Terminal): string[] {
  return linesOf(text, proseWidth(terminal) - indent).map((line) => ' '.repeat(indent) + line);
}

/** Wraps prose that starts at the margin, and indents its later lines. */
export function hangingParagraph(text: string, terminal: Terminal): string[] {
  return linesOf(text, proseWidth(terminal) - 2).map((line, i) => (i === 0 ? line : `  ${line}`));
}

/** Joins blocks of lines with an empty line between them, and leaves out empty blocks. */
export function joinedBlocks(blocks: readonly (readonly string[])[]): string {
  return blocks.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');
}

export function dimParagraph(text: string, indent: number, terminal: Terminal): string[] {
  return paragraph(text, indent, terminal).map((line) => terminal.paint('dim', line));
}

/** Wraps prose to at most `width` columns. */
export function linesOf(text: string, width: number): string[] {
  return filled(text.split(' '), ' ', width);
}

function filled(words: readonly string[], between: string, width: number): string[] {
  const lines: string[] = [];
  let used = 0;
  for (const word of words) {
    const columns = columnsOf(word);
    const fits = lines.length > 0 && used + columns + 1 <= width;
    lines.push(fits ? lines.pop()! + between + word : word);
    used = fits ? used + between.length + columns : columns;
  }
  return lines;
}

/** Formats the commands that reproduce and visualize a run, on one line if they fit. */
export function copyLines(reproduce: string, look: string | null, terminal: Terminal): string[] {
  const one = `  ${terminal.paint('dim', 'reproduce:')} ${reproduce}`;
  if (look === null) return [one];
  const two = `${terminal.paint('dim', 'visualize:')} ${look}`;
  const length = columnsOf(`  reproduce: ${reproduce}      visualize: ${look}`);
  return length <= proseWidth(terminal) ? [`${one}      ${two}`] : [one, `  ${two}`];
}

/** Formats a measured duration to three significant digits: `25.3 ms`. */
export function durationText(us: number): string {
  return formatLongDuration(Math.round(Number(us.toPrecision(3))));
}

const SPAN_UNITS = [
  ['days', 86_400],
  ['h', 3_600],
  ['min', 60],
] as const;

/** Formats an approximate wall-clock duration, given in seconds: `40 s`, `12.0 min`, `3.5 h`. */
export function spanText(seconds: number): string {
  const unit = SPAN_UNITS.find(([, length]) => seconds >= 2 * length);
  return unit === undefined ? `${Math.round(seconds)} s` : `${(seconds / unit[1]).toFixed(1)} ${unit[0]}`;
}

export function roundText(value: number): string {
  return Number.isInteger(value) ? String(value) : String(Number(value.toPrecision(4)));
}

/** Aligns rows in columns. A column is right-aligned unless its entry in `isLeft` is true. */
export function aligned(rows: readonly (readonly string[])[], isLeft = [true], gap = '   '): string[] {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => columnsOf(row[i] ?? ''))));
  return rows.map((row) =>
    row.map((cell, i) => (isLeft[i] ? paddedEnd(cell, widths[i]!) : paddedStart(cell, widths[i]!))).join(gap),
  );
}
