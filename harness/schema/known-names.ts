import { kindOf } from '../../engine/faults/fault.js';
import { isSelectorList } from '../../engine/selectors/node-selector.js';
import { MEMBERSHIP_SELECTORS } from '../../engine/selectors/resolve-target.js';
import type { AnyProtocol, TargetPolicy, NodeSelector } from '../../engine/index.js';
import { isReachedOnlyBySockets } from '../../engine/layout/lay-out.js';
import { isComposed, partNamed, zonesOfParts } from '../../engine/layout/parts-of.js';
import { ANY_MESSAGE } from '../../engine/programs/operating-system.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { qualified, splitQualified } from '../../engine/protocol/system-layout.js';
import type { Path, Problem } from '../fields/problems.js';
import type { ScenarioData } from './schema.js';
import { identityOf } from '../../engine/layout/twin-names.js';
import { unknownName, type Names } from '../fields/unknown-name.js';
import { nodeNames } from '../../engine/layout/node-names.js';

const NO_WAY_IN =
  'next to programs, add "client" with a file for the clients, or "requests" with the names that the programs pass to splitbrain.serve';

/** Returns a problem if the protocol has no such request. A client program's functions are known only once it runs. */
export function unknownRequest(name: string, path: Path, protocol: AnyProtocol): Problem[] {
  const known = Object.keys(protocol.onRequest);
  if (isReachedOnlyBySockets(protocol)) return [{ path, message: `nothing handles ${name}: ${NO_WAY_IN}` }];
  return nodeKindOf(protocol).client === undefined
    ? unknownName(name, path, { what: 'request', owner: protocol.name, known })
    : [];
}

/** Finds roles and message types in faults, link rules and client targets that no version of the protocol defines. */
export function unknownNames(data: ScenarioData, protocols: readonly AnyProtocol[]): Problem[] {
  const owner = protocols[0]!.name;
  const types: Names = { what: 'message type', owner, known: protocols.flatMap(messageTypes) };
  const roles = protocols.map((protocol) => protocol.roles ?? (protocol.role === undefined ? [] : undefined));
  const declared = roles.filter((list) => list !== undefined).flat();
  const all: Names = { what: 'role', owner, known: [...new Set(declared)] };
  // If any version does not declare its roles, every role name is accepted.
  const open = roles.includes(undefined);
  const allowsAnyType = protocols.some((protocol) => !nodeKindOf(protocol).declaresMessages);
  const inType = (name: string | undefined, path: Path): Problem[] =>
    name === undefined || name === ANY_MESSAGE || allowsAnyType ? [] : unknownName(name, path, types);
  const inTypes = (names: readonly string[] | undefined, path: Path): Problem[] =>
    names?.flatMap((name, i) => inType(name, [...path, i])) ?? [];
  const inRole = (role: string, path: Path): Problem[] => {
    if (isComposed(protocols[0]!)) return unknownSelector(role, path, protocols[0]!, data);
    const nodes: Names = { what: 'node', owner: 'the scenario', known: nodeNames(data.nodes ?? 0) };
    return open ? [] : unknownName(role, path, nodes.known.includes(role.toLowerCase()) ? nodes : all);
  };
  const inSelector = (selector: NodeSelector | undefined, path: Path): Problem[] =>
    selector === undefined ? [] : rolesIn(selector, path, data).flatMap(({ role, at }) => inRole(role, at));

  const faults = (data.faults ?? []).flatMap((fault, i) => {
    const path = ['faults', i];
    const { when } = fault;
    const trigger =
      when === undefined
        ? []
        : [
            ...inType(when.sent, [...path, 'when', 'sent']),
            ...inType(when.delivered, [...path, 'when', 'delivered']),
            ...inSelector(when.node, [...path, 'when', 'node']),
            ...inSelector(when.peer, [...path, 'when', 'peer']),
          ];
    const { fields } = kindOf(fault);
    const own = Object.entries(fault).flatMap(([key, value]) => {
      const type = key === 'target' ? 'selector' : fields[key]?.type;
      if (type === 'selector') return inSelector(value as NodeSelector, [...path, key]);
      if (type === 'partitionShape') return inShape(value as object, [...path, key], inSelector);
      return type === 'messageTypes' ? inTypes(value as string[], [...path, key]) : [];
    });
    return [...trigger, ...own];
  });
  const links = (data.network?.links ?? []).flatMap((link, i) => inTypes(link.types, ['network', 'links', i, 'types']));
  const inTarget = (target: TargetPolicy | undefined, path: Path): Problem[] => {
    if (typeof target !== 'object') return [];
    const nodes: Names = { what: 'node', owner: 'the scenario', known: Array.isArray(data.nodes) ? data.nodes : [] };
    // Clients fall back to all nodes if none has a role, which would hide a misspelt node such as web3.
    const isNodeName = (name: string, at: Path): boolean =>
      open && nodes.known.length > 0 && at.at(-1) !== 'role' && /\d$/.test(name);
    return rolesIn(target.nodes, [...path, 'target', 'nodes'], data).flatMap(({ role, at }) =>
      isNodeName(role, at) ? unknownName(role, at, nodes) : inRole(role, at),
    );
  };
  const targets = [
    ...inTarget(data.clients?.target, ['clients']),
    ...inTarget(data.clients?.opening?.target, ['clients', 'opening']),
    ...inTarget(typeof data.finalReads === 'object' ? data.finalReads.target : undefined, ['finalReads']),
  ];
  return [...faults, ...links, ...targets];
}

