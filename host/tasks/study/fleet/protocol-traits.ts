import { whyNotReplaceable } from '../../../../engine/faults/operator.js';
import type { HostServices } from '../../../../engine/index.js';
import { LEADING_ROLES, serviceQuorums } from '../../../../engine/membership/service-quorums.js';
import type { Scenario } from '../../../../harness/schema/scenario.js';
import { ReplicaSets } from '../../../../harness/timeline/replica-sets.js';
import { ignoresSessions } from './ignores-sessions.js';
import type { QuorumRule } from './survivors/quorum-table.js';

/** The facts about a protocol that planning a study needs. A worker finds them, because only workers load users' code. */
export interface ProtocolTraits {
  /** The declared numbers, or else majorities. If there is no count, they only guide the choice of placements. */
  readonly quorums: readonly QuorumRule[];
  /** The reason why the time without a quorum cannot be counted, or null if it can. */
  readonly whyNotCounted: string | null;
  /** True if some key is on only a part of its group. */
  readonly placesKeys: boolean;
  readonly whyNotReplaceable: string | null;
  /** True if the protocol has the option `voters`, which tells a spare that it is not a member yet. */
  readonly hasVoters: boolean;
  /** True if the protocol has the option `refillsWipedFollowers`. */
  readonly canRefill: boolean;
  readonly hasLeader: boolean;
  /** True if the replies are checked, and the protocol cannot recognize the clients' retries. */
  readonly lacksSessions: boolean;
}

/** @param replacesMembers true if the study replaces members that are down */
export function traitsOf(scenario: Scenario, replacesMembers: boolean, host: HostServices): ProtocolTraits {
  const { protocol } = scenario;
  const { faultModel } = protocol;
  const options: Record<string, unknown> = { ...(protocol.options as object), ...scenario.options };
  const replicaSets = new ReplicaSets(scenario);
  const { wholeGroups } = replicaSets;
  const sets = replicaSets.ofWorkload();
  const placesKeys =
    sets?.some(({ group, positions }) => positions.length < wholeGroups[group]!.positions.length) ?? true;
  const reasons: readonly (readonly [applies: boolean, reason: string])[] = [
    [sets === null, 'it places keys, and a request has a key other than $key'],
    [faultModel?.replicas !== undefined && replacesMembers, 'its keys may move when a member is replaced'],
  ];
  const whyNotCounted = reasons.find(([applies]) => applies)?.[1] ?? null;
  const model = whyNotCounted === null ? faultModel : undefined;
  const counted = whyNotCounted === null && sets !== null ? sets : wholeGroups;
  return {
    quorums: counted.map((set) => ({
      ...set,
      ...serviceQuorums(model, set.positions.length, options, scenario.clients?.operations),
    })),
    whyNotCounted,
    placesKeys,
    whyNotReplaceable: whyNotReplaceable(scenario),
    hasVoters: Array.isArray(options['voters']),
    canRefill: typeof options['refillsWipedFollowers'] === 'boolean',
    hasLeader: protocol.roles?.some((role) => LEADING_ROLES.includes(role)) === true,
    lacksSessions: scenario.check !== undefined && !('sessions' in scenario.check) && ignoresSessions(scenario, host),
  };
}
