import truncatedWidth from 'fast-string-truncated-width';

/** Returns the number of columns that a string takes in a terminal: 4 for `東京`, and none for a colour code. */
export function columnsOf(text: string): number {
  return truncatedWidth(text).width;
}

/** Adds spaces after a string, up to this many columns. */
export function paddedEnd(text: string, columns: number): string {
  return text + ' '.repeat(Math.max(0, columns - columnsOf(text)));
}

/** Adds spaces before a string, up to this many columns. */
export function paddedStart(text: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - columnsOf(text))) + text;
}

/** Returns the longest start of a string that fits in this many columns. */
export function clipped(text: string, columns: number): string {
  return text.slice(0, truncatedWidth(text, { limit: columns }).index);
}