/** Checks a name that, in a composed system, must be a part, a copy, a role, or a role within a part or a zone. */
function unknownSelector(name: string, path: Path, protocol: AnyProtocol, { zones }: ScenarioData): Problem[] {
  const { roles } = protocol;
  const groups = Object.keys({ ...zonesOfParts(protocol), ...zones });
  const [group, role] = splitQualified(name);
  if (group === undefined) {
    const known = [...groups, ...(roles ?? [name])];
    return unknownName(name, path, { what: 'part, node or role', owner: 'the system', known });
  }
  if (!groups.includes(group)) return unknownName(group, path, { what: 'part', owner: 'the system', known: groups });
  const owner = partNamed(protocol, group);
  const declared = owner === undefined ? roles : owner.protocol.role === undefined ? [] : owner.protocol.roles;
  const known = (declared ?? [role]).map((one) => qualified(group, one));
  return unknownName(name, path, { what: 'role', owner: group, known });
}

function messageTypes(protocol: AnyProtocol): string[] {
  const requests = Object.keys(protocol.onRequest).map((name) => `request:${name}`);
  return [...Object.keys(protocol.onMessage), ...requests, 'reply:ok', 'reply:fail', 'reply:unknown', 'reply:redirect'];
}

function inShape(shape: object, path: Path, inSelector: (selector: NodeSelector, path: Path) => Problem[]): Problem[] {
  return Object.entries(shape).flatMap(([key, value]: [string, unknown]): Problem[] => {
    if (key === 'groups')
      return (value as readonly NodeSelector[]).flatMap((group, i) => inSelector(group, [...path, key, i]));
    if (key === 'constrained' || key === 'pendant') return inShape(value as object, [...path, key], inSelector);
    // `halves: true`, `ring: 'majorities'` and `chain: true` contain no selector.
    return key === 'halves' || key === 'ring' || key === 'chain'
      ? []
      : inSelector(value as NodeSelector, [...path, key]);
  });
}

const SELECTOR_KEYWORDS = ['all', 'clients', 'subject', 'peer'];

/** Returns the names in a selector that must be roles, because they are not nodes, clients, zones or keywords. */
function rolesIn(selector: NodeSelector, path: Path, data: ScenarioData): { role: string; at: Path }[] {
  if (typeof selector === 'string') return isRole(identityOf(selector), data) ? [{ role: selector, at: path }] : [];
  if (isSelectorList(selector)) return selector.flatMap((part, i) => rolesIn(part, [...path, i], data));
  if ('role' in selector) return [{ role: selector.role, at: [...path, 'role'] }];
  if ('not' in selector) return rolesIn(selector.not, [...path, 'not'], data);
  return 'of' in selector && selector.of !== undefined ? rolesIn(selector.of, [...path, 'of'], data) : [];
}

function isRole(name: string, { nodes, zones, membership }: ScenarioData): boolean {
  if (membership !== undefined && MEMBERSHIP_SELECTORS.has(name)) return false;
  if (SELECTOR_KEYWORDS.includes(name) || Object.hasOwn(zones ?? {}, name)) return false;
  // Names such as n2 and c1 are validated during the run, because --set can change the number of nodes and clients.
  return !/^[a-z]\d+$/.test(name) && !(Array.isArray(nodes) && nodes.includes(name));
}
