import type { HistoryEvent } from '../history.js';

/**
 * The argument of each completed operation that asked with a list, such as the steps of a transaction. A refusal does
 * not repeat it, and a further field of the event would change stored histories.
 */
export const askedLists = new WeakMap<HistoryEvent, readonly unknown[]>();
