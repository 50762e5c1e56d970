import { SLOW } from '../../../analysis/diagnosis/shrink/search.js';
import { workOf } from '../../../analysis/diagnosis/shrink/work-budget.js';
import type { ShrinkHost } from '../../../analysis/diagnosis/shrink/workers.js';
import type { FurtherSearch } from '../../../analysis/report/text/explain-screen.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { ignoreInterrupted } from '../../workers/pool/interruption.js';
import type { Task } from '../task.js';
import type { ReportBudget } from './report-budget.js';
import { reproHost } from './shrink-on-workers.js';

const STEPS = {
  keySteps: 'finding the key steps',
  needed: 'finding what the failure needs',
  chain: 'tracing the causal chain',
  turning: 'looking for a turning point',
  sufficient: 'finding sufficient faults',
};

/** The budget of each search. A turning point has no partial result, so it gets enough for 1,000 short runs. */
const EVENTS_MAX = { needed: 1_000_000, turning: 3_000_000, sufficient: 1_000_000 };
/** With `--full`, a search of handlers still ends within about half a minute on one core. */
const FULL_EVENTS_MAX = { needed: 4_000_000, turning: 6_000_000, sufficient: 4_000_000 };
/** An event of programs takes about as long as this many events of handlers. */
const PROGRAM_EVENT_WEIGHT = 10;
/** The budget is checked between batches, so their size must not depend on the number of workers. */
const BATCH_RUNS = 8;

export function reportStep({ progress }: Task, step: keyof typeof STEPS, runs?: number): void {
  const text = ['explaining', STEPS[step], ...(runs === undefined ? [] : [counted(runs, 'run')])].join('   ');
  progress({ stage: 'explain', done: Object.keys(STEPS).indexOf(step), total: null, text });
}

/** Runs the searches that follow the key steps of an explanation, each within its budget. */
export class FurtherSearches {
  /** The searches that a limit or Ctrl-C has prevented or cut short. */
  readonly unfinished = new Set<FurtherSearch>();
  private isOutOfTime = false;

  /** @param limits undefined for the budgets of `--full`. `time` applies only to slow runs of programs. */
  constructor(
    private readonly task: Task,
    private readonly limits?: { readonly time: ReportBudget; readonly hasPrograms: boolean },
  ) {}

  /** Returns the number of events that a search may simulate. */
  budgetOf(name: keyof typeof EVENTS_MAX): number {
    return (this.limits === undefined ? FULL_EVENTS_MAX : EVENTS_MAX)[name];
  }

  /** Returns undefined if Ctrl-C leaves the search without a result, or if an earlier search has used up its time. */
  async attempt<Result>(name: FurtherSearch, search: () => Promise<Result>): Promise<Result | undefined> {
    const isPrevented = this.task.signal.aborted || (this.isOutOfTime && name in EVENTS_MAX);
    const result = isPrevented ? undefined : await search().catch(ignoreInterrupted);
    if (result === undefined) this.unfinished.add(name);
    return result;
  }

  /**
   * Returns a host that shows the progress of one search, and stops at the end of its budget.
   *
   * @param events the length of the failing run
   */
  hostFor(name: keyof typeof EVENTS_MAX, events: number): ShrinkHost {
    const { task, limits } = this;
    const host = reproHost(task);
    const weight = limits?.hasPrograms === true ? PROGRAM_EVENT_WEIGHT : 1;
    const isSlow = limits?.hasPrograms === true && events > SLOW.events;
    const spent = { runs: 0, events: 0 };
    const isSpent = (): boolean => {
      this.isOutOfTime ||= isSlow && limits.time.isSpent('explaining');
      return this.isOutOfTime || spent.events >= this.budgetOf(name);
    };
    reportStep(task, name);
    return {
      ...host,
      workers: isSlow ? task.workers : BATCH_RUNS,
      stopped: () => {
        if (host.stopped() || isSpent()) this.unfinished.add(name);
        return this.unfinished.has(name);
      },
      async run(repros) {
        const outcomes = await host.run(repros);
        for (const outcome of outcomes) spent.events += weight * workOf(outcome);
        spent.runs += repros.length;
        reportStep(task, name, spent.runs);
        return outcomes;
      },
    };
  }
}
