import { toInteger } from '../../engine/random/choices.js';
import { singleDraw } from '../../engine/random/single-draw.js';

/**
 * The random source for swarms, independent of the streams that the run uses. Each draw has its own label, so adding a
 * new draw does not change the others, and existing seeds keep their faults.
 */
export class Dice {
  constructor(private readonly seed: string) {}

  unit(label: string): number {
    return singleDraw(this.seed, 'swarm', label);
  }

  chance(label: string, probability: number): boolean {
    return this.unit(label) < probability;
  }

  integer(label: string, min: number, max: number): number {
    return toInteger(this.unit(label), min, max);
  }

  pick<T>(label: string, items: readonly T[]): T {
    return items[this.integer(label, 0, items.length - 1)]!;
  }
}
