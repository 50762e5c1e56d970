import type { AnyProtocol } from '../../engine/index.js';
import { UsageError } from '../../base/errors.js';
import { layOut, unusedParts, type PartConfig } from '../../engine/layout/lay-out.js';
import { systemProtocol } from '../../engine/layout/system-protocol.js';
import { ANY_PORT } from '../../engine/programs/operating-system.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { unknownName } from '../fields/unknown-name.js';
import { optionProblems } from './option-problems.js';
import type { Problem } from '../fields/problems.js';
import { NODES_MAX } from '../fields/schema-parts.js';
import type { PartData, ScenarioData } from './schema.js';
import { hasWorkload } from '../../engine/operations/has-workload.js';
import { originalName } from '../../engine/protocol/original-name.js';

type Configs = Readonly<Record<string, PartConfig>>;

/** Finds the protocol of a part. It throws a `UsageError` if the name is unknown. */
export type PartProtocols = (protocol: string, part: string) => AnyProtocol;

/** The name of a system whose scenario is not filed under one of its protocols. */
const SYSTEM = 'system';

/**
 * Composes the parts of a scenario. The system is named after the scenario's folder if one of the parts runs that
 * protocol, so `load-balancer/slow-backend` belongs to the load balancer.
 */
export function composeParts(
  scenarioName: string,
  parts: Readonly<Record<string, PartData>>,
  protocolOf: PartProtocols,
): { readonly protocol: AnyProtocol } | { readonly problems: readonly Problem[] } {
  const problems: Problem[] = [];
  const configs: Record<string, PartConfig> = {};
  for (const [name, part] of Object.entries(parts)) {
    try {
      configs[name] = { ...part, protocol: withPorts(protocolOf(part.protocol, name), part) };
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const message = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
      problems.push({ path: ['parts', name, 'protocol'], message });
    }
  }
  if (problems.length === 0) problems.push(...sizeProblems(configs), ...portProblems(configs));
  if (problems.length === 0) problems.push(...forwardingCycle(configs));
  if (problems.length > 0) return { problems };
  const layout = layOut(configs);
  problems.push(...nameClashes(layout.parts), ...layout.parts.flatMap((part) => backendProblems(part, configs)));
  if (problems.length > 0) return { problems };
  const [folder] = scenarioName.split('/');
  const isFiled = layout.parts.some(({ protocol }) => originalName(protocol) === folder);
  return { protocol: systemProtocol(isFiled ? folder! : SYSTEM, layout) };
}

/** A protocol that handles the results of any port has the ports that its part connects. */
function withPorts(protocol: AnyProtocol, { uses = {} }: PartData): AnyProtocol {
  if (!Object.hasOwn(protocol.onResult ?? {}, ANY_PORT)) return protocol;
  const ports = Object.keys(uses).map(
    (port) => [port, { summary: 'a part that the programs call', many: true }] as const,
  );
  return { ...protocol, ports: Object.fromEntries(ports) };
}

function sizeProblems(configs: Configs): Problem[] {
  const total = Object.values(configs).reduce(
    (sum, { nodes = 1, copies = 1 }) => sum + copies * (typeof nodes === 'number' ? nodes : nodes.length),
    0,
  );
  if (total === 0) return [{ path: ['parts'], message: 'expected at least one part' }];
  return total > NODES_MAX
    ? [{ path: ['parts'], message: `expected at most ${NODES_MAX} nodes in all, got ${total}` }]
    : [];
}

/** Finds unknown options, ports and parts, and required ports that are not connected. */
function portProblems(configs: Configs): Problem[] {
  const partNames = { what: 'part', owner: 'the scenario', known: Object.keys(configs) };
  return Object.entries(configs).flatMap(([name, { protocol, options = {}, uses = {} }]) => {
    const path = ['parts', name];
    const ports = protocol.ports ?? {};
    const portNames = { what: 'port', owner: protocol.name, known: Object.keys(ports) };
    const unknownPorts = Object.keys(uses).flatMap((port) => unknownName(port, [...path, 'uses', port], portNames));
    const unknownParts = Object.entries(uses).flatMap(([port, used]) =>
      [used].flat().flatMap((part, i, all) => {
        const at = [...path, 'uses', port, ...(typeof used === 'string' ? [] : [i])];
        if (part === name) return [{ path: at, message: `${name} cannot use itself` }];
        if (all.indexOf(part) < i) return [{ path: at, message: `${part} is listed twice` }];
        return unknownName(part, at, partNames);
      }),
    );
    // Do not also report a misspelt port as not connected.
    const unconnected = unknownPorts.length > 0 ? [] : unconnectedPorts(protocol, uses, path);
    return [
      ...optionProblems(options, [...path, 'options'], protocol),
      ...unknownPorts,
      ...unknownParts,
      ...unconnected,
    ];
  });
}

