import type { SeedOutcome } from '../../search/index.js';
import { NO_FAULTS } from '../../search/fuzz/fault-tally.js';
import type { CampaignKey } from './campaign-key.js';
import type { CommandContext } from '../context.js';
import { GreedyHandler, OutOfMemory, StrayHandler, WorkerFailure } from '../pool/pool.js';
import { withSourcePlaces } from '../loading/source-locations.js';

/** If this many seeds crash their worker, the problem is not specific to a seed, and the campaign stops. */
const UNRUNNABLE_MAX = 5;

/**
 * Runs a campaign's seeds on an executor. A seed that kills its worker gets an outcome like any other, and the campaign
 * continues.
 */
export class SeedRunner {
  /** The outcomes of seeds that killed their worker. */
  private readonly lost = new Map<string, SeedOutcome>();
  /** Seeds during which a worker died. Earlier seeds may be to blame, so each suspect is retried in a fresh worker. */
  private readonly suspects = new Set<string>();
  private unrunnable = 0;
  private hasToldOfLeak = false;

  constructor(
    private readonly key: CampaignKey,
    private readonly context: CommandContext,
  ) {}

  /** Returns the outcomes for a prefix of `seeds`. */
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
      // The batch's results died with the worker, so the earlier seeds are run again.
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
        `splitbrain: internal error in seed ${seed}, please report it:\n${withSourcePlaces(error.stack ?? error.message)}`,
      );
    const message = isOurs ? `internal error: ${error.message}` : error.message;
    const nothing = { property: null, digest: null, events: 0, faults: NO_FAULTS, marks: {}, repro: null };
    this.lost.set(seed, { ...nothing, seed, verdict: 'undecided', message });
  }

  /** Records that a suspect ran normally in a fresh worker, which points to a memory leak across runs. */
  private cleared(seed: string): void {
    this.suspects.delete(seed);
    if (this.hasToldOfLeak) return;
    this.hasToldOfLeak = true;
    this.context.terminal.err(
      `splitbrain: a worker died in seed ${seed}, which passes in a fresh worker; the protocol may be leaking memory through a variable outside its nodes`,
    );
  }
}
