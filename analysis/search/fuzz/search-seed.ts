import { definedFields } from '../../../base/maps.js';
import type { HostServices } from '../../../engine/index.js';
import {
  hasSafetyTrial,
  judgePlan,
  PROBE_SEED,
  ReachRecord,
  type Attempt,
  type PlanRunner,
  type Scenario,
  type ScenarioRun,
  type Settings,
  type SwarmPlan,
} from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { claimSearches } from '../strategies/claims/claim-searches.js';
import { FOLLOW_UPS, strategyOf, type SeedAssignment } from '../strategies/portfolio.js';
import type { ProbeContext } from '../strategies/probes/probe-cache.js';
import { profileOf } from '../strategies/probes/profile-of.js';
import { dense } from '../strategies/strategies.js';
import type { Conclusion, PlannedRun, SearchContext, SeenViolation, Strategy } from '../strategies/strategy.js';
import type { HungRun } from './hung-runs.js';
import { judgeProposals, type PlanJudge } from './judge-proposals.js';
import { isConclusion } from './judge-seed.js';
import { runPlan, type AttemptOptions } from './run-plan.js';
import { runProbe } from './run-probe.js';
import { SymptomSamples, type LastingSymptoms } from './symptom-samples.js';

/** Options for `fuzzSeed`. */
export interface FuzzOptions {
  /** The name of a planted bug to enable. */
  readonly bug?: string;
  /**
   * The `--set` overrides that were already applied to the scenario. They are recorded in the repro and are not applied
   * again.
   */
  readonly settings: Settings;
  readonly host?: HostServices;
  /** Runs the seed in both execution modes, and reports any difference as a failure. */
  readonly both?: boolean;
  /** If false, a run that passes is not examined for warnings, which can take longer than the run. Default: true. */
  readonly warnings?: boolean;
  /** A repro of an earlier failure of this seed. It runs first, because an edit can change the plan of a seed. */
  readonly stored?: Repro | undefined;
  /**
   * Called before each run whose plan depends on the code, so that the plan is known even if a handler never returns.
   *
   * @internal
   */
  readonly onRun?: (run: PlannedRun) => void;
  /**
   * Calls `onRun` before each step of a run that is decided step by step.
   *
   * @internal
   */
  readonly announcesSteps?: boolean | undefined;
  /**
   * The runs of this seed that are known to hang, and that are therefore not made again.
   *
   * @internal
   */
  readonly hung?: readonly HungRun[] | undefined;
  /**
   * Replaces the strategy that the portfolio gives the seed, so that two portfolios can be compared on the same runs.
   *
   * @internal
   */
  readonly assignment?: SeedAssignment;
}

/** Returns the means by which the judge makes a seed's runs. */
export function runnerOf(probes: ProbeContext, run: PlanRunner['run']): PlanRunner {
  return { scenario: probes.scenario, run, profile: profileOf(probes) };
}

/** @param options only the first seed of a worker runs the probes, so their host must not record the seed's coverage */
export function probesOf(
  scenario: Scenario,
  options: Pick<FuzzOptions, 'bug' | 'host' | 'onRun'>,
  seen: SeenViolation[],
): ProbeContext {
  const probe: ProbeContext['probe'] = (plan, hooks) => {
    options.onRun?.({ ...plan.added, seed: PROBE_SEED });
    return runProbe(scenario, plan, { ...definedFields(options, ['bug', 'host']), seen }, hooks);
  };
  return { scenario, bug: options.bug, seen, probe };
}

type SearchOptions = FuzzOptions &
  Pick<SearchContext, 'host' | 'reach' | 'seen'> &
  Pick<LastingSymptoms, 'isSample'> & {
    /** Receives each run that has a question, whichever run represents the seed. */
    readonly asking?: ScenarioRun[];
  };

