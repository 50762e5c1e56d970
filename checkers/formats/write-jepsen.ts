import type { History, HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import { encodePlain } from '../history/plain-values.js';
import { CAS_SYNONYMS, readNames, writeNames } from '../models/register.js';
import { isList } from '../values.js';
import { writeEdn, writeExactEdn } from './edn-value.js';
import { writesKeysAsPairs } from './independent-keys.js';
import { NS_PER_US } from './jepsen.js';

/** Formats a name as a keyword, or as a string if it is not a valid keyword. */
function keyword(name: string): string {
  return /^[A-Za-z*!_?$%&=<>+-][\w.*+!?$%&=<>/#'-]*$/.test(name) ? `:${name}` : writeEdn(name);
}

/** Maps the long names of micro-operations to the short names, which are the only ones that Elle accepts. */
const STEPS: ReadonlyMap<string, string> = new Map([
  ['read', 'r'],
  ['write', 'w'],
]);

/**
 * Formats an event's value. Micro-operation names become keywords, as Elle expects: `[[:append "x" 1] [:r "x" nil]]`.
 */
function valueOf({ f, value }: HistoryEvent): string {
  if (f !== 'txn' || !isList(value)) return writeEdn(encodePlain(value));
  const steps = value.map(encodePlain).map((step) => {
    if (!isList(step) || typeof step[0] !== 'string') return writeEdn(step);
    return `[${[keyword(STEPS.get(step[0]) ?? step[0]), ...step.slice(1).map(writeEdn)].join(' ')}]`;
  });
  return `[${steps.join(' ')}]`;
}

/**
 * Formats one event for Jepsen, with its time in nanoseconds. The result is a plain map, because an EDN reader needs a
 * custom handler for `#jepsen.history.Op{…}`. With `independent`, the value is a `[key value]` pair; otherwise the key
 * goes in a `:key` field. If `name` differs from the event's own, that goes in `:original-f`.
 */
export function jepsenLine(event: HistoryEvent, independent = false, name = event.f): string {
  const fields = [
    `:index ${event.index}`,
    `:time ${BigInt(event.time) * BigInt(NS_PER_US)}`,
    ...commonFields(event, independent, name),
    ...(name === event.f ? [] : [`:original-f ${keyword(event.f)}`]),
    ...(event.error === undefined ? [] : [`:error ${writeEdn(event.error)}`]),
    ...(event.node === undefined ? [] : [`:node ${writeEdn(event.node)}`]),
    ...(event.nodeGroup === undefined ? [] : [`:node-group ${writeEdn(event.nodeGroup)}`]),
    ...(event.args === undefined ? [] : [`:args ${writeExactEdn(encodePlain(event.args))}`]),
    ...(event.reply === undefined ? [] : [`:reply ${writeExactEdn(encodePlain(event.reply))}`]),
    ...(event.run === undefined ? [] : [`:run ${writeEdn(event.run)}`]),
  ];
  return `{${fields.join(', ')}}`;
}

function commonFields(event: HistoryEvent, independent: boolean, name: string): string[] {
  const { type, process, key } = event;
  const pair = independent && key !== undefined && process !== 'nemesis';
  return [
    `:type :${type}`,
    `:process ${process === 'nemesis' ? ':nemesis' : process}`,
    `:f ${keyword(name)}`,
    ...(key === undefined || pair ? [] : [`:key ${writeEdn(key)}`]),
    `:value ${pair ? `[${writeEdn(key)} ${valueOf(event)}]` : valueOf(event)}`,
  ];
}

/**
 * Operations whose completion carries no result. Knossos reads the written value from the completion, so the
 * invocation's value must be copied to the completion.
 */
const UPDATES: ReadonlySet<string> = new Set(['write', 'cas', 'append', 'add', 'enqueue']);

/** Returns the name that Knossos's registers have for an operation, if it is one of theirs. */
function registerName(f: string): string | undefined {
  if (readNames.has(f)) return 'read';
  if (writeNames.has(f)) return 'write';
  return f === 'cas' || CAS_SYNONYMS.includes(f) ? 'cas' : undefined;
}

/**
 * Adapts a history for `knossos.history/complete`. That function replaces each invocation's value with the value of its
 * completion, and requires a `fail` event to repeat the invocation's value. A rejected compare-and-set is converted to
 * a `fail` event. Elle takes the writes of a transaction with an unknown outcome from its `info` event.
 */
function* asKnossosReads(history: History): Generator<HistoryEvent, void> {
  const open = new Map<ProcessId, HistoryEvent>();
  for (const event of history) {
    const asked = open.get(event.process);
    if (event.type === 'invoke') open.set(event.process, event);
    else open.delete(event.process);
    const isAnswer = asked?.f === event.f && event.process !== 'nemesis' && event.type !== 'invoke';
    yield isAnswer ? { ...event, ...answer(event, asked.value) } : event;
  }
}

function answer({ type, f, value, error }: HistoryEvent, asked: Value): Partial<HistoryEvent> {
  if (type === 'fail') return { value: asked };
  if (type === 'info') return f === 'txn' && value === null ? { value: asked } : {};
  const name = registerName(f) ?? f;
  if (!UPDATES.has(name)) return {};
  if (name === 'cas' && value === false) return { type: 'fail', value: asked, error: error ?? 'mismatch' };
  return value === null || value === true ? { value: asked } : {};
}

/** Yields a history as Jepsen maps, one per line. With `independent`, values are `[key value]` pairs. */
export function* jepsenLines(history: History, independent = writesKeysAsPairs(history)): Generator<string, void> {
  const isRegister = history.every(({ process, f }) => process === 'nemesis' || registerName(f) !== undefined);
  for (const event of asKnossosReads(history)) {
    const name = isRegister && event.process !== 'nemesis' ? registerName(event.f) : event.f;
    yield `${jepsenLine(event, independent, name)}\n`;
  }
}

/**
 * Serializes a history for Jepsen, as one map per line or as a single vector. Keys are written as `[key value]` pairs,
 * as in Jepsen's independent tests, if every operation has a key and `readHistory` would detect the pairs. Pass
 * `independent` to override this choice.
 */
export function writeJepsen(
  history: History,
  layout: 'lines' | 'vector' = 'lines',
  independent: boolean = writesKeysAsPairs(history),
): string {
  const lines = [...jepsenLines(history, independent)];
  return layout === 'lines' ? lines.join('') : `[${lines.join(' ').trimEnd()}]\n`;
}
