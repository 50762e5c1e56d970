import { textOfThrown, UsageError } from '../../base/errors.js';
import { isObject, isRecord } from '../../base/objects.js';
import type { Value } from '../../engine/history.js';
import { keyWithinGroup } from '../history/group-key.js';
import { argumentsOf } from '../history/history-view.js';
import type { Operation } from '../history/operation.js';
import { copyOf, encodePlain, mapParts } from '../history/plain-values.js';
import { OWN_REQUEST } from '../history/signature.js';
import { canonical, isValueRecord, sameValue, showExactly, showValue } from '../values.js';
import { copyState } from './copy-state.js';
import type { OperationRule } from './model.js';
import { isOwnError, type OwnCode } from './own-code.js';
import type { OwnStates } from './own-states.js';

/** A deterministic state machine, which is its own specification. */
export interface MachineDefinition<State> {
  readonly name?: string;
  /** A one-line description for listings. */
  readonly summary?: string;
  /** Returns the initial state, which must be plain data. With `byKey`, it gets the key. */
  init(key?: Value): State;
  /** Each function gets a request's arguments, changes the state in place, and returns the reply. */
  // A user's function declares the type of its own arguments.
  // oxlint-disable-next-line typescript/no-explicit-any
  readonly requests: Readonly<Record<string, (state: State, args: any) => unknown>>;
  /** The requests that never change the state. Listing them speeds up the check, and provides the final reads. */
  readonly reads?: readonly string[];
  /**
   * The reasons for which the machine may refuse a request, by throwing an error whose message begins with one of them.
   * It must not have changed the state by then. A node's `fail` with such a reason is compared like a reply. Any other
   * `fail` only means that nothing happened.
   */
  readonly refusals?: readonly string[];
  /** True if requests with different `key` arguments never affect each other. Each key then has its own state. */
  readonly byKey?: boolean;
  /** Formats a state for reports. */
  show?(state: State): string;
}

/** The result of one request. */
interface Execution {
  /** The canonical string of the reply. */
  readonly reply?: string;
  /** The reply as the function has returned it. */
  readonly returned?: unknown;
  readonly refusal?: string;
  readonly thrown?: unknown;
}

/** Thrown for an exception of a request that is no refusal. */
export class UnlistedRefusal extends UsageError {}

/** One request of a machine. */
export class MachineRequest<State> {
  private readonly isRead: boolean;
  /** Longest first, because one reason may begin with another. */
  private readonly refusals: readonly string[];
  private readonly call: (state: State, operation: Operation) => unknown;

  constructor(
    private readonly code: OwnCode,
    private readonly states: OwnStates<State>,
    private readonly machine: MachineDefinition<State>,
    private readonly name: string,
  ) {
    const { requests, reads = [], refusals = [] } = machine;
    this.isRead = reads.includes(name);
    this.refusals = refusals.toSorted((a, b) => b.length - a.length);
    const request = code.watched(`the request ${name}`, (state: State, args: unknown) => requests[name]!(state, args));
    this.call = states.constants.watching(
      (state, { args, key, input }) => request(state, copyOf(argumentsOf(args, keyWithinGroup(key), input))),
      (state) => [state],
    );
  }

  /** Returns the rule that accepts exactly the machine's replies. */
  rule(): OperationRule<State> {
    const isRefusal = ({ outcome, error }: Operation): boolean =>
      outcome === 'failed' && this.refusalIn(error) !== undefined;
    return {
      signature: this.machine.byKey === true ? OWN_REQUEST : { takes: 'all', replies: 'result' },
      pure: this.isRead || isRefusal,
      observed: isRefusal,
      step: (state, operation) => {
        const copy = copyState(state);
        const execution = this.run(copy, operation);
        return this.fits(execution, operation) ? [this.stateAfter(execution, state, copy)] : [];
      },
      stepInPlace: (state, operation) => (this.fits(this.run(state, operation), operation) ? [state] : []),
      execute: (state, operation) => {
        const execution = this.run(state, operation);
        return { answer: answerText(execution), isLegal: this.fits(execution, operation) };
      },
      answer: (state, operation) => {
        const { returned, refusal } = this.run(copyState(state), operation);
        return refusal === undefined ? `replies ${showExactly(encodePlain(returned))}` : `refuses (${refusal})`;
      },
      describe,
    };
  }

  /** Runs the request as a search does, whatever result the operation has. */
  runOnCopy(state: State, operation: Operation): { readonly answer: string; readonly next: State } {
    const copy = copyState(state);
    const execution = this.run(copy, operation);
    return { answer: answerText(execution), next: this.stateAfter(execution, state, copy) };
  }

