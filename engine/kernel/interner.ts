import type { InternedString } from './numbers.js';

/** Maps strings to small integers in order of first use. */
export class Interner {
  private readonly indices = new Map<string, number>();
  private readonly strings: string[] = [];
  /** Called once for each new string. */
  onNew: ((text: string) => void) | null = null;

  private latest = '';
  private latestIndex = -1;

  index(text: string): InternedString {
    // The same string is often looked up several times in a row.
    if (text === this.latest && this.latestIndex >= 0) return this.latestIndex;
    let index = this.indices.get(text);
    if (index === undefined) {
      index = this.strings.push(text) - 1;
      this.indices.set(text, index);
      this.onNew?.(text);
    }
    this.latest = text;
    this.latestIndex = index;
    return index;
  }

  text(index: InternedString): string {
    return this.strings[index]!;
  }

  /** Returns an independent copy. */
  copy(): Interner {
    const copy = new Interner();
    for (const text of this.strings) copy.index(text);
    return copy;
  }

  get size(): number {
    return this.strings.length;
  }
}
