import { isValueRecord } from '../values.js';
import { FormatError, placeOf } from './format-error.js';
import type { HistoryFormat } from './history-formats.js';
import { LOGGED } from './jepsen-log.js';
import { jsonFault } from './json-fault.js';
import { jsonRecords } from './json-records.js';
import { isPorcupineOperation } from './porcupine-operations.js';

/** The number of leading characters used to detect the format. */
export const DETECTION_CHARS = 64 * 1024;

/** The pattern that each format starts with, after whitespace and comments. */
const BEGINNINGS: readonly (readonly [RegExp, HistoryFormat])[] = [
  [/^[A-Z]+\s+[\w.]+\s+-\s/, 'etcd-log'],
  [/^(?:[A-Z]+\s|\d{4}-\d\d-\d\d[ T]\d\d:)/, 'jepsen-log'],
  [/^(?:\d+|:nemesis)\s+:\w+\s/, 'jepsen-log'],
  [/^[rw](?:\s*\(|\s+\d+\s+\d+\s)/i, 'sessions'],
  [/^(?:[{[(][\s,]*[:#{[;\])}^]|#[a-zA-Z_][\w.]*\s*\{|#[_:]|\^)/, 'jepsen'],
];

/**
 * Detects the format from the first token that is neither whitespace nor a comment.
 *
 * @throws FormatError if the text matches no known format.
 */
export function detectFormat(text: string): HistoryFormat {
  const head = text.slice(0, DETECTION_CHARS);
  const at =
    /^(?:[\s,\ufeff]|;[^\n]*\n?|\/\/[^\n]*\n?|#(?![a-zA-Z_:{][^\n]*\{|_)[^\n]*\n?)*/.exec(head)?.[0].length ?? 0;
  const start = head.slice(at, at + 200);
  if (start === '') throw empty();
  if (/^(?:\[\s*)?\{\s*"/.test(start)) return jsonFormat(head.slice(at));
  const format = BEGINNINGS.find(([pattern]) => pattern.test(start))?.[1];
  if (format !== undefined) return format;
  if (LOGGED.test(head)) return 'jepsen-log';
  throw new FormatError({
    code: 'unknown-format',
    ...placeOf(text, at),
    value: start.slice(0, 40),
    expected: 'a history (JSON events, EDN maps or a Jepsen log)',
    hint: start.startsWith('JEPSEN')
      ? 'Only Jepsen can read test.jepsen. Pass the history.edn in the same folder instead.'
      : 'If the file is in a supported format, specify the format explicitly.',
  });
}

function jsonFormat(head: string): HistoryFormat {
  const first = firstRecord(head);
  if (isValueRecord(first) && isPorcupineOperation(first)) return 'porcupine';
  if (head.startsWith('[')) return 'json';
  const end = head.indexOf('\n');
  // If the first object continues on the next line, the file is ordinary JSON rather than JSON Lines.
  return end !== -1 && jsonFault(head.slice(0, end))?.truncated === true ? 'json' : 'jsonl';
}

/** Returns the first record, or undefined if it is invalid JSON or does not end within `head`. */
function firstRecord(head: string): unknown {
  try {
    const record = jsonRecords(head).next();
    return record.done === true ? undefined : (JSON.parse(record.value.text) as unknown);
  } catch {
    // The format's parser will report the error with its position.
    return undefined;
  }
}

export function empty(): FormatError {
  return new FormatError({
    code: 'empty',
    line: 1,
    column: 1,
    value: '',
    expected: 'a history',
    hint: 'The file contains no events.',
  });
}
