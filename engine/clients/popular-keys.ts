import { pow } from '../random/math.js';

/** A Zipf distribution over keys: key n is requested 1/n^skew as often as the first key. */
export class ZipfKeys {
  /** The cumulative probability of each key. */
  private readonly shares: Float64Array;

  constructor(count: number, skew: number) {
    this.shares = new Float64Array(count);
    let sum = 0;
    for (let i = 0; i < count; i++) this.shares[i] = sum += pow(i + 1, -skew);
    for (let i = 0; i < count; i++) this.shares[i]! /= sum;
  }

  /** Maps a uniform number in [0, 1) to a zero-based key index. */
  at(u: number): number {
    let low = 0;
    let high = this.shares.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.shares[middle]! > u) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
