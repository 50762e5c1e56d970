import {
  HistoryError,
  type Breach,
  type ConsistencyResult,
  type Judgement,
  type LinearizabilityResult,
  type TransactionsResult,
} from '../../checkers/index.js';
import { definedFields } from '../../checkers/maps.js';
import { isEndless } from '../../engine/faults/fault.js';
import {
  Simulation,
  UsageError,
  type ChoicesOptions,
  type HostServices,
  type Micros,
  type Observer,
  type RunResult,
  type SimulationConfig,
  type TraceLevel,
  type Violation,
} from '../../engine/index.js';
import { workloadClients } from '../../engine/clients/client-phase.js';
import { isComposed } from '../../engine/parts/parts-of.js';
import type { RuntimeVersion } from '../../engine/programs/runtime-version.js';
import { addedBy, type Added } from './added.js';
import { runtimeVersionOf } from './runtime-version.js';
import { beforeFinalReads, finalPhaseOf, finalReadsOf } from './final-reads.js';
import { checkAvailability } from '../check/availability.js';
import { boundaryViolations, checkBoundaries, type BoundaryJudgement } from '../check/boundaries.js';
import { checkExplored, withoutUnchecked, type ExploredFindings } from '../check/explored-run.js';
import { finalReadsStalls } from '../check/final-reads-coverage.js';
import { checkRecovery } from '../check/goodput.js';
import { checkRunHistory, levelOf, timeOfViolation } from '../check/history-check.js';
import { withOrigin } from '../check/origin.js';
import { coverageOf, type CheckCoverage } from '../check/coverage.js';
import { nearest } from '../nearest.js';
import { withEnvironment } from '../swarm/swarm-environment.js';
import { recoveryStart } from '../check/recovery.js';
import { checkProgress, whyNoMajority, type Progress } from '../check/progress.js';
import { checkProperties, type JudgedProperty } from '../check/properties.js';
import { findStalls, type Stall } from '../check/stalls.js';
import { whyUnchecked, whyUnfinished } from '../check/undecided.js';
import { nodesOf, NO_BUG, type Scenario } from '../schema/scenario.js';
import { measuredSummary, summarize, type WorkloadSummary } from './summary.js';
import { Watch, type OnlineFindings } from '../check/watch.js';

/** Options for one run of a scenario. */
export interface RunOptions extends Added {
  /** Determines all random choices. The same scenario and seed always give the same run. */
  readonly seed: string;
  /** A planted bug to enable, overriding the scenario's `bug`. */
  readonly bug?: string;
  /** Turns the planted bug off after the event with this number. Default: it stays on. */
  readonly bugUntil?: number;
  /** The version of the rules by which programs run. Default: the latest. */
  readonly runtimeVersion?: RuntimeVersion;
  /** The execution mode. Both modes give the same run. */
  readonly speed?: 'direct' | 'recorded';
  /** How much of the run to record in `result.trace`. */
  readonly trace?: TraceLevel;
  /** Passed to the engine; see `SimulationConfig.compare`. */
  readonly compare?: boolean;
  /** Overrides for individual random choices. */
  readonly choices?: ChoicesOptions;
  /** Switches to another seed after the event with this number. */
  readonly fork?: { readonly afterEvent: number; readonly seed: string };
  /** Makes the run interactive, so it can be paused, modified and rewound. `openRun` sets this. */
  readonly live?: boolean;
  /** Services that the host environment provides to the engine. */
  readonly host?: HostServices;
  /** Receives marks, faults, node lifecycle events and client operations as they happen, even without a trace. */
  readonly observer?: Observer;
  /** Whether to search for a minimal counterexample if the history is inconsistent. Default: true. */
  readonly evidence?: boolean;
  /**
   * Stops the run at the first event that violates its consistency check or a property. Default: the scenario's
   * `check.online`, or false.
   */
  readonly online?: boolean;
  /**
   * If true, the run is `undecided` when it produced nothing for one of the scenario's checks to examine.
   *
   * The default is true, except for runs that add faults or interventions to the scenario or that follow a repro's
   * plan. Such changes can leave a check with nothing to examine even in a well-designed scenario. If no majority of
   * the nodes is reachable at the end of the run, the default is always true.
   */
  readonly requireChecks?: boolean;
  /**
   * Ends the run early, as soon as a few operations that began after this time have succeeded. No fault may be active
   * after this time unless it is permanent. The checks that need a complete run are then reported as not checked.
   */
  readonly endOnRecoveryFrom?: Micros;
}

