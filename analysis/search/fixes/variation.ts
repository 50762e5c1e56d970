import { familyOf } from '../../../engine/faults/fault.js';
import type { Fault, HostServices, Micros, ScriptedOperation } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { DEFAULT } from '../../../engine/random/choice-override.js';
import { ms } from '../../../engine/time.js';
import {
  addsFaults,
  allowedEverywhere,
  finalReadsOf,
  hasFinalInvariant,
  isAboutService,
  needsMajority,
  SeededDraws,
  warningKindOf,
  withPlan,
  type RunPlan,
  type Scenario,
} from '../../../harness/search-entry.js';
import { originOf } from '../../diagnosis/repro/origin.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { edit } from '../../diagnosis/shrink/edit.js';
import { hasRandomWorkload } from '../../diagnosis/shrink/plan-entries.js';
import { withRecoveryStart } from '../../diagnosis/shrink/recovery-period.js';
import { addableFaults, withAddedFault, type AddableFaults } from './added-fault.js';
import { addableReads, withAddedReads, type AddableRead } from './added-reads.js';
import { restartAt, restartPoints, type RestartPoint } from './added-restart.js';
import { addableWrites, earlierWrites } from './added-writes.js';
import { hasFollowUps } from './follows-workload.js';
import { startOf, timesIn, type Insertion } from './plan-times.js';

/** The changes to a repro that stay within its scenario's fault model. Its random choices may always change. */
export interface Freedom {
  /**
   * With `stretched`, the intervals of the plan change, but its events keep their order. With `moved`, an operation may
   * also pass a fault or another client's operation, and a trigger may fire on another occurrence.
   */
  readonly times: 'fixed' | 'stretched' | 'moved';
  /** False if the scenario's author chose the faults' durations, perhaps to stay below a lease. */
  readonly mayLengthenFaults: boolean;
  /** True if the faults must leave a majority. Shrinking drops that setting together with the skipped faults. */
  readonly isSurvivable: boolean;
  /** True if no check that applies to the plan waits for a recovery, so that its quiet end can be left out. */
  readonly mayEndEarly: boolean;
  /** True if the whole plan may become several times as long, to outlast a timeout that an edit has raised. */
  readonly maySlowDown: boolean;
  /** Absent if no variation may have a further fault. */
  readonly addable?: AddableFaults;
  readonly reads?: readonly AddableRead[];
  readonly writes?: readonly ScriptedOperation[];
  readonly restartPoints?: readonly RestartPoint[];
}

/** A whole plan is stretched or compressed by up to this factor, and so is each of its intervals. */
const STRETCH_MAX = 1.7;
/** The kinds of variation take turns. One whose addition is not allowed is only retimed. */
const KINDS = ['retimed', 'writes', 'fault', 'reads', 'restart', 'fault'] as const;
const SLOWDOWNS = [1, 1, 1, 1, 1, 2, 3, 5];
/** The scales of an operation's delay, from one system call to a timeout. */
const DELAYS_MAX: readonly Micros[] = [ms(0.2), ms(2), ms(20), ms(200)];
/** Most violations of safety come this soon after the last entry of a shrunk plan, which may run ten times as long. */
const SHORT_END: Micros = ms(1_000);

export function freedomOf(scenario: Scenario, repro: Repro, host: HostServices = {}): Freedom {
  const faults = repro.plan?.faults ?? [];
  const mayEndEarly = !awaitsRecovery(scenario, repro);
  const times = freedomOfTimes(scenario, repro);
  const addable = repro.plan && times !== 'fixed' && addableFaults(scenario, repro.plan);
  return {
    times,
    ...(addable && { addable }),
    ...(times === 'moved' && extensionsOf(scenario, repro, host)),
    mayLengthenFaults: addsFaults(scenario),
    isSurvivable: scenario.survivable === true || needsMajority(scenario, faults),
    mayEndEarly,
    maySlowDown: mayEndEarly && addsFaults(scenario) && nodeKindOf(scenario.protocol).isCostly !== true,
  };
}

/**
 * A further request may go unanswered, and a restart takes time, so neither says anything about a lack of service. Programs
 * get neither: a new client may need a session, and their steps are packets and system calls.
 */
export function mayBeExtended({ protocol }: Scenario, { property = '' }: Repro): boolean {
  const isOfService = isAboutService(property) || warningKindOf(property) !== undefined;
  return !isOfService && nodeKindOf(protocol).hasUserHandlers;
}

function extensionsOf(scenario: Scenario, repro: Repro, host: HostServices): Partial<Freedom> {
  const { plan } = repro;
  if (plan === undefined || hasRandomWorkload(plan) || !mayBeExtended(scenario, repro)) return {};
  return {
    // A copy of a follow-up request would lack its predecessor.
    ...(!hasFollowUps(scenario) && { reads: addableReads(scenario, plan), writes: addableWrites(scenario, plan) }),
    restartPoints: restartPoints(scenario, { ...repro, plan }, host),
  };
}

