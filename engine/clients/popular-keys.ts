import { pow } from '../random/math.js';

/** Keys of which some are asked for more than others, by Zipf's law: the n-th one 1/n^skew as often as the first. */
export class PopularKeys {
  /** The share of all requests that go to the first keys, up to this one. */
  private readonly shares: Float64Array;

  constructor(count: number, skew: number) {
    this.shares = new Float64Array(count);
    let sum = 0;
    for (let i = 0; i < count; i++) this.shares[i] = sum += pow(i + 1, -skew);
    for (let i = 0; i < count; i++) this.shares[i]! /= sum;
  }

  /** The key at u in [0, 1), counted from 0. */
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