/** The outcome of a run. `undecided` means that a budget ran out or that a required check had no input. */
export type RunVerdict = 'ok' | 'violation' | 'undecided';

/** A finished run of a scenario, with the results of its checks. */
export interface ScenarioRun {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly added: Added;
  /** The version of the rules by which programs ran. It is absent if the scenario has no programs. */
  readonly runtimeVersion?: RuntimeVersion;
  readonly verdict: RunVerdict;
  /** True if the outcome matches the scenario's `expects`. */
  readonly expected: boolean;
  readonly violations: readonly Violation[];
  /** The reason for an `undecided` verdict; null for other verdicts. */
  readonly undecided: string | null;
  /** The requests and parts that did not recover, with the likely cause first. They do not affect the verdict. */
  readonly stalls: readonly Stall[];
  /** Every check that the protocol or the scenario defines. Each check that was not performed comes with a reason. */
  readonly coverage: readonly CheckCoverage[];
  /** The result of checking the client history; null if the scenario has no `check` or the history is empty. */
  readonly judgement: Judgement | null;
  /** In a composed system, the result of each part's own `check`, for each of its copies. */
  readonly boundaries?: readonly BoundaryJudgement[];
  /** @deprecated Use `judgement`, which contains this result when its `kind` is `linearizability`. */
  readonly consistency: LinearizabilityResult | null;
  /** @deprecated Use `judgement`, which contains this result when its `kind` is `levels`. */
  readonly weaker: ConsistencyResult | null;
  /** @deprecated Use `judgement`, which contains this result when its `kind` is `transactions`. */
  readonly isolation: TransactionsResult | null;
  /** The results of the scenario's `properties`. */
  readonly properties: readonly JudgedProperty[];
  /** The result of the `progress` check; null if the scenario has no `progress` requirement. */
  readonly progress: Progress | null;
  /** The results of the checks made during the run; null if the run was not `online`. */
  readonly online: OnlineFindings | null;
  /** The engine's result, with the history, trace, digest and statistics. */
  readonly result: RunResult;
}

/**
 * Builds the engine configuration for one run of a scenario.
 *
 * @throws UsageError if the planted bug or an added option is unknown or invalid.
 */
export function simulationConfig(scenario: Scenario, options: RunOptions): SimulationConfig {
  const bug = bugOf(scenario, options);
  if (bug !== undefined) checkBugName(scenario, bug);
  const environment = withEnvironment(scenario, options);
  const { protocol, nodes, until } = environment;
  const network = options.network === undefined ? scenario.network : { ...scenario.network, ...options.network };
  const disk = options.disk === undefined ? scenario.disk : { ...scenario.disk, ...options.disk };
  const script = options.script === undefined ? scenario.script : [...(scenario.script ?? []), ...options.script];
  const finalReads = options.explored === undefined ? finalReadsOf(scenario, options.runtimeVersion) : undefined;
  return {
    protocol: options.explored === undefined ? protocol : withoutUnchecked(protocol),
    versions: scenario.versions,
    nodes,
    seed: options.seed,
    until,
    faults: [...(scenario.faults ?? []), ...(options.faults ?? [])],
    // The engine distinguishes a missing option from an undefined one.
    ...definedFields(environment, ['groupSize', 'standby', 'zones', 'options', 'nodeOptions', 'clocks', 'clients']),
    ...definedFields(environment, ['survivable', 'budget', 'history', 'latencyWindow']),
    ...definedFields({ network, disk, script, bug, finalPhase: finalReads && finalPhaseOf(environment, finalReads) }),
    ...definedFields(options, [
      'bugUntil',
      'runtimeVersion',
      'speed',
      'trace',
      'compare',
      'choices',
      'fork',
      'interventions',
      'live',
      'host',
    ]),
  };
}

