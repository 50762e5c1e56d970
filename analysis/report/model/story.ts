/*
 * The story of a run is a timeline of its notable events. The terminal prints a brief story, and the visualizer shows a
 * detailed one. Both are built by `storyEntries`, and differ only in how they describe each event.
 */
import { isRecord } from '../../../base/objects.js';
import { legible } from '../../../checkers/report/legible.js';
import type { Role, RunResult, TraceEvent, TraceKind, TraceLayout, RecordedViolation } from '../../../engine/index.js';
import { actionInWords } from '../../diagnosis/explain/plan-in-words.js';
import { inWords } from '../../diagnosis/explain/words.js';
import { MEMBERSHIP_MARKS } from '../../../engine/membership/membership-config.js';
import type { PageRecord } from '../embed/embed-run.js';
import type { StoryLine } from '../json/reports.js';
import { outputLines } from '../../../engine/trace/console-output.js';
import { copiesByNode } from './parts.js';
import type { RoleStyle } from './role-style.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';
import { describeViolation } from './sentences.js';

export type StoryKind = 'published' | 'fault' | 'role' | 'mark' | 'violation' | 'output';

export interface StoryItem {
  readonly kind: StoryKind;
  /** The position of the item's event. */
  readonly at: number;
  readonly text: string;
  readonly node: string | null;
  /** The number of identical consecutive items that were merged into this item. */
  readonly times: number;
}

const FAULT_EVENTS: ReadonlySet<string> = new Set(['fault', 'crash', 'halt', 'pause', 'resume', 'disk', 'connection']);

/**
 * Yields a story item for each fault, mark, violation and line of console output, together with its event.
 *
 * @param describe returns the item's text, or null if the event should be omitted
 */
function* storyEntries(
  events: Iterable<TraceEvent>,
  describe: (event: TraceEvent) => string | null,
): Generator<readonly [StoryItem, TraceEvent]> {
  let at = -1;
  for (const event of events) {
    at++;
    if (event.output !== undefined)
      for (const text of outputLines(event)) yield [{ kind: 'output', at, text, node: event.node, times: 1 }, event];
    const isFault = FAULT_EVENTS.has(event.kind) || (event.kind === 'start' && event.why !== 'first');
    const kind = isFault ? 'fault' : event.kind;
    if (kind !== 'fault' && kind !== 'mark' && kind !== 'violation') continue;
    const text = describe(event);
    if (text !== null) yield [{ kind, at, text, node: event.node, times: 1 }, event];
  }
}

/** The event kinds that `storyOf` needs, apart from events with console output. */
export const STORY_KINDS = ['fault', 'crash', 'halt', 'violation', 'mark'] as const satisfies readonly TraceKind[];

/**
 * Returns a brief timeline of a run, which lists faults, leader changes, decisions, halts, violations and output.
 *
 * @param related for a failure, the steps whose output concerns it
 */
export function storyOf(
  events: Iterable<TraceEvent>,
  layout?: TraceLayout,
  related?: ReadonlySet<number>,
  formerLeaders?: RunResult['formerLeaders'],
): StoryLine[] {
  const leaders: Leaders = new Map();
  const copies = copiesByNode(layout);
  const entries = storyEntries(events, (event) => {
    const isDown = event.kind === 'crash' || event.kind === 'halt';
    const former = isDown ? [event.node ?? ''] : (formerLeaders?.get(event.cause) ?? []);
    for (const node of former) for (const terms of leaders.values()) terms.delete(node);
    return describeBriefly(event, leaders, copies.get(event.node ?? '')?.name);
  });
  return Array.from(entries, ([{ kind, text }, event]): StoryLine => {
    const { id, time: timeUs, node, name } = event;
    const isMinor = kind === 'output' ? related?.has(id) === false : event.kind === 'fault' && name === 'skipped';
    const line = kind === 'output' ? { timeUs, kind, node: node ?? '', text } : { timeUs, kind: lineKind(event), text };
    return isMinor ? { ...line, isMinor } : line;
  });
}

/** Returns a brief timeline for a run that has no trace. This timeline lists only faults and violations. */
export function storyOfFaults({ struckFaults, violations }: RunResult): StoryLine[] {
  return [
    ...struckFaults.map((fault): StoryLine => ({ timeUs: fault.at ?? 0, kind: 'fault', text: actionInWords(fault) })),
    ...violations.map(({ property, time = 0 }): StoryLine => ({
      timeUs: time,
      kind: 'violation',
      text: `${property} is violated`,
    })),
  ];
}

function lineKind({ kind, name }: TraceEvent): StoryLine['kind'] {
  if (kind === 'fault') return name === 'begin' ? 'fault' : 'healed';
  return kind === 'mark' || kind === 'violation' ? kind : 'node';
}

/**
 * Matches the marks that appear in the brief timeline, which are mainly those that record a change of leader or a
 * decision.
 */
const MAJOR_MARKS =
  /^(became-leader|became-coordinator|elected|decided|blocked|view-change|stepped-down|took-over|gave-way|changed-membership)/;

/**
 * For each log partition and each copy of a part, the nodes that consider themselves the leader, each with its term. This is used to report
 * split brain.
 */
type Leaders = Map<string, Map<string, string>>;

function describeBriefly(event: TraceEvent, leaders: Leaders, copy = ''): string | null {
  const { kind, name = '', node } = event;
  if (kind === 'fault' || kind === 'halt') return describeEvent(event);
  if (kind === 'violation') return `${name} is violated`;
  if (kind !== 'mark' || node === null || !MAJOR_MARKS.test(name)) return null;
  return describeMajorMark(node, event, leaders, copy);
}

