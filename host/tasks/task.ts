import { setMaxListeners } from 'node:events';
import type { Repro } from '../../analysis/diagnosis/repro/repro.js';
import { counted, spanText } from '../../analysis/report/text/layout.js';
import { keepRunning } from '../../analysis/search/fuzz/keep-running.js';
import { checkOptions, rules, type Rules } from './check-options.js';
import type { Executor } from '../workers/pool/executor.js';
import { WorkerPool } from '../workers/pool/pool.js';
import { loggingKeptFiles } from '../output/kept-files.js';

/** The options that every long-running function of `splitbrain/node` accepts. */
export interface TaskOptions {
  /**
   * The number of jobs to run in parallel, from 1 to 256. Default: the executor's `concurrency`, or fewer for a
   * short campaign. It does not limit the jobs on remote workers.
   */
  readonly workers?: number;
  /** Where jobs run. Default: a new {@link WorkerPool} on all cores, which is closed when the function returns. */
  readonly executor?: Executor;
  /** Stops the work early. The function then resolves with partial results, marked `interrupted`. */
  readonly signal?: AbortSignal;
  /** Called whenever the work advances. */
  readonly onProgress?: (progress: Progress) => void;
  /** Receives warnings and, with the default executor, anything that protocol code prints. Default: discard them. */
  readonly onLog?: (text: string) => void;
}

/** A progress report. One call can pass through several stages: `fuzz` is followed by `shrink`, for example. */
export interface Progress {
  readonly stage: 'fuzz' | 'explore' | 'shrink' | 'explain' | 'study' | 'grade' | 'run' | 'mutate' | 'zoo' | 'cap';
  /** The units of work finished in this stage, such as runs or submissions. */
  readonly done: number;
  /** The units of work planned for this stage; null if unknown. */
  readonly total: number | null;
  /** The status line that the CLI would show. */
  readonly text: string;
  /**
   * While shrinking, the smallest repro so far.
   *
   * @internal
   */
  readonly repro?: Repro;
  /**
   * True if `text` names the test that a slow seed is in.
   *
   * @internal
   */
  readonly namesTest?: boolean;
}

/** `TaskOptions` with the defaults filled in. */
export interface Task {
  readonly executor: Executor;
  readonly workers: number;
  /** True if the user has asked for this number of workers, which is then never reduced. */
  readonly areWorkersChosen?: boolean;
  readonly signal: AbortSignal;
  readonly progress: (progress: Progress) => void;
  readonly log: (text: string) => void;
}

const TASK_RULES: Rules<TaskOptions> = {
  workers: rules.workers,
  executor: rules.executor,
  signal: rules.signal,
  onProgress: rules.callback,
  onLog: rules.callback,
};

/**
 * Validates the options of a public function, and runs its body with an executor.
 *
 * @param own the rules for the function's own options
 */
export async function runTask<Options extends TaskOptions, Result>(
  options: Options,
  own: Rules<Omit<Options, keyof TaskOptions>>,
  body: (task: Task) => Promise<Result>,
): Promise<Result> {
  checkOptions(options, { ...TASK_RULES, ...own });
  const { onProgress: progress = () => {}, onLog: log = () => {} } = options;
  const executor = options.executor ?? new WorkerPool({ onLog: log });
  const controller = new AbortController();
  const { signal } = controller;
  // Every running job listens to the signal, and by default Node warns if there are more than ten listeners.
  setMaxListeners(0, signal);
  const abort = (): void => controller.abort(options.signal?.reason);
  if (options.signal?.aborted === true) abort();
  options.signal?.addEventListener('abort', abort);
  try {
    const { workers = executor.concurrency } = options;
    const task = { executor, workers, areWorkersChosen: options.workers !== undefined, signal, progress, log };
    return await (options.onLog === undefined ? body(task) : loggingKeptFiles(log, () => body(task)));
  } finally {
    options.signal?.removeEventListener('abort', abort);
    // After an error, stop the other jobs of this task. The executor may be shared, so it cannot simply be closed.
    abort();
    if (executor !== options.executor) await (executor as WorkerPool).close();
  }
}

/** Each remote thread has one job running and one in the queue, so that it never waits for the coordinator. */
const JOBS_PER_REMOTE_THREAD = 2;
/** The jobs in the queue before any worker is known, so that the first worker finds work at once. */
const REMOTE_JOBS_MIN = 4;
/** The interval at which `mapInParallel` checks whether workers have joined. */
const REFILL_MS = 500;

/**
 * Adapts a task to independent jobs that remote workers can run. If the executor has such workers, `workers` follows
 * their number, and the progress line shows it. Do not copy `workers` from the result, because its value changes.
 */
export function onCluster(task: Task): Task {
  const { executor } = task;
  if (executor.cluster === undefined) return task;
  let first: { readonly done: number; readonly atMs: number } | undefined;
  const paceOf = ({ stage, done, total }: Progress): string[] => {
    first ??= { done, atMs: performance.now() };
    const rate = (1_000 * (done - first.done)) / (performance.now() - first.atMs);
    // A campaign's own line has these values, and includes its time limit in them.
    if (stage === 'fuzz' || total === null || done === total || !(rate > 0)) return [];
    return [...(stage === 'study' ? [`${Math.round(rate)} runs/s`] : []), `${spanText((total - done) / rate)} left`];
  };
  return {
    ...task,
    get workers() {
      return Math.max(REMOTE_JOBS_MIN, JOBS_PER_REMOTE_THREAD * executor.cluster!.threads);
    },
    progress(progress) {
      const parts = [counted(executor.cluster!.workers, 'worker'), progress.text, ...paceOf(progress)];
      task.progress({ ...progress, text: parts.join('   ') });
    },
  };
}

/**
 * Maps items with up to `workers` calls in flight. No new calls start once the task is cancelled.
 *
 * @returns the results in item order, omitting undefined results and items that were never started
 */
export async function mapInParallel<Item, Result>(
  items: readonly Item[],
  task: Pick<Task, 'workers' | 'signal'>,
  map: (item: Item, index: number) => Promise<Result | undefined>,
): Promise<Result[]> {
  const results: (Result | undefined)[] = [];
  let next = 0;
  let timer: NodeJS.Timeout | undefined;
  const mapAt = async (index: number): Promise<void> => void (results[index] = await map(items[index]!, index));
  await keepRunning(
    () => task.workers,
    () => (next < items.length && !task.signal.aborted ? mapAt(next++) : null),
    (refill) => (timer = setInterval(refill, REFILL_MS).unref()),
  ).finally(() => clearInterval(timer));
  return results.filter((result) => result !== undefined);
}