/** Returns the planted bug requested in the options, falling back to the scenario's. */
function bugOf(scenario: Scenario, options: RunOptions): string | undefined {
  return options.bug ?? (scenario.bug === NO_BUG ? undefined : scenario.bug);
}

function checkBugName({ protocol, versions }: Scenario, bug: string): void {
  const known = [protocol, ...Object.values(versions)].flatMap(({ bugs }) => Object.keys(bugs));
  if (known.includes(bug) || Object.hasOwn(protocol.bugs, bug)) return;
  throw new UsageError(
    'unknown-bug',
    `${protocol.name} has no planted bug ${JSON.stringify(bug)}`,
    nearest(bug, known),
  );
}

/**
 * Runs a scenario once and checks its invariants, history, properties and progress. A violation is reported in the
 * result and is not thrown.
 *
 * @throws UsageError if the options are invalid, or if the history does not fit the model in the scenario's `check`.
 * @example
 * ```ts
 * import { runScenario, scenarioNamed, type Scenario } from 'splitbrain/scenarios';
 *
 * const run = runScenario(scenarioNamed('raft/leader-crash') as Scenario, { seed: '42' });
 * run.verdict; // => "ok"
 * ```
 */
export function runScenario(scenario: Scenario, options: RunOptions): ScenarioRun {
  const { watch, config } = watched(scenario, options);
  try {
    const simulation = new Simulation(config);
    const explored = options.explored && checkExplored(simulation, options.explored);
    return judge(scenario, options, simulation.runToEnd(!explored?.cutShort), watch, explored);
  } catch (error) {
    throw error instanceof HistoryError ? inapplicableCheckError(scenario, error) : error;
  }
}

/**
 * Counts the events of a run, up to `eventsMax`. Nothing is recorded, and only the checks that can stop a run early are
 * performed.
 */
export function countEvents(scenario: Scenario, options: RunOptions, eventsMax: number): number {
  const { config } = watched(scenario, { ...options, trace: 'off', speed: 'direct' });
  return new Simulation({ ...config, budget: { ...config.budget, events: eventsMax } }).run().events;
}

/** Builds the engine configuration together with the `watch` that `judge` needs. */
export function watched(
  scenario: Scenario,
  options: RunOptions,
): { readonly watch: Watch; readonly config: SimulationConfig } {
  const config = simulationConfig(scenario, options);
  const watch = new Watch(
    withEnvironment(scenario, options),
    options.online ?? onlineOf(scenario),
    options.endOnRecoveryFrom,
    config.finalPhase !== undefined,
  );
  const observer = bothObservers(options.observer, watch.observer);
  const finalPhase = config.finalPhase && { ...config.finalPhase, beginsEarly: () => watch.hasRecovered };
  return { watch, config: { ...config, ...definedFields({ observer, finalPhase }) } };
}

function bothObservers(first: Observer | undefined, second: Observer | undefined): Observer | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return (event) => ([first(event), second(event)].includes('stop') ? 'stop' : undefined);
}

/** Builds the error for a history with operations or arguments that the check's model does not support. */
function inapplicableCheckError({ check }: Scenario, { problems }: HistoryError): UsageError {
  const asked = check && ('model' in check ? check.model : levelOf(check));
  const [{ message, expected, hint }] = problems as [(typeof problems)[0]];
  return new UsageError(
    'unfit-check',
    `check "${asked}" does not apply to this history: ${message} (expected: ${expected})`,
    hint,
  );
}

