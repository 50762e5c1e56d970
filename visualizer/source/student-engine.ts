import type { SeedVerdict } from '../live/live-engine.js';
import { EngineInPage } from './engine-in-page.js';

/** The timeout for one run. It is longer than any exercise takes, even on a slow phone. */
const RUN_MS_MAX = 10_000;

/** An engine that has loaded a student's protocol. */
export class StudentEngine extends EngineInPage {
  /**
   * Checks one seed, and rejects if the run times out. Infinite loops are caught earlier and reported with a line
   * number; the timeout covers all other hangs.
   */
  async checkWithTimeout(run: string, seed: string): Promise<SeedVerdict> {
    const timer = setTimeout(() => this.stop(`the code did not terminate (seed ${seed})`), RUN_MS_MAX);
    try {
      return await this.call('checkSeed', run, seed);
    } finally {
      clearTimeout(timer);
    }
  }
}
