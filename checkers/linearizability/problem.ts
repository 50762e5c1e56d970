import type { Operation } from '../history/operation.js';
import { isPure, type AnyModel } from '../models/model.js';
import { omittableOperations } from '../models/omittable.js';
import { dataText, stepsOf, stepwise } from '../models/steps.js';
import { ValueMap } from '../value-map.js';
import { interchangeableUpdates } from './interchangeable.js';
import { PairTable } from './pair-table.js';

/**
 * A group of equivalent operations that may or may not have taken effect. They are interchangeable, so the search always
 * uses them in invocation order.
 */
export interface OptionalGroup {
  readonly kind: number;
  /** The invocation position of each operation, in increasing order. */
  readonly calls: Int32Array;
  readonly operations: readonly Operation[];
}

/**
 * The operations of one object, prepared for the search. Operations that must take effect are numbered in invocation
 * order. Each of them is assigned to a *slot*, and operations that overlap in time get different slots. One bit per
 * slot is then enough to record which pending operations have been linearized.
 */
export interface Problem {
  /** The model, with multi-step operations split into single steps. */
  readonly model: AnyModel;
  readonly operations: readonly Operation[];
  readonly call: Int32Array;
  readonly return: Int32Array;
  readonly slot: Int32Array;
  readonly slots: number;
  readonly kind: Int32Array;
  readonly pure: Uint8Array;
  /**
   * True if two identical updates overlap in time. The search only needs to try the one that returns first, because any
   * valid order that starts with the other update stays valid when the two are swapped.
   */
  readonly twins: boolean;
  readonly optional: readonly OptionalGroup[];
  readonly kinds: readonly Operation[];
}

/**
 * An upper bound on the memory needed to prepare a search, per operation. Measurements with seven models and 50,000
 * operations showed that up to 110 bytes per operation are retained, including the pruning data of `Supply` and
 * `foresee`. Temporary tables of operation kinds and values need about twice that amount in addition.
 */
export const PROBLEM_BYTES_PER_OPERATION = 384;

/**
 * Prepares the operations of one object for the search.
 *
 * @param cut operations that returned at or before this history position are required. All others are optional.
 * @param merges whether to group optional updates whose values nothing mentions; see `interchangeableUpdates`. The
 *   verdict and the order are the same, but a state of the search may hold the value of another update in the group.
 */
export function problemOf(model: AnyModel, operations: readonly Operation[], cut = Infinity, merges = false): Problem {
  const mustHappen = (operation: Operation): boolean => operation.return <= cut && operation.return !== Infinity;
  const object = stepwise(model);
  let whole = operations;
  let possible: readonly Operation[] = [];
  if (!operations.every(mustHappen)) {
    whole = operations.filter(mustHappen);
    possible = operations.filter((operation) => !mustHappen(operation));
  }
  const required = stepsOf(model, whole);
  const kinds = new Kinds(operations.length, model);
  const n = required.length;
  const kind = new Int32Array(n);
  const pure = new Uint8Array(n);
  const calls = new Int32Array(n);
  const returns = new Int32Array(n);
  for (let i = 0; i < n; i++) {
    const operation = required[i] as Operation;
    kind[i] = kinds.of(operation);
    pure[i] = isPure(object, operation) ? 1 : 0;
    calls[i] = operation.call;
    returns[i] = operation.return;
  }
  const { slot, slots } = slotsOf(calls, returns);
  const optional = stepsOf(model, wanted(model, whole, possible));
  const firsts = merges ? interchangeableUpdates(object, required, optional) : undefined;
  return {
    model: object,
    operations: required,
    call: calls,
    return: returns,
    slot,
    slots,
    kind,
    pure,
    twins: hasTwins(calls, returns, kind, pure, kinds.samples.length),
    optional: optionalGroups(optional, (operation) => kinds.of(firsts?.get(operation) ?? operation)),
    kinds: kinds.samples,
  };
}

/**
 * Returns the optional operations whose effect may have been observed. All other optional operations can be dropped
 * before the search.
 */
