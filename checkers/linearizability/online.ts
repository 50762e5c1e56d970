import type { HistoryEvent, Value } from '../../engine/history.js';
import { OnlineByKey, type OnlineAnswer, type OnlineKeyCheck } from '../history/online-by-key.js';
import type { Operation } from '../history/operation.js';
import { counts, isPure, type AnyModel } from '../models/model.js';
import { canonical } from '../values.js';

/** The options of `OnlineLinearizability`. */
export interface OnlineOptions {
  /** The maximum number of configurations to try for one key at one event, and of states in each. Defaults to 2,000. */
  readonly configurationsMax?: number;
  /**
   * The maximum length of a state's identity. Each step copies its state, so one that keeps growing takes quadratic time.
   *
   * @internal
   */
  readonly stateCharsMax?: number;
}

/**
 * Checks linearizability incrementally, one event at a time, by just-in-time linearization (Lowe, "Testing for
 * linearizability", 2017). Memory use depends on the number of pending and indeterminate operations, not on the length
 * of the history.
 *
 * @example
 * ```ts
 * import { OnlineLinearizability, readHistory, register } from 'splitbrain/checkers';
 *
 * const { history } = readHistory(`
 * {:process 1 :type :invoke :f :write :value 1}
 * {:process 1 :type :ok :f :write :value 1}
 * {:process 2 :type :invoke :f :read :value nil}
 * {:process 2 :type :ok :f :read :value nil}
 * `);
 * const check = new OnlineLinearizability(register);
 * history.findIndex((event) => check.feed(event) === 'violation'); // => 3
 * ```
 */
export class OnlineLinearizability {
  private readonly byKey: OnlineByKey;

  constructor(model: AnyModel, options: OnlineOptions = {}) {
    const { configurationsMax = 2_000, stateCharsMax = Infinity } = options;
    this.byKey = new OnlineByKey((key) => new OnlineObject(model, key, configurationsMax, stateCharsMax));
  }

  /**
   * Processes the next event of a well-formed history. Once an event makes the history non-linearizable, this and all
   * later calls return `violation`. After returning `gave-up`, it still detects violations on other keys.
   */
  feed(event: HistoryEvent): OnlineAnswer {
    return this.byKey.feed(event);
  }

  /**
   * The number of operations held in memory, summed over all keys and configurations. It depends on the number of
   * pending and indeterminate operations, not on the length of the history.
   */
  get remembered(): number {
    return this.byKey.remembered;
  }
}

/** An operation and its current phase. The phase `lost` means that the operation ended with an unknown outcome. */
interface Pending {
  readonly id: number;
  operation: Operation;
  phase: 'open' | 'returned' | 'lost';
}

/** A set of model states, stored as a map from each state's identifying key to the state. */
type States = ReadonlyMap<unknown, unknown>;

/**
 * One candidate linearization. The prefix that can no longer change has already been applied to the states in `base`,
 * and `order` lists only the remaining operations.
 */
interface Configuration {
  readonly base: States;
  readonly order: readonly Pending[];
  /** The indeterminate operations whose effects are included in `base`, sorted by id. */
  readonly used: readonly Pending[];
  /** True if the most recently linearized operation is indeterminate. */
  readonly loose: boolean;
  /** The states that are possible after `order`. */
  readonly states: States;
}

/**
 * The online check for one key. If a pending update is ordered before a completed operation, the check allows every
 * possible effect of the update until its response arrives, and then re-evaluates the order. A read is only inserted
 * into the order when it returns. It is tried at every position that real time allows, and may be preceded by
 * indeterminate updates that no other operation has observed.
 */
class OnlineObject implements OnlineKeyCheck {
  private configurations = new Map<string, Configuration>();
  /** Updates that may still be added to an order. */
  private changes: Pending[] = [];
  /** Pending read-only operations. */
  private reads: Pending[] = [];
  private tried = 0;
  private gaveUp = false;
  /** Replaces the configurations, if one of the model's monitors works online. */
  private readonly accepts: ((operation: Operation) => boolean) | undefined;

  constructor(
    private readonly model: AnyModel,
    key: Value | undefined,
    private readonly configurationsMax: number,
    private readonly stateCharsMax: number,
  ) {
    this.accepts = model.monitors?.find((monitor) => monitor.online !== undefined)?.online!();
    const initial: unknown = model.init(key);
    const base = new Map([[this.identityOf(initial), initial]]);
    keep(this.configurations, { base, order: [], used: [], loose: false, states: base });
  }

