import { mayUpgrade } from '../../engine/faults/fault.js';
import type { AnyProtocol, NodeSelector } from '../../engine/index.js';
import { partNamed, protocolOfNode, protocolsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { splitQualified } from '../../engine/protocol/system-layout.js';
import { describeRule, isValueList, optionRuleOf, satisfiesRule } from '../../engine/protocol/valid-options.js';
import { unknownName } from '../fields/unknown-name.js';
import { excerpt, type Path, type Problem } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';
import { didYouMean } from '../nearest.js';

type Options = Readonly<Record<string, unknown>>;

interface WrittenUpgrade {
  readonly options?: Options | undefined;
  readonly version?: string | undefined;
}

/**
 * Validates protocol options wherever they appear in a scenario: in the shared options, the per-node options, the
 * `swarm` settings and upgrade faults.
 */
export function scenarioOptionProblems(
  { options = {}, nodeOptions = {}, swarm, faults = [] }: ScenarioData,
  protocol: AnyProtocol,
  versions: Readonly<Record<string, AnyProtocol>>,
): Problem[] {
  const shared = optionProblems(options, ['options'], protocol);
  // A conflict among the shared options is reported once, not again for each node.
  const base = shared.length === 0 ? options : null;
  const drawn = typeof swarm?.options === 'object' ? Object.entries(swarm.options) : [];
  const upgradeProblems = (upgrade: WrittenUpgrade, target: NodeSelector, path: Path): Problem[] => {
    // If an upgrade does not name a version, the node keeps its current version, which an earlier upgrade may have
    // changed. In that case, accept the options if they are valid for at least one version.
    const named = upgrade.version === undefined ? undefined : versions[upgrade.version];
    const candidates =
      named === undefined ? [...selectedProtocols(target, protocol), ...Object.values(versions)] : [named];
    const found = candidates.map((one) => optionProblems(upgrade.options ?? {}, [...path, 'options'], one, null));
    return found.some((problems) => problems.length === 0) ? [] : found[0]!;
  };
  return [
    ...shared,
    ...Object.entries(nodeOptions).flatMap(([node, own]) =>
      nodeOptionProblems(own, ['nodeOptions', node], protocolOfNode(protocol, node), base),
    ),
    ...drawn.flatMap(([name, values]) =>
      values.flatMap((value) => optionProblems({ [name]: value }, ['swarm', 'options'], protocol, null)),
    ),
    ...Object.entries(swarm?.nodeOptions ?? {}).flatMap(([name, values]) => {
      const owner = protocolsOf(protocol).find((part) => Object.hasOwn(part.options as Options, name)) ?? protocol;
      return values.flatMap((value) => optionProblems({ [name]: value }, ['swarm', 'nodeOptions'], owner, null));
    }),
    ...faults.flatMap((fault, i) => (mayUpgrade(fault) ? upgradeProblems(fault, fault.target, ['faults', i]) : [])),
    ...(swarm?.upgrade ? upgradeProblems(swarm.upgrade, swarm.upgrade.nodes ?? 'all', ['swarm', 'upgrade']) : []),
  ];
}

/** A process may have environment variables that no other node has. */
export function nodeOptionProblems(own: Options, path: Path, protocol: AnyProtocol, base: Options | null): Problem[] {
  if (!nodeKindOf(protocol).hasEnvironment) return optionProblems(own, path, protocol, base);
  return Object.entries(own).flatMap(([name, value]) => {
    if (Object.hasOwn(protocol.options as Options, name)) return valueProblems(name, value, path, protocol);
    if (['string', 'number', 'boolean'].includes(typeof value)) return [];
    return { path: [...path, name], message: `expected a string, a number or a boolean, got ${excerpt(value)}` };
  });
}

/** Returns the protocols that the selected nodes may start with. */
function selectedProtocols(target: NodeSelector, protocol: AnyProtocol): AnyProtocol[] {
  const name = typeof target === 'string' ? (splitQualified(target)[0] ?? target) : '';
  const named = partNamed(protocol, name);
  return named === undefined ? protocolsOf(protocol) : [named.protocol];
}

/**
 * Finds unknown options, invalid values, and conflicts between options.
 *
 * @param base the options that `given` overrides, or null to skip the check for conflicts.
 */
export function optionProblems(
  given: Options,
  path: Path,
  protocol: AnyProtocol,
  base: Options | null = {},
): Problem[] {
  const defaults = protocol.options as Options;
  const names = { what: 'option', owner: protocol.name, known: Object.keys(defaults) };
  const problems = Object.entries(given).flatMap(([name, value]) =>
    Object.hasOwn(defaults, name)
      ? valueProblems(name, value, path, protocol)
      : unknownName(name, [...path, name], names),
  );
  if (problems.length > 0 || base === null) return problems;
  const conflict = protocol.optionConflict?.({ ...defaults, ...base, ...given });
  return typeof conflict === 'string' ? [{ path, message: conflict }] : [];
}

function valueProblems(name: string, value: unknown, path: Path, protocol: AnyProtocol): Problem[] {
  const rule = optionRuleOf(protocol, name);
  if (rule === undefined || satisfiesRule(value, rule)) return [];
  const words = isValueList(rule) ? rule.filter((one) => typeof one === 'string') : [];
  return [
    {
      path: [...path, name],
      message: `expected ${describeRule(rule)}, got ${excerpt(value)}${didYouMean(value, words)}`,
    },
  ];
}
