import { Simulation, type HostServices, type StackFrame } from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { runScenario, type Scenario, type ScenarioRun, type Settings } from '../../harness/index.js';
import { historyCheckOf } from '../../harness/check/history/history-checks.js';
import { areCheckedOnline } from '../../harness/check/properties/online-properties.js';
import { hasEndedTooEarly } from '../../harness/liveness/early-end.js';
import { ReachRecord } from '../../harness/reach/reach-record.js';
import type { Reach } from '../../harness/reach/reach.js';
import type { JudgedRun } from '../../harness/run/scenario-run.js';
import { firstRows } from '../../harness/check/outcome-comparison.js';
import { atFullLength, type SwarmPlan } from '../../harness/swarm/swarm-plan.js';
import { addedTotals, isSampledForCorruptions, totalsOfRun, type CheckTotal } from './check-tally.js';
import type { CodeCoverage } from './code-coverage.js';
import { comparedModes } from '../../diagnosis/repro/determinism.js';
import { failsIfStuck } from './fails-if-stuck.js';
import { endingsCoverage } from '../strategies/walk/walk.js';
import { faultOutcome, NO_FAULTS, type FaultOutcome } from './fault-tally.js';
import { HandlerCoverage, type Missed } from './missed.js';
import { makeRepro, type Repro } from '../../diagnosis/repro/repro.js';
import { diagnosed } from '../../harness/warnings/warning-text.js';
import { withSkippedFinalChecks } from './skipped-final-checks.js';
import { SymptomSamples, type LastingSymptoms } from './symptom-samples.js';
import { warningsOfSeed, type WarnedRuns } from './warned-runs.js';
import { definedFields } from '../../collections/maps.js';
import type { RequestMatrix } from './request-matrix.js';
import { FOLLOW_UPS, omitsTwins, strategyOf, type Assignment } from '../strategies/portfolio.js';
import { dense } from '../strategies/strategies.js';
import type {
  Attempt,
  AttemptOptions,
  Conclusion,
  PlannedRun,
  SearchContext,
  Strategy,
} from '../strategies/strategy.js';
import { simulationConfig } from '../../harness/run/run.js';
import { planOf } from '../strategies/plan-of.js';
import { STORED_PLAN, storedFailure } from '../strategies/stored-plan.js';
import { KILLED_MARK } from '../../engine/nodes/signals.js';
import type { ExecutionMode } from '../../engine/config.js';

/**
 * The outcome of running one seed. It holds only a summary of the run, because a campaign may run a very large number
 * of seeds.
 */
export interface SeedOutcome {
  readonly seed: string;
  /** The search strategy that made the run. Absent if the seed was not fuzzed, or comes from an earlier release. */
  readonly strategy?: string;
  readonly verdict: ScenarioRun['verdict'];
  /** The first violated property, or null if there is none. */
  readonly property: string | null;
  /** The violation message, or the reason why the run is undecided. Null if the run passed. */
  readonly message: string | null;
  /** The first stall of a run that passed, if it has one. */
  readonly stall?: string;
  /** The warnings of a run that passed, if it has any. */
  readonly warnings?: readonly WarnedRuns[];
  /** See `Violation.cause`. */
  readonly cause?: string;
  /** For a violation of `model: self`, its kind, the first rows that differ, and the requests in its name. */
  readonly finding?: { readonly kind: string; readonly rows: readonly string[]; readonly requests?: readonly string[] };
  /** If protocol code threw, its stack frames. */
  readonly stack?: readonly StackFrame[];
  /** The violation's further sentences, such as the goroutines in a deadlock. */
  readonly details?: readonly string[];
  /** The digest of the run, or null if a handler hung. */
  readonly digest: string | null;
  readonly events: number;
  readonly faults: FaultOutcome;
  /** How many times each mark was reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** The marks and handlers that the run did not reach. Absent if the run did not finish. */
  readonly missed?: Missed;
  /** The coverage of each check. Absent if the run did not finish. */
  readonly checks?: readonly CheckTotal[];
  /** The faults and requests that the seed tried. Absent if the run did not finish. */
  readonly reach?: Reach;
  /** With `--coverage`, the last outcome of each batch has the code that its worker has run. */
  readonly code?: CodeCoverage;
  /** With `model: self`, the seed's part of the campaign's matrix. */
  readonly matrix?: RequestMatrix;
  /** A repro of the failure, or null if the run did not fail. */
  readonly repro: Repro | null;
}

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
/** A single run has a note about this, which a campaign does not show. */
const KILLED = {
  check: 'graceful shutdown',
  reason: 'a process outlasted its grace period and got SIGKILL, which is no violation',
  isRequired: false,
};
const NO_TWINS = {
  check: 'Byzantine nodes',
  reason: 'the protocol tolerates some, but the swarm omits the family byzantine or the strategy twins',
  isRequired: false,
};

