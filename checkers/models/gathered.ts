import type { Value } from '../../engine/history.js';

/**
 * The effect or result of one operation on an object that accumulates updates, such as a set, a list or a counter. The
 * result of a read depends only on which updates it sees (and, for a list, on their order). This makes it possible to
 * check levels weaker than sequential consistency.
 */
export type Gathered =
  | { readonly adds: Value }
  | { readonly removes: Value }
  /** A read of all elements. `ordered` is true for lists. */
  | { readonly shows: readonly Value[]; readonly ordered: boolean }
  /** A membership query and its result. */
  | { readonly asks: Value; readonly there: boolean }
  | { readonly amount: number }
  | { readonly sum: number };