  get remembered(): number {
    let count = this.changes.length + this.reads.length;
    for (const { order, used } of this.configurations.values()) count += order.length + used.length;
    return count;
  }

  call(operation: Operation): OnlineAnswer {
    const pending: Pending = { id: operation.id, operation, phase: 'open' };
    const rule = this.model.rule(operation.f);
    // Leave invalid or multi-step operations to the offline check.
    if (rule === undefined || rule.begin !== undefined || rule.badInput?.(operation.input) !== undefined) this.giveUp();
    else if (!this.gaveUp && this.accepts === undefined) (rule.pure === true ? this.reads : this.changes).push(pending);
    // `end` reports that this key was given up.
    return 'ok';
  }

  end(operation: Operation): OnlineAnswer {
    if (this.gaveUp) return 'gave-up';
    if (this.accepts !== undefined) return operation.outcome !== 'ok' || this.accepts(operation) ? 'ok' : 'violation';
    const pending = this.pendingWith(operation.id);
    pending.operation = operation;
    pending.phase = operation.outcome === 'unknown' ? 'lost' : 'returned';
    const happened = pending.phase === 'returned' && counts(this.model, operation);
    const others = (list: readonly Pending[]): Pending[] => list.filter((other) => other !== pending);
    const isRead = this.reads.includes(pending);
    this.reads = others(this.reads);
    if (pending.phase === 'returned' || isPure(this.model, operation)) this.changes = others(this.changes);
    const done = new Map<string, Configuration>();
    const work = new Map<string, Configuration>();
    this.tried = 0;
    for (const configuration of this.configurations.values()) {
      const { base, order, used } = configuration;
      const kept = pending.phase === 'returned' && !happened ? others(order) : order;
      keep(happened && !order.includes(pending) ? work : done, this.ordered(base, kept, used));
      if (isRead && happened) for (const found of this.readEarlier(pending, configuration)) keep(done, found);
    }
    this.goPast(pending, work, done);
    this.giveUpIfLarge(done);
    if (this.gaveUp) return 'gave-up';
    this.configurations = new Map();
    for (const configuration of done.values()) keep(this.configurations, this.settled(configuration));
    return done.size === 0 ? 'violation' : 'ok';
  }

  private giveUpIfLarge(configurations: ReadonlyMap<string, Configuration>): void {
    if (this.stateCharsMax === Infinity) return;
    const identities = [...configurations.values()].flatMap(({ states }) => [...states.keys()]);
    if (identities.some((identity) => String(identity).length > this.stateCharsMax)) this.giveUp();
  }

  /** Searches the updates from the end, because indeterminate ones accumulate at the start. */
  private pendingWith(id: number): Pending {
    return this.reads.find((read) => read.id === id) ?? this.changes.findLast((update) => update.id === id)!;
  }

  /**
   * Extends each order with the returning operation, optionally preceded by other updates that are not in the order
   * yet.
   */
  private goPast(returning: Pending, work: Map<string, Configuration>, done: Map<string, Configuration>): void {
    // Map iteration also visits the entries added during the loop.
    for (const configuration of work.values()) {
      keep(done, this.extended(configuration, returning));
      for (const next of this.changes) {
        if (!isPlaced(configuration, next)) keep(work, this.extended(configuration, next));
      }
      if (this.tooMany()) return;
    }
  }

  private extended({ base, order, used, loose, states }: Configuration, next: Pending): Configuration | undefined {
    this.tried++;
    // An indeterminate update that is immediately overwritten is equivalent to an update that never took effect.
    if (loose && this.overwrites(next)) return undefined;
    const after = this.stepped(states, next);
    if (after.size === 0) return undefined;
    return { base, order: [...order, next], used, loose: next.phase === 'lost', states: after };
  }

  /** Tries a completed read at every earlier position that real time allows. */
  private readEarlier(read: Pending, configuration: Configuration): Configuration[] {
    const found: Configuration[] = [];
    const { order } = configuration;
    for (let index = order.length - 1; index >= 0 && respectsRealTimeAt(read, order, index); index--) {
      this.readAt(read, configuration, index, found);
    }
    return found;
  }

