import type { Worker, WorkerOptions } from 'node:worker_threads';

/** The part of a `ScriptLoader` that the modules which it has loaded can use. */
export interface ActiveLoader {
  /** Returns the exports of a file of the bundle. */
  load(url: URL): unknown;
  /** Starts a thread that uses the same kind of loader. */
  startWorker(entry: URL, options: WorkerOptions): Worker;
  /** Stores the code that this thread had to compile. Call it after typical work, because V8 compiles lazily. */
  save(): void;
}

/** The loader of this module, or undefined if Node has loaded it. */
export const activeLoader = (import.meta as { readonly loader?: ActiveLoader }).loader;
