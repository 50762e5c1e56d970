import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import type { Scenario } from '../../harness/index.js';
import { FEW_NODES } from '../../harness/swarm/plan-frame.js';
import { plannerRulesOf } from '../../harness/swarm/planner-version.js';
import { tiersOf } from './probes/tiers.js';

/**
 * A strategy's weights for each kind of system: its number of seeds in each round of the portfolio. For handlers, for
 * example, a round has 6 seeds of `dense` and 1 of `sweep`. `npm run bench -- strategies` compares the strategies.
 */
interface Weights {
  readonly handlers: number;
  /** For an application and its services, whose bugs are mostly in the handling of errors and timeouts. */
  readonly programs: number;
  /**
   * From planner 5 on, for programs whose nodes are all alike, as those of a replicated server are. Their runs are slow,
   * so they get few of the long ones.
   */
  readonly peers: number;
  /** For programs that exchange messages through the hooks. Default: as for handlers. */
  readonly libraries?: number;
}

/** True for programs whose messages are the engine's own. */
export function runsLibrary({ protocol }: Scenario): boolean {
  const { canHoldMessages = false, hasUserHandlers } = nodeKindOf(protocol);
  return canHoldMessages && !hasUserHandlers;
}

/** Selects the weight that applies to a scenario. */
export function weightFor(scenario: Scenario, { handlers, programs, peers, libraries = handlers }: Weights): number {
  if (runsLibrary(scenario)) return libraries;
  if (nodeKindOf(scenario.protocol).hasProcesses !== true) return handlers;
  const tiers = tiersOf(scenario);
  const arePeers = tiers.length === 1 && tiers[0]!.nodes.length >= FEW_NODES;
  return arePeers && plannerRulesOf(scenario).peerWeights ? peers : programs;
}
