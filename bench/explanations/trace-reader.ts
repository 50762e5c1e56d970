import { formatSeconds } from '../../base/format-time.js';
import { isObject } from '../../base/objects.js';
import { segmentKey } from '../../analysis/diagnosis/explain/programs/packet-in-words.js';
import { valueInWords } from '../../analysis/diagnosis/explain/words.js';
import {
  applyChanges,
  plainEquals,
  type Change,
  type Plain,
  type TraceEvent,
  type TraceLog,
} from '../../engine/index.js';
import { formatPath, valueAt } from '../../engine/trace/changes.js';

const COMPLETIONS: ReadonlySet<string | undefined> = new Set(['io', 'setImmediate', 'preempted']);

/** Looks up in a trace what a report names by its text: times, fields and commands. */
export class TraceReader {
  private readonly steps: readonly TraceEvent[];
  private readonly effects: ReadonlyMap<number, readonly TraceEvent[]>;
  private readonly states = new Map<number, { readonly before: Plain; readonly after: Plain }>();

  constructor(readonly trace: TraceLog) {
    this.steps = [...trace.events(['start', 'deliver', 'timer', 'sync', 'connection'])];
    this.effects = Map.groupBy(
      trace.events(['send', 'deliver', 'drop', 'timer', 'halt', 'mark', 'violation']),
      ({ cause }) => cause,
    );
    const latest = new Map<string | null, Plain>();
    for (const { id, node, changes = [] } of this.steps) {
      const before = latest.get(node);
      latest.set(node, applyChanges(before, changes));
      this.states.set(id, { before, after: latest.get(node) });
    }
  }

  stepsOf(node: string | null): TraceEvent[] {
    return this.steps.filter((step) => step.node === node);
  }

  stepsAt(node: string | null, time: string): TraceEvent[] {
    return this.stepsOf(node).filter((step) => formatSeconds(step.time) === time);
  }

  causeOf(event: TraceEvent): TraceEvent {
    return event.cause === 0 ? event : this.trace.event(event.cause);
  }

  /** Returns the `send` event of a message that an event delivers, drops or sends. */
  sendOf(event: TraceEvent): TraceEvent {
    return event.kind === 'send' ? event : this.causeOf(event);
  }

  /** Returns a send with its retransmissions. */
  copiesOf(send: TraceEvent): TraceEvent[] {
    const key = segmentKey(send);
    return key === undefined ? [send] : [...this.trace.events(['send'])].filter((other) => segmentKey(other) === key);
  }

  /** Counts the messages that one node has sent to another, without retransmissions. */
  messageCount(from: string | null, to: string, type?: string): number {
    const sends = [...this.trace.events(['send'])].filter(
      ({ node, peer, name }) => node === from && peer === to && (type ?? name) === name,
    );
    return new Set(sends.map((send) => segmentKey(send) ?? send.id)).size;
  }

  /** Follows a step's message back to the timer, request or start that began the exchange. */
  originOf(step: TraceEvent): TraceEvent {
    const sender = this.causeOf(this.causeOf(step));
    return step.kind === 'deliver' && this.states.has(sender.id) ? this.originOf(sender) : step;
  }

  carries(step: TraceEvent, command: string): boolean {
    return step.kind === 'deliver' && mentions(this.causeOf(step).body, command);
  }

  caused({ id }: TraceEvent, kind: TraceEvent['kind']): TraceEvent[] {
    return this.effects.get(id)?.filter((effect) => effect.kind === kind) ?? [];
  }

  sends(step: TraceEvent, type: string): boolean {
    return this.withCompletions(step).some((part) => this.caused(part, 'send').some(({ name }) => name === type));
  }

  before(step: TraceEvent, field: string): Plain {
    return this.valuesOf(step, field)?.before;
  }

  after(step: TraceEvent, field: string): Plain {
    return this.valuesOf(step, field)?.after;
  }

  /** If both halves of a state have a field of this name, a report means the one that the step changes. */
  private valuesOf({ id }: TraceEvent, field: string): { before: Plain; after: Plain } | undefined {
    const states = this.states.get(id);
    const halves = ['durable', 'volatile'].map((half) => ({
      before: fieldOf(valueAt(states?.before, [half]), field),
      after: fieldOf(valueAt(states?.after, [half]), field),
    }));
    const changed = halves.find(({ before, after }) => !plainEquals(before, after));
    return changed ?? halves.find(({ after }) => after !== undefined);
  }

  /** Returns one half of a node's state after its last step up to an event. */
  halfAt(node: string | null, { id }: TraceEvent, half: 'durable' | 'volatile'): Plain {
    const step = this.stepsOf(node).findLast((one) => one.id <= id);
    return step && valueAt(this.states.get(step.id)!.after, [half]);
  }

  changes(step: TraceEvent, field: string): boolean {
    return !plainEquals(this.before(step, field), this.after(step, field));
  }

  carried(delivery: TraceEvent, field: string): Plain {
    return fieldOf(this.causeOf(delivery).body, field);
  }

  /** Returns the indexes at which a node has applied a command. */
  appliedAt(node: string | null, command: string): Plain[] {
    return [...this.trace.events(['mark'])]
      .filter((mark) => mark.node === node && valueInWords(valueAt(mark.body, ['command'])) === command)
      .map(({ body }) => valueAt(body, ['index']));
  }

  /** Counts a step's node, and the nodes whose answer to a message with the command has reached it by the step's end. */
  confirmations(step: TraceEvent, command: string): number {
    const end = Math.max(...this.withCompletions(step).map(({ id }) => id));
    const receipts = this.steps.filter((other) => other.peer === step.node && this.carries(other, command));
    const answers = receipts
      .flatMap((receipt) => this.withCompletions(receipt))
      .flatMap((part) => this.caused(part, 'send'));
    const arrived = answers.filter((send) =>
      this.caused(send, 'deliver').some(({ id, node }) => node === step.node && id <= end),
    );
    return new Set([step, ...arrived].map(({ node }) => node)).size;
  }

  withCompletions(step: TraceEvent): TraceEvent[] {
    const completions = this.caused(step, 'timer').filter(({ name }) => COMPLETIONS.has(name));
    return [step, ...completions.flatMap((completion) => this.withCompletions(completion))];
  }
}

/** A library's handler continues when its file calls complete. */
export function triggerOf(id: number, trace: TraceLog): TraceEvent {
  const event = trace.event(id);
  return event.kind === 'timer' && event.name === 'io' ? triggerOf(event.cause, trace) : event;
}

/** A key may contain dots, so the name is compared with the paths that exist. */
export function fieldOf(value: Plain, name: string, path: Change['path'] = []): Plain {
  if (formatPath(path) === name) return value;
  if (path.length > 0 && !name.startsWith(formatPath(path))) return undefined;
  return entriesOf(value)
    .map(([key, child]) => fieldOf(child, name, [...path, key]))
    .find((found) => found !== undefined);
}

export function mentions(value: Plain, text: string): boolean {
  return valueInWords(value) === text || entriesOf(value).some(([, child]) => mentions(child, text));
}

function entriesOf(value: unknown): [string | number, Plain][] {
  if (value instanceof Map || Array.isArray(value)) return [...value.entries()] as [string | number, Plain][];
  return isObject(value) ? Object.entries(value) : [];
}
