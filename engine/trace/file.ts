import { withFaultAction } from './old-fault-sentences.js';
import { formatValue } from '../content/format-plain.js';
import { emptyChoiceLog, type ChoiceLog } from '../random/choices.js';
import { UsageError } from '../../base/errors.js';
import type { HistoryEvent } from '../history.js';
import { fromJson, toJson } from '../content/plain.js';
import {
  TRACE_FORMAT,
  TRACE_VERSION,
  type RunRecord,
  type TraceEvent,
  type TraceFooter,
  type TraceHeader,
} from './record.js';
import { withPresentLabel } from '../random/earlier-stream.js';

/**
 * Trace files are JSON Lines: the header, one line per event, the choice log in chunks, and the footer. Every line ends
 * with `"h"`, a checksum of that line and all earlier ones, so a reader can locate any removed, reordered or edited
 * line.
 */

const CHOICES_PER_LINE = 1_000;
const EXCERPT_CHARS = 60;
const CHECKSUM = /,"h":"([0-9a-f]{8})"\}$/;
const CHECKSUM_START = 0x811c9dc5;

/** Thrown for an invalid trace file. `line` is the one-based number of the offending line. */
export class TraceFileError extends UsageError {
  override readonly name = 'TraceFileError';
  constructor(
    code: string,
    readonly line: number,
    message: string,
    hint?: string,
  ) {
    super(code, `line ${line}: ${message}`, hint);
  }
}

/** Yields the lines of a trace file, without line endings. */
export function* writeTrace(
  header: TraceHeader,
  events: Iterable<TraceEvent>,
  choices: ChoiceLog | null,
  footer: TraceFooter,
): Generator<string> {
  let checksum = CHECKSUM_START;
  const line = (content: object): string => {
    const text = JSON.stringify(content);
    checksum = chain(checksum, text);
    return `${text.slice(0, -1)},"h":"${checksum.toString(16).padStart(8, '0')}"}`;
  };
  yield line(header);
  for (const event of events) yield line(eventToJson(event));
  if (choices !== null) yield* choiceLines(choices, line);
  yield line({ footer });
}

function* choiceLines(choices: ChoiceLog, line: (content: object) => string): Generator<string> {
  let named = 0;
  for (let from = 0; from < choices.values.length; from += CHOICES_PER_LINE) {
    const which = choices.which.slice(from, from + CHOICES_PER_LINE);
    const last = which.reduce((most, stream) => Math.max(most, stream), named - 1);
    const streams = choices.streams.slice(named, last + 1);
    named = Math.max(named, last + 1);
    yield line({ choices: { streams, which, values: choices.values.slice(from, from + CHOICES_PER_LINE) } });
  }
}

function eventToJson(event: TraceEvent): object {
  return {
    ...event,
    ...(event.body === undefined ? {} : { body: toJson(event.body) }),
    ...(event.changes === undefined
      ? {}
      : {
          changes: event.changes.map(({ path, ...to }) =>
            'to' in to ? { path, to: toJson(to.to ?? null) } : { path },
          ),
        }),
  };
}

/** The contents of a trace file other than its events. */
export interface TraceFrame {
  readonly header: TraceHeader;
  readonly footer: TraceFooter;
  readonly choices: ChoiceLog | null;
}

/** A parsed trace file. */
export interface TraceFile extends RunRecord, TraceFrame {}

/**
 * Parses the lines of a trace file.
 * @throws TraceFileError if the file is not a trace, has an unsupported version, is truncated or has been modified
 */
export function readTrace(lines: Iterable<string>): TraceFile {
  const events: TraceEvent[] = [];
  const frame = readTraceEvents(lines, (event) => events.push(event));
  return { ...frame, events, history: historyOf(events) };
}

/**
 * Parses a trace file that may not fit in memory. Each event is passed to `take` and is not retained.
 * @param lines the lines without `\n`; a trailing `\r` is ignored
 * @throws TraceFileError in the same cases as `readTrace`
 */
export function readTraceEvents(lines: Iterable<string>, take: (event: TraceEvent) => void): TraceFrame {
  let checksum = CHECKSUM_START;
  let header: TraceHeader | null = null;
  let footer: TraceFooter | null = null;
  const choices = emptyChoiceLog();
  let number = 0;
  let events = 0;
  for (const line of lines) {
    number++;
    const text = stripEditorMarks(line, number);
    if (text.trim() === '') continue;
    if (footer !== null)
      throw new TraceFileError(
        'trace-tail',
        number,
        'unexpected content after the footer, which must be the last line of a trace',
      );
    const [content, next] = readLine(text, number, checksum, header === null);
    checksum = next;
    if (header === null) header = checkHeader(content, number);
    else if ('footer' in content) footer = content['footer'] as TraceFooter;
    else if ('choices' in content) addChoices(choices, content['choices'] as ChoiceLog, number);
    else take(withFaultAction(toEvent(content, number, ++events)));
  }
  if (header === null)
    throw new TraceFileError('trace-empty', Math.max(1, number), 'the file is empty (expected a trace)');
  if (footer === null) {
    throw new TraceFileError(
      'trace-truncated',
      number,
      'the footer is missing: the file was truncated, or the run was killed',
    );
  }
  return { header, footer, choices: choices.values.length === 0 ? null : choices };
}

