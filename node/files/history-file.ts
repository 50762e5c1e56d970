import type { ModelOptions } from '../../checkers/index.js';
import { etcdLogLines, porcupineKvLines } from '../../checkers/formats/write-porcupine.js';
import { jepsenLines } from '../../checkers/formats/write-jepsen.js';
import { jsonlLine } from '../../checkers/formats/jsonl.js';
import { spelledOut } from '../../checkers/formats/spelled-out.js';
import type { HistoryEvent } from '../../engine/index.js';
import { UsageError } from '../../engine/errors.js';
import { endingOf, writeWhole } from './files.js';

type Write = (history: readonly HistoryEvent[], known: ModelOptions) => Iterable<string>;

/** By the endings that such files have where they come from. `HISTORY_ENDINGS` tells of them in the help. */
const WRITERS: ReadonlyMap<string, Write> = new Map<string, Write>([
  ['.edn', (history) => jepsenLines(history)],
  // Porcupine's readers begin with nothing, and take what was read as it stands.
  ['.txt', (history, known) => porcupineKvLines(spelledOut(history, known))],
  ['.log', (history, known) => etcdLogLines(spelledOut(history, known))],
]);

/**
 * Writes a history in the format that the file's name ends in, JSON lines otherwise.
 *
 * @param known what it was judged by, beside what it says itself
 * @throws UsageError for what the format cannot say; then nothing is written.
 */
export function writeHistoryFile(file: string, history: readonly HistoryEvent[], known: ModelOptions = {}): void {
  const write = WRITERS.get(endingOf(file)) ?? jsonLines;
  try {
    writeWhole(file, write(history, known));
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new UsageError('history-format', `${file}: ${error.message}`, 'a name that ends in .jsonl or .edn takes all');
  }
}

function* jsonLines(history: readonly HistoryEvent[]): Generator<string, void> {
  for (const event of history) yield `${jsonlLine(event)}\n`;
}
