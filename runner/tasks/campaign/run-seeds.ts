import type { SeedOutcome } from '../../../search/index.js';
import type { Job } from '../../workers/pool/jobs.js';
import { mapInParallel, runTask, type TaskOptions } from '../task.js';
import { TestProgress } from './test-progress.js';

const BATCH = 4;

/** Runs a scenario once per seed, without adding random faults, and returns the outcomes in seed order. */
export function runSeeds(
  job: Omit<Extract<Job, { kind: 'seeds' }>, 'kind' | 'swarm'>,
  options: TaskOptions,
): Promise<SeedOutcome[]> {
  const total = job.seeds.length;
  const batches = Array.from({ length: Math.ceil(total / BATCH) }, (_, i) =>
    job.seeds.slice(i * BATCH, (i + 1) * BATCH),
  );
  return runTask(options, {}, async (task) => {
    let done = 0;
    const progress = new TestProgress(task, { stage: 'run', done, total, text: job.target });
    const outcomes = await mapInParallel(batches, task, async (seeds) => {
      const batch = await task.executor.submit(
        { ...job, kind: 'seeds', seeds, swarm: false },
        { onTest: progress.watch(seeds) },
      );
      done += batch.length;
      progress.report({ stage: 'run', done, total, text: `${job.target}   ${done} of ${total} seeds` });
      return batch;
    });
    return outcomes.flat();
  });
}
