import type { History } from '../../engine/history.js';
import { merged } from '../history/merged.js';
import { operationsFrom, operationsOf, pairingOf, type Operation } from '../history/operation.js';
import { assertKnownOperations, counts, type AnyModel } from '../models/model.js';
import { historyForMachine } from '../models/history-for.js';
import { withFewestStates } from '../models/ignoring-order.js';
import { withRealOperations } from '../models/own-steps.js';
import { registerMonitor } from '../monitors/register.js';
import { BudgetMeter, DEFAULT_BUDGET, type Budget, type Exhausted } from '../budget.js';
import { checkByMonitor } from './by-monitor.js';
import { explain } from './evidence.js';
import { apart, partsOf, type Subhistory } from './parts.js';
import { confirmOrder } from './proposed-order.js';
import { Race, TURN_STEPS } from './race.js';
import { RegistersByZones, ZONES_BYTES_PER_EVENT, type OrderedRegister } from './registers-by-zones.js';
import type { Evidence, KeyVerdict, LinearizabilityResult } from './verdict.js';

/** The options of `linearizable`. */
export interface CheckOptions {
  /** Limits for the whole check. Omitted limits come from `DEFAULT_BUDGET`. */
  readonly budget?: Partial<Budget>;
  /**
   * Whether to produce a counterexample (a small non-linearizable sub-history) for each key that has a violation.
   * Defaults to false, in which case the check stops at the first such key.
   */
  readonly evidence?: boolean;
  /**
   * When used with `evidence`, keeps checking all keys until the budget runs out. By default, once a violation is found
   * on one key, the remaining keys share a reduced budget. That budget equals the number of steps spent so far, with a
   * minimum of 100,000 steps and one time slice per key. Keys that need more steps are reported as `undecided`.
   */
  readonly everyKey?: boolean;
  /** Polled every few thousand steps. Return true to cancel the check, for example on a timeout. */
  readonly shouldStop?: () => boolean;
  /**
   * The ids of the operations in an order that is tried before the search. A wrong order does not affect the verdict.
   *
   * @internal
   */
  readonly order?: readonly number[] | undefined;
}

/**
 * Checks whether a history is linearizable (Herlihy and Wing, 1990): every operation appears to take effect atomically
 * at some point between its invocation and its response, in an order that is legal for the model. An indeterminate
 * operation may take effect at any time after its invocation, or never.
 *
 * Keys are checked independently. This is sound because linearizability is a local property, unlike the weaker levels.
 *
 * @throws HistoryError if the history is not well-formed or has operations that the model does not support.
 * @example
 * ```ts
 * import { linearizable, readHistory, register } from 'splitbrain/checkers';
 *
 * const { history } = readHistory(`
 * {:process 1 :type :invoke :f :write :value 1}
 * {:process 1 :type :ok :f :write :value 1}
 * {:process 2 :type :invoke :f :read :value nil}
 * {:process 2 :type :ok :f :read :value nil}
 * `);
 * const result = linearizable(history, register, { evidence: true });
 * result.verdict; // => "violation"
 * result.keys[0]?.evidence?.fitsNowhere; // => 2
 * ```
 */
export function linearizable(history: History, model: AnyModel, options: CheckOptions = {}): LinearizabilityResult {
  const viewed = historyForMachine(model, history);
  model.audit?.(viewed);
  const confirmed = options.order && confirmOrder(viewed, model, options.order);
  if (confirmed !== undefined) return confirmed;
  const checkWith = (watched: AnyModel, limits: CheckOptions): LinearizabilityResult =>
    checkKeys(viewed, watched, limits);
  const given = { ...options, evidence: options.evidence === true };
  return withRealOperations(model, (watched) => withFewestStates(watched, viewed.length, given, checkWith));
}

