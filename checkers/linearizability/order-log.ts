import type { Operation } from '../history/operation.js';
import type { MemoryBudget } from '../budget.js';
import type { Problem } from './problem.js';

const INITIAL_CAPACITY = 1_024;

/** Stores many orders with shared prefixes as a tree, in which each step points to its predecessor. */
export class OrderLog {
  private before = new Int32Array(INITIAL_CAPACITY);
  private moves = new Int32Array(INITIAL_CAPACITY);
  private count = 0;

  constructor(
    private readonly problem: Problem,
    private readonly memory: MemoryBudget,
  ) {
    memory.take(8 * INITIAL_CAPACITY);
  }

  /** Appends `move` after step `before` (-1 for the first step) and returns the index of the new step. */
  add(before: number, move: number): number {
    if (this.count === this.moves.length) {
      this.memory.take(8 * this.count);
      this.before = grown(this.before);
      this.moves = grown(this.moves);
    }
    this.before[this.count] = before;
    this.moves[this.count] = move;
    return this.count++;
  }

  /**
   * Returns the order that ends at step `last`. Each step stores a number that identifies an operation. If there are n
   * required operations, a number below n is the index of one of them, and n + g means the next unused operation from
   * optional group g.
   */
  operations(last: number): Operation[] {
    const moves: number[] = [];
    for (let step = last; step >= 0; step = this.before[step] as number) moves.push(this.moves[step] as number);
    const { operations, optional } = this.problem;
    const used = new Int32Array(optional.length);
    return moves.reverse().map((move) => {
      if (move < operations.length) return operations[move] as Operation;
      const g = move - operations.length;
      const at = used[g] as number;
      used[g] = at + 1;
      return optional[g]?.operations[at] as Operation;
    });
  }
}

function grown(array: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * array.length);
  larger.set(array);
  return larger;
}
