import { isRecord, type UnknownRecord, isStrings } from '../../base/objects.js';
import {
  historyOf,
  type Change,
  type HistoryEvent,
  type NotChecked,
  type TraceEvent,
  type TraceFooter,
  type TraceHeader,
  type RecordedViolation,
} from '../../engine/index.js';
import { TRACE_FORMAT, TRACE_VERSION } from '../../engine/trace/record.js';
import { KINDS } from '../../engine/trace/log.js';
import type { AboutRun, PageRecord, Published } from '../../analysis/report/embed/embed-run.js';
import { LINE_EVENTS } from '../../analysis/report/embed/packed-events.js';
import { isRecordedNarration } from '../../analysis/report/embed/recorded-narration.js';
import { fromJson } from '../../engine/content/plain.js';
import { PackedEvent, type EventContents } from './packed-event.js';
import { areDepartures, areLoads, areLostCommits, areUnrecovered, isLayoutOf } from './read-parts.js';
import type { RunReading } from './run-reading.js';
import { EventChunk } from './unpack.js';

const KNOWN_KINDS: ReadonlySet<string> = new Set(KINDS);

/**
 * Validates parsed JSON and converts it to a run. Unknown items are skipped with a notice. If the run is unreadable,
 * the result describes the problem.
 */
export function readRun(data: unknown): RunReading {
  if (!isRecord(data)) return broken('The embedded data is not a splitbrain run', 'Expected a JSON object.');
  const header = data['header'];
  if (!isRecord(header) || header['format'] !== TRACE_FORMAT) {
    return broken(
      'The embedded data is not a splitbrain run',
      `Expected format “${TRACE_FORMAT}” in the header, got ${isRecord(header) ? JSON.stringify(header['format']) : 'nothing'}.`,
    );
  }
  if (header['version'] !== TRACE_VERSION) {
    return broken(
      'This run was written by another version of splitbrain',
      `This page reads trace format version ${TRACE_VERSION}, but the run uses version ${String(header['version'])}.`,
    );
  }
  if (!Array.isArray(data['events'])) return broken('The embedded run has no events', 'The list of events is missing.');
  const notices: string[] = [];
  const events = readEvents(data['events'] as readonly unknown[], notices);
  const history = data['history'] === undefined ? historyOf(events) : readHistory(data['history'], notices);
  const { reproduce, replay } = data;
  const record: PageRecord = {
    header: readHeader(header, events),
    events,
    history,
    footer: readFooter(data['footer'], events, notices),
    ...(typeof reproduce === 'string' ? { reproduce } : {}),
    ...(typeof replay === 'string' ? { replay } : {}),
    ...(typeof data['repro'] === 'string' ? { repro: data['repro'] } : {}),
    ...(typeof data['own'] === 'string' ? { own: data['own'] } : {}),
    ...(typeof data['readOnly'] === 'string' ? { readOnly: data['readOnly'] } : {}),
    ...(typeof data['difference'] === 'string' ? { difference: data['difference'] } : {}),
    ...(isRecordedNarration(data['narration']) ? { narration: data['narration'] } : {}),
    ...readOpening(data['opensWith']),
    ...readAbout(data['about']),
  };
  return { ok: true, record, notices };
}

function readOpening(given: unknown): Pick<PageRecord, 'opensWith'> {
  if (!isRecord(given)) return {};
  const { view, at, event } = given;
  const opensWith = {
    ...(typeof view === 'string' && { view }),
    ...(typeof at === 'number' && { at }),
    ...(typeof event === 'number' && { event }),
  };
  return { opensWith };
}

function readEarlierRules(rules: unknown): Pick<AboutRun, 'earlierRules'> {
  if (!isRecord(rules)) return {};
  const { missingViolation } = rules;
  return { earlierRules: typeof missingViolation === 'string' ? { missingViolation } : {} };
}

function readReplayOutcome(outcome: unknown): Pick<AboutRun, 'replayOutcome'> {
  if (!isRecord(outcome) || typeof outcome['reason'] !== 'string') return {};
  const verdict = outcome['verdict'] === 'violation' ? 'violation' : 'undecided';
  return { replayOutcome: { verdict, reason: outcome['reason'] } };
}

function readAbout(about: unknown): Pick<PageRecord, 'about'> {
  if (!isRecord(about) || typeof about['summary'] !== 'string') return {};
  const { summary, teaches, expected, termName, sites, unrecovered, departures, lostCommits } = about;
  const published = readPublished(about['published']);
  const texts = {
    ...(typeof teaches === 'string' ? { teaches } : {}),
    ...(published === undefined ? {} : { published }),
    ...(typeof termName === 'string' ? { termName } : {}),
    ...readEarlierRules(about['earlierRules']),
    ...readReplayOutcome(about['replayOutcome']),
    ...(areUnrecovered(unrecovered) ? { unrecovered } : {}),
    ...(areDepartures(departures) ? { departures } : {}),
    ...(areLostCommits(lostCommits) ? { lostCommits } : {}),
    ...(isRecord(sites) && isStrings(Object.values(sites)) ? { sites: sites as Record<string, string> } : {}),
  };
  return { about: { summary, ...texts, expected: expected === true } };
}

