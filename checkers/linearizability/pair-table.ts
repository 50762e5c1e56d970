// Marks an empty slot. The first number of each pair is incremented before it is stored, so that it is never 0.
const FREE = 0;
const INITIAL_SLOTS = 16;
const WORDS = 3;

/**
 * A hash table from pairs of non-negative integers to integers. It uses open addressing in a flat array of (first,
 * second, value) triples.
 */
export class PairTable {
  private table: Int32Array;
  private mask: number;
  private entries = 0;

  /** @param expected the initial capacity, in pairs. */
  constructor(expected = 0) {
    let places = INITIAL_SLOTS;
    while (places < 2 * expected) places *= 2;
    this.mask = places - 1;
    this.table = new Int32Array(WORDS * places);
  }

  get bytes(): number {
    return 4 * this.table.length;
  }

  /**
   * Returns the slot that holds the pair, or the slot where the pair would be inserted. The result is valid until the
   * next `put`.
   */
  find(first: number, second: number): number {
    const { table, mask } = this;
    let i = (Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b)) >>> 0;
    i = (i ^ (i >>> 15)) & mask;
    for (;;) {
      const at = WORDS * i;
      const held = table[at] as number;
      if (held === FREE || (held === first + 1 && table[at + 1] === second)) return at;
      i = (i + 1) & mask;
    }
  }

  /** True if the slot is empty. */
  isFree(at: number): boolean {
    return this.table[at] === FREE;
  }

  value(at: number): number {
    return this.table[at + 2] as number;
  }

  /** Stores a 32-bit value in the empty slot returned by `find`. */
  put(at: number, first: number, second: number, value: number): void {
    this.set(at, first, second, value);
    this.entries++;
    if (2 * this.entries > this.mask) this.grow();
  }

  /** Interns a pair and returns its id. Ids are assigned consecutively, starting at 0. */
  number(first: number, second: number): number {
    const at = this.find(first, second);
    if (!this.isFree(at)) return this.value(at);
    this.put(at, first, second, this.entries);
    return this.entries - 1;
  }

  private set(at: number, first: number, second: number, value: number): void {
    this.table[at] = first + 1;
    this.table[at + 1] = second;
    this.table[at + 2] = value;
  }

  private grow(): void {
    const old = this.table;
    this.table = new Int32Array(2 * old.length);
    this.mask = 2 * this.mask + 1;
    for (let at = 0; at < old.length; at += WORDS) {
      if (old[at] === FREE) continue;
      const [first, second] = [(old[at] as number) - 1, old[at + 1] as number];
      this.set(this.find(first, second), first, second, old[at + 2] as number);
    }
  }
}
