import { isPermanentCrash, isWipe } from '../../../../engine/faults/fault.js';
import type { Fault, Micros } from '../../../../engine/index.js';
import {
  claimsFullService,
  descriptionOf,
  FEW_NODES,
  hasPositions,
  LASTING_PARTITIONS,
  nodesOf,
  type Added,
  type EndingName,
  type Scenario,
} from '../../../../harness/search-entry.js';
import { askingRunningNodes, leavingGateway, sparingVoters, type Victims } from '../additions/permanent-outage.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import { horizonOf } from '../horizon.js';
import { losingMinority } from './losing-minority.js';
import type { Draft } from './recipe.js';
import { drawVictims } from './victims.js';

/** A walk together with the state in which it leaves the system. */
interface EndedWalk {
  readonly added: Added;
  /** No fault begins or ends after this time. */
  readonly quiet: Micros;
}

interface Ending {
  /** Returns 0 if the ending does not apply. */
  weight(frame: ProfiledFrame, victims: Victims): number;
  apply(walk: Draft, victims: Victims): EndedWalk;
}

const ENDINGS: Readonly<Record<EndingName, Ending>> = {
  heal: { weight: () => 4, apply: ({ added, frame }) => ({ added, quiet: frame.end }) },
  idle: {
    weight({ scenario, end }) {
      if (!mayStopClients(scenario) || descriptionOf(scenario).timeline.end > end) return 0;
      return hasPositions(scenario.protocol) ? 1.5 : 0.5;
    },
    apply: ({ added, frame: { end } }) => ({
      added: { ...added, clients: { ...added.clients, stop: end } },
      quiet: end,
    }),
  },
  crash: {
    weight(frame, victims) {
      if (!hasSpareNode(frame) || victims.countMax === 0) return 0;
      return claimsFullService(frame.scenario) ? 5 : 3;
    },
    apply: withMinorityDown,
  },
  deaf: {
    weight: (frame) => (hasSpareNode(frame) ? 4 : 0),
    apply(walk) {
      const deafNode = walk.frame.random.pick(walk.frame.nodes);
      return withPartition(walk, { from: { not: deafNode }, to: deafNode });
    },
  },
  'partial-partition': {
    weight: (frame) => (hasSpareNode(frame) ? 4 : 0),
    apply: (walk) => withPartition(walk, { groups: walk.frame.random.sample(walk.frame.nodes, 2) }),
  },
};

/** Returns the endings that a scenario asks for, or else those that any consensus protocol should survive. */
function endingsOf({ swarm }: Scenario): readonly EndingName[] {
  return swarm?.endings ?? (Object.keys(ENDINGS) as EndingName[]).filter((name) => !LASTING_PARTITIONS.includes(name));
}

/** Draws an ending. A walk heals if none of the scenario's endings applies to it. */
export function withEnding(walk: Draft): EndedWalk & { readonly ending: EndingName } {
  const { frame } = walk;
  const victims = leavingGateway(frame, drawVictims(frame));
  // A wiped node may already have used up the minority that the system can do without.
  const isWiped = walk.added.faults?.some(isWipe) === true;
  const possible = endingsOf(frame.scenario).filter((name) => !isWiped || name === 'heal' || name === 'idle');
  const weights = possible.map((name): [number, EndingName] => [ENDINGS[name].weight(frame, victims), name]);
  const ending = weights.some(([weight]) => weight > 0) ? frame.random.weighted(weights) : 'heal';
  return { ...ENDINGS[ending].apply(walk, victims), ending };
}

/** A check such as "eventually a write succeeds" was written for clients that keep asking. */
export function mayStopClients(scenario: Scenario): boolean {
  const { keepsLength, checksFinalState } = descriptionOf(scenario);
  return !keepsLength && !checksFinalState && scenario.availability === undefined;
}

/** A protocol may have a fixed quorum size, which a cluster that the fuzzer has shrunk reaches only with all its nodes. */
function hasSpareNode({ scenario, nodes }: ProfiledFrame): boolean {
  return nodes.length >= Math.max(FEW_NODES, scenario.swarm?.nodesMin ?? nodesOf(scenario).length);
}

function withPartition(walk: Draft, shape: Extract<Fault, { do: 'partition' }>['shape']): EndedWalk {
  const at = walk.frame.end + 1;
  return withLastingFaults(walk, [...(walk.added.faults ?? []), { do: 'partition', shape, at }], at);
}

function withMinorityDown(walk: Draft, victims: Victims): EndedWalk {
  const faults = losingMinority(walk, victims).map((fault) =>
    sparingVoters(walk.frame.scenario, beforeClientsStop(walk.frame, fault)),
  );
  const triggersEnd = faults.filter(isPermanentCrash).map(({ when }) => when?.until ?? 0);
  return withLastingFaults(walk, faults, Math.max(walk.frame.end + 1, ...triggersEnd));
}

/** A longer run does not help if the clients stop at a fixed time, so the outage must leave them time to be served. */
function beforeClientsStop({ scenario }: ProfiledFrame, fault: Fault): Fault {
  const { when } = fault;
  if (when?.until === undefined || scenario.clients?.stop === undefined) return fault;
  if (!isPermanentCrash(fault)) return fault;
  return { ...fault, when: { ...when, until: Math.max(when.from ?? 0, Math.min(when.until, horizonOf(scenario))) } };
}

function withLastingFaults({ added, frame }: Draft, faults: readonly Fault[], quiet: Micros): EndedWalk {
  const drawn = added.clients?.opening;
  // A request that the walk has left out must not disturb its last fault.
  const opening = drawn?.weights === undefined ? drawn : { ...drawn, until: quiet };
  const clients = askingRunningNodes(frame, opening);
  return { added: { ...added, faults, clients: { ...added.clients, ...clients } }, quiet };
}