function describeMajorMark(
  node: string,
  { name = '', body }: TraceEvent,
  leaders: Leaders,
  copy: string,
): string | null {
  const data = isRecord(body) ? body : {};
  const { partition, from } = data;
  const group = `${copy} ${String(partition)}`;
  const termName = ['term', 'epoch'].find((field) => data[field] !== undefined);
  if (name === 'became-leader' && termName !== undefined) {
    const term = `${termName} ${String(data[termName])}`;
    const terms = leaders.get(group) ?? new Map<string, string>();
    terms.delete(node);
    const rivals = [...terms].map(([other, its]) => `; ${other} still leads ${its}`).join('');
    leaders.set(group, terms.set(node, term));
    return `${node} becomes leader of ${partition === undefined ? '' : `partition ${String(partition)}, `}${term}${rivals}`;
  }
  if (name === 'stepped-down') {
    // Candidates step down frequently, so report only leaders that step down.
    if (from === 'candidate') return null;
    leaders.get(group)?.delete(node);
  }
  return inWords(`${node} ${name.replaceAll('-', ' ')}`, body ?? undefined);
}

/** The parts of a `RunModel` that `detailedStory` needs. */
interface StorySource {
  readonly record: PageRecord;
  readonly roles: ReadonlyMap<string, RoleStyle>;
  termNameOf(node: string): string;
  positionOf(id: number): number | undefined;
  placeOf(violation: RecordedViolation): number;
  lastAt(time: number): number;
}

/**
 * Returns a detailed timeline of a run, which lists all faults, role changes, marks, violations and console output in
 * order. If the scenario reproduces a real outage, the events from the published outage report are included as well.
 */
export function detailedStory(source: StorySource): readonly StoryItem[] {
  const { record, positionOf, placeOf, lastAt } = source;
  const { events, footer, about } = record;
  const last = events.length - 1;
  const published = (about?.published?.events ?? []).map(({ at, says }): StoryItem => ({
    kind: 'published',
    // Place the event from the outage report at the first trace event with the same timestamp, so that it is listed
    // before the fault that it describes.
    at: at === undefined ? last : Math.min(last, lastAt(at - 1) + 1),
    text: at === undefined ? `Later: ${says}` : says,
    node: null,
    times: 1,
  }));
  const violations = footer.violations.map((violation): StoryItem => ({
    kind: 'violation',
    at: placeOf(violation),
    text: describeViolation(violation),
    node: violation.node ?? null,
    times: 1,
  }));
  const entries = storyEntries(events, (event) => {
    const { id, kind, name, cause } = event;
    if (kind === 'violation' && footer.violations.some((violation) => violation.event === id)) return null;
    // Skip a mark that only repeats a role change, such as `became-leader` or `retreat`.
    const role = events[positionOf(cause) ?? -1]?.role?.name;
    const repeatsRole = [`became-${role}`, role, MEMBERSHIP_MARKS.leads].includes(name);
    return kind === 'mark' && repeatsRole ? null : describeEvent(event);
  });
  const traced = Array.from(entries, ([item]) =>
    item.kind === 'output' ? { ...item, text: `${item.node ?? ''} prints: ${legible(item.text)}` } : item,
  );
  const items = [...published, ...violations, ...traced, ...roleChanges(source)];
  return collapseRepeats(items.sort((a, b) => a.at - b.at));
}

function* roleChanges({ record, roles, termNameOf }: StorySource): Generator<StoryItem> {
  const latest = new Map<string, Role>();
  for (const [at, { node, role }] of record.events.entries()) {
    if (role === undefined || node === null) continue;
    const before = latest.get(node);
    latest.set(node, role);
    // Skip each node's initial role, and skip term changes unless the node is a leader.
    if (before === undefined || (before.name === role.name && roles.get(role.name)?.leads !== true)) continue;
    const term = role.term === undefined ? '' : `, ${termNameOf(node)} ${role.term}`;
    yield { kind: 'role', at, text: `${node} is ${role.name}${term}`, node, times: 1 };
  }
}

/** Collapses identical consecutive marks into one item with a count. */
function collapseRepeats(items: readonly StoryItem[]): readonly StoryItem[] {
  const collapsed: StoryItem[] = [];
  for (const item of items) {
    const last = collapsed.at(-1);
    if (last !== undefined && item.kind === 'mark' && last.kind === 'mark' && last.text === item.text) {
      collapsed[collapsed.length - 1] = { ...last, times: last.times + 1 };
    } else collapsed.push(item);
  }
  return collapsed;
}

/**
 * Merges consecutive items in which different nodes record the same mark, such as votes for one candidate, into a
 * single item that lists all the nodes.
 */
export function nodesTogether(items: readonly StoryItem[]): readonly StoryItem[] {
  const merged: StoryItem[] = [];
  let nodes: string[] = [];
  let shared = '';
  for (const item of items) {
    const own = item.kind === 'mark' && item.node !== null && item.times === 1 ? item.text.slice(item.node.length) : '';
    if (own !== '' && own === shared && !nodes.includes(item.node!)) {
      nodes.push(item.node!);
      merged[merged.length - 1] = { ...merged.at(-1)!, text: `${nodes.join(', ')}${shared}` };
    } else {
      merged.push(item);
      [nodes, shared] = [[item.node ?? ''], own];
    }
  }
  return merged;
}
