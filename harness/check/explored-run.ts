import type { Client } from '../../engine/clients/open-operation.js';
import { isFault } from '../../engine/control/intervention.js';
import { ProtocolFault } from '../../base/errors.js';
import type {
  AnyProtocol,
  Exploration,
  Intervention,
  Invariant,
  LivenessGoal,
  Micros,
  Simulation,
  Violation,
} from '../../engine/index.js';
import { formatDuration } from '../../engine/time.js';
import type { Added } from './added.js';
import type { CheckCoverage } from './coverage.js';
import { enabledSteps, isFair, repairs, stateKey, takes, type EnabledStep } from './run-state.js';

/*
 * A repro from exploration is a finite run in which only interventions deliver messages and fire timers. Its end proves
 * nothing by itself: any run can be cut short before a reply arrives. A deadlock or an unmet goal therefore counts only
 * if the run shows that it is permanent, either because no step is enabled or because a fair cycle can repeat forever.
 */

/** The results of the checks that apply to a run with `explored`. */
export interface ExploredFindings {
  readonly violations: readonly Violation[];
  readonly coverage: readonly CheckCoverage[];
  /** Describes a step that is still enabled when the run ends. Null if there is none. */
  readonly cutShort: string | null;
}

/** The property that a run violates if a client waits forever without any fault. */
export const DEADLOCK = 'deadlock';

/** Returns the names of the liveness properties that `checkExplored` can report. */
export function exploredProperties({ exploration }: AnyProtocol): string[] {
  return [DEADLOCK, ...(exploration?.eventually ?? []).map(({ name }) => name)];
}

/** Disables the invariants that the protocol excludes from exploration, because they could end the run early. */
export function withoutUnchecked(protocol: AnyProtocol): AnyProtocol {
  const unchecked = protocol.exploration?.unchecked;
  if (unchecked === undefined) return protocol;
  const invariants = ((protocol.invariants ?? []) as readonly Invariant<object>[]).map((one) =>
    Object.hasOwn(unchecked, one.name) ? { ...one, disabled: () => unchecked[one.name]! } : one,
  );
  return { ...protocol, invariants };
}

/** Takes a new simulation through all of its steps, and looks for a deadlock and for goals that stay unmet forever. */
export function checkExplored(simulation: Simulation, explored: NonNullable<Added['explored']>): ExploredFindings {
  if (explored === 'safety') return { violations: [], coverage: [], cutShort: 'the run ends with its schedule' };
  const monitor = new Monitor(simulation, explored === 'unlimited-faults');
  while (simulation.step()) monitor.afterStep();
  return monitor.findings();
}

/** The state of a run after a step. */
interface Point {
  readonly event: number;
  readonly time: Micros;
  readonly key: string;
  /** The number of faults so far. */
  readonly faults: number;
  readonly enabled: readonly EnabledStep[];
  /** The fairness class of the step that led here, if an intervention took it. */
  readonly taken: string | undefined;
}

class Monitor {
  private readonly declared: Exploration<object>;
  /** For each goal, the points since it last held. */
  private readonly unmet = new Map<LivenessGoal<object>, Point[]>();
  private readonly found = new Map<string, Violation>();
  private enabled: readonly EnabledStep[] = [];
  private faults = 0;
  private interventions = 0;
  private losses = 0;

  constructor(
    private readonly simulation: Simulation,
    private readonly allowsFaultsInCycles: boolean,
  ) {
    this.declared = (simulation.system.config.protocol.exploration ?? {}) as Exploration<object>;
    for (const goal of this.declared.eventually ?? []) this.unmet.set(goal, []);
  }

  afterStep(): void {
    const { simulation, declared } = this;
    const made = simulation.effectiveInterventions.slice(this.interventions);
    this.interventions += made.length;
    this.countFaults(made);
    const taken = this.enabled.find((step) => made.some((one) => takes(one, step)))?.fairnessClass;
    const enabled = (this.enabled = enabledSteps(simulation, declared));
    if (enabled.length === 0 && this.whyNoDeadlockCheck() === null) this.report(DEADLOCK, this.waitingClient());
    let point: Point | undefined;
    for (const [goal, points] of this.unmet) {
      if (this.found.has(goal.name) || this.holds(goal)) {
        points.length = 0;
        continue;
      }
      point ??= {
        event: simulation.events,
        time: simulation.now,
        key: stateKey(simulation, declared),
        faults: this.faults,
        enabled,
        taken,
      };
      points.push(point);
      const how = enabled.length === 0 ? 'the system stops' : this.fairCycle(points);
      this.report(goal.name, how && `${how} without reaching the goal "${goal.name}"`);
    }
  }

