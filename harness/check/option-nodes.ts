import type { NotChecked } from '../../engine/index.js';
import { getOrInsert } from '../../base/maps.js';
import { partsOf } from '../../engine/layout/parts-of.js';
import type { AnyProtocol } from '../../engine/protocol/protocol.js';
import { qualified, type Part } from '../../engine/protocol/system-layout.js';
import { optionRuleOf } from '../../engine/protocol/valid-options.js';
import { nearest } from '../nearest.js';
import type { Scenario } from '../schema/scenario.js';

type Options = Readonly<Record<string, unknown>>;

/** Each run of a scenario asks again. */
const known = new WeakMap<Scenario, readonly NotChecked[]>();

/**
 * Returns an entry for each option that names a node which the scenario lacks. A protocol usually passes over such a
 * name, so `acceptors: [n1, n2, N3]` would silently test two acceptors.
 */
export function unknownOptionNodes(scenario: Scenario): readonly NotChecked[] {
  // Shrinking removes nodes from a plan, and keeps the options.
  if (scenario.plan !== undefined) return [];
  return getOrInsert(known, scenario, () => partsOf(scenario).flatMap((part) => unknownInPart(scenario, part)));
}

function unknownInPart(scenario: Scenario, part: Part<AnyProtocol>): NotChecked[] {
  return Object.keys(part.protocol.validOptions ?? {}).flatMap((option): NotChecked[] => {
    const rule = optionRuleOf(part.protocol, option);
    if (rule === undefined || !('nodesIn' in rule)) return [];
    // An option may also name the nodes that its part calls.
    const nodes = [...part.copies, ...Object.values(part.ports).flat()].flatMap(
      (group) => group.nodes as readonly string[],
    );
    const values = valuesOf(option, scenario, part).filter((value) => rule.accepts(value));
    const named = new Set(values.flatMap((value) => rule.nodesIn?.(value) ?? []));
    const unknown = [...named].filter((name) => !nodes.includes(name));
    if (unknown.length === 0) return [];
    const names = unknown.map((name) => JSON.stringify(name)).join(' or ');
    const reason = `there is no node ${names}; ${nearest(unknown[0]!, nodes)}`;
    return [{ check: `the nodes in the option ${qualified(part.name, option)}`, reason, code: 'unknown-node' }];
  });
}

/**
 * Returns each value that the scenario gives the option: from the start, by a fault, or in a campaign. The protocol's
 * default is not among them, because it cannot know the names of a scenario's nodes.
 */
function valuesOf(
  option: string,
  scenario: Scenario,
  { name, protocol, original, copies }: Part<AnyProtocol>,
): unknown[] {
  const { options, nodeOptions = {}, faults = [], swarm } = scenario;
  const key = qualified(name, option);
  const ofPart = (protocol.options as Options)[option];
  const written = [
    options?.[key],
    ofPart === (original.options as Options)[option] ? undefined : ofPart,
    ...copies.flatMap(({ nodes }) => nodes).map((node) => nodeOptions[node]?.[option]),
    ...faults.map((fault) => ('options' in fault ? fault.options?.[key] : undefined)),
    ...(typeof swarm?.options === 'object' ? (swarm.options[key] ?? []) : []),
  ];
  return written.filter((value) => value !== undefined);
}
