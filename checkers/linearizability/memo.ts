import type { MemoryBudget } from '../budget.js';

const INITIAL_SLOTS = 64;
const FIRST_ENTRIES = 32;

/**
 * The set of visited configurations, stored in flat arrays. A configuration consists of:
 *
 * - `top`, one past the highest-numbered operation linearized so far;
 * - the operations below `top` that are not linearized yet, as one bit per slot;
 * - the state;
 * - the number of optional operations used from each group.
 *
 * The size of a configuration depends on the concurrency, not on the length of the history. The usual encoding is a
 * bitset that starts at the first operation not yet linearized, and one slow client can make that bitset as long as the
 * history.
 *
 * A configuration also counts as visited if it differs from a visited configuration only by having used more optional
 * operations, because it cannot lead anywhere new.
 */
export class Memo {
  /**
   * The number of entries compared so far. A history with many optional operations creates long hash chains, so the
   * comparisons have to count against the step budget.
   */
  compared = 0;

  // Entry layout: top, state, next entry in the hash chain (0 for none), missing bits, used counts.
  private entries: Int32Array;
  private count = 1;
  private readonly stride: number;
  private places: Int32Array;
  private readonly usedAt: number;

  constructor(
    private readonly missingWords: number,
    private readonly groups: number,
    private readonly memory: MemoryBudget,
    /** The initial capacity, in entries. */
    expected = 0,
  ) {
    this.usedAt = 3 + missingWords;
    this.stride = this.usedAt + groups;
    this.entries = new Int32Array(Math.max(FIRST_ENTRIES, expected + 1) * this.stride);
    let places = INITIAL_SLOTS;
    while (places < expected) places *= 2;
    this.places = new Int32Array(places);
    memory.take(this.bytes);
  }

  get bytes(): number {
    return this.entries.byteLength + this.places.byteLength;
  }

  /** Adds a configuration. Returns false if it was already visited or is subsumed by a visited configuration. */
  visit(top: number, state: number, missing: Int32Array, used: Int32Array): boolean {
    const place = this.placeOf(top, state, missing);
    const { entries, stride } = this;
    for (let e = this.places[place] as number; e !== 0; e = entries[e * stride + 2] as number) {
      const at = e * stride;
      this.compared++;
      if (entries[at] !== top || entries[at + 1] !== state || !this.sameMissing(at, missing)) continue;
      if (this.usesNoMore(at, used)) return false;
    }
    this.add(place, top, state, missing, used);
    return true;
  }

  /** The number of stored configurations. Entries are numbered from 1. */
  get size(): number {
    return this.count - 1;
  }

  stateOf(entry: number): number {
    return this.entries[entry * this.stride + 1] as number;
  }

  /** Copies a configuration's bits and counts into the given arrays. */
  read(entry: number, missing: Int32Array, used: Int32Array): void {
    const from = entry * this.stride + 3;
    for (let w = 0; w < this.missingWords; w++) missing[w] = this.entries[from + w] as number;
    for (let g = 0; g < this.groups; g++) used[g] = this.entries[from + this.missingWords + g] as number;
  }

  /** Removes all entries, in time proportional to their number rather than to the capacity. */
  clear(): void {
    const missing = new Int32Array(this.missingWords);
    const used = new Int32Array(this.groups);
    if (8 * this.count > this.places.length) this.places.fill(0);
    else {
      for (let e = 1; e < this.count; e++) {
        this.read(e, missing, used);
        this.places[this.placeOf(this.entries[e * this.stride] as number, this.stateOf(e), missing)] = 0;
      }
    }
    this.count = 1;
  }

  private placeOf(top: number, state: number, missing: Int32Array): number {
    return this.hash(top, state, missing) & (this.places.length - 1);
  }

  private sameMissing(at: number, missing: Int32Array): boolean {
    for (let w = 0; w < this.missingWords; w++) if (this.entries[at + 3 + w] !== missing[w]) return false;
    return true;
  }

  private usesNoMore(at: number, used: Int32Array): boolean {
    const from = at + this.usedAt;
    for (let g = 0; g < this.groups; g++) if ((this.entries[from + g] as number) > (used[g] as number)) return false;
    return true;
  }

  private add(place: number, top: number, state: number, missing: Int32Array, used: Int32Array): void {
    if ((this.count + 1) * this.stride > this.entries.length) this.growEntries();
    const e = this.count++;
    const at = e * this.stride;
    this.entries[at] = top;
    this.entries[at + 1] = state;
    this.entries[at + 2] = this.places[place] as number;
    for (let w = 0; w < this.missingWords; w++) this.entries[at + 3 + w] = missing[w] as number;
    for (let g = 0; g < this.groups; g++) this.entries[at + this.usedAt + g] = used[g] as number;
    this.places[place] = e;
    if (this.count > this.places.length) this.growPlaces();
  }

  private growEntries(): void {
    const grown = new Int32Array(2 * this.entries.length);
    this.memory.take(this.entries.byteLength);
    grown.set(this.entries);
    this.entries = grown;
  }

  private growPlaces(): void {
    this.memory.take(this.places.byteLength);
    this.places = new Int32Array(2 * this.places.length);
    const missing = new Int32Array(this.missingWords);
    for (let e = 1; e < this.count; e++) {
      const at = e * this.stride;
      for (let w = 0; w < this.missingWords; w++) missing[w] = this.entries[at + 3 + w] as number;
      const place = this.placeOf(this.entries[at] as number, this.entries[at + 1] as number, missing);
      this.entries[at + 2] = this.places[place] as number;
      this.places[place] = e;
    }
  }

  // The hash leaves out how many optional operations were used. Configurations that differ only in those counts
  // therefore share a hash chain, where `visit` can check whether one subsumes another.
  private hash(top: number, state: number, missing: Int32Array): number {
    let h = Math.imul(top, 0x9e3779b1) ^ Math.imul(state + 1, 0x85ebca6b);
    h ^= h >>> 13;
    for (let w = 0; w < this.missingWords; w++) {
      h = Math.imul(h ^ (missing[w] as number), 0xc2b2ae35);
      h ^= h >>> 15;
    }
    h = Math.imul(h, 0x27d4eb2f);
    return (h ^ (h >>> 16)) >>> 0;
  }
}
