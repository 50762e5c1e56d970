import { isRecord } from '../../base/objects.js';
import { CheckError } from '../check-error.js';
import type { History, Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { OWN_REQUEST, type RequestSignature, type Signature } from '../history/signature.js';
import { HistoryError, type HistoryProblem } from '../history/well-formed.js';
import { canonical, nearestName, showValue } from '../values.js';
import type { Gathered } from './gathered.js';

/** Returned by `about` for an operation that depends on all values, such as an acquire that found the lock held. */
export const EVERYTHING = Symbol('everything');

/** How an operation read or modified one register. */
export interface Access {
  /** The name of the register, if the object has several. */
  readonly name?: Value;
  readonly sees?: Value | undefined;
  readonly writes?: Value | undefined;
  /** The value appended to the register. */
  readonly appends?: Value;
  /** The value that a conditional write requires. */
  readonly expects?: Value | undefined;
}

/** The specification of one kind of operation in a model. */
export interface OperationRule<State> {
  /** Alternative names that histories may use for the operation. */
  readonly also?: readonly string[];
  /**
   * The arguments and the reply that the rule reads. Default: all of them.
   *
   * @internal
   */
  readonly signature?: RequestSignature;
  /**
   * Returns the possible next states if the operation takes effect in `state`, or an empty list if the operation could
   * not have produced its result in that state. It is called for `ok` operations, for indeterminate operations, and for
   * failed operations for which `observed` returns true. For an indeterminate operation (`outcome` is `unknown` and
   * there is no output), return the states that result *if* it takes effect.
   */
  step(state: State, operation: Operation): readonly State[];
  /**
   * Like `step`, but may change `state`, which saves a copy.
   *
   * @internal
   */
  stepInPlace?(state: State, operation: Operation): readonly State[];
  /**
   * Runs a request of a state machine in place. Equal answers have equal strings.
   *
   * @internal
   */
  execute?(state: State, operation: Operation): { readonly answer: string; readonly isLegal: boolean };
  /**
   * The first step of an *interval-sequential* operation (Castañeda, Rajsbaum and Raynal, JACM 2018). The operation
   * starts with `begin` and ends with `step`, and other operations may take effect in between. Like `step`, it returns
   * the possible next states. A rule with `begin` must not declare `pure`, `reads` or `writes`.
   */
  begin?(state: State, operation: Operation): readonly State[];
  /**
   * Declares the operation read-only: in *every* state it is either illegal or has no effect, like a read or a rejected
   * compare-and-set. The search linearizes a read-only operation as soon as it is legal, without branching, and ignores
   * it if it is indeterminate. An incorrect declaration causes incorrect verdicts.
   */
  readonly pure?: boolean | ((operation: Operation) => boolean);
  /**
   * Declares that the operation is legal in every state and that its result reveals nothing about the state, like a
   * plain write. A history with only such operations tests nothing, and is reported as not checked.
   */
  readonly blind?: boolean | ((operation: Operation) => boolean);
  /**
   * Describes the operation's effect on an object such as a queue or a lock, where values are inserted and later
   * removed. Returns the value, together with +1 for an insertion or -1 for a removal. It is only called for completed
   * operations that are not read-only. Once all insertions and removals cancel out, the earlier operations can be left
   * out of a counterexample. An incorrect declaration causes invalid counterexamples.
   */
  moves?(operation: Operation): readonly [value: Value, count: 1 | -1];
  /**
   * Returns true if a failed operation still reveals something about the state, like a compare-and-set that found a
   * different value. Other failed operations are ignored.
   */
  observed?(operation: Operation): boolean;
  /** Returns true if the result carries no information, so that the operation can be ignored. */
  silent?(operation: Operation): boolean;
  /**
   * If the operation is legal in exactly one state, returns that state. Together with `writes`, this lets the checker
   * drop unobserved writes and give more specific explanations of violations.
   */
  reads?(operation: Operation): Value | undefined;
  /** If the operation always results in the same state, returns that state. */
  writes?(operation: Operation): Value | undefined;
  /**
   * If the operation appends to a string or a list, returns the appended value. (If the state is of any other type, the
   * append replaces it.) Every later state contains that value until the whole state is overwritten, so the checker can
   * drop the operation if no read contains the value.
   */
  adds?(operation: Operation): Value | undefined;
  /**
   * Returns the value that the operation acts on. Declare this only if a valid history stays valid when *all*
   * operations on one value are removed. For example, a FIFO queue history stays valid without the enqueue and dequeue
   * of 7.
   *
   * Return undefined if the operation does not act on a single value. The checker then drops the operation only if it
   * is pure, but can still drop other operations. No update can be dropped if any operation returns EVERYTHING, or has
   * a rule with neither `about` nor `project`.
   */
  about?(operation: Operation): Value | typeof EVERYTHING | undefined;
  /**
   * Returns a copy of the operation without the values that `isThere` rejects. Declare this for operations that involve
   * many values, such as a read of a whole set.
   */
  project?(operation: Operation, isThere: (value: Value) => boolean): Operation;
  /**
   * Returns the register reads and writes that the operation performed. If every rule of a model declares this, initial
   * values can be inferred from reads. Report no reads for an indeterminate operation.
   */
  accesses?(operation: Operation): readonly Access[];
  /**
   * Validates the operation's input. Returns undefined if the input is valid, and otherwise a description of the
   * expected input.
   */
  badInput?(input: Value): string | undefined;
  /**
   * Describes the only correct answer in this state, such as `replies 3`.
   *
   * @internal
   */
  answer?(state: State, operation: Operation): string;
  /** Returns a short description for reports, such as `write x=2`. */
  describe?(operation: Operation): string | undefined;
}

/** Facts about the objects in a history that its events do not record. */
export interface ModelOptions {
  /**
   * The value of an object before the first operation. Pass a function to set a different value for each key or, if an
   * object has several registers, for each register.
   */
  readonly initial?: Value | InitialValues | undefined;
  /**
   * The meaning of a read that returned null: the key was `absent` (as in Porcupine), or the result is `unknown` (as in
   * Knossos). Defaults to `absent`.
   */
  readonly nil?: 'absent' | 'unknown' | undefined;
}

/** Returns the initial value for a key and, in an object with several registers, a register name. */
export type InitialValues = (key: Value | undefined, name?: Value) => Value;

/** Returns the initial values from the options, with `otherwise` as the default. */
export function initially({ initial }: ModelOptions, otherwise: Value): InitialValues {
  if (typeof initial === 'function') return initial;
  return () => (initial === undefined ? otherwise : initial);
}

/**
 * The sequential specification that a history is checked against. In a history with keys, each key is a separate
 * object.
 */
export interface ModelDefinition<State> {
  readonly name: string;
  /** A one-line description for listings. */
  readonly summary: string;
  /** Returns the initial state of the object for the given key. */
  init(key?: Value): State;
  /**
   * The initial register values. Declare this only for objects made of registers; it allows initial values to be
   * inferred from a history.
   */
  readonly initial?: InitialValues;
  /** Returns the same model with different options. Called by `modelWith`. */
  given?(known: ModelOptions): Model<State>;
  /** The rule for each operation, keyed by the `f` of its events. */
  readonly operations: Readonly<Record<string, OperationRule<State>>>;
  /**
   * An optional look-ahead for pruning the search. It receives the operations of one key that must take effect
   * (`required`) and those that may (`optional`), and returns a predicate that holds for every state in a valid order.
   * The search discards states that fail the predicate, so an incorrect predicate causes incorrect verdicts.
   */
  foresee?(required: readonly Operation[], optional: readonly Operation[]): ((state: State) => boolean) | undefined;
  /**
   * Specialized checkers, which are tried in order until one of them decides the history. An incorrect monitor causes
   * incorrect verdicts. If all operations declare `reads` or `writes`, the built-in register monitor already handles
   * histories in which each value is written once.
   */
  readonly monitors?: readonly Monitor[];
  /**
   * Describes what the operation adds, removes or reads, and returns undefined if it does none of these. Declare this
   * for objects that accumulate updates, such as sets, lists and counters.
   */
  gathers?(operation: Operation): Gathered | undefined;
  /**
   * Declares that operations on different values (as returned by `about`) are independent. If every operation acts on a
   * single value, each value is checked separately.
   */
  readonly apart?: boolean;
  /**
   * The number of completed operations needed before a violation can be detected, not counting `blind` operations such
   * as plain writes. A history with fewer is reported as not checked. Defaults to 1.
   */
  readonly answersMin?: number;
  /**
   * Returns a key that identifies the state. States with the same key must behave identically. By default, the order of
   * collections is part of the key. If it does not matter, a key without it makes the search much faster.
   */
  identity?(state: State): string | number;
  /** Formats a state for reports. */
  show?(state: State): string;
}

/** A sequential specification created by `defineModel`. */
export interface Model<State = unknown> extends ModelDefinition<State> {
  /** Returns the rule for an operation name or alias. */
  rule(f: string): OperationRule<State> | undefined;
  /**
   * The form in which a user has defined the model. Absent for a built-in model.
   *
   * @internal
   */
  readonly definedBy?: 'operations' | 'requests';
  /**
   * Tries the model on the first operations of a history.
   *
   * @throws UsageError if it would behave differently in a search than when it is called directly
   * @internal
   */
  audit?(history: History): void;
  /**
   * True if a `step` depends on more than an operation's name, input and result, so that no two are interchangeable.
   *
   * @internal
   */
  readonly tellsOperationsApart?: boolean | undefined;
  /**
   * True if only the first update of an object has an effect, so that no result need depend on the later ones.
   *
   * @internal
   */
  readonly keepsFirstUpdate?: boolean;
}

/** A model with any state type. */
// The registry holds models with different state types. `step` is contravariant in the state type, so `any` is the only
// type that accepts all of them.
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyModel = Model<any>;

/**
 * A checker that decides linearizability for one kind of object in near-linear time, without a search. Most monitors
 * require every value to be written once.
 */
export interface Monitor {
  readonly name: string;
  /**
   * @param operations the relevant operations of one object, in invocation order.
   * @param cut operations that returned at or before this history position must take effect. All others are optional.
   * @returns undefined if the monitor cannot decide this history.
   */
  judge(model: AnyModel, operations: readonly Operation[], cut: number): MonitorVerdict | undefined;
  /**
   * Starts an online check of one object, for a monitor that needs neither invocations nor an order. The function
   * receives each successful operation when it returns, and returns false at the first violation.
   */
  online?(): (operation: Operation) => boolean;
}

/**
 * Either a linearization of the operations, or a subset (`part`) that is not linearizable on its own. The subset must
 * remain a violation after the other operations are omitted (see `omittableOperations`) and their values are removed
 * from the reads (see `project`).
 */
export type MonitorVerdict =
  | { readonly verdict: 'ok'; readonly order: readonly Operation[] }
  | { readonly verdict: 'violation'; readonly part: readonly Operation[] };

/**
 * Completes the definition of a built-in model. A user's model needs the safeguards of `defineModel`.
 *
 * @throws TypeError if two operations have the same name or alias.
 */
export function modelFrom<State>(definition: Omit<Model<State>, 'rule'>): Model<State> {
  const rules = new Map<string, OperationRule<State>>();
  for (const [name, rule] of Object.entries(definition.operations)) {
    for (const called of [name, ...(rule.also ?? [])]) {
      if (rules.has(called)) throw new TypeError(`model ${definition.name} has two operations named ${called}`);
      rules.set(called, rule);
    }
  }
  return Object.freeze({ ...definition, rule: (f: string) => rules.get(f) });
}

/** Thrown when a model does not support a requested option or initial value. */
export class ModelOptionError extends CheckError {
  override readonly name = 'ModelOptionError';
  readonly code = 'model-option';

  constructor(
    message: string,
    readonly hint: string,
  ) {
    super(message);
  }
}

/**
 * Returns a copy of the model with different initial values or a different meaning of null.
 *
 * @throws ModelOptionError if the model does not support the option. An invalid initial value is reported when the
 *   model is used.
 * @example
 * ```ts
 * import { linearizable, modelWith, readHistory, register } from 'splitbrain/checkers';
 *
 * const { history } = readHistory(`
 * {:process 0 :type :invoke :f :read :value nil}
 * {:process 0 :type :ok :f :read :value 0}
 * `);
 * linearizable(history, register).verdict; // => "violation"
 * linearizable(history, modelWith(register, { initial: 0 })).verdict; // => "ok"
 * ```
 */
export function modelWith<State>(model: Model<State>, known: ModelOptions): Model<State> {
  const { initial, nil } = known;
  if (model.given !== undefined)
    return model.given({ ...(initial !== undefined && { initial }), ...(nil !== undefined && { nil }) });
  if (initial === undefined && nil !== 'unknown') return model;
  const what = initial === undefined ? 'no nil option' : 'no initial value';
  throw new ModelOptionError(
    `model ${model.name} has ${what}`,
    'Only registers, key-value stores and counters support this option.',
  );
}

/** Recognizes a model, for example among the exports of a user's file. */
export function isModel(value: unknown): value is AnyModel {
  return isRecord(value) && typeof value['rule'] === 'function' && typeof value['init'] === 'function';
}

/** Returns the requests that a model reads. */
export function signatureOfModel(model: AnyModel): Signature {
  return {
    of(request) {
      const rule = model.rule(request);
      return rule && (rule.signature ?? OWN_REQUEST);
    },
    names: Object.keys(model.operations),
    separatesGroups: true,
  };
}

/** Returns a string that two states share only if they behave identically. */
export function identityOfState(model: AnyModel, state: unknown): string {
  const identity = model.identity?.(state);
  return typeof identity === 'string' ? identity : canonical(identity ?? state);
}

/** True if the model declares the operation read-only. */
export function isPure(model: AnyModel, operation: Operation): boolean {
  const pure = model.rule(operation.f)?.pure ?? false;
  return typeof pure === 'boolean' ? pure : pure(operation);
}

/** True if the model declares the operation `blind`: it is always legal and reveals nothing about the state. */
export function isBlind(model: AnyModel, operation: Operation): boolean {
  const blind = model.rule(operation.f)?.blind ?? false;
  return typeof blind === 'boolean' ? blind : blind(operation);
}

/**
 * True if the operation is relevant to the check. A failed operation is relevant only if it reveals something about the
 * state (see `OperationRule.observed`).
 */
export function counts(model: AnyModel, operation: Operation): boolean {
  const rule = model.rule(operation.f);
  return operation.outcome === 'failed' ? rule?.observed?.(operation) === true : rule?.silent?.(operation) !== true;
}

/** Describes an operation for reports, such as `write x=2` or `read x → 1`. */
export function describe(model: AnyModel | undefined, operation: Operation): string {
  const own = model?.rule(operation.f)?.describe?.(operation);
  if (own !== undefined) return own;
  const words = [operation.f];
  if (operation.key !== undefined) words.push(showValue(operation.key));
  if (operation.input !== null) words.push(showValue(operation.input));
  // An update's completion usually repeats its input, but a read's result matters even if it is null.
  const isRead = model !== undefined && isPure(model, operation);
  if (operation.output !== undefined && (isRead || canonical(operation.output) !== canonical(operation.input))) {
    words.push(`→ ${showValue(operation.output)}`);
  }
  return words.join(' ');
}

/** @throws HistoryError if an operation is unknown to the model or has an invalid input. */
export function assertKnownOperations(model: AnyModel, operations: readonly Operation[]): void {
  const problems: HistoryProblem[] = [];
  let f: string | undefined;
  let rule: OperationRule<unknown> | undefined;
  for (const operation of operations) {
    if (operation.f !== f) rule = model.rule((f = operation.f));
    const expected = rule?.badInput?.(operation.input);
    if (rule !== undefined && expected === undefined) continue;
    const where = { at: operation.call, index: operation.id };
    if (expected === undefined) {
      const names = Object.keys(model.operations);
      problems.push({
        ...where,
        code: 'unknown-operation',
        message: `model ${model.name} has no operation ${showValue(operation.f)}`,
        expected: names.join(', '),
        hint: unknownOperationHint(operation.f, names),
      });
      continue;
    }
    problems.push({
      ...where,
      code: 'bad-input',
      message: `invalid input ${showValue(operation.input)} for ${operation.f}`,
      expected,
      hint: 'Check that this is the right model for the history.',
    });
  }
  if (problems.length > 0) throw new HistoryError(problems);
}

function unknownOperationHint(name: string, known: readonly string[]): string {
  if (/^(del|delete|remove)$/.test(name) && known.includes('write')) return 'To delete a value, write null.';
  const near = nearestName(name, known);
  return near === undefined ? 'Check that this is the right model for the history.' : `Did you mean ${near}?`;
}
