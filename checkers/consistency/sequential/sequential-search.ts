import type { ProcessId } from '../../../engine/history.js';
import type { BudgetMeter, Exhausted } from '../../budget.js';
import type { Operation } from '../../history/operation.js';
import { identityOfState, isPure, type AnyModel } from '../../models/model.js';
import { canonical, numbered } from '../../values.js';

/** The longest valid prefix of a sequential order that the search found. */
export interface LongestOrder {
  readonly operations: number;
  readonly of: number;
  /**
   * The operation that each client would perform next after this prefix, identified by the `index` of its invocation.
   */
  readonly waiting: readonly number[];
}

/** The result of a search for a total order of all operations. */
export type TotalOrderResult =
  | { readonly verdict: 'ok'; readonly order: readonly number[] }
  /** `part` is a subset of the operations that has no valid order. */
  | { readonly verdict: 'violation'; readonly part: readonly Operation[] }
  | { readonly verdict: 'undecided'; readonly exhausted: Exhausted; readonly longest: LongestOrder };

interface Move {
  readonly client: number;
  readonly next: number;
}

interface Frame {
  readonly moves: readonly Move[];
  tried: number;
}

const ENTRY_BYTES = 100;
const OPERATION_BYTES = 200;

/**
 * A depth-first search for a sequential order. A search configuration consists of each client's progress and each key's
 * state, and no configuration is visited twice. Operations are tried in invocation order, so a linearizable history is
 * usually decided quickly. Examining a client costs one step of the budget, and building a configuration's cache key
 * costs four steps for each number in the key.
 */
export class SequentialSearch {
  // The operations of each client in session order, and the interned states.
  private readonly clients: number[][] = [];
  private readonly key: number[] = [];
  private readonly before: (readonly number[])[];
  private readonly states: unknown[] = [];
  private readonly stateIds = new Map<string, number>();
  /** Caches the successor states for each state and operation. */
  private readonly moves = new Map<number, readonly number[]>();
  private readonly dead = new Set<string>();
  // The current configuration.
  private readonly at: number[] = [];
  private readonly stateOf: number[] = [];
  private readonly done: Uint8Array;
  private readonly order: number[] = [];
  private readonly statesBefore: number[] = [];
  private missing: number;
  private longest = 0;
  private longestAt: readonly number[] = [];

  /**
   * @param after maps an operation's `id` to the ids of operations known to precede it. Ids outside `operations` are
   *   ignored.
   */
  constructor(
    private readonly model: AnyModel,
    private readonly operations: readonly Operation[],
    private readonly meter: BudgetMeter,
    after: ReadonlyMap<number, readonly number[]> | undefined,
  ) {
    const clients = new Map<ProcessId, number>();
    const keys = new Map<string, number>();
    for (const [i, { process, key }] of operations.entries()) {
      const client = numbered(clients, process);
      (this.clients[client] ??= []).push(i);
      const k = numbered(keys, canonical(key));
      this.key.push(k);
      if (k === this.stateOf.length) this.stateOf.push(this.intern(model.init(key)));
    }
    for (const _ of clients) this.at.push(0);
    this.done = new Uint8Array(operations.length);
    this.missing = operations.filter(({ outcome }) => outcome !== 'unknown').length;
    const places = new Map(after === undefined ? [] : operations.map(({ id }, i) => [id, i]));
    this.before = operations.map(({ id }) =>
      (after?.get(id) ?? []).flatMap((other) => (places.has(other) ? [places.get(other) as number] : [])),
    );
  }

