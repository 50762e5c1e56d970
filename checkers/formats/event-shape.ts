import type { HistoryEvent, ProcessId, Value } from '../../engine/history.js';
import { isList, nearestName } from '../values.js';

/** The event types and field names shared by all event-based formats. */
export const TYPES: readonly string[] = ['invoke', 'ok', 'fail', 'info'];
const FIELDS: readonly string[] = [
  'index',
  'time',
  'type',
  'process',
  'f',
  'key',
  'value',
  'error',
  'node',
  'args',
  'reply',
];

/** A placeholder for a missing process, replaced by `withProcesses` once all events have been read. */
export const NO_PROCESS = -1;

/** An event and the line it came from. */
export interface LocatedEvent {
  readonly event: HistoryEvent;
  /** The line number, starting at 1. */
  readonly line: number;
}

/** Parses an event type, accepting spellings such as `OK` and `:ok`. Returns undefined for an unknown type. */
export function typeNamed(name: string): HistoryEvent['type'] | undefined {
  if (TYPES.includes(name)) return name as HistoryEvent['type'];
  const plain = name.replace(/^:/, '').toLowerCase();
  return TYPES.includes(plain) ? (plain as HistoryEvent['type']) : undefined;
}

/** Returns an unknown field whose name looks like a misspelling of `name`. */
export function misspelling(name: string, fields: readonly string[]): string | undefined {
  const unknown = fields.filter((field) => !FIELDS.includes(field));
  return nearestName(name, unknown);
}

export function isNemesis(name: unknown): name is Extract<ProcessId, string> {
  return typeof name === 'string' && /^:?nemesis$/i.test(name);
}

const STEP_NAMES: readonly unknown[] = ['r', 'w', 'append', 'read', 'write'];

/**
 * True if the value looks like a transaction, such as `[["append", "x", 1], ["r", "y", null]]`. Elle does not require
 * `:f :txn` for such values.
 */
export function isTransaction(value: Value | undefined): boolean {
  return isList(value) && value.every((step) => isList(step) && step.length <= 3 && STEP_NAMES.includes(step[0]));
}
