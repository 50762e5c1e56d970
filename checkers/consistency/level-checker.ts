import type { History } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import type { BudgetMeter, Budget } from '../budget.js';
import { linearizable } from '../linearizability/linearizable.js';
import type { LinearizabilityResult } from '../linearizability/verdict.js';
import { append } from '../../base/maps.js';
import type { AnyModel } from '../models/model.js';
import { causalConsistency, causalConvergence } from './registers/causal.js';
import { causalOrder, chargeForOrder, thinAirRead, type CausalOrder } from './causal-order.js';
import type { ClientHistory } from './client-history.js';
import { causalMemory, pram } from './registers/client-views.js';
import type { CollectionHistory } from './collections/collection-history.js';
import { certainPart, isOpen, checkCollection } from './collections/collection-levels.js';
import type { ConsistencyOptions } from './consistency-options.js';
import { eventual, strongConvergence } from './registers/convergence.js';
import { CounterHistory } from './counters/counter-history.js';
import { checkCounters } from './counters/counter-levels.js';
import type { Finding, FindingResult, Unjudged } from './finding.js';
import type { LevelOutcome } from './level-outcome.js';
import type { ConsistencyLevel, WeakLevel } from './levels.js';
import { RegisterHistory } from './registers/register-history.js';
import { RepeatedValues } from './registers/repeated-values.js';
import { Saturation } from './registers/saturation.js';
import { minimiseUnorderable } from './sequential/minimise-unorderable.js';
import { sequentialOrder } from './sequential/sequential.js';
import type { LongestOrder } from './sequential/sequential-search.js';
import { checkStrictly } from './strict/strict-linearizability.js';
import { sessionGuarantee } from './registers/session-guarantees.js';
import { boundedStaleness, regular, safe } from './registers/staleness.js';
import { orderOfLists } from './sequential/list-order.js';

/** These levels check each read separately against real time. */
const PER_READ_LEVELS: ReadonlySet<WeakLevel> = new Set(['regular', 'safe', 'bounded-staleness']);

/** Checks one history against one level at a time, each with its own budget. */
export class LevelChecker {
  linearizability: LinearizabilityResult | undefined;
  /** The same result, even if only the strict level has needed it. */
  private ordinary: LinearizabilityResult | undefined;
  private readonly orders = new WeakMap<RegisterHistory, CausalOrder>();
  private longest: LongestOrder | undefined;
  private readonly repeated?: RepeatedValues;

  constructor(
    private readonly history: History,
    private readonly model: AnyModel,
    private readonly operations: readonly Operation[],
    private readonly clients: RegisterHistory | CollectionHistory | CounterHistory | undefined,
    private readonly budget: Budget,
    private readonly options: ConsistencyOptions,
  ) {
    if (clients instanceof RegisterHistory && clients.repeats) this.repeated = new RepeatedValues(clients);
  }

  /**
   * Checks one level.
   *
   * @param meter is not used for `linearizable`, which tracks its own budget.
   */
  judge(level: ConsistencyLevel, meter: BudgetMeter): LevelOutcome {
    const { clients } = this;
    this.longest = undefined;
    if (this.options.shouldStop?.() === true) return { unjudged: 'stopped' };
    if (level === 'linearizable') return this.linearizable();
    if (level === 'strict-linearizable') {
      const { history, model, operations } = this;
      return checkStrictly({ history, model, operations, ordinary: this.checkLinearizability() }, meter);
    }
    if (clients instanceof RegisterHistory && this.repeated === undefined)
      return this.judged(clients, this.again(level, clients, meter));
    if (level === 'sequential') return this.searched(meter);
    if (clients instanceof RegisterHistory)
      return this.ofRepeated(level, clients, this.repeated as RepeatedValues, meter);
    if (clients === undefined) return { unjudged: 'operations' };
    return clients instanceof CounterHistory
      ? this.counters(level, clients, meter)
      : this.collection(level, clients, meter);
  }

  private judged(history: ClientHistory, found: Finding | Unjudged | undefined): LevelOutcome {
    if (typeof found === 'object') return { finding: found, history };
    if (found === undefined) return 'ok';
    return { unjudged: found, ...(this.longest !== undefined && { longest: this.longest }) };
  }