type SwarmRunOptions = Pick<FuzzOptions, 'bug' | 'host'> & AttemptOptions & { readonly lasting?: LastingSymptoms };

/**
 * Runs one seed, with the faults and settings that its search strategy chooses.
 *
 * Nearly all runs pass, and checking a history once at the end is faster than checking it online, so the first run is
 * checked only at the end. If the verdict is not `ok`, the run is repeated at full length with online checking, which
 * stops the run at the violation. Programs are much slower than the check, so their first run is already checked online.
 * A failing run is then repeated in recorded mode. If the digests from the two modes differ, the protocol is
 * nondeterministic, and the nondeterminism is reported instead of the original failure.
 */
export function fuzzSeed(scenario: Scenario, seed: string, options: FuzzOptions): SeedOutcome {
  const reach = new ReachRecord(scenario);
  const own = runSeed(scenario, seed, options, reach);
  const checks = own.checks && withSkippedFinalChecks(scenario, own.checks);
  const found = { ...own, ...definedFields({ checks }), reach: reach.reach() };
  const omitted = [...(omitsTwins(scenario) ? [NO_TWINS] : []), ...endingsCoverage(scenario)];
  return omitted.length === 0 ? found : { ...found, checks: addedTotals(found.checks ?? [], totalsOfRun(omitted)) };
}

function runSeed(scenario: Scenario, seed: string, given: FuzzOptions, reach: ReachRecord): SeedOutcome {
  const notes = new HandlerCoverage(given.host);
  const options = { ...given, host: notes.host, reach };
  if (given.stored) given.onRun?.(given.stored);
  const stored = given.stored && storedFailure(scenario, given.stored, notes.host);
  if (stored)
    return { ...outcome(stored, planOf(scenario, stored.added), given.settings, notes), strategy: STORED_PLAN };
  const online = nodeKindOf(scenario.protocol).isCostly === true && canCheckOnline(scenario, options.bug);
  const [{ name: strategy }, found] = search(scenario, seed, options, online, given.host);
  if ('coverage' in found) return { ...concluded(found, scenario, seed, options, notes), strategy };
  const { plan: swarm, run: first } = found;
  const again = (one: SwarmPlan): ScenarioRun => runSwarm(scenario, seed, one, options, 'direct');
  // A run that stopped before its early end could come is the same at full length.
  const isConfirmed = online && first.result.virtualTime < (swarm.endOnRecoveryFrom ?? Infinity);
  const [plan, run] =
    first.verdict === 'ok'
      ? [swarm, first]
      : isConfirmed
        ? [atFullLength(swarm), first]
        : confirmed(swarm, first, again);
  const isCompared = run.verdict === 'violation' || options.both === true;
  // Only the digest of the repetition is used, so a failure needs no second continuation.
  const repeated = { ...options, warnings: run.verdict !== 'violation', liveness: false };
  const final = isCompared ? comparedModes(run, runSwarm(scenario, seed, plan, repeated, 'recorded')) : run;
  return { ...outcome(final, swarm, options.settings, notes), strategy };
}