function checkKeys(history: History, model: AnyModel, options: CheckOptions): LinearizabilityResult {
  const check = (operations: readonly Operation[]): LinearizabilityResult => {
    assertKnownOperations(model, operations);
    return new Check(model, operations, options).run();
  };
  const tableBytes = history.length * ZONES_BYTES_PER_EVENT;
  const fitsInMemory = tableBytes <= (options.budget?.memoryBytes ?? DEFAULT_BUDGET.memoryBytes);
  if (options.shouldStop?.() === true || !fitsInMemory || !RegistersByZones.fits(model))
    return check(operationsOf(history));
  const zones = new RegistersByZones(history, model);
  const pairing = pairingOf(history, zones);
  const registers = zones.ordered(pairing);
  const ordered = registers && withinBudget(registers, model, tableBytes, options.budget);
  return ordered ?? check(operationsFrom(history, pairing));
}

/** Builds the `ok` result for the register fast path. Returns undefined if the work exceeded the step budget. */
function withinBudget(
  registers: readonly OrderedRegister[],
  model: AnyModel,
  memoryBytes: number,
  budget: CheckOptions['budget'],
): LinearizabilityResult | undefined {
  const operations = registers.reduce((sum, register) => sum + register.operations, 0);
  if (operations > (budget?.steps ?? DEFAULT_BUDGET.steps)) return undefined;
  return {
    verdict: 'ok',
    consistency: 'linearizable',
    model: model.name,
    operations,
    keys: registers.map(({ key, operations: count, linearisation }) => {
      return { key, operations: count, verdict: 'ok', linearisation, by: registerMonitor.name };
    }),
    steps: operations,
    memoryBytes,
  };
}

/** The minimum number of steps that the remaining keys share after a violation has been found on one key. */
const OTHERS_STEPS_MIN = 100_000;

/**
 * A group of operations that is checked on its own. It holds all operations on one key or, if the model declares that
 * values are independent, the operations on one value of that key.
 */
interface WorkUnit {
  readonly operations: readonly Operation[];
  race: Race | undefined;
  order?: readonly Operation[];
  /** The order as operation ids. It is computed immediately, while the operations are still in the CPU cache. */
  linearisation?: readonly number[];
  violation?: { readonly part: readonly Operation[] | undefined; readonly failing: Operation | undefined };
  outOfMemory?: boolean;
  by?: string;
}

interface Task {
  readonly part: Subhistory;
  readonly cells: readonly WorkUnit[];
}

const isOpen = (unit: WorkUnit): boolean =>
  unit.order === undefined && unit.violation === undefined && unit.outOfMemory === undefined;

function settle(unit: WorkUnit, order: readonly Operation[]): void {
  unit.order = order;
  unit.linearisation = idsOf(order);
}

const idsOf = (order: readonly Operation[]): number[] => order.map((operation) => operation.id);

class Check {
  private readonly meter: BudgetMeter;
  private readonly tasks: readonly Task[];
  private exhausted: Exhausted | undefined;
  /** The total step count at which checking stops and the remaining keys are reported as undecided. */
  private shareEnds = Infinity;

  constructor(
    private readonly model: AnyModel,
    private readonly all: readonly Operation[],
    private readonly options: CheckOptions,
  ) {
    this.meter = new BudgetMeter({ ...DEFAULT_BUDGET, ...options.budget });
    const parts = partsOf(all, (operation) => counts(model, operation));
    this.tasks = parts.map((part) => ({
      part,
      cells: apart(model, part).map(({ operations }) => ({ operations, race: undefined })),
    }));
  }

  run(): LinearizabilityResult {
    this.checkAll();
    const keys = this.tasks.map((task) => this.verdictOf(task));
    const violated = keys.some((key) => key.verdict === 'violation');
    const undecided = keys.find((key) => key.verdict === 'undecided');
    const exhausted = violated ? undefined : (undecided?.exhausted ?? this.exhausted);
    return {
      verdict: violated ? 'violation' : undecided !== undefined ? 'undecided' : 'ok',
      consistency: 'linearizable',
      model: this.model.name,
      operations: keys.reduce((sum, key) => sum + key.operations, 0),
      keys,
      ...this.meter.spent,
      ...(exhausted !== undefined && { exhausted }),
    };
  }