/** Reports the required ports of a protocol that `uses` does not connect. */
export function unconnectedPorts({ name, ports = {} }: AnyProtocol, uses: object, path: Problem['path']): Problem[] {
  return Object.entries(ports)
    .filter(([port, { optional }]) => optional !== true && !Object.hasOwn(uses, port))
    .map(([port, { summary }]) => ({
      path,
      message: `${name} needs its port ${port} (${summary}); under "parts", connect it with uses: { ${port}: PART }`,
    }));
}

/** Other cycles are allowed. For example, a cache may call an origin that sends purges back to the cache. */
function forwardingCycle(configs: Configs): Problem[] {
  const finished = new Set<string>();
  const visit = (name: string, trail: readonly string[]): Problem | undefined => {
    if (finished.has(name)) return undefined;
    const { protocol, uses = {} } = configs[name]!;
    for (const [port, used] of Object.entries(uses)) {
      if (protocol.ports![port]!.forwards !== true) continue;
      for (const next of [used].flat()) {
        const cycle = [...trail.slice(trail.indexOf(next)), name, next].join(' → ');
        const found = trail.includes(next)
          ? { path: ['parts', name, 'uses', port], message: `requests would be forwarded in a cycle: ${cycle}` }
          : visit(next, [...trail, name]);
        if (found !== undefined) return found;
      }
    }
    finished.add(name);
    return undefined;
  };
  for (const name of Object.keys(configs)) {
    const found = visit(name, []);
    if (found !== undefined) return [found];
  }
  return [];
}

type LaidOut = ReturnType<typeof layOut>['parts'][number];

const RESERVED = /^(all|clients|subject|peer|c\d+)$/;

/** Finds a part, copy or node whose name is reserved, or is also the name of another one. */
function nameClashes(parts: readonly LaidOut[]): Problem[] {
  const owners = new Map<string, string>();
  return parts.flatMap(({ name: part, copies }) => {
    const names = [
      part,
      ...copies.flatMap(({ name, nodes }): readonly string[] => (name === part ? nodes : [name, ...nodes])),
    ];
    for (const name of names) {
      const owner = owners.get(name);
      const reason = RESERVED.test(name) ? 'is reserved' : owner === undefined ? null : `is already taken by ${owner}`;
      if (reason !== null)
        return [{ path: ['parts', part], message: `this part needs the name ${name}, which ${reason}` }];
      owners.set(name, part);
    }
    return [];
  });
}

