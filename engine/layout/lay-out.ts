import { nodeKindOf } from '../protocol/node-kind.js';
import type { Backend } from '../protocol/ports.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import { kindsOf, type ArgumentKinds } from '../protocol/request-kinds.js';
import { nodeId } from '../protocol/shape.js';
import type { Part, SystemLayout } from '../protocol/system-layout.js';
import type { CpuConfig } from '../parts/cpu-config.js';

/** One part of a system, as a scenario describes it. */
export interface PartConfig {
  readonly protocol: AnyProtocol;
  /** The number of nodes in each copy, or their names. Default 1. */
  readonly nodes?: number | readonly string[] | undefined;
  /** The number of independent groups of nodes. Default 1. */
  readonly copies?: number | undefined;
  readonly options?: Readonly<Record<string, unknown>> | undefined;
  /** The part or parts to which each port is connected. */
  readonly uses?: Readonly<Record<string, string | readonly string[]>> | undefined;
  readonly cpu?: CpuConfig | undefined;
}

type PartConfigs = Readonly<Record<string, PartConfig>>;

/** The declared arguments of each request, by name; undefined if they are not declared. */
type Requests = ReadonlyMap<string, ArgumentKinds | undefined>;

/**
 * Names the nodes of a system and connects its ports. Every name in `uses` must be a part, and forwarding ports must
 * not form a cycle; scenarios check both beforehand.
 */
export function layOut(configs: PartConfigs): SystemLayout<AnyProtocol> {
  const requestsOf = requestFinder(configs);
  const entries = Object.entries(configs);
  const copies = new Map(
    entries.map(([name, config]) => [name, nameCopies(name, config, [...requestsOf(name).keys()])]),
  );
  const parts = entries.map(([name, { protocol, options, cpu, uses = {} }]): Part<AnyProtocol> => {
    const ports = Object.entries(uses).map(([port, used]) => [port, [used].flat().flatMap((one) => copies.get(one)!)]);
    // Like `mergedOptions`, this avoids spread syntax, so that handlers see options of one V8 hidden class.
    const defaults = protocol.options as object;
    const configured = {
      ...protocol,
      options: options === undefined ? defaults : Object.assign({}, defaults, options),
    };
    return {
      name,
      original: protocol,
      protocol: withForwarding(configured, requestsOf(name)),
      copies: copies.get(name)!,
      ports: Object.fromEntries(ports) as Part<AnyProtocol>['ports'],
      cpu,
    };
  });
  return layoutOf(parts);
}

/** Indexes a list of parts. */
export function layoutOf(parts: readonly Part<AnyProtocol>[]): SystemLayout<AnyProtocol> {
  const partByNode = new Map(
    parts.flatMap((part) => part.copies.flatMap(({ nodes }) => nodes.map((id) => [id, part] as const))),
  );
  return { parts, nodes: [...partByNode.keys()], partByNode, entry: (unusedParts(parts)[0] ?? parts[0]!).name };
}

/** Returns the parts that no other part calls. Programs that clients cannot call, such as Redis, are a last resort. */
export function unusedParts(parts: readonly Part<AnyProtocol>[]): Part<AnyProtocol>[] {
  const used = new Set(parts.flatMap(({ ports }) => Object.values(ports).flat()).map(({ part }) => part));
  const unused = parts.filter(({ name }) => !used.has(name));
  const callable = unused.filter(({ protocol }) => !isReachedOnlyBySockets(protocol));
  return callable.length > 0 ? callable : unused;
}

/** True for programs that declare no requests and have no client program. */
export function isReachedOnlyBySockets(protocol: AnyProtocol): boolean {
  const { usesHostNames, client } = nodeKindOf(protocol);
  return usesHostNames && client === undefined && Object.keys(protocol.onRequest).length === 0;
}

/**
 * A part `db` has the nodes `db-1`, `db-2`, … With several copies, it has `db1-1`, `db1-2`, …, `db2-1`, … A single copy
 * keeps listed names as they are, because a protocol may address a node by a fixed name such as `master`.
 */
function nameCopies(part: string, { nodes = 1, copies = 1 }: PartConfig, requests: readonly string[]): Backend[] {
  const suffixes = typeof nodes === 'number' ? Array.from({ length: nodes }, (_, i) => String(i + 1)) : nodes;
  return Array.from({ length: copies }, (_, i) => {
    const name = copies === 1 ? part : `${part}${i + 1}`;
    const prefix = copies === 1 && typeof nodes !== 'number' ? '' : `${name}-`;
    return { name, part, nodes: suffixes.map((suffix) => nodeId(prefix + suffix)), requests };
  });
}

/** Returns a function that lists the requests that a part handles itself, followed by those that it forwards. */
function requestFinder(configs: PartConfigs): (part: string) => Requests {
  const found = new Map<string, Requests>();
  return function requestsOf(part): Requests {
    const known = found.get(part);
    if (known !== undefined) return known;
    const { protocol, uses = {} } = configs[part]!;
    const requests = new Map(Object.keys(protocol.onRequest).map((name) => [name, kindsOf(protocol, name)]));
    for (const [port, used] of Object.entries(uses)) {
      if (protocol.ports?.[port]?.forwards !== true) continue;
      for (const [name, kinds] of [used].flat().flatMap((one) => [...requestsOf(one)]))
        if (!requests.has(name)) requests.set(name, kinds);
    }
    found.set(part, requests);
    return requests;
  };
}

/** Returns a protocol that declares all of `requests`, and passes those without a handler to `onAnyRequest`. */
export function withForwarding(protocol: AnyProtocol, requests: Requests): AnyProtocol {
  const { onAnyRequest, onRequest, instantiate } = protocol;
  if (onAnyRequest === undefined) return protocol;
  const forwarded = [...requests].filter(([name]) => !Object.hasOwn(onRequest, name));
  const declared = forwarded.filter(([, kinds]) => kinds !== undefined);
  return {
    ...protocol,
    onRequest: { ...onRequest, ...Object.fromEntries(forwarded.map(([name]) => [name, onAnyRequest])) },
    requests: { ...protocol.requests, ...Object.fromEntries(declared) },
    ...(instantiate && { instantiate: () => withForwarding(instantiate(), requests) }),
  } as AnyProtocol;
}
