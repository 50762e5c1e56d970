import { randomUUID } from 'node:crypto';
import { configurationText } from '../../../analysis/report/html/configuration-text.js';
import type { FileReads } from '../../input/loading/file-reads.js';
import { OutOfMemory, RunawayHandler, type SubmitOptions } from '../../workers/pool/executor.js';
import type { Job } from '../../workers/pool/jobs.js';
import { mapInParallel, type Task } from '../task.js';
import { isRunError, type FailedRun } from './failed-runs.js';
import { locatedInStudy } from './fleet/study-error.js';
import type { Measured } from './measured.js';
import { simulationSeedOf, sourceOf, type Study } from './plan.js';
import type { SavedRuns } from './saved-runs.js';
import { StudyProgress } from './study-progress.js';

export type Run = Measured | FailedRun;

/** Handing a job to a worker costs about a millisecond, so short runs share a job of about this length. */
const BATCH_MS = 100;
/** A batch has at most this fraction of the seeds, so that all workers stay busy until the end. */
const BATCH_FRACTION_MAX = 1 / 20;

/** Executes the runs that are not in `earlier`, and saves each as soon as it has been measured. */
export async function runMissing(
  study: Study,
  earlier: readonly Measured[],
  saved: SavedRuns,
  task: Task,
): Promise<Run[]> {
  const known = new Set(earlier.map(({ configuration, seed }) => `${configuration}/${seed}`));
  const seeds = Array.from({ length: study.seeds }, (_, index) => index + 1);
  const missing = study.configurations.map((_, configuration) =>
    seeds.filter((seed) => !known.has(`${configuration}/${seed}`)),
  );
  // Configurations differ in cost, so taking turns among them keeps the estimate of the remaining time steady.
  const turns = missing
    .flatMap((own, configuration) => own.map((seed) => ({ configuration, seed })))
    .sort((a, b) => a.seed - b.seed);
  const runner = new MissingRuns(study, saved, task, earlier.length);
  const runs = await mapInParallel(turns, task, ({ configuration, seed }, index) => {
    const own = missing[configuration]!;
    // An earlier batch may have taken this seed.
    if (own[0] !== seed) return Promise.resolve(undefined);
    return runner.run(configuration, own.splice(0, runner.batchSize(configuration)), index);
  });
  return runs.flat();
}

class MissingRuns {
  private readonly attempt = randomUUID();
  private readonly failing = new Set<number>();
  /** The time that each configuration's latest job took per run. It affects no result. */
  private readonly runMs = new Map<number, number>();
  private readonly progress: StudyProgress;

  constructor(
    private readonly study: Study,
    private readonly saved: SavedRuns,
    private readonly task: Task,
    reused: number,
  ) {
    this.progress = new StudyProgress(task, reused, study.configurations.length * study.seeds);
  }

  /** Placements have a scenario each, and remote workers take single runs. */
  batchSize(configuration: number): number {
    const { replays, seeds } = this.study;
    const isSingle = replays?.[configuration] !== undefined || this.task.executor.cluster !== undefined;
    if (isSingle || this.failing.has(configuration)) return 1;
    const fitting = BATCH_MS / (this.runMs.get(configuration) ?? Infinity);
    return Math.max(1, Math.floor(Math.min(fitting, BATCH_FRACTION_MAX * seeds)));
  }

  /** @param index identifies the job in the progress */
  async run(configuration: number, seeds: readonly number[], index: number): Promise<Run[]> {
    const startMs = performance.now();
    const runs: Run[] = seeds.length > 1 ? await this.runBatch(configuration, seeds, index) : [];
    // Only single runs show which seed has failed.
    for (const seed of seeds.slice(runs.length)) {
      const run = this.task.signal.aborted ? undefined : await this.runSingle(configuration, seed, index);
      if (run !== undefined) runs.push(run);
    }
    this.runMs.set(configuration, (performance.now() - startMs) / seeds.length);
    return runs;
  }

  /** Returns no run if any of them fails. */
  private async runBatch(configuration: number, seeds: readonly number[], index: number): Promise<Measured[]> {
    const { executor, signal } = this.task;
    const reads: FileReads = {};
    const { seed: _, ...measuring } = this.jobOf(configuration, seeds[0]!);
    const job = { ...measuring, kind: 'measure-seeds', seeds: seeds.map(String) } as const;
    const results = await executor
      .submit(job, { signal, onReads: (more) => Object.assign(reads, more) })
      .catch((error: unknown) => {
        if (signal.aborted || isRunError(error)) return [];
        throw error;
      });
    const runs = results.map((measurements, i) => ({ configuration, seed: seeds[i]!, ...measurements }));
    if (runs.length > 0) this.saved.append(runs, reads);
    this.progress.finish(index, runs.length);
    return runs;
  }

  /** Returns undefined if the study is interrupted. */
  private async runSingle(configuration: number, seed: number, index: number): Promise<Run | undefined> {
    const { study, progress } = this;
    const { executor, signal } = this.task;
    const job = this.jobOf(configuration, seed);
    const reads: FileReads = {};
    const options: SubmitOptions = {
      signal,
      onProgress: (fraction) => progress.advance(index, fraction ?? 0),
      onReads: (more) => Object.assign(reads, more),
    };
    const outcome = await executor
      .submit(job, options)
      .catch((error: unknown) => {
        // An earlier run in the same worker may have leaked the memory.
        if (!(error instanceof OutOfMemory || (error instanceof RunawayHandler && error.outOfMemory))) throw error;
        return executor.submit(job, { ...options, isolated: true });
      })
      .catch((error: unknown) => {
        if (signal.aborted) return undefined;
        if (isRunError(error)) return { error: locatedInStudy(error, study, configuration, seed) };
        throw error;
      });
    if (outcome === undefined) return undefined;
    const run = { configuration, seed, ...outcome };
    if (!('error' in run)) this.saved.append([run], reads);
    else if (!this.failing.has(configuration)) {
      this.failing.add(configuration);
      this.task.log(`${configurationText(study.configurations[configuration]!)} failed with seed ${seed}`);
    }
    progress.finish(index);
    return run;
  }

  private jobOf(configuration: number, seed: number): Extract<Job, { kind: 'measure' }> {
    const { study, attempt } = this;
    const context = study.replays?.[configuration]?.runs[seed - 1]?.context;
    return {
      kind: 'measure',
      ...sourceOf(study, configuration, seed),
      // Each placement has its own scenario, which few runs share.
      ...(context === undefined ? { attempt } : { context }),
      listedAs: study.configurations[configuration]!.kind,
      seed: simulationSeedOf(study, configuration, seed),
      timers: study.timers.map(({ rule }) => rule),
      ...study.measuring,
    };
  }
}
