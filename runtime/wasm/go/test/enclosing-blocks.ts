/** Comments and literals, in which braces and keywords mean nothing. */
const NOT_CODE = /\/\/.*|\/\*[^]*?\*\/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`/g;
const FOR = /^(?:\w+:\s*)?for\b(.*)/;
const STATEMENT = /^(?:\w+:\s*)?(?:for|if|switch|select|else)\b/;

/**
 * A `loop` has no known end: `for {`, `for condition {`, or the head of a `range` that waits for its next element. A
 * `case` is the body of a case of a `select`, other than `default`.
 */
export type EnclosingBlock = 'loop' | 'case';

interface OpenBlock {
  /** The text of its line before the brace. */
  readonly header: string;
  isInCase: boolean;
}

/**
 * Returns the loops and cases around a line of Go source within its function, innermost first. It expects the layout of
 * gofmt, in which a statement's keyword begins the line that has its brace.
 */
export function enclosingBlocks(source: string, line: number): EnclosingBlock[] {
  const lines = source.replace(NOT_CODE, (text) => text.replace(/[^\n]/g, '')).split('\n', line);
  const target = lines.pop()?.trim() ?? '';
  const open = openBlocks(lines);
  // A select with one case waits at the line of that case.
  if (/^case\b/.test(target) && open.length > 0) open.at(-1)!.isInCase = false;
  // The line may itself be the head of a loop, or hold a whole one.
  const [, ownClauses] = FOR.exec(target.replace(/^(?:go|defer) func\(.*?\) \{\s*/, '')) ?? [];
  const isOwnLoop = ownClauses !== undefined && (/\brange\b/.test(ownClauses) || isEndless(ownClauses.split('{')[0]!));
  const blocks: EnclosingBlock[] = isOwnLoop ? ['loop'] : [];
  if (/^go func\(/.test(target)) return blocks;
  for (const { header, isInCase } of open.toReversed()) {
    if (/\bfunc\b/.test(header) && !STATEMENT.test(header)) break;
    const [, clauses] = FOR.exec(header) ?? [];
    if (clauses !== undefined && isEndless(clauses)) blocks.push('loop');
    else if (isInCase && /\bselect$/.test(header)) blocks.push('case');
  }
  return blocks;
}

function openBlocks(lines: readonly string[]): OpenBlock[] {
  const open: OpenBlock[] = [];
  for (const text of lines) {
    const [, label] = /^\s*(case|default)\b/.exec(text) ?? [];
    if (label !== undefined && open.length > 0) open.at(-1)!.isInCase = label === 'case';
    for (const { 0: brace, index } of text.matchAll(/[{}]/g))
      if (brace === '}') open.pop();
      else open.push({ header: text.slice(0, index).trim(), isInCase: false });
  }
  return open;
}

/** @param clauses the text between `for` and the brace */
function isEndless(clauses: string): boolean {
  const [, condition] = clauses.split(';');
  return condition === undefined ? !/\brange\b/.test(clauses) : condition.trim() === '';
}
