import { UsageError } from '../../../base/errors.js';
import {
  searchSeries,
  type Finished,
  type SearchShare,
  type Series,
} from '../../../analysis/search/explore/deepening.js';
import type { Bounds } from '../../../analysis/search/explore/model/limits/bounds.js';
import { sizeAttempts, type SizeAttempt } from '../../../analysis/search/explore/own-size.js';
import { shown } from '../../input/files/files.js';
import { removeIfExists } from '../../output/partial-file.js';
import type { CheckpointHeader } from './checkpoint.js';
import type { Deadline } from '../deadline.js';
import type { SearchWorkers, WorkerSearchResult } from './search-on-workers.js';

/** The searches that one call of `explore` asks for. */
export interface SearchPlan {
  /** The bounds of a single search, or undefined for a series. */
  readonly bounds: Partial<Bounds> | undefined;
  readonly statesMax: number | undefined;
  readonly keepGoing: boolean;
  readonly checkpointFile: string;
  /** The header of `checkpointFile`, if its search is to be continued. */
  readonly resumed: CheckpointHeader | undefined;
  readonly deadline: Deadline;
  readonly signal: AbortSignal;
}

export interface PlanResult extends Series<WorkerSearchResult> {
  /** With `keepGoing`, the searches that found a violation. The series then consists of the searches without one. */
  readonly violations: readonly WorkerSearchResult[];
}

type Share = SearchShare<WorkerSearchResult>;

/** The fraction of the remaining time for a single search at the scenario's own size, if three nodes may follow. */
const TRIAL_TIME_FRACTION = 1 / 2;

/** Runs a single search or a series, at the scenario's own size if that is affordable. */
export function runSearches(workers: SearchWorkers, plan: SearchPlan): Promise<PlanResult> {
  return new PlanRun(workers, plan).run();
}

class PlanRun {
  private readonly violations: WorkerSearchResult[];
  /** The checkpoint that the next saved search continues. */
  private resumed: CheckpointHeader | undefined;

  constructor(
    private readonly workers: SearchWorkers,
    private readonly plan: SearchPlan,
  ) {
    this.resumed = plan.resumed;
    this.violations = [...((plan.resumed?.violations ?? []) as WorkerSearchResult[])];
    if (this.violations.length > 0 && !plan.keepGoing)
      throw new UsageError(
        'checkpoint-mismatch',
        `${shown(plan.checkpointFile)} is from a search with --keep-going, which had already found a violation`,
        'add --keep-going, or leave out --resume',
      );
  }

  async run(): Promise<PlanResult> {
    const { violations, resumed } = this;
    const { size } = await this.workers.outline(this.plan.bounds ?? {});
    if (resumed !== undefined) {
      const bounds = size.isAdjustable ? { nodes: resumed.bounds!.nodes } : {};
      return { ...(await this.attempt({ bounds })), violations };
    }
    const attempts = sizeAttempts<Series<WorkerSearchResult>>(size, (series) => this.isDecided(series));
    let next = attempts.next();
    while (next.done !== true) {
      const { bounds, trialStatesMax } = next.value;
      const series = await this.attempt(next.value);
      // A violation settles the size, so a trial that has found one continues without its limits, and can be saved.
      const isCutShort = trialStatesMax !== undefined && violations.length > 0 && series.main.verdict === 'undecided';
      next = attempts.next(isCutShort ? await this.attempt({ bounds }) : series);
    }
    return { ...next.value, violations };
  }

  private isDecided({ main, defaultsNotReached }: Series<WorkerSearchResult>): boolean {
    if (this.violations.length > 0) return true;
    return main.verdict !== 'undecided' && defaultsNotReached === undefined;
  }

  private async attempt({ bounds: size, trialStatesMax }: SizeAttempt): Promise<Series<WorkerSearchResult>> {
    const { bounds, deadline, signal } = this.plan;
    if (bounds !== undefined) {
      const trial = trialStatesMax && { timeFraction: TRIAL_TIME_FRACTION, statesMax: trialStatesMax };
      return {
        main: await this.search({ ...bounds, ...size }, trial || { timeFraction: 1, finished: [] }),
        smaller: [],
      };
    }
    const outline = await this.workers.outline(size);
    const saved = this.resumed;
    return searchSeries<WorkerSearchResult>({
      defaults: outline.bounds,
      scenarioNodes: outline.size.nodes,
      trialStatesMax,
      resumed: saved?.series && { bounds: saved.bounds!, finished: saved.series as Finished<WorkerSearchResult>[] },
      search: (one, share) => this.search(one, share),
      mayContinue: () => deadline.msLeft > 0 && !signal.aborted,
    });
  }

  /** With `keepGoing`, repeats the search without each violation that it finds, until it finds no other. */
  private async search(bounds: Partial<Bounds>, share: Share): Promise<WorkerSearchResult> {
    for (;;) {
      const result = await this.searchOnce(bounds, share);
      if (result.counterexample === undefined || !this.plan.keepGoing) return result;
      this.violations.push(result);
    }
  }

  private async searchOnce(bounds: Partial<Bounds>, share: Share): Promise<WorkerSearchResult> {
    const { checkpointFile, deadline, statesMax = Infinity } = this.plan;
    const saves = share.finished !== undefined;
    const resumes = saves && this.resumed !== undefined;
    const result = await this.workers.search(bounds, {
      violations: this.violations,
      timeMsMax: share.timeFraction * deadline.msLeft,
      statesMax: Math.min(statesMax, share.statesMax ?? Infinity),
      ...(saves && { checkpointFile }),
      ...(saves && this.plan.bounds === undefined && { series: share.finished }),
      ...(resumes && { resumeFile: checkpointFile }),
    });
    if (resumes) this.resumed = undefined;
    if (resumes && result.verdict !== 'undecided') removeIfExists(checkpointFile);
    return result;
  }
}
