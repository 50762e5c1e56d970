import type { History, Value } from '../../engine/history.js';
import { operationsOf, type Operation } from '../history/operation.js';
import { append, getOrInsert } from '../../base/maps.js';
import { partitionPoint } from '../partition-point.js';
import { canonical, isList, isValueRecord, sameValue, showValue } from '../values.js';
import { badOperation } from './workload.js';

/** A read or a write of one key. A write of null deletes the key. */
type Step = readonly [f: 'r' | 'w', key: Value, value: Value];

/** The change of one key at one revision. */
export interface Change {
  readonly revision: number;
  readonly key: Value;
  readonly value: Value;
  /** The update that made the change, or the watch that delivered it. */
  readonly witness: Operation;
}

/** A successful operation other than a watch. */
export interface Access {
  readonly operation: Operation;
  /** The revision that the operation created or, if it changed nothing, the one that it read. */
  readonly revision: number;
  readonly steps: readonly Step[];
  readonly isUpdate: boolean;
}

/** A successful watch, which claims to list all changes in a range of revisions. */
export interface Delivery {
  readonly operation: Operation;
  readonly from: number;
  /** The end of the range, inclusive. It is 0 if the watch has reported neither an event nor progress. */
  readonly revision: number;
  readonly events: readonly Change[];
}

/** A range of revisions, including both ends. */
type Span = readonly [first: number, last: number];

const ACCESS_SHAPE = '{revision, steps}, with steps such as ["r", key, value] and ["w", key, value]';
const DELIVERY_SHAPE = '{from, events: [{revision, key, value}, …]}, optionally with the revision `through`';

/** The results in a history of the `watch` workload, and the log of changes that they reveal. */
export class WatchHistory {
  readonly operations: readonly Operation[];
  /** The successful operations, in the order in which they returned. */
  readonly results: readonly (Access | Delivery)[];
  /** For each revision, the first update that was acknowledged with it. */
  readonly authors = new Map<number, Operation>();
  private readonly changeAt = new Map<string, Change>();
  private readonly changes: readonly Change[];
  private readonly changesByKey: ReadonlyMap<string, readonly Change[]>;
  /** The revisions whose changes are all known, in ascending order. */
  private readonly completeRevisions: readonly number[];
  private readonly deliveries: readonly Delivery[];
  /** For each key, the revisions that are complete or that a watch of the key has covered. */
  private readonly coveredSpans = new Map<string, readonly Span[]>();
  private readonly unknownWriters = new Map<string, Operation[]>();

  /** @throws HistoryError if a result does not have the shape that the workload requires. */
  constructor(history: History) {
    this.operations = operationsOf(history);
    this.results = this.operations
      .filter(({ outcome }) => outcome === 'ok')
      .sort((a, b) => a.return - b.return)
      .map((operation) => (operation.f === 'watch' ? deliveryOf(operation) : accessOf(operation)));
    for (const operation of this.operations.filter(({ outcome }) => outcome === 'unknown'))
      for (const [, key, value] of requestedWrites(operation))
        append(this.unknownWriters, canonical([key, value]), operation);

    for (const result of this.results) if ('steps' in result) this.addUpdate(result);
    const complete = new Set(this.authors.keys());
    this.deliveries = this.results.filter((result) => 'events' in result);
    for (const event of this.deliveries.flatMap(({ events }) => events)) {
      if (!this.authors.has(event.revision)) getOrInsert(this.changeAt, identityOf(event), () => event);
      if (event.witness.key === undefined) complete.add(event.revision);
    }
    this.completeRevisions = [...complete].sort((a, b) => a - b);
    this.changes = [...this.changeAt.values()].sort((a, b) => a.revision - b.revision);
    this.changesByKey = Map.groupBy(this.changes, ({ key }) => canonical(key));
  }

  /** Returns the known changes of a key, or of all keys, in the order of their revisions. */
  changesOf(key: Value | undefined): readonly Change[] {
    return key === undefined ? this.changes : (this.changesByKey.get(canonical(key)) ?? []);
  }

  /** Returns the log's change of the same key at the same revision. */
  counterpartOf(event: Change): Change | undefined {
    return this.changeAt.get(identityOf(event));
  }

