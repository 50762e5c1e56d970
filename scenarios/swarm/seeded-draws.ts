import { toInteger } from '../../engine/random/choices.js';
import { singleDraw } from '../../engine/random/single-draw.js';

/**
 * What a swarm draws from: streams that the run itself never uses. Each draw has a label of its own, so that a new draw leaves
 * all others as they are, and a seed its faults.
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
