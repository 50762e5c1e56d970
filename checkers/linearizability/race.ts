import type { Operation } from '../history/operation.js';
import type { AnyModel } from '../models/model.js';
import { MemoryShare, type MemoryBudget } from '../budget.js';
import { Frontier } from './frontier.js';
import { problemOf, PROBLEM_BYTES_PER_OPERATION, type Problem } from './problem.js';
import { RegisterWalk, WALK_BYTES_PER_OPERATION } from './register-walk.js';
import { LinearizationSearch, type PartialOrder } from './search.js';
import { summaryOfFrontier, type FrontierSummary } from './frontier-summary.js';

/**
 * The first search, which tries operations in invocation order, runs alone for this many steps per operation before the
 * other algorithms start. This is enough for most linearizable histories.
 */
const AHEAD_STEPS_PER_OPERATION = 24;
const AHEAD_STEPS = 4_096;
export const TURN_STEPS = 4_096;
/**
 * `RegisterWalk` starts once the second search and `Frontier` have together taken this many steps per operation. It
 * starts last because it is slower than the other algorithms on easy histories.
 */
const WALK_DELAY_STEPS_PER_OPERATION = 100;
/**
 * A search counts as making good progress, with almost no backtracking, if it has taken at most this many steps per
 * linearized operation.
 */
const PROGRESS_STEPS_PER_OPERATION = 5;
/** The search's initial memory per operation: a list node, a stack frame and a memo entry. */
const SEARCH_BYTES_PER_OPERATION = 76;

/**
 * Runs several algorithms in alternation on one object's operations until one of them reaches a verdict. `LinearizationSearch` is
 * good at finding valid orders and `Frontier` is good at finding violations, and each can take exponential time on
 * histories that the other decides quickly.
 *
 * First, a search that tries operations in invocation order runs alone. It is then replaced by a search that prefers
 * the operation with the earliest return, which gets stuck on different histories. This second search alternates with
 * `Frontier`. If both are slow on a register, `RegisterWalk` runs as well.
 */
export class Race {
  /** Undefined if there is not enough memory to prepare the problem, in which case nothing can run. */
  private readonly problem: Problem | undefined;
  private readonly tables: MemoryShare;
  private readonly callOrderSearch: Runner<LinearizationSearch>;
  private readonly deadlineSearch: Runner<LinearizationSearch>;
  private readonly frontierScan: Runner<Frontier>;
  private readonly registerWalk: Runner<RegisterWalk>;
  /** The algorithm that found a linearization. */
  private finder: { readonly part: Racer | undefined } | undefined;
  private kept: FrontierSummary | undefined;
  /** The algorithm that produced the verdict. */
  winner: 'search' | 'frontier' = 'search';

  /** @param cut only operations that returned at or before this history position are required to take effect. */
  constructor(
    model: AnyModel,
    private readonly operations: readonly Operation[],
    cut: number,
    memory: MemoryBudget,
  ) {
    this.tables = new MemoryShare(memory);
    const tableBytes = operations.length * PROBLEM_BYTES_PER_OPERATION;
    const problem = this.tables.fits(tableBytes) ? problemOf(model, operations, cut, true) : undefined;
    this.problem = problem;
    if (problem !== undefined) this.tables.take(tableBytes);
    const firstBytes = Math.ceil(operations.length * (SEARCH_BYTES_PER_OPERATION + (problem?.slots ?? 0) / 8));
    const search = (byDeadline: boolean): Runner<LinearizationSearch> =>
      new Runner(
        memory,
        firstBytes,
        problem && ((share) => new LinearizationSearch(problem, share, undefined, undefined, byDeadline)),
      );
    this.callOrderSearch = search(false);
    this.deadlineSearch = search(true);
    this.frontierScan = new Runner(
      memory,
      0,
      problem && ((share) => new Frontier(problem, share)),
      (frontier) => problem && (this.kept = summaryOfFrontier(problem.model, frontier)),
    );
    const choose = problem && RegisterWalk.fits(problem) ? problem : undefined;
    const walkBytes = operations.length * WALK_BYTES_PER_OPERATION;
    this.registerWalk = new Runner(memory, walkBytes, choose && ((share) => new RegisterWalk(choose, share)));
  }

  get steps(): number {
    return this.callOrderSearch.steps + this.deadlineSearch.steps + this.frontierScan.steps + this.registerWalk.steps;
  }

  /** The end of the longest prefix known to be linearizable, as a history position. */
  get furthest(): number {
    return Math.max(
      ...[this.callOrderSearch, this.deadlineSearch, this.frontierScan, this.registerWalk].map(
        ({ reached }) => reached,
      ),
    );
  }

