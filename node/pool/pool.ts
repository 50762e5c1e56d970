import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { UsageError } from '../../engine/errors.js';
import { isProgramStep } from '../../engine/programs/step-name.js';
import { formatDuration, ms, type Micros } from '../../engine/time.js';
import { partialName, removeAbandoned, removeIfExists } from '../files/files.js';
import { RunawayHandler, WorkerFailure, type Executor, type SubmitOptions } from './executor.js';
import type { InThreadRunner } from './in-thread-runner.js';
import { isDebugged } from './is-debugged.js';
import type { RunningJob } from './job-runner.js';
import { LOADING, SHARED, type SerializedError, type Job, type ResultOf, type WorkerMessage } from './jobs.js';
import { MemoryWatch } from './memory-watch.js';
import { smallHeapError, startThread } from './start-thread.js';
import { ShareOfProcess, StepWatch, threadUsage, type Hang } from './thread-time.js';

/** A handler that uses this much CPU time in one step is considered hung. */
const HANG_MS_DEFAULT = 10_000;
export const HANG_MS = hangMs(process.env['SPLITBRAIN_HANG_MS']);
/** Loading gets a longer limit, because it may compile TypeScript. */
export const LOADING_MS = 5 * HANG_MS;
/** How long to wait for a thread to terminate. A thread in a native call cannot stop until the call returns. */
const TERMINATE_MS = 500;
/** The CPU time allowed for a cancelled history check to return its partial result. */
const STOPPING_MS = 500;
export const POLL_MS = Math.min(250, HANG_MS / 4);

function hangMs(text: string | undefined): number {
  const value = Number(text);
  return text !== undefined && value >= 1 && Number.isFinite(value) ? value : HANG_MS_DEFAULT;
}

function neverReturned(handler: string, lost: Hang, steps: number, seedIndex: number): RunawayHandler {
  const limit = formatDuration(ms(HANG_MS));
  const loops = isProgramStep(handler)
    ? `it has not returned to the event loop after ${limit} of CPU time, in step ${steps}; a loop that awaits only promises or ticks never lets timers and I/O run`
    : `it has not returned after ${limit} of CPU time, in step ${steps}`;
  const what =
    lost === 'loops'
      ? `is stuck in a loop: ${loops}`
      : `is blocked: it has been waiting for ${limit}, in step ${steps}`;
  return new RunawayHandler(`${handler} ${what}`, 'handlers-return', seedIndex);
}

/**
 * The kinds of job that return a partial result when cancelled. Any other job is cancelled by terminating its thread.
 */
const STOPS_EARLY: ReadonlySet<Job['kind']> = new Set([
  'seeds',
  'trials',
  'zoo',
  'generic-bug',
  'generic-control',
  'check',
]);

/** The state that a pool shares with its workers. */
interface PoolState {
  /** The number of threads that are running a job. */
  busy: number;
  /** The number of threads that have been told to terminate but have not done so yet. */
  terminating: number;
  readonly closed: AbortSignal;
  readonly log: (text: string) => void;
  readonly warn: (text: string) => void;
}

/**
 * A worker thread with a watchdog. If a job hangs or crashes, the thread is terminated, and a new one is started for
 * the next job.
 */
class WatchedWorker {
  private worker: Worker | null = null;
  private readonly shared = new Int32Array(new SharedArrayBuffer(4 * SHARED.length));
  private readonly handlers = new Map<number, string>();
  private readonly share = new ShareOfProcess();
  /** Resolves when the previous thread has terminated, or after `TERMINATE_MS` at the latest. */
  private ended: Promise<void> = Promise.resolve();

  constructor(
    private readonly pool: PoolState,
    /** The thread's entry point. */
    readonly file: string,
  ) {}

