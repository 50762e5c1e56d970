import type { ClockConfig, Micros } from '../../../engine/index.js';
import { US_PER_MS, US_PER_SECOND } from '../../../engine/time.js';
import type { Repro } from './repro.js';

/** Fields that hold times, except inside request arguments and protocol options. */
// oxfmt-ignore
const TIMES: ReadonlySet<string> = new Set([
  'at', 'for', 'after', 'afterTime', 'every', 'rolling', 'grace', 'from', 'until', 'start', 'stop', 'timeout',
  'attemptTimeout', 'think', 'jump', 'retransmit', 'notice',
  'constant', 'mean', 'min', 'max', 'median', 'deviation', 'uniform', 'offset', 'offsetMax', 'syncLatency', 'latency',
]);
const NO_TIMES: ReadonlySet<string> = new Set(['args', 'options', 'nodeOptions', 'state', 'overrides', 'settings']);
/** Fields whose items are written one per line. */
const LINES: ReadonlySet<string> = new Set(['plan', 'faults', 'script', 'interventions', 'overrides', 'clients']);

/**
 * The fields that are written first, in this order. Most of them identify the repro; `at` is the time of a fault or
 * operation.
 */
// oxfmt-ignore
const FIRST: readonly string[] = [
  'format', 'version', 'scenario', 'file', 'base', 'seed', 'bug', 'settings', 'property', 'stuck', 'online',
  'explored', 'fuzzed', 'digest', 'runtimeVersion', 'recordedWith', 'origin', 'at',
];
const LAST: readonly string[] = ['others', 'overrides', 'for'];

/** Formats a repro as editable JSON, with units on times and one line per operation and fault. */
export function reproText(repro: Repro): string {
  return `${layout(readable(repro), '', true)}\n`;
}

/** Returns the content of a repro file, with fields in canonical order and units on times. */
export function readable(repro: Repro): object {
  return withUnits(repro, '') as object;
}

/** True if the items of this field are written one per line. */
export function isOpen(field: string): boolean {
  return LINES.has(field);
}

function withUnits(value: unknown, field: string): unknown {
  if (typeof value === 'number') return TIMES.has(field) ? timeText(value) : value;
  if (typeof value !== 'object' || value === null || NO_TIMES.has(field)) return value;
  if (Array.isArray(value)) return value.map((item) => withUnits(item, field));
  if (field === 'clocks' && areExact(value)) return true;
  const fields = Object.entries(value).filter(([name, part]) => part !== undefined && !isEmptyList(name, part));
  return Object.fromEntries(inOrder(fields).map(([name, part]) => [name, withUnits(part, name)]));
}

function isEmptyList(field: string, part: unknown): boolean {
  return (field === 'script' || field === 'faults') && (part as readonly unknown[]).length === 0;
}

function inOrder<T>(fields: readonly (readonly [string, T])[]): (readonly [string, T])[] {
  const place = (name: string): number =>
    FIRST.includes(name) ? FIRST.indexOf(name) - FIRST.length : LAST.indexOf(name) + 1;
  return fields.toSorted(([a], [b]) => place(a) - place(b));
}

function areExact({
  offsetMax,
  driftPpmMax,
  perNode,
  resetOnRestart,
}: ClockConfig & { readonly perNode?: unknown }): boolean {
  return offsetMax === 0 && driftPpmMax === 0 && perNode === undefined && resetOnRestart !== true;
}

/** Formats a time exactly. `formatDuration` cannot be used because it rounds. */
function timeText(us: Micros): string | number {
  if (us === 0) return 0;
  if (Math.abs(us) >= US_PER_SECOND) return `${us / US_PER_SECOND} s`;
  return Math.abs(us) >= US_PER_MS ? `${us / US_PER_MS} ms` : `${us} us`;
}

function layout(value: unknown, indent: string, isOpened: boolean): string {
  if (!isOpened || typeof value !== 'object' || value === null) return oneLine(value, JSON.stringify);
  const inner = `${indent}  `;
  const items = Array.isArray(value)
    ? value.map((item) => oneLine(item, JSON.stringify))
    : Object.entries(value).map(([name, part]) => `${JSON.stringify(name)}: ${layout(part, inner, isOpen(name))}`);
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{', '}'];
  return items.length === 0 ? `${open}${close}` : `${open}\n${inner}${items.join(`,\n${inner}`)}\n${indent}${close}`;
}

/**
 * Formats a value on one line.
 * @param formatScalar formats a string or a number
 */
export function oneLine(value: unknown, formatScalar: (scalar: unknown) => string): string {
  if (typeof value !== 'object' || value === null) return formatScalar(value);
  if (Array.isArray(value)) return `[${value.map((item) => oneLine(item, formatScalar)).join(', ')}]`;
  const fields = Object.entries(value).filter(([, part]) => part !== undefined);
  return fields.length === 0
    ? '{}'
    : `{ ${fields.map(([name, part]) => `${formatScalar(name)}: ${oneLine(part, formatScalar)}`).join(', ')} }`;
}
