/** Terms of the search and of the judge, which the page "Concepts" does not define. `--full` may use them. */
const PRIVATE_WORDS =
  /\b(?:dense|profiling run|dut(?:y|ies)|deaf|aimed|excuse[sd]?|walks?|gaits?|trials?|storms?|milder plan|deep samples?|continuations? (?:could|ended)|direct count|(?:direct|recorded) mode)\b/gi;

/** The value of a setting, such as `swarm.strategies=walk`, is the user's to type, and so may appear. */
const SETTING = /[\w.]+=\S+/g;

/** Returns the words in a text that a user cannot be expected to know. */
export function privateWordsIn(text: string): string[] {
  return text.replaceAll(SETTING, '').match(PRIVATE_WORDS) ?? [];
}
