import { once, setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Worker } from 'node:worker_threads';
import { noteAppliedSettings } from '../applied-secrets.js';
import { UsageError } from '../../../base/errors.js';
import type { Micros } from '../../../engine/time.js';
import { partialName, removeAbandoned, removeIfExists } from '../../output/partial-file.js';
import { isStuck, type EndingThread } from './ending-thread.js';
import { RunawayHandler, WorkerFailure, type Executor, type SubmitOptions } from './executor.js';
import type { InThreadRunner } from './in-thread-runner.js';
import { isDebugged } from './is-debugged.js';
import type { RunningJob } from './job-runner.js';
import { JobWatchdog, POLL_MS } from './job-watchdog.js';
import {
  budgetOf,
  SHARED,
  FORGET_SCENARIOS,
  type SerializedError,
  type Job,
  type ResultOf,
  type WorkerMessage,
} from './jobs.js';
import { smallHeapError, startThread } from './start-thread.js';
import { coverageIdOf } from '../code-coverage/measured-job.js';
import { ConcurrencyLimit, isMachineLimit } from './concurrency-limit.js';
import { CANCELLED, Interrupted } from './interruption.js';

/** How long to wait for a thread to terminate. A thread in a native call cannot stop until the call returns. */
const TERMINATE_MS = 500;
/** The limits of an `EndingThread`. Without a job, only a stray timer of the user's code can be in a native call. */
const STUCK_MS = { abandoned: 2_000, idle: 30_000 } as const;

/** A stray timer of the user's code may keep an idle thread from answering. */
const FORGETTING_MS = 1_000;

// The bundler can put this module in any subfolder of dist.
const JOB_WORKER = '../workers/worker.js';
const CHECK_WORKER = '../workers/check-worker.js';

type Settle = (value: unknown) => void;

/**
 * Follows the jobs of a pool's threads.
 *
 * @internal
 */
export interface JobObserver {
  started(job: Job): void;
  /** Called when a thread first runs a handler, which shows that it has loaded the scenario. */
  announced(job: Job, handler: string): void;
}

/** The state that a pool shares with its workers. */
interface PoolState {
  /** The number of threads that are running a job. */
  busy: number;
  /** The threads that have been told to terminate but have not done so yet. */
  readonly terminating: Set<EndingThread>;
  readonly closed: AbortSignal;
  readonly log: (text: string) => void;
  readonly warn: (text: string) => void;
  readonly observer: JobObserver | undefined;
  readonly permitted: readonly string[] | undefined;
  readonly onReads: SubmitOptions['onReads'];
}

/**
 * A worker thread with a watchdog. If a job hangs or crashes, the thread is terminated, and a new one is started for
 * the next job.
 */
class WatchedWorker {
  /** The measurement of code coverage to which the thread's jobs belong. */
  coverageId: string | undefined;
  private worker: Worker | null = null;
  private readonly shared = new Int32Array(new SharedArrayBuffer(4 * SHARED.length));
  private readonly handlers = new Map<number, string>();
  /** Resolves when the previous thread has terminated, or after `TERMINATE_MS` at the latest. */
  private ended: Promise<void> = Promise.resolve();

  constructor(
    private readonly pool: PoolState,
    /** The thread's entry point. */
    readonly file: string,
  ) {}

  async run<J extends Job>(job: J, options: SubmitOptions): Promise<ResultOf<J>> {
    this.pool.closed.throwIfAborted();
    const worker = (this.worker ??= this.start());
    for (const field of [SHARED.handler, SHARED.seed, SHARED.stop, SHARED.hashing])
      Atomics.store(this.shared, field, 0);
    return new Promise((resolve, reject) => this.follow(worker, job, options, resolve as Settle, reject));
  }

  /** Starts the thread without a job. It does not keep the process alive. */
  prepare(): void {
    (this.worker ??= this.start()).unref();
  }

  /**
   * A thread can also die without a job, as when a garbage collection after its last result finds the heap full. No
   * work is lost then, but an `error` event without a listener would end the whole process.
   */
  private start(): Worker {
    const { permitted, onReads } = this.pool;
    const worker = startThread(new URL(this.file, import.meta.url), {
      progress: this.shared,
      permitted,
      isReused: onReads !== undefined,
    });
    const forget = (): void => {
      if (this.worker === worker) this.worker = null;
    };
    this.handlers.clear();
    return worker.on('error', forget).on('exit', forget);
  }

