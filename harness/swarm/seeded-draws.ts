import { toInteger } from '../../engine/random/choices.js';
import { singleDraw } from '../../engine/random/single-draw.js';

/**
 * The source of randomness for generating faults during fuzzing. It is independent of the random streams that the run
 * itself uses. Each draw has its own label, so adding a new draw does not change the other draws, and existing seeds
 * still generate the same faults.
 */
export class SeededDraws {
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
