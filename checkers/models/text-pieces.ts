/** Strings are not split if the pieces have more distinct lengths than this. */
const LENGTHS_MAX = 24;

/** The reason a string cannot be split: at some offset, either no piece or several pieces match. */
export type Stopped = 'nothing fits' | 'several fit';

/** The distinct strings from which longer strings are concatenated, numbered from 0 in order of first appearance. */
export class TextPieces {
  private constructor(
    private readonly numbers: ReadonlyMap<string, number>,
    private readonly lengths: readonly number[],
  ) {}

  /** Returns undefined if splitting is impractical, because a piece is empty or there are too many distinct lengths. */
  static of(texts: Iterable<string>): TextPieces | undefined {
    const numbers = new Map<string, number>();
    const lengths = new Set<number>();
    for (const text of texts) {
      if (numbers.has(text)) continue;
      numbers.set(text, numbers.size);
      lengths.add(text.length);
    }
    return lengths.has(0) || lengths.size > LENGTHS_MAX ? undefined : new TextPieces(numbers, [...lengths]);
  }

  get size(): number {
    return this.numbers.size;
  }

  numberOf(text: string): number | undefined {
    return this.numbers.get(text);
  }

  /**
   * Splits a string, calling `each` with the number and end offset of every piece. Returns the reason if it cannot
   * finish.
   */
  split(text: string, each: (number: number, end: number) => void): Stopped | undefined {
    for (let place = 0; place < text.length;) {
      let [found, end] = [-1, place];
      for (const length of this.lengths) {
        const number = this.numbers.get(text.slice(place, place + length));
        // At the end of the string, a longer slice yields the same piece again.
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

  /** Returns the piece that a string starts with, if it is unique. */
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

  /** True if the string ends with one of the wanted pieces. */
  isEnd(text: string, wanted: (number: number) => boolean): boolean {
    return this.lengths.some((length) => {
      const number = this.numbers.get(text.slice(-length));
      return number !== undefined && wanted(number);
    });
  }
}