  /** Sends a job to the thread, and listens until the job ends or has to be abandoned. */
  private follow(worker: Worker, job: Job, options: SubmitOptions, resolve: Settle, reject: Settle): void {
    const { pool } = this;
    const { signal, onProgress, onTest, onSeed, onReads } = options;
    const watchdog = new JobWatchdog(job, this.shared, this.handlers);
    let progress: { readonly done: number | null; readonly time?: Micros } = { done: null };
    let test: string | undefined;
    let planned: Extract<WorkerMessage, { type: 'planned' }> | undefined;
    const seed = (): number => Atomics.load(this.shared, SHARED.seed);
    const timer = setInterval(() => {
      try {
        if (test !== undefined) onTest?.(test, seed());
        onSeed?.(seed());
        onProgress?.(progress.done, Atomics.load(this.shared, SHARED.steps), progress.time);
        watchdog.check(pool.busy);
      } catch (error) {
        abandon(error);
      }
    }, POLL_MS);
    const onMessage = (message: WorkerMessage): void => {
      if (message.type === 'announce') {
        this.handlers.set(message.key, message.handler);
        pool.observer?.announced(job, message.handler);
      } else if (message.type === 'progress') progress = message;
      else if (message.type === 'test') test = message.test;
      else if (message.type === 'planned') planned = message;
      else if (message.type === 'printed') pool.log(message.text);
      else if (message.type === 'warning') pool.warn(message.text);
      else if (message.type === 'secrets') noteAppliedSettings(message.settings);
      else if (message.type === 'reads') for (const listener of [onReads, pool.onReads]) listener?.(message.reads);
      else if (message.type === 'result') finish(resolve, message.result);
      else finish(reject, deserializeError(message.error, seed()));
    };
    const onError = (error: Error): void =>
      abandon(
        outOfMemory(error)
          ? (smallHeapError(worker) ?? watchdog.ranOut())
          : failure(String(error), error.stack, seed()),
      );
    const onExit = (code: number): void =>
      finish(reject, failure(`the worker thread exited with status ${code}`, undefined, seed()));
    const onClose = (): void => abandon(pool.closed.reason);
    const onCancel = (): void => {
      if (budgetOf(job).stoppingMs > 0) Atomics.store(this.shared, SHARED.stop, 1);
      else abandon(signal!.reason);
    };
    const abandon = (error: unknown): void => {
      finish(reject, error);
      void this.end(STUCK_MS.abandoned);
    };
    let isFinished = false;
    const finish = (settle: Settle, value: unknown): void => {
      // A progress callback can cancel the job in the same tick in which the watchdog aborts it.
      if (isFinished) return;
      isFinished = true;
      clearInterval(timer);
      pool.busy--;
      pool.closed.removeEventListener('abort', onClose);
      signal?.removeEventListener('abort', onCancel);
      // Remove only our own listeners. Node's internal listeners are needed to keep delivering the worker's messages.
      worker.off('message', onMessage).off('error', onError).off('exit', onExit);
      // An idle thread must not keep the process alive.
      worker.unref();
      if (value instanceof RunawayHandler && value.seedIndex === planned?.seedIndex) value.run = planned.run;
      settle(value);
    };
    pool.busy++;
    pool.observer?.started(job);
    worker.on('message', onMessage).on('error', onError).on('exit', onExit).ref();
    pool.closed.addEventListener('abort', onClose);
    signal?.addEventListener('abort', onCancel);
    if (signal?.aborted === true) onCancel();
    worker.postMessage(job);
  }

  /** Ends the thread, unless it answers in time that its globals are unchanged. */
  async forgetScenarios(): Promise<void> {
    const { worker } = this;
    if (worker === null) return;
    const answer = once(worker, 'message', { signal: AbortSignal.timeout(FORGETTING_MS) });
    worker.ref();
    worker.postMessage(FORGET_SCENARIOS);
    const [message] = (await answer.catch(() => [])) as WorkerMessage[];
    worker.unref();
    if (message?.type !== 'result' || message.result !== true) await this.end();
  }

  async end(limitMs: number = STUCK_MS.idle): Promise<void> {
    const worker = this.worker;
    this.worker = null;
    if (worker !== null) {
      const ended = worker.terminate().then(() => void this.pool.terminating.delete(thread));
      const thread: EndingThread = { id: Atomics.load(this.shared, SHARED.thread), ended, limitMs };
      this.pool.terminating.add(thread);
      this.ended = Promise.race([ended, sleep(TERMINATE_MS, undefined, { ref: false })]);
    }
    await this.ended;
  }
}

export function deserializeError({ kind, code, message, hint, stack }: SerializedError, seedIndex: number): Error {
  if (kind === 'usage') return new UsageError(code, message, hint);
  return kind === 'late' ? new RunawayHandler(message, 'no-waiting', seedIndex) : failure(message, stack, seedIndex);
}