  run<J extends Job>(job: J, { signal, onProgress, onReads }: SubmitOptions): Promise<ResultOf<J>> {
    this.pool.closed.throwIfAborted();
    const worker = (this.worker ??= startThread(new URL(this.file, import.meta.url), { progress: this.shared }));
    for (const field of [SHARED.handler, SHARED.seed, SHARED.stop]) Atomics.store(this.shared, field, 0);
    this.pool.busy++;
    worker.ref();
    return new Promise((resolve, reject) => {
      let done: number | null = null;
      let time: Micros | undefined;
      let isFinished = false;
      const memory = new MemoryWatch();
      const steps = new StepWatch(HANG_MS);
      const loading = new StepWatch(LOADING_MS);
      const stopping = new StepWatch(STOPPING_MS);
      let sampledAt = performance.now();
      const watch = setInterval(() => {
        const now = performance.now();
        // Count at most one polling interval, because a longer gap means that this process was suspended or the timer
        // fired late.
        const observedMs = Math.min(now - sampledAt, POLL_MS);
        const use = threadUsage(this.at(SHARED.thread)) ?? this.share.use(this.pool.busy, now - sampledAt);
        sampledAt = now;
        const [step, handler] = [this.at(SHARED.steps), this.at(SHARED.handler)];
        memory.look(step);
        // The checkers have memory budgets of their own.
        if (job.kind !== 'check' && memory.isOverLimit(this.pool.busy)) return abandon(ranOut());
        try {
          onProgress?.(done, step, time);
        } catch (error) {
          return abandon(error);
        }
        if (job.kind === 'check' && stopping.look(this.at(SHARED.stop), use, observedMs) !== null)
          return abandon(failure('the check did not stop when it was cancelled', undefined));
        const lost =
          steps.look(handler > 0 ? step + 1 : 0, use, observedMs) ??
          loading.look(handler === LOADING ? 1 : 0, use, observedMs);
        // A debugger can also attach to a process that is already running.
        if (lost === null || isDebugged()) return;
        const error =
          handler === LOADING ? stillLoading(job) : neverReturned(this.running(), lost, step, this.at(SHARED.seed));
        abandon(error);
      }, POLL_MS);
      const onMessage = (message: WorkerMessage): void => {
        if (message.type === 'announce') this.handlers.set(message.key, message.handler);
        else if (message.type === 'progress') ({ done, time } = message);
        else if (message.type === 'printed') this.pool.log(message.text);
        else if (message.type === 'warning') this.pool.warn(message.text);
        else if (message.type === 'reads') onReads?.(message.reads);
        else if (message.type === 'result') finish(() => resolve(message.result as ResultOf<J>));
        else finish(() => reject(deserializeError(message.error, this.at(SHARED.seed))));
      };
      const ranOut = (): Error => {
        const running = this.at(SHARED.handler) > 0 ? this.running() : null;
        return memory.ranOut(running, this.at(SHARED.steps), this.at(SHARED.seed));
      };
      const onError = (error: unknown): void =>
        abandon(
          outOfMemory(error)
            ? (smallHeapError(worker) ?? ranOut())
            : failure(String(error), (error as Error).stack, this.at(SHARED.seed)),
        );
      const onExit = (code: number): void =>
        finish(() => reject(failure(`the worker thread exited with status ${code}`, undefined, this.at(SHARED.seed))));
      const onClose = (): void => abandon(this.pool.closed.reason);
      const onCancel = (): void => {
        if (STOPS_EARLY.has(job.kind)) Atomics.store(this.shared, SHARED.stop, 1);
        else abandon(signal!.reason);
      };
      const abandon = (error: unknown): void => {
        finish(() => reject(error as Error));
        void this.end();
      };
      const finish = (settle: () => void): void => {
        // Guard against finishing twice: a progress callback can cancel the job in the same tick in which the watchdog
        // aborts it.
        if (isFinished) return;
        isFinished = true;
        clearInterval(watch);
        this.pool.busy--;
        this.pool.closed.removeEventListener('abort', onClose);
        signal?.removeEventListener('abort', onCancel);
        // Remove only our own listeners. Node's internal listeners are needed to keep delivering the worker's messages.
        worker.off('message', onMessage).off('error', onError).off('exit', onExit);
        // An idle thread must not keep the process alive.
        worker.unref();
        settle();
      };
      worker.on('message', onMessage).on('error', onError).on('exit', onExit);
      this.pool.closed.addEventListener('abort', onClose);
      signal?.addEventListener('abort', onCancel);
      if (signal?.aborted === true) onCancel();
      worker.postMessage(job);
    });
  }

  private at(field: number): number {
    return Atomics.load(this.shared, field);
  }

  private running(): string {
    return this.handlers.get(this.at(SHARED.handler)) ?? 'a handler';
  }

  async end(): Promise<void> {
    this.handlers.clear();
    const worker = this.worker;
    this.worker = null;
    if (worker !== null) {
      this.pool.terminating++;
      const ended = worker.terminate().then(() => void this.pool.terminating--);
      this.ended = Promise.race([ended, sleep(TERMINATE_MS, undefined, { ref: false })]);
    }
    await this.ended;
  }
}

function stillLoading(job: Job): UsageError {
  const target = 'target' in job ? job.target : 'file' in job ? job.file : job.kind;
  return new UsageError(
    'scenario-code',
    `${target} has not finished loading after ${formatDuration(ms(LOADING_MS))}: check its top-level code for an infinite loop or wait`,
  );
}

export function deserializeError({ kind, code, message, hint, stack }: SerializedError, seedIndex: number): Error {
  if (kind === 'usage') return new UsageError(code, message, hint);
  return kind === 'late' ? new RunawayHandler(message, 'no-waiting', seedIndex) : failure(message, stack, seedIndex);
}

