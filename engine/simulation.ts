import type { ChoiceLog } from './random/choices.js';
import type { Latencies } from './clients/latencies.js';
import type { ScriptedOperation, SimulationConfig } from './config.js';
import { Driver, type UnusedIntervention } from './control/driver.js';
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
} from './control/looks.js';
import { afterEvents, afterTime, type Aim } from './control/snapshots.js';
import { TimeTravel, type Future } from './control/time-travel.js';
import { ProtocolFault, UsageError } from './errors.js';
import type { Fault } from './faults/fault.js';
import type { IdleFault } from './faults/idle-fault.js';
import { hasReachableMajority } from './faults/reachable-majority.js';
import type { HistoryEvent } from './history.js';
import type { Statistics } from './kernel/kernel.js';
import type { NodeView, World } from './protocol/node.js';
import type { Role } from './protocol/protocol.js';
import { nodeId } from './protocol/shape.js';
import { System } from './system.js';
import type { Micros } from './time.js';
import type { TraceLog } from './trace/log.js';
import type { Ending, NotChecked, Violation } from './trace/record.js';

/** The result of a run. */
export interface RunResult {
  readonly ending: Ending;
  readonly endingMessage: string;
  /** Covers every event, the content of every message and every final state. */
  readonly digest: string;
  readonly events: number;
  readonly virtualTime: Micros;
  readonly violations: readonly Violation[];
  /** Invariants that the options disabled or that had no input. */
  readonly invariantsNotChecked: readonly NotChecked[];
  /** What the clients saw; empty if it was only `measured`. */
  readonly history: readonly HistoryEvent[];
  /** How many operations succeeded, and how fast, over time. */
  readonly latencies: Latencies;
  /** What clients asked, as a script: with its time and the arguments that were drawn. Empty if the history is. */
  readonly operations: readonly ScriptedOperation[];
  /** When the last fault began or ended. */
  readonly quietSince: Micros;
  /** False if the faults in force at the end left no majority of nodes running, connected and reachable for clients. */
  readonly hasMajority: boolean;
  readonly marks: ReadonlyMap<string, number>;
  readonly statistics: Readonly<Statistics>;
  /** Messages by type that came to a node without a handler for them. */
  readonly notUnderstood: ReadonlyMap<string, number>;
  /** How often each fault of the plan struck, by its place in it. */
  readonly strikes: readonly number[];
  /** Every strike as a fault of its own, which names its time and its nodes. */
  readonly struckFaults: readonly Fault[];
  /** Faults of the plan that never struck anybody. */
  readonly idleFaults: readonly IdleFault[];
  readonly trace: TraceLog | null;
  readonly choices: ChoiceLog | null;
  /** Overrides of a repro that no choice answered to. */
  readonly unusedOverrides: readonly string[];
  /** Interventions of the configuration that had no effect. */
  readonly unusedInterventions: readonly UnusedIntervention[];
}

/** A place in a run: after so many events, or when everything up to a time has happened. */
export type Place = { readonly event: number } | { readonly time: Micros };

/**
 * One run of one system. `run` takes it to its end. With `live: true` it can also be stopped anywhere, looked at, changed by hand, and taken
 * back.
 *
 * @example
 * const result = new Simulation({ protocol: ping, nodes: 2, seed: '42', until: seconds(1) }).run();
 */
export class Simulation {
  private readonly system: System;
  private readonly driver: Driver;
  private readonly planned: readonly Intervention[];
  private readonly travel: TimeTravel | null;
  private result: RunResult | null = null;

  /** @throws UsageError for a configuration that makes no sense. */
  constructor(config: SimulationConfig) {
    this.system = new System(config);
    this.driver = new Driver(this.system);
    this.planned = plannedBy(config);
    this.travel = config.live === true ? new TimeTravel(this.system, this.driver, this.planned) : null;
  }

  // Going.

  /** Runs to the end. */
  run(): RunResult {
    this.to({ events: Infinity, time: Infinity });
    if (this.travel !== null) return this.travel.undoing(() => withoutTies(this.finish(), this.system));
    return (this.result ??= this.finish());
  }

  /** Takes what comes next, up to the next event. @returns false when the run has ended */
  step(): boolean {
    return this.to(afterEvents(this.events + 1));
  }

  /**
   * Goes to a place in the run; back only in a live one. Nothing stops between the events of one step: of a place among them, the end of the
   * step is meant.
   *
   * @param future number of another future than the present one
   * @returns false when the run ends before
   */
  goTo(place: Place, future?: number): boolean {
    const aim = 'event' in place ? afterEvents(place.event) : afterTime(place.time);
    if (this.travel !== null) return this.travel.goTo(aim, future);
    if (aim.events < this.events || aim.time < this.now || future !== undefined) throw notLive('it cannot go back');
    return this.to(aim);
  }

  /**
   * Goes on, event by event, until a condition holds.
   *
   * @returns false when the run has ended before
   */
  runUntil(condition: (simulation: this) => boolean): boolean {
    while (!condition(this)) if (!this.step()) return false;
    return true;
  }

  // Changing.

  /**
   * Does something by hand, here and now, in a live run. What was ahead stays, as a future of its own.
   *
   * @returns the same as data: a configuration with these `interventions` gives the same run
   * @throws UsageError where it cannot be done; then nothing has changed
   */
  intervene(action: HandAction): Intervention {
    if (this.travel === null) throw notLive('nothing can be done to it by hand');
    return this.travel.intervene(action);
  }

  /** What has been done by hand, in the present future. */
  get interventions(): readonly Intervention[] {
    return this.travel?.present.interventions ?? this.planned;
  }

