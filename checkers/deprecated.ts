/*
 * Deprecated exports of `splitbrain/checkers`, kept for compatibility. Code in this repository imports these names
 * directly from the modules that define them.
 */

import { exchanger } from './models/interval-sequential.js';
import type { AnyModel } from './models/model.js';
import { builtInModels } from './models/registry.js';

export type { Standpoint } from './linearizability/frontier-summary.js';
export { weakIsolation, type WeakIsolationResult } from './transactions/weak-isolation.js';
export {
  /** @deprecated Use `formatTransactions`. */
  formatWeakIsolation,
} from './report/format-transactions.js';
export {
  /** @deprecated Use `readHistory`, which detects the format and returns it. */
  detectFormat,
} from './formats/detect-format.js';
export {
  /** @deprecated Use the type `HistoryFormat`. */
  historyFormats,
} from './formats/history-formats.js';
export {
  /** @deprecated Use `lineOf` on the result of `readHistory`. */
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
  /** @deprecated `formatVerdict` and the other reports already escape control characters. */
  legible,
} from './report/legible.js';
export {
  /** @deprecated Use `transactions`, which returns a verdict for the requested level. */
  breaks,
} from './transactions/transactions.js';

/** @deprecated Use `builtInModels`. This list never grows, because programs may rely on its entries. */
export const models: readonly AnyModel[] = Object.freeze(builtInModels.slice(0, builtInModels.indexOf(exchanger) + 1));
