// The data that the main thread and a search worker exchange. Requests and replies are encoded with `v8.serialize`,
// because `postMessage` alone would turn a `Buffer` in a node's state into a `Uint8Array`.

import type { Call } from '../../../analysis/search/explore/search/coordinator.js';
import type { FileReads } from '../../input/loading/file-reads.js';
import type { SerializedError } from '../../workers/pool/jobs.js';
import type { ModelSource } from './load-model.js';

export interface SearchWorkerData {
  readonly source: ModelSource;
  /** The memory of the visited set. */
  readonly visited: SharedArrayBuffer;
  readonly bytesMax: number;
  readonly isAlone: boolean;
  /** One integer, shared by all workers: the latest round that has ended. */
  readonly endedRound: Int32Array;
  /** This worker's counters for the watchdog, indexed by `SHARED`. */
  readonly progress: Int32Array;
}

/**
 * A request for the outline of a model with these bounds; a request to build that model; a call of the built model's
 * searcher; or a request for its diagnostics.
 */
export type SearchRequest =
  | { readonly outline: ModelSource['bounds'] }
  | Pick<ModelSource, 'bounds' | 'known'>
  | Call
  | { readonly withGrowth: boolean };

export type SearchReply =
  | {
      readonly type: 'result';
      readonly result: unknown;
      /** How much the worker's heap, which holds the model's states, has grown since the model was built. */
      readonly heapBytes: number;
      readonly isHeapFull: boolean;
    }
  | InputRead
  | { readonly type: 'error'; readonly error: SerializedError };

/** Files, or an environment variable, that the scenario's code has read. This is not the answer to a request. */
export type InputRead =
  | { readonly type: 'reads'; readonly reads: FileReads }
  | { readonly type: 'variable'; readonly name: string };

/** The model's methods that run protocol code, and what to call that code. `SHARED.handler` is the index plus one. */
export const WATCHED_CALLS = [
  ['initial', 'the code that creates the initial state'],
  ['moves', 'a handler for a start, timer, request or fault'],
  ['deliveries', 'a message handler'],
  ['apply', 'an invariant or a handler'],
  ['violation', 'an invariant or a handler'],
  ['isValidEnd', 'the check of an end state'],
  ['unmetGoals', 'a liveness goal'],
  ['verify', 'a handler, an invariant or a goal'],
] as const;

/** The value of `SHARED.handler` while a user's sequential model runs within one of those calls. */
export const IN_CHECK = WATCHED_CALLS.length + 1;
