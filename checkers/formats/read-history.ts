import type { HistoryEvent, ProcessId } from '../../engine/history.js';
import { describeCause, causesOf, type HistoryProblem } from '../history/well-formed.js';
import { nearestName, showValue } from '../values.js';
import { detectFormat, empty, DETECTION_CHARS } from './detect-format.js';
import { NO_PROCESS, type LocatedEvent } from './event-shape.js';
import { FormatError } from './format-error.js';
import { historyFormats, type HistoryFormat } from './history-formats.js';
import { looksIndependent, notAPair, withKeys } from './independent-keys.js';
import { readJepsenLog } from './jepsen-log.js';
import { readJepsen, type JepsenOptions } from './jepsen.js';
import { JsonEvents } from './json-event.js';
import { jsonRecords } from './json-records.js';
import { JsonlReader } from './jsonl.js';
import { inferMissingFields } from './infer-missing-fields.js';
import { readPorcupineOperations } from './porcupine-operations.js';
import { readSessionLines } from './session-lines.js';
import type { Text } from './text-window.js';

/** The options of `readHistory`. */
export interface ReadOptions extends JepsenOptions {
  /** The input format. Detected from the start of the text if omitted. */
  readonly format?: HistoryFormat | 'auto';
  /** The file name to use in error messages. */
  readonly file?: string;
  /**
   * Leaves out a client's `info` that has no invocation, as Jepsen does, and says so in `notes`. The checkers refuse such an
   * event. It has no effect on `jsonl`, where that event is a mistake of the recorder. Default false.
   */
  readonly skipLoneInfos?: boolean;
}

/** The result of `readHistory`. */
export interface ReadHistory {
  /** The format that was given or detected. */
  readonly format: HistoryFormat;
  readonly history: readonly HistoryEvent[];
  /**
   * True if the `independent` option was omitted and the values were automatically detected as the `[key value]` pairs
   * of Jepsen's independent tests.
   */
  readonly takenForPairs: boolean;
  /**
   * True if the events are in real-time order. False for the `sessions` format, which records only the order within
   * each session.
   */
  readonly hasTimes: boolean;
  /** Maps an event's position (from 0, as in `HistoryProblem.at`) to its line number (from 1). */
  readonly lineOf: (at: number) => number;
  /** Sentences about the events that were left out. Absent if there are none. */
  readonly notes?: readonly string[];
}

/**
 * Parses a history in any supported format.
 *
 * @param text a string, or an iterable of chunks of any size for large files.
 * @throws FormatError with the line, the column, the offending text and what was expected.
 */
export function readHistory(text: Text, options: ReadOptions = {}): ReadHistory {
  try {
    const { head, whole } = beginning(text);
    const format =
      options.format === undefined || options.format === 'auto' ? detectFormat(head) : known(options.format);
    const all = collected(eventsOf(whole, format, options));
    const skips = options.skipLoneInfos === true && format !== 'jsonl';
    const { history, lines, notes } = skips ? withoutLoneInfos(all) : all;
    if (history.length === 0) throw empty();
    const lineOf = (at: number): number => lines[at] ?? 0;
    const pairs = format !== 'jsonl' && options.independent === undefined && looksIndependent(history);
    if (options.independent === true) checkPairs(history, lineOf);
    return {
      format,
      history: pairs || options.independent === true ? withKeys(history) : history,
      takenForPairs: pairs,
      hasTimes: format !== 'sessions',
      lineOf,
      ...(notes && { notes }),
    };
  } catch (error) {
    throw error instanceof FormatError && options.file !== undefined ? error.inFile(options.file) : error;
  }
}

interface Collected extends Pick<ReadHistory, 'history' | 'notes'> {
  readonly lines: readonly number[];
}

function withoutLoneInfos(all: Collected): Collected {
  const lone = loneInfos(all.history);
  const [first] = lone;
  if (first === undefined || lone.size === all.history.length) return all;
  return {
    history: all.history.filter((_, at) => !lone.has(at)),
    lines: all.lines.filter((_, at) => !lone.has(at)),
    notes: [loneInfosNote(all.history[first]!, all.lines[first]!, lone.size)],
  };
}

