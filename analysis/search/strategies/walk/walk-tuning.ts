import type { Scenario } from '../../../../harness/index.js';
import type { PlanRandom } from '../../../../harness/swarm/plan-random.js';
import { isTunedForHandlers } from '../weight-for.js';

/** The distributions from which a walk draws its habits. Times are in timeouts. */
export interface WalkTuning {
  /** The fraction of the walks whose moves are aimed at replies to clients, and not at messages between nodes. */
  readonly aimsAtReplies: number;
  /** The possible fractions of a walk's moves that are aimed. */
  readonly aimed: readonly number[];
  /** The shortest time after which a client gives up, and the longest mean time between its requests. */
  readonly patienceMin: number;
  readonly thinkMax: number;
  /** True if a move may lose half of the messages to and from one node. */
  readonly hasLossyNodes: boolean;
  /** The fraction of the walks that have each trait. */
  readonly traits: Readonly<Partial<Record<Trait, number>>>;
}

/**
 * - `mostlyReads`: see `mostlyReads`.
 * - `withholds`: see `withheldLabel`.
 * - `unevenPeriods`: short and long periods are mixed.
 * - `staggers`: the moves of a period begin at different times.
 */
type Trait = 'mostlyReads' | 'withholds' | 'unevenPeriods' | 'staggers';

const GENERAL: WalkTuning = {
  aimsAtReplies: 0.75,
  aimed: [0, 0.5, 0.9, 0.9],
  patienceMin: 0.25,
  thinkMax: 0.8,
  hasLossyNodes: false,
  traits: {},
};

const FOR_HANDLERS: WalkTuning = {
  aimsAtReplies: 0.85,
  aimed: [0, 0.5, 0.9, 0.9, 0.9, 1, 1],
  patienceMin: 0.7,
  thinkMax: 0.5,
  hasLossyNodes: true,
  traits: { mostlyReads: 0.6, withholds: 0.45, unevenPeriods: 0.4, staggers: 0.4 },
};

export function walkTuningOf(scenario: Scenario): WalkTuning {
  return isTunedForHandlers(scenario) ? FOR_HANDLERS : GENERAL;
}

/** A trait that the tuning lacks takes no draw. */
export function drawsTrait(random: PlanRandom, { traits }: WalkTuning, trait: Trait): boolean {
  const probability = traits[trait];
  return probability !== undefined && random.chance(probability);
}
