import { formatSeconds } from '../../base/format-time.js';
import type { Operation } from '../history/operation.js';
import { describe, type AnyModel } from '../models/model.js';
import { after } from '../models/steps.js';
import type { PartialOrder } from './search.js';
import { canonical, sameValue, showExactly, showValue } from '../values.js';

const STATES_SHOWN_MAX = 4;
const FAILED_TRIED_MAX = 5;

export interface Stuck {
  readonly model: AnyModel;
  /** The operation that cannot be linearized. */
  readonly failing: Operation;
  /** The minimized counterexample. */
  readonly part: readonly Operation[];
  /** All operations of this key. */
  readonly all: readonly Operation[];
  /** The failed operations of this key. */
  readonly aborted: readonly Operation[];
  /** Returns the result of `possibleStates`. */
  readonly states: () => readonly unknown[];
  /** The longest legal orders of `part`. */
  readonly longest: readonly PartialOrder[];
  readonly show: (state: unknown) => string;
  /** True if the operations up to the failing one are linearizable with the effect of this failed one. */
  readonly fitsWith: (failed: Operation) => boolean;
}

/** Explains why the operation cannot be linearized, using the simplest reason that applies. */
export function describeViolation(stuck: Stuck): string {
  const { model, failing } = stuck;
  const wanted = model.rule(failing.f)?.reads?.(failing);
  if (wanted === undefined) return noValidPosition(stuck) + effectOfFailure(stuck);
  return (
    neverWritten(stuck, wanted) ??
    missingAppend(stuck, wanted) ??
    overwritten(stuck, wanted) ??
    observedNewer(stuck, wanted) ??
    noValidPosition(stuck)
  );
}

function writersOf(model: AnyModel, operations: readonly Operation[], value: unknown): Operation[] {
  return operations.filter((operation) => {
    const rule = model.rule(operation.f);
    if (rule?.writes === undefined) return false;
    const written = rule.writes(operation);
    return written !== undefined && sameValue(written, value);
  });
}

/**
 * True if every update declares the value that it writes. If an update does not, as with an append, a read may return a
 * value that no single operation wrote.
 */
function plainWriters(model: AnyModel, operations: readonly Operation[]): boolean {
  return operations.every((operation) => {
    const rule = model.rule(operation.f);
    return rule?.writes !== undefined || rule?.pure === true;
  });
}

function neverWritten({ model, failing, all, aborted }: Stuck, wanted: unknown): string | undefined {
  if (sameValue(model.init(failing.key), wanted) || !plainWriters(model, all)) return undefined;
  const writers = writersOf(model, all, wanted);
  if (writers.some((writer) => writer.call < failing.return)) return undefined;
  const what = showExactly(wanted);
  const failed = writersOf(model, aborted, wanted).find((writer) => writer.call < failing.return);
  if (failed !== undefined) return `saw ${what}, which was only written by the failed ${describe(model, failed)}`;
  // With its result left out, a refused compare-and-set declares the value that it tried to write.
  const attempts = all.map((operation): Operation => ({ ...operation, outcome: 'ok', output: undefined }));
  const refused = writersOf(model, attempts, wanted).find((writer) => writer.call < failing.return);
  if (refused !== undefined) return `saw ${what}, which was only written by the refused ${describe(model, refused)}`;
  const later = writers[0];
  if (later === undefined) return `saw ${what}, which was never written`;
  return `returned before ${describe(model, later)} was invoked at ${moment(later.invokedAt, later.call, all)}`;
}

/**
 * Explains a violation in which a list or string was read without an item whose append had already been acknowledged.
 */
function missingAppend({ model, failing, part, all }: Stuck, seen: unknown): string | undefined {
  const items = typeof seen === 'string' ? seen : Array.isArray(seen) ? seen.map((item) => canonical(item)) : undefined;
  if (items === undefined && seen !== null) return undefined;
  const missing = part.filter((operation) => {
    if (operation.f !== 'append' || operation.return > failing.call) return false;
    const item = typeof items === 'string' ? (operation.input as string) : canonical(operation.input);
    return items === undefined || !items.includes(item);
  });
  const last = latest(missing);
  if (last === undefined) return undefined;
  return `returned without ${describe(model, last)}, acknowledged at ${moment(last.returnedAt, last.return, all)}`;
}