  findings(): ExploredFindings {
    const { found, enabled, simulation } = this;
    const cutShort = enabled.length === 0 ? null : `the run ends while ${enabled[0]!.says}`;
    const open = new Map([
      [DEADLOCK, this.whyNoDeadlockCheck() ?? (this.waitingClient() && cutShort)],
      ...Array.from(this.unmet, ([{ name }, points]) => [name, points.length === 0 ? null : cutShort] as const),
    ]);
    if (simulation.history.length === 0) open.delete(DEADLOCK);
    return {
      violations: [...open.keys()].flatMap((check) => found.get(check) ?? []),
      coverage: Array.from(open, ([check, why]) => ({
        check,
        reason: found.has(check) ? null : why,
        isRequired: false,
      })),
      cutShort,
    };
  }

  private countFaults(made: readonly Intervention[]): void {
    const { kernel } = this.simulation.system;
    const unhandled = [...kernel.notUnderstood.values()].reduce((sum, count) => sum + count, 0);
    const losses = kernel.statistics.dropped - unhandled;
    // A message to a node that is down is dropped too, which is not a further fault.
    const hasLost = losses > this.losses && repairs(this.simulation).length === 0;
    this.losses = losses;
    if (hasLost || made.some(isFault)) this.faults++;
  }

  private whyNoDeadlockCheck(): string | null {
    const hasFaults = this.faults > 0 || this.simulation.system.faults.injectedFaults.length > 0;
    return this.declared.unchecked?.[DEADLOCK] ?? (hasFaults ? 'after a fault, a request may time out' : null);
  }

  private waitingClient(): string | null {
    const clients: readonly Client[] = this.simulation.system.clients['clients'];
    for (const { name, open } of clients)
      for (const { waiting, operation } of open.values())
        if (waiting) return `${name} waits forever for the reply to ${operation.request}`;
    return null;
  }

  private holds(goal: LivenessGoal<object>): boolean {
    const { nodes, world } = this.simulation.system;
    try {
      return nodes.code.call(`the goal "${goal.name}"`, () => goal.holds(world));
    } catch (error) {
      if (!(error instanceof ProtocolFault)) throw error;
      this.report(goal.name, error.message);
      return true;
    }
  }

  /**
   * Describes a weakly fair cycle that ends at the last point, if there is one. It begins at the earliest equal state,
   * because a longer cycle takes every step that a shorter one does.
   *
   * Unless faults are unlimited, a cycle may not contain one. Otherwise a correct protocol would fail by sending a
   * message, losing it, and sending it again.
   */
  private fairCycle(points: readonly Point[]): string | null {
    const last = points.at(-1)!;
    const start = points.findIndex(
      ({ key, faults }) => key === last.key && (faults === last.faults || this.allowsFaultsInCycles),
    );
    const [first, rest] = [points[start]!, points.slice(start + 1)];
    if (first.faults === last.faults && rest.every(({ taken }) => taken === undefined)) return null;
    const isStarved = ({ fairnessClass }: EnabledStep): boolean =>
      rest.every(
        ({ taken, enabled }) => taken !== fairnessClass && enabled.some((one) => one.fairnessClass === fairnessClass),
      );
    if (first.enabled.some((step) => isFair(step, this.declared) && isStarved(step))) return null;
    const events = `events ${first.event + 1} to ${last.event}`;
    return `a fair run repeats ${events} (after ${formatDuration(first.time)}) forever`;
  }

  private report(property: string, message: string | null): void {
    if (message !== null && !this.found.has(property))
      this.found.set(property, {
        kind: 'final-state',
        property,
        message,
        time: this.simulation.now,
        event: this.simulation.events,
      });
  }
}
