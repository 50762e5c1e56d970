import { isRecord } from '../../../base/objects.js';
import { outputLines } from '../../../engine/trace/console-output.js';
import type { RunModel } from '../model/run-model.js';
import { describeOperation } from '../model/operations.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';
import type { Stretch } from './stretch.js';

/**
 * The duration, in microseconds, of the slice that is drawn for an instantaneous event. The slice is cut short if
 * another slice starts or ends within this time.
 */
const INSTANT_US = 20;
/**
 * The maximum number of simultaneous events shown on one thread. Simultaneous events are drawn nested inside one
 * another, and Perfetto drops slices that are several hundred levels deep.
 */
const SIMULTANEOUS_MAX = 100;

interface Slice {
  readonly name: string;
  readonly begin: number;
  readonly end: number;
}

/**
 * Exports a run in Chrome's Trace Event Format. Each node and client is a thread; roles, operations and downtime are
 * slices; each event and each line of console output is a short slice; and each delivered message is a flow arrow.
 * The load on each part of a composed system is a group of counters.
 */
export function perfettoText(model: RunModel, stretch: Stretch): string {
  const { messages, timeOf } = model;
  const lanes = slicesByLane(model, stretch);
  const threads = new Map([...lanes.keys()].map((name, index) => [name, index + 1]));
  const written: object[] = [...threads].map(([name, tid]) => ({
    ph: 'M',
    name: 'thread_name',
    pid: 1,
    tid,
    args: { name },
  }));
  for (const [lane, slices] of lanes)
    for (const { name, begin, end } of nested(slices))
      written.push({ ph: 'X', name, pid: 1, tid: threads.get(lane), ts: begin, dur: end - begin });
  // Perfetto attaches a flow arrow to the innermost slice at its timestamp, which is the slice of the step that sent or
  // received the message.
  for (const [id, { msg, type, from, to, endedAt, outcome }] of messages.legs.entries()) {
    const [sent, arrived] = [timeOf(messages.sends.get(msg) ?? endedAt), timeOf(endedAt)];
    if (outcome !== 'delivered' || sent < stretch.from || arrived > stretch.until) continue;
    written.push({ name: type, cat: 'message', id, pid: 1, ph: 's', tid: threads.get(from), ts: sent });
    written.push({ name: type, cat: 'message', id, pid: 1, ph: 'f', bp: 'e', tid: threads.get(to), ts: arrived });
  }
  return JSON.stringify({ traceEvents: [...written, ...counters(model, stretch)], displayTimeUnit: 'ms' });
}

function counters({ parts }: RunModel, { from, until }: Stretch): object[] {
  return parts.flatMap(({ name, windows }) =>
    windows
      .filter((window) => window.to > from && window.from < until)
      .map(({ from: start, offered, throughput, goodput, queueMax }) => {
        return { ph: 'C', name, pid: 1, ts: Math.max(start, from), args: { offered, throughput, goodput, queueMax } };
      }),
  );
}

/**
 * Returns the slices of each thread, clipped to the time range. Slices for individual events still have zero length
 * here; `nested` gives them a duration later.
 */
function slicesByLane(model: RunModel, { from, until }: Stretch): ReadonlyMap<string, readonly Slice[]> {
  const { nodes, clients, events, lanes, timeOf } = model;
  const slices = new Map([...nodes, ...clients].map((lane): [string, Slice[]] => [lane, []]));
  const add = (name: string, lane: string | null, first: number, last: number): void => {
    const [begin, end] = [Math.max(timeOf(first), from), Math.min(timeOf(last), until)];
    if (lane === null || begin > end) return;
    if (!slices.has(lane)) slices.set(lane, []);
    slices.get(lane)!.push({ name, begin, end });
  };
  for (const [node, { roles, statuses }] of lanes) {
    for (const { role, from: first, to } of roles)
      add(`${role.name}${role.term === undefined ? '' : ` ${role.term}`}`, node, first, to);
    for (const { status, from: first, to } of statuses)
      if (status === 'down' || status === 'paused') add(status, node, first, to);
  }
  for (const { name, lane, first, last } of operationSpans(model)) add(name, lane, first, last);
  for (const [at, event] of events.entries()) {
    add(describeEvent(event), event.node, at, at);
    for (const line of outputLines(event)) add(`prints: ${line}`, event.node, at, at);
  }
  return slices;
}

/**
 * Returns each operation together with its lane and the positions of its first and last events. The operations of an
 * open-loop client can overlap, and Perfetto cannot draw partly overlapping slices in one lane, so these operations go
 * in extra lanes named `c1 (2)` and so on.
 */
function operationSpans({
  events,
  operations,
}: RunModel): { name: string; lane: string; first: number; last: number }[] {
  // The slice of an operation with an unknown outcome ends when its client gives up.
  const abandonedAt = new Map<unknown, number>();
  for (const [at, { kind, body }] of events.entries())
    if (kind === 'info' && isRecord(body)) abandonedAt.set(body['process'], at);
  const busyUntil = new Map<string, number>();
  return operations.flatMap((operation) => {
    const { client, process, beginsAt: first, endsAt } = operation;
    if (client === null) return [];
    const last = Math.min(endsAt, abandonedAt.get(process) ?? endsAt);
    let lane = client;
    for (let n = 2; (busyUntil.get(lane) ?? -1) > first; n++) lane = `${client} (${n})`;
    busyUntil.set(lane, last);
    return [{ name: describeOperation(operation), lane, first, last }];
  });
}

/**
 * Sorts the slices of one thread so that each slice comes before the slices that it contains. Slices in a thread must
 * be either disjoint or nested, so the slice for an event is cut short when another slice starts or ends. For example,
 * events at 100 µs and 107 µs become the slices [100, 107) and [107, 127).
 */
function nested(slices: readonly Slice[]): Slice[] {
  const boundaries = [...new Set(slices.flatMap(({ begin, end }) => [begin, end]))].sort((a, b) => a - b);
  const simultaneous = new Map(boundaries.map((time): [number, string[]] => [time, []]));
  for (const { name, begin, end } of slices) if (begin === end) simultaneous.get(begin)!.push(name);
  const moments = boundaries.flatMap((begin, i) => {
    const end = Math.min(begin + INSTANT_US, boundaries[i + 1] ?? Infinity);
    const names = simultaneous.get(begin)!;
    const more = names.splice(SIMULTANEOUS_MAX).length;
    return [...names, ...(more === 0 ? [] : [`${more} more at this time`])].map((name) => ({ name, begin, end }));
  });
  const spans = slices.filter(({ begin, end }) => begin < end);
  return [...spans, ...moments].sort((a, b) => a.begin - b.begin || b.end - a.end);
}
