import { UsageError } from '../../../base/errors.js';
import { isProgramStep } from '../../../engine/programs/step-name.js';
import { formatDuration, ms } from '../../../engine/time.js';
import { RunawayHandler, WorkerFailure } from './executor.js';
import { isDebugged } from './is-debugged.js';
import { budgetOf, LOADING, SHARED, type Job } from './jobs.js';
import { MemoryWatch } from './memory-watch.js';
import { ShareOfProcess, StepWatch, threadUsage, type Hang } from './thread-time.js';

/** A handler that uses this much CPU time in one step is considered hung. */
const HANG_MS_DEFAULT = 10_000;
export const HANG_MS = hangMs(process.env['SPLITBRAIN_HANG_MS']);
/** Loading gets a longer limit, because it may compile TypeScript. */
export const LOADING_MS = 5 * HANG_MS;
/** A step that hashes passwords gets a longer limit too, because it may register many users at once. */
const HASHING_MS = 30 * HANG_MS;
export const POLL_MS = Math.min(250, HANG_MS / 4);

/** Watches a job from the main thread, and notices if it hangs or exceeds its budget. */
export class JobWatchdog {
  private readonly memory: MemoryWatch;
  private readonly stopping: StepWatch;
  private readonly steps: StepWatch;
  private readonly hashing = new StepWatch(HASHING_MS);
  private readonly loading = new StepWatch(LOADING_MS);
  private readonly share = new ShareOfProcess();
  private sampledAt = performance.now();

  /** @param handlers the name of each handler that the worker has announced, by its key */
  constructor(
    private readonly job: Job,
    private readonly shared: Int32Array,
    private readonly handlers: ReadonlyMap<number, string>,
  ) {
    const { residentPerHeap, stoppingMs } = budgetOf(job);
    this.memory = new MemoryWatch(residentPerHeap);
    this.steps = new StepWatch(job.kind === 'seeds' && job.isImpatient === true ? HANG_MS / 10 : HANG_MS);
    this.stopping = new StepWatch(stoppingMs);
  }

  /**
   * Takes a sample. Call this every `POLL_MS`.
   * @param busy the number of threads that are running a job
   * @throws the reason why the job has to be abandoned
   */
  check(busy: number): void {
    const now = performance.now();
    // Count at most one polling interval, because a longer gap means that this process was suspended or the timer fired
    // late.
    const observedMs = Math.min(now - this.sampledAt, POLL_MS);
    const use = threadUsage(this.at(SHARED.thread)) ?? this.share.use(busy, now - this.sampledAt);
    this.sampledAt = now;
    const [step, handler] = [this.at(SHARED.steps), this.at(SHARED.handler)];
    this.memory.look(step);
    if (this.memory.isOverLimit(busy)) throw this.ranOut();
    if (this.stopping.look(this.at(SHARED.stop), use, observedMs) !== null)
      throw new WorkerFailure(`the ${this.job.kind} did not stop when it was cancelled`, 0);
    const isHashing = handler > 0 && this.at(SHARED.hashing) === step + 1;
    // A large application loads thousands of modules in one step, so each new file restarts the limits.
    const files = this.at(SHARED.files);
    const call = step + files + this.at(SHARED.checkCalls);
    const lost =
      this.hashing.look(isHashing ? step + 1 : 0, use, observedMs) ??
      this.steps.look(handler > 0 && !isHashing ? call + 1 : 0, use, observedMs) ??
      this.loading.look(handler === LOADING ? files + 1 : 0, use, observedMs);
    // A debugger can also attach to a process that is already running.
    if (lost === null || isDebugged()) return;
    throw handler === LOADING
      ? stillLoading(this.job)
      : neverReturned(this.running(), lost, step, this.at(SHARED.seed));
  }

  /** Returns the error for a job that has run out of memory. */
  ranOut(): Error {
    const running = this.at(SHARED.handler) > 0 ? this.running() : null;
    return this.memory.ranOut(running, this.at(SHARED.steps), this.at(SHARED.seed));
  }

  private at(field: number): number {
    return Atomics.load(this.shared, field);
  }

  private running(): string {
    return this.handlers.get(this.at(SHARED.handler)) ?? 'a handler';
  }
}

function hangMs(text: string | undefined): number {
  const value = Number(text);
  return text !== undefined && value >= 1 && Number.isFinite(value) ? value : HANG_MS_DEFAULT;
}

function neverReturned(handler: string, lost: Hang, steps: number, seedIndex: number): RunawayHandler {
  const limit = formatDuration(ms(HANG_MS));
  const loops = isProgramStep(handler)
    ? `it has not returned to the event loop after ${limit} of CPU time, in step ${steps}; in JavaScript, a loop that awaits only promises or ticks never lets timers and I/O run`
    : `it has not returned after ${limit} of CPU time, in step ${steps}`;
  const what =
    lost === 'loops'
      ? `is stuck in a loop: ${loops}`
      : `is blocked: it has been waiting for ${limit}, in step ${steps}`;
  return new RunawayHandler(`${handler} ${what}`, 'handlers-return', seedIndex);
}

function stillLoading(job: Job): UsageError {
  const target = 'target' in job ? job.target : 'file' in job ? job.file : job.kind;
  return new UsageError(
    'scenario-code',
    `${target} has not finished loading after ${formatDuration(ms(LOADING_MS))}: check its top-level code for an infinite loop or wait`,
  );
}
