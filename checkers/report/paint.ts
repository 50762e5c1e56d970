import type { Verdict } from '../linearizability/verdict.js';

/** Functions that colour text for a terminal, or return it unchanged. */
export interface Painter {
  readonly good: (text: string) => string;
  readonly bad: (text: string) => string;
  readonly unsure: (text: string) => string;
  readonly dim: (text: string) => string;
}

/** Returns a painter that uses ANSI colours if `colour` is true. */
export function painter(colour: boolean): Painter {
  const wrap = (code: number) => (text: string) => (colour ? `\u001b[${code}m${text}\u001b[0m` : text);
  return { good: wrap(32), bad: wrap(31), unsure: wrap(35), dim: wrap(2) };
}

/** Returns the coloured symbol for a verdict. */
export function mark(verdict: Verdict, paint: Painter): string {
  return verdict === 'ok' ? paint.good('✓') : verdict === 'violation' ? paint.bad('✗') : paint.unsure('?');
}
