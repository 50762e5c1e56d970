// Word expansion, for both command lines and the init scripts of PostgreSQL.

import type * as Bash from 'unbash';

/** A part of an expanded word. The value of a variable outside quotes is split into fields. */
export interface WordPiece {
  readonly text: string;
  readonly isSplit: boolean;
}

/** Expands a part of a word that is neither literal text nor a quoted string, such as `$HOME`. */
type Expander = (part: Bash.WordPart) => WordPiece[];

/** Expands a word, and removes its quotes. A pattern is left unchanged. */
export function piecesOf(node: Bash.Word | Bash.WordPart, expander: Expander): WordPiece[] {
  if (!('value' in node) && node.type !== 'DoubleQuoted') return expander(node);
  const pieces = 'parts' in node ? node.parts?.flatMap((part) => piecesOf(part, expander)) : undefined;
  if (node.type === 'DoubleQuoted') return [literal(joined(pieces!))];
  if (node.type === 'Glob' && pieces) return [literal('['), ...pieces, literal(']')];
  return pieces ?? [literal(node.value)];
}

function literal(text: string): WordPiece {
  return { text, isSplit: false };
}

export function joined(pieces: readonly WordPiece[]): string {
  return pieces.map(({ text }) => text).join('');
}

export function fieldsOf(pieces: readonly WordPiece[], separators = ' \t\n'): string[] {
  const fields: (string | null)[] = [null];
  for (const { text, isSplit } of pieces)
    for (const one of isSplit ? text : [text])
      fields.push(isSplit && separators.includes(one) ? null : (fields.pop() ?? '') + one);
  return fields.filter((field) => field !== null);
}
