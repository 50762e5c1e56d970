import { nearestName } from '../checkers/values.js';

const LISTED_MAX = 14;
const PARTS_MAX = 5;

/** Returns a hint for an unknown name: `did you mean …?`, or a list of the known names if none is similar. */
export function nearest(name: string, known: readonly string[]): string {
  if (known.length === 0) return 'none are defined';
  const contains = name === '' ? [] : known.filter((candidate) => candidate.includes(name));
  if (contains.length === 1) return `did you mean ${contains[0]!}?`;
  if (contains.length > 0 && contains.length <= PARTS_MAX) return `did you mean one of ${contains.join(', ')}?`;
  const like = nearestName(name, known);
  if (like !== undefined) return `did you mean ${like}?`;
  if (known.length <= LISTED_MAX) return `available: ${known.join(', ')}`;
  // If all names have a prefix such as `raft/`, list the prefixes. That is more helpful than listing the first few
  // names, which would all have the same prefix.
  const folders = [...new Set(known.map((one) => one.replace(/[^/]+$/, '…')))];
  if (!folders.includes('…')) return `available: ${folders.join(', ')} (\`splitbrain list\` shows all ${known.length})`;
  return `available: ${known.slice(0, LISTED_MAX).join(', ')}, and ${known.length - LISTED_MAX} more`;
}

/** Returns the end of an error message, `; did you mean NAME?`, or an empty string if no known name is similar. */
export function didYouMean(given: unknown, known: Iterable<string>): string {
  const like = typeof given === 'string' ? nearestName(given, known) : undefined;
  return like === undefined ? '' : `; did you mean ${like}?`;
}
