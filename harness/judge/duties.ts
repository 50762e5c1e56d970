import { getOrInsert } from '../../base/maps.js';
import { preparationEnd } from '../../engine/clients/client-phase.js';
import type { Fault } from '../../engine/index.js';
import { checksLeader, leaderOf } from '../description/leader.js';
import { minorityOf } from '../description/outage-policy.js';
import { descriptionOf } from '../description/system-description.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import { nodesOf } from '../schema/nodes-of.js';
import type { Scenario } from '../schema/scenario.js';
import { faultPeriodOf } from '../swarm/plan-frame.js';
import { NO_ADDITIONS, type SwarmPlan } from '../swarm/swarm-plan.js';
import { slowestRoundTrip } from '../swarm/time-scales.js';
import { lacksService, type Probe } from './profile.js';

/** The types of the messages that each node has sent to other nodes. */
type SentTypes = Map<string, Set<string>>;

/** The different things that the nodes of one protocol of handlers do. */
export interface Duties {
  /** The nodes of each duty, such as the proposers and the acceptors. A leader is in none, as its duty can pass on. */
  readonly groups: readonly (readonly string[])[];
  /** The nodes that have a duty of their own, and without which service ends. */
  readonly masters: readonly string[];
  /** The nodes with a duty of their own that may be leaders or have a spare, although no node replaces them. */
  readonly unclear: readonly string[];
  /** The running nodes that do nothing in any profiling run. Each may be meant to replace a node that is lost. */
  readonly spares: readonly string[];
  /** True if any node could do what any other does. */
  readonly areAlike: boolean;
}

interface Profiling {
  readonly scenario: Scenario;
  readonly probe: Probe;
  /** The messages of a run without added faults. */
  readonly usual: SentTypes;
}

/**
 * Nodes have the same duty if they send a common type of message in a profiling run, or none at all. For a node with a
 * duty of its own, a further run without it tells a leader from a master. Any sign of a takeover counts, even a failed
 * one, so that a broken failover makes no master. So does a spare that stays idle, because a bug may keep it unused.
 */
export function findDuties(scenario: Scenario, probe: Probe): Duties {
  const healthy = probe(NO_ADDITIONS);
  const usual = sentTypesIn(healthy);
  const groups = groupsOf(usual);
  const shared = groups.filter(({ length }) => length > 1);
  const lone = groups.flatMap((group) => (group.length === 1 ? absenceOf(group[0]!, { scenario, probe, usual }) : []));
  const spares = idleNodesIn(healthy, usual).filter((node) => lone.every(({ senders }) => !senders.includes(node)));
  const mayBeReplaced = ({ node, mayBeLeader }: Absence): boolean =>
    mayBeLeader || (spares.length > 0 && !spares.includes(node));
  const irreplaceable = lone.filter((absence) => !mayBeReplaced(absence));
  return {
    groups: [...shared, ...irreplaceable.map(({ node }) => [node])],
    masters: irreplaceable.filter(({ isNeeded }) => isNeeded).map(({ node }) => node),
    unclear: lone.filter((absence) => mayBeReplaced(absence) && !absence.isLeader).map(({ node }) => node),
    spares,
    areAlike: shared.length <= 1 && lone.every(({ isReplaced }) => isReplaced),
  };
}

/** Returns the running nodes that neither send to another node nor serve a client. */
function idleNodesIn({ scenario: { standby = [] }, result }: ScenarioRun, sent: SentTypes): string[] {
  const servers = new Set(Array.from(result.trace!.events(['ok']), ({ peer }) => peer));
  const silent = [...sent.keys()].filter((node) => sent.get(node)!.size === 0);
  return silent.filter((node) => !servers.has(node) && !standby.includes(node));
}

/** A duty, and the number of its nodes that are a minority. */
export interface DutyMinority {
  readonly duty: readonly string[];
  readonly minority: number;
}

/**
 * Returns the minority of each duty. A selected leader counts towards its followers, so a leader and four followers may
 * lose two nodes. If several duties are shared, it is not known which of them the followers have.
 */
export function minoritiesOf({ groups }: Duties, selected: readonly string[]): DutyMinority[] {
  const leaders = selected.filter((node) => !groups.some((group) => group.includes(node)));
  const shared = groups.filter(({ length }) => length > 1);
  return groups.map((group) => {
    const duty = shared.length === 1 && shared[0] === group ? [...group, ...leaders] : group;
    return { duty, minority: minorityOf(duty) };
  });
}

