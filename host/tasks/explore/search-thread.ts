import { deserialize, serialize } from 'node:v8';
import type { Worker } from 'node:worker_threads';
import { UsageError } from '../../../base/errors.js';
import { formatDuration, ms } from '../../../engine/time.js';
import { RunawayHandler, WorkerFailure } from '../../workers/pool/executor.js';
import { isDebugged } from '../../workers/pool/is-debugged.js';
import { HANG_MS, LOADING_MS, POLL_MS } from '../../workers/pool/job-watchdog.js';
import { LOADING, SHARED } from '../../workers/pool/jobs.js';
import { deserializeError, outOfMemory } from '../../workers/pool/pool.js';
import { smallHeapError, startThread } from '../../workers/pool/start-thread.js';
import { serializeError } from '../../workers/pool/serialize-error.js';
import { ShareOfProcess, StepWatch, threadUsage } from '../../workers/pool/thread-time.js';
import {
  IN_CHECK,
  WATCHED_CALLS,
  type InputRead,
  type SearchReply,
  type SearchRequest,
  type SearchWorkerData,
} from './worker-protocol.js';

/** After an abort, a step gets this long to return before the search ends without a result. */
const ABORTING_MS = 1_000;

/** A search worker with a watchdog. It answers one request at a time. After a failure, every request is rejected. */
export class SearchThread {
  heapBytes = 0;
  isHeapFull = false;
  private readonly progress = new Int32Array(new SharedArrayBuffer(4 * SHARED.length));
  private readonly worker: Worker;
  private readonly watchdog: NodeJS.Timeout;
  private pending: { resolve(result: unknown): void; reject(error: unknown): void } | undefined;
  private failure: { readonly error: unknown } | undefined;

  constructor(
    data: Omit<SearchWorkerData, 'progress'>,
    threadCount: number,
    onRead: (read: InputRead) => void,
    signal: AbortSignal | undefined,
  ) {
    // The bundler can put this module in any subfolder of dist.
    const entry = new URL('../workers/search-worker.js', import.meta.url);
    this.worker = startThread(entry, { ...data, progress: this.progress } satisfies SearchWorkerData);
    this.worker.on('message', (bytes: Uint8Array) => {
      const reply = deserialize(bytes) as SearchReply;
      if (reply.type === 'reads' || reply.type === 'variable') return onRead(reply);
      if (reply.type === 'error') return this.fail(deserializeError(reply.error, 0));
      ({ heapBytes: this.heapBytes, isHeapFull: this.isHeapFull } = reply);
      this.pending?.resolve(reply.result);
    });
    this.worker.on('error', (error: Error) => this.fail(this.explain(error)));
    this.worker.on('exit', (status) => this.fail(new WorkerFailure(`a search worker exited with status ${status}`, 0)));
    this.watchdog = this.startWatchdog(data.source.target, threadCount, signal);
  }

  ask(request: SearchRequest): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.pending = { resolve, reject };
      if (this.failure === undefined) this.worker.postMessage(serialize(request));
      else this.pending.reject(this.failure.error);
    });
  }

  /** Returns a function that names the protocol code that is running now, if it has still not returned by then. */
  watchStep(): () => string | undefined {
    const step = Atomics.load(this.progress, SHARED.steps);
    return () => (Atomics.load(this.progress, SHARED.steps) === step ? this.running() : undefined);
  }

  /** Does not wait, because a thread that is blocked in a native call cannot be stopped. */
  close(): void {
    clearInterval(this.watchdog);
    void this.worker.terminate();
    this.worker.unref();
  }

  private fail(error: unknown): void {
    this.failure ??= { error };
    this.pending?.reject(this.failure.error);
  }

  private running(): string | undefined {
    const handler = Atomics.load(this.progress, SHARED.handler);
    return handler === IN_CHECK ? "a function of the check's model" : WATCHED_CALLS[handler - 1]?.[1];
  }

  private explain(error: Error): Error {
    if (!outOfMemory(error)) return deserializeError(serializeError(error), 0);
    const message = `${this.running() ?? 'the search'} ran out of memory`;
    return (
      smallHeapError(this.worker) ??
      new UsageError('memory', message, 'look for a handler that allocates without limit, or lower the bounds')
    );
  }

  private startWatchdog(target: string, threadCount: number, signal: AbortSignal | undefined): NodeJS.Timeout {
    const [steps, loading, aborting] = [new StepWatch(HANG_MS), new StepWatch(LOADING_MS), new StepWatch(ABORTING_MS)];
    const share = new ShareOfProcess();
    return setInterval(() => {
      const at = (field: number): number => Atomics.load(this.progress, field);
      const usage = threadUsage(at(SHARED.thread)) ?? share.use(threadCount, POLL_MS);
      const handler = at(SHARED.handler);
      const step = handler === 0 ? 0 : at(SHARED.steps) + 1;
      if (signal?.aborted === true) Atomics.store(this.progress, SHARED.stop, 1);
      if (signal?.aborted === true && aborting.look(step, usage, POLL_MS) !== null) return this.fail(signal.reason);
      if (isDebugged()) return;
      if (loading.look(handler === LOADING ? 1 : 0, usage, POLL_MS) !== null) {
        const message = `${target} has not finished loading after ${formatDuration(ms(LOADING_MS))}`;
        return this.fail(
          new UsageError('scenario-code', message, 'check its top-level code for an infinite loop or wait'),
        );
      }
      const hang = steps.look(handler > 0 ? step : 0, usage, POLL_MS);
      if (hang === null) return;
      const problem = hang === 'loops' ? 'is stuck in a loop' : 'is blocked';
      const message = `${this.running()} ${problem}: it has not returned after ${formatDuration(ms(HANG_MS))}`;
      this.fail(new RunawayHandler(message, 'handlers-return', 0));
    }, POLL_MS);
  }
}
