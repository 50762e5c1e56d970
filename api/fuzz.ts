/**
 * `splitbrain/fuzz`: find, shrink and explain failures in the current thread. To use all cores, see `splitbrain/node`.
 *
 * @module splitbrain/fuzz
 */

export * from '../search/index.js';
