/*
 * Names that `splitbrain/checkers` had when its inner parts were still exported. Programs that use them go on working; our own rooms
 * import such parts from their files.
 */

export type { Standpoint } from './linearizability/frontier-summary.js';
export { weakIsolation, type WeakIsolationResult } from './transactions/weak-isolation.js';
export {
  /** @deprecated Use `formatTransactions`. */
  formatWeakIsolation,
} from './transactions/format-transactions.js';
export {
  /** @deprecated `readHistory` recognises the format, and says which one it was. */
  detectFormat,
} from './formats/detect-format.js';
export {
  /** @deprecated Use the type `HistoryFormat`. */
  historyFormats,
} from './formats/history-formats.js';
export {
  /** @deprecated Use `lineOf` of what `readHistory` gives. */
  locateProblem,
} from './formats/read-history.js';
export {
  /** @deprecated Use `readHistory`. */
  JsonlReader,
  /** @deprecated Use `writeJsonl`. */
  jsonlLine,
} from './formats/jsonl.js';
export {
  /** @deprecated Use `readHistory`. */
  type LocatedEvent,
} from './formats/event-shape.js';
export {
  /** @deprecated Use `writeJepsen`. */
  jepsenLine,
} from './formats/write-jepsen.js';
export {
  /** @deprecated `formatVerdict` and the other reports are legible. */
  legible,
} from './report/legible.js';
export {
  /** @deprecated `transactions` gives a verdict for the level that is asked for. */
  breaks,
} from './transactions/transactions.js';
