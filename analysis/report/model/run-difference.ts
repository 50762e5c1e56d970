import { formatPlain } from '../../../engine/content/format-plain.js';
import { plainEquals, type Plain, type TraceEvent } from '../../../engine/index.js';
import { changesBetween, formatPath, valueAt } from '../../../engine/trace/changes.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { isHandshake } from '../../diagnosis/explain/programs/handshakes.js';
import { isRoutine, isSocketPacket, packetInWords } from '../../diagnosis/explain/programs/packet-in-words.js';
import type { MessageLeg } from './messages.js';
import type { LogLine } from './program-logs.js';
import type { RunModel } from './run-model.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';

const COMPARED = ['time', 'kind', 'node', 'peer', 'name', 'body', 'changes'] as const;
const LINES_MAX = 2_000;
const FIELDS_MAX = 3;
const VALUE_MAX = 60;

/** Returns the first position at which two runs differ in an event, a message's content or a node's state. */
export function firstDifference(one: readonly TraceEvent[], other: readonly TraceEvent[]): number {
  const at = one.findIndex(
    (event, i) => !COMPARED.every((key) => plainEquals(event[key] as Plain, other[i]?.[key] as Plain)),
  );
  return at < 0 ? one.length : at;
}

/** Lists the events of a run from its first difference on, and marks those that the other run does not have. */
export function linesFrom(model: RunModel, other: RunModel, first: number): LogLine[] {
  const unmatched = Map.groupBy(eventLines(other, first), ({ text }) => text);
  return eventLines(model, first).map((line) => ({
    ...line,
    isDistinct: unmatched.get(line.text)?.pop() === undefined && line.at > first,
    ...(line.at === first && { warning: ['first difference', ...stateDifferences(model, other, first)].join('; ') }),
  }));
}

/** True for heartbeats, handshakes, sends and the actions that only order events. */
function isMinor({ events, background }: RunModel, event: TraceEvent, leg: MessageLeg | undefined): boolean {
  if (leg === undefined) return event.kind === 'fault' && faultNoteOf(event).manual !== undefined;
  const sent = events[leg.sentAt]!;
  const isOverhead = isSocketPacket(sent.body) && (isHandshake(sent) || isRoutine(sent));
  return event.kind === 'send' || isOverhead || background.has(leg);
}

/** Lists the event at `first`, and the later ones that are not minor. */
function eventLines(model: RunModel, first: number): LogLine[] {
  const { events, messages } = model;
  const lines: LogLine[] = [];
  for (let at = first; at < events.length && lines.length < LINES_MAX; at++) {
    const event = events[at]!;
    const leg = messages.endedBy.get(at) ?? messages.begunBy.get(at);
    if (at > first && isMinor(model, event, leg)) continue;
    const sent = events[leg?.sentAt ?? -1];
    // The label of a packet is the start of its content, as in `SELECT balance`, so the two stay together.
    const isPacket = sent !== undefined && isSocketPacket(sent.body);
    const content = sent === undefined || isPacket ? '' : `: ${formatPlain(sent.body, VALUE_MAX)}`;
    lines.push({
      at,
      who: '',
      text: describeEvent(isPacket ? { ...event, name: `“${packetInWords(sent)}”` } : event) + content,
    });
  }
  return lines;
}

/** If the same node took a step in both runs, returns this run's values of the fields in which it then differs. */
function stateDifferences(model: RunModel, other: RunModel, at: number): string[] {
  const { node } = model.events[at]!;
  if (node === null || other.events[at]?.node !== node) return [];
  const [own, others] = [model, other].map(({ states }) => states.at(at).get(node)?.state);
  return changesBetween(others, own)
    .filter(({ path }) => path.length > 1)
    .slice(0, FIELDS_MAX)
    .map(({ path }) => `${formatPath(path.slice(1))} = ${formatPlain(valueAt(own, path), VALUE_MAX)}`);
}