function failure(message: string, stack: string | undefined, seedIndex: number): WorkerFailure {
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
  /** @internal */
  readonly observer?: JobObserver;
  /** @internal The real paths of the only files that jobs may load as code. */
  readonly permitted?: readonly string[];
  /** @internal Receives the files that any job reads. Only such a pool keeps its threads in `forgetScenarios`. */
  readonly onReads?: SubmitOptions['onReads'];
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
  private readonly limit = new ConcurrencyLimit((text) => this.state.warn(text));
  private readonly warnings = new Set<string>();
  private inThread: Promise<InThreadRunner> | undefined;

  constructor({ onLog = () => {}, observer, permitted, onReads }: WorkerPoolOptions = {}) {
    const { warnings } = this;
    const warn = (text: string): void => {
      if (!warnings.has(text)) onLog(`splitbrain: warning: ${text}\n`);
      warnings.add(text);
    };
    this.state = {
      busy: 0,
      terminating: new Set(),
      closed: this.closing.signal,
      log: onLog,
      warn,
      observer,
      permitted,
      onReads,
    };
    setMaxListeners(0, this.closing.signal);
  }

  /** The number of threads that are running a job. */
  get busy(): number {
    return this.state.busy;
  }

  /**
   * The number of threads that the pool has needed so far.
   *
   * @internal
   */
  get threads(): number {
    return this.all.length;
  }

  /** The number of threads that are still terminating. After `close`, these are slow, or stuck in a native call. */
  get terminating(): number {
    return this.state.terminating.size;
  }

  /**
   * Waits until each terminating thread has ended or is stuck in a native call, and returns true if one is stuck.
   *
   * @internal
   */
  async hasStuckThread(): Promise<boolean> {
    const answers = await Promise.all(Array.from(this.state.terminating, (thread) => isStuck(thread)));
    return answers.includes(true);
  }

  /**
   * Starts the first thread, which then loads the engine while this one loads the code that will submit its jobs.
   *
   * @internal
   */
  prepare(): void {
    if (this.all.length > 0 || isDebugged()) return;
    const worker = new WatchedWorker(this.state, JOB_WORKER);
    this.all.push(worker);
    this.idle.push(worker);
    worker.prepare();
  }

  async submit<J extends Job>(job: J, options: SubmitOptions = {}): Promise<ResultOf<J>> {
    if (job.kind === 'grade') {
      const { gradeInProcess } = await import('../../tasks/grade/grade-in-process.js');
      const { closed } = this.state;
      const findings = await gradeInProcess(job, () => closed.aborted || options.signal?.aborted === true);
      closed.throwIfAborted();
      return findings as ResultOf<J>;
    }
    // Only a thread of its own can be limited to some files.
    if (job.kind !== 'check' && this.state.permitted === undefined && (isDebugged() || 'breakAt' in job))
      return (await this.runInThread(job as RunningJob, options)) as ResultOf<J>;
    return this.limit.run(() => this.runInWorker(job, options));
  }

  private async runInWorker<J extends Job>(job: J, options: SubmitOptions): Promise<ResultOf<J>> {
    const file = job.kind === 'check' ? CHECK_WORKER : JOB_WORKER;
    const idle = this.idle.findLastIndex((one) => one.file === file);
    let worker = idle === -1 ? undefined : this.idle.splice(idle, 1)[0];
    if (worker === undefined) this.all.push((worker = new WatchedWorker(this.state, file)));
    if (options.isolated === true || worker.coverageId !== coverageIdOf(job)) await worker.end();
    worker.coverageId = coverageIdOf(job);
    for (const output of outputsOf(job)) {
      removeAbandoned(output);
      this.outputs.add(output);
    }
    try {
      return await worker.run(job, options);
    } catch (error) {
      // After a `UsageError`, the thread is still healthy and can be reused, but it may hold what other threads lack.
      if (!(error instanceof UsageError) || isMachineLimit(error)) await worker.end();
      const isCancelled = error instanceof Interrupted && options.signal?.aborted === true;
      if (isCancelled && job.kind in CANCELLED) return CANCELLED[job.kind] as ResultOf<J>;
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
   * Makes later jobs load their scenarios again, in threads that stay warm. Only TypeScript and YAML files are then
   * evaluated anew, because Node keeps the JavaScript modules that it has imported. A thread whose globals have
   * changed is replaced.
   *
   * @internal
   */
  async forgetScenarios(): Promise<void> {
    this.warnings.clear();
    this.inThread = undefined;
    await Promise.all(this.all.map((worker) => worker.forgetScenarios()));
  }

  /**
   * Abandons the running jobs and all later ones. A cancelled job that supports partial results resolves with an empty
   * one, and any other job rejects with `Interrupted`.
   *
   * @internal
   */
  interrupt(): void {
    this.closing.abort(new Interrupted('the job was interrupted'));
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
