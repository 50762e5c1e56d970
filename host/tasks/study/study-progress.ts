import { spanText } from '../../../analysis/report/text/layout.js';
import type { Task } from '../task.js';

/** An earlier estimate would mostly measure the start of the workers. */
const ESTIMATE_AFTER_MS = 3_000;

/** Reports how many runs of a study are done, and estimates the remaining time. */
export class StudyProgress {
  /** The completed fraction of each run in progress. */
  private readonly fractions = new Map<number, number>();
  private readonly startMs = performance.now();
  private done: number;

  constructor(
    private readonly task: Pick<Task, 'progress' | 'executor'>,
    private readonly reused: number,
    private readonly total: number,
  ) {
    this.done = reused;
  }

  advance(run: number, fraction: number): void {
    this.fractions.set(run, fraction);
    this.report();
  }

  /** @param count the number of runs that the job has made */
  finish(run: number, count = 1): void {
    this.fractions.delete(run);
    this.done += count;
    this.report();
  }

  private report(): void {
    const { done, total, reused, task } = this;
    const reached = [...this.fractions.values()].reduce((sum, fraction) => sum + fraction, done);
    const elapsedMs = performance.now() - this.startMs;
    const parts = [`${done} of ${total} runs`, `${Math.floor((100 * reached) / total)} %`];
    // With remote workers, `onCluster` adds the remaining time.
    const canEstimate = task.executor.cluster === undefined && elapsedMs >= ESTIMATE_AFTER_MS && reached > reused;
    if (canEstimate && done < total)
      parts.push(`${spanText(((elapsedMs / 1_000) * (total - reached)) / (reached - reused))} left`);
    task.progress({ stage: 'study', done, total, text: parts.join('   ') });
  }
}
