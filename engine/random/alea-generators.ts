const FIRST_CAPACITY = 16;
/** Beyond this, memory grows by a quarter and not by doubling. */
const DOUBLING_MAX = 1 << 14;
/** Three fractions and the carry. */
const WORDS = 4;
const MULTIPLIER = 2_091_639;
const TWO_TO_32 = 4_294_967_296;
const TWO_TO_MINUS_32 = 1 / TWO_TO_32;

/**
 * Generators of Johannes Baagøe's Alea (2010) for streams that a run draws from again and again. They give the numbers that seedrandom's
 * do (`single-draw.ts`); a test holds them to that. Their states are columns: 32 bytes each instead of some 430, and the next number costs
 * no call through a closure.
 */
export class AleaGenerators {
  private states = new Float64Array(FIRST_CAPACITY * WORDS);
  private used = 0;
  private readonly released: number[] = [];

  /** Seeds a generator anew, or a new one if `which` is below 0. @returns which. */
  seed(which: number, seed: string): number {
    const generator = which < 0 ? (this.released.pop() ?? this.used++) : which;
    const at = generator * WORDS;
    if (at === this.states.length) this.grow();
    let hash = HASH_OF_BLANKS;
    for (let i = 0; i < 3; i++) {
      hash = mash(seed, hash);
      const difference = BLANKS[i]! - fraction(hash);
      this.states[at + i] = difference < 0 ? difference + 1 : difference;
    }
    this.states[at + 3] = 1;
    return generator;
  }

  /** Its place is free for another one. */
  release(generator: number): void {
    this.released.push(generator);
  }

  /** The next number in [0, 1): a multiple of 2^-32. */
  next(generator: number): number {
    const states = this.states;
    const at = generator * WORDS;
    const product = MULTIPLIER * states[at]! + states[at + 3]! * TWO_TO_MINUS_32;
    const carry = product | 0;
    states[at] = states[at + 1]!;
    states[at + 1] = states[at + 2]!;
    states[at + 3] = carry;
    return (states[at + 2] = product - carry);
  }

  private grow(): void {
    const generators = this.states.length / WORDS;
    const capacity = Math.ceil(generators * (generators < DOUBLING_MAX ? 2 : 1.25));
    const enlarged = new Float64Array(capacity * WORDS);
    enlarged.set(this.states);
    this.states = enlarged;
  }
}

/**
 * Baagøe's Mash: a hash of a text that goes on from an earlier one. Half of the time of a short run is spent here; rounding by `>>> 0`, as
 * the original does, would take three times as long. Nothing here is negative or reaches 2^32, so `floor` gives the same.
 */
function mash(text: string, before: number): number {
  let hash = before;
  for (let i = 0; i < text.length; i++) {
    const scaled = 0.025_196_032_824_169_38 * (hash + text.charCodeAt(i));
    const whole = Math.floor(scaled);
    const product = (scaled - whole) * whole;
    const wholeProduct = Math.floor(product);
    hash = wholeProduct + (product - wholeProduct) * TWO_TO_32;
  }
  return hash;
}

function fraction(hash: number): number {
  return (hash >>> 0) * TWO_TO_MINUS_32;
}

// Every seed goes on from three blanks.
const FIRST = mash(' ', 0xefc8249d);
const SECOND = mash(' ', FIRST);
const HASH_OF_BLANKS = mash(' ', SECOND);
const BLANKS = [fraction(FIRST), fraction(SECOND), fraction(HASH_OF_BLANKS)];