/** Finds backends that a port cannot work with. */
function backendProblems({ name, protocol, ports, copies }: LaidOut, configs: Configs): Problem[] {
  const problems = Object.entries(ports).flatMap(([port, backends]): Problem[] => {
    const invalid = (message: string): Problem[] => [{ path: ['parts', name, 'uses', port], message }];
    if (![port, ANY_PORT].some((one) => Object.hasOwn(protocol.onResult ?? {}, one)))
      return invalid(
        `${protocol.name} has the port ${port}, but no handler onResult.${port} for the results of its calls`,
      );
    const { many, needs = [] } = protocol.ports![port]!;
    const subject = `the port ${port} of ${protocol.name}`;
    if (many !== true && backends.length > 1) {
      const names = backends.map((one) => one.name).join(', ');
      return invalid(
        `${subject} takes one backend, got ${backends.length} (${names}); put a shard-router or a load-balancer in between`,
      );
    }
    const mute = backends.find(
      ({ part, requests }) => requests.length === 0 && nodeKindOf(configs[part]!.protocol).usesHostNames,
    );
    if (mute !== undefined && !nodeKindOf(protocol).usesHostNames)
      return invalid(
        `${subject} cannot call ${mute.part}, whose programs declare no requests; list them under "requests", and pass their functions to splitbrain.serve`,
      );
    const voting = backends.find(({ part }) => configs[part]!.protocol.replyQuorum !== undefined);
    if (voting !== undefined)
      return invalid(`${subject} cannot call ${voting.part}, because only clients can collect its replyQuorum`);
    for (const request of needs) {
      const refuser = backends.map(({ part }) => refuserOf(request, part, configs)).find((one) => one !== undefined);
      if (refuser !== undefined)
        return invalid(
          `${subject} needs the request ${request}, but ${refuser} (${configs[refuser]!.protocol.name}) always refuses it`,
        );
    }
    const unfit = backends.find(({ requests }) => needs.some((request) => !requests.includes(request)));
    if (unfit === undefined) return [];
    const handled = `${unfit.part} (${configs[unfit.part]!.protocol.name}) handles ${unfit.requests.join(', ') || 'none'}`;
    return invalid(`${subject} needs the requests ${needs.join(', ')}, but ${handled}`);
  });
  if (problems.length > 0) return problems;
  const conflict = protocol.wiringConflict?.(protocol.options, (port) => ports[port] ?? [], copies[0]!.nodes.length);
  const field = configs[name]!.options === undefined ? 'uses' : 'options';
  return typeof conflict === 'string' ? [{ path: ['parts', name, field], message: conflict }] : [];
}

/** Returns the part that refuses a request which is sent to `part`, directly or after it has been forwarded. */
function refuserOf(request: string, part: string, configs: Configs): string | undefined {
  const { protocol, uses = {} } = configs[part]!;
  if (protocol.refuses?.includes(request) === true) return part;
  if (Object.hasOwn(protocol.onRequest, request)) return undefined;
  const refusers = Object.entries(uses)
    .flatMap(([port, used]) => (protocol.ports![port]!.forwards === true ? used : []))
    .map((next) => refuserOf(request, next, configs));
  // A router may send the request only to the backends that serve it.
  return refusers.includes(undefined) ? undefined : refusers[0];
}

/** Checks the part that clients call, and the fields that a composed system cannot have. */
export function entryProblems(
  { clients, parts, groupSize, zones = {} }: ScenarioData,
  { system }: AnyProtocol,
): Problem[] {
  const path = ['clients', 'to'];
  if (system === undefined)
    return clients?.to === undefined
      ? []
      : [{ path, message: 'this field names a part, but the scenario has no parts' }];
  if (parts === undefined)
    return [
      { path: ['protocol'], message: 'expected a single protocol, got a system of parts; list them under "parts"' },
    ];
  if (groupSize !== undefined)
    return [{ path: ['groupSize'], message: 'a scenario with parts has no groupSize; give a part "copies" instead' }];
  const copies = system.parts.flatMap((part) => part.copies);
  const taken = Object.keys(zones).find((zone) => copies.some(({ name, part }) => zone === name || zone === part));
  if (taken !== undefined)
    return [{ path: ['zones', taken], message: `${taken} is already the name of a part or a copy` }];
  const known = system.parts.map(({ name }) => name);
  if (clients?.to !== undefined && !known.includes(clients.to))
    return unknownName(clients.to, path, { what: 'part', owner: 'the scenario', known });
  if (clients === undefined || !hasWorkload(clients)) return [];
  const candidates = unusedParts(system.parts).map(({ name }) => name);
  if (clients.to === undefined && candidates.length !== 1) {
    const choices = (candidates.length === 0 ? known : candidates).join(', ');
    return [{ path: ['clients'], message: `add "to" with the part that clients call (one of ${choices})` }];
  }
  const entry = system.parts.find(({ name }) => name === (clients.to ?? system.entry))!;
  if (entry.copies.length === 1) return [];
  const message = `clients cannot call ${entry.name}, which has ${entry.copies.length} copies; put a shard-router in front of it`;
  return [{ path: clients.to === undefined ? ['clients'] : path, message }];
}

/** Returns the protocol that receives the clients' generated operations. */
export function entryProtocol({ clients }: Pick<ScenarioData, 'clients'>, protocol: AnyProtocol): AnyProtocol {
  const { system } = protocol;
  return system?.parts.find(({ name }) => name === (clients?.to ?? system.entry))?.protocol ?? protocol;
}