function onlineOf({ check }: Scenario): boolean {
  return check !== undefined && 'model' in check && check.online === true;
}

/**
 * Checks a finished run. The scenario's properties are checked only if `watch` is given, because `watch` collects the
 * events that they need during the run.
 */
export function judge(
  general: Scenario,
  options: RunOptions,
  result: RunResult,
  watch?: Pick<Watch, 'events' | 'findings'> & Partial<Pick<Watch, 'hasRecovered'>>,
  explored?: ExploredFindings,
): ScenarioRun {
  const scenario = withEnvironment(general, options);
  const violations = [...result.violations];
  if (result.ending === 'livelock')
    violations.push({ property: 'no-livelock', message: result.endingMessage, time: result.virtualTime });
  const evidence = options.evidence !== false;
  const judgement = scenario.check ? checkRunHistory(scenario.check, result.history, result, evidence) : null;
  const breaches = (judgement?.breaches ?? []).map((breach) => asViolation(breach, result));
  // Finding the origin checks every boundary, so it is skipped along with the evidence, as when shrinking.
  violations.push(...breaches.map((one, i) => (evidence && i === 0 ? withOrigin(one, scenario, result) : one)));
  const boundaries = checkBoundaries(scenario, result, evidence);
  violations.push(...boundaryViolations(boundaries));
  if (violations.length === 0) violations.push(...(explored?.violations ?? []));
  const workload = beforeFinalReads(result);
  if (result.ending === 'finished') violations.push(...checkAvailability(scenario, workload.history));
  const recoveryFrom = recoveryStart(workload.quietSince, scenario, options);
  const properties = checkProperties(watch === undefined ? [] : (scenario.properties ?? []), {
    events: watch?.events ?? [],
    nodes: nodesOf(scenario),
    quietSince: Math.min(recoveryFrom, scenario.until),
    // If the event queue becomes empty, the run stops before `until`. Nothing more could have happened, so treat the
    // run as if it had been observed up to `until`.
    end: result.ending === 'finished' ? scenario.until : workload.virtualTime,
    finished: result.ending === 'finished',
    marks: declaredMarks(scenario),
    livenessWaived: explored?.cutShort ?? whyLivenessWaived(scenario, options, workload),
  });
  violations.push(...properties.filter(({ verdict }) => verdict === 'violation').map(brokenProperty));
  const isComplete = result.ending === 'finished' || watch?.hasRecovered === true;
  const progress = checkProgress(scenario, options.faults ?? [], workload, recoveryFrom, isComplete);
  const online = watch?.findings(result.violations, progress !== null && progress.unjudged === null) ?? null;
  violations.push(...onlineViolations(online, violations));
  const recovery = checkRecovery(scenario, options.faults ?? [], workload, recoveryFrom);
  if (violations.length === 0)
    violations.push(...[recovery, progress].flatMap((one) => (one?.unjudged === null ? (one.broken ?? []) : [])));
  const results = { result, judgement, boundaries, properties, progress, recovery };
  const coverage = [...coverageOf(scenario, results), ...(explored?.coverage ?? [])];
  const isAsWritten = scenario.plan === undefined && Object.keys(addedBy(options)).length === 0;
  const { requireChecks = isAsWritten || !workload.hasMajority } = options;
  const undecided =
    violations.length > 0
      ? null
      : (whyUnfinished(results, isComplete) ?? (requireChecks ? whyUnchecked(coverage) : null));
  const verdict = violations.length > 0 ? 'violation' : undecided === null ? 'ok' : 'undecided';
  return {
    scenario,
    seed: options.seed,
    bug: bugOf(scenario, options),
    added: addedBy(options),
    ...runtimeVersionOf(scenario, options.runtimeVersion),
    verdict,
    expected: asExpected(scenario, verdict, violations),
    violations,
    undecided,
    stalls: stallsOf(scenario, result, recoveryFrom),
    coverage,
    judgement,
    ...(isComposed(scenario.protocol) && { boundaries }),
    consistency: judgement?.kind === 'linearizability' ? judgement.result : null,
    weaker: judgement?.kind === 'levels' ? judgement.result : null,
    isolation: judgement?.kind === 'transactions' ? judgement.result : null,
    properties,
    progress,
    online,
    result,
  };
}

