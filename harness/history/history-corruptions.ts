import { operationsOf, pairingOf, type Operation } from '../../checkers/history/operation.js';
import { canonical, compareText, isList, isValueRecord, sameValue, showValue } from '../../checkers/values.js';
import type { History, Value } from '../../engine/index.js';

/*
 * Copies of a passing history that a broken system could have produced. Those for built-in checks contain no invented
 * value, because every such check rejects that, even for a store that keeps nothing.
 */

/** Each corruption costs one call of the checker. */
const TRIES_MAX = 8;
const KEYS_SHOWN = 3;
const CONSTANT_REPLIES_MIN = 5;
const READ_STEPS: readonly Value[] = ['r', 'read'];

/**
 * Removes updates, as if the system had returned values that nobody wrote. A check notices that only if some result
 * depends on an update. All updates of one kind go first: that is noticed even if each value is written twice, and the
 * checker fails at the first read. Single updates follow, for a history in which updates also read.
 */
export function* withoutUpdates(history: History, isUpdate: (operation: Operation) => boolean): Iterable<History> {
  const operations = operationsOf(history);
  const updates = operations.filter((one) => one.outcome !== 'failed' && isUpdate(one));
  const without = removalFrom(history, operations);
  // A check of transactions does not stop at the first anomaly, so it gets only the history up to the affected read.
  for (const [writer, reader] of readsFromOthers(operations)) yield without([writer]).slice(0, reader.return);
  for (const alike of Map.groupBy(updates, ({ f }) => f).values()) yield without(alike);
  const acknowledged = updates.filter(({ outcome }) => outcome === 'ok');
  for (const update of acknowledged.slice(0, TRIES_MAX)) yield without([update]);
}

/** Copies of a history that lack updates of one request. */
export interface UpdateRemoval {
  readonly request: string;
  /** True if the first acknowledged update of each key stays. */
  readonly isOfRepeats: boolean;
  readonly copies: Iterable<History>;
}

/**
 * Removes the updates of each request separately, because a check that notices lost writes may be blind to the rest.
 * For example, no result depends on a `remove` that never names a member of the set, or on a `cas` that never matches.
 * If every write has the value 1, only the first one matters.
 *
 * @param mayUpdate true for a request that changes the state if it succeeds
 */
export function* withoutEachRequest(
  history: History,
  mayUpdate: (request: string) => boolean,
  isUpdate: (operation: Operation) => boolean,
): Iterable<UpdateRemoval> {
  const operations = operationsOf(history);
  const without = removalFrom(history, operations);
  function* copies(updates: readonly Operation[]): Iterable<History> {
    if (updates.length > 0) yield without(updates);
    // A queue's history is valid without all of its dequeues, but not without only the first one.
    if (updates.length > 1) yield without([updates.find(({ outcome }) => outcome === 'ok') ?? updates[0]!]);
  }
  for (const [request, alike] of Map.groupBy(operations, ({ f }) => f)) {
    if (!mayUpdate(request)) continue;
    const updates = alike.filter((one) => one.outcome !== 'failed' && isUpdate(one));
    const repeats = [...Map.groupBy(updates, ({ key }) => canonical(key)).values()].flatMap((ofKey) => {
      const first = ofKey.find(({ outcome }) => outcome === 'ok');
      return first === undefined ? [] : ofKey.filter(({ call }) => call > first.return);
    });
    if (repeats.length > 0) yield { request, isOfRepeats: true, copies: copies(repeats) };
    yield { request, isOfRepeats: false, copies: copies(updates) };
  }
}

/** Returns a function that copies a history without some of its operations. */
function removalFrom(history: History, operations: readonly Operation[]): (removed: readonly Operation[]) => History {
  const { ends } = pairingOf(history);
  return (removed) => {
    const lost = new Set(removed);
    const positions = new Set(operations.flatMap((one, i) => (lost.has(one) ? [one.call, ends[i]!] : [])));
    return history.filter((_, position) => !positions.has(position));
  };
}

/** Gives an operation the reply that an equal request got earlier: a repeated id, or a stale read. */
export function* withRepeatedReply(history: History): Iterable<History> {
  for (const [earlier, later] of changedReplies(history)) yield withReply(history, later, earlier.output!);
}

/** Gives an operation the reply of the same request with other arguments, as if an id had been issued twice. */
export function* withBorrowedReply(history: History): Iterable<History> {
  for (const [earlier, later] of changedReplies(history, ({ f }) => f))
    yield withReply(history, later, earlier.output!);
}

/** Exchanges the replies of two operations of one request, as if they had taken effect in the opposite order. */
export function* withSwappedReplies(history: History): Iterable<History> {
  const answered = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  for (const [first, ...others] of Map.groupBy(answered, ({ f }) => f).values()) {
    const last = others.findLast(({ output }) => !sameValue(output, first!.output));
    if (last !== undefined) yield withReply(withReply(history, first!, last.output!), last, first!.output!);
  }
}

/**
 * Alters the last replies to each request, with various arguments. This serves a user's check, which may accept every
 * other corruption by design, and may concern only some arguments.
 */
