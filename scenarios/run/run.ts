import {
  HistoryError,
  type Breach,
  type ConsistencyResult,
  type Judgement,
  type LinearizabilityResult,
  type TransactionsResult,
} from '../../checkers/index.js';
import { judgeOperations, judgeTransactions } from '../../checkers/verdict/check.js';
import {
  Simulation,
  UsageError,
  type ChoicesOptions,
  type HostServices,
  type RunResult,
  type SimulationConfig,
  type TraceFooter,
  type TraceHeader,
  type TraceLevel,
  type Violation,
} from '../../engine/index.js';
import type { ProcessId } from '../../engine/history.js';
import { addedBy, type Added } from './added.js';
import { coverageOf, notCheckedIn, type CheckCoverage } from '../check/coverage.js';
import { nearest } from '../schema/nearest.js';
import { inWorld } from '../swarm/swarm-environment.js';
import { peaceSince } from '../check/quiescence.js';
import { isEndless, judgeProgress, whyNoMajority, type Progress } from '../check/progress.js';
import { judgeProperties, type JudgedProperty } from '../check/properties.js';
import { whyUnchecked, whyUnfinished } from '../check/undecided.js';
import { VERSION } from '../version.js';
import { modelOf, nodesOf, NO_BUG, stalenessOf, type Scenario } from '../schema/scenario.js';
import type { Settings } from '../schema/settings.js';
import { measuredSummary, summarize, type WorkloadSummary } from './summary.js';
import { Watch, type OnlineFindings } from '../check/watch.js';

export interface RunOptions extends Added {
  readonly seed: string;
  readonly bug?: string;
  /** The planted bug is mended after the step of this event. Default: never. */
  readonly bugUntil?: number;
  readonly speed?: 'direct' | 'recorded';
  readonly trace?: TraceLevel;
  readonly compare?: boolean;
  readonly choices?: ChoicesOptions;
  readonly fork?: { readonly afterEvent: number; readonly seed: string };
  /** Can the run be stopped, changed by hand, and taken back? `openRun` makes such a one. */
  readonly live?: boolean;
  readonly host?: HostServices;
  /** Look for evidence when the history is not consistent. Default true. */
  readonly evidence?: boolean;
  /** End the run where its history, or one of its properties, is refuted. Default: as the scenario says, which is false by default. */
  readonly online?: boolean;
  /**
   * Is the run `undecided` if a check that the scenario asks for compared nothing? Default: true, unless the run has additions
   * (a swarm, interactive changes) or the plan of a repro. These may leave a check without input through no fault of the scenario.
   * A run that ends without a majority always defaults to true.
   */
  readonly requireChecks?: boolean;
}

export type RunVerdict = 'ok' | 'violation' | 'undecided';

/** A run of a scenario, judged. */
export interface ScenarioRun {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly bug: string | undefined;
  readonly added: Added;
  readonly verdict: RunVerdict;
  /** The outcome is the one that the scenario `expects`. */
  readonly expected: boolean;
  readonly violations: readonly Violation[];
  /** The reason for a verdict `undecided`. */
  readonly undecided: string | null;
  /** Every check of the protocol and the scenario, with the reason for each one that checked nothing. */
  readonly coverage: readonly CheckCoverage[];
  /** The verdict on the history of the clients; null if the scenario has no check, or no client did an operation. */
  readonly judgement: Judgement | null;
  /** @deprecated The `judgement` of kind `linearizability`. */
  readonly consistency: LinearizabilityResult | null;
  /** @deprecated The `judgement` of kind `levels`. */
  readonly weaker: ConsistencyResult | null;
  /** @deprecated The `judgement` of kind `transactions`. */
  readonly isolation: TransactionsResult | null;
  /** The verdicts on the scenario's own `properties`. */
  readonly properties: readonly JudgedProperty[];
  /** Null if the scenario asks for no progress. */
  readonly progress: Progress | null;
  /** The findings of the watch that can end a run early; null if the run was not `online`. */
  readonly online: OnlineFindings | null;
  readonly result: RunResult;
}

