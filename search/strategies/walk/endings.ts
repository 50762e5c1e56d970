import { targeted } from '../../../engine/faults/target-key.js';
import type { Fault, Micros } from '../../../engine/index.js';
import type { Added, Scenario } from '../../../harness/index.js';
import { claimsFullService, hasPositions } from '../../../harness/liveness/lasting-faults.js';
import { nodesOf } from '../../../harness/schema/scenario.js';
import { LASTING_PARTITIONS, type EndingName } from '../../../harness/schema/swarm-schema.js';
import { askingRunningNodes, checksFinalState, mayLoseNodes, minorityOf } from '../../../harness/swarm/dense-plan.js';
import { FEW_NODES, hasOwnTimeline } from '../../../harness/swarm/plan-frame.js';
import type { WalkFrame } from './walk-frame.js';
import type { WalkPlan } from './walk-plan.js';

/** A walk together with the state in which it leaves the system. */
export interface EndedWalk {
  readonly added: Added;
  /** No fault begins or ends after this time. */
  readonly quiet: Micros;
  /** The node that still accepts requests, although it can serve none. */
  readonly deafNode?: string;
}

interface Ending {
  /** Returns 0 if the ending does not apply. */
  weight(frame: WalkFrame): number;
  apply(walk: WalkPlan): EndedWalk;
}

const ENDINGS: Readonly<Record<EndingName, Ending>> = {
  heal: { weight: () => 4, apply: healed },
  idle: {
    weight: ({ scenario }) => (!mayStopClients(scenario) ? 0 : hasPositions(scenario.protocol) ? 1.5 : 0.5),
    apply: ({ added, frame: { end } }) => ({
      added: { ...added, clients: { ...added.clients, stop: end } },
      quiet: end,
    }),
  },
  crash: {
    weight(frame) {
      if (!hasSpareNode(frame) || !mayLoseNodes(frame.scenario, frame.allowed)) return 0;
      return claimsFullService(frame.scenario) ? 5 : 3;
    },
    apply: withMinorityDown,
  },
  deaf: {
    weight: (frame) => (hasSpareNode(frame) ? 4 : 0),
    apply(walk) {
      const deafNode = walk.frame.random.pick(walk.frame.nodes);
      return { ...withPartition(walk, { from: { not: deafNode }, to: deafNode }), deafNode };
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
export function withEnding(walk: WalkPlan): EndedWalk & { readonly ending: EndingName } {
  const { frame } = walk;
  const weights = endingsOf(frame.scenario).map((name): [number, EndingName] => [ENDINGS[name].weight(frame), name]);
  const ending = weights.some(([weight]) => weight > 0) ? frame.random.weighted(weights) : 'heal';
  return { ...ENDINGS[ending].apply(walk), ending };
}

export function healed({ added, frame }: WalkPlan): EndedWalk {
  return { added, quiet: frame.end };
}

/** A check such as "eventually a write succeeds" was written for clients that keep asking. */
function mayStopClients(scenario: Scenario): boolean {
  return !hasOwnTimeline(scenario) && !checksFinalState(scenario) && scenario.availability === undefined;
}

/** A protocol may have a fixed quorum size, which a cluster that the fuzzer has shrunk reaches only with all its nodes. */
function hasSpareNode({ scenario, nodes }: WalkFrame): boolean {
  return nodes.length >= Math.max(FEW_NODES, scenario.swarm?.nodesMin ?? nodesOf(scenario).length);
}

function withPartition(walk: WalkPlan, shape: Extract<Fault, { do: 'partition' }>['shape']): EndedWalk {
  const at = walk.frame.end + 1;
  return withLastingFaults(walk, [...(walk.added.faults ?? []), { do: 'partition', shape, at }], at);
}

/** In a larger cluster, further nodes usually crash too, so that every survivor is needed. */
function withMinorityDown(walk: WalkPlan): EndedWalk {
  const { random, nodes, end } = walk.frame;
  const faults = random.weighted([
    [walk.lastMove === undefined ? 0 : 4, losingLastVictim],
    [3, losingLeader],
    [3, ({ added }: WalkPlan) => [...(added.faults ?? []), randomOutage(1, end + 1)]],
  ])(walk);
  const quiet = Math.max(end + 1, faults.at(-1)!.when?.until ?? 0);
  const others = random.chance(0.75) ? minorityOf(nodes) - 1 : 0;
  return withLastingFaults(walk, others === 0 ? faults : [...faults, randomOutage(others, end + 1)], quiet);
}

function randomOutage(count: number, at: Micros): Fault {
  return targeted({ do: 'crash', target: { random: count }, at });
}

/** The victim dies in the middle of whatever the move interrupts. The end of a crash at that time would revive it. */
function losingLastVictim({ added: { faults = [] }, lastMove }: WalkPlan): Fault[] {
  const outage = targeted({ do: 'crash', ...lastMove! });
  const from = outage.at ?? outage.when!.from!;
  const mayOverlap = ({ at, when, after = 0, for: lasts = 0 }: Fault): boolean =>
    (at ?? when?.from ?? 0) <= (outage.when?.until ?? from) && (at ?? when?.until ?? 0) + after + lasts >= from;
  return [...faults.filter((fault) => fault.do !== 'crash' || !mayOverlap(fault)), outage];
}

/** The first node that serves a client is a leader. Without it, a node that the walk has left behind is needed. */
function losingLeader({ added: { faults = [] }, frame: { end, timeout } }: WalkPlan): Fault[] {
  const when = { sent: 'reply:ok', from: end + 1, until: end + 2 * timeout };
  return [...faults, targeted({ do: 'crash', target: 'subject', when })];
}

function withLastingFaults({ added, frame }: WalkPlan, faults: readonly Fault[], quiet: Micros): EndedWalk {
  const clients = askingRunningNodes(frame.scenario.clients!, frame, added.clients?.opening);
  return { added: { ...added, faults, clients: { ...added.clients, ...clients } }, quiet };
}