function wanted(model: AnyModel, required: readonly Operation[], possible: readonly Operation[]): readonly Operation[] {
  if (possible.length === 0) return possible;
  const spare = omittableOperations(model, required, possible);
  return possible.filter((operation) => !spare.has(operation));
}

function optionalGroups(possible: readonly Operation[], kindOf: (operation: Operation) => number): OptionalGroup[] {
  const groups = new Map<number, Operation[]>();
  for (const operation of possible) {
    const kind = kindOf(operation);
    const group = groups.get(kind);
    if (group === undefined) groups.set(kind, [operation]);
    else group.push(operation);
  }
  return [...groups].map(([kind, members]) => ({
    kind,
    calls: Int32Array.from(members, (operation) => operation.call),
    operations: members,
  }));
}

const OUTCOMES: readonly Operation['outcome'][] = ['ok', 'failed', 'unknown'];

/** Groups operations into kinds. Operations with the same name, input and result behave identically. */
class Kinds {
  readonly samples: Operation[] = [];
  private readonly values = new ValueMap<number>();
  private known = 0;
  // The id of an operation kind is computed in four stages, each with its own lookup table: first the name and outcome,
  // then the error, the input and the output.
  private readonly named = new PairTable();
  private readonly failed = new PairTable();
  private readonly asked: PairTable;
  private readonly answered: PairTable;
  // Caches the result of the first two lookups, because consecutive operations often have the same name and outcome.
  private last: Operation | undefined;
  private lastCalled = 0;
  private readonly areAllDistinct: boolean;
  private readonly isOwnModel: boolean;

  constructor(operations: number, { tellsOperationsApart, definedBy }: AnyModel) {
    this.areAllDistinct = tellsOperationsApart === true;
    this.isOwnModel = definedBy !== undefined;
    this.asked = new PairTable(operations);
    this.answered = new PairTable(operations);
  }

  of(operation: Operation): number {
    if (this.areAllDistinct) return this.samples.push(operation) - 1;
    const { f, outcome, error, input, output } = operation;
    const { last } = this;
    if (last === undefined || f !== last.f || outcome !== last.outcome || error !== last.error) {
      this.last = operation;
      this.lastCalled = this.called(operation);
    }
    const asked = this.asked.number(this.lastCalled, this.valueOf(this.isOwnModel ? dataText(operation) : input));
    const kind = this.answered.number(asked, this.valueOf(output));
    if (kind === this.samples.length) this.samples.push(operation);
    return kind;
  }

  private called({ f, outcome, error }: Operation): number {
    const named = this.named.number(this.valueOf(f), OUTCOMES.indexOf(outcome));
    return this.failed.number(named, this.valueOf(error));
  }

  private valueOf(value: unknown): number {
    let id = this.values.get(value);
    if (id === undefined) this.values.set(value, (id = this.known++));
    return id;
  }
}

function hasTwins(calls: Int32Array, returns: Int32Array, kind: Int32Array, pure: Uint8Array, kinds: number): boolean {
  const busyUntil = new Int32Array(kinds).fill(-1);
  for (let i = 0; i < calls.length; i++) {
    if (pure[i] === 1) continue;
    const busy = busyUntil[kind[i] as number] as number;
    if (busy > (calls[i] as number)) return true;
    busyUntil[kind[i] as number] = Math.max(busy, returns[i] as number);
  }
  return false;
}

/**
 * Assigns each operation, in invocation order, to the first free slot. The number of slots equals the peak number of
 * concurrent operations.
 */
function slotsOf(calls: Int32Array, returns: Int32Array): { slot: Int32Array; slots: number } {
  const slot = new Int32Array(calls.length);
  const busyUntil: number[] = [];
  for (let i = 0; i < calls.length; i++) {
    let s = 0;
    while (s < busyUntil.length && (busyUntil[s] as number) >= (calls[i] as number)) s++;
    slot[i] = s;
    busyUntil[s] = returns[i] as number;
  }
  return { slot, slots: busyUntil.length };
}
