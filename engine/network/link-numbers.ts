import type { Endpoint } from '../kernel/numbers.js';

const INITIAL_SLOTS = 64;
/** Each slot has three words: the sender + 1 (0 if the slot is free), the receiver, and the stored number. */
const WORDS = 3;

/**
 * Maps links to integers, using a hash table with linear probing in one typed array. With millions of links, a `Map`
 * would take three times the memory.
 */
export class LinkNumbers {
  private places = INITIAL_SLOTS;
  private words = new Int32Array(INITIAL_SLOTS * WORDS);
  private used = 0;

  /** @returns -1 if the link is not in the table */
  get(from: Endpoint, to: Endpoint): number {
    const at = this.find(from, to);
    return this.words[at] === 0 ? -1 : this.words[at + 2]!;
  }

  set(from: Endpoint, to: Endpoint, number: number): void {
    let at = this.find(from, to);
    if (this.words[at] === 0) {
      // Keep the load factor at or below 2/3, so that probes stay short.
      if (++this.used * 3 > this.places * 2) {
        this.grow();
        at = this.find(from, to);
      }
      this.words[at] = from + 1;
      this.words[at + 1] = to;
    }
    this.words[at + 2] = number;
  }

  /** Returns the offset of the link's slot, or of the free slot where it would be inserted. */
  private find(from: Endpoint, to: Endpoint): number {
    const { words, places } = this;
    const hash = Math.imul(Math.imul(from + 1, 0x9e3779b1) ^ to, 0x85ebca6b);
    let place = (hash ^ (hash >>> 15)) & (places - 1);
    for (;;) {
      const at = place * WORDS;
      if (words[at] === 0 || (words[at] === from + 1 && words[at + 1] === to)) return at;
      place = (place + 1) & (places - 1);
    }
  }

  private grow(): void {
    const old = this.words;
    this.places *= 2;
    this.words = new Int32Array(this.places * WORDS);
    for (let at = 0; at < old.length; at += WORDS) {
      if (old[at] === 0) continue;
      const moved = this.find(old[at]! - 1, old[at + 1]!);
      for (let word = 0; word < WORDS; word++) this.words[moved + word] = old[at + word]!;
    }
  }
}