export function* withInventedReply(history: History): Iterable<History> {
  const answered = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  for (const alike of Map.groupBy(answered, ({ f }) => f).values()) {
    const byInput = Map.groupBy(alike.toReversed(), ({ input }) => canonical(input));
    for (const last of [...byInput.values()].slice(0, TRIES_MAX).map(([one]) => one!))
      for (const reply of [withOneUnitMore(last.output!), -1, last.output === null ? 'invented' : null])
        yield withReply(history, last, reply);
  }
}

/**
 * Gives a read a written value that it must not see. This serves a script in which no read follows a write of its key,
 * because it tests something else. For example, two reads in a row may overlap a write, and the first must not be the
 * only one to see it. Or a read of x times out, and a read of y must not get the late reply.
 *
 * @param writtenBy returns the value that an operation stores, if it overwrites a register
 */
export function* withMisplacedValue(
  history: History,
  writtenBy: (operation: Operation) => Value | undefined,
): Iterable<History> {
  const operations = operationsOf(history);
  const writes = operations.filter((one) => one.outcome === 'ok' && writtenBy(one) !== undefined);
  const readsOfKey = Map.groupBy(
    operations.filter((one) => one.input === null),
    ({ key }) => canonical(key),
  );
  const readsOf = ({ key }: Operation): readonly Operation[] => readsOfKey.get(canonical(key)) ?? [];
  const isAnswered = ({ outcome }: Operation): boolean => outcome === 'ok';
  if (writes.some((write) => readsOf(write).some((read) => isAnswered(read) && read.call > write.return))) return;
  for (const write of writes.slice(0, TRIES_MAX)) {
    const late = readsOf(write).filter((read) => read.return > write.call);
    const unanswered = late.find(({ outcome }) => outcome === 'unknown');
    const others =
      unanswered === undefined ? [] : [...readsOfKey.values()].flat().filter(({ call }) => call > unanswered.call);
    const victims = [...late, ...others].filter(isAnswered);
    for (const read of victims.slice(0, TRIES_MAX)) yield withReply(history, read, writtenBy(write)!);
  }
}

/** Gives a read one balance of an earlier read, as if it had seen half of a transfer. */
export function* withTornRead(history: History): Iterable<History> {
  const operations = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const reads = operations.filter(({ f }) => f === 'read');
  for (const [earlier, later] of changedReplies(history))
    yield withReply(history, later, tornValue(later.output!, earlier.output!));
  const [first, last] = [reads[0], reads.at(-1)];
  if (first === undefined || last === undefined) return;
  // If no transfer lies between two reads, equal reads do not show that transfers are dropped.
  const isBetweenReads = (one: Operation): boolean => one.call > first.return && one.return < last.call;
  if (!operations.some((one) => one.f !== 'read' && isBetweenReads(one)))
    yield withReply(history, last, withOneUnitMore(last.output!));
}

/** Lets the last answered operation time out. */
export function* withLostReply(history: History): Iterable<History> {
  const position = history.findLastIndex(({ type }) => type === 'ok');
  if (position < 0) return;
  const { reply: _, ...event } = history[position]!;
  yield history.with(position, { ...event, type: 'info', error: 'timeout' });
}

/** Lets a watch drop its first event, and then repeat it. A drop shows only if a later event follows. */
export function* withBrokenWatch(history: History): Iterable<History> {
  const deliveries = operationsOf(history).flatMap((operation) => {
    const { f, output } = operation;
    if (f !== 'watch' || !isValueRecord(output) || !isList(output['events'])) return [];
    const [first, ...later] = output['events'];
    return first === undefined ? [] : [{ operation, output, first, later }];
  });
  for (const { operation, output, first, later } of deliveries.slice(0, TRIES_MAX)) {
    yield withReply(history, operation, { ...output, events: later });
    yield withReply(history, operation, { ...output, events: [first, first, ...later] });
  }
}

/** Returns pairs of equal requests that got different replies. */
function changedReplies(
  history: History,
  requestOf = ({ f, key, input }: Operation): string => canonical([f, key ?? null, input]),
): (readonly [earlier: Operation, later: Operation])[] {
  const answered = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const groups = Map.groupBy(answered, requestOf);
  return [...groups.values()]
    .flatMap(([first, ...others]) => {
      const later = others.find(({ output }) => !sameValue(output, first!.output));
      return later === undefined ? [] : [[first!, later] as const];
    })
    .slice(0, TRIES_MAX);
}

function withReply(history: History, operation: Operation, value: Value): History {
  // With its `reply`, the event would be converted back.
  const { reply: _, ...event } = history[operation.return]!;
  return history.with(operation.return, { ...event, value });
}

/** Returns a copy of `value` in which the first number that differs from `earlier` has its earlier value. */
export function tornValue(value: Value, earlier: Value): Value {
  let isTorn = false;
  return mapNumbers(value, earlier, (number, other) => {
    if (isTorn || typeof other !== 'number' || other === number) return number;
    isTorn = true;
    return other;
  });
}

/** Returns a copy of `value` in which the last number is larger by 1. In a list of pairs, the first may be a name. */
export function withOneUnitMore(value: Value): Value {
  let [count, position] = [0, 0];
  mapNumbers(value, null, () => count++);
  return mapNumbers(value, null, (number) => (++position === count ? number + 1 : number));
}