/** `mayBeDueToShrinking` waives every other liveness property of a variation. */
function awaitsRecovery(scenario: Scenario, { plan, property }: Repro): boolean {
  if (plan === undefined || hasRandomWorkload(plan) || warningKindOf(property) !== undefined) return true;
  // For example, `go test` requires that its tests have ended by the end of the run.
  if (hasFinalInvariant(scenario.protocol)) return true;
  return finalReadsOf(withPlan(scenario, plan)) !== undefined;
}

function freedomOfTimes(scenario: Scenario, repro: Repro): Freedom['times'] {
  const { plan, interventions } = withRecoveryStart(repro, undefined);
  if (plan === undefined || interventions !== undefined) return 'fixed';
  // A fault outside the model, such as a wiped disk, may be harmless only at the time that the scenario gives it.
  const { families } = allowedEverywhere(scenario);
  if (plan.faults?.some((fault) => !families.includes(familyOf(fault)))) return 'fixed';
  // Without a swarm, a property such as "no election starts" may describe just the timing that was written.
  if (!addsFaults(scenario)) return scenario.properties?.length ? 'fixed' : 'stretched';
  return scenario.script?.length ? 'stretched' : 'moved';
}

/**
 * Returns a run that resembles a repro. It has the same nodes, operations and faults, perhaps a few more, and at least as
 * much time to recover from the last of them.
 *
 * @param number counts from 1, and determines all the changes
 */
export function variationOf(given: Repro, freedom: Freedom, number: number): Repro {
  const draws = new SeededDraws(seedOfVariation(number));
  const repro = marked(given, freedom, number);
  const extended = repro.plan && extendedPlan(repro.plan, freedom, number, draws);
  if (extended !== undefined) return { ...repro, plan: withEnd(extended, repro.plan!, freedom, draws) };
  return retimedVariation(given, freedom, number, kindOfVariation(number) === 'fault' ? freedom.addable : undefined);
}

export function seedOfVariation(number: number): string {
  return `variation-${number}`;
}

function marked(given: Repro, { isSurvivable }: Freedom, number: number): Repro {
  const { digest: _, ...repro } = withRecoveryStart(given, undefined);
  return { ...repro, origin: { ...originOf(given), variation: number }, ...(isSurvivable && { survivable: true }) };
}

/** Returns a variation with other times and random choices, and with one of the addable faults if any are given. */
export function retimedVariation(given: Repro, freedom: Freedom, number: number, addable?: AddableFaults): Repro {
  const seed = seedOfVariation(number);
  const draws = new SeededDraws(seed);
  const repro = marked(given, freedom, number);
  const isRetimed = freedom.times !== 'fixed';
  const plan = repro.plan && isRetimed ? variedPlan(repro.plan, freedom, addable, draws) : repro.plan;
  const keepsChoices = isRetimed && repro.others === DEFAULT && draws.chance('same choices', 0.4);
  return edit<Repro>({ ...repro, ...(plan && { plan }), seed }, (draft) => {
    if (keepsChoices) return;
    delete draft.others;
    if (draws.chance('no overrides', 0.3)) delete draft.overrides;
  });
}

function kindOfVariation(number: number): (typeof KINDS)[number] {
  return KINDS[(number - 1) % KINDS.length]!;
}

/**
 * Adds reads, writes or a restart to a plan whose random choices stay, so that the run is the saved one up to the
 * addition. Returns undefined for the other kinds of variation, and if there is nothing to add.
 */
function extendedPlan(plan: RunPlan, freedom: Freedom, number: number, draws: SeededDraws): RunPlan | undefined {
  const { reads = [], writes = [], restartPoints: points = [] } = freedom;
  const kind = kindOfVariation(number);
  if (kind === 'reads' && reads.length > 0) return withAddedReads(plan, reads, draws);
  if (kind === 'writes' && writes.length > 0) return withInsertion(plan, earlierWrites(plan, writes, draws), freedom);
  if (kind !== 'restart' || points.length === 0) return undefined;
  const turn = Math.floor(number / KINDS.length);
  return withInsertion(plan, restartAt(points[turn % points.length]!, draws), freedom);
}

export function withInsertion(
  plan: RunPlan,
  { at, length, faults = [], script = [] }: Insertion,
  freedom: Freedom,
): RunPlan {
  const stretch = (time: Micros): Micros => (time < at ? time : time + length);
  const ownFaults = (plan.faults ?? []).map((fault) => stretchedFault(fault, stretch, freedom));
  const ownScript = (plan.script ?? []).map((operation) => ({ ...operation, at: stretch(operation.at) }));
  return { ...plan, faults: [...ownFaults, ...faults], script: [...ownScript, ...script].sort((a, b) => a.at - b.at) };
}

function variedPlan(plan: RunPlan, freedom: Freedom, addable: AddableFaults | undefined, draws: SeededDraws): RunPlan {
  const moved = retimed(plan, freedom, draws);
  return addable === undefined ? moved : withAddedFault(moved, addable, draws);
}

