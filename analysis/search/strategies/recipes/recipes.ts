import type { HabitTable } from '../habits.js';
import { barrier } from '../schedules/barrier.js';
import { interruptions } from '../schedules/interrupt.js';
import { lateLabel } from '../schedules/late-label.js';
import { lateRareMessage } from '../schedules/late-rare-message.js';
import { leftBehind } from '../schedules/left-behind.js';
import { withMembershipMoves } from '../schedules/membership-moves.js';
import { lossyNetwork, unreliableNetwork } from '../schedules/network-rules.js';
import { outlast } from '../schedules/outlast.js';
import { periods, type Gait } from '../schedules/periods.js';
import { pressure } from '../schedules/pressure.js';
import { repeat } from '../schedules/repeat.js';
import { sweep } from '../schedules/sweep.js';
import { flawedLinks } from '../schedules/throughout.js';
import { askedFor, conditions, settingsOnly, storageEpisodes, withoutLateSyncs } from './additions.js';
import {
  byAnyTimer,
  byLongestTimer,
  byReactions,
  byRequests,
  fewerNodes,
  lasting,
  oneCluster,
  slowNetwork,
} from './frames.js';
import { LOADS } from './loads.js';
import { forSafety, withItsEnding, withRecovery } from './proposals.js';
import type { Recipe } from './recipe.js';

const STORMY: HabitTable<Gait> = {
  kinds: [2, 3, 5],
  movesPerPeriod: [1, 2, 2, 3],
  isolation: [0, 0.5, 0.9, 0.9],
  period: [
    [0.9, 1.7],
    [1.8, 3.4],
    [0.2, 3],
  ],
  overlap: [0, 0.3],
  staggers: [false, true],
  aimed: [0, 0.9, 1, 1, 1],
  aim: ['reply', 'reply', 'reply', 'reply', 'any message'],
  withholding: [0, 0, 0.8],
  reboots: [0, 0.1, 0.3],
  respites: [0.5, 1],
  respiteMax: [0.3, 0.3, 1],
};

const CALM: HabitTable<Gait> = {
  kinds: [1],
  movesPerPeriod: [1],
  isolation: [0],
  period: [
    [0.35, 0.7],
    [0.9, 1.7],
    [1.8, 3.4],
    [1.8, 3.4],
  ],
  overlap: [0],
  staggers: [false],
  aimed: [0, 1, 1, 1],
  aim: ['reply', 'reply', 'reply', 'any message'],
  withholding: [0],
  reboots: [0],
  respites: [0, 1, 1],
  respiteMax: [0.5, 2],
};

/** Without a respite between two periods, no leader ever reaches all nodes. */
const CHAOTIC: HabitTable<Gait> = {
  kinds: [1, 2],
  movesPerPeriod: [1],
  isolation: [0],
  period: [
    [0.6, 1],
    [1, 1],
  ],
  overlap: [0],
  staggers: [false],
  aimed: [1, 1, 1, 0],
  aim: ['steady message', 'steady message', 'steady message', 'any message'],
  withholding: [0],
  reboots: [0],
  respites: [0, 1],
  respiteMax: [0.4],
};

/** Overlapping faults interrupt one recovery after another. */
const WALK: Recipe = {
  frame: [fewerNodes, byReactions, slowNetwork, lasting(8, 14)],
  schedule: (frame) => withMembershipMoves(frame, periods(frame, 'walk', STORMY, unreliableNetwork)),
  load: LOADS.roaming,
  additions: [askedFor, storageEpisodes, conditions],
  ending: withItsEnding,
};

/** Every way in which a run is planned from the profiling runs. Only `storage` has its recipe in its own folder. */
export const RECIPES = {
  walk: WALK,
  /** Most bugs of safety need several rounds of faults. */
  longWalk: {
    ...WALK,
    frame: [fewerNodes, byReactions, slowNetwork, lasting(13, 24)],
    additions: [askedFor, storageEpisodes, withoutLateSyncs, conditions],
  },
  /** One kind of move, on a healthy network. */
  calm: {
    frame: [fewerNodes, byReactions, lasting(10, 22)],
    schedule: (frame) => periods(frame, 'calm', CALM),
    load: LOADS.varied,
    additions: [askedFor, settingsOnly],
    ending: withItsEnding,
  },
  /** Many requests overlap, and all nodes stay reachable. */
  race: {
    frame: [fewerNodes, byReactions, lasting(6, 12)],
    schedule: flawedLinks,
    load: LOADS.racing,
    additions: [],
    ending: forSafety,
  },
  /** Requests that relate objects first build a deep structure, and then race in it. A fault would only slow that down. */
  relatingRace: {
    frame: [fewerNodes, byRequests, lasting(10, 14)],
    schedule: () => ({ faults: [] }),
    load: LOADS.relating,
    additions: [],
    ending: forSafety,
  },
  /** Some damage is gone before an ordinary client looks, such as a lease that is wrong for 50 ms. */
  lateRareMessage: {
    frame: [fewerNodes, byReactions, lasting(6, 12)],
    schedule: lateRareMessage,
    load: LOADS.watchful,
    additions: [],
    ending: forSafety,
  },
  /** Many changes of leader, and restarts that overlap. It needs no roles, so it also suits programs. */
  chaos: {
    frame: [oneCluster, byLongestTimer, lasting(8, 16)],
    schedule: (frame) => periods(frame, 'chaos', CHAOTIC, lossyNetwork),
    load: LOADS.impatient,
    additions: [conditions],
    ending: withRecovery,
  },
  pressure: {
    frame: [fewerNodes, byAnyTimer],
    schedule: pressure,
    load: LOADS.crowded,
    additions: [conditions],
    ending: withRecovery,
  },
  leftBehind: aimed(leftBehind),
  lateLabel: aimed(lateLabel),
  sweep: aimed(sweep),
  repeat: aimed(repeat),
  outlast: aimed(outlast),
  barrier: aimed(barrier),
  interrupt: aimed(interruptions),
} satisfies Record<string, Recipe>;

/** Returns the recipe of a schedule that takes its nodes, its times and its load from one case of the profiling runs. */
function aimed(schedule: Recipe['schedule']): Recipe {
  return { schedule, additions: [conditions], ending: withRecovery };
}
