import { append, definedFields } from '../../../base/maps.js';
import { NO_FAULTS } from '../../../analysis/search/fuzz/fault-tally.js';
import { isSameRun, type HungRun } from '../../../analysis/search/fuzz/hung-runs.js';
import { BATCH } from '../../../analysis/search/fuzz/seed-index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { FuzzOptions, SeedOutcome } from '../../../analysis/search/index.js';
import type { FileReads, ReadLog } from '../../input/loading/file-reads.js';
import { withSourceLocations } from '../../input/loading/source-locations.js';
import {
  FatalJob,
  isWorkerLost,
  RunawayHandler,
  WorkerFailure,
  type OutOfMemory,
} from '../../workers/pool/executor.js';
import type { Task } from '../task.js';
import type { CampaignKey } from './campaign-key.js';
import { overdueSeedListener } from './overdue-seed-listener.js';
import type { TestProgress } from './test-progress.js';
import { Interrupted } from '../../workers/pool/interruption.js';

/**
 * The campaign stops once this many seeds have crashed their worker, because the problem is then unlikely to be
 * specific to one seed.
 */
const UNRUNNABLE_MAX = 5;

/** The intended duration of a batch on a remote worker. The load on the queue depends on the number of batches. */
const REMOTE_BATCH_MS = 1_000;
/** A thread must be handed each batch, which costs about a millisecond. */
const LOCAL_BATCH_MS = 150;
const BATCH_SEEDS_MAX = 2_000;

interface SeedRunnerOptions extends Pick<FuzzOptions, 'both' | 'warnings'> {
  readonly readLog?: ReadLog;
  readonly progress?: TestProgress;
  /** Repros of earlier failures of the seeds. */
  readonly stored?: readonly Repro[];
  readonly coverageId?: string | undefined;
  /** True if the caller only adds the outcomes up. See `foldTotals`. */
  readonly foldsTotals?: boolean;
}

/**
 * Runs a campaign's seeds on an executor. If a seed crashes its worker, the crash is recorded as that seed's outcome,
 * and the campaign continues.
 */
export class SeedRunner {
  /** The outcomes of seeds that killed their worker. */
  private readonly lost = new Map<string, SeedOutcome>();
  /**
   * Seeds that were running when a worker died. An earlier seed may have been the real cause, so each of these seeds is
   * retried in a fresh worker. That run also announces its steps, which the repro of a hung schedule needs.
   */
  private readonly suspects = new Set<string>();
  /** The runs that have hung under an unclaimed fault, by their seed. */
  private readonly hung = new Map<string, HungRun[]>();
  private unrunnable = 0;
  private hasWarnedOfLeak = false;
  /** The seeds and the duration of recent batches. Each new batch halves the weight of the earlier ones. */
  private recent = { seeds: 0, ms: 0 };

  constructor(
    private readonly key: CampaignKey,
    private readonly task: Task,
    private readonly options: SeedRunnerOptions = {},
  ) {}

  /** The number of seeds that a worker runs in the intended duration of a batch; undefined if that is not known. */
  get batch(): number | undefined {
    const { seeds, ms } = this.recent;
    if (seeds === 0) return undefined;
    const isLocal = this.task.executor.cluster === undefined;
    const fitting = Math.ceil(((isLocal ? LOCAL_BATCH_MS : REMOTE_BATCH_MS) * seeds) / ms);
    return Math.min(isLocal ? BATCH * Math.ceil(fitting / BATCH) : fitting, BATCH_SEEDS_MAX);
  }

  /**
   * Runs the seeds in order and returns their outcomes. It may stop early, in which case only the first seeds have
   * outcomes.
   */
  async run(seeds: readonly string[]): Promise<readonly SeedOutcome[]> {
    const [first] = seeds as [string];
    const known = this.lost.get(first);
    if (known !== undefined) return [known];
    const isAlone = this.suspects.has(first);
    const next = seeds.findIndex((seed, i) => i > 0 && (isAlone || this.lost.has(seed) || this.suspects.has(seed)));
    const some = next === -1 ? seeds : seeds.slice(0, next);
    // After one hang under an unclaimed fault, more are likely, and each would only repeat its warning.
    const isImpatient = this.hung.size > 0 && !isAlone && this.task.executor.cluster === undefined;
    try {
      const outcomes = await this.submit(some, isAlone, isImpatient);
      if (isAlone && outcomes.length > 0) this.cleared(first);
      return await this.pastKnownCauses(outcomes);
    } catch (error) {
      if (error instanceof Interrupted) return [];
      if (!isWorkerLost(error)) throw error;

      // The results of this batch were lost with the worker, so the seeds before the failing one must be run again.
      await this.noteLoss(some[error.seedIndex]!, error, isImpatient);
      return this.run(seeds);
    }
  }