/** The engine's configuration for a scenario. */
export function simulationConfig(scenario: Scenario, options: RunOptions): SimulationConfig {
  const bug = bugOf(scenario, options);
  if (bug !== undefined) checkBugName(scenario, bug);
  const { seed, bugUntil, speed, trace, compare, choices, fork, interventions, live, host } = options;
  const {
    nodes,
    options: own,
    groupSize,
    standby,
    zones,
    nodeOptions,
    clocks,
    clients,
    survivable,
    until,
    budget,
    history,
    latencyWindow,
  } = inWorld(scenario, options);
  const network = options.network === undefined ? scenario.network : { ...scenario.network, ...options.network };
  const disk = options.disk === undefined ? scenario.disk : { ...scenario.disk, ...options.disk };
  const script = options.script === undefined ? scenario.script : [...(scenario.script ?? []), ...options.script];
  return {
    protocol: scenario.protocol,
    versions: scenario.versions,
    nodes,
    seed,
    until,
    faults: [...(scenario.faults ?? []), ...(options.faults ?? [])],
    ...given({
      groupSize,
      standby,
      zones,
      options: own,
      nodeOptions,
      network,
      clocks,
      disk,
      clients,
      script,
      survivable,
      budget,
      history,
      latencyWindow,
    }),
    ...given({ bug, bugUntil, speed, trace, compare, choices, fork, interventions, live, host }),
  };
}

/** The planted bug of a run: the one that was asked for, or else that of the scenario. */
function bugOf(scenario: Scenario, options: RunOptions): string | undefined {
  return options.bug ?? (scenario.bug === NO_BUG ? undefined : scenario.bug);
}

function checkBugName({ protocol, versions }: Scenario, bug: string): void {
  const known = [protocol, ...Object.values(versions)].flatMap(({ bugs }) => Object.keys(bugs));
  if (known.includes(bug)) return;
  throw new UsageError(
    'unknown-bug',
    `${protocol.name} has no planted bug ${JSON.stringify(bug)}`,
    nearest(bug, known),
  );
}

/** Leaves out fields that are undefined: the engine tells an option that is missing from one that is undefined. */
function given<T extends object>(options: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as never;
}

/** Runs a scenario once and judges it: invariants, consistency of the history, properties, progress after the last fault. */
export function runScenario(scenario: Scenario, options: RunOptions): ScenarioRun {
  const { watch, config } = watched(scenario, options);
  try {
    return judge(scenario, options, new Simulation(config).run(), watch);
  } catch (error) {
    throw error instanceof HistoryError ? unfitCheck(scenario, error) : error;
  }
}

/** The number of events of a run, counted up to `eventsMax`. Nothing is recorded, and only checks that may end the run early are done. */
export function countEvents(scenario: Scenario, options: RunOptions, eventsMax: number): number {
  const { config } = watched(scenario, { ...options, trace: 'off', speed: 'direct' });
  return new Simulation({ ...config, budget: { ...config.budget, events: eventsMax } }).run().events;
}

function watched(
  scenario: Scenario,
  options: RunOptions,
): { readonly watch: Watch; readonly config: SimulationConfig } {
  const watch = new Watch(inWorld(scenario, options), options.online ?? onlineOf(scenario));
  return { watch, config: { ...simulationConfig(scenario, options), ...given({ observer: watch.observer }) } };
}

/** The clients do operations that the model of the scenario's check does not know, or with other inputs. */
function unfitCheck({ check }: Scenario, { problems }: HistoryError): UsageError {
  const asked = check !== undefined && 'model' in check ? check.model : check?.isolation;
  const [{ message, expected, hint }] = problems as [(typeof problems)[0]];
  return new UsageError('unfit-check', `check "${asked}" does not fit: ${message} (expected: ${expected})`, hint);
}

function onlineOf({ check }: Scenario): boolean {
  return check !== undefined && 'model' in check && check.online === true;
}