  /** Changes the state in place, as a direct call does. */
  run(state: State, operation: Operation): Execution {
    this.states.forget(state);
    let returned: unknown;
    try {
      returned = this.call(state, operation);
    } catch (thrown) {
      return { refusal: this.refusalOf(thrown, operation), thrown };
    }
    return { returned, reply: this.replyText(returned) };
  }

  private refusalOf(thrown: unknown, operation: Operation): string {
    if (isOwnError(thrown)) throw thrown;
    const refusal = this.refusalIn(thrown instanceof Error ? thrown.message : textOfThrown(thrown));
    if (refusal !== undefined) return refusal;
    const { message } = this.code.exception(thrown, `for ${describe({ ...operation, outcome: 'unknown' })}`);
    throw new UnlistedRefusal('unfit-check', message, 'If that is a refusal, list it in refusals.');
  }

  private refusalIn(message: string | undefined): string | undefined {
    return this.refusals.find((reason) => message?.startsWith(reason));
  }

  private replyText(returned: unknown): string {
    try {
      return canonical(comparable(returned));
    } catch (error) {
      const message = `the request ${this.name} of ${this.code.name} has a reply that no node can send`;
      throw this.code.mistake(`${message} (${textOfThrown(error)})`, 'Reply with plain data that has no cycle.');
    }
  }

  private fits({ reply, returned, refusal }: Execution, operation: Operation): boolean {
    const { outcome, output, error } = operation;
    if (outcome === 'unknown') return true;
    if (refusal !== undefined) return outcome === 'failed' && this.refusalIn(error) === refusal;
    if (outcome !== 'ok') return false;
    if (returned === undefined && repeatsItsArgument(operation)) return true;
    return returned === output || reply === canonical(comparable(output));
  }

  /** The searches move, repeat and omit reads and refusals, which is right only if those have no effect. */
  private stateAfter({ refusal, thrown }: Execution, before: State, copy: State): State {
    const { identity } = this.states.functions;
    const text = identity(copy);
    if (refusal === undefined && !this.isRead) return copy;
    if (text === identity(before)) return before;
    const request = `the request ${this.name} of ${this.code.name}`;
    if (refusal === undefined)
      throw this.code.mistake(`${request} changes the state, but is listed in reads`, 'Remove it from reads.');
    const hint =
      'A refusal has no effect. Refuse before the change, or reply with a value in both the model and the node.';
    throw this.code.mistake(`${request} changes the state, and then refuses (${refusal})`, hint, thrown);
  }
}

/** Returns a string that is equal for equal answers. */
export function answerText({ reply, refusal }: Execution): string {
  return refusal === undefined ? `replies ${reply}` : `refuses (${refusal})`;
}

/**
 * Returns the requests of a machine, by name.
 *
 * @throws TypeError if the definition is malformed
 */
export function requestsOf<State>(
  code: OwnCode,
  states: OwnStates<State>,
  machine: MachineDefinition<State>,
): ReadonlyMap<string, MachineRequest<State>> {
  const { requests, reads = [] } = machine;
  if (!isRecord(requests)) throw new TypeError(`${code.name} has neither requests nor operations`);
  const names = Object.keys(requests);
  const stray = reads.find((read) => !names.includes(read));
  if (stray !== undefined)
    throw new TypeError(`${code.name}: reads has ${showValue(stray)}, expected one of ${names.join(', ')}`);
  return new Map(names.map((name) => [name, new MachineRequest(code, states, machine, name)]));
}

/** A field that is null, undefined or absent means the same. */
function comparable(reply: unknown): Value {
  const withoutNulls = (value: unknown): unknown => {
    if (!isObject(value)) return value;
    const whole = mapParts(value, withoutNulls) as object;
    if (Array.isArray(whole) || !Object.values(whole).includes(null)) return whole;
    return Object.fromEntries(Object.entries(whole).filter(([, part]) => part !== null));
  };
  return withoutNulls(encodePlain(reply)) as Value;
}

/** In Jepsen's histories, an update without a result completes with its own argument. */
function repeatsItsArgument({ args, key, input, output }: Operation): boolean {
  if (args !== undefined) return false;
  // Without `byKey`, the key has moved into the input.
  const keyUsed = key ?? (isValueRecord(input) ? input['key'] : undefined);
  return sameValue(argumentsOf(args, keyUsed, output ?? null) as Value, argumentsOf(args, key, input) as Value);
}

function describe({ f, key, input, outcome, output, error }: Operation): string {
  const request = [f, key, input].filter((part) => (part ?? null) !== null).map(showValue);
  if (outcome === 'failed') return `${request.join(' ')} refused (${error})`;
  return outcome === 'ok' ? `${request.join(' ')} → ${showExactly(output)}` : request.join(' ');
}
