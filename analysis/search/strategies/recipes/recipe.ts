import type { Fault, Micros } from '../../../../engine/index.js';
import type { Added } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import type { HabitTable } from '../habits.js';
import { mayVaryLoad } from '../horizon.js';
import { withinFaultsMax } from '../plan-of.js';
import type { PlanProposal } from '../proposal.js';
import type { SearchContext } from '../strategy.js';
import { profiledFrame, type FrameRule } from './frames.js';
import { drawLoad, type Load, type LoadHabits } from './loads.js';

/** The steps by which one run is planned, in their order. */
export interface Recipe {
  /** Choose the nodes, the time scales and the period of the faults. Default: those of the scenario. */
  readonly frame?: readonly FrameRule[];
  /** Places the faults. It returns null if it has nothing to try. */
  readonly schedule: (frame: ProfiledFrame) => Schedule | null;
  /** The behaviour of the clients during the faults. Default: that which the schedule asks for, or the scenario's. */
  readonly load?: HabitTable<LoadHabits>;
  readonly additions: readonly Addition[];
  /** Decides what follows the faults, and so which checks apply. */
  readonly ending: (draft: Draft) => PlanProposal;
}

export interface Schedule {
  readonly faults: readonly Fault[];
  /** The time by which the faults have ended. Default: the frame's `end`. */
  readonly end?: Micros;
  readonly load?: Load;
  readonly settings?: Added;
  readonly lastMove?: MoveStart | undefined;
}

/** The victim of a move, and the time or the event at which the move begins. */
export interface MoveStart extends Pick<Fault, 'at' | 'when'> {
  readonly target: string;
}

/** Adds faults or settings that do not depend on the schedule. */
export type Addition = (frame: ProfiledFrame, added: Added) => Added;

/** A plan without its ending. All its faults have ended at the frame's `end`. */
export interface Draft extends Pick<Schedule, 'lastMove'> {
  readonly added: Added;
  readonly frame: ProfiledFrame;
}

/**
 * Plans one run. Returns null if the recipe has nothing to try.
 *
 * @param key determines the plan
 */
export function follow(recipe: Recipe, context: SearchContext, key = context.seed): PlanProposal | null {
  const { scenario } = context;
  const drawn = (recipe.frame ?? []).reduce(
    (frame, rule) => ({ ...frame, ...rule(frame) }),
    profiledFrame(context, key),
  );
  const schedule = recipe.schedule(drawn);
  if (schedule === null) return null;
  const frame = { ...drawn, end: schedule.end ?? drawn.end };
  const load = mayVaryLoad(scenario) && (recipe.load === undefined ? schedule.load : drawLoad(frame, recipe.load));
  const scheduled: Added = {
    ...frame.environment,
    ...schedule.settings,
    faults: withinFaultsMax(scenario, schedule.faults),
    ...(load && { clients: { opening: { ...load, until: frame.end } } }),
  };
  const added = recipe.additions.reduce((soFar, add) => add(frame, soFar), scheduled);
  return recipe.ending({ added, frame, lastMove: schedule.lastMove });
}
