import { append, getOrInsert } from '../../../../base/maps.js';
import { partitionPoint } from '../../../../checkers/partition-point.js';
import { applyChanges, type Micros, type Plain, type TraceEvent, type TraceLog } from '../../../../engine/index.js';
import { changesBetween, valueAt } from '../../../../engine/trace/changes.js';
import { median } from '../../../../harness/statistics.js';
import { TracedCalls } from '../calls.js';
import { shiftInWords } from '../changes-in-words.js';
import { LATE_FACTOR } from '../narrator.js';
import { silentTimers } from '../silent-timers.js';
import type { NodeState, RecordedStep } from './recorded-steps.js';
import type { Path, StateReads } from './state-reads.js';

/** The changes that one step made within one field of the state. */
export interface Write {
  readonly step: RecordedStep;
  readonly paths: readonly Path[];
}

/** The events of the steps that changed one path, in ascending order. */
interface PathWriters {
  readonly path: Path;
  readonly events: number[];
}

/** A field with many entries, such as a log, has many writers. Only this many of the latest are considered. */
const WRITERS_PER_FIELD_MAX = 6;

/** Indexes the steps of a run by node and by event, and finds the step that last wrote a value. */
export class StepHistory {
  readonly calls: TracedCalls;
  /** The last firings of the periodic timers that were not set again. */
  readonly silentTimers: ReadonlySet<number>;
  private readonly byEvent = new Map<number, RecordedStep>();
  private readonly byNode = new Map<string, RecordedStep[]>();
  private readonly positions = new Map<RecordedStep, number>();
  private readonly changes = new Map<RecordedStep, readonly Path[]>();
  private readonly behaviours = new Map<RecordedStep, string>();
  private readonly writers = new Map<string, ReadonlyMap<string, PathWriters>>();
  private readonly consequences = new Map<number, TraceEvent[]>();
  private readonly usualLatency: { readonly request: Micros; readonly message: Micros };
  /** For each request that has a session, the step that first took it rather than redirecting it. */
  private readonly firstAttempts = new Map<string | undefined, RecordedStep>();
  private writable: ReadonlySet<string> | undefined;

  constructor(
    readonly steps: readonly RecordedStep[],
    readonly trace: TraceLog,
  ) {
    this.calls = new TracedCalls(trace);
    this.silentTimers = silentTimers(trace);
    for (const step of steps) {
      this.byEvent.set(step.event.id, step);
      this.positions.set(step, append(this.byNode, step.node.id, step));
    }
    for (const event of trace.events(['send', 'deliver', 'drop', 'mark', 'halt']))
      append(this.consequences, event.cause, event);
    for (const step of steps) {
      const key = attemptKey(step);
      const isRedirected = this.caused(step.event.id, 'send').some(({ name }) => name === 'reply:redirect');
      if (key !== undefined && !isRedirected && !this.firstAttempts.has(key)) this.firstAttempts.set(key, step);
    }
    const usual = (isRequest: boolean): Micros => {
      const own = steps.filter(({ title }) => title.startsWith('onRequest.') === isRequest);
      const latencies = own.map(({ event }) => this.latencyOf(event)).filter((latency) => latency > 0);
      return latencies.length === 0 ? 0 : median(latencies);
    };
    this.usualLatency = { request: usual(true), message: usual(false) };
  }

  stepAt(event: number): RecordedStep | undefined {
    return this.byEvent.get(event);
  }

  stepsOf(node: string): readonly RecordedStep[] {
    return this.byNode.get(node) ?? [];
  }

  /** Returns the events of one kind that an event caused directly, such as the sends of a step. */
  caused(event: number, kind: 'send' | 'deliver' | 'drop' | 'mark' | 'halt'): TraceEvent[] {
    return (this.consequences.get(event) ?? []).filter((one) => one.kind === kind);
  }

  /** Returns the nearest step among an event's causes. The search ends at a client, whose code is not traced. */
  causeOf({ cause }: TraceEvent): RecordedStep | undefined {
    for (let id = cause; id > 0; id = this.trace.event(id).cause) {
      if (this.byEvent.has(id)) return this.byEvent.get(id);
      const { kind, name = '' } = this.trace.event(id);
      if (kind === 'fault' || name.startsWith('request:')) break;
    }
    return undefined;
  }

  latencyOf({ kind, cause, time }: TraceEvent): Micros {
    return kind === 'deliver' ? time - this.trace.event(cause).time : 0;
  }

  isLate(type: string, latency: Micros): boolean {
    return latency > LATE_FACTOR * this.usualLatency[type.startsWith('request:') ? 'request' : 'message'];
  }

  /** True if the step handled the second copy of a duplicated message. */
  isDuplicate({ event }: RecordedStep): boolean {
    return event.kind === 'deliver' && this.caused(event.cause, 'deliver')[0]!.id !== event.id;
  }

  /** True if the step handled a late or duplicated message, or changed its state for a retried request. */
  isDisturbed(step: RecordedStep): boolean {
    const isRedone = this.firstTransmission(step) !== undefined && this.changedBy(step).length > 0;
    return isRedone || this.isDuplicate(step) || this.isLate(step.event.name ?? '', this.latencyOf(step.event));
  }

