/**
 * `splitbrain/runtime`: run ordinary asynchronous JavaScript programs and npm packages in a simulation.
 *
 * @module splitbrain/runtime
 */

export * from '../runtime/index.js';
export * from '../applications/index.js';
