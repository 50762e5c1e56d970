import type { Repro } from '../../analysis/diagnosis/index.js';
import { WITH_STATES } from '../../analysis/diagnosis/explain/narrator.js';
import { optionsOf } from '../../analysis/diagnosis/repro/run-repro.js';
import type { PageAction } from '../../analysis/report/model/page-action.js';
import type { Intervention, PendingLook, RunPosition } from '../../engine/index.js';
import { startsTwins } from '../../engine/layout/twin-names.js';
import { historyCheckOf } from '../../harness/history/history-checks.js';
import { openRun, type LiveRun, type RunOptions } from '../../harness/index.js';
import { withCurrentLabel } from '../../harness/stored/runtime-version.js';
import { isIntroductionName } from '../../scenarios/introductions.js';
import { continuedRepro } from '../interactive/changed-repro.js';
import { applyActions, endScript, isPossible } from '../../analysis/report/model/engine-actions.js';
import type { KnownScenarios, LoadedRun } from './known-scenarios.js';
import { keepQueuedRequests } from './queued-requests.js';
import { roomForAction, type BranchPosition } from '../../analysis/report/model/room-for-action.js';

type Simulation = LiveRun['simulation'];

/** The point at which a branch leaves its parent. */
export interface ForkPoint {
  /** The number of events shared with the parent branch. */
  readonly sameEvents: number;
  /** The number of events just after the intervention, before the run continues. */
  readonly changedEvents: number;
  /** The time of the intervention, in microseconds. */
  readonly time: number;
}

export interface EditedBranch extends Pick<LoadedRun, 'known' | 'repro'> {
  readonly fork: ForkPoint;
  /** True if the actions have ended the script of an introduction. */
  readonly isTakenOver: boolean;
}

/** An action near the end of a branch visits that branch, its continuation past a violation, and a longer run. */
const PAUSED_MAX = 3;

/**
 * Turns the user's actions into the repro of a new branch. It pauses a simulation at their position to do so, but never
 * finishes or judges one. A branch is identified by the JSON text of its repro.
 */
export class BranchEditor {
  /** The simulations of the branches that were visited last. */
  private readonly paused = new Map<string, Simulation>();

  constructor(private readonly scenarios: KnownScenarios) {}

  /** Call this if a name now means another scenario. */
  forget(): void {
    this.paused.clear();
  }

  pending(text: string, place: RunPosition): readonly PendingLook[] {
    return this.visit({ text, place }).pendingEvents();
  }

  /** Returns, for each action, whether it would work at a position. */
  possible(wanted: BranchPosition, actions: readonly PageAction[], takesOver: boolean): boolean[] {
    const simulation = this.visit(this.positionForAction(wanted, takesOver));
    return actions.map((action) => isPossible(simulation, action));
  }

  /**
   * Applies the actions in order.
   *
   * @param takesOver true if the actions end the script of an introduction
   * @throws UsageError if an action is not possible at that position
   */
  edit(wanted: BranchPosition, actions: readonly PageAction[], takesOver: boolean): EditedBranch {
    const position = this.positionForAction(wanted, takesOver);
    const loaded = this.scenarios.read(position.text);
    const simulation = this.takeSimulation(position, loaded, actions);
    const sameEvents = simulation.events;
    applyActions(simulation, actions);
    const isTakenOver = takesOver && isIntroductionName(loaded.repro.scenario);
    if (isTakenOver) endScript(simulation);
    const fork = { sameEvents, changedEvents: simulation.events, time: simulation.now };
    return { known: loaded.known, repro: branchRepro(loaded, simulation.interventions), fork, isTakenOver };
  }

  private visit({ text, place }: BranchPosition): Simulation {
    const simulation = this.paused.get(text) ?? pausedRun(this.scenarios.read(text));
    this.paused.delete(text);
    this.paused.set(text, simulation);
    if (this.paused.size > PAUSED_MAX) this.paused.delete(this.paused.keys().next().value!);
    simulation.goTo(place);
    return simulation;
  }

  /**
   * Returns a simulation that the caller may change. It has rows for twins if and only if the new branch starts one, as
   * the run of the branch's repro will.
   */
  private takeSimulation(position: BranchPosition, loaded: LoadedRun, actions: readonly PageAction[]): Simulation {
    const { text, place } = position;
    const simulation = this.visit(position);
    this.paused.delete(text);
    if ('event' in place) keepQueuedRequests(simulation, place);
    const { system, madeInterventions: interventions } = simulation;
    const twins = startsTwins(system.config.faults, interventions, actions);
    if (twins === system.nodes.count > system.nodes.originals) return simulation;
    const other = pausedRun(loaded, { interventions, twins });
    other.goTo(place);
    if ('event' in place) keepQueuedRequests(other, place);
    return other;
  }

  private positionForAction(wanted: BranchPosition, takesOver: boolean): BranchPosition {
    const isLecture = takesOver && isIntroductionName((JSON.parse(wanted.text) as Repro).scenario);
    const { ending, now } = this.visit(wanted);
    const isPastViolation = isLecture && ending === 'violation';
    const start = isPastViolation ? { text: continuedRepro(wanted.text), place: { time: now } } : wanted;
    return roomForAction(start, (position) => this.visit(position));
  }
}

function pausedRun({ scenario, repro }: LoadedRun, options: Partial<RunOptions> = {}): Simulation {
  return openRun(scenario, { ...optionsOf(repro), ...WITH_STATES, ...options }).simulation;
}

/** A branch goes on past a violation in its history, because the user may have acted after it. No milder plan replaces it. */
function branchRepro({ scenario, repro }: LoadedRun, interventions: readonly Intervention[]): Repro {
  const { digest: _, online: __, fuzzed: ___, ...parent } = repro;
  const stopsByDefault = historyCheckOf(scenario)?.isOnline === true;
  return withCurrentLabel({ ...parent, interventions, ...(stopsByDefault && { online: false }) });
}
