import { watchAmbientCalls } from '../ambient/ambient-calls.js';
import { RunawayHandler, type SubmitOptions } from './executor.js';
import { jobContext, runJob, type JobContext, type RunningJob } from './job-runner.js';
import { SHARED, type WorkerMessage } from './jobs.js';
import { LateHandler, listenForLateHandlers } from './late-handlers.js';

/**
 * Runs jobs on the calling thread, one at a time, for debugging. `node inspect` and Chrome DevTools see only the main
 * thread.
 *
 * There is no watchdog, and the engine gets no clock, so a pause at a breakpoint uses up no time budget.
 */
export class InThreadRunner {
  private readonly progress = new Int32Array(SHARED.length);
  private readonly context: JobContext;
  private onProgress: SubmitOptions['onProgress'];
  private previous: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly closed: AbortSignal,
    private readonly warn: (text: string) => void,
  ) {
    this.context = jobContext(this.progress, (message) => this.receive(message), {});
  }

  run(job: RunningJob, options: SubmitOptions): Promise<unknown> {
    const result = this.previous.then(() => this.runAlone(job, options));
    this.previous = result.catch(() => {});
    return result;
  }

  private async runAlone(job: RunningJob, { signal, onProgress }: SubmitOptions): Promise<unknown> {
    this.closed.throwIfAborted();
    this.progress.fill(0);
    this.onProgress = onProgress;
    const stop = (): void => void (this.progress[SHARED.stop] = 1);
    if (signal?.aborted === true) stop();
    signal?.addEventListener('abort', stop);
    const restores = [
      watchAmbientCalls(this.progress, { warn: this.warn, printsAtOnce: true }),
      listenForLateHandlers(),
    ];
    try {
      return await runJob(job, this.context);
    } catch (error) {
      if (!(error instanceof LateHandler)) throw error;
      throw new RunawayHandler(error.message, 'no-waiting', this.progress[SHARED.seed]!);
    } finally {
      signal?.removeEventListener('abort', stop);
      for (const restore of restores) restore();
    }
  }

  private receive(message: WorkerMessage): void {
    if (message.type === 'progress') this.onProgress?.(message.done, this.progress[SHARED.steps]!, message.time);
  }
}
