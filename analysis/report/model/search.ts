import { isRecord } from '../../../base/objects.js';
import { formatPath, type Change, type Plain, type TraceEvent } from '../../../engine/index.js';
import { faultNoteOf } from '../../../engine/faults/fault-note.js';
import { describeEvent } from '../../diagnosis/event-in-words.js';

/**
 * A predicate built from a search query. A query consists of words and field comparisons, all of which must match. For
 * example, `AppendEntries term>3 node:n2` finds the AppendEntries messages that n2 sent or received in a term above 3.
 * A field can belong to the event (`node`, `peer`, `kind`, `type`) or to its content, at any depth. Words also match
 * the console output of programs.
 *
 * Given the event's changes of state, `busy` and `busy:true` also find the steps that set that variable, and
 * `changes:busy` finds only those.
 */
export type EventPredicate = (event: TraceEvent, content: Plain, changes?: readonly Change[]) => boolean;

export const CLIENT_NAME = /^c\d+$/;
const COMPARISON = /^([\w.-]+)(:|=|>=|<=|>|<)(.+)$/;

/** Parses a search query. Returns null if the query is blank. */
export function parseSearch(text: string): EventPredicate | null {
  const tests = text.split(/\s+/).filter((word) => word !== '');
  if (tests.length === 0) return null;
  const all = tests.map(parseWord);
  return (event, content, changes) => all.every((test) => test(event, content, changes));
}

function parseWord(word: string): EventPredicate {
  const comparison = COMPARISON.exec(word);
  if (comparison === null) {
    const sought = word.toLowerCase();
    return (event, _, changes = []) =>
      changes.flatMap(namesOf).some((name) => name.toLowerCase() === sought) ||
      `${describeEvent(event)} ${synonymsOf(event)} ${recordedWords(event)} ${event.output ?? ''}`
        .toLowerCase()
        .includes(sought);
  }
  const [, field = '', sign = ':', value = ''] = comparison;
  const test = compare(sign, value);
  return (event, content, changes = []) => valuesOf(field, event, content, changes).some(test);
}

/**
 * Phrases that earlier versions used to describe events. They remain searchable, because lesson files use them to
 * locate events.
 */
const SYNONYMS: Readonly<Partial<Record<TraceEvent['kind'], string>>> = {
  crash: 'crashes:',
  halt: 'stops itself',
  sync: 'has synced',
  resume: 'runs again',
  duplicate: 'copies',
  corrupt: 'damages',
  invoke: 'asks for',
  ok: 'is answered:',
  fail: 'is refused',
  info: 'nobody knows whether it happened',
  violation: 'broken',
};

function synonymsOf(event: TraceEvent): string {
  const { kind, name, place, why } = event;
  if (kind === 'start') return why === 'twin' ? 'as a copy' : why === 'upgrade' ? 'starts: upgrade' : '';
  if (kind === 'connection') return name === 'open' ? 'its' : 'loses its';
  if (kind === 'drop') return place === 'sending' ? 'lost at sending' : 'lost at delivery';
  if (kind === 'fault') return name === 'end' ? 'over:' : name === 'skipped' ? 'not done:' : sidesWithoutClients(event);
  return SYNONYMS[kind] ?? '';
}

/** Lesson files also use the trace's own words for interventions and rings, such as `n3>n2 Phase1a#1 arrives`. */
function recordedWords(event: TraceEvent): string {
  const { kind, why = '' } = event;
  if (kind !== 'fault') return kind === 'drop' ? why : '';
  const { manual, action } = faultNoteOf(event);
  return manual !== undefined || (action?.do === 'partition' && 'ring' in action.shape) ? why : '';
}

/** A drawn line also divides the clients, so the search `{n1 n2}` must find the side `{n1 n2 c1}`. */
function sidesWithoutClients(event: TraceEvent): string {
  const { groups = [] } = faultNoteOf(event);
  return groups.map((group) => `{${group.filter((name) => !CLIENT_NAME.test(name)).join(' ')}}`).join(' ');
}

function compare(sign: string, value: string): (found: unknown) => boolean {
  const number = Number(value);
  const text = value.toLowerCase();
  switch (sign) {
    case '>':
      return (found) => Number(found) > number;
    case '<':
      return (found) => Number(found) < number;
    case '>=':
      return (found) => Number(found) >= number;
    case '<=':
      return (found) => Number(found) <= number;
    default:
      return (found) => String(found).toLowerCase() === text;
  }
}

function valuesOf(field: string, event: TraceEvent, content: Plain, changes: readonly Change[]): readonly unknown[] {
  const own = { node: event.node, peer: event.peer, kind: event.kind, type: event.name, name: event.name }[field];
  if (own !== undefined) return [own];
  return [...fieldsNamed(field, content), ...changes.flatMap((change) => changedValues(field, change))];
}

function changedValues(field: string, change: Change): readonly unknown[] {
  const names = namesOf(change);
  if (field === 'changes') return names;
  return names.includes(field) ? [change.to] : fieldsNamed(field, change.to);
}

/** Returns the names that a change goes by. For `durable.log[3].term`, they are `log`, `log[3]`, `log[3].term` and `term`. */
function namesOf({ path: [, ...path] }: Change): string[] {
  const prefixes = path.map((_, last) => formatPath(path.slice(0, last + 1)));
  return [...prefixes, ...path.filter((part) => typeof part === 'string')];
}

/** Collects the primitive values of all fields with this name, at any depth. */
function fieldsNamed(field: string, content: unknown): unknown[] {
  if (Array.isArray(content)) return content.flatMap((item) => fieldsNamed(field, item));
  if (!isRecord(content)) return [];
  return Object.entries(content).flatMap(([name, value]) =>
    typeof value === 'object' && value !== null ? fieldsNamed(field, value) : name === field ? [value] : [],
  );
}