  private async noteLoss(
    seed: string,
    error: RunawayHandler | OutOfMemory | WorkerFailure | FatalJob,
    wasImpatient: boolean,
  ): Promise<void> {
    const isRunaway = error instanceof RunawayHandler;
    const hasRepro = isRunaway && !error.outOfMemory && error.run?.isPartial !== true;
    const isProven = this.suspects.has(seed) || error instanceof FatalJob || hasRepro;
    if (isProven && isRunaway && (await this.leaveToJudge(seed, error))) return;
    if (!isProven || (wasImpatient && hasRepro)) this.suspects.add(seed);
    else if (isRunaway) await this.recordRunaway(seed, error);
    else this.recordCrash(seed, error);
  }

  private async pastKnownCauses(outcomes: readonly SeedOutcome[]): Promise<readonly SeedOutcome[]> {
    const { setAside } = this.key;
    if (setAside === undefined) return outcomes;
    const { pastKnownCauses } = await import('./examine-failures.js');
    return Promise.all(outcomes.map((outcome) => pastKnownCauses(outcome, setAside, this.task)));
  }

  private async submit(
    seeds: readonly string[],
    isolated: boolean,
    isImpatient: boolean,
  ): Promise<readonly SeedOutcome[]> {
    const { scenario: target, settings, bug } = this.key;
    const { executor, signal } = this.task;
    const hung = seeds.flatMap((seed) => this.hung.get(seed) ?? []);
    const optional = {
      ...(hung.length > 0 && { hung }),
      ...(isImpatient && { isImpatient }),
      ...definedFields(this.options, ['stored', 'coverageId', 'both', 'warnings', 'foldsTotals']),
      ...(bug !== undefined && { bug }),
      ...(isolated && { announcesSteps: true }),
      ...(executor.cluster && { limitMs: 2 * REMOTE_BATCH_MS }),
    };
    const startMs = performance.now();
    let elapsedMs = 0;
    const reads: FileReads = {};
    const onTest = this.options.progress?.watch(seeds);
    const outcomes = await executor
      .submit(
        { kind: 'seeds', target, seeds, swarm: true, settings, ...optional },
        {
          signal,
          isolated,
          onTest,
          onSeed: overdueSeedListener(seeds, this.task),
          onElapsed: (ms) => (elapsedMs = ms),
          onReads: (more) => Object.assign(reads, more),
        },
      )
      .finally(() => this.options.readLog?.add(reads, this.task.log));
    if (executor.cluster === undefined) elapsedMs = performance.now() - startMs;
    if (elapsedMs > 0)
      this.recent = { seeds: this.recent.seeds / 2 + outcomes.length, ms: this.recent.ms / 2 + elapsedMs };
    return outcomes;
  }

  /** Lets the judge decide about a hang under an unclaimed fault, when its seed runs again. Returns false for others. */
  private async leaveToJudge(seed: string, error: RunawayHandler): Promise<boolean> {
    const { run, message } = error;
    // A run that hangs although it was not to be made again is not the one that was announced.
    if (run === undefined || this.hung.get(seed)?.some((known) => isSameRun(known.run, run)) === true) return false;
    const { mayBeExcused } = await import('../../workers/pool/runaway-seed.js');
    if (!(await mayBeExcused(this.key.scenario, this.key.settings, error))) return false;
    append(this.hung, seed, { run, message });
    this.suspects.delete(seed);
    return true;
  }

  private async recordRunaway(seed: string, error: RunawayHandler): Promise<void> {
    const { scenario, settings, bug } = this.key;
    const { runawayOutcome } = await import('../../workers/pool/runaway-seed.js');
    this.lost.set(seed, await runawayOutcome(scenario, settings, seed, bug, error));
  }

  private recordCrash(seed: string, error: OutOfMemory | WorkerFailure | FatalJob): void {
    if (++this.unrunnable === UNRUNNABLE_MAX) throw error;
    const isOurs = error instanceof WorkerFailure;
    if (isOurs)
      this.task.log(
        `splitbrain: internal error in seed ${seed}, please report it:\n${withSourceLocations(error.stack ?? error.message)}`,
      );
    const message = isOurs ? `internal error: ${error.message}` : error.message;
    const nothing = { property: null, digest: null, events: 0, faults: NO_FAULTS, marks: {}, repro: null };
    this.lost.set(seed, { ...nothing, seed, verdict: 'undecided', message });
  }

  /** Records that a suspected seed ran normally in a fresh worker. This suggests that memory is leaking across runs. */
  private cleared(seed: string): void {
    this.suspects.delete(seed);
    // A worker that was impatient may have given up on a step that is only slow.
    if (this.hasWarnedOfLeak || this.hung.size > 0) return;
    this.hasWarnedOfLeak = true;
    this.task.log(
      `splitbrain: a worker died in seed ${seed}, which passes in a fresh worker; the protocol may be leaking memory through a variable outside its nodes`,
    );
  }
}
