import { isWipe } from '../../../engine/faults/fault.js';
import { definedFields } from '../../../base/maps.js';
import type { HostServices, Micros, Observer } from '../../../engine/index.js';
import { summaryOf, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { beforeFinalReads } from '../../../harness/description/final-reads.js';
import { overlapOf } from '../../../harness/load/service-sample.js';
import { plannedLoad, totalsOf } from '../../../harness/run/summary.js';
import { sumOf } from '../../../harness/statistics.js';
import { withDrawnTimes } from '../../../harness/swarm/drawn-times.js';
import { faultFreeThresholds, type OutageThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { runLong } from '../../../harness/timeline/long-run.js';
import { wipeTimes } from '../../../harness/timeline/lost-writes.js';
import { totalLength } from '../../../harness/timeline/periods.js';
import type { SkipLimits } from '../../../harness/timeline/pilot-run.js';
import { hasRegisterWorkload } from '../../../harness/timeline/register-workload.js';
import { operationIn, totalWeight } from '../../../harness/run/requests.js';
import { skipSteady } from '../../../harness/timeline/skip-steady.js';
import { TimeScale } from '../../../harness/timeline/time-scale.js';
import type { Timeline } from '../../../harness/timeline/timeline.js';
import { DurabilityMeter } from './durability-meter.js';
import type { RunContext } from './fleet/replay.js';
import { MarkTimer, timerKey, type TimerRule } from './mark-timer.js';
import type { Measurements } from './measured.js';
import { measure } from './metrics.js';
import { offeredLoadOf } from './offered-load.js';
import { measureParts } from './part-metrics.js';
import { RunMeters } from './run-meters.js';
import { plannedEnd } from './service-metrics.js';
import { TrafficMeter } from './traffic/traffic-meter.js';
import { keepingViolation } from '../../../harness/verdict/decide.js';
import { evidenceOfRun } from '../../../harness/verdict/run-evidence.js';
import { CHOSEN_RUNS, missedObligation } from '../../../harness/verdict/outcome.js';
import { hasExhaustedEvents } from '../../../harness/check/undecided.js';

export interface MeasureOptions {
  readonly seed: string;
  readonly timers: readonly TimerRule[];
  /** The length above which a silence is an outage, if the study states one. */
  readonly outageAfter?: Micros | undefined;
  /** The default thresholds that the study's configurations share. Default: those of this scenario and seed. */
  readonly thresholds?: OutageThresholds | undefined;
  /** Whether to simulate only a window after each change of the faults, and weight the rest. */
  readonly skipsSteady?: boolean | undefined;
  /** Present if the run replays a placement. */
  readonly context?: RunContext | undefined;
}

/** Runs one seed of one configuration of a study, and returns its measurements. */
export function measureScenario(scenario: Scenario, options: MeasureOptions, host: HostServices): Measurements {
  const measurements = measureOnce(scenario, options, host);
  const { cutShortAt, dataLostAt, verdict } = measurements;
  const mayHideLoss = verdict === 'violation' && cutShortAt !== undefined && dataLostAt === undefined;
  if (!mayHideLoss || wipeTimes(scenario.faults).length === 0 || !hasRegisterWorkload(scenario)) return measurements;
  // A wipe can violate an invariant before any client notices a loss, and even if nothing is lost. So the run is
  // repeated without the invariants.
  const unguarded = { ...scenario, protocol: { ...scenario.protocol, invariants: [] } };
  return { ...measurements, ...definedFields(measureOnce(unguarded, options, host), ['dataLostAt']) };
}

function measureOnce(scenario: Scenario, options: MeasureOptions, host: HostServices): Measurements {
  const { seed, outageAfter, context } = options;
  // The pilot run is the first half of the progress.
  const pilotHost = { ...host, reached: (time: Micros) => host.reached?.(time / 2) };
  const shortened = options.skipsSteady ? skipSteady(scenario, { seed, outageAfter, host: pilotHost }) : undefined;
  const { scenario: simulated, scale } = shortened ?? { scenario, scale: new TimeScale() };
  const trueTime = (time: Micros): Micros => scale.trueTime(time);
  const hasHistory = scenario.history !== 'measured';
  const timers = options.timers.map((rule) => new MarkTimer(rule));
  const meters = new RunMeters(scenario, scale, thresholdsFor(scenario, options, host), context);
  const durability = new DurabilityMeter(withDrawnTimes(simulated, seed));
  const traffic = new TrafficMeter(scenario, scale);
  const observer: Observer = (event) => {
    for (const timer of timers) timer.see({ ...event, time: trueTime(event.time) });
    if (event.kind === 'fault') meters.noteFault(event.time);
    traffic.see(event);
    const operation = operationIn(event);
    if (operation === undefined || !hasHistory) return;
    durability.note(operation.event);
    // Final reads are not part of the load.
    if (event.time > simulated.until) return;
    meters.note(operation.event, operation.client);
  };
  const measured = runLong(simulated, {
    seed,
    host: { ...host, reached: (time) => host.reached?.(shortened ? (scenario.until + trueTime(time)) / 2 : time) },
    executionMode: 'direct',
    // Without requests, there is no service to compare with the quorum.
    recordsQuorum: scenario.clients !== undefined || scenario.script !== undefined,
    observer,
    onSimulation(simulation) {
      meters.watch(simulation);
      traffic.watch(simulation);
    },
  });
  const run = keepingViolation(measured, shortened?.violation);
  const end = beforeFinalReads(run.result).virtualTime;
  meters.startUp.release();
  const timeline = meters.all.timeline(end);
  const simulatedPeriod = timeline.uptime === null ? plannedLoad(simulated, end) : timeline.period;
  const period = scale.truePeriod(simulatedPeriod);
  const totals = hasHistory ? totalsOf(timeline.requests, period) : summaryOf(run);
  const blindSpots = blindSpotsOf(run, trueTime);
  const load = offeredLoadOf(scenario);
  const until = plannedEnd({ load });
  const service = meters.result(run, timeline, Math.min(until, blindSpots.cutShortAt ?? until), until);
  const measurements = {
    verdict: run.verdict,
    ...(run.violations[0] && { violated: run.violations[0].property }),
    ...(isUnexpected(run, context) && { isUnexpected: true as const }),
    ...(context === undefined && obligationsOf(run)),
    ...(isOpen(run, context) && { isOpen: true as const }),
    ...warningsOf(run),
    digest: run.result.digest,
    values: { ...measure(totals, hasHistory ? timeline : null), ...measureParts(run, simulatedPeriod, host) },
    load,
    period,
    operations: Math.round(totals.operations),
    scenarioName: scenario.name,
    ...traffic.result(simulatedPeriod.from, end),
    ...service,
    ...(hasHistory && waitsOf(timeline, meters.requestCount)),
    ...(shortened && { skipLimits: decidedByCount(shortened.limits, context) }),
    ...definedFields(run.result, ['replacements']),
    ...blindSpots,
    ...(timers.length > 0 && timingsOf(timers, run, trueTime)),
  };
  return { ...measurements, ...durability.result(measurements, scale) };
}

function timingsOf(
  timers: readonly MarkTimer[],
  { scenario, result }: ScenarioRun,
  trueTime: (time: Micros) => Micros,
): Pick<Measurements, 'timings' | 'marks'> {
  // The clock of a run without pending events stops before `until`, but no mark could have come in the rest.
  const end = trueTime(Math.max(result.virtualTime, result.ending === 'finished' ? scenario.until : 0));
  const timings = Object.fromEntries(timers.map((timer) => [timerKey(timer.rule), timer.timingAt(end)]));
  return { timings, marks: [...result.marks.keys()] };
}

function thresholdsFor(scenario: Scenario, options: MeasureOptions, host: HostServices): OutageThresholds | undefined {
  const { seed, outageAfter, thresholds } = options;
  if (outageAfter !== undefined) return { outageAfter, partOutageAfter: outageAfter };
  const { reached: _, ...withoutProgress } = host;
  return thresholds ?? faultFreeThresholds(scenario, { seed, host: withoutProgress });
}

/** The faults of a placement come from its trace, so only a scenario that the user wrote has obligations. */
function obligationsOf(run: ScenarioRun): Pick<Measurements, 'obligations' | 'hasQuestion'> {
  const obligations = evidenceOfRun(run).checks.filter((total) => missedObligation(total, CHOSEN_RUNS) !== undefined);
  const hasQuestion = run.verdict === 'ok' && run.warnings.some(({ isQuestion }) => isQuestion);
  return { ...(obligations.length > 0 && { obligations }), ...(hasQuestion && { hasQuestion }) };
}

/** The checks of a placement are ours, so they may lack input, as they do if the study has only writes. */
function isOpen({ verdict, result }: ScenarioRun, context: RunContext | undefined): boolean {
  return verdict === 'undecided' && (context === undefined || hasExhaustedEvents(result));
}

/** Keeps the first warning of each kind. */
function warningsOf({ warnings: all }: ScenarioRun): Pick<Measurements, 'warnings'> {
  const firsts = all.filter((warning) => all.find(({ kind }) => kind === warning.kind) === warning);
  return firsts.length === 0 ? {} : { warnings: firsts.map(({ kind, message }) => ({ kind, message })) };
}

function waitsOf(timeline: Timeline, operations: number): Pick<Measurements, 'unanswered' | 'longestExcused'> {
  const { requests, outageAfter, longestExcused } = timeline;
  if (operations === 0) return {};
  const pending = requests.filter(({ hasEnded }) => !hasEnded);
  const overdue = pending.filter(({ from, to }) => to - from > outageAfter);
  const unanswered = { all: totalWeight(pending) / operations, overdue: totalWeight(overdue) / operations };
  return { unanswered, longestExcused };
}

/** Returns the reasons why a run's metrics or its verdict cover less than the scenario describes. */
function blindSpotsOf(
  { scenario, verdict, properties, boundaries = [], result }: ScenarioRun,
  trueTime: (time: Micros) => Micros,
): Pick<Measurements, 'skippedTime' | 'cutShortAt' | 'isUnchecked'> {
  const end = result.virtualTime;
  const isCutShort = result.ending !== 'finished' && result.ending !== 'reached-mark' && end < scenario.until;
  const checksHistory = scenario.check !== undefined || scenario.selfCheck !== undefined || boundaries.length > 0;
  const checksRules = (scenario.protocol.invariants ?? []).length > 0 || properties.length > 0;
  const isUnchecked = verdict === 'ok' && !checksHistory && !checksRules;
  return {
    ...(trueTime(end) > end && { skippedTime: trueTime(end) - end }),
    ...(isCutShort && { cutShortAt: trueTime(end) }),
    ...(isUnchecked && { isUnchecked }),
  };
}

/**
 * Skipping knows only the declared quorum, so it leaves a silence undecided if that quorum is up. The count may have seen
 * that these survivors cannot serve, and the silence is then an outage. The periods do not name their group or key, so this
 * applies only to a single replica set.
 */
function decidedByCount(limits: SkipLimits, context: RunContext | undefined): SkipLimits {
  const [set, ...others] = context?.counted ?? [];
  if (set === undefined || others.length > 0) return limits;
  const undecidedPeriods = limits.undecidedPeriods.filter(
    (period) => sumOf(set.losses, (loss) => overlapOf(loss, period)) < period.to - period.from,
  );
  const undecidedTime = totalLength(undecidedPeriods);
  const presumedDownTime = limits.presumedDownTime + limits.undecidedTime - undecidedTime;
  return { ...limits, undecidedPeriods, undecidedTime, presumedDownTime };
}

/** A trace can wipe more disks than any protocol survives. The study then measures that loss. */
function isUnexpected({ verdict, expected, result }: ScenarioRun, context: RunContext | undefined): boolean {
  return verdict === 'violation' && !expected && !(context !== undefined && result.struckFaults.some(isWipe));
}
