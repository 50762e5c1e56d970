import { ms, seconds, type Micros } from '../../../../engine/index.js';
import { TRUE_CLOCKS } from '../../../../engine/nodes/clock.js';
import { DEFAULT } from '../../../../engine/random/choice-override.js';
import { DEFAULT_CHOICE } from '../../../../engine/random/choices.js';
import {
  DEADLOCK,
  openRun,
  PURPOSE,
  type RunPlan,
  type Scenario,
  type ScenarioRun,
  type Settings,
} from '../../../../harness/search-entry.js';
import { reproOf, type Repro } from '../../../diagnosis/repro/repro.js';
import { optionsOf, runRepro, scenarioOf } from '../../../diagnosis/repro/run-repro.js';
import { freshState, initialRow } from '../model/initial-state.js';
import type { Bounds } from '../model/limits/bounds.js';
import { ExploredModel } from '../model/model.js';
import type { ModelViolation } from '../model/monitors/violation.js';
import { setUp, type Setup } from '../model/setup.js';
import type { PathStep, StepChoice } from '../model/step.js';
import type { Counterexample } from '../search/search-types.js';
import { choiceOverrides, followSteps, NEVER, nodeOf, type Pacing } from './follow-steps.js';
import { fires, firstEarlyStep, realTimes, timerRanges, TimerSpans, type TimerRange } from './real-times.js';

/** A path that exploration found, with the run that its model stands for. */
export interface FoundPath {
  /** A deadlock may have a `violation` too: the problem with its last state. Without it, any such problem counts. */
  readonly counterexample: Counterexample<PathStep, ModelViolation> & { readonly violation?: ModelViolation };
  readonly bounds: Bounds;
  /** The scenario's name, file, settings and planted bug. With `at`, the whole run that the path continues. */
  readonly repro: Repro;
  /** The number of events of that run before the path begins. */
  readonly at?: number;
}

/** The result of taking a path on the engine. */
export type Confirmation =
  | {
      readonly repro: Repro;
      /** If the path is impossible with the timers' real durations, the first timer that cannot be on time. */
      readonly earlyTimer?: string;
    }
  /** The reason why the engine did not reproduce the counterexample. */
  | { readonly unconfirmed: string };

/** The time between steps while clocks stand still. */
const STEP_US: Micros = ms(10);
/** The time between steps if the path has ticks, which must account for almost all of the time. */
const WITHIN_TICK_US: Micros = 1;
const LONG_TIMEOUT_US: Micros = seconds(10);

/**
 * Turns a path into a repro, and checks on the real engine that it fails in the same way. If possible, the repro has
 * running clocks and only decides when messages arrive. Otherwise its interventions also fire the timers.
 */
export function confirm(scenario: Scenario, found: FoundPath): Confirmation {
  const { counterexample, at } = found;
  const own = [...counterexample.steps, ...(counterexample.kind === 'liveness' ? counterexample.cycle : [])];
  if (at !== undefined) return continued(scenario, found, own, at);
  const repro = { ...found.repro, explored: exploredAs(counterexample) };
  const setup = setUp(scenario, found.bounds, repro.bug, null);
  const steps = own[0]?.kind === 'start' ? own : [...silentStarts(scenario, setup), ...own];
  const plan = emptyPlan(setup, found.bounds, steps);
  const attempt: TakePath = (path, changes, pacing) => {
    const overrides = choiceOverrides(path, new Map());
    return take(scenario, { ...repro, plan: { ...plan, ...changes }, overrides, others: DEFAULT }, path, pacing, found);
  };
  const manual = (times: readonly Micros[]): Repro | string =>
    attempt(steps, { clocks: { byHand: true } }, { timeOf: (index) => times[index]!, timers: 'fire' });

  const hasTicks = setup.tickUs !== null;
  let evenTimes = spacedTimes(steps, hasTicks ? WITHIN_TICK_US : STEP_US, 0);
  let exact = manual(evenTimes);
  // An invariant that reads the true time may object to a timeout that comes so soon, and end the run.
  if (typeof exact === 'string' && !hasTicks)
    exact = manual((evenTimes = spacedTimes(steps, STEP_US, LONG_TIMEOUT_US)));
  if (typeof exact === 'string') return { unconfirmed: exact };
  // A path with ticks already respects the protocol's timing, and a cycle has no single timing.
  if (hasTicks || own.length > counterexample.steps.length) return { repro: exact };
  return { repro: exact, ...onRunningClocks(scenario, setup, steps, evenTimes, attempt) };
}

/** Takes a path on the engine with changes to the plan. Returns the repro, or the reason why the run differs. */
type TakePath = (path: readonly PathStep[], changes: Partial<RunPlan>, pacing: Pacing) => Repro | string;

