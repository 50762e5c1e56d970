import type { AnyProtocol, TargetPolicy, Whom } from '../../engine/index.js';
import { isReachedOnlyBySockets } from '../../engine/parts/lay-out.js';
import { ANY_MESSAGE } from '../../engine/programs/operating-system.js';
import { qualified, splitQualified, zonesOfParts } from '../../engine/protocol/system-layout.js';
import { nearestName } from '../../checkers/values.js';
import type { Problem } from './problems.js';
import type { ScenarioData } from './schema.js';

type Path = readonly (string | number)[];

/**
 * A set of valid names. For error messages, `what` is the kind of name (such as `role`), and `owner` says where the
 * names are defined (such as `raft`).
 */
export interface Names {
  readonly what: string;
  readonly owner: string;
  readonly known: readonly string[];
}

/** Returns a problem if the name is unknown, and an empty list otherwise. */
export function unknownName(name: string, path: Path, { what, owner, known }: Names): Problem[] {
  if (known.includes(name)) return [];
  const like = nearestName(name, known);
  const meant = like === undefined ? '' : `; did you mean ${like}?`;
  return [{ path, message: `unknown ${what} "${name}" (${owner} has: ${known.join(', ') || 'none'})${meant}` }];
}

const NO_WAY_IN =
  'next to programs, add "client" with a file for the clients, or "requests" with the names that the programs pass to splitbrain.serve';

/** Returns a problem if the protocol has no such request. A client program's functions are known only once it runs. */
export function unknownRequest(name: string, path: Path, protocol: AnyProtocol): Problem[] {
  const known = Object.keys(protocol.onRequest);
  if (isReachedOnlyBySockets(protocol)) return [{ path, message: `nothing handles ${name}: ${NO_WAY_IN}` }];
  return protocol.programs?.client === undefined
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
  // The labels of a program's messages are known only once it runs.
  const hasPrograms = protocols.some(({ programs }) => programs !== undefined);
  const inType = (name: string | undefined, path: Path): Problem[] =>
    name === undefined || name === ANY_MESSAGE || hasPrograms ? [] : unknownName(name, path, types);
  const inTypes = (names: readonly string[] | undefined, path: Path): Problem[] =>
    names?.flatMap((name, i) => inType(name, [...path, i])) ?? [];
  const inRole = (role: string, path: Path): Problem[] => {
    if (protocols[0]!.system !== undefined) return unknownSelector(role, path, protocols[0]!, data);
    return open ? [] : unknownName(role, path, all);
  };
  const inWhom = (whom: Whom | undefined, path: Path): Problem[] =>
    whom === undefined ? [] : rolesIn(whom, path, data).flatMap(({ role, at }) => inRole(role, at));

  const faults = (data.faults ?? []).flatMap((fault, i) => {
    const path = ['faults', i];
    const { when } = fault;
    const trigger =
      when === undefined
        ? []
        : [
            ...inType(when.sent, [...path, 'when', 'sent']),
            ...inType(when.delivered, [...path, 'when', 'delivered']),
            ...inWhom(when.node, [...path, 'when', 'node']),
            ...inWhom(when.peer, [...path, 'when', 'peer']),
          ];
    if (fault.do === 'link') {
      const ends = [...inWhom(fault.from, [...path, 'from']), ...inWhom(fault.to, [...path, 'to'])];
      return [...trigger, ...ends, ...inTypes(fault.types, [...path, 'types'])];
    }
    if (fault.do === 'partition') return [...trigger, ...inShape(fault.shape, [...path, 'shape'], inWhom)];
    return fault.do === 'heal' ? trigger : [...trigger, ...inWhom(fault.whom, [...path, 'whom'])];
  });
  const links = (data.network?.links ?? []).flatMap((link, i) => inTypes(link.types, ['network', 'links', i, 'types']));
  const inTarget = (target: TargetPolicy | undefined, path: Path): Problem[] =>
    typeof target === 'object' ? inWhom(target.nodes, ['clients', ...path, 'target', 'nodes']) : [];
  const targets = [...inTarget(data.clients?.target, []), ...inTarget(data.clients?.opening?.target, ['opening'])];
  return [...faults, ...links, ...targets];
}

/** Checks a name that, in a composed system, must be a part, a copy, a role, or a role within a part or a zone. */
function unknownSelector(name: string, path: Path, { system, roles }: AnyProtocol, { zones }: ScenarioData): Problem[] {
  const groups = Object.keys({ ...zonesOfParts(system!), ...zones });
  const [group, role] = splitQualified(name);
  if (group === undefined) {
    const known = [...groups, ...(roles ?? [name])];
    return unknownName(name, path, { what: 'part, node or role', owner: 'the system', known });
  }
  if (!groups.includes(group)) return unknownName(group, path, { what: 'part', owner: 'the system', known: groups });
  const owner = system!.parts.find((part) => part.name === group || part.copies.some((copy) => copy.name === group));
  const declared = owner === undefined ? roles : owner.protocol.role === undefined ? [] : owner.protocol.roles;
  const known = (declared ?? [role]).map((one) => qualified(group, one));
  return unknownName(name, path, { what: 'role', owner: group, known });
}

function messageTypes(protocol: AnyProtocol): string[] {
  const requests = Object.keys(protocol.onRequest).map((name) => `request:${name}`);
  return [...Object.keys(protocol.onMessage), ...requests, 'reply:ok', 'reply:fail', 'reply:unknown', 'reply:redirect'];
}

function inShape(shape: object, path: Path, inWhom: (whom: Whom, path: Path) => Problem[]): Problem[] {
  return Object.entries(shape).flatMap(([key, value]: [string, unknown]): Problem[] => {
    if (key === 'groups') return (value as readonly Whom[]).flatMap((group, i) => inWhom(group, [...path, key, i]));
    if (key === 'constrained') return inShape(value as object, [...path, key], inWhom);
    // `halves: true`, `ring: 'majorities'` and `chain: true` contain no selector.
    return key === 'halves' || key === 'ring' || key === 'chain' ? [] : inWhom(value as Whom, [...path, key]);
  });
}

const SELECTOR_KEYWORDS = ['all', 'clients', 'subject', 'peer'];

/** Returns the names in a selector that must be roles, because they are not nodes, clients, zones or keywords. */
function rolesIn(whom: Whom, path: Path, data: ScenarioData): { role: string; at: Path }[] {
  if (typeof whom === 'string') return isRole(whom, data) ? [{ role: whom, at: path }] : [];
  if (isList(whom)) return whom.flatMap((part, i) => rolesIn(part, [...path, i], data));
  if ('role' in whom) return [{ role: whom.role, at: [...path, 'role'] }];
  if ('not' in whom) return rolesIn(whom.not, [...path, 'not'], data);
  return 'of' in whom && whom.of !== undefined ? rolesIn(whom.of, [...path, 'of'], data) : [];
}

function isList(whom: Exclude<Whom, string>): whom is readonly Whom[] {
  return Array.isArray(whom);
}

function isRole(name: string, { nodes, zones }: ScenarioData): boolean {
  if (SELECTOR_KEYWORDS.includes(name) || Object.hasOwn(zones ?? {}, name)) return false;
  // Names such as n2 and c1 are validated during the run, because --set can change the number of nodes and clients.
  return !/^[a-z]\d+$/.test(name) && !(Array.isArray(nodes) && nodes.includes(name));
}
