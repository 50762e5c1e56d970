import type { KeepsItsPast } from '../control/memento.js';

const CHUNK_BITS = 10;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

/** A list that is only appended to. Its items lie in chunks, so that a copy shares all but the last one. */
export class GrowingList<T> implements KeepsItsPast {
  length = 0;
  private chunks: T[][] = [];

  push(item: T): void {
    if ((this.length++ & CHUNK_MASK) === 0) this.chunks.push([item]);
    else this.chunks[this.chunks.length - 1]!.push(item);
  }

  /** The item at an index that the list has. */
  at(index: number): T {
    return this.chunks[index >> CHUNK_BITS]![index & CHUNK_MASK]!;
  }

  toArray(): T[] {
    return ([] as T[]).concat(...this.chunks);
  }

  copy(): GrowingList<T> {
    const copy = new GrowingList<T>();
    copy.length = this.length;
    copy.chunks = withLastCopied(this.chunks, (last) => [...last]);
    return copy;
  }

  save(): () => void {
    const past = this.copy();
    return () => this.become(past.copy());
  }

  /** Takes over what another list has, which is not used any more. */
  become({ length, chunks }: GrowingList<T>): void {
    this.length = length;
    this.chunks = chunks;
  }
}

/** Chunks of which only the last can still change. */
export function withLastCopied<C>(chunks: readonly C[], copy: (last: C) => C): C[] {
  return chunks.map((chunk, i) => (i === chunks.length - 1 ? copy(chunk) : chunk));
}
