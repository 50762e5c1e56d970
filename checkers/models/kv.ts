import type { Value } from '../../engine/history.js';
import type { Operation } from '../history/operation.js';
import { appendMonitor } from '../monitors/append-list.js';
import { appendedTextMonitor, type TextRole } from '../monitors/appended-text.js';
import { canonical, isList, showValue } from '../values.js';
import type { Gathered } from './gathered.js';
import { modelFrom, initially, type AnyModel, type ModelOptions, type Model, type OperationRule } from './model.js';
import { casRule, readNames, readRule, writeNames, writeRule } from './register.js';
import { TextFragments } from './text-fragments.js';
import { UPDATE } from '../history/signature.js';

/**
 * Appends to a string or a list. Any other state is treated as absent: appending 2 to a key that holds the number 1
 * gives [2]. The built-in stores behave the same way (`applyCommand`).
 */
function appended(state: Value, value: Value): Value {
  if (Array.isArray(state)) return [...(state as readonly Value[]), value];
  if (typeof value !== 'string') return [value];
  return typeof state === 'string' ? state + value : value;
}

const appendRule: OperationRule<Value> = {
  signature: UPDATE,
  step: (state, operation) => [appended(state, operation.input)],
  blind: true,
  adds: (operation) => operation.input,
  accesses: ({ input }) => [{ appends: input }],
  describe: (operation: Operation) =>
    `append${operation.key === undefined ? '' : ` ${showValue(operation.key)}`} ${showValue(operation.input)}`,
};

/**
 * Returns a predicate for pruning the search. If a key is only appended to and read, every state in a valid order is
 * either a prefix or an extension of the longest value that was read.
 */
function alongLongestRead(
  initial: Value,
  required: readonly Operation[],
  optional: readonly Operation[],
): ((state: Value) => boolean) | undefined {
  let longest: string | readonly Value[] = '';
  for (const operation of [...required, ...optional]) {
    const { output, outcome } = operation;
    if (operation.f === 'append') continue;
    if (writeNames.has(operation.f)) return startsEmpty(initial) ? alongReads(required, optional) : undefined;
    if (!readNames.has(operation.f)) return undefined;
    if (outcome !== 'ok' || !(typeof output === 'string' || isList(output))) continue;
    if (output.length > longest.length) longest = output;
  }
  const items = isList(longest) ? longest.map(canonical) : [];
  return (state) => {
    if (typeof state === 'string' && typeof longest === 'string') {
      return state.length <= longest.length ? longest.startsWith(state) : state.startsWith(longest);
    }
    if (!isList(state) || !isList(longest)) return true;
    return state.slice(0, items.length).every((item, i) => canonical(item) === items[i]);
  };
}

/**
 * Returns a predicate for pruning the search when a string is both overwritten and appended to. A state is kept if it
 * is a prefix of some read result. It is also kept if its last update may never have been read. That is possible if the
 * state ends with a string that was written or appended more often than the reads show.
 */
function alongReads(
  required: readonly Operation[],
  optional: readonly Operation[],
): ((state: Value) => boolean) | undefined {
  const texts: string[] = [];
  for (const { f, input } of [...required, ...optional]) {
    if (readNames.has(f)) continue;
    if (typeof input !== 'string' || !(f === 'append' || writeNames.has(f))) return undefined;
    texts.push(input);
  }
  const fragments = TextFragments.of(texts);
  if (fragments === undefined) return undefined;
  const unread = new Int32Array(fragments.size);
  for (const text of texts) unread[fragments.numberOf(text) as number]!++;
  const beginnings = new Set(['']);
  const reads = required.flatMap(({ f, output }) => (readNames.has(f) && typeof output === 'string' ? output : []));
  for (const text of reads.sort((a, b) => b.length - a.length)) {
    if (beginnings.has(text)) continue;
    const stopped = fragments.split(text, (number, end) => {
      const beginning = text.slice(0, end);
      if (!beginnings.has(beginning)) unread[number]!--;
      beginnings.add(beginning);
    });
    if (stopped === 'several fit') return undefined;
  }
  return (state) =>
    typeof state !== 'string' ||
    beginnings.has(state) ||
    fragments.isEnd(state, (number) => (unread[number] as number) > 0);
}

/** True if the initial value is empty, so that either strings or list items can be appended. */
const startsEmpty = (initial: unknown): boolean => initial === null || initial === '';

/**
 * Classifies the operation for the appended-text monitor. Returns undefined unless it writes, appends or reads a
 * string.
 */
function textRole(model: AnyModel, operation: Operation): TextRole | undefined {
  const { f, input, key } = operation;
  const initial: unknown = model.init(key);
  if (!startsEmpty(initial)) return undefined;
  if (readNames.has(f)) {
    const seen = model.rule(f)?.reads?.(operation);
    return seen === initial ? { read: '' } : typeof seen === 'string' && seen !== '' ? { read: seen } : undefined;
  }
  if (typeof input !== 'string') return undefined;
  return f === 'append' ? { append: input } : writeNames.has(f) ? { write: input } : undefined;
}

/**
 * Classifies the operation as a list append or a list read. Returns undefined for any other operation, including the
 * append of a string, which builds a string rather than a list.
 */
function gathers(model: AnyModel, operation: Operation): Gathered | undefined {
  const initial: unknown = model.init(operation.key);
  if (!startsEmpty(initial)) return undefined;
  if (operation.f === 'append') return typeof operation.input === 'string' ? undefined : { adds: operation.input };
  if (!readNames.has(operation.f)) return undefined;
  const seen = model.rule(operation.f)?.reads?.(operation);
  if (seen === initial) return { shows: [], ordered: true };
  return isList(seen) && seen.length > 0 ? { shows: seen, ordered: true } : undefined;
}

/** @param absent the result of reading a key that was never written. */
function keyValue(modelName: string, summary: string, absent: Value, known: ModelOptions): Model<Value> {
  const initial = initially(known, absent);
  const model: Model<Value> = modelFrom<Value>({
    name: modelName,
    summary,
    init: initial,
    initial,
    given: (more) => keyValue(modelName, summary, absent, { ...known, ...more }),
    operations: {
      read: readRule(absent, known),
      write: writeRule(absent),
      cas: casRule(absent),
      append: appendRule,
    },
    foresee: (required, optional) => alongLongestRead(initial((required[0] ?? optional[0])?.key), required, optional),
    monitors: [appendedTextMonitor(textRole), appendMonitor],
    gathers: (operation) => gathers(model, operation),
  });
  return model;
}

/**
 * A key-value store with `read`, `write`, `cas` and `append`. An absent key reads as null. Each key is an independent
 * object.
 */
export const kv = keyValue(
  'kv',
  'a key-value store with read, write, cas and append; an absent key reads as null',
  null,
  {},
);

/** Like `kv`, but an absent key reads as the empty string, so writing `''` is indistinguishable from never writing. */
export const kvText = keyValue(
  'kv-text',
  'like kv, but an absent key reads as the empty string, as in Porcupine logs',
  '',
  {},
);
