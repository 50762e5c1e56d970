/**
 * `splitbrain/fuzz`: find, shrink and explain failures in the current thread. `splitbrain/node` does this on all cores.
 *
 * @module splitbrain/fuzz
 */

export * from '../search/index.js';