function stallsOf(scenario: Scenario, result: RunResult, recoveryFrom: Micros): Stall[] {
  const ofWorkload = result.ending === 'finished' ? findStalls(scenario, beforeFinalReads(result), recoveryFrom) : [];
  return [...ofWorkload, ...finalReadsStalls(result)];
}

/** Returns the marks that the protocol declares, or undefined if any version does not declare them. */
function declaredMarks({ protocol, versions }: Scenario): readonly string[] | undefined {
  const lists = [protocol, ...Object.values(versions)].map(({ marks }) => marks);
  return lists.every((marks) => marks !== undefined) ? lists.flat() : undefined;
}

/**
 * Returns the reason why liveness is not required in this run, if there is one. A scenario's liveness properties are
 * written with its own faults in mind. They no longer apply if extra faults, such as those injected in the visualizer,
 * have permanently left the cluster without a majority.
 */
function whyLivenessWaived(scenario: Scenario, added: Added, result: RunResult): string | undefined {
  const { faults = [], interventions = [] } = added;
  const wasChanged = faults.some(isEndless) || interventions.some((one) => one.do !== 'reseed' && one.do !== 'request');
  return wasChanged && !result.hasMajority ? whyNoMajority([...(scenario.faults ?? []), ...faults], result) : undefined;
}

/**
 * Returns the violation that stopped the run early, unless the final check has already reported it. This is needed
 * because the final check may run out of budget before it finds the same violation again.
 */
function onlineViolations(online: OnlineFindings | null, found: readonly Violation[]): Violation[] {
  const refuted = online?.refuted ?? null;
  if (refuted === null || found.some(({ property }) => property === refuted.property)) return [];
  const { property, event, time } = refuted;
  return [{ property, message: `not ${property}: the violation was detected during the run`, time, event }];
}

function brokenProperty({ property, says, time }: JudgedProperty): Violation {
  return { property, message: `${property}: ${says ?? 'violated'}`, ...(time === undefined ? {} : { time }) };
}

function asViolation(breach: Breach, { history }: RunResult): Violation {
  const { property, message, evidence } = breach;
  const time = timeOfViolation(breach, history);
  return { property, message, ...(time !== undefined && { time }), evidence };
}

function asExpected({ expects }: Scenario, verdict: RunVerdict, violations: readonly Violation[]): boolean {
  if (expects === undefined || expects === 'ok') return verdict === 'ok';
  return violations.some(({ property }) => property === expects.violation);
}

/** Returns the names of all clients, including those that appear only in a script or an intervention. */
export function clientsOf({ clients, script }: Scenario, added: Added = {}): string[] {
  const manual = (added.interventions ?? []).filter((one) => one.do === 'request');
  const scripted = [...(script ?? []), ...(added.script ?? []), ...manual].map(({ client }) => Number(client.slice(1)));
  const generated = workloadClients(clients && { ...clients, ...added.clients });
  const count = scripted.reduce((most, number) => Math.max(most, number), generated);
  return Array.from({ length: count }, (_, i) => `c${i + 1}`);
}

/**
 * Summarizes the client operations of a run. The phases are included only if the run kept its history and was traced at
 * level `events` or `states`.
 */
export function summaryOf({ scenario, result: whole }: ScenarioRun): WorkloadSummary {
  const result = beforeFinalReads(whole);
  if (scenario.history === 'measured' && result.history.length === 0)
    return measuredSummary(result.latencies, result.virtualTime);
  const faults = [...(result.trace?.events(['fault']) ?? [])].filter(({ time }) => time <= result.virtualTime);
  return summarize(result.history, faults, result.virtualTime);
}