/** Judges a run that has ended. Its properties are judged only if there was a `watch`, which gathers their events while the run goes. */
export function judge(
  general: Scenario,
  options: RunOptions,
  result: RunResult,
  watch?: Pick<Watch, 'events' | 'findings'>,
): ScenarioRun {
  const scenario = inWorld(general, options);
  const violations = [...result.violations];
  if (result.ending === 'livelock')
    violations.push({ property: 'no-livelock', message: result.endingMessage, time: result.virtualTime });
  const judgement = judgeHistory(scenario, result, options.evidence !== false);
  violations.push(...(judgement?.breaches ?? []).map((breach) => asViolation(breach, result)));
  const peace = peaceSince(result.quietSince, scenario.network, options);
  const properties = judgeProperties(watch === undefined ? [] : (scenario.properties ?? []), {
    events: watch?.events ?? [],
    nodes: nodesOf(scenario),
    quietSince: Math.min(peace, scenario.until),
    // A run that had no events left has ended before its time.
    end: result.ending === 'finished' ? scenario.until : result.virtualTime,
    finished: result.ending === 'finished',
    marks: declaredMarks(scenario),
    livenessWaived: whyLivenessWaived(scenario, options, result),
  });
  violations.push(...properties.filter(({ verdict }) => verdict === 'violation').map(brokenProperty));
  const progress = judgeProgress(scenario, options.faults ?? [], result, peace);
  const online = watch?.findings(result.violations, progress !== null && progress.unjudged === null) ?? null;
  violations.push(...refutedOnTheWay(online, violations));
  if (progress?.unjudged === null && progress.broken !== null && violations.length === 0)
    violations.push(progress.broken);
  const results = { result, judgement, properties, progress };
  const coverage = coverageOf(scenario, results);
  const isAsWritten = scenario.plan === undefined && Object.keys(addedBy(options)).length === 0;
  const { requireChecks = isAsWritten || !result.hasMajority } = options;
  const undecided =
    violations.length > 0 ? null : (whyUnfinished(results) ?? (requireChecks ? whyUnchecked(coverage) : null));
  const verdict = violations.length > 0 ? 'violation' : undecided === null ? 'ok' : 'undecided';
  return {
    scenario,
    seed: options.seed,
    bug: bugOf(scenario, options),
    added: addedBy(options),
    verdict,
    expected: asExpected(scenario, verdict, violations),
    violations,
    undecided,
    coverage,
    judgement,
    consistency: judgement?.kind === 'linearizability' ? judgement.result : null,
    weaker: judgement?.kind === 'levels' ? judgement.result : null,
    isolation: judgement?.kind === 'transactions' ? judgement.result : null,
    properties,
    progress,
    online,
    result,
  };
}

/** Undefined if any version of the protocol leaves its marks undeclared. */
function declaredMarks({ protocol, versions }: Scenario): readonly string[] | undefined {
  const lists = [protocol, ...Object.values(versions)].map(({ marks }) => marks);
  return lists.every((marks) => marks !== undefined) ? lists.flat() : undefined;
}

/**
 * A scenario's liveness properties were written for its own faults. They do not apply once faults that were added to it, for example in
 * the visualizer, have taken the majority away for good.
 */
function whyLivenessWaived(scenario: Scenario, added: Added, result: RunResult): string | undefined {
  const { faults = [], interventions = [] } = added;
  const wasChanged = faults.some(isEndless) || interventions.some((one) => one.do !== 'reseed' && one.do !== 'request');
  return wasChanged && !result.hasMajority ? whyNoMajority([...(scenario.faults ?? []), ...faults], result) : undefined;
}

/** The finding that ended the run early is a violation, even if the judgement of the whole run ran out of budget before it found it. */
function refutedOnTheWay(online: OnlineFindings | null, found: readonly Violation[]): Violation[] {
  const refuted = online?.refuted ?? null;
  if (refuted === null || found.some(({ property }) => property === refuted.property)) return [];
  const { property, event, time } = refuted;
  return [{ property, message: `not ${property}: refuted while the run went`, time, event }];
}

function brokenProperty({ property, says, time }: JudgedProperty): Violation {
  return { property, message: `${property}: ${says ?? 'broken'}`, ...(time === undefined ? {} : { time }) };
}

/** The history without the operations that the check leaves out, such as a change of members, which concerns no data. */
function judgedHistory({ check }: Scenario, { history }: RunResult): RunResult['history'] {
  const leftOut = check?.leaveOut ?? [];
  return leftOut.length === 0 ? history : history.filter(({ f }) => !leftOut.includes(f));
}

