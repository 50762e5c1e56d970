import { toInteger } from '../../engine/random/choices.js';
import { seededStream } from '../../engine/random/single-draw.js';
import { exp, ln } from '../../engine/random/math.js';

/**
 * The random source of a plan. A plan takes hundreds of draws, so they come from one stream, whereas `SeededDraws`
 * seeds a new stream for each. Adding a draw therefore changes all later ones.
 */
export class PlanRandom {
  readonly unit: () => number;

  constructor(seed: string) {
    this.unit = seededStream(seed, 'swarm', 'dense plan');
  }

  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  integer(min: number, max: number): number {
    return toInteger(this.unit(), min, max);
  }

  /** Returns an integer of at least 1 between the bounds, where every order of magnitude is equally likely. */
  logUniform(min: number, max: number): number {
    const low = Math.max(1, Math.min(min, max));
    return Math.round(low * exp(this.unit() * ln(Math.max(1, max / low))));
  }

  pick<T>(items: readonly T[]): T {
    return items[this.integer(0, items.length - 1)]!;
  }

  /** Returns the items in a random order. */
  shuffled<T>(items: readonly T[]): T[] {
    return items
      .map((item) => ({ item, key: this.unit() }))
      .sort((a, b) => a.key - b.key)
      .map(({ item }) => item);
  }

  /** Returns at most `count` of the items, chosen at random, in their original order. */
  sample<T>(items: readonly T[], count: number): readonly T[] {
    if (items.length <= count) return items;
    const kept = new Set(this.shuffled(items).slice(0, count));
    return items.filter((item) => kept.has(item));
  }

  /** Picks an item with a probability proportional to its weight. At least one weight must be positive. */
  weighted<T>(items: readonly (readonly [weight: number, item: T])[]): T {
    let left = this.unit() * items.reduce((sum, [weight]) => sum + weight, 0);
    return (items.find(([weight]) => (left -= weight) < 0) ?? items.findLast(([weight]) => weight > 0)!)[1];
  }
}
