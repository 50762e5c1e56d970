import { singleDraw } from '../../engine/random/single-draw.js';

/** Wording that only makes sense if the answers stay in the order in which they were written. */
const POSITION_REFERENCES: readonly { readonly example: string; readonly pattern: RegExp }[] = [
  { example: 'None of the above', pattern: /\b(the|these|those|see|as) (two |three )?(above|below)\b/i },
  { example: 'All of these', pattern: /^(all|none|both|neither|either|any)( of (these|them|those))?\.?$/i },
  {
    example: 'Unlike the first answer',
    pattern: /\b(first|second|third|fourth|last|previous|next) (two |three )?(answer|option|choice)s?\b/i,
  },
  { example: 'See answer 2', pattern: /\b([Aa]nswer|[Oo]ption|[Cc]hoice)s? \(?[A-F1-6]\b/ },
  { example: 'Both A and B', pattern: /^((both|neither|either|only) )?\(?[a-f]\)? (and|n?or) \(?[a-f]\)?\.?$/i },
  { example: 'b) The leader', pattern: /^\(?[a-f1-6][.):] /i },
];

/** An answer and its feedback, as they are written in the lesson. */
export type WrittenAnswer = readonly [says: string, reply: string];

/**
 * Shuffles a question's answers, unless an answer or its feedback refers to a position. The order depends only on the
 * seed and the wording, so the projector, each student's screen and the worksheet agree.
 */
export function shuffledAnswers(question: string, answers: readonly WrittenAnswer[], seed: string): WrittenAnswer[] {
  const refersToPosition = (text: string): boolean => POSITION_REFERENCES.some(({ pattern }) => pattern.test(text));
  if (answers.flat().some(refersToPosition)) return [...answers];
  const rankOf = ([says]: WrittenAnswer): number => singleDraw(seed, question, says);
  return answers.toSorted((a, b) => rankOf(a) - rankOf(b));
}