function failure(message: string, stack: string | undefined, seedIndex = 0): WorkerFailure {
  const error = new WorkerFailure(message, seedIndex);
  if (stack !== undefined) error.stack = stack;
  return error;
}

export function outOfMemory(error: unknown): boolean {
  return (error as { readonly code?: string } | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

function outputsOf(job: Job): string[] {
  if (job.kind === 'check')
    return [job.flags.history, job.flags.html, job.flags.svg].filter((file) => file !== undefined);
  const fields = ['traceFile', 'historyFile', 'evidenceFile', 'htmlFile'] as const;
  const given = job as Partial<Record<(typeof fields)[number], string>>;
  return fields.map((field) => given[field]).filter((file) => file !== undefined);
}

/** Options for a {@link WorkerPool}. */
export interface WorkerPoolOptions {
  /** Receives anything that protocol code prints. Default: discard it. */
  readonly onLog?: (text: string) => void;
}

/**
 * An {@link Executor} that runs jobs in worker threads on this machine, and each student's submission in a child
 * process. It starts one thread per concurrent job and reuses it. Idle threads do not keep the process alive.
 *
 * A thread caches the scenario files that it has loaded, so create a new pool after editing one.
 *
 * While Node's inspector is open (`node --inspect`), protocol code runs on the calling thread instead, one job at a
 * time and without the watchdog, so that breakpoints work.
 *
 * @example
 * ```ts
 * import { fuzz, WorkerPool } from 'splitbrain/node';
 *
 * const executor = new WorkerPool();
 * const { runs } = await fuzz('abd/happy-path', { runs: 4, executor });
 * await executor.close();
 * runs; // => 4
 * ```
 */
export class WorkerPool implements Executor {
  /** The number of cores available to this process. */
  readonly concurrency = availableParallelism();
  private readonly idle: WatchedWorker[] = [];
  private readonly all: WatchedWorker[] = [];
  /** The files that a terminated job may have left half written. */
  private readonly outputs = new Set<string>();
  private readonly closing = new AbortController();
  private readonly state: PoolState;
  private inThread: Promise<InThreadRunner> | undefined;

  constructor({ onLog = () => {} }: WorkerPoolOptions = {}) {
    const warnings = new Set<string>();
    const warn = (text: string): void => {
      if (!warnings.has(text)) onLog(`splitbrain: warning: ${text}\n`);
      warnings.add(text);
    };
    this.state = { busy: 0, terminating: 0, closed: this.closing.signal, log: onLog, warn };
    setMaxListeners(0, this.closing.signal);
  }

  /** The number of threads that are running a job. */
  get busy(): number {
    return this.state.busy;
  }

  /** The number of threads that are still terminating. After `close`, these are stuck in a native call. */
  get terminating(): number {
    return this.state.terminating;
  }

  async submit<J extends Job>(job: J, options: SubmitOptions = {}): Promise<ResultOf<J>> {
    if (job.kind === 'grade') {
      const { gradeInProcess } = await import('../grade/grade-in-process.js');
      const { closed } = this.state;
      const findings = await gradeInProcess(job, () => closed.aborted || options.signal?.aborted === true);
      closed.throwIfAborted();
      return findings as ResultOf<J>;
    }
    if (job.kind !== 'check' && (isDebugged() || 'breakAt' in job))
      return (await this.runInThread(job as RunningJob, options)) as ResultOf<J>;
    // The bundler can put this module in any subfolder of dist.
    const file = job.kind === 'check' ? '../workers/check-worker.js' : '../workers/worker.js';
    const idle = this.idle.findLastIndex((one) => one.file === file);
    let worker = idle === -1 ? undefined : this.idle.splice(idle, 1)[0];
    if (worker === undefined) this.all.push((worker = new WatchedWorker(this.state, file)));
    if (options.isolated === true) await worker.end();
    for (const output of outputsOf(job)) {
      removeAbandoned(output);
      this.outputs.add(output);
    }
    try {
      return await worker.run(job, options);
    } catch (error) {
      // After a `UsageError`, the thread is still healthy and can be reused.
      if (!(error instanceof UsageError)) await worker.end();
      throw error;
    } finally {
      this.idle.push(worker);
    }
  }

  private async runInThread(job: RunningJob, options: SubmitOptions): Promise<unknown> {
    const { closed, warn } = this.state;
    this.inThread ??= import('./in-thread-runner.js').then((loaded) => new loaded.InThreadRunner(closed, warn));
    return (await this.inThread).run(job, options);
  }

  /**
   * Terminates all threads and removes their unfinished output files. Running jobs are rejected, as are jobs submitted
   * later.
   */
  async close(): Promise<void> {
    this.closing.abort(new UsageError('closed', 'the worker pool has been closed'));
    await Promise.all(this.all.map((worker) => worker.end()));
    for (const file of this.outputs) removeIfExists(partialName(file));
  }
}
