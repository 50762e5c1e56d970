import { withLazyLatencies } from './operations/latencies.js';
import { membershipResultOf } from './membership/membership-result.js';
import { nodeKindOf } from './protocol/node-kind.js';
import { checkAction } from './config-check.js';
import type { SimulationInput } from './config.js';
import { Aftermath } from './control/aftermath.js';
import { Driver } from './control/driver.js';
import type { HandAction, Intervention } from './control/intervention.js';
import {
  clockOf,
  diskOf,
  linkBetween,
  pendingOf,
  type ClockLook,
  type DiskLook,
  type LinkLook,
  type PendingLook,
} from './control/inspection.js';
import { recoveryFactsOf, type RecoveryFacts } from './control/recovery-facts.js';
import { afterEvents, afterTime, type Target } from './control/snapshots.js';
import { TimeTravel, type RunBranch } from './control/time-travel.js';
import { ProtocolFault, UsageError } from '../base/errors.js';
import { isFaultKind } from './faults/fault.js';
import { hasReachableMajority } from './faults/reachable-majority.js';
import type { HistoryEvent } from './history.js';
import type { NodeView, World } from './protocol/node.js';
import type { Role } from './protocol/protocol.js';
import { nodeId } from './protocol/shape.js';
import { activityOf, detachedCopy, unusedPartsOf, type RunResult } from './run-result.js';
import { System } from './system.js';
import type { Micros } from './time.js';
import type { TraceLog } from './trace/log.js';
import type { Ending, Violation } from './trace/record.js';
import { STATUS } from './nodes/nodes.js';
import { formatValue } from './content/format-plain.js';
import { checkTime } from './time-check.js';
import { withTargetKey } from './faults/earlier-key.js';

/** A position in a run: after a number of events, or after all events up to a time. */
export type RunPosition = { readonly event: number } | { readonly time: Micros };

/**
 * One deterministic run of a distributed system. The same configuration always produces the same events, states and
 * digest.
 *
 * Call `run` to run it to the end, or use `step`, `goTo` and `runUntil` to advance it and inspect it along the way.
 * With `live: true`, it can also be rewound and changed with `intervene`.
 * @example
 * ```ts
 * import { defineProtocol, ms, seconds, Simulation } from 'splitbrain';
 *
 * const protocol = defineProtocol({ name: 'idle' });
 * const simulation = new Simulation({ protocol, nodes: 3, seed: '42', until: seconds(1), live: true });
 *
 * simulation.goTo({ time: ms(100) });
 * simulation.intervene({ do: 'crash', target: 'n2' });
 * simulation.node('n2')?.up; // => false
 *
 * simulation.goTo({ time: ms(50) });
 * simulation.node('n2')?.up; // => true
 * simulation.run().ending; // => 'finished'
 * ```
 */
export class Simulation {
  /**
   * The engine's components, from which exploration reads the state of a paused run.
   *
   * @internal
   */
  readonly system: System;
  private readonly driver: Driver;
  private readonly planned: readonly Intervention[];
  private readonly travel: TimeTravel | null;
  private result: RunResult | null = null;

  /** @throws UsageError if the configuration is invalid */
  constructor(config: SimulationInput) {
    this.system = new System(config);
    this.driver = new Driver(this.system);
    this.planned = plannedBy(config);
    this.travel = config.live === true ? new TimeTravel(this.system, this.driver, this.planned) : null;
  }

  // Running the simulation.

  /** Runs to the end and returns the result. Violations are part of the result and are not thrown. */
  run(): RunResult {
    return this.runToEnd(true);
  }

  /**
   * Like `run`. If `isComplete` is false, the run counts as cut short, so the invariants' final checks are skipped,
   * and a replay may leave choices unused.
   *
   * @internal
   */
  runToEnd(isComplete: boolean): RunResult {
    this.to({ events: Infinity, time: Infinity });
    if (this.travel !== null) return this.travel.undoing(() => detachedCopy(this.finish(isComplete), this.system));
    return (this.result ??= this.finish(isComplete));
  }

  /**
   * Lets the processes outlive the run, for a caller that advances it to its end before `runAndExamine`.
   *
   * @internal
   */
  keepProcesses(): void {
    this.driver.keepsProcesses = true;
  }

