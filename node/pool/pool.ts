import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { getHeapStatistics } from 'node:v8';
import { UsageError } from '../../engine/errors.js';
import type { Micros } from '../../engine/time.js';
import { partialName, removeForsaken, removeIfThere } from '../files/files.js';
import { LOADING, SHARED, type CarriedError, type Job, type ResultOf, type WorkerMessage } from './jobs.js';
import { ShareOfProcess, StepWatch, useOfThread, type Lost } from './thread-time.js';

/** A handler that uses this much CPU time in one step is considered hung. */
const HANG_MS_USUAL = 10_000;
const HANG_MS = hangMs(process.env['SPLITBRAIN_HANG_MS']);
/** Loading gets a longer limit, because it may compile TypeScript. */
const LOADING_MS = 5 * HANG_MS;
/** How long to wait for a thread to terminate. A thread in a native call cannot stop until the call returns. */
const ENDING_MS = 500;
/** The CPU time that a cancelled history check has to return its partial result. */
const STOPPING_MS = 500;
const LOOK_EVERY_MS = Math.min(250, HANG_MS / 4);

function hangMs(text: string | undefined): number {
  const value = Number(text);
  return text !== undefined && value >= 1 && Number.isFinite(value) ? value : HANG_MS_USUAL;
}

/**
 * Told a few times a second how far a job is.
 *
 * @param done from 0 to 1; null if it is unknown
 * @param time the virtual time that a run has reached
 */
type OnProgress = (done: number | null, steps: number, time?: Micros) => void;

/** A handler did not end when it ought to have: a finding about the protocol, made from outside of the run. */
export class StrayHandler extends Error {
  override readonly name = 'StrayHandler';
  constructor(
    message: string,
    /** It never returned, or left code behind that went on when the run was over. */
    readonly property: 'handlers-return' | 'no-waiting',
    /** Index of the seed that it happened in, in a job of several. */
    readonly seedIndex: number,
  ) {
    super(message);
  }
}

/** A handler allocated without end; if runs before it have left much behind in the thread, it may not be to blame. */
export class GreedyHandler extends StrayHandler {}

function neverReturned(handler: string, lost: Lost, steps: number, seedIndex: number): StrayHandler {
  const seconds = `${HANG_MS / 1_000} s`;
  const what =
    lost === 'loops'
      ? `is stuck in a loop: it has not returned after ${seconds} of CPU time, in step ${steps}`
      : `is blocked: it has been waiting for ${seconds}, in step ${steps}`;
  return new StrayHandler(`${handler} ${what}`, 'handlers-return', seedIndex);
}

/** A bug of ours that came up in a worker, with its stack. */
export class WorkerFailure extends Error {
  override readonly name = 'WorkerFailure';
  constructor(
    message: string,
    /** As in `StrayHandler`. */
    readonly seedIndex: number,
  ) {
    super(message);
  }
}

/** A run, or several one after the other, needed more memory than there is. */
export class OutOfMemory extends UsageError {
  constructor(
    message: string,
    /** As in `StrayHandler`. */
    readonly seedIndex: number,
  ) {
    const hint = 'give more, e.g. NODE_OPTIONS=--max-old-space-size=8000; or shorten the run (--set until=…)';
    super('memory', message, hint);
  }
}

/** A worker thread with a watchdog. The thread is terminated if a job fails badly, and recreated for the next job. */
class WatchedWorker {
  private worker: Worker | null = null;
  private readonly shared = new Int32Array(new SharedArrayBuffer(4 * SHARED.length));
  private readonly handlers = new Map<number, string>();
  private readonly share = new ShareOfProcess();
  busy = false;
  /** Resolves when the last thread has terminated, or the wait for it has timed out. */
  private ended: Promise<void> = Promise.resolve();

  constructor(
    private readonly pool: Pool,
    /** The thread's entry point. */
    readonly file: string,
  ) {}