/** Explains a stale read: a different value was written and acknowledged before the read began. */
function overwritten({ model, failing, part, all }: Stuck, wanted: unknown): string | undefined {
  if (!plainWriters(model, part)) return undefined;
  const lastWritten = Math.max(-1, ...writersOf(model, part, wanted).map((writer) => writer.return));
  const between = part.filter((operation) => {
    const written = model.rule(operation.f)?.writes?.(operation);
    if (written === undefined || sameValue(written, wanted)) return false;
    return operation.call > lastWritten && operation.return < failing.call;
  });
  const last = latest(between);
  if (last === undefined) return undefined;
  return `returned after ${describe(model, last)} was acknowledged at ${moment(last.returnedAt, last.return, all)}`;
}

/** Explains a stale read: an earlier operation had already observed a different value. */
function observedNewer({ model, failing, part, all }: Stuck, wanted: unknown): string | undefined {
  if (!plainWriters(model, part)) return undefined;
  const seen = part.filter((operation) => {
    const reads = model.rule(operation.f)?.reads?.(operation);
    return reads !== undefined && !sameValue(reads, wanted) && operation.return < failing.call;
  });
  const last = latest(seen);
  if (last === undefined) return undefined;
  return `was invoked after ${describe(model, last)} returned at ${moment(last.returnedAt, last.return, all)}`;
}

function noValidPosition(stuck: Stuck): string {
  const { model, failing, show } = stuck;
  const states = stuck.states();
  const object = failing.key === undefined ? 'the state' : showValue(failing.key);
  if (states.length === 0) return `cannot be linearized in any order of the other operations${answerInRace(stuck)}`;
  const shown = states.map((state) => show(state));
  const answers = states.flatMap((state) => model.rule(failing.f)?.answer?.(state, failing) ?? []);
  const expected = answers.length === 0 ? '' : `the model ${alternatives(answers, 'answers')}, because `;
  const found = `${expected}${object} is ${alternatives(shown, 'states')} at every point where it could take effect`;
  if (failing.outcome !== 'failed') return `cannot be linearized: ${found}`;
  // The description of a refusal already has its verb.
  const verb = describe(model, failing).endsWith(' refused') ? '' : 'failed ';
  return `${verb}with ${showValue(failing.error ?? null)}, but ${found}`;
}

/** In a race, each of two operations fits as the first. Says how the model would answer the failing one as the second. */
function answerInRace({ model, failing, longest }: Stuck): string {
  const rule = model.rule(failing.f);
  if (rule?.answer === undefined) return '';
  const order = longest.find(({ state }) => after(model, state, failing).length === 0);
  const last = order?.operations.at(-1);
  if (order === undefined || last === undefined) return '';
  return `; after ${describe(model, last)}, the model ${rule.answer(order.state, failing)}`;
}

/** The evidence omits a failed operation, although its effect may be the whole bug. Built-in models have other rules. */
function effectOfFailure({ model, failing, aborted, fitsWith }: Stuck): string {
  if (model.definedBy === undefined) return '';
  const earlier = aborted.filter(({ id, call }) => id !== failing.id && call < failing.return);
  const failed = earlier.slice(-FAILED_TRIED_MAX).findLast(fitsWith);
  if (failed === undefined) return '';
  const request = describe(model, { ...failed, outcome: 'unknown' });
  return `; it would fit if ${request}, which failed with ${showValue(failed.error ?? null)}, had taken effect`;
}

/** Returns a list such as `1, 2 or 3`, without repetitions. */
function alternatives(items: readonly string[], plural: string): string {
  const distinct = [...new Set(items)];
  const first = distinct.slice(0, Math.min(distinct.length, STATES_SHOWN_MAX) - 1);
  const last =
    distinct.length > STATES_SHOWN_MAX ? `one of ${distinct.length - first.length} other ${plural}` : distinct.at(-1)!;
  return first.length === 0 ? last : `${first.join(', ')} or ${last}`;
}

function latest(operations: readonly Operation[]): Operation | undefined {
  return operations.reduce<Operation | undefined>(
    (best, operation) => (best === undefined || operation.return > best.return ? operation : best),
    undefined,
  );
}

/** Formats a time as `1.204 s`, or as the event's position if the history has no timestamps. */
function moment(us: number | undefined, at: number, all: readonly Operation[]): string {
  const timed = us !== undefined && all.some((operation) => operation.invokedAt !== operation.call);
  return timed ? formatSeconds(us) : `event ${at}`;
}