/**
 * Parses the reference to a published incident. The data is untrusted and `url` becomes a link, so only HTTP and HTTPS
 * URLs are accepted.
 */
function readPublished(given: unknown): Published | undefined {
  if (!isRecord(given) || !Array.isArray(given['events'])) return undefined;
  const { source, url, assumed } = given;
  if (typeof source !== 'string' || typeof url !== 'string' || !/^https?:\/\//.test(url)) return undefined;
  const events = given['events'].filter(isRecord).flatMap(({ at, says }) => {
    if (typeof says !== 'string') return [];
    return [typeof at === 'number' && Number.isFinite(at) ? { at, says } : { says }];
  });
  return { source, url, events, ...(typeof assumed === 'string' ? { assumed } : {}) };
}

export function broken(title: string, detail: string): RunReading {
  return { ok: false, problem: { title, detail } };
}

function readHeader(header: UnknownRecord, events: readonly TraceEvent[]): TraceHeader {
  const text = (key: string, otherwise: string): string =>
    typeof header[key] === 'string' || typeof header[key] === 'number' ? String(header[key]) : otherwise;
  const settings = isRecord(header['settings'])
    ? Object.fromEntries(Object.entries(header['settings']).map(([key, value]) => [key, String(value)]))
    : {};
  const clients = isStrings(header['clients']) ? header['clients'] : [];
  const listed = isStrings(header['nodes']) ? header['nodes'] : [];
  const level = header['level'] === 'states' || header['level'] === 'off' ? header['level'] : 'events';
  const participants = withUnlisted(listed, clients, events);
  const { layout, messageTypes, roles, termName, plan, state } = header;
  return {
    format: TRACE_FORMAT,
    version: TRACE_VERSION,
    by: text('by', '?'),
    scenario: text('scenario', 'unnamed run'),
    ...(typeof header['file'] === 'string' ? { file: header['file'] } : {}),
    protocol: text('protocol', '?'),
    ...(typeof header['forkOf'] === 'string' ? { forkOf: header['forkOf'] } : {}),
    seed: text('seed', '?'),
    ...(typeof header['bug'] === 'string' ? { bug: header['bug'] } : {}),
    settings,
    level,
    ...participants,
    ...(isStrings(messageTypes) && { messageTypes }),
    ...(isStrings(roles) && { roles }),
    ...(isRecord(plan) && { plan }),
    ...(typeof state === 'string' && { state }),
    ...(typeof termName === 'string' && { termName }),
    ...(isLayoutOf(layout, participants.nodes) ? { layout } : {}),
  };
}

/**
 * Adds participants that appear in events but not in the header, so that each gets a lane. A participant is treated as
 * a client if its first event is an invocation, and otherwise as a node that joined later.
 */
function withUnlisted(
  nodes: readonly string[],
  clients: readonly string[],
  events: readonly TraceEvent[],
): { readonly nodes: readonly string[]; readonly clients: readonly string[] } {
  const seen = new Set([...nodes, ...clients]);
  const all = { nodes: [...nodes], clients: [...clients] };
  for (const event of events) {
    if (event.node === null || seen.has(event.node)) continue;
    seen.add(event.node);
    if (event.kind === 'invoke') all.clients.push(event.node);
    else all.nodes.push(event.node);
  }
  return all;
}

function readEvents(list: readonly unknown[], notices: string[]): readonly TraceEvent[] {
  const unknownKinds = new Map<string, number>();
  const events: TraceEvent[] = [];
  let malformed = 0;
  let last = -Infinity;
  let backwards = 0;
  const read = (item: unknown, contents?: EventContents, place = 0): void => {
    if (
      !isRecord(item) ||
      !Number.isFinite(item['id']) ||
      !Number.isFinite(item['time']) ||
      typeof item['kind'] !== 'string'
    ) {
      malformed += 1;
      return;
    }
    if (!KNOWN_KINDS.has(item['kind'])) {
      unknownKinds.set(item['kind'], (unknownKinds.get(item['kind']) ?? 0) + 1);
      return;
    }
    const event = contents === undefined ? readEvent({ ...item }) : new PackedEvent(readEvent(item), contents, place);
    if (event.time < last) backwards += 1;
    last = Math.max(last, event.time);
    events.push(event);
  };
  for (const item of list) {
    if (item instanceof EventChunk)
      item.outlines.forEach((outline, place) =>
        read(outline, item.contents[Math.floor(place / LINE_EVENTS)], place % LINE_EVENTS),
      );
    else read(item);
  }
  if (backwards > 0) {
    events.sort((a, b) => a.time - b.time || a.id - b.id);
    notices.push(`${backwards} events were out of order and have been sorted by time.`);
  }
  if (malformed > 0) notices.push(`Skipped ${malformed} entries that are not valid events.`);
  for (const [kind, count] of unknownKinds) {
    notices.push(
      `Skipped ${count} ${count === 1 ? 'event' : 'events'} of unknown kind “${kind}”. The run may come from a newer version of splitbrain.`,
    );
  }
  return events;
}

/** The optional fields of an event. A field whose value fails its test is dropped. */
const FIELD_TESTS = new Map<string, (value: unknown) => boolean>([
  ...['peer', 'name', 'why', 'output'].map((key) => [key, (value: unknown) => typeof value === 'string'] as const),
  ['msg', (value) => typeof value === 'number'],
  ['changes', Array.isArray],
  ['timers', (value) => Array.isArray(value) && value.every(isRecord)],
  ['decoded', (value) => Array.isArray(value) && value.every(isDecoded)],
  ['files', (value) => Array.isArray(value) && value.every(isFile)],
  ['statements', (value) => Array.isArray(value) && value.every(isStatement)],
  ['role', (value) => isRecord(value) && typeof value['name'] === 'string'],
]);

/** Repairs and decodes an event in place. */
function readEvent(event: Record<string, unknown>): TraceEvent {
  for (const key in event) if (FIELD_TESTS.get(key)?.(event[key]) === false) delete event[key];
  if (typeof event['node'] !== 'string') event['node'] = null;
  if (typeof event['cause'] !== 'number') event['cause'] = 0;
  if (event['body'] !== undefined) event['body'] = fromJson(event['body']);
  if (Array.isArray(event['changes'])) event['changes'] = event['changes'].filter(isChange).map(readChange);
  return event as unknown as TraceEvent;
}

function isDecoded(message: unknown): boolean {
  return isRecord(message) && isStrings([message['label'], message['detail'] ?? '']);
}

function isStatement(statement: unknown): boolean {
  return isRecord(statement) && isStrings([statement['text'], statement['result']]);
}

function isFile(file: unknown): boolean {
  if (!isRecord(file) || typeof file['path'] !== 'string') return false;
  const { content } = file;
  return (
    content === undefined ||
    (isRecord(content) && typeof content['size'] === 'number' && typeof content['text'] === 'string')
  );
}

function isChange(change: unknown): change is UnknownRecord {
  return isRecord(change) && Array.isArray(change['path']);
}

function readChange(change: UnknownRecord): Change {
  const path = change['path'] as readonly (string | number)[];
  return 'to' in change ? { path, to: fromJson(change['to']) } : { path };
}

function readHistory(list: unknown, notices: string[]): readonly HistoryEvent[] {
  if (!Array.isArray(list)) return [];
  const kept = list.filter(
    (item): item is UnknownRecord =>
      isRecord(item) &&
      Number.isFinite(item['index']) &&
      Number.isFinite(item['time']) &&
      ['invoke', 'ok', 'fail', 'info'].includes(String(item['type'])),
  );
  if (kept.length < list.length)
    notices.push(`${list.length - kept.length} entries of the client history could not be read.`);
  return kept.map(
    (item) => ({ ...item, f: String(item['f']), value: fromJson(item['value']) }) as unknown as HistoryEvent,
  );
}

function readFooter(footer: unknown, events: readonly TraceEvent[], notices: string[]): TraceFooter {
  const given = isRecord(footer) ? footer : {};
  if (!isRecord(footer)) notices.push('The run is truncated, so it has no verdict.');
  const verdict = given['verdict'] === 'ok' || given['verdict'] === 'violation' ? given['verdict'] : 'undecided';
  const violations = Array.isArray(given['violations'])
    ? given['violations'].filter(isRecord).map(
        (violation) =>
          ({
            ...violation,
            property: String(violation['property'] ?? 'unnamed property'),
            message: String(violation['message'] ?? ''),
            stack: Array.isArray(violation['stack']) ? violation['stack'].filter(isRecord) : undefined,
          }) as unknown as RecordedViolation,
      )
    : [];
  return {
    digest: typeof given['digest'] === 'string' ? given['digest'] : '',
    events: typeof given['events'] === 'number' ? given['events'] : events.length,
    virtualTimeUs: typeof given['virtualTimeUs'] === 'number' ? given['virtualTimeUs'] : (events.at(-1)?.time ?? 0),
    ending: typeof given['ending'] === 'string' ? (given['ending'] as TraceFooter['ending']) : 'finished',
    verdict,
    violations,
    marks: isRecord(given['marks']) ? (given['marks'] as TraceFooter['marks']) : {},
    ...(Array.isArray(given['notChecked']) ? { notChecked: given['notChecked'].filter(isNotChecked) } : {}),
    // In older traces, stalls are the only warnings.
    ...(isStrings(given['stalls']) ? { stalls: given['stalls'], warnings: given['stalls'] } : {}),
    ...(isStrings(given['warnings']) ? { warnings: given['warnings'] } : {}),
    ...(typeof given['whyUndecided'] === 'string' ? { whyUndecided: given['whyUndecided'] } : {}),
    ...(typeof given['missingViolation'] === 'string' ? { missingViolation: given['missingViolation'] } : {}),
    ...(areLoads(given['parts']) ? { parts: given['parts'] } : {}),
  };
}

function isNotChecked(item: unknown): item is NotChecked {
  return isRecord(item) && typeof item['check'] === 'string' && typeof item['reason'] === 'string';
}