/** Runs the seed's strategy and, if that passes, the follow-ups. */
export function searchSeed(
  scenario: Scenario,
  seed: string,
  options: SearchOptions,
  online: boolean,
  probeHost: HostServices | undefined,
): readonly [Strategy, Attempt | Conclusion] {
  const { strategy, turn } = options.assignment ?? strategyOf(scenario, seed);
  const { seen, isSample = false } = options;
  let announce = strategy.plan === undefined || isSample ? options.onRun : undefined;
  const samples = new SymptomSamples(scenario, options.bug, seed);
  const probes = probesOf(
    scenario,
    { ...definedFields({ bug: options.bug, host: probeHost }), onRun: (run) => announce?.(run) },
    seen,
  );
  const execute =
    (purpose: AttemptOptions, reach: ReachRecord | null) =>
    (plan: SwarmPlan): ScenarioRun => {
      const planned = { ...plan.added, seed };
      const runSample = (sampleSeed: string): void => {
        const shared = definedFields(options, ['bug', 'onRun', 'announcesSteps', 'hung']);
        const own = { settings: options.settings, host: probeHost ?? {}, reach: new ReachRecord(scenario) };
        const ofSample: SeenViolation[] = [];
        searchSeed(scenario, sampleSeed, { ...shared, ...own, seen: ofSample, isSample: true }, online, probeHost);
        // The sample's own seed reports a violation that recurs.
        for (const violation of ofSample) seen.push({ ...violation, ifRecurring: 'cleared' });
        options.onRun?.(planned);
      };
      const lasting = { ...samples.lasting(runSample), isSample };
      announce?.(planned);
      const run = runPlan(scenario, plan, { ...options, seed, online, lasting, executionMode: 'direct', ...purpose });
      if (purpose.warnings !== false) samples.add(run);
      reach?.takeRun(run);
      return run;
    };
  const judgeWith =
    (reach: ReachRecord | null): PlanJudge =>
    (plan, purpose = {}) => {
      const run = execute(purpose, reach);
      const attempt = purpose.liveness === false ? { plan, run: run(plan) } : judgePlan(plan, runnerOf(probes, run));
      if (attempt.run.warnings.some(({ isQuestion }) => isQuestion)) options.asking?.push(attempt.run);
      return attempt;
    };
  const context: SearchContext = {
    seed,
    turn,
    host: options.host,
    reach: options.reach,
    ...probes,
    startSteering() {
      announce?.({ seed, isPartial: true });
      return options.announcesSteps === true ? announce : undefined;
    },
  };
  const found = searchWith(strategy, context, judgeWith(options.reach), judgeWith(null));
  // Only the runs that every campaign makes for this seed are a sample.
  if (options.warnings !== false && options.assignment === undefined) samples.finish();
  if (found[1].run?.verdict === 'violation' || options.assignment !== undefined) return found;
  // Whether these runs are made depends on the earlier ones, so their plans do not follow from the seed.
  announce = options.onRun;
  for (const [search, own] of claimSearches(context)) {
    const result = judgeProposals(search, own, judgeWith(options.reach));
    if (result?.run?.verdict === 'violation') return [search, result];
    if (result !== null) context.reach.takeStrategy(search.name);
  }
  return found;
}

/** @param judgeFollowUp a follow-up heeds only some of the checks, so its runs do not count towards the reach */
function searchWith(
  strategy: Strategy,
  context: SearchContext,
  judge: PlanJudge,
  judgeFollowUp: PlanJudge,
): readonly [Strategy, Attempt | Conclusion] {
  const own = judgeProposals(strategy, context, judge);
  if (own !== null) context.reach.takeStrategy(strategy.name);
  const first = own ?? judgeProposals(dense, context, judge)!;
  // Nobody judges the run of a follow-up, so it must have no fault that is on trial.
  if (!isConclusion(first) && first.run.verdict === 'ok' && !hasSafetyTrial(context.scenario, first.plan))
    for (const followUp of FOLLOW_UPS) {
      const found = judgeProposals(followUp, { ...context, passed: first }, judgeFollowUp);
      if (found !== null) return [followUp, found];
    }
  return [own === null ? dense : strategy, first];
}