  /** Summarizes a step by its handler, the fields that it changed or erased, and the types of its messages and marks. */
  behaviourOf(step: RecordedStep): string {
    return getOrInsert(this.behaviours, step, () => {
      const outputs = [...this.caused(step.event.id, 'send'), ...this.caused(step.event.id, 'mark')];
      const fields = this.changedBy(step).map((path) => `${this.erases(step, path) ? '-' : ''}${path[1]}`);
      return [step.title, ...new Set([...fields, ...outputs.map(({ name }) => name)])].join();
    });
  }

  /** Returns the step that handled the first copy of a duplicated message, or the first attempt of a retried request. */
  firstTransmission(step: RecordedStep): RecordedStep | undefined {
    const { event } = step;
    if (this.isDuplicate(step)) return this.stepAt(this.caused(event.cause, 'deliver')[0]!.id);
    const first = this.firstAttempts.get(attemptKey(step));
    return first !== undefined && first.event.id < event.id ? first : undefined;
  }

  /** Returns the state that a step replaced. For a restart, this is the state before the crash. */
  stateBefore(step: RecordedStep): NodeState {
    const previous = this.stepsOf(step.node.id)[this.positions.get(step)! - 1];
    return step.event.kind === 'start' && previous !== undefined ? previous.after : step.before;
  }

  /** Returns the paths that a step changed. A restart changes everything that the crash lost. */
  changedBy(step: RecordedStep): readonly Path[] {
    if (!this.changes.has(step))
      this.changes.set(
        step,
        changesBetween(this.stateBefore(step), step.after).map(({ path }) => path),
      );
    return this.changes.get(step)!;
  }

  /**
   * Returns the latest writes to the locations in `reads` by the node's steps before the event `before`, newest first.
   */
  lastWrites(node: string, before: number, reads: Pick<StateReads, 'covers'>): Write[] {
    const latest = new Map<string, { readonly path: Path; readonly event: number }>();
    for (const [key, { path, events }] of this.writersAt(node)) {
      const event = reads.covers(path) ? events[partitionPoint(events, (id) => id < before) - 1] : undefined;
      if (event !== undefined) latest.set(key, { path, event });
    }
    // A later write to a container hides the writes inside it.
    const visible = [...latest.values()].filter(({ path, event }) =>
      path.every((_, length) => length < 2 || (latest.get(keyOf(path.slice(0, length)))?.event ?? 0) <= event),
    );
    const recent = [...Map.groupBy(visible, ({ path }) => fieldOf(path)).values()].flatMap((ofField) => {
      const byEvent = [...Map.groupBy(ofField, ({ event }) => event)].sort(([a], [b]) => b - a);
      return byEvent.slice(0, WRITERS_PER_FIELD_MAX).flatMap(([, writes]) => writes);
    });
    return [...Map.groupBy(recent, ({ event }) => event)]
      .sort(([a], [b]) => b - a)
      .flatMap(([event, writes]) => {
        const [step, keys] = [this.stepAt(event)!, new Set(writes.map(({ path }) => keyOf(path)))];
        const changed = this.changedBy(step).filter((path) => keys.has(keyOf(path)));
        return [...Map.groupBy(changed, fieldOf).values()].map((paths) => ({ step, paths }));
      });
  }

  private writersAt(node: string): ReadonlyMap<string, PathWriters> {
    return getOrInsert(this.writers, node, () => {
      const byPath = new Map<string, PathWriters>();
      for (const step of this.stepsOf(node))
        for (const path of this.changedBy(step))
          getOrInsert(byPath, keyOf(path), () => ({ path, events: [] })).events.push(step.event.id);
      return byPath;
    });
  }

  /** Returns `state` as it would be if the write had not happened. */
  without(state: NodeState, { step, paths }: Write): NodeState {
    const old = this.stateBefore(step);
    // Removed list items are recorded from the end, and must be put back from the front.
    return paths.toReversed().reduce((undone, path) => {
      const [to, list] = [valueAt(old, path), valueAt(undone, path.slice(0, -1))];
      const leavesHole = Array.isArray(list) && Number(path.at(-1)) > list.length;
      return leavesHole ? undone : (applyChanges(undone, [to === undefined ? { path } : { path, to }]) as NodeState);
    }, state);
  }

  /**
   * True if the step removed the value at a path that it changed, or set it to null. The last index of a list that lost
   * its first items does not count, because the value there has only moved.
   */
  erases(step: RecordedStep, path: Path): boolean {
    if ((valueAt(step.after, path) ?? null) !== null) return false;
    const [was, is] = [this.stateBefore(step), step.after].map((state) => valueAt(state, path.slice(0, -1)));
    return !Array.isArray(is) || is.length === 0 || shiftInWords(was, is) === null;
  }

  /** True if some call of the handler, at any node, changed the field that contains `path`. */
  canChange(title: string, path: Path): boolean {
    this.writable ??= new Set(
      this.steps.flatMap((step) =>
        [...new Set(this.changedBy(step).map((one) => one[1]))].map((field) => `${step.title} ${field}`),
      ),
    );
    return this.writable.has(`${title} ${path[1]}`);
  }
}

/** Returns a key that is equal for the attempts of one request, or undefined if the step handled no such request. */
function attemptKey({ title, event, args: [request] }: RecordedStep): string | undefined {
  const { session = null } = title.startsWith('onRequest.') ? (request as { readonly session?: Plain }) : {};
  return session === null ? undefined : `${title} ${event.peer} ${JSON.stringify(session)}`;
}

function keyOf(path: Path): string {
  return path.join('\0');
}

function fieldOf(path: Path): string {
  return keyOf(path.slice(0, 2));
}
