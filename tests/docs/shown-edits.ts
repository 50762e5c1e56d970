import type { Fence } from '../tidy/repository.js';

/** A `diff` block: `--- FILE`, and then lines of context, removed lines and added lines. */
export interface ShownEdit {
  readonly file: string;
  /** @throws Error unless the context and the removed lines occur exactly once */
  apply(text: string): string;
}

export function editOf({ info, text: diff }: Fence): ShownEdit | undefined {
  if (info !== 'diff') return undefined;
  const [head = '', ...lines] = diff.split('\n');
  const without = (sign: string): string =>
    lines.flatMap((line) => (line.startsWith(sign) ? [] : line.slice(1))).join('\n');
  const file = head.replace('--- ', '');
  const apply = (text: string): string => {
    const pieces = text.split(without('+'));
    if (pieces.length !== 2) throw new Error(`${file} has ${pieces.length - 1} occurrences of:\n${without('+')}`);
    return pieces.join(without('-'));
  };
  return { file, apply };
}
