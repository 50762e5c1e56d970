import type { SeedOutcome } from '../../search/index.js';
import { NO_FAULTS } from '../../search/fuzz/fault-tally.js';
import type { CampaignKey } from './campaign-key.js';
import type { CommandContext } from '../context.js';
import { GreedyHandler, OutOfMemory, StrayHandler, WorkerFailure } from '../pool/pool.js';
import { withSourcePlaces } from '../loading/source-locations.js';

/** If so many seeds cannot be run at all, it is not about the seeds. */
const UNRUNNABLE_MAX = 5;

/** Runs the seeds of a campaign on workers. One that takes its worker down with it is told as what became of it, and the others go on. */
export class SeedRunner {
  /** What became of seeds whose worker is gone. */
  private readonly lost = new Map<string, SeedOutcome>();
  /** Seeds in which a worker ended, which may be due to those before them: they are run again alone. */
  private readonly suspects = new Set<string>();
  private unrunnable = 0;
  private hasToldOfLeak = false;

  constructor(
    private readonly key: CampaignKey,
    private readonly context: CommandContext,
  ) {}

  /** @returns the outcomes of the first few */
  async run(seeds: readonly string[]): Promise<readonly SeedOutcome[]> {
    const [first] = seeds as [string];
    const known = this.lost.get(first);
    if (known !== undefined) return [known];
    const isAlone = this.suspects.has(first);
    const next = seeds.findIndex((seed, i) => i > 0 && (isAlone || this.lost.has(seed) || this.suspects.has(seed)));
    const some = next === -1 ? seeds : seeds.slice(0, next);
    const { settings, bug } = this.key;
    const given = { settings, ...(bug === undefined ? {} : { bug }) };
    const job = { kind: 'seeds', target: this.key.scenario, seeds: some, swarm: true, ...given } as const;
    try {
      const outcomes = await this.context.pool.run(job, undefined, isAlone);
      if (isAlone && outcomes.length > 0) this.cleared(first);
      return outcomes;
    } catch (error) {
      if (!(error instanceof StrayHandler || error instanceof OutOfMemory || error instanceof WorkerFailure))
        throw error;
      if (this.context.pool.isClosed) throw error;
      // The worker is gone, and with it what it had found: the seeds before this one are run again.
      const seed = some[error.seedIndex]!;
      const isProven = this.suspects.has(seed) || (error instanceof StrayHandler && !(error instanceof GreedyHandler));
      if (!isProven) this.suspects.add(seed);
      else if (error instanceof StrayHandler) await this.strayed(seed, error);
      else this.failed(seed, error);
      return this.run(seeds);
    }
  }

  private async strayed(seed: string, error: StrayHandler): Promise<void> {
    const { scenario, settings, bug } = this.key;
    const { strayOutcome } = await import('../pool/runaway-seed.js');
    this.lost.set(seed, await strayOutcome(scenario, settings, seed, bug, error));
  }

  private failed(seed: string, error: OutOfMemory | WorkerFailure): void {
    if (++this.unrunnable === UNRUNNABLE_MAX) throw error;
    const isOurs = error instanceof WorkerFailure;
    if (isOurs)
      this.context.terminal.err(
        `splitbrain: a bug of ours in seed ${seed}, please report it:\n${withSourcePlaces(error.stack ?? error.message)}`,
      );
    const message = isOurs ? `a bug of splitbrain: ${error.message}` : error.message;
    const nothing = { property: null, digest: null, events: 0, faults: NO_FAULTS, marks: {}, repro: null };
    this.lost.set(seed, { ...nothing, seed, verdict: 'undecided', message });
  }

  /** The seed runs alone, but did not after others. */
  private cleared(seed: string): void {
    this.suspects.delete(seed);
    if (this.hasToldOfLeak) return;
    this.hasToldOfLeak = true;
    this.context.terminal.err(
      `splitbrain: a worker ended in seed ${seed}, which runs without the seeds before it: does the protocol keep something outside of its nodes that grows?`,
    );
  }
}
