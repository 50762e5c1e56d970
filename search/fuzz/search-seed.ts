import { definedFields } from '../../collections/maps.js';
import { extended } from '../../collections/objects.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { Simulation, type HostServices, type RunResult, type TraceLog } from '../../engine/index.js';
import type { RunOptions, Scenario, Settings } from '../../harness/index.js';
import { ReachRecord } from '../../harness/reach/reach-record.js';
import { judge, simulationConfig } from '../../harness/run/run.js';
import { violationInStep } from '../../harness/run/unrepeated.js';
import type { SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import { FOLLOW_UPS, strategyOf, type Assignment } from '../strategies/portfolio.js';
import { dense } from '../strategies/strategies.js';
import type {
  Attempt,
  Conclusion,
  PlannedRun,
  SearchContext,
  SeenViolation,
  Strategy,
} from '../strategies/strategy.js';
import { isConclusion } from './judge-seed.js';
import { attemptPlan, violates } from './seen-violations.js';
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
   * Replaces the strategy that the portfolio gives the seed, so that two portfolios can be compared on the same runs.
   *
   * @internal
   */
  readonly assignment?: Assignment;
}

const PROBE_SEED = 'probe';

/** Runs the seed's strategy and, if that passes, the follow-ups. */
export function searchSeed(
  scenario: Scenario,
  seed: string,
  options: FuzzOptions & Pick<SearchContext, 'host' | 'reach' | 'seen'> & Pick<LastingSymptoms, 'isSample'>,
  online: boolean,
  probeHost: HostServices | undefined,
): readonly [Strategy, Attempt | Conclusion] {
  const { strategy, turn } = options.assignment ?? strategyOf(scenario, seed);
  const { seen, isSample = false } = options;
  const announce = strategy.plan === undefined || isSample ? options.onRun : undefined;
  const samples = new SymptomSamples(scenario, options.bug, seed);
  const attempt: SearchContext['run'] = (plan, more) => {
    const planned = extended(plan.added, { seed });
    const runSample = (sampleSeed: string): void => {
      const shared = definedFields(options, ['bug', 'onRun', 'announcesSteps']);
      const own = { settings: options.settings, host: probeHost ?? {}, reach: new ReachRecord(scenario) };
      const ofSample: SeenViolation[] = [];
      searchSeed(scenario, sampleSeed, { ...shared, ...own, seen: ofSample, isSample: true }, online, probeHost);
      // The sample's own seed reports a violation that recurs.
      for (const violation of ofSample) seen.push({ ...violation, ifRecurring: 'cleared' });
      options.onRun?.(planned);
    };
    const lasting = extended(samples.lasting(runSample), { isSample });
    announce?.(planned);
    const all = extended(options, { seed, online, lasting, executionMode: 'direct', ...more });
    const { run } = attemptPlan(scenario, plan, all, seen);
    if (more?.warnings !== false) samples.add(run);
    return { plan, run };
  };
  const context: SearchContext = {
    scenario,
    seed,
    turn,
    bug: options.bug,
    host: options.host,
    reach: options.reach,
    seen,
    run(plan, more) {
      const made = attempt(plan, more);
      options.reach.takeRun(made.run);
      return made;
    },
    probe(plan, hooks) {
      const planned = { ...plan.added, seed: PROBE_SEED };
      announce?.(planned);
      // Only the first seed of a worker runs the probes, so they must not count towards the coverage of handlers.
      const host = { ...probeHost, ...hooks };
      const more = { ...definedFields(options, ['bug']), host, trace: 'events', executionMode: 'direct' } as const;
      return runProbe(scenario, plan, { ...planned, ...more }, seen);
    },
    startSteering() {
      announce?.({ seed, isPartial: true });
      return options.announcesSteps === true ? announce : undefined;
    },
  };
  const found = searchWith(strategy, context, attempt);
  // Only the runs that every campaign makes for this seed are a sample.
  if (options.warnings !== false && options.assignment === undefined) samples.finish();
  return found;
}

/** @param runFollowUp a follow-up heeds only some of the checks, so its runs do not count towards the reach */
function searchWith(
  strategy: Strategy,
  context: SearchContext,
  runFollowUp: SearchContext['run'],
): readonly [Strategy, Attempt | Conclusion] {
  const own = strategy.search(context);
  const first = own ?? dense.search(context);
  if (!isConclusion(first) && first.run.verdict === 'ok')
    for (const followUp of FOLLOW_UPS) {
      const found = followUp.search({ ...context, run: runFollowUp, passed: first });
      if (found !== null) return [followUp, found];
    }
  return [own === null ? dense : strategy, first];
}

function runProbe(scenario: Scenario, plan: SwarmPlan, options: RunOptions, seen: SeenViolation[]): TraceLog {
  const simulate = (): RunResult => new Simulation(simulationConfig(scenario, options)).run();
  const result = simulate();
  const [violation] = result.violations;
  if (violation !== undefined) {
    const run = judge(scenario, { ...options, evidence: false }, result);
    // Many seeds share a probe, and one repetition answers for all of them.
    let hasRecurred: boolean | undefined;
    const recurs = (): boolean => (hasRecurred ??= violates(simulate(), violation.property));
    // A probe ends without time to recover, so its final checks mean nothing.
    const isNotable = violationInStep(result) !== undefined && !run.expected;
    seen.push({ plan, run, violation, recurs, ifRecurring: isNotable ? 'warning' : 'cleared' });
  }
  return result.trace!;
}