function collected(events: Iterable<LocatedEvent>): Collected {
  const history: HistoryEvent[] = [];
  const lines: number[] = [];
  let isWhole = false;
  for (const { event, line } of events) {
    history.push(event);
    lines.push(line);
    isWhole ||= event.type === 'invoke';
  }
  if (isWhole && !history.some(({ process }) => process === NO_PROCESS)) return { history, lines };
  const all = inferMissingFields(history.map((event, i) => ({ event, line: lines[i] as number })));
  return { history: all.map(({ event }) => event), lines: all.map(({ line }) => line) };
}

/** @throws FormatError at the first value that is not a pair. */
function checkPairs(history: readonly HistoryEvent[], lineOf: (at: number) => number): void {
  const at = history.findIndex(notAPair);
  if (at === -1) return;
  throw new FormatError({
    code: 'bad-event',
    line: lineOf(at),
    column: 1,
    value: showValue(history[at]?.value),
    expected: 'a [key, value] pair, as in independent tests',
    hint: 'Omit --independent if the values are not pairs.',
  });
}

/** Returns enough of the input to detect its format, together with the complete input for the parser. */
function beginning(text: Text): { readonly head: string; readonly whole: Text } {
  if (typeof text === 'string') return { head: text, whole: text };
  const pieces = text[Symbol.iterator]();
  let head = '';
  for (let next = pieces.next(); next.done !== true; next = pieces.next()) {
    head += next.value;
    if (head.length >= DETECTION_CHARS) break;
  }
  const rest: Iterable<string> = { [Symbol.iterator]: () => pieces };
  return { head, whole: joined(head, rest) };
}

function* joined(head: string, rest: Iterable<string>): Generator<string, void> {
  yield head;
  yield* rest;
}

function eventsOf(text: Text, format: HistoryFormat, options: ReadOptions): Iterable<LocatedEvent> {
  switch (format) {
    case 'jsonl':
      return readJsonl(text);
    case 'json':
      return readJson(text);
    case 'jepsen':
      return readJepsen(text, options);
    case 'jepsen-log':
      return readJepsenLog(text);
    case 'etcd-log':
      return readJepsenLog(text, true);
    case 'porcupine':
      return readPorcupineOperations(text);
    case 'sessions':
      return readSessionLines(text);
  }
}

function* readJsonl(text: Text): Generator<LocatedEvent, void> {
  const reader = new JsonlReader();
  for (const piece of typeof text === 'string' ? [text] : text) yield* reader.push(piece);
  yield* reader.end();
}

function* readJson(text: Text): Generator<LocatedEvent, void> {
  const events = new JsonEvents();
  for (const line of jsonRecords(text)) yield { event: events.read(line), line: line.number };
}

function known(format: string): HistoryFormat {
  if (Object.hasOwn(historyFormats, format)) return format as HistoryFormat;
  const names = Object.keys(historyFormats);
  const near = nearestName(format, names);
  const hint = near === undefined ? 'Omit the format to have it detected.' : `Did you mean ${near}?`;
  throw new FormatError({
    code: 'unknown-format',
    line: 1,
    column: 1,
    value: format,
    expected: `one of the formats ${names.join(', ')}`,
    hint,
  });
}

/**
 * Formats the problems in a history. Problems with the same cause share one line, which gives the location of the first
 * occurrence.
 */
export function locateProblems(problems: readonly HistoryProblem[], read: ReadHistory, file = '<history>'): string[] {
  return causesOf(problems).map((cause) => `${file}:${read.lineOf(cause.first.at)}: ${describeCause(cause)}`);
}

/**
 * Returns the positions of the clients' `info` events that complete no operation. Jepsen's checkers skip them, and some tests
 * record remarks in this way.
 */
function loneInfos(history: readonly HistoryEvent[]): Set<number> {
  const lone = new Set<number>();
  const pending = new Set<ProcessId>();
  for (const [at, { type, process }] of history.entries()) {
    if (process === 'nemesis') continue;
    if (type === 'invoke') pending.add(process);
    else if (!pending.delete(process) && type === 'info') lone.add(at);
  }
  return lone;
}

/** @param line the line of `first` */
function loneInfosNote(first: HistoryEvent, line: number, count: number): string {
  const others = count === 1 ? '' : `, and ${count - 1} more`;
  return `Ignored an info without an invocation, as Jepsen does (${first.f} by process ${first.process} at line ${line}${others}).`;
}