  /** The way that the run goes. */
  get future(): Future | null {
    return this.travel?.present ?? null;
  }

  /** Every way that it has gone. */
  get futures(): readonly Future[] {
    return this.travel?.futures ?? [];
  }

  // Looking. None of it changes anything.

  /** All nodes, read-only, as they are now. */
  get world(): World {
    return this.system.world as World;
  }

  node(id: string): NodeView | undefined {
    return this.system.world.node(nodeId(id));
  }

  /** The role that a node is in, as its protocol calls it; undefined while the node is down, or where roles have no names. */
  role(id: string): Role | undefined {
    const { nodes } = this.system;
    const index = nodes.index(id);
    return index < 0 ? undefined : nodes.role(index);
  }

  get now(): Micros {
    return this.travel?.now ?? this.system.kernel.now;
  }

  get events(): number {
    return this.system.kernel.events;
  }

  /** Covers everything that has happened so far: two runs that have the same are the same until here. */
  get digest(): string {
    return this.system.kernel.digest.toString();
  }

  /** How the run has ended; null while it goes on. */
  get ending(): Ending | null {
    return this.driver.loop.ending;
  }

  /** How much is yet to come: messages on their way, timers, disks at work, operations and faults that are due later. */
  get pending(): number {
    return this.system.kernel.queue.size;
  }

  /** All of that, in the order in which it comes, with the event that brought it about and what is in its way. */
  pendingEvents(): readonly PendingLook[] {
    return pendingOf(this.system);
  }

  /** What happens to messages from one node or client to another. */
  link(from: string, to: string, type?: string): LinkLook {
    return linkBetween(this.system, from, to, type);
  }

  clock(node: string): ClockLook {
    return clockOf(this.system, node);
  }

  /** Null where disks are perfect. */
  disk(node: string): DiskLook | null {
    return diskOf(this.system, node);
  }

  /** What the clients have seen. */
  get history(): readonly HistoryEvent[] {
    return this.system.clients.history;
  }

  get violations(): readonly Violation[] {
    return this.system.kernel.recorder.violations;
  }

  /** What each invariant remembers, by its name. */
  invariantMemories(): ReadonlyMap<string, unknown> {
    this.travel?.catchUp();
    return this.system.invariants.memories();
  }

  get trace(): TraceLog | null {
    return this.system.kernel.trace;
  }

  private to(aim: Aim): boolean {
    return this.travel === null ? this.driver.advance(aim, this.planned) : this.travel.goTo(aim);
  }

  private finish(): RunResult {
    const { driver, planned } = this;
    const { kernel, clients, faults, invariants } = this.system;
    const { ending, message } = driver.loop;
    if (ending === 'finished') invariants.atEnd();
    const invariantsNotChecked = invariants.notChecked(ending === 'finished');
    this.hashFinalStates();
    kernel.choices.finish();
    const all = this.travel?.present.interventions ?? planned;
    const late = all.slice(driver.made).map((intervention) => ({ intervention, why: 'the run ended before' }));
    const { history } = clients;
    const latencies = clients.seen.latencies(history);
    return {
      ending: kernel.recorder.violations.length > 0 ? 'violation' : ending!,
      endingMessage: message,
      digest: kernel.digest.toString(),
      events: kernel.events,
      virtualTime: kernel.now,
      violations: kernel.recorder.violations,
      invariantsNotChecked,
      history,
      get latencies() {
        return latencies();
      },
      operations: clients.seen.asked,
      quietSince: faults.quietSince,
      hasMajority: hasReachableMajority(kernel),
      marks: kernel.recorder.marks,
      statistics: kernel.statistics,
      notUnderstood: kernel.notUnderstood,
      strikes: faults.struckTimes,
      struckFaults: faults.struckFaults,
      idleFaults: faults.idle(),
      trace: kernel.trace,
      choices: kernel.choices.log,
      unusedOverrides: kernel.choices.unusedOverrides(),
      unusedInterventions: [...driver.unused, ...late],
    };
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

/** The interventions of a configuration, and its fork, which is one. */
function plannedBy({ fork, interventions = [] }: SimulationConfig): readonly Intervention[] {
  if (fork === undefined) return interventions;
  // Before the first event nothing has been drawn: there is no way yet from which another could part.
  const reseed = { do: 'reseed', seed: fork.seed, afterEvent: Math.max(1, fork.afterEvent) } as const;
  const later = interventions.findIndex(
    ({ afterEvent }) => afterEvent !== undefined && afterEvent >= reseed.afterEvent,
  );
  return later < 0 ? [...interventions, reseed] : interventions.toSpliced(later, 0, reseed);
}

/** A result that stays as it is when its run goes on elsewhere. */
function withoutTies(result: RunResult, { kernel }: System): RunResult {
  const names = [...kernel.nodes.ids, ...kernel.clientNames];
  const { trace, choices } = result;
  return {
    ...result,
    violations: [...result.violations],
    marks: new Map(result.marks),
    statistics: { ...result.statistics },
    notUnderstood: new Map(result.notUnderstood),
    strikes: [...result.strikes],
    struckFaults: [...result.struckFaults],
    operations: [...result.operations],
    trace: trace === null ? null : trace.copy((index) => names[index]!, kernel.types.copy()),
    choices: choices === null ? null : structuredCopy(choices),
  };
}

function structuredCopy({ streams, which, values }: ChoiceLog): ChoiceLog {
  return { streams: [...streams], which: [...which], values: [...values] };
}

function notLive(what: string): UsageError {
  return new UsageError('not-live', `this run is not live, so ${what}`, 'give its configuration `live: true`');
}
