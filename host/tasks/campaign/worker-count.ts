import { WorkerPool } from '../../workers/pool/pool.js';
import type { Task } from '../task.js';

/** A new thread takes about this long to load the code and to optimize it, so less work does not repay it. */
const WARM_UP_MS = 2_000;
/** The assumed duration of a seed, as in a small protocol of handlers, until `MEASURED_MS_MIN` have been measured. */
const ASSUMED_SEED_MS = 10;
/** The first seeds of a thread are several times as slow as later ones. */
const MEASURED_MS_MIN = 1_000;
/** Most bugs fail one of the first seeds, before a second thread would have warmed up. */
const OPENING_SEEDS = 16;

/** Decides how many workers a search uses, so that it starts only the threads that its remaining seeds repay. */
export class WorkerCount {
  private readonly measured = { seeds: 0, ms: 0 };

  constructor(
    private readonly task: Pick<Task, 'executor' | 'workers' | 'areWorkersChosen'>,
    private readonly now: () => number = () => performance.now(),
  ) {}

  /** Measures a batch of seeds or repros that has just started. */
  async timed<Outcome>(batch: Promise<readonly Outcome[]>): Promise<readonly Outcome[]> {
    const startMs = this.now();
    const outcomes = await batch;
    this.measured.seeds += outcomes.length;
    this.measured.ms += this.now() - startMs;
    return outcomes;
  }

  /** @param seedsTotal the length of the search, including the seeds that have been measured */
  forSeeds(seedsTotal: number): number {
    const { seeds, ms } = this.measured;
    if (seeds < OPENING_SEEDS && ms < WARM_UP_MS) return this.atLeastStarted(1);
    const seedMs = ms < MEASURED_MS_MIN ? ASSUMED_SEED_MS : ms / Math.max(1, seeds);
    const repaid = Math.floor(((seedsTotal - seeds) * seedMs) / WARM_UP_MS);
    return this.atLeastStarted(repaid);
  }

  /** For work that may end at any moment, adds threads only once it has lasted as long as their warm-up would. */
  forUnknownWork(): number {
    return this.atLeastStarted(this.measured.ms < WARM_UP_MS ? 1 : Infinity);
  }

  private atLeastStarted(wanted: number): number {
    const { executor, workers, areWorkersChosen = false } = this.task;
    if (areWorkersChosen || !(executor instanceof WorkerPool)) return workers;
    return Math.min(workers, Math.max(1, executor.threads, wanted));
  }
}