  run<J extends Job>(job: J, progress: OnProgress): Promise<ResultOf<J>> {
    const worker = (this.worker ??= new Worker(new URL(this.file, import.meta.url), {
      workerData: { progress: this.shared },
    }));
    for (const field of [SHARED.handler, SHARED.seed, SHARED.stop]) Atomics.store(this.shared, field, 0);
    this.busy = true;
    return new Promise((resolve, reject) => {
      let done: number | null = null;
      let time: Micros | undefined;
      const memory = new MemoryWatch();
      const steps = new StepWatch(HANG_MS);
      const loading = new StepWatch(LOADING_MS);
      const stopping = new StepWatch(STOPPING_MS);
      let looked = performance.now();
      const watch = setInterval(() => {
        const now = performance.now();
        // If this process was suspended or the timer fired late, do not count the unobserved time.
        const lookedMs = Math.min(now - looked, LOOK_EVERY_MS);
        const use = useOfThread(this.at(SHARED.thread)) ?? this.share.use(this.pool.busy, now - looked);
        looked = now;
        const [step, handler] = [this.at(SHARED.steps), this.at(SHARED.handler)];
        memory.look(step);
        progress(done, step, time);
        if (job.kind === 'check' && stopping.look(this.at(SHARED.stop), use, lookedMs) !== null) {
          void this.end();
          finish(() => reject(failure('the check did not stop when it was cancelled', undefined)));
          return;
        }
        const lost =
          steps.look(handler > 0 ? step + 1 : 0, use, lookedMs) ??
          loading.look(handler === LOADING ? 1 : 0, use, lookedMs);
        if (lost === null) return;
        const error =
          handler === LOADING ? stillLoading(job) : neverReturned(this.running(), lost, step, this.at(SHARED.seed));
        void this.end();
        finish(() => reject(error));
      }, LOOK_EVERY_MS);
      const onMessage = (message: WorkerMessage): void => {
        if (message.type === 'announce') this.handlers.set(message.key, message.handler);
        else if (message.type === 'progress') ({ done, time } = message);
        else if (message.type === 'printed') this.pool.print(message.text);
        else if (message.type === 'result') finish(() => resolve(message.result as ResultOf<J>));
        else finish(() => reject(asThrown(message.error, this.at(SHARED.seed))));
      };
      const onError = (error: unknown): void => {
        const running = this.at(SHARED.handler) > 0 ? this.running() : null;
        const found = outOfMemory(error)
          ? memory.ranOut(running, this.at(SHARED.steps), this.at(SHARED.seed))
          : failure(String(error), (error as Error).stack, this.at(SHARED.seed));
        void this.end();
        finish(() => reject(found));
      };
      const onExit = (code: number): void =>
        finish(() => reject(failure(`the worker thread exited with status ${code}`, undefined, this.at(SHARED.seed))));
      const finish = (settle: () => void): void => {
        clearInterval(watch);
        this.busy = false;
        // Remove only these listeners. The worker's internal ones keep its messages flowing.
        worker.off('message', onMessage).off('error', onError).off('exit', onExit);
        settle();
      };
      worker.on('message', onMessage).on('error', onError).on('exit', onExit);
      worker.postMessage(job);
    });
  }

  private at(field: number): number {
    return Atomics.load(this.shared, field);
  }

  private running(): string {
    return this.handlers.get(this.at(SHARED.handler)) ?? 'a handler';
  }

  stop(): void {
    Atomics.store(this.shared, SHARED.stop, 1);
  }

  async end(): Promise<void> {
    this.handlers.clear();
    const worker = this.worker;
    this.worker = null;
    if (worker !== null) {
      this.pool.ending++;
      const ended = worker.terminate().then(() => void this.pool.ending--);
      this.ended = Promise.race([ended, sleep(ENDING_MS, undefined, { ref: false })]);
    }
    await this.ended;
  }
}

/**
 * After an out-of-memory error, distinguishes a handler that allocates endlessly from a run that is simply too large.
 */
class MemoryWatch {
  private readonly atFirst = process.memoryUsage.rss();
  private latest = 0;
  /** The growth of the process before the current step, measured at the last sample before that step was first seen. */
  private grown = 0;
  private step = 0;

