import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { descriptionOf, FEW_NODES, type Scenario } from '../../../harness/search-entry.js';
import { tiersOf } from './probes/tiers.js';
import { SEEDS, type SystemKind } from './weights.js';

/** Returns a strategy's number of seeds in each round, for a scenario to which it applies. */
export function seedsOf(strategy: keyof typeof SEEDS, scenario: Scenario): number {
  return SEEDS[strategy][systemKindOf(scenario)];
}

/** True for programs whose messages are the engine's own. */
export function runsLibrary({ protocol }: Scenario): boolean {
  const { canHoldMessages = false, hasUserHandlers } = nodeKindOf(protocol);
  return canHoldMessages && !hasUserHandlers;
}

function systemKindOf(scenario: Scenario): SystemKind {
  if (descriptionOf(scenario).suitsWalks) return runsLibrary(scenario) ? 'library' : 'cluster';
  if (runsLibrary(scenario) || nodeKindOf(scenario.protocol).hasProcesses !== true) return 'handlers';
  const tiers = tiersOf(scenario);
  return tiers.length === 1 && tiers[0]!.nodes.length >= FEW_NODES ? 'peers' : 'programs';
}
