import type { RunResult, TraceEvent, TraceKind } from '../engine/index.js';
import { actionInWords } from '../search/explain/plan-in-words.js';
import type { StoryLine } from './json/reports.js';

/** Marks that change who leads or what is decided are part of the story; the others are only counted. */
const TOLD_MARKS =
  /^(became-leader|became-coordinator|elected|decided|blocked|view-change|stepped-down|took-over|gave-way)/;

/** The kinds of events that a story can tell of. */
export const STORY_KINDS = ['fault', 'crash', 'halt', 'violation', 'mark'] as const satisfies readonly TraceKind[];

/** What a person has to know to follow a run: faults, changes of leadership, halts, violations. */
export function storyOf(events: Iterable<TraceEvent>): StoryLine[] {
  const leaders = new Leaders();
  const lines: StoryLine[] = [];
  for (const event of events) {
    const line = lineOf(event, leaders);
    if (line !== null) lines.push({ timeUs: event.time, ...line });
  }
  return lines;
}

/** The same of a run without a trace: its faults and violations. */
export function storyOfFaults({ struckFaults, violations }: RunResult): StoryLine[] {
  const faults = struckFaults.map((fault): StoryLine => ({
    timeUs: fault.at ?? 0,
    kind: 'fault',
    text: actionInWords(fault),
  }));
  const broken = violations.map(({ property, time = 0 }): StoryLine => ({
    timeUs: time,
    kind: 'violation',
    text: `${property} is broken`,
  }));
  return [...faults, ...broken];
}

/** Who believes to lead: two at once are what a reader wants to know of. */
class Leaders {
  /** By partition, where a log has several, and by node. */
  private readonly terms = new Map<unknown, Map<string, string>>();

  /** @returns who else still leads, in words. */
  began(node: string, term: string, partition: unknown): string {
    const terms = this.terms.get(partition) ?? new Map<string, string>();
    terms.delete(node);
    const others = [...terms].map(([other, its]) => `; ${other} still leads ${its}`);
    this.terms.set(partition, terms.set(node, term));
    return others.join('');
  }

  ended(node: string, partition: unknown): void {
    this.terms.get(partition)?.delete(node);
  }

  stopped(node: string): void {
    for (const terms of this.terms.values()) terms.delete(node);
  }
}

function lineOf({ kind, name, node, why, body }: TraceEvent, leaders: Leaders): Omit<StoryLine, 'timeUs'> | null {
  switch (kind) {
    case 'fault':
      if (name === 'begin') return { kind: 'fault', text: why ?? '' };
      return name === 'end' ? { kind: 'healed', text: `over: ${why ?? ''}` } : { kind: 'healed', text: why ?? '' };
    case 'crash':
      leaders.stopped(node ?? '');
      return null;
    case 'halt':
      leaders.stopped(node ?? '');
      return { kind: 'node', text: `${node} stops: ${why ?? ''}` };
    case 'violation':
      return { kind: 'violation', text: `${name} is broken` };
    case 'mark':
      return name === undefined || node === null ? null : markLine(name, node, body, leaders);
    default:
      return null;
  }
}

function markLine(
  name: string,
  node: string,
  body: TraceEvent['body'],
  leaders: Leaders,
): Omit<StoryLine, 'timeUs'> | null {
  const numbered = ['term', 'epoch'].find((what) => field(body, what) !== undefined);
  const partition = field(body, 'partition');
  if (name === 'became-leader' && numbered !== undefined) {
    const term = `${numbered} ${String(field(body, numbered))}`;
    const of = partition === undefined ? term : `partition ${String(partition)}, ${term}`;
    return { kind: 'mark', text: `${node} becomes leader of ${of}${leaders.began(node, term, partition)}` };
  }
  // Candidates come and go; only a leader that steps down is news.
  if (name === 'stepped-down') {
    if (field(body, 'from') === 'candidate') return null;
    leaders.ended(node, partition);
  }
  return TOLD_MARKS.test(name) ? { kind: 'mark', text: `${node} ${name.replaceAll('-', ' ')}${detail(body)}` } : null;
}

function field(body: TraceEvent['body'], name: string): unknown {
  return typeof body === 'object' && body !== null ? (body as Readonly<Record<string, unknown>>)[name] : undefined;
}

function detail(body: TraceEvent['body']): string {
  if (body === undefined || body === null) return '';
  if (typeof body !== 'object') return ` (${String(body)})`;
  const parts = Object.entries(body)
    .filter(([, value]) => value === null || typeof value !== 'object')
    .map(([key, value]) => `${key} ${String(value)}`);
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}
