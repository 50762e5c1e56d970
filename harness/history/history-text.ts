import { FormatError, readHistory, type ReadHistory, type ReadOptions } from '../../checkers/index.js';

const EMPTY: ReadHistory = { format: 'jepsen', history: [], takenForPairs: false, hasTimes: true, lineOf: () => 0 };

/**
 * Reads a history file for `check` and for the visualizer. Unlike `readHistory`, it sets `skipLoneInfos`, and reads a
 * file without events as an empty history, whose check is `undecided`.
 *
 * @throws FormatError
 */
export function readHistoryText(pieces: Iterable<string>, options: ReadOptions & { file: string }): ReadHistory {
  try {
    return readHistory(pieces, { ...options, skipLoneInfos: true });
  } catch (error) {
    if (error instanceof FormatError && error.code === 'empty') return EMPTY;
    throw error;
  }
}