  /**
   * Tries the read at index `index` of the order, both on its own and preceded by indeterminate updates that are not in
   * the order yet.
   */
  private readAt(read: Pending, configuration: Configuration, index: number, found: Configuration[]): void {
    if (this.tooMany()) return;
    const { base, order, used, loose } = configuration;
    const withIt = this.ordered(base, order.toSpliced(index, 0, read), used);
    if (withIt !== undefined) found.push(withIt);
    for (const lost of this.changes) {
      if (lost.phase !== 'lost' || isPlaced(configuration, lost) || !respectsRealTimeAt(lost, order, index)) continue;
      if (loose && this.overwrites(lost)) continue;
      const next = { ...configuration, order: order.toSpliced(index, 0, lost), loose: true };
      this.readAt(read, next, index + 1, found);
    }
  }

  private ordered(base: States, order: readonly Pending[], used: readonly Pending[]): Configuration | undefined {
    this.tried++;
    const states = order.reduce<States>((before, next) => this.stepped(before, next), base);
    return states.size === 0 ? undefined : { base, order, used, loose: false, states };
  }

  /**
   * Applies the finished operations at the start of the order to `base`, and removes them from the order. It stops
   * early if a pending read might still have to be inserted before the next operation.
   */
  private settled(configuration: Configuration): Configuration {
    let { base, used } = configuration;
    const { order, states } = configuration;
    const firstCall = this.reads[0]?.operation.call ?? Infinity;
    const free =
      firstCall === Infinity ? order.length : 1 + order.findLastIndex((one) => one.operation.return < firstCall);
    let known = 0;
    while (known < free && order[known]?.phase !== 'open') {
      const next = order[known++] as Pending;
      base = this.stepped(base, next);
      if (next.phase === 'lost') used = withOneMore(used, next);
    }
    return { base, order: order.slice(known), used, loose: false, states };
  }

  private stepped(states: States, { operation, phase }: Pending): States {
    const { model } = this;
    // The states of a nondeterministic model can multiply with every step.
    if (states.size > this.configurationsMax) this.giveUp();
    if (this.gaveUp || (phase !== 'returned' && isPure(model, operation))) return states;
    const rule = model.rule(operation.f)!;
    // A pending update may turn out to have no effect, like a rejected compare-and-set.
    const after = phase === 'open' ? new Map(states) : new Map<unknown, unknown>();
    for (const state of states.values())
      for (const next of rule.step(state, operation)) after.set(this.identityOf(next), next);
    return after;
  }

  private overwrites({ operation }: Pending): boolean {
    const rule = this.model.rule(operation.f);
    return rule?.writes?.(operation) !== undefined && rule.reads?.(operation) === undefined;
  }

  private identityOf(state: unknown): unknown {
    return this.model.identity?.(state) ?? canonical(state);
  }

  private tooMany(): boolean {
    if (this.tried > this.configurationsMax) this.giveUp();
    return this.gaveUp;
  }

  private giveUp(): void {
    this.gaveUp = true;
    this.changes = [];
    this.reads = [];
    this.configurations.clear();
  }
}

function isPlaced({ order, used }: Configuration, pending: Pending): boolean {
  return order.includes(pending) || used.includes(pending);
}

/**
 * True if real time allows the operation to be inserted at index `index`. This is the case unless an operation at that
 * index or later had already returned when the new operation was invoked.
 */
function respectsRealTimeAt({ operation }: Pending, order: readonly Pending[], index: number): boolean {
  return order.slice(index).every((later) => later.operation.return > operation.call);
}

function withOneMore(used: readonly Pending[], one: Pending): Pending[] {
  const before = used.findLastIndex(({ id }) => id < one.id);
  return used.toSpliced(before + 1, 0, one);
}

/** Builds a configuration's map key. This is a hot path, and the lists are usually short. */
function nameOf({ order, used, loose }: Configuration): string {
  let name = loose ? 'loose ' : '';
  for (const { id } of order) name += `${id} `;
  name += ';';
  for (const { id } of used) name += ` ${id}`;
  return name;
}

/** Adds a configuration. If a configuration with the same order already exists, their states are merged. */
function keep(among: Map<string, Configuration>, configuration: Configuration | undefined): void {
  if (configuration === undefined) return;
  const { base, states } = configuration;
  const name = nameOf(configuration);
  const known = among.get(name);
  if (known === undefined) among.set(name, configuration);
  else if (![...base.keys()].every((identity) => known.base.has(identity))) {
    // Delete and re-insert, so that an iteration in progress visits the entry again.
    among.delete(name);
    const both = { base: new Map([...known.base, ...base]), states: new Map([...known.states, ...states]) };
    among.set(name, { ...known, ...both });
  }
}
