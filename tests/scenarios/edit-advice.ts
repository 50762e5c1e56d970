import type { NotChecked } from '../../engine/index.js';

const VERBS = 'add|allow|change|check its|declare|give|let|lower|raise|remove|see swarm|set|vary';

/** Matches an imperative at the start of a clause. "add never succeeded" is about a request of that name. */
export const EDIT_ADVICE = new RegExp(`(?:[(;,.]|, so)\\s*(?:${VERBS})(?=\\s(?!never|was|and\\b|or\\b)|\\.kinds)`, 'i');

/** Returns the reasons and the warnings that tell the reader to edit the scenario or its protocol. */
export function editAdviceIn(
  gaps: readonly NotChecked[],
  warnings: readonly { readonly message: string }[] = [],
): string[] {
  const texts = [...gaps.map(({ reason }) => reason), ...warnings.map(({ message }) => message)];
  return texts.filter((text) => EDIT_ADVICE.test(text));
}
