import { Digest } from './digest.js';
import type { DeepWritable } from '../protocol/shape.js';
import { ContentWalker, locateProblem } from './content-walker.js';

/**
 * Returns a deep copy of plain data, with `readonly` removed from its type. Use it to take a snapshot of a node's
 * state, or to get a copy of its options that you may modify.
 *
 * In a handler, a value that is not plain data causes a `plain-data` violation.
 * @example
 * ```ts
 * import { clone } from 'splitbrain';
 *
 * const options: { readonly entries: readonly number[] } = { entries: [1, 2] };
 * const log: number[] = clone(options.entries);
 * log.push(3);
 * options.entries; // => [1, 2]
 * ```
 */
export function clone<T>(value: T): DeepWritable<T> {
  try {
    // The walker hashes as it copies. This digest is discarded.
    return new ContentWalker(new Digest()).copy(value) as DeepWritable<T>;
  } catch (problem) {
    throw locateProblem(problem, value, 'the argument of clone()');
  }
}