  /** True if the search has hardly backtracked so far, and is therefore likely to finish soon. */
  get isProgressing(): boolean {
    const search = this.callOrderSearch.part;
    return search !== undefined && search.steps <= PROGRESS_STEPS_PER_OPERATION * search.ordered;
  }

  /**
   * A summary of the configurations that `Frontier` currently considers possible. If `Frontier` ran out of memory, this
   * is the summary from that point.
   */
  get standing(): FrontierSummary | undefined {
    const frontier = this.frontierScan.part;
    if (frontier === undefined || this.problem === undefined) return this.kept;
    return summaryOfFrontier(this.problem.model, frontier);
  }

  /**
   * The first operation that cannot be linearized. It is known only if `Frontier` found the violation without looking
   * ahead at later operations.
   */
  get failing(): Operation | undefined {
    const frontier = this.frontierScan.part;
    if (frontier?.exact !== true) return undefined;
    return this.operations.find(({ id }) => id === frontier.failing?.id);
  }

  /** Runs for about `stepsMax` more steps. Returns `memory` if every algorithm has run out of memory. */
  run(stepsMax: number): RaceStatus {
    const until = this.steps + stepsMax;
    while (this.steps < until) {
      const runner = this.next();
      if (runner === undefined) return 'memory';
      const outcome = runner.run(Math.min(TURN_STEPS, until - this.steps));
      this.winner = runner === this.frontierScan ? 'frontier' : 'search';
      if (outcome === 'ok') this.finder = runner;
      if (outcome === 'ok' || outcome === 'violation') return outcome;
    }
    return 'running';
  }

  /** Returns a linearization, once `run` has returned `ok`. */
  order(): readonly Operation[] {
    return this.finder?.part?.order().operations ?? [];
  }

  release(): void {
    this.callOrderSearch.drop();
    this.deadlineSearch.drop();
    this.frontierScan.drop();
    this.registerWalk.drop();
    this.tables.release();
  }

  private next(): Runner<LinearizationSearch> | Runner<Frontier> | Runner<RegisterWalk> | undefined {
    const n = this.problem?.operations.length ?? 0;
    const ahead = AHEAD_STEPS + AHEAD_STEPS_PER_OPERATION * n;
    if (!this.callOrderSearch.gaveUp && this.callOrderSearch.steps < ahead) return this.callOrderSearch;
    this.callOrderSearch.drop();
    const others = this.deadlineSearch.steps + this.frontierScan.steps;
    const isLate = others >= WALK_DELAY_STEPS_PER_OPERATION * n && this.registerWalk.steps <= others;
    if (!this.registerWalk.gaveUp && (isLate || (this.deadlineSearch.gaveUp && this.frontierScan.gaveUp)))
      return this.registerWalk;
    if (this.deadlineSearch.gaveUp) return this.frontierScan.gaveUp ? undefined : this.frontierScan;
    return this.frontierScan.gaveUp || this.deadlineSearch.steps <= this.frontierScan.steps
      ? this.deadlineSearch
      : this.frontierScan;
  }
}

type RaceStatus = 'ok' | 'violation' | 'running' | 'memory';

interface Racer {
  readonly steps: number;
  readonly reached: number;
  run(stepsMax: number): RaceStatus;
  order(): PartialOrder;
}

/** Manages one algorithm: instantiates it when it is first scheduled, and discards it if it runs out of memory. */
class Runner<P extends Racer> {
  part: P | undefined;
  gaveUp = false;
  steps = 0;
  reached = 0;
  private readonly share: MemoryShare;

  constructor(
    memory: MemoryBudget,
    /** The memory that the algorithm needs in order to start. */
    private readonly firstBytes: number,
    private readonly make: ((share: MemoryShare) => P) | undefined,
    /** Called before the algorithm is discarded for lack of memory. */
    private readonly beforeDrop: (part: P) => unknown = () => undefined,
  ) {
    this.share = new MemoryShare(memory);
  }

  run(stepsMax: number): RaceStatus {
    if (this.part === undefined && this.share.fits(this.firstBytes)) this.part = this.make?.(this.share);
    if (this.part === undefined) {
      this.gaveUp = true;
      return 'memory';
    }
    const outcome = this.part.run(stepsMax);
    this.steps = this.part.steps;
    this.reached = this.part.reached;
    if (outcome === 'memory') {
      this.beforeDrop(this.part);
      this.drop();
    }
    return outcome;
  }

  drop(): void {
    this.gaveUp = true;
    this.part = undefined;
    this.share.release();
  }
}