  run(): TotalOrderResult {
    const missing = this.meter.take(this.operations.length, this.operations.length * OPERATION_BYTES);
    if (missing !== undefined) return { verdict: 'undecided', exhausted: missing, longest: this.longestOrder() };
    const frames: Frame[] = [this.frame()];
    for (;;) {
      if (this.missing === 0) return { verdict: 'ok', order: this.order.map((i) => this.operation(i).id) };
      const exhausted = this.meter.out;
      if (exhausted !== undefined) return { verdict: 'undecided', exhausted, longest: this.longestOrder() };
      const frame = frames.at(-1) as Frame;
      const move = frame.moves[frame.tried++];
      if (move === undefined) {
        frames.pop();
        if (frames.length === 0) return { verdict: 'violation', part: this.operations };
        // Only dead ends are cached. A configuration on the current path cannot recur, because every move consumes an
        // operation.
        if ((frames.at(-1) as Frame).moves.length > 1) this.remember();
        this.undo(frames.at(-1) as Frame);
        continue;
      }
      this.take(move);
      // If this was the only possible move, skip the cache lookup.
      const open = frame.moves.length === 1 || this.dead.size === 0 || !this.dead.has(this.configuration());
      if (open) frames.push(this.frame());
      else this.undo(frame);
    }
  }

  private operation(i: number): Operation {
    return this.operations[i] as Operation;
  }

  /** Returns the client's next operation. */
  private next(client: number): number | undefined {
    return (this.clients[client] as number[])[this.at[client] as number];
  }

  private longestOrder(): LongestOrder {
    const waiting = this.longestAt.flatMap((at, client) => (this.clients[client] as number[])[at] ?? []);
    return {
      operations: this.longest,
      of: this.operations.length,
      waiting: waiting.map((i) => this.operation(i).id).sort((a, b) => a - b),
    };
  }

  /**
   * Lists the possible moves. If a read-only operation is legal in the current state, it is the only move returned.
   * Taking it first is always safe, because it changes no state and lets its client advance.
   */
  private frame(): Frame {
    this.meter.spend(this.clients.length);
    const found: (Move & { call: number })[] = [];
    for (let client = 0; client < this.clients.length; client++) {
      const i = this.next(client);
      if (i === undefined || !(this.before[i] as readonly number[]).every((other) => this.done[other] === 1)) continue;
      const state = this.stateOf[this.key[i] as number] as number;
      const states = this.after(state, i);
      if (states.length > 0 && isPure(this.model, this.operation(i)))
        return { moves: [{ client, next: state }], tried: 0 };
      for (const next of states) found.push({ client, next, call: this.operation(i).call });
    }
    return { moves: found.sort((a, b) => a.call - b.call), tried: 0 };
  }

  /** Returns the states that can result from applying operation `i`. */
  private after(state: number, i: number): readonly number[] {
    const place = state * this.operations.length + i;
    let next = this.moves.get(place);
    if (next === undefined) {
      const rule = this.model.rule(this.operation(i).f);
      next = (rule?.step(this.states[state], this.operation(i)) ?? []).map((one) => this.intern(one));
      this.moves.set(place, next);
      this.meter.memory.take(ENTRY_BYTES);
    }
    return next;
  }

  private take({ client, next }: Move): void {
    const i = this.next(client) as number;
    const key = this.key[i] as number;
    this.statesBefore.push(this.stateOf[key] as number);
    this.stateOf[key] = next;
    this.at[client]!++;
    this.order.push(i);
    this.done[i] = 1;
    if (this.operation(i).outcome !== 'unknown') this.missing--;
    if (this.order.length <= this.longest) return;
    this.longest = this.order.length;
    this.longestAt = this.at.slice();
  }

  /** Undoes the frame's most recent move. */
  private undo(frame: Frame): void {
    const { client } = frame.moves[frame.tried - 1] as Move;
    this.at[client]!--;
    const i = this.next(client) as number;
    this.stateOf[this.key[i] as number] = this.statesBefore.pop() as number;
    this.order.pop();
    this.done[i] = 0;
    if (this.operation(i).outcome !== 'unknown') this.missing++;
  }

  private configuration(): string {
    this.meter.spend(4 * (this.at.length + this.stateOf.length));
    return `${this.at.join()}|${this.stateOf.join()}`;
  }

  private remember(): void {
    const name = this.configuration();
    this.dead.add(name);
    this.meter.memory.take(name.length + ENTRY_BYTES);
  }

  private intern(state: unknown): number {
    const text = identityOfState(this.model, state);
    const known = this.stateIds.get(text);
    if (known !== undefined) return known;
    this.meter.memory.take(4 * text.length + ENTRY_BYTES);
    this.stateIds.set(text, this.states.length);
    return this.states.push(state) - 1;
  }
}