  /** True if the changes of every revision in the range (`after`, `through`] are known. */
  isComplete(after: number, through: number): boolean {
    const countUpTo = (last: number): number => partitionPoint(this.completeRevisions, (revision) => revision <= last);
    return countUpTo(through) - countUpTo(after) === through - after;
  }

  /** True if every revision in the range (`after`, `through`] is complete, or was covered by a watch of the key. */
  isCovered(key: Value, after: number, through: number): boolean {
    const spans = getOrInsert(this.coveredSpans, canonical(key), () =>
      merged([
        ...this.completeRevisions.map((revision): Span => [revision, revision]),
        ...this.deliveries
          .filter(({ operation }) => operation.key === undefined || sameValue(operation.key, key))
          .filter(({ from, revision }) => from <= revision)
          .map(({ from, revision }): Span => [from, revision]),
      ]),
    );
    const span = spans[partitionPoint(spans, ([, last]) => last < through)];
    return span !== undefined && span[0] <= after + 1;
  }

  /** Counts the operations with an unknown outcome that may have written this value before `observer` returned. */
  countUnknownWriters(key: Value, value: Value, observer: Operation): number {
    const writers = this.unknownWriters.get(canonical([key, value])) ?? [];
    return partitionPoint(writers, ({ call }) => call < observer.return);
  }

  private addUpdate({ operation, revision, steps, isUpdate }: Access): void {
    if (!isUpdate || this.authors.has(revision)) return;
    this.authors.set(revision, operation);
    for (const [, key, value] of steps.filter(isWrite)) {
      const change = { revision, key, value, witness: operation };
      this.changeAt.set(identityOf(change), change);
    }
  }
}

/** Returns a string that is equal for two changes of the same key at the same revision. */
export function identityOf({ revision, key }: Change): string {
  return canonical([revision, key]);
}

/** Sorts spans, and joins those that overlap or touch. */
function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const [first, last] of spans.toSorted(([a], [b]) => a - b)) {
    const previous = result.at(-1);
    if (previous === undefined || first > previous[1] + 1) result.push([first, last]);
    else result[result.length - 1] = [previous[0], Math.max(previous[1], last)];
  }
  return result;
}

function accessOf(operation: Operation): Access {
  const { revision, steps = [] } = isValueRecord(operation.output) ? operation.output : {};
  if (!isRevision(revision) || !isList(steps) || !steps.every(isStep))
    throw badOperation(operation, `${operation.f} returned ${showValue(operation.output)}`, ACCESS_SHAPE);
  const writes = steps.filter(isWrite);
  // If such an operation timed out, nothing in the history could explain its change.
  const requested = new Set(requestedWrites(operation).map((step) => canonical(step)));
  const unrequested = writes.find((step) => !requested.has(canonical(step)));
  if (unrequested !== undefined)
    throw badOperation(
      operation,
      `${operation.f} returned the step ${showValue(unrequested)}, which it did not request`,
      'arguments that are a list of steps, including every write',
    );
  return { operation, revision, steps, isUpdate: writes.length > 0 };
}

function deliveryOf(operation: Operation): Delivery {
  const malformed = (): Error =>
    badOperation(operation, `watch returned ${showValue(operation.output)}`, DELIVERY_SHAPE);
  const { from, through = 0, events: listed } = isValueRecord(operation.output) ? operation.output : {};
  if (!isRevision(from) || !isRevision(through) || !isList(listed)) throw malformed();
  const events = listed.map((event): Change => {
    const { revision, key, value } = isValueRecord(event) ? event : {};
    if (!isRevision(revision) || key === undefined || value === undefined) throw malformed();
    return { revision, key, value, witness: operation };
  });
  const revision = events.reduce((highest, event) => Math.max(highest, event.revision), through);
  return { operation, from, revision, events };
}

function requestedWrites({ input }: Operation): Step[] {
  return isList(input) ? input.filter(isStep).filter(isWrite) : [];
}

function isRevision(value: Value | undefined): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isStep(step: Value): step is Step {
  return isList(step) && step.length === 3 && (step[0] === 'r' || step[0] === 'w');
}

function isWrite([f]: Step): boolean {
  return f === 'w';
}