  /**
   * Like `runToEnd`, but keeps the processes of programs while `examine` runs. A live run cannot be continued.
   *
   * @internal
   */
  runAndExamine<T>(isComplete: boolean, examine: (aftermath: Aftermath) => T): T {
    this.keepProcesses();
    try {
      return examine(new Aftermath(this.system, this.driver, this.runToEnd(isComplete)));
    } finally {
      this.driver.keepsProcesses = false;
      this.system.os?.close();
    }
  }

  /**
   * Advances the run until at least one more event has happened.
   * @returns false if the run has ended
   */
  step(): boolean {
    return this.to(afterEvents(this.events + 1));
  }

  /**
   * Moves to a position in the run. Steps are atomic, so if the position is inside a step, the run moves to the end of
   * that step.
   * @param branch the number of the branch to switch to; by default the current branch
   * @returns false if the run ends before the position
   * @throws UsageError if the position is invalid or the branch is unknown, or if the run is not live and the move would
   *   require rewinding or switching branches
   */
  goTo(place: RunPosition, branch?: number): boolean {
    const aim = targetAt(place);
    if (this.travel !== null) return this.travel.goTo(aim, branch);
    if (aim.events < this.events || aim.time < this.now || branch !== undefined) throw notLive('it cannot be rewound');
    return this.to(aim);
  }

  /**
   * Advances step by step until `condition` returns true.
   * @returns false if the run ends first
   */
  runUntil(condition: (simulation: this) => boolean): boolean {
    if (typeof condition !== 'function') {
      const message = `runUntil: expected a function, got ${formatValue(condition)}`;
      throw new UsageError('position', message, 'to run until a time, use goTo({ time })');
    }
    while (!condition(this)) if (!this.step()) return false;
    return true;
  }

  // Interventions and branches.

  /**
   * Applies a manual action at the current position of a live run. If the run has been rewound, its later events are
   * kept as a separate branch.
   * @returns the action with its position, which can be put in a configuration's `interventions` to reproduce the run
   * @throws UsageError if the run is not live or has ended, or if the action is impossible or has no effect; the run is
   *   then unchanged
   */
  intervene(action: HandAction): Intervention {
    if (this.travel === null) throw notLive('it does not accept interventions');
    return this.travel.intervene(checked(action));
  }

  /**
   * Calls `body`, and then undoes the actions that it has applied. `act` returns false if an action has no effect.
   *
   * @internal
   */
  tryOut<T>(body: (act: (action: HandAction) => boolean) => T): T {
    const { travel, driver, now } = this;
    if (travel === null) throw notLive('it does not accept interventions');
    travel.catchUp();
    return travel.undoing(() => body((action) => driver.intervene({ ...action, afterTime: now }) === null));
  }

  /** The interventions on the current branch. */
  get interventions(): readonly Intervention[] {
    return this.travel?.present.interventions ?? this.planned;
  }

  /**
   * The interventions before the current position.
   *
   * @internal
   */
  get madeInterventions(): readonly Intervention[] {
    return this.interventions.slice(0, this.driver.made);
  }

  /**
   * The interventions that have had an effect so far.
   *
   * @internal
   */
  get effectiveInterventions(): readonly Intervention[] {
    const { unused } = this.driver;
    return this.madeInterventions.filter((one) => unused.every(({ intervention }) => intervention !== one));
  }

  /** The current branch, or null if the run is not live. */
  get branch(): RunBranch | null {
    return this.travel?.present ?? null;
  }

  /** All branches explored so far. Empty if the run is not live. */
  get branches(): readonly RunBranch[] {
    return this.travel?.branches ?? [];
  }

  // Inspection. These members do not change the run.

  /** A read-only view of the current state of all nodes. */
  get world(): World {
    return this.system.world as World;
  }

  /** Returns a read-only view of a node, or undefined if it does not exist or has never started. */
  node(id: string): NodeView | undefined {
    return this.system.world.node(nodeId(id));
  }

  /** Returns a node's current role, or undefined if the node is down or the protocol has no `role` function. */
  role(id: string): Role | undefined {
    const { nodes } = this.system;
    const index = nodes.index(id);
    return index < 0 ? undefined : nodes.role(index);
  }

