import { isNothing } from '../../../protocols/parts/state-notation.js';

const RULE = /^[\s|:-]*--[\s|:-]*$/;
/** The cells below these headings are clauses as they are. A number is the index of an entry. */
const PLAIN_HEADING = /^(|\d+|logs?( .*)?|entries|history|role|state|status|data|values?|notes?|remarks?)$/i;

/**
 * Blanks the header of a Markdown table, and turns each cell into a clause: `5` below `Term` becomes `Term 5`. Without
 * its heading, that cell would be read as one more entry of the log before it.
 */
export function withNamedCells(lines: readonly string[]): string[] {
  let headings: readonly string[] | null = null;
  return lines.map((line, index) => {
    if (!line.includes('|')) headings = null;
    else if (RULE.test(lines[index + 1] ?? '') && isHeader(cellsOf(line))) {
      headings = cellsOf(line).map((cell) => cell.replaceAll(/[*`]/g, ''));
      return '';
    }
    if (headings === null || RULE.test(line)) return line;
    const [name, ...cells] = cellsOf(line);
    return [name, ...cells.map((cell, column) => clauseOf(headings![column + 1] ?? '', cell))].join(' | ').concat(' |');
  });
}

function cellsOf(line: string): string[] {
  return line
    .replaceAll(/^\s*\||\|\s*$/g, '')
    .split('|')
    .map((cell) => cell.trim());
}

/** Markdown needs a row above the rule, so a table without headings has its first node there. */
function isHeader([first = '', ...others]: readonly string[]): boolean {
  const isNodeName = /\d|^\(?\w\)?$/.test(first);
  return !isNodeName && others.every((cell, column) => !/\d/.test(cell) || cell === String(column + 1));
}

function clauseOf(heading: string, cell: string): string {
  const isUnknown = cell === '' || (isNothing(cell) && !/^voted/i.test(heading));
  const repeatsHeading = cell.toLowerCase().startsWith(heading.toLowerCase());
  return isUnknown || repeatsHeading || PLAIN_HEADING.test(heading) ? cell : `${heading} ${cell}`;
}
