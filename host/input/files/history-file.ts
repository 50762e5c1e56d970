import type { ModelOptions } from '../../../checkers/index.js';
import { etcdLogLines, porcupineKvLines } from '../../../checkers/formats/write-porcupine.js';
import { jepsenLines } from '../../../checkers/formats/write-jepsen.js';
import { jsonlLine } from '../../../checkers/formats/jsonl.js';
import { spelledOut } from '../../../checkers/formats/spelled-out.js';
import type { HistoryEvent } from '../../../engine/index.js';
import { UsageError } from '../../../base/errors.js';
import { formatExtensionOf } from './files.js';
import { writeOutput } from '../../output/write-output.js';

type Write = (history: readonly HistoryEvent[], known: ModelOptions) => Iterable<string>;

/**
 * The history writer for each file extension. When changing this table, also update the help text in
 * `HISTORY_FORMATS_HELP`.
 */
const WRITERS: ReadonlyMap<string, Write> = new Map<string, Write>([
  ['.edn', (history) => jepsenLines(history)],
  // Porcupine assumes an empty initial state and takes read results literally, so rewrite the history to make the
  // initial value and the meaning of null reads explicit.
  ['.txt', (history, known) => porcupineKvLines(spelledOut(history, known))],
  ['.log', (history, known) => etcdLogLines(spelledOut(history, known))],
]);

/**
 * Writes a history in the format given by the file extension, or as JSON lines by default.
 *
 * @param known options that the history was checked with, such as its initial value
 * @throws UsageError if the format cannot represent the history; nothing is written in that case
 */
export function writeHistoryFile(file: string, history: readonly HistoryEvent[], known: ModelOptions = {}): void {
  const write = WRITERS.get(formatExtensionOf(file)) ?? jsonLines;
  try {
    writeOutput(file, write(history, known), { kind: 'history' });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new UsageError(
      'history-format',
      `${file}: ${error.message}`,
      'use .jsonl or .edn, which can represent any history',
    );
  }
}

function* jsonLines(history: readonly HistoryEvent[]): Generator<string, void> {
  for (const event of history) yield `${jsonlLine(event)}\n`;
}