/** Looks for times at which a confirmed path happens with running clocks and the timers' real durations. */
function onRunningClocks(
  { options }: Scenario,
  { declared, bounds }: Setup,
  steps: readonly PathStep[],
  evenTimes: readonly Micros[],
  attempt: TakePath,
): { readonly repro?: Repro; readonly earlyTimer?: string } {
  // The options for exploration may shorten timers, as Raft's do. The real durations are those of the scenario.
  const hasOtherOptions = declared.options !== undefined;
  const real = hasOtherOptions && { options: options ?? {} };
  const isWide = ({ kind, range: [min, max] }: StepChoice): boolean =>
    kind === 'unit' || max - min >= bounds.choices || (hasOtherOptions && kind === 'integer' && min === max);
  const [shortest, longest] = [new TimerSpans(), new TimerSpans()];
  const measure = ({ observe }: TimerSpans, drawAt: (index: number, own: number) => number): Repro | string =>
    attempt(
      withDraws(steps, isWide, drawAt),
      { ...real, clocks: { byHand: true } },
      { timeOf: (index) => evenTimes[index]!, timers: hasOtherOptions ? 'advance' : 'fire', observe },
    );
  if (typeof measure(shortest, (_, own) => (hasOtherOptions ? 0 : own)) === 'string') return {};
  measure(longest, () => DEFAULT_CHOICE.last);
  const timers = timerRanges(shortest, longest);
  for (const times of realTimes(steps, timers)) {
    const path = withDraws(steps, isWide, (index, own) => drawFor(steps, timers, times, index) ?? own);
    const timed = attempt(path, { ...real, clocks: TRUE_CLOCKS }, { timeOf: (index) => times[index]!, timers: 'wait' });
    if (typeof timed !== 'string') return { repro: timed };
  }
  return earlyTimerOf(steps[firstEarlyStep(steps, timers)] ?? steps.find(({ kind }) => kind === 'timer'));
}

/** Confirms a path that continues a run. No time passes between its steps, so nothing else can happen. */
function continued(scenario: Scenario, found: FoundPath, steps: readonly PathStep[], at: number): Confirmation {
  const drawn = new Map<string, number>();
  const options = optionsOf(found.repro);
  const revise = (value: number, stream: string): number => (drawn.set(stream, (drawn.get(stream) ?? 0) + 1), value);
  const counted = { ...options, choices: { ...options.choices, revise } };
  openRun(scenarioOf(scenario, found.repro), counted).simulation.goTo({ event: at });
  const overrides = { ...found.repro.overrides, ...choiceOverrides(steps, drawn) };
  const pacing = { timeOf: () => null, timers: 'fire' } as const;
  // The run continues by itself after the path, so a safety violation needs no special checks.
  const checks = found.counterexample.kind !== 'safety' && { explored: exploredAs(found.counterexample) };
  const repro = take(scenario, { ...found.repro, ...checks, overrides }, steps, pacing, found);
  if (typeof repro === 'string') return { unconfirmed: repro };
  const early = steps.find((step) => step.kind === 'timer' && step.advanceUs > 0);
  return { repro, ...earlyTimerOf(early) };
}

function earlyTimerOf(step: PathStep | undefined): { readonly earlyTimer?: string } {
  return step?.kind === 'timer' ? { earlyTimer: `the timer ${step.name} of ${step.node}` } : {};
}

/** Takes the steps on the engine. Returns the repro of that run, or the reason why it is not the counterexample. */
function take(
  scenario: Scenario,
  start: Repro,
  steps: readonly PathStep[],
  pacing: Pacing,
  { counterexample, at }: FoundPath,
): Repro | string {
  const { simulation } = openRun(scenarioOf(scenario, start), optionsOf(start));
  if (at !== undefined) simulation.goTo({ event: at });
  const impossible = followSteps(simulation, steps, pacing);
  if (impossible !== null) return impossible;
  const { property: _, digest: __, online: ___, overrides = {}, ...rest } = start;
  const repro: Repro = {
    ...rest,
    ...(at === undefined && { plan: { ...start.plan!, until: simulation.now + STEP_US } }),
    interventions: simulation.interventions,
    ...(Object.keys(overrides).length > 0 && { overrides }),
  };
  const run = runRepro(scenario, repro, PURPOSE.recurrence);
  const property = run.violations[0]?.property;
  return whyDifferent(run, counterexample) ?? { ...repro, property: property!, digest: run.result.digest };
}

