import { quorumSize } from '../../../../engine/faults/fault-model.js';
import { whyNotReplaceable } from '../../../../engine/faults/operator.js';
import { nodesOf, type Scenario } from '../../../../harness/schema/scenario.js';

/** The facts about a protocol that planning a study needs. A worker finds them, because only workers load users' code. */
export interface ProtocolTraits {
  /** The size of each group's quorum: a majority, unless the protocol declares another. */
  readonly quorums: readonly number[];
  readonly declaresQuorum: boolean;
  readonly whyNotReplaceable: string | null;
  /** True if the protocol has the option `voters`, which tells a spare that it is not a member yet. */
  readonly hasVoters: boolean;
}

export function traitsOf(scenario: Scenario): ProtocolTraits {
  const nodes = nodesOf(scenario).length;
  const { protocol, groupSize = nodes } = scenario;
  const options = { ...(protocol.options as object), ...scenario.options };
  const sizes = Array.from({ length: Math.ceil(nodes / groupSize) }, (_, group) =>
    Math.min(groupSize, nodes - group * groupSize),
  );
  return {
    quorums: sizes.map((size) => quorumSize(protocol.faultModel, size, options)),
    declaresQuorum: protocol.faultModel?.quorum !== undefined,
    whyNotReplaceable: whyNotReplaceable(protocol),
    hasVoters: Array.isArray(options['voters']),
  };
}