/** Replaces each number in `value`. `change` also gets whatever `other` has at the same path. */
function mapNumbers(value: Value, other: unknown, change: (number: number, other: unknown) => number): Value {
  if (typeof value === 'number') return change(value, other);
  const at = (key: string | number): unknown => (other as Record<string, unknown> | null | undefined)?.[key];
  if (isList(value)) return value.map((item, i) => mapNumbers(item, at(i), change));
  if (!isValueRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapNumbers(item, at(key), change)]));
}

type Step = readonly [f: Value, key: Value, value: Value];

/** Returns the steps of a transaction, such as `["w", "x", 1]`. Any other operation has none. */
function stepsOf({ input, output = input }: Pick<Operation, 'input' | 'output'>): readonly Step[] {
  const isStep = (item: Value): boolean => isList(item) && item.length === 3 && typeof item[0] === 'string';
  return isList(output) && output.every(isStep) ? (output as readonly Step[]) : [];
}

/** True if the operation is a transaction that writes. */
export function hasWriteStep(operation: Operation): boolean {
  return stepsOf(operation).some(([f]) => !READ_STEPS.includes(f));
}

/** Returns the keys that a transaction reads, and those that it writes. */
export function accessedKeys(steps: Value): Record<'read' | 'written', Set<string>> {
  const keys = { read: new Set<string>(), written: new Set<string>() };
  for (const [f, key] of stepsOf({ input: steps, output: undefined }))
    keys[READ_STEPS.includes(f) ? 'read' : 'written'].add(canonical(key));
  return keys;
}

/** Returns the first few transactions that wrote a value that another one read, each with that reader. */
function readsFromOthers(operations: readonly Operation[]): Map<Operation, Operation> {
  const writers = new Map<string, Operation>();
  const readers = new Map<Operation, Operation>();
  for (const operation of operations) {
    if (readers.size >= TRIES_MAX) break;
    for (const [f, key, value] of operation.outcome === 'failed' ? [] : stepsOf(operation)) {
      if (!READ_STEPS.includes(f)) {
        writers.set(canonical([key, value]), operation);
        continue;
      }
      // A read of a list shows every append.
      for (const seen of isList(value) ? [value, ...value] : [value]) {
        const writer = writers.get(canonical([key, seen]));
        const isReadFromOther = writer !== undefined && writer !== operation && operation.outcome === 'ok';
        if (isReadFromOther && !readers.has(writer)) readers.set(writer, operation);
      }
    }
  }
  return readers;
}

/** Returns the likely reason why no result in a history depends on an update. */
export function whyUpdatesUnseen(history: History, isUpdate: (operation: Operation) => boolean): string {
  const accesses = operationsOf(history)
    .filter(({ outcome }) => outcome === 'ok')
    .flatMap((operation) => {
      const steps = stepsOf(operation);
      if (steps.length === 0) return [{ operation, key: operation.key, isWrite: isUpdate(operation) }];
      return steps.map(([f, key]) => ({ operation, key: key as Value | undefined, isWrite: !READ_STEPS.includes(f) }));
    });
  const writes = accesses.filter(({ isWrite }) => isWrite);
  const reads = accesses.filter(({ isWrite }) => !isWrite);
  if (writes.length === 0) return 'no update was acknowledged';
  if (reads.length === 0) return 'no read succeeded';
  const writesOfKey = Map.groupBy(writes, ({ key }) => canonical(key));
  const ofWrittenKeys = reads.filter(({ key }) => writesOfKey.has(canonical(key)));
  if (ofWrittenKeys.length === 0) return `writes ${keysText(writes)}, but reads ${keysText(reads)}`;
  const followsWrite = ({ operation, key }: (typeof reads)[number]): boolean =>
    writesOfKey.get(canonical(key))![0]!.operation.return < operation.call;
  return ofWrittenKeys.some(followsWrite)
    ? 'no read showed the effect of an update, which this check allows'
    : 'no read followed a write of its key';
}

/** Says that each request always got the same reply. Returns undefined if one did not, or if there are too few to tell. */
export function constantRepliesText(history: History): string | undefined {
  const answered = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const byRequest = [...Map.groupBy(answered, ({ f }) => f).values()];
  const isConstant = byRequest.every((alike) => alike.every(({ output }) => sameValue(output, alike[0]!.output)));
  if (!isConstant || answered.length < CONSTANT_REPLIES_MIN) return undefined;
  const replies = byRequest.map(([first]) => `${first!.f} → ${showValue(first!.output!)}`).sort(compareText);
  return `all replies were constant (${replies.join(', ')})`;
}

function keysText(accesses: readonly { readonly key: Value | undefined }[]): string {
  const keys = [...new Set(accesses.flatMap(({ key }) => (key === undefined ? [] : showValue(key))))].sort(compareText);
  if (keys.length === 0) return 'have no key';
  return `use ${keys.slice(0, KEYS_SHOWN).join(', ')}${keys.length > KEYS_SHOWN ? ', …' : ''}`;
}
