import { isObject, isRecord, type UnknownRecord } from '../../base/objects.js';
import type { History, HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import type { Plain } from '../../engine/protocol/shape.js';
import { isValueRecord, sameValue } from '../values.js';
import { isGroupKey, keyWithinGroup, withGroupKey } from './group-key.js';
import { asValue, mapParts } from './plain-values.js';
import type { RequestSignature, Signature } from './signature.js';
import { ViewDoubts, type Doubt } from './view-doubts.js';

/** Arguments that the engine defines. They are no input of a built-in check. */
const ENGINE_ARGUMENTS: readonly string[] = ['key', 'consistency'];

/** Above the number of every process in a run. */
const FIRST_ADDED_PROCESS = 1_000_000_000;

/** A history as one check reads it. */
export interface ViewedHistory {
  readonly history: History;
  /** The conversions that rest on a guess. */
  readonly doubts: readonly Doubt[];
}

/** Converts a whole history. See `HistoryView`. */
export function viewOf(history: History, signature: Signature, ignoredArguments?: readonly string[]): ViewedHistory {
  const view = new HistoryView(signature, ignoredArguments);
  const events = history.map((event) => view.see(event));
  return { history: events, doubts: view.doubts.list() };
}

/**
 * Converts the requests and replies of a run into the inputs and outputs that a check declares in its signature. For
 * example, `contains { element: 2 }` with the reply `false` gets the input 2 and the output `false`.
 *
 * An event without `args` or `reply`, such as one from Jepsen, already has that form, and so does a converted event.
 */
export class HistoryView {
  readonly doubts: ViewDoubts;
  /** The converted invocation of each process. */
  private readonly open = new Map<ProcessId, HistoryEvent>();
  /**
   * The names of sole arguments, such as `element`. One store keeps `{ element: 2 }` as it is, and another keeps 2, so
   * such a record is replaced by its field wherever it occurs.
   */
  private readonly wrappers = new Set<string>();
  /** A process ends with an unknown outcome, so its client continues as another one. */
  private readonly successors = new Map<ProcessId, number>();
  private nextProcess = FIRST_ADDED_PROCESS;

  /** @param ignoredArguments the arguments that are known not to matter */
  constructor(
    private readonly signature: Signature,
    ignoredArguments: readonly string[] = [],
  ) {
    this.doubts = new ViewDoubts(signature, ignoredArguments);
  }

  /** Converts the next event of a history. */
  see(event: HistoryEvent): HistoryEvent {
    if (event.process === 'nemesis') return event;
    const read = this.convert(event, this.open.get(event.process));
    const converted = this.signature.separatesGroups === true ? withGroupKey(read) : read;
    if (event.type === 'invoke') this.open.set(event.process, converted);
    const process = this.successors.get(event.process);
    if (converted.type === 'info' && event.type !== 'info') this.successors.set(event.process, this.nextProcess++);
    return process === undefined ? converted : { ...converted, process };
  }

  /** Converts an event that is not part of one sequence. A completion needs its converted invocation. */
  convert(event: HistoryEvent, invocation: Pick<HistoryEvent, 'value' | 'args'> | undefined): HistoryEvent {
    const request = this.signature.of(event.f);
    if (request === undefined) this.doubts.noteUnknown(event);
    else if (request.takes === 'all') return withoutKey(event);
    else if (event.args !== undefined && event.type === 'invoke') return withValue(event, this.inputOf(event, request));
    else if (event.reply !== undefined && invocation !== undefined) return this.completion(event, request, invocation);
    return event;
  }

  private inputOf(event: HistoryEvent, request: RequestSignature): Value {
    const { args } = event;
    const { takes } = request;
    if (takes === 'others') return othersOf(args);
    if (!hasFields(args)) return takes === 'nothing' ? null : this.plain(args);
    const names = Object.keys(args).filter((name) => !ENGINE_ARGUMENTS.includes(name));
    const used = usedArguments(names, takes);
    for (const name of names) if (!used.includes(name)) this.doubts.noteIgnored(event, name, args[name], request);
    const [first] = used;
    if (first === undefined) return null;
    if (used === takes) return used.map((name) => this.operand(event, args[name]));
    if (first === 'value') return this.plain(args[first]);
    if (used.length === 1 && takes !== 'record' && typeof takes === 'string') {
      this.wrappers.add(first);
      this.doubts.noteRenamed(event, first, args[first], request);
      return this.plain(args[first]);
    }
    if (takes === 'value' || takes === 'name') this.doubts.noteRecord(event, used);
    else if (used.length === 1 && isRecord(args[first])) this.doubts.noteWrapped(event, first);
    return this.plain(Object.fromEntries(used.map((name) => [name, args[name]])));
  }

  /** After `write { item: 2 }`, `$seen` is that record, which a store of bare values would not match. */
  private operand(event: HistoryEvent, value: unknown): Value {
    const wrapper = isRecord(value) ? Object.keys(value).find((name) => this.wrappers.has(name)) : undefined;
    if (wrapper !== undefined) this.doubts.noteWrapped(event, wrapper);
    return this.plain(value);
  }

  private completion(
    event: HistoryEvent,
    { takes, replies }: RequestSignature,
    invocation: Pick<HistoryEvent, 'value' | 'args'>,
  ): HistoryEvent {
    const { reply } = event;
    if (takes === 'others') return withResult(event, reply as Value);
    if (replies === 'result' || replies === 'echo') {
      this.doubts.noteResult(event);
      const repeatsArguments = replies === 'echo' && sameValue(reply, invocation.args);
      return withResult(event, repeatsArguments ? invocation.value : this.plain(reply));
    }
    if (replies === 'nothing') return withValue(event, invocation.value);
    this.doubts.noteSuccess(event);
    if (reply !== false || event.type === 'fail') return withValue(event, invocation.value);
    const { reply: _, ...rest } = event;
    return { ...rest, type: replies === 'unclear' ? 'info' : 'fail', value: invocation.value, error: 'replied false' };
  }

  private plain(value: unknown): Value {
    return this.wrappers.size === 0 ? asValue(value) : (this.unwrapped(asValue(value)) as Value);
  }

  private unwrapped(value: unknown): unknown {
    if (!isObject(value)) return value;
    const [name, ...others] = Array.isArray(value) ? [] : Object.keys(value);
    const isWrapped = name !== undefined && others.length === 0 && this.wrappers.has(name);
    return isWrapped ? this.unwrapped((value as UnknownRecord)[name]) : mapParts(value, (part) => this.unwrapped(part));
  }
}

function usedArguments(names: readonly string[], takes: RequestSignature['takes']): readonly string[] {
  if (takes === 'nothing') return [];
  if (typeof takes !== 'string' && takes.every((name) => names.includes(name))) return takes;
  return names.includes('value') ? ['value'] : names;
}

function hasFields(args: unknown): args is UnknownRecord {
  return isRecord(args) && !(args instanceof Map) && !(args instanceof Set) && !ArrayBuffer.isView(args);
}

function othersOf(args: Plain): Value {
  if (!hasFields(args)) return (args ?? null) as Value;
  const { key: _, ...others } = args as UnknownRecord;
  const names = Object.keys(others);
  if (names.length === 0) return null;
  return (names.length === 1 && names[0] === 'value' ? (others['value'] ?? null) : others) as Value;
}

/** Returns the arguments of an operation. A history from another tool has only its key and its value. */
export function argumentsOf(args: Plain, key: Value | undefined, value: Value): Plain {
  if (args !== undefined) return args;
  if (Array.isArray(value) && key === undefined) return value as Plain;
  const others = value === null ? {} : isValueRecord(value) ? value : { value };
  return { ...(key !== undefined && { key }), ...others };
}

function withoutKey(event: HistoryEvent): HistoryEvent {
  const { key, ...others } = event;
  // An event that has been converted before keeps its group.
  const rest = isGroupKey(key) ? { ...others, key: { '#group': key['#group'] } } : others;
  if (event.type !== 'invoke') return event.reply === undefined ? rest : withResult(rest, event.reply as Value);
  const args = argumentsOf(event.args, keyWithinGroup(key), event.value);
  const isEmpty = hasFields(args) && Object.keys(args).length === 0;
  return { ...rest, value: isEmpty ? null : (args as Value), ...(event.args !== undefined && { args }) };
}

function withValue(event: HistoryEvent, value: Value): HistoryEvent {
  return value === event.value ? event : { ...event, value };
}

/** A reply of `false` is a result too, although Jepsen's form may record it as a failure. */
function withResult(event: HistoryEvent, value: Value): HistoryEvent {
  if (event.type === 'ok') return withValue(event, value);
  const { error: _, ...rest } = event;
  return { ...rest, type: 'ok', value };
}
