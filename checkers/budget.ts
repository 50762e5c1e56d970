/**
 * Resource limits for a check. The limits are steps and memory rather than time, so a history gets the same verdict on
 * every machine.
 */
export interface Budget {
  /**
   * The maximum number of steps. A step is a small unit of work, such as trying one operation at one position in a
   * linearization, or visiting one graph edge. A checker performs about 5–20 million steps per second.
   */
  readonly steps: number;
  /**
   * The maximum estimated size of the checker's tables, graphs and caches, in bytes. The history itself is not counted.
   */
  readonly memoryBytes: number;
}

/** The default budget for a check: 100 million steps and 512 MB. */
export const DEFAULT_BUDGET: Budget = Object.freeze({ steps: 100_000_000, memoryBytes: 512 * 1024 * 1024 });

/** The resources that a check used: total steps and peak memory. */
export type Spent = Budget;

/** The reason a check ended without a verdict. `stopped` means that the caller's `shouldStop` returned true. */
export type Exhausted = 'steps' | 'memory' | 'stopped';

/** Tracks the memory used by all searches of one check. */
export class MemoryBudget {
  private usedBytes = 0;
  private mostBytes = 0;

  constructor(readonly limitBytes: number) {}

  take(bytes: number): void {
    this.usedBytes += bytes;
    this.mostBytes = Math.max(this.mostBytes, this.usedBytes);
  }

  give(bytes: number): void {
    this.usedBytes -= bytes;
  }

  /** Releases all memory taken from this budget. */
  release(): void {
    this.give(this.used);
  }

  /** True if allocating `bytes` more would stay within the limit. */
  fits(bytes: number): boolean {
    return bytes <= this.freeBytes;
  }

  get freeBytes(): number {
    return this.limitBytes - this.usedBytes;
  }

  get used(): number {
    return this.usedBytes;
  }

  /** Peak usage, in bytes. */
  get most(): number {
    return this.mostBytes;
  }

  get exhausted(): boolean {
    return this.usedBytes > this.limitBytes;
  }
}

/**
 * A memory budget for one part of a check. Memory taken from this budget also counts against the shared budget of the
 * whole check.
 */
export class MemoryShare extends MemoryBudget {
  constructor(
    private readonly shared: MemoryBudget,
    limitBytes = shared.limitBytes,
  ) {
    super(limitBytes);
  }

  override take(bytes: number): void {
    super.take(bytes);
    this.shared.take(bytes);
  }

  override give(bytes: number): void {
    super.give(bytes);
    this.shared.give(bytes);
  }

  override get freeBytes(): number {
    return Math.min(super.freeBytes, this.shared.freeBytes);
  }

  override get exhausted(): boolean {
    return super.exhausted || this.shared.exhausted;
  }
}

const POLL_INTERVAL_STEPS = 4_096;

/** Tracks the steps and memory that a check has used against its budget. */
export class BudgetMeter {
  readonly memory: MemoryBudget;
  private steps = 0;
  private polledAt = 0;
  private stopped = false;

  constructor(
    private readonly budget: Budget,
    /** Polled every few thousand steps. */
    private readonly shouldStop?: () => boolean,
    private readonly whole?: BudgetMeter,
  ) {
    this.memory =
      whole === undefined ? new MemoryBudget(budget.memoryBytes) : new MemoryShare(whole.memory, budget.memoryBytes);
  }

  /** Creates a child meter with its own limits. Whatever the child uses also counts against this meter. */
  part(limits: Partial<Budget> = {}): BudgetMeter {
    return new BudgetMeter({ ...this.budget, ...limits }, undefined, this);
  }

  /** Releases the memory held by a finished part of the check. */
  release(): void {
    this.memory.release();
  }

  /** The number of steps remaining. */
  get left(): number {
    const own = Math.max(0, this.budget.steps - this.steps);
    return this.whole === undefined ? own : Math.min(own, this.whole.left);
  }

  /** Records steps that have already been taken. */
  spend(steps: number): void {
    this.steps += steps;
    this.whole?.spend(steps);
  }

  /**
   * Reserves steps and memory for upcoming work. If the budget cannot cover both, nothing is reserved and the exhausted
   * resource is returned.
   */
  take(steps: number, bytes = 0): Exhausted | undefined {
    if (steps > this.left) return 'steps';
    if (!this.memory.fits(bytes)) return 'memory';
    this.spend(steps);
    this.memory.take(bytes);
    return this.hasStopped() ? 'stopped' : undefined;
  }

  /** The exhausted resource, or undefined if the check may continue. */
  get out(): Exhausted | undefined {
    if (this.left <= 0) return 'steps';
    if (this.memory.exhausted) return 'memory';
    return this.hasStopped() ? 'stopped' : undefined;
  }

  get spent(): Spent {
    return { steps: this.steps, memoryBytes: this.memory.most };
  }

  private hasStopped(): boolean {
    if (this.whole !== undefined) return this.whole.hasStopped();
    if (this.shouldStop !== undefined && !this.stopped && this.steps - this.polledAt >= POLL_INTERVAL_STEPS) {
      this.polledAt = this.steps;
      this.stopped = this.shouldStop();
    }
    return this.stopped;
  }
}