/** A history that a broken invariant cut short is judged all the same: it may show how the fault reached the clients. */
function judgeHistory(scenario: Scenario, result: RunResult, evidence: boolean): Judgement | null {
  const { check } = scenario;
  if (check === undefined) return null;
  const history = judgedHistory(scenario, result);
  if ('isolation' in check)
    return judgeTransactions(history, { consistency: check.isolation, requireComparison: true });
  const model = modelOf(scenario);
  if (model === null || history.length === 0) return null;
  return judgeOperations(history, model, check.consistency, {
    evidence,
    requireComparison: true,
    // While faults last, a replica cannot be expected to hear of a write.
    ...(check.settle !== undefined && { settleUs: check.settle, quietSinceUs: result.quietSince }),
    staleness: stalenessOf(scenario),
  });
}

function asViolation({ property, message, at, evidence }: Breach, { history }: RunResult): Violation {
  const time = lastAnswer(history, evidence.operations) ?? history.find(({ index }) => index === at)?.time;
  return { property, message, ...(time !== undefined && { time }), evidence };
}

/** When the last of these operations was answered: before, they did not contradict each other. */
function lastAnswer(history: RunResult['history'], operations: readonly number[]): number | undefined {
  const wanted = new Set(operations);
  const asked = new Map<ProcessId, number>();
  let last: number | undefined;
  for (const { index, type, process, time } of history) {
    if (type === 'invoke') asked.set(process, index);
    else if (wanted.has(asked.get(process)!)) last = time;
  }
  return last;
}

function asExpected({ expects }: Scenario, verdict: RunVerdict, violations: readonly Violation[]): boolean {
  if (expects === undefined || expects === 'ok') return verdict === 'ok';
  return violations.some(({ property }) => property === expects.violation);
}

/** The header of a trace of this run. */
export function traceHeader(run: ScenarioRun, settings: Settings, level: TraceLevel): TraceHeader {
  const { scenario } = run;
  return {
    format: 'splitbrain-trace',
    version: 1,
    by: VERSION,
    scenario: scenario.name,
    ...(scenario.file === undefined ? {} : { file: scenario.file }),
    protocol: scenario.protocol.name,
    seed: run.seed,
    ...(run.bug === undefined ? {} : { bug: run.bug }),
    settings,
    ...(scenario.plan === undefined ? {} : { plan: scenario.plan }),
    ...(Object.keys(run.added).length === 0 ? {} : { added: run.added }),
    level,
    nodes: nodesOf(scenario),
    clients: clientsOf(scenario, run.added),
  };
}

/** The clients that draw their operations, and the ones that only a script names. */
export function clientsOf({ clients, script }: Scenario, added: Added = {}): string[] {
  const byHand = (added.interventions ?? []).filter((one) => one.do === 'request');
  const scripted = [...(script ?? []), ...(added.script ?? []), ...byHand].map(({ client }) => Number(client.slice(1)));
  const count = scripted.reduce((most, number) => Math.max(most, number), clients?.count ?? 0);
  return Array.from({ length: count }, (_, i) => `c${i + 1}`);
}

export function traceFooter(run: ScenarioRun): TraceFooter {
  const notChecked = notCheckedIn(run.coverage);
  return {
    digest: run.result.digest,
    events: run.result.events,
    virtualTimeUs: run.result.virtualTime,
    ending: run.result.ending,
    verdict: run.verdict,
    violations: run.violations,
    marks: Object.fromEntries(run.result.marks),
    ...(notChecked.length === 0 ? {} : { notChecked }),
  };
}

/**
 * The latencies of the clients; and the silences in each phase, for a run that has its history and was traced at level `events` or `states`.
 */
export function summaryOf({ scenario, result }: ScenarioRun): WorkloadSummary {
  if (scenario.history === 'measured' && result.history.length === 0)
    return measuredSummary(result.latencies, result.virtualTime);
  const faults = [...(result.trace?.events(['fault']) ?? [])];
  return summarize(result.history, faults, result.virtualTime);
}