  /** The current virtual time in microseconds. */
  get now(): Micros {
    return this.travel?.now ?? this.system.kernel.now;
  }

  /** The number of events so far. */
  get events(): number {
    return this.system.kernel.events;
  }

  /** The digest of everything so far. Two runs with the same digest are identical up to this point. */
  get digest(): string {
    return this.system.kernel.digest.toString();
  }

  /** How the run ended, or null while it is running. */
  get ending(): Ending | null {
    return this.driver.loop.ending;
  }

  /** The number of scheduled events: messages in flight, timers, disk syncs, and future operations and faults. */
  get pending(): number {
    return this.system.kernel.queue.size;
  }

  /**
   * The time of the next scheduled event, or Infinity if there is none.
   *
   * @internal
   */
  get nextTime(): Micros {
    return this.system.kernel.queue.peekTime();
  }

  /** Lists the pending events in order, each with its cause and anything that blocks it. */
  pendingEvents(): readonly PendingLook[] {
    return pendingOf(this.system);
  }

  /** Returns the state of the link from one node or client to another, optionally for one message type. */
  link(from: string, to: string, type?: string): LinkLook {
    return linkBetween(this.system, from, to, type);
  }

  /** Returns a node's clock readings, or null if the node has not used its clocks yet. */
  clock(node: string): ClockLook {
    return clockOf(this.system, node);
  }

  /** Returns the state of a node's disk, or null if disks are perfect. */
  disk(node: string): DiskLook | null {
    return diskOf(this.system, node);
  }

  /** The history of client operations so far. */
  get history(): readonly HistoryEvent[] {
    return this.system.clients.history;
  }

  /** The violations found so far. */
  get violations(): readonly Violation[] {
    return this.system.kernel.recorder.violations;
  }

  /** Returns the state that each invariant has accumulated (see `Invariant.memory`), by invariant name. */
  invariantMemories(): ReadonlyMap<string, unknown> {
    this.travel?.catchUp();
    return this.system.invariants.memories();
  }

  /** The events recorded so far, or null if tracing is off. */
  get trace(): TraceLog | null {
    return this.system.kernel.trace;
  }

  private to(aim: Target): boolean {
    return this.travel === null ? this.driver.advance(aim, this.planned) : this.travel.goTo(aim);
  }

  private finish(isComplete: boolean): RunResult {
    const { driver, planned } = this;
    const { kernel, nodes, clients, faults, invariants, finalPhase } = this.system;
    const { ending, message } = driver.loop;
    const hasFinalChecks = isComplete && ending === 'finished';
    // A final phase makes these checks when it begins.
    if (hasFinalChecks && finalPhase === null) invariants.atEnd();
    const recovery = this.recoveryFacts();
    const invariantsNotChecked = invariants.notChecked(hasFinalChecks);
    const reportedNotChecked = [...kernel.reportedNotChecked].map(([check, reason]) => ({ check, reason }));
    const { environment } = kernel.config.host ?? {};
    this.hashFinalStates();
    if (isComplete) kernel.choices.finish();
    const all = this.travel?.present.interventions ?? planned;
    const late = all
      .slice(driver.made)
      .map((intervention) => ({ intervention, why: 'the run ended before this point' }));
    const { history } = clients;
    const hasRun = (node: number): boolean => !nodes.isTwin(node) || nodes.status[node] !== STATUS.unborn;
    const byzantine = nodes.ids.filter((_, node) => nodes.byzantine[node] === 1 && hasRun(node));
    return withLazyLatencies(clients.seen.latencies(history), {
      ending: kernel.recorder.violations.length > 0 ? 'violation' : ending!,
      endingMessage: message,
      digest: kernel.digest.toString(),
      events: kernel.events,
      virtualTime: kernel.now,
      violations: kernel.recorder.violations,
      brokenRules: invariants.brokenRules,
      invariantsNotChecked,
      ...(reportedNotChecked.length > 0 && { reportedNotChecked }),
      ...(environment && { hostEnvironment: { ...environment, ...Object.fromEntries(kernel.versions) } }),
      history,
      ...(kernel.boundaries !== null && { parts: kernel.boundaries.finish() }),
      operations: clients.seen.asked,
      quietSince: faults.quietSince,
      hasMajority: hasReachableMajority(kernel),
      ...(faults.quorum && { quorum: faults.quorum.record() }),
      ...(faults.operator.replacements.begun > 0 && { replacements: { ...faults.operator.replacements } }),
      ...membershipResultOf(this.system),
      ...(byzantine.length > 0 && { byzantine }),
      ...(clients.warmUp && { warmUp: { ...clients.warmUp.progress } }),
      ...(finalPhase?.result && { finalPhase: { ...finalPhase.result } }),
      marks: kernel.recorder.marks,
      ...(kernel.recorder.undoneSteps.size > 0 && { undoneSteps: new Map(kernel.recorder.undoneSteps) }),
      statistics: kernel.statistics,
      notUnderstood: kernel.notUnderstood,
      ...(!nodeKindOf(kernel.config.protocol).declaresMessages && { labels: new Set(kernel.labels) }),
      strikes: faults.injectionCounts,
      struckFaults: faults.injectedFaults,
      idleFaults: faults.idle(),
      ...unusedPartsOf(this.system, hasFinalChecks),
      recovery,
      activity: activityOf(this.system),
      trace: kernel.trace,
      choices: kernel.choices.log,
      unusedOverrides: kernel.choices.unusedOverrides(),
      unusedInterventions: [...driver.unused, ...late],
    });
  }

