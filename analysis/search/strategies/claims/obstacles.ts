import { kindOf, type FaultKindName } from '../../../../engine/faults/fault.js';
import { fieldContextOf } from '../../../../engine/faults/ignored-fields.js';
import type { FaultFamily } from '../../../../engine/index.js';
import { isComposed } from '../../../../engine/layout/parts-of.js';
import {
  addsFaults,
  allowedFaults,
  descriptionOf,
  experimentsOf,
  FEW_NODES,
  nodesOf,
  wipeableNodesOf,
  type AssumptionName,
  type Claim,
  type EndingName,
  type Scenario,
} from '../../../../harness/search-entry.js';
import { victimsOf } from '../additions/permanent-outage.js';
import { copiesWithMinority, familiesOfParts } from '../dense/system-faults.js';
import { strategyNamed } from '../portfolio.js';
import { mayStopClients } from '../recipes/endings.js';
import { selfModel } from '../self-model/self-model.js';

type Obstacle = (scenario: Scenario) => string | undefined;

/** The claims that the experiments of `model: self` can try. */
const OF_SELF_MODEL = ['swarm.kinds.crash', 'swarm.kinds.link', `swarm.strategies.${selfModel.name}`];

const OF_ASSUMPTIONS: Readonly<Record<AssumptionName, Obstacle>> = {
  permanentOutages: whyNoOutage,
  lostWrites: (scenario) => whyNoLoss(scenario, 'disk'),
  tornWrites: (scenario) => whyNoLoss(scenario, 'torn'),
  reorderedWrites: (scenario) => whyNoLoss(scenario, 'reordered'),
  // A lack of durable state may be the very bug, so only the runs can show that these claims have nothing to act on.
  slowSyncs: () => undefined,
  failedSyncs: () => undefined,
  // The schema already requires programs.
  splitWrites: () => undefined,
  wipedDisks: (scenario) =>
    whyNotAllowed(scenario, 'crash') ??
    (wipeableNodesOf(scenario).length === 0 ? 'it selects no node that may get faults' : undefined),
  mixedVersions: () => undefined,
  rollbacks: ({ swarm }) =>
    swarm?.faultsMax === 1 ? 'an upgrade and its rollback are two faults, but swarm.faultsMax is 1' : undefined,
};

/** Returns the reason why the search cannot try a claim, if that is certain without a run. */
export function obstacleTo(claim: Claim, scenario: Scenario): string | undefined {
  if (experimentsOf(scenario) !== undefined)
    return OF_SELF_MODEL.includes(claim.setting) ? undefined : 'model: self injects only crash and link faults';
  if (claim.kind === 'strategy') return strategyNamed(claim.name).obstacle?.(scenario);
  if (!addsFaults(scenario)) return 'swarm.strategies is as-written, which adds no fault';
  if (scenario.swarm?.faultsMax === 0) return 'swarm.faultsMax is 0';
  switch (claim.kind) {
    case 'assumption':
      return OF_ASSUMPTIONS[claim.name](scenario);
    case 'disk':
      return whyNoDisk(scenario);
    case 'fault':
      return whyNotDrawn(scenario, claim.name);
    case 'ending':
      return whyNoEnding(scenario, claim.name);
  }
}

function whyNotAllowed(scenario: Scenario, family: FaultFamily): string | undefined {
  if (descriptionOf(scenario).faults.families.includes(family)) return undefined;
  if (allowedFaults(scenario).families.includes(family)) return `the fault model of a part excludes ${family} faults`;
  return `it needs ${family} in swarm.families`;
}

/** With the scenario's own `disk`, only `tolerates` adds anything, and no fault model is asked. */
function whyNoLoss(scenario: Scenario, effect: 'disk' | 'torn' | 'reordered'): string | undefined {
  const isAllowed = scenario.disk !== undefined || descriptionOf(scenario).faults[effect];
  return (
    whyNotAllowed(scenario, 'crash') ?? (isAllowed ? undefined : 'the fault model of a part does not tolerate that')
  );
}

function whyNoDisk(scenario: Scenario): string | undefined {
  if (scenario.disk !== undefined) return 'the scenario sets "disk", to which only swarm.tolerates adds faults';
  if (scenario.swarm?.tolerates?.lostWrites === false) return 'swarm.tolerates denies lost writes';
  return whyNoLoss(scenario, 'disk');
}

function whyNoOutage(scenario: Scenario): string | undefined {
  const { mode, whyNone, selected, gateways } = descriptionOf(scenario).outages;
  if (mode === 'none') return whyNotAllowed(scenario, 'crash') ?? whyNone ?? 'no node may stay down';
  if (isComposed(scenario.protocol) && selected === undefined && copiesWithMinority(scenario).length === 0)
    return 'no part has a minority to lose (name the nodes that may stay down)';
  const { among, countMax } = victimsOf(scenario);
  if (countMax === 0) return 'no node may stay down';
  const isOnlyGateway = among?.length === 1 && gateways?.length === 1 && among[0] === gateways[0];
  return isOnlyGateway ? `the clients use only ${among[0]} (set clients.target to random, or add clients)` : undefined;
}

function whyNotDrawn(scenario: Scenario, name: FaultKindName): string | undefined {
  const { family, needsConnections = false } = kindOf({ do: name });
  if (!familiesOfParts(scenario).includes(family)) return `the fault model of each part excludes ${family} faults`;
  if (needsConnections && !fieldContextOf(scenario).hasConnections) return 'it needs network.transport: connection';
  return undefined;
}

function whyNoEnding(scenario: Scenario, ending: EndingName): string | undefined {
  const { whyNoWalk, hasEndings } = descriptionOf(scenario);
  if (whyNoWalk !== null)
    return `it ends a long sequence of overlapping faults, which this scenario does not get: ${whyNoWalk}`;
  if (!hasEndings) return 'without clients or a final check, nothing shows a recovery';
  switch (ending) {
    case 'heal':
      return undefined;
    case 'idle':
      return mayStopClients(scenario) ? undefined : "the scenario's checks or its own faults need clients to the end";
    case 'crash':
      return whyNoOutage(scenario);
    case 'deaf':
    case 'partial-partition':
      return nodesOf(scenario).length < FEW_NODES ? 'it needs three nodes' : undefined;
  }
}