  /** Checks registers to which some value was written more than once. */
  private ofRepeated(
    level: WeakLevel,
    history: RegisterHistory,
    values: RepeatedValues,
    meter: BudgetMeter,
  ): LevelOutcome {
    if (PER_READ_LEVELS.has(level)) {
      const best = values.chosen('return');
      return this.judged(best, this.again(level, best, meter));
    }
    // Convergence only compares values, so it does not matter which write a read saw.
    const isFinal = level === 'eventual' || level === 'strong-eventual';
    const certain = isFinal ? history : values.certain();
    const found = this.again(isFinal ? 'eventual' : level, certain, meter);
    if (typeof found === 'object' && isFinal && values.mayComeLate) return { unjudged: 'hidden' };
    if (found !== undefined || level === 'eventual') return this.judged(certain, found);
    const isKept = this.again(level, values.chosen('call'), meter) === undefined;
    return isKept || this.isLinearizable(meter) ? 'ok' : { unjudged: meter.out ?? 'hidden' };
  }

  /**
   * Checks a history of sets or lists. A read is ambiguous if its result does not show which updates it saw. The level
   * is violated if the unambiguous reads alone violate it. The level holds if there is some assumption about the
   * ambiguous reads under which every read is valid.
   */
  private collection(level: WeakLevel, history: CollectionHistory, meter: BudgetMeter): LevelOutcome {
    const certain = certainPart(history, level);
    const found = this.again(level, certain, meter);
    if (found !== undefined) return this.judged(certain, found);
    // Try assuming that every read that contains an element saw the first add of that element.
    const isKept = !isOpen(history, level) && (certain === history || this.again(level, history, meter) === undefined);
    return isKept || this.isLinearizable(meter) ? 'ok' : { unjudged: meter.out ?? 'hidden' };
  }

  private counters(level: WeakLevel, history: CounterHistory, meter: BudgetMeter): LevelOutcome {
    const found = this.again(level, history, meter);
    return found === 'hidden' && this.isLinearizable(meter) ? 'ok' : this.judged(history, found);
  }

  private searched(meter: BudgetMeter): LevelOutcome {
    if (this.isLinearizable(meter)) return 'ok';
    const outcome = sequentialOrder(this.model, this.operations, {
      meter,
      after: orderOfLists(this.model, this.operations),
    });
    if (outcome.verdict === 'violation') return { explain: () => minimiseUnorderable(this.model, outcome.part, meter) };
    return outcome.verdict === 'ok' ? 'ok' : { unjudged: outcome.exhausted, longest: outcome.longest };
  }

  /**
   * Checks the history, or a sub-history of it, against a level. Memory charged during the check is released
   * afterwards.
   */
  again(level: ConsistencyLevel, part: ClientHistory, whole: BudgetMeter): Finding | Unjudged | undefined {
    const meter = whole.part();
    const found = meter.take(part.weight) ?? this.checkPart(level, part, meter);
    meter.release();
    return found === 'nothing' ? 'no-late-reads' : found;
  }

  private checkPart(
    level: ConsistencyLevel,
    part: ClientHistory,
    meter: BudgetMeter,
  ): Finding | Unjudged | 'nothing' | undefined {
    if (part instanceof RegisterHistory) return this.checkRegisters(level, part, meter);
    if (level === 'strict-linearizable' || level === 'linearizable' || level === 'sequential') return undefined;
    if (part instanceof CounterHistory) return checkCounters(part, level, meter, this.options);
    return checkCollection(part as CollectionHistory, level, meter, this.options);
  }