/** Strips the byte order mark and the carriage returns that some editors, and git on Windows, add. */
function stripEditorMarks(line: string, number: number): string {
  const from = number === 1 && line.startsWith('\ufeff') ? 1 : 0;
  return line.slice(from, line.endsWith('\r') ? -1 : undefined);
}

/** Extracts the client history from the events of a trace. */
export function historyOf(events: Iterable<TraceEvent>): HistoryEvent[] {
  const history: HistoryEvent[] = [];
  for (const event of events) {
    const { kind } = event;
    if (kind === 'invoke' || kind === 'ok' || kind === 'fail' || kind === 'info')
      history.push(event.body as unknown as HistoryEvent);
  }
  return history;
}

/**
 * The maximum length of a line. Longer lines are rejected without being parsed, because parsing a line takes several
 * times its size in memory.
 */
const LINE_CHARS_MAX = 16 * 1024 * 1024;

function readLine(text: string, number: number, checksum: number, first: boolean): [Record<string, unknown>, number] {
  if (text.length > LINE_CHARS_MAX) {
    const found = `${text.length} characters, starting with ${formatValue(text, EXCERPT_CHARS)}`;
    throw new TraceFileError(
      'trace-line',
      number,
      `the line is too long: expected at most ${LINE_CHARS_MAX} characters, got ${found}`,
    );
  }
  const match = CHECKSUM.exec(text);
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch (problem) {
    // A complete line always ends with its checksum.
    const isCut = match === null && text.startsWith('{');
    const hint = isCut
      ? 'the line is incomplete; the file may have been truncated'
      : 'a trace has one JSON object per line';
    throw new TraceFileError(
      'trace-json',
      number,
      `${formatValue(text, EXCERPT_CHARS)} is not valid JSON (${(problem as Error).message})`,
      hint,
    );
  }
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new TraceFileError('trace-json', number, 'expected a JSON object');
  }
  const fields = content as Record<string, unknown>;
  // Check the version first, because another version may compute checksums differently.
  if (first) checkHeader(fields, number);
  const body = match === null ? text : `${text.slice(0, match.index)}}`;
  const next = chain(checksum, body);
  if (match === null || match[1] !== next.toString(16).padStart(8, '0')) {
    throw new TraceFileError(
      'trace-changed',
      number,
      'checksum mismatch: this line or an earlier one was modified',
      'traces cannot be edited; to change a run, edit a repro or the scenario',
    );
  }
  return [fields, next];
}

function checkHeader(content: Record<string, unknown>, number: number): TraceHeader {
  if (content['format'] !== TRACE_FORMAT) {
    throw new TraceFileError(
      'trace-format',
      number,
      `"format": expected "${TRACE_FORMAT}", got ${formatValue(content['format'], EXCERPT_CHARS)}`,
    );
  }
  if (content['version'] !== TRACE_VERSION) {
    throw new TraceFileError(
      'trace-version',
      number,
      `the trace has version ${formatValue(content['version'], EXCERPT_CHARS)}, but this release of splitbrain reads version ${TRACE_VERSION}`,
      'run the scenario again with the same seed',
    );
  }
  return content as unknown as TraceHeader;
}

function toEvent(content: Record<string, unknown>, number: number, id: number): TraceEvent {
  if (content['id'] !== id || typeof content['kind'] !== 'string' || typeof content['time'] !== 'number') {
    throw new TraceFileError('trace-event', number, `expected event ${id}`);
  }
  const { h: _, body, changes, ...rest } = content;
  return {
    ...rest,
    ...(body === undefined ? {} : { body: fromJson(body) }),
    ...(changes === undefined
      ? {}
      : {
          changes: (changes as { path: (string | number)[]; to?: unknown }[]).map((change) =>
            'to' in change ? { path: change.path, to: fromJson(change.to) } : { path: change.path },
          ),
        }),
  } as unknown as TraceEvent;
}

function addChoices(log: ChoiceLog, piece: ChoiceLog, number: number): void {
  if (!Array.isArray(piece.streams) || !Array.isArray(piece.which) || !Array.isArray(piece.values)) {
    throw new TraceFileError(
      'trace-choices',
      number,
      'expected "choices" to contain the arrays streams, which and values',
    );
  }
  log.streams.push(...piece.streams.map(String).map(withPresentLabel));
  log.which.push(...piece.which);
  log.values.push(...piece.values);
}

/** FNV-1a over UTF-16 code units, continued from the previous line's checksum. */
function chain(checksum: number, text: string): number {
  let hash = checksum;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
