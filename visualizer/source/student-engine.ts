import type { SeedVerdict } from '../live/live-engine.js';
import { EngineInPage } from './engine-in-page.js';

/** Longer than any exercise run takes on a slow phone. */
const RUN_MS_MAX = 10_000;

/** An engine that has loaded a student's protocol. */
export class StudentEngine extends EngineInPage {
  /**
   * Rejects if the run times out. Infinite loops are caught earlier, with a line number; this timeout covers all other
   * hangs.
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