/** The effects of losing a node that has a duty of its own. */
interface Absence {
  readonly node: string;
  /** True if another node then sends its messages. */
  readonly isReplaced: boolean;
  /** True if it is replaced, or the protocol names it as the leader. */
  readonly isLeader: boolean;
  readonly mayBeLeader: boolean;
  readonly isNeeded: boolean;
  /** The nodes that send messages in that run. */
  readonly senders: readonly string[];
}

function absenceOf(node: string, { scenario, probe, usual }: Profiling): Absence {
  const run = probe(planWithout(scenario, node, 'down'));
  const typesOfOthers = (sent: SentTypes): string[] =>
    [...sent].flatMap(([other, types]) => (other === node ? [] : [...types]));
  const sentWithout = sentTypesIn(run);
  const senders = [...sentWithout.keys()].filter((other) => sentWithout.get(other)!.size > 0);
  const sent = typesOfOthers(sentWithout);
  const isReplaced = sent.some((type) => usual.get(node)!.has(type));
  const unusual = sent.filter((type) => !typesOfOthers(usual).includes(type));
  const isReaction = (): boolean => {
    const afterRestart = typesOfOthers(sentTypesIn(probe(planWithout(scenario, node, 'running'))));
    return unusual.some((type) => !afterRestart.includes(type));
  };
  const leaders = run.result.struckFaults.flatMap((fault) => (isLookAtLeader(fault) ? [fault.target].flat() : []));
  // If a leader is declared and it is another node, a reaction is no takeover.
  const mayLead =
    leaders.length > 0 ? leaders.includes(node) : hasUnnamedLeader(scenario) || (unusual.length > 0 && isReaction());
  const isLeader = isReplaced || leaders.includes(node);
  return {
    node,
    isReplaced,
    isLeader,
    mayBeLeader: isReplaced || mayLead,
    isNeeded: lacksService(scenario, run),
    senders,
  };
}

/** Without clients, or with a check that nodes agree on a leader, an election is the likely purpose of the system. */
function hasUnnamedLeader(scenario: Scenario): boolean {
  return !descriptionOf(scenario).hasWorkload || checksLeader(scenario);
}

function isLookAtLeader(fault: Fault): fault is Extract<Fault, { do: 'clock' }> {
  return fault.do === 'clock' && fault.jump === 0;
}

/**
 * The others may ask their master only when they start, so they all restart once it is gone. Before that, a jump of 0
 * shows which node leads, because a run lists the nodes that its faults have hit.
 */
function planWithout(scenario: Scenario, node: string, state: 'down' | 'running'): SwarmPlan {
  const begin = preparationEnd(scenario.clients);
  const at = begin + Math.floor((faultPeriodOf(scenario).last - begin) / 4);
  const roundTrip = Math.ceil(slowestRoundTrip(scenario));
  const leader = leaderOf(scenario);
  const faults: Fault[] = [
    ...(leader === null ? [] : [{ do: 'clock', target: leader, jump: 0, at } as const]),
    ...(state === 'down' ? [{ do: 'crash', target: node, at } as const] : []),
    { do: 'crash', target: { not: node }, at: at + roundTrip, for: roundTrip },
  ];
  return { ...NO_ADDITIONS, added: { faults } };
}

function sentTypesIn({ scenario, result }: ScenarioRun): SentTypes {
  const sent: SentTypes = new Map(nodesOf(scenario).map((node) => [node, new Set()]));
  for (const { node, peer, name } of result.trace!.events(['send']))
    if (node !== peer && sent.has(peer as string)) sent.get(node as string)?.add(name!);
  return sent;
}

/** Joins the nodes that have a type in common, also through other nodes. */
function groupsOf(sent: SentTypes): string[][] {
  const senders = new Map<string | undefined, string[]>();
  for (const [node, types] of sent)
    for (const type of types.size === 0 ? [undefined] : types) getOrInsert(senders, type, () => []).push(node);
  let groups = [...sent.keys()].map((node) => [node]);
  for (const nodes of senders.values()) {
    const isJoined = (group: readonly string[]): boolean => group.some((node) => nodes.includes(node));
    groups = [groups.filter(isJoined).flat(), ...groups.filter((group) => !isJoined(group))];
  }
  return groups.map((group) => [...sent.keys()].filter((node) => group.includes(node)));
}
