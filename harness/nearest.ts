import { nearestName } from '../checkers/values.js';

const LISTED_MAX = 14;
const PARTS_MAX = 5;

/** Returns a hint for an unknown name: `did you mean …?`, or a list of the known names if none is similar. */
export function nearest(name: string, known: readonly string[]): string {
  if (known.length === 0) return 'none are defined';
  const similar = similarNames(name, known);
  if (similar !== undefined) return similar;
  if (known.length <= LISTED_MAX) return `available: ${known.join(', ')}`;
  return `available: ${known.slice(0, LISTED_MAX).join(', ')}, and ${known.length - LISTED_MAX} more`;
}

/** Returns the question `did you mean …?`, or undefined if no known name is similar. */
export function similarNames(name: string, known: readonly string[]): string | undefined {
  const contains = name === '' ? [] : known.filter((candidate) => candidate.includes(name));
  if (contains.length === 1) return `did you mean ${contains[0]!}?`;
  if (contains.length > 0 && contains.length <= PARTS_MAX) return `did you mean one of ${contains.join(', ')}?`;
  const like = nearestName(name, known);
  return like === undefined ? undefined : `did you mean ${like}?`;
}

/** Returns the end of an error message, `; did you mean NAME?`, or an empty string if no known name is similar. */
export function didYouMean(given: unknown, known: Iterable<string>): string {
  const like = typeof given === 'string' ? nearestName(given, known) : undefined;
  return like === undefined ? '' : `; did you mean ${like}?`;
}
