/* Finds the node's name in a line that was typed, or pasted from a paper, a spreadsheet or a Markdown table. */

/** A remark between the name and the state, as in `S1 (leader):`. */
const REMARK = String.raw`(?: *\((?<remark>[^()]*)\))?`;
/** The forms of a line's beginning. The first one that matches applies. */
const BEGINNINGS = [
  // `(a):`, `(a)` or `a)`
  String.raw`\(?(?<name>\w+)\)${REMARK} *[:\t|]?`,
  // `S1:`, `1:`, or `S1` as the first cell of a row
  String.raw`(?<name>[^\s:(|]+)${REMARK}(?:\s*:|(?<!^\d+) *[\t|])`,
  // `Leader for term 8`, as in Figure 7 of the Raft paper
  String.raw`(?<name>leader) (?:for|in|of) (?<remark>term \d+) *[:\t|]?`,
  // `Server 1:` or `Node A:`
  String.raw`(?<name>[a-z]{2,} +\w+)${REMARK} *[:\t|]`,
  // `S1 = [1, 2]`, `S1, 1, 2` or `S1 1 2`. Without a digit, the first word may be that of a clause, as in `term 3`.
  String.raw`(?<name>[a-z]+\d+|[a-z])${REMARK}(?: += | *[,;]| )`,
].map((beginning) => new RegExp(`^${beginning}(?<rest>.*)$`, 'is'));

/** The label of one part of a figure, such as `(e)`. */
const LABEL = /^\s*\(?\w+\)\s*$/;
const IN_BRACKETS = /^[\s|]*\(?\w+\)/;
/** A figure's caption, or the headings of Figure 7 of the Raft paper. */
const TITLE = /^\s*(?:fig(?:ure|\.) ?\d+\b.*|(?:log index|possible followers):?\s*)$/i;
/** Figure 7 names its leader to the right of the log. */
const LOG_BEFORE_LEADER = /^(\d[\d\s]*)\s(leader for term \d+)\s*$/i;

/**
 * Splits a line into the name of a node and its state, or returns undefined if it has no name. A name has no spaces and
 * begins with a letter, so `Server 1` becomes `Server1`, and `1` becomes `S1`.
 */
export function namedLine(line: string): { readonly id: string; readonly state: string } | undefined {
  const text = line.replace(/^[\s|]+/, '').replace(LOG_BEFORE_LEADER, '$2: $1');
  const groups = BEGINNINGS.map((beginning) => beginning.exec(text)?.groups).find((found) => found !== undefined);
  if (groups === undefined) return undefined;
  const { name = '', remark, rest = '' } = groups;
  const remarks = /^leader (for|in|of) /i.test(text) ? `leader, ${remark}` : remark;
  return {
    id: /^\d+$/.test(name) ? `S${name}` : name.replaceAll(' ', ''),
    state: remarks === undefined ? rest.trim() : `${rest.trim()}, ${remarks}`,
  };
}

/** True for a line of a figure or a table that describes no node. `all` has the lines of the whole state. */
export function isHeading(line: string, all: readonly string[]): boolean {
  // Beside `(a) 1 2`, a lone `(b)` is a node that stores nothing.
  const isLabel = LABEL.test(line) && !all.some((other) => IN_BRACKETS.test(other) && !LABEL.test(other));
  return isLabel || TITLE.test(line) || isTableHeading(line);
}

/** True for the rule of a Markdown table, and for a row that only numbers the columns, such as `index 1 2 3`. */
function isTableHeading(line: string): boolean {
  if (/^[\s|:-]+$/.test(line)) return line.includes('--');
  const numbers = line.replace(/^[\s|]*(?:(?:log )?index:?|server|node)(?=[\s|,])|\slog index[\s|]*$/i, '');
  const cells = numbers.match(/[^\s|,]+/g) ?? [];
  return cells.length > 1 && cells.every((cell, i) => cell === String(i + 1));
}
