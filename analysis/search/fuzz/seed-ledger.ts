import { definedFields } from '../../../base/maps.js';
import type { HostServices } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import {
  failedWith,
  judgePlan,
  PROBE_SEED,
  ReachRecord,
  unrepeated,
  violates,
  type Attempt,
  type Scenario,
  type ScenarioRun,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import { profileOf } from '../strategies/probes/profile-of.js';
import type { FuzzOptions } from './fuzz-options.js';
import { HandlerCoverage } from './missed.js';
import { canCheckOnline, runPlan, violationOfPlan, type PlanOptions } from './run-plan.js';
import { runProbe } from './run-probe.js';
import { ruledOutClaims } from '../strategies/claims/idle-claims.js';
import type { LedgerEntry, ViolationLog } from './ledger-entry.js';

/** Makes the runs of one seed, and records their violations and questions. A caller that discards a run loses neither. */
export class SeedLedger implements ViolationLog {
  readonly reach: ReachRecord;
  readonly handlers: HandlerCoverage;
  /** True if a history check or a property may stop a run. */
  readonly isOnline: boolean;
  /** Nearly all runs pass, and one check at the end is faster. Only programs are so slow that stopping early pays. */
  readonly searchesOnline: boolean;
  /** Is told each plan before its run, in case a handler never returns. A plan that follows from the seed needs none. */
  announce: FuzzOptions['onRun'];
  /** The first run that had a question. */
  asking: ScenarioRun | undefined;
  private readonly entries: LedgerEntry[] = [];

  constructor(
    readonly scenario: Scenario,
    readonly seed: string,
    readonly options: FuzzOptions,
  ) {
    this.reach = new ReachRecord(scenario, ruledOutClaims(scenario));
    this.handlers = new HandlerCoverage(options.host);
    this.isOnline = canCheckOnline(scenario, options.bug);
    this.searchesOnline = this.isOnline && nodeKindOf(scenario.protocol).isCostly === true;
  }

  run(plan: SwarmPlan, purpose: Partial<PlanOptions>): ScenarioRun {
    const { scenario, seed, isOnline: online, handlers } = this;
    const code = { ...definedFields(this.options, ['bug', 'hung', 'warnings']), host: handlers.host };
    const options: PlanOptions = { ...code, seed, online, executionMode: 'direct', ...purpose };
    this.announce?.({ ...plan.added, seed });
    const run = runPlan(scenario, plan, options);
    if (run.verdict === 'violation') this.record(...violationOfPlan(scenario, { plan, run }, options));
    return run;
  }

  /** Returns the answer of `judgePlan`. `run` makes the runs that it needs, and must do so through this ledger. */
  judge(plan: SwarmPlan, run: (plan: SwarmPlan) => ScenarioRun): Attempt {
    const { scenario, options, probe } = this;
    const profile = profileOf({ scenario, bug: options.bug, ledger: this, probe });
    const attempt = judgePlan(plan, { scenario, run, profile });
    if (attempt.run.warnings.some(({ isQuestion }) => isQuestion)) this.asking ??= attempt.run;
    return attempt;
  }

  /** Runs a plan with a fixed seed. Only a worker's first seed does that, so its handlers count for no seed. */
  readonly probe = (plan: SwarmPlan, hooks?: HostServices): ScenarioRun => {
    this.announce?.({ ...plan.added, seed: PROBE_SEED });
    const { run, entries } = runProbe(this.scenario, plan, definedFields(this.options, ['bug', 'host']), hooks);
    this.record(...entries);
    return run;
  };

  record(...entries: readonly LedgerEntry[]): void {
    this.entries.push(...entries);
  }

  entriesOf<Value>(makeRuns: () => Value): { readonly value: Value; readonly entries: readonly LedgerEntry[] } {
    const earlier = this.entries.length;
    const value = makeRuns();
    return { value, entries: this.entries.slice(earlier) };
  }

  /**
   * Repeats every violation that the seed's result does not show, and returns a failure that must replace that result.
   * If a violation does not recur, the code is not deterministic. If it does, another plan may have cleared a suspicion
   * about liveness, but never a violation of safety.
   */
  failureBeside(result: Attempt | undefined): Attempt | undefined {
    const violations = result?.run.violations ?? [];
    for (const { plan, run, violation, recurs, ifRecurring } of this.entries) {
      if (violates({ violations }, violation.property)) continue;
      if (!recurs()) return { plan, run: failedWith(run, unrepeated(violation)) };
      if (ifRecurring === 'failure' && violations.length === 0) return { plan, run };
    }
    return undefined;
  }

  /** The first violation that a passing seed must report as a question, or else as a warning. */
  get suspicion(): LedgerEntry | undefined {
    const first = (meaning: LedgerEntry['ifRecurring']) => this.entries.find((entry) => entry.ifRecurring === meaning);
    return first('question') ?? first('warning');
  }
}