export function retimed(plan: RunPlan, freedom: Freedom, draws: SeededDraws): RunPlan {
  const stretch = stretchOf(plan, freedom, draws);
  const faults = (plan.faults ?? []).map((fault, i) => {
    const stretched = stretchedFault(fault, stretch, freedom);
    const shift = freedom.times === 'moved' ? draws.pick(`occurrence ${i}`, [0, 0, 0, -1, 1, 1, 2, 3]) : 0;
    const { when } = stretched;
    return when === undefined
      ? stretched
      : { ...stretched, when: { ...when, nth: Math.max(1, (when.nth ?? 1) + shift) } };
  });
  const inOrder = (plan.script ?? []).map((operation) => ({ ...operation, at: stretch(operation.at) }));
  const script = freedom.times === 'moved' && draws.chance('delays', 0.5) ? withDelays(inOrder, draws) : inOrder;
  return withEnd({ ...plan, faults, script, until: stretch(plan.until) }, plan, freedom, draws);
}

/** Gives a changed plan at least the quiet end of the saved one, unless no check needs it. */
function withEnd(changed: RunPlan, saved: RunPlan, { mayEndEarly }: Freedom, draws: SeededDraws): RunPlan {
  const last = Math.max(...timesIn(changed));
  const quietTime = saved.until - Math.max(...timesIn(saved));
  const until = Math.max(saved.until, last + quietTime, changed.until);
  const endsEarly = mayEndEarly && draws.chance('early end', 0.9);
  return { ...changed, until: endsEarly ? Math.min(until, last + SHORT_END) : until };
}

/**
 * Returns an increasing function from the plan's times to new times. Faults that did not overlap therefore still do
 * not. Times before the clients' start are kept, because a set-up phase has a fixed length.
 */
function stretchOf(plan: RunPlan, { maySlowDown }: Freedom, draws: SeededDraws): (time: Micros) => Micros {
  const start = plan.clients?.start ?? 0;
  const starts = [start, ...new Set(timesIn(plan).filter((time) => time > start))].sort((a, b) => a - b);
  const overall = drawFactor(draws, 'plan') * (maySlowDown ? draws.pick('slowdown', SLOWDOWNS) : 1);
  const unevenness = draws.pick('unevenness', [0, 0.5]);
  let to = start;
  const intervals = starts.map((from, i) => {
    const factor = overall * (draws.chance(`uneven ${i}`, unevenness) ? drawIntervalFactor(draws, `interval ${i}`) : 1);
    const interval = { from, to, factor };
    to += ((starts[i + 1] ?? from) - from) * factor;
    return interval;
  });
  return (time) => {
    const interval = intervals.findLast(({ from }) => from <= time);
    return interval === undefined ? time : Math.round(interval.to + (time - interval.from) * interval.factor);
  };
}

function drawFactor(draws: SeededDraws, label: string): number {
  const factor = 1 + (STRETCH_MAX - 1) * draws.unit(`factor of ${label}`);
  return draws.chance(`${label} is longer`, 0.6) ? factor : 1 / factor;
}

/** Some intervals almost vanish, because an edit may have narrowed the window in which two events must fall. */
function drawIntervalFactor(draws: SeededDraws, label: string): number {
  return drawFactor(draws, label) * draws.pick(`${label} narrows`, [1, 1, 1, 1, 0.3, 0.05]);
}

function stretchedFault(fault: Fault, stretch: (time: Micros) => Micros, { mayLengthenFaults }: Freedom): Fault {
  const start = startOf(fault);
  return edit(fault, (draft) => {
    if (draft.at !== undefined) draft.at = stretch(draft.at);
    if (draft.when?.from !== undefined) draft.when.from = stretch(draft.when.from);
    if (draft.when?.until !== undefined) draft.when.until = stretch(draft.when.until);
    if (draft.for === undefined) return;
    const duration = Math.max(1, stretch(start + draft.for) - stretch(start));
    const isRepeated = (draft.times ?? 1) > 1 || draft.rolling !== undefined;
    draft.for = mayLengthenFaults && !isRepeated ? duration : Math.min(draft.for, duration);
  });
}

/** Delays some operations. Each client's later operations are delayed too, so that they keep their order. */
function withDelays(script: readonly ScriptedOperation[], draws: SeededDraws): ScriptedOperation[] {
  const delays = new Map<string, Micros>();
  const delayed = script.map((operation, i) => {
    const scale = draws.chance(`delayed ${i}`, 0.5) ? draws.pick(`scale ${i}`, DELAYS_MAX) : 0;
    const delay = (delays.get(operation.client) ?? 0) + draws.integer(`delay ${i}`, 0, scale);
    delays.set(operation.client, delay);
    return { ...operation, at: operation.at + delay };
  });
  return delayed.sort((a, b) => a.at - b.at);
}
