import type { AnyProtocol } from '../../../../engine/index.js';
import { copiesOf, isComposed } from '../../../../engine/layout/parts-of.js';
import { DEFAULT_LATENCY } from '../../../../engine/network/links.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import type { Part } from '../../../../engine/protocol/system-layout.js';
import { compileDistribution } from '../../../../engine/random/distribution.js';
import {
  declaredPermanent,
  descriptionOf,
  FEW_NODES,
  mayBeQuorumSize,
  resizedSystem,
  SMALLER,
  type Added,
  type Scenario,
  type SeededDraws,
} from '../../../../harness/search-entry.js';
import { callDepth, clustersOf } from './system-faults.js';

/** The fraction of a system's seeds that disturb only one cluster. Other faults would keep requests from reaching it. */
const FOCUSED = 0.7;

/** The one part of a system that a seed disturbs, and the settings under which it runs much as it would alone. */
export interface Focus {
  readonly part: string;
  readonly protocol: AnyProtocol;
  readonly added: Pick<Added, 'parts' | 'network'>;
}

/** Picks the part on which a seed concentrates. Returns null if the seed spreads its faults, or there is no cluster. */
export function drawFocus(draws: SeededDraws, scenario: Scenario): Focus | null {
  const clusters = isComposed(scenario.protocol) ? clustersOf(scenario) : [];
  if (clusters.length === 0 || !draws.chance('focused', FOCUSED)) return null;
  const part = draws.pick('focus', clusters);
  const added = descriptionOf(scenario).timeline.exists
    ? {}
    : { ...fastClientLinks(scenario), ...smallerPart(scenario, part, draws.chance('smaller part', SMALLER)) };
  return { part: part.name, protocol: part.protocol, added };
}

/**
 * Gives the clients' links the lowest latency that the scenario allows. A part in front adds two hops between a reply
 * and the next request, in which a stale replica would usually catch up. The scenario's own link rules still apply.
 */
export function fastClientLinks(scenario: Scenario): Pick<Added, 'network'> {
  if (scenario.clients === undefined || callDepth(scenario) === 1) return {};
  const { latency = DEFAULT_LATENCY, links = [] } = scenario.network ?? {};
  const fast = { latency: { constant: Math.ceil(compileDistribution(latency).sample(0)) } };
  return { network: { links: [{ from: 'clients', ...fast }, { to: 'clients', ...fast }, ...links] } };
}

/** Leaves one copy of the part, so that all requests reach the copy that has the faults, and may remove nodes too. */
function smallerPart(scenario: Scenario, part: Part<AnyProtocol>, hasFewerNodes: boolean): Pick<Added, 'parts'> {
  if (nodeKindOf(scenario.protocol).usesHostNames || scenario.session !== undefined) return {};
  const { nodes, copies = 1, options = {} } = scenario.parts![part.name]!;
  const mayLoseNodes =
    typeof nodes === 'number' &&
    nodes > FEW_NODES &&
    !mayBeQuorumSize({ ...options, ...scenario.options }, nodes) &&
    declaredPermanent(scenario) !== true;
  const size = { ...(hasFewerNodes && mayLoseNodes && { nodes: FEW_NODES }), ...(copies > 1 && { copies: 1 }) };
  if (Object.keys(size).length === 0) return {};
  const parts = { [part.name]: size };
  const smaller = resizedSystem(scenario, parts);
  if ('problems' in smaller) return {};
  const kept = namesOf(smaller);
  const { nodes: _, ...written } = scenario.input;
  const text = JSON.stringify([written, scenario.protocol.options]);
  return namesOf(scenario).some((name) => !kept.includes(name) && text.includes(name)) ? {} : { parts };
}

function namesOf(scenario: Pick<Scenario, 'protocol' | 'nodes'>): string[] {
  return copiesOf(scenario).flatMap(({ name, nodes }) => [name, ...nodes]);
}