  private recoveryFacts(): RecoveryFacts | undefined {
    const { kernel, clients, faults, finalPhase } = this.system;
    if (finalPhase?.recovery !== undefined) return finalPhase.recovery;
    if (kernel.recorder.violations.length > 0) return undefined;
    let facts: RecoveryFacts | undefined;
    this.driver.guarded(() => {
      facts = recoveryFactsOf(kernel, clients, faults.periods);
      return true;
    });
    return facts;
  }

  private hashFinalStates(): void {
    const { kernel, nodes } = this.system;
    kernel.digest.integer(kernel.now);
    for (let i = 0; i < nodes.count; i++) {
      kernel.digest.word(nodes.status[i]!);
      try {
        kernel.hashState(nodes.durables[i], () => `${nodes.ids[i]}'s durable state`);
        kernel.hashState(nodes.volatiles[i], () => `${nodes.ids[i]}'s volatile state`);
      } catch (error) {
        if (!(error instanceof ProtocolFault)) throw error;
        kernel.recorder.recordViolation(error.property, error.message, i, kernel.events);
      }
    }
  }
}

/** @throws UsageError unless the position has a valid number of events or a valid time */
function targetAt(place: RunPosition): Target {
  const { event, time }: { event?: unknown; time?: unknown } = { ...place };
  if ((event ?? time) === undefined)
    throw new UsageError('position', `goTo: expected { time } or { event }, got ${formatValue(place)}`);
  if (event !== undefined) return afterEvents(eventCount(event, 'goTo, "event"'));
  checkTime(time, 'position', 'goTo, "time"', 'bound');
  return afterTime(time as Micros);
}

function eventCount(value: unknown, what: string): number {
  if (typeof value === 'number' && value >= 0) return value;
  throw new UsageError('position', `${what}: expected a number of events ≥ 0, got ${formatValue(value)}`);
}

/** Returns a configuration's interventions, with `fork` converted to a `reseed` intervention. */
function plannedBy({ fork, interventions: given = [] }: SimulationInput): readonly Intervention[] {
  const interventions = given.map(checked<Intervention>);
  if (fork === undefined) return interventions;
  // No random values are drawn before the first event, so the earliest point at which to fork is after event 1.
  const reseed = {
    do: 'reseed',
    seed: fork.seed,
    afterEvent: Math.max(1, eventCount(fork.afterEvent, 'fork.afterEvent')),
  } as const;
  const later = interventions.findIndex(
    ({ afterEvent }) => afterEvent !== undefined && afterEvent >= reseed.afterEvent,
  );
  return later < 0 ? [...interventions, reseed] : interventions.toSpliced(later, 0, reseed);
}

function checked<T extends HandAction>(given: T): T {
  const action = withTargetKey(given);
  if (isFaultKind(action.do)) checkAction(action, action.do);
  return action;
}

function notLive(what: string): UsageError {
  return new UsageError('not-live', `this run is not live, so ${what}`, 'add `live: true` to the configuration');
}