/** Returns the reason why a run does not fail in the same way as a counterexample, or null if it does. */
function whyDifferent(run: ScenarioRun, counterexample: FoundPath['counterexample']): string | null {
  const property = run.violations[0]?.property;
  const actual = `the run violates ${property ?? 'no property'}`;
  const { kind, violation } = counterexample;
  const expected =
    kind === 'liveness'
      ? [counterexample.goal]
      : violation === undefined
        ? [DEADLOCK, ...finalChecks(run.scenario)]
        : [violation.property];
  // One step, or one end state, can violate several properties.
  if (run.violations.some((one) => expected.includes(one.property))) return null;
  const reason = run.coverage.find(({ check }) => check === expected[0])?.reason;
  if (kind !== 'safety' && property === undefined && reason) return reason;
  return expected.length > 1 ? actual : `${actual}, whereas the model violates ${expected[0]}`;
}

function finalChecks({ protocol }: Scenario): string[] {
  return (protocol.invariants ?? []).filter((one) => one.atEnd !== undefined).map(({ name }) => name);
}

/** Returns the value of `explored` under which the engine accepts a counterexample. */
function exploredAs(counterexample: FoundPath['counterexample']): NonNullable<Repro['explored']> {
  const cycle = counterexample.kind === 'liveness' ? counterexample.cycle : [];
  const hasFault = cycle.some(({ kind }) => ['crash', 'lose', 'duplicate', 'reset'].includes(kind));
  return hasFault ? 'unlimited-faults' : true;
}

/** Returns the repro from which `confirm` starts, for a scenario that is explored from its beginning. */
export function startingRepro(scenario: Scenario, settings: Settings, bug: string | undefined): Repro {
  return reproOf({ scenario, seed: '1', bug, property: undefined, digest: null }, settings, {});
}

/** Returns the first steps of the nodes. A path omits them if they send nothing, but they may draw timer durations. */
function silentStarts(scenario: Scenario, setup: Setup): PathStep[] {
  const model = new ExploredModel(scenario, setup, new Set(setup.config.standby));
  const nodes = initialRow(model, freshState(model)).slice(0, setup.nodes.count);
  return nodes.flatMap((part) => model.parts.moves(part)[0]?.step ?? []).filter(({ kind }) => kind === 'start');
}

/** Returns a plan in which nothing happens unless an intervention causes it. */
function emptyPlan({ config, losesWrites }: Setup, bounds: Bounds, steps: readonly PathStep[]): RunPlan {
  const { nodes, standby, options, nodeOptions, network, clients } = config;
  const retries = clients?.retry === true && { retry: true, attemptTimeout: NEVER };
  // A script or `by` may name any client.
  const count = Math.max(bounds.clients, ...steps.map((step) => ('client' in step ? Number(step.client.slice(1)) : 0)));
  const fields = {
    nodes,
    standby,
    options,
    nodeOptions,
    network: { latency: NEVER, notice: 0, ...(network?.transport && { transport: network.transport }) },
    clients: count === 0 ? undefined : { count, operations: [], stop: 0, timeout: NEVER, ...retries },
    disk: losesWrites ? {} : undefined,
    until: NEVER - 1,
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as unknown as RunPlan;
}

/** Returns the true time of each step in a run with manual clocks. A timer step waits for `timeoutUs` in addition. */
function spacedTimes(steps: readonly PathStep[], gapUs: Micros, timeoutUs: Micros): Micros[] {
  let now = 0;
  return steps.map((step) => {
    if (step.kind === 'tick') now += step.byUs;
    else if (step.kind !== 'start') now += gapUs + (step.kind === 'timer' ? timeoutUs : 0);
    return now;
  });
}

/** Returns the steps with new draws for the selected random choices. */
function withDraws(
  steps: readonly PathStep[],
  selects: (choice: StepChoice) => boolean,
  drawAt: (index: number, own: number) => number,
): PathStep[] {
  return steps.map((step, index) => ({
    ...step,
    choices: step.choices.map((choice) => (selects(choice) ? { ...choice, draw: drawAt(index, choice.draw) } : choice)),
  }));
}

/** Returns the draw that gives the random timer set in a step its duration, or null if the step sets none. */
function drawFor(
  steps: readonly PathStep[],
  timers: readonly TimerRange[],
  times: readonly Micros[],
  index: number,
): number | null {
  const random = timers.filter(
    // The engine takes some steps together, such as the starts of all nodes, so compare times rather than indices.
    ({ node, from, duration, durationMax }) =>
      node === nodeOf(steps[index]!) && times[from] === times[index] && durationMax > duration,
  );
  const fired = random.find((timer) => fires(steps, timer));
  if (fired === undefined) return random.length === 0 ? null : DEFAULT_CHOICE.last;
  const extra = times[fired.to]! - times[index]! - fired.duration;
  return Math.min(DEFAULT_CHOICE.last, extra / (fired.durationMax - fired.duration));
}