  /**
   * Checks the units of work round-robin, so that a key that is slow to check does not hide a violation on another key.
   * A search that is making good progress is not interrupted, because it will finish soon and switching would evict its
   * data from the CPU cache.
   */
  private checkAll(): void {
    let open = this.tasks.flatMap((task) => task.cells);
    while (open.length > 0 && this.meter.spent.steps < this.shareEnds) {
      for (const unit of open) {
        do {
          this.exhausted = this.outOf();
          if (this.exhausted !== undefined) return;
          this.turn(unit);
          if (unit.violation === undefined) continue;
          if (this.options.evidence !== true) return;
          this.limitOthers();
        } while (isOpen(unit) && unit.race?.isProgressing === true);
      }
      open = open.filter(isOpen);
    }
  }

  /** A violation on one key determines the overall verdict, so limit the extra time spent on the other keys. */
  private limitOthers(): void {
    if (this.shareEnds !== Infinity || this.options.everyKey === true) return;
    const { steps } = this.meter.spent;
    this.shareEnds = steps + Math.max(OTHERS_STEPS_MIN, steps);
  }

  private outOf(): Exhausted | undefined {
    if (this.meter.left === 0) return 'steps';
    return this.options.shouldStop?.() === true ? 'stopped' : undefined;
  }

  private turn(unit: WorkUnit): void {
    if (unit.race === undefined && this.decidedByMonitor(unit)) return;
    const race = (unit.race ??= new Race(this.model, unit.operations, Infinity, this.meter.memory));
    const before = race.steps;
    const outcome = race.run(Math.min(TURN_STEPS, this.meter.left));
    this.meter.spend(race.steps - before);
    if (outcome === 'running') return;
    if (outcome === 'memory') unit.outOfMemory = true;
    else {
      unit.by = race.winner;
      if (outcome === 'ok') settle(unit, race.order());
      else unit.violation = { part: undefined, failing: race.failing };
      unit.race = undefined;
    }
    race.release();
  }

  private decidedByMonitor(unit: WorkUnit): boolean {
    const n = unit.operations.length;
    if (n > this.meter.left) return false;
    const judged = checkByMonitor(this.model, unit.operations, Infinity, this.meter.memory);
    if (judged === undefined) return false;
    this.meter.spend(n);
    unit.by = judged.by;
    if (judged.found.verdict === 'ok') settle(unit, judged.found.order);
    else unit.violation = { part: judged.found.part, failing: undefined };
    return true;
  }

  private verdictOf({ part, cells }: Task): KeyVerdict {
    const { key } = part;
    const operations = part.operations.length;
    const bad = cells.find((unit) => unit.violation !== undefined);
    if (bad !== undefined) {
      const evidence = this.options.evidence === true && { evidence: this.evidenceOf(bad) };
      return { key, operations, verdict: 'violation', ...(bad.by !== undefined && { by: bad.by }), ...evidence };
    }
    const open = cells.find((unit) => unit.order === undefined);
    if (open !== undefined) return { key, operations, ...this.undecided(open) };
    const by = cells[0]?.by;
    const alone = cells.length === 1 ? cells[0]?.linearisation : undefined;
    const linearisation = alone ?? idsOf(merged(cells.map((unit) => unit.order ?? [])));
    return { key, operations, verdict: 'ok', linearisation, ...(by !== undefined && { by }) };
  }

  private undecided({ operations, race, outOfMemory }: WorkUnit): Omit<KeyVerdict, 'key' | 'operations'> {
    const furthest = race?.furthest ?? 0;
    const exhausted = outOfMemory === true ? 'memory' : this.exhausted;
    const settled = exhausted === undefined && { openBecause: 'another-key-violated' as const };
    const frontier = race?.standing;
    return {
      verdict: 'undecided',
      returnedBefore: operations.filter((operation) => operation.return < furthest).length,
      ...(frontier !== undefined && { frontier }),
      ...(exhausted !== undefined && { exhausted }),
      ...settled,
    };
  }

  private evidenceOf({ operations, violation }: WorkUnit): Evidence {
    const failed = this.all.filter((operation) => operation.outcome === 'failed');
    return explain({
      model: this.model,
      operations,
      part: violation?.part,
      failing: violation?.failing,
      failed,
      meter: this.meter,
      shouldStop: this.options.shouldStop,
    });
  }
}