  look(step: number): void {
    if (step !== this.step) this.grown = this.latest;
    this.step = step;
    this.latest = process.memoryUsage.rss() - this.atFirst;
  }

  ranOut(handler: string | null, step: number, seedIndex: number): Error {
    const limit = getHeapStatistics().heap_size_limit;
    const size = `${Math.round(limit / 1_000_000)} MB`;
    // No normal run uses half of the heap in a single step, so blame the handler.
    if (handler !== null && this.grown < limit / 2) {
      const message = `${handler} ran out of memory (${size}) in step ${step}: it allocates without limit`;
      return new GreedyHandler(message, 'handlers-return', seedIndex);
    }
    const where = handler === null ? '' : `, in step ${step}, in ${handler}`;
    return new OutOfMemory(`out of memory (the limit is ${size})${where}`, seedIndex);
  }
}

function stillLoading(job: Job): UsageError {
  const target = 'target' in job ? job.target : 'file' in job ? job.file : job.kind;
  return new UsageError(
    'scenario-code',
    `${target} has not finished loading after ${LOADING_MS / 1_000} s: check its top-level code for an infinite loop or wait`,
  );
}

function asThrown({ kind, code, message, hint, stack }: CarriedError, seedIndex: number): Error {
  if (kind === 'usage') return new UsageError(code, message, hint);
  return kind === 'late' ? new StrayHandler(message, 'no-waiting', seedIndex) : failure(message, stack, seedIndex);
}

function failure(message: string, stack: string | undefined, seedIndex = 0): WorkerFailure {
  const error = new WorkerFailure(message, seedIndex);
  if (stack !== undefined) error.stack = stack;
  return error;
}

function outOfMemory(error: unknown): boolean {
  return (error as { readonly code?: string } | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
}

function outputsOf(job: Job): string[] {
  if (job.kind === 'check')
    return [job.flags.history, job.flags.html, job.flags.svg].filter((file) => file !== undefined);
  const fields = ['traceFile', 'historyFile', 'evidenceFile', 'htmlFile'] as const;
  const given = job as Partial<Record<(typeof fields)[number], string>>;
  return fields.map((field) => given[field]).filter((file) => file !== undefined);
}

/** Worker threads, used in turn. */
export class Pool {
  private readonly idle: WatchedWorker[] = [];
  private readonly all: WatchedWorker[] = [];
  /** Files that a job may have left half written. */
  private readonly outputs: string[] = [];
  /** How many threads were told to end and have not: after `close`, those that never will. */
  ending = 0;
  isClosed = false;

  /** @param print takes what protocol code prints */
  constructor(readonly print: (text: string) => void = (text) => void process.stderr.write(text)) {}

  /** How many threads run a job. */
  get busy(): number {
    return this.all.filter(({ busy }) => busy).length;
  }

  /** @param afresh in a thread in which nothing has run */
  async run<J extends Job>(job: J, progress: OnProgress = () => {}, afresh = false): Promise<ResultOf<J>> {
    // The bundle may have this code in another folder of dist.
    const file = job.kind === 'check' ? '../workers/check-worker.js' : '../workers/worker.js';
    const idle = this.idle.findLastIndex((one) => one.file === file);
    let worker = idle === -1 ? undefined : this.idle.splice(idle, 1)[0];
    if (worker === undefined) this.all.push((worker = new WatchedWorker(this, file)));
    if (afresh) await worker.end();
    const outputs = outputsOf(job);
    outputs.forEach(removeForsaken);
    this.outputs.push(...outputs);
    try {
      const result = await worker.run(job, progress);
      this.idle.push(worker);
      return result;
    } catch (error) {
      // Who only refused what it was given is as good as before.
      if (error instanceof UsageError) this.idle.push(worker);
      else await worker.end();
      throw error;
    }
  }

  /** Asks jobs of several seeds, and checks, to come back with what they have. */
  stop(): void {
    for (const worker of this.all) worker.stop();
  }

  /** Ends all threads, and removes what they were about to write. Jobs that run are rejected, and there can be no others. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.all.map((worker) => worker.end()));
    for (const file of this.outputs) removeIfThere(partialName(file));
  }
}