/** Runs the seed's strategy and, if that passes, the follow-ups. */
function search(
  scenario: Scenario,
  seed: string,
  options: FuzzOptions & Pick<SearchContext, 'host' | 'reach'> & Pick<LastingSymptoms, 'isSample'>,
  online: boolean,
  probeHost: HostServices | undefined,
): readonly [Strategy, Attempt | Conclusion] {
  const { strategy, turn } = options.assignment ?? strategyOf(scenario, seed);
  const { isSample = false } = options;
  const announce = strategy.plan === undefined || isSample ? options.onRun : undefined;
  const samples = new SymptomSamples(scenario, options.bug, seed);
  const attempt: SearchContext['run'] = (plan, more) => {
    const planned = { ...plan.added, seed };
    const runSample = (sampleSeed: string): void => {
      const shared = definedFields(options, ['bug', 'onRun', 'announcesSteps']);
      const own = { settings: options.settings, host: probeHost ?? {}, reach: new ReachRecord(scenario) };
      search(scenario, sampleSeed, { ...shared, ...own, isSample: true }, online, probeHost);
      options.onRun?.(planned);
    };
    const lasting = { ...samples.lasting(runSample), isSample };
    announce?.(planned);
    const run = runOnce(scenario, seed, plan, { ...options, ...more, lasting }, 'direct', online);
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
    run(plan, more) {
      const made = attempt(plan, more);
      options.reach.takeRun(made.run);
      return made;
    },
    probe({ added }, hooks) {
      const planned = { ...added, seed: PROBE_SEED };
      announce?.(planned);
      // Only the first seed of a worker runs the probes, so they must not count towards the coverage of handlers.
      const host = { ...probeHost, ...hooks };
      const more = { ...definedFields(options, ['bug']), host, trace: 'events', executionMode: 'direct' } as const;
      return new Simulation(simulationConfig(scenario, { ...planned, ...more })).run().trace!;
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
  if (!('coverage' in first) && first.run.verdict === 'ok')
    for (const followUp of FOLLOW_UPS) {
      const found = followUp.search({ ...context, run: runFollowUp, passed: first });
      if (found !== null) return [followUp, found];
    }
  return [own === null ? dense : strategy, first];
}

/**
 * Runs a scenario with the extra faults and settings that swarm testing chose for it. The plan may end a passing
 * run early. Any other run is repeated without that, so a failure never depends on the early end.
 *
 * @param online whether to stop the run as soon as a history check or a property fails
 */
export function runSwarm(
  scenario: Scenario,
  seed: string,
  swarm: SwarmPlan,
  options: SwarmRunOptions,
  executionMode: ExecutionMode,
  online = canCheckOnline(scenario, options.bug),
): ScenarioRun {
  const run = runOnce(scenario, seed, swarm, options, executionMode, online);
  const isFinal = run.verdict === 'ok' || swarm.endOnRecoveryFrom === undefined;
  return isFinal
    ? run
    : confirmed(swarm, run, (plan) => runOnce(scenario, seed, plan, options, executionMode, online))[1];
}

/**
 * Repeats a run that did not pass, without its early end. At full length, later writes may hide the lost write that the
 * final reads found. The failure is then confirmed by a run whose `until` is the time of the early end.
 */
function confirmed(
  swarm: SwarmPlan,
  first: ScenarioRun,
  run: (plan: SwarmPlan) => ScenarioRun,
): readonly [SwarmPlan, ScenarioRun] {
  const plan = atFullLength(swarm);
  const full = run(plan);
  const until = first.result.finalPhase?.from ?? Infinity;
  if (full.verdict === 'violation' || first.verdict !== 'violation' || until >= first.scenario.until)
    return [plan, full];
  const short = { ...plan, added: { ...plan.added, until } };
  const cut = run(short);
  return cut.violations[0]?.property === first.violations[0]!.property ? [short, cut] : [plan, full];
}

function runOnce(
  scenario: Scenario,
  seed: string,
  swarm: SwarmPlan,
  options: SwarmRunOptions,
  executionMode: ExecutionMode,
  online: boolean,
): ScenarioRun {
  const { endOnRecoveryFrom } = swarm;
  const { lasting } = options;
  const isSuperseded = (one: JudgedRun): boolean =>
    hasEndedEarly(one, swarm) && hasEndedTooEarly(one.scenario, one.result, endOnRecoveryFrom!);
  const run = runScenario(scenario, {
    seed,
    executionMode,
    ...swarm.added,
    evidence: false,
    // Each check must be exercised at some point in the campaign, but an individual run may leave a check with nothing
    // to examine.
    requireChecks: false,
    corruptions: options.corruptions ?? isSampledForCorruptions(seed),
    online,
    warnings: options.warnings ?? true,
    failsIfStuck: options.liveness !== false && failsIfStuck(scenario),
    ...(endOnRecoveryFrom === undefined ? {} : { endOnRecoveryFrom }),
    ...(lasting && { shortcuts: { isSuperseded, ...lasting } }),
    ...definedFields(options, ['bug', 'host', 'trace', 'observer', 'usualRefusals', 'expectsStuck']),
  });
  const needsFullLength = isSuperseded(run) || (hasEndedEarly(run, swarm) && run.stalls.length > 0);
  return needsFullLength ? runOnce(scenario, seed, atFullLength(swarm), options, executionMode, online) : run;
}

function hasEndedEarly({ verdict, result }: JudgedRun, { endOnRecoveryFrom }: SwarmPlan): boolean {
  return endOnRecoveryFrom !== undefined && verdict === 'ok' && result.ending !== 'finished';
}

/**
 * True if online checking is safe to use. It is unsafe if the run is meant to demonstrate a particular violation,
 * because a different check could stop the run first.
 */
function canCheckOnline({ expects, protocol, properties = [], check }: Scenario, bug: string | undefined): boolean {
  const { name, watch } = historyCheckOf({ check }) ?? {};
  const level = watch && name;
  const sought = [typeof expects === 'object' ? expects.violation : undefined, bug && protocol.bugs[bug]?.property];
  return sought.every((property) => property === undefined || (property === level && !areCheckedOnline(properties)));
}

function concluded(
  { plan, run, warned, coverage, totals, matrix }: Conclusion,
  scenario: Scenario,
  seed: string,
  { settings }: FuzzOptions,
  notes: HandlerCoverage,
): SeedOutcome {
  const covered = { checks: totalsOfRun(coverage), ...(matrix && { matrix: matrix(settings) }) };
  const nothing = { property: null, message: null, digest: '', events: 0, faults: NO_FAULTS, repro: null };
  const reached = totals && { marks: Object.fromEntries(totals.marks), missed: notes.missed(scenario, totals.marks) };
  const warnings = warned && warningsOfSeed(warned, settings);
  if (run === undefined)
    return { ...nothing, ...totals, marks: {}, ...reached, ...warnings, seed, verdict: 'ok', ...covered };
  return { ...outcome(run, plan, settings, notes), seed, ...covered, ...(totals && { faults: totals.faults }) };
}

function outcome(run: ScenarioRun, swarm: SwarmPlan, settings: Settings, notes: HandlerCoverage): SeedOutcome {
  const first = run.violations[0];
  return {
    seed: run.seed,
    verdict: run.verdict,
    property: first?.property ?? null,
    message: first === undefined ? run.undecided : diagnosed(first),
    ...(first?.cause !== undefined && { cause: first.cause }),
    ...(first &&
      run.finding && { finding: { kind: run.finding.kind, rows: firstRows(first), requests: run.finding.requests } }),
    ...(first?.stack !== undefined && { stack: first.stack }),
    ...(first?.details !== undefined && { details: first.details }),
    ...warningsOfSeed(run, settings),
    digest: run.result.digest,
    events: run.result.events,
    faults: faultOutcome(run.scenario, swarm, run.result),
    marks: Object.fromEntries(run.result.marks),
    missed: notes.missed(run.scenario, run.result.marks),
    checks: totalsOfRun([...run.coverage, ...(run.result.marks.has(KILLED_MARK) ? [KILLED] : [])]),
    repro: run.verdict === 'violation' ? makeRepro(run, settings) : null,
  };
}
