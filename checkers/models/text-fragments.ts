/**
 * The maximum number of distinct lengths among the written or appended strings. Splitting a read result into those
 * strings tries every length at each offset, which is too slow beyond this limit.
 */
const LENGTHS_MAX = 24;

/**
 * The reason why a string cannot be split into known fragments: at some offset, either no fragment or more than one
 * fragment matches.
 */
export type Stopped = 'nothing fits' | 'several fit';

/**
 * The distinct strings (fragments) that clients wrote or appended, numbered from 0 in order of first appearance. They
 * are used to split a read into its updates: with the fragments "ab" and "c", the read "cab" splits into "c" and "ab".
 */
export class TextFragments {
  private constructor(
    private readonly numbers: ReadonlyMap<string, number>,
    private readonly lengths: readonly number[],
  ) {}

  /**
   * Returns undefined if splitting would be impractical, because a fragment is empty or the fragments have too many
   * distinct lengths.
   */
  static of(texts: Iterable<string>): TextFragments | undefined {
    const numbers = new Map<string, number>();
    const lengths = new Set<number>();
    for (const text of texts) {
      if (numbers.has(text)) continue;
      numbers.set(text, numbers.size);
      lengths.add(text.length);
    }
    return lengths.has(0) || lengths.size > LENGTHS_MAX ? undefined : new TextFragments(numbers, [...lengths]);
  }

  get size(): number {
    return this.numbers.size;
  }

  numberOf(text: string): number | undefined {
    return this.numbers.get(text);
  }

  /**
   * Splits a string into known fragments, and calls `each` with the number and end offset of every fragment. Returns
   * undefined on success, and otherwise the reason for the failure.
   */
  split(text: string, each: (number: number, end: number) => void): Stopped | undefined {
    for (let place = 0; place < text.length;) {
      let [found, end] = [-1, place];
      for (const length of this.lengths) {
        const number = this.numbers.get(text.slice(place, place + length));
        // Near the end of the string, slices of different lengths are cut short and may match the same fragment. Count
        // that fragment only once.
        if (number === undefined || number === found) continue;
        if (found !== -1) return 'several fit';
        [found, end] = [number, Math.min(text.length, place + length)];
      }
      if (found === -1) return 'nothing fits';
      each(found, end);
      place = end;
    }
    return undefined;
  }

  /** Returns the id of the fragment that the string starts with, or the reason why there is no unique match. */
  firstOf(text: string): number | Stopped {
    let found: number | undefined;
    for (const length of this.lengths) {
      const number = this.numbers.get(text.slice(0, length));
      if (number === undefined || number === found) continue;
      if (found !== undefined) return 'several fit';
      found = number;
    }
    return found ?? 'nothing fits';
  }

  /** True if the string ends with a fragment that `wanted` accepts. */
  isEnd(text: string, wanted: (number: number) => boolean): boolean {
    return this.lengths.some((length) => {
      const number = this.numbers.get(text.slice(-length));
      return number !== undefined && wanted(number);
    });
  }
}