  private checkRegisters(
    level: ConsistencyLevel,
    part: RegisterHistory,
    meter: BudgetMeter,
  ): Finding | Unjudged | 'nothing' | undefined {
    const air = level === 'safe' ? undefined : thinAirRead(part);
    if (air !== undefined) return air;
    switch (level) {
      case 'strict-linearizable':
      case 'linearizable':
        return undefined;
      case 'sequential':
        return this.sequential(part, meter);
      case 'causal':
        return this.withOrder(part, meter, (order) => {
          const base = causalConsistency(part, order, meter);
          return base ?? causalMemory(part, order, meter);
        });
      case 'causal-convergence':
        return this.withOrder(part, meter, (order) => causalConvergence(part, order, meter));
      case 'weak-causal':
        return this.withOrder(part, meter, (order) => causalConsistency(part, order, meter));
      case 'session':
      case 'writes-follow-reads':
        return this.withOrder(part, meter, (order) => sessionGuarantee(part, level, meter, order));
      case 'monotonic-writes':
      case 'monotonic-reads':
      case 'read-your-writes':
        return sessionGuarantee(part, level, meter);
      case 'pram':
        return pram(part, meter);
      case 'strong-eventual':
        return strongConvergence(part, meter) ?? eventual(part, this.options);
      case 'eventual':
        return eventual(part, this.options);
      case 'regular':
        return regular(part);
      case 'bounded-staleness':
        return boundedStaleness(part, this.options.staleness ?? {});
      case 'safe':
        return safe(part);
    }
  }

  private withOrder(
    part: RegisterHistory,
    meter: BudgetMeter,
    judge: (order: CausalOrder) => FindingResult,
  ): FindingResult {
    const missing = chargeForOrder(part, meter);
    if (missing !== undefined) return missing;
    const order = this.orders.get(part) ?? causalOrder(part, meter);
    if (typeof order === 'string' || 'pattern' in order) return order;
    this.orders.set(part, order);
    return judge(order);
  }

  private checkLinearizability(): LinearizabilityResult {
    const { budget, options } = this;
    this.ordinary ??= linearizable(this.history, this.model, {
      budget,
      evidence: options.evidence !== false,
      ...(options.shouldStop !== undefined && { shouldStop: options.shouldStop }),
    });
    return this.ordinary;
  }

  private linearizable(): LevelOutcome {
    const result = (this.linearizability = this.checkLinearizability());
    if (result.verdict === 'ok') return 'ok';
    if (result.verdict === 'violation') return { explain: () => undefined };
    return { unjudged: result.exhausted ?? 'steps' };
  }

  /**
   * Tests for linearizability as a shortcut, because it implies every other level. The test is usually quick: keys are
   * checked independently, and many data types have a specialized algorithm.
   */
  private isLinearizable(meter: BudgetMeter): boolean {
    const { memoryBytes } = this.budget;
    const budget = { steps: Math.floor(meter.left / 4), memoryBytes };
    const { shouldStop } = this.options;
    const result = linearizable(this.history, this.model, { budget, ...(shouldStop !== undefined && { shouldStop }) });
    meter.spend(result.steps);
    return result.verdict === 'ok';
  }

  /**
   * Checks sequential consistency. First derives the ordering constraints implied by the reads, in polynomial time, and
   * then searches among the orders that remain.
   */
  private sequential(part: RegisterHistory, meter: BudgetMeter): Finding | Unjudged | undefined {
    const judged = [...part.operations.keys()].filter((i) => part.writes[i] === 0);
    const view = {
      chains: part.sessions,
      judged,
      readsBeforeOverwrites: true,
      cycle: 'CyclicOrder',
      initial: 'InitialAfterWrite',
    } as const;
    const saturation = new Saturation(part, view, meter);
    const found = saturation.run();
    if (found !== undefined) return found;
    if (part === this.clients && this.isLinearizable(meter)) return undefined;
    const graph = saturation.graph();
    const after = new Map<number, number[]>();
    for (let from = 0; from < part.size; from++) {
      for (let at = graph.start[from] as number; at < (graph.start[from + 1] as number); at++) {
        const to = graph.to[at] as number;
        if (part.session[from] === part.session[to]) continue;
        const id = part.operations[to]!.id;
        append(after, id, part.operations[from]!.id);
      }
    }
    const outcome = sequentialOrder(this.model, part.operations, { meter, after });
    if (outcome.verdict === 'ok') return undefined;
    if (outcome.verdict === 'undecided') {
      this.longest = outcome.longest;
      return outcome.exhausted;
    }
    const alone = new Set(outcome.part);
    const involved = [...part.operations.keys()].filter((i) => alone.has(part.operations[i] as Operation));
    const says = `no order of these ${involved.length} operations respects every client's session order`;
    return { pattern: 'NoOrder', says, involved, steps: [] };
  }
}
