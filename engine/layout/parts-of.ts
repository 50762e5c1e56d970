import { getOrInsert } from '../../base/maps.js';
import { nodeNames } from './node-names.js';
import type { Backend } from '../protocol/ports.js';
import type { AnyProtocol } from '../protocol/protocol.js';
import { nodeId } from '../protocol/shape.js';
import type { Part, SystemLayout } from '../protocol/system-layout.js';
import { layoutOf } from './lay-out.js';
import { identityOf } from './twin-names.js';

/** The fields of a scenario, or of a simulation's configuration, that determine its parts. */
interface HasParts {
  readonly protocol: AnyProtocol;
  readonly nodes: number | readonly string[];
  readonly clients?: { readonly to?: string | undefined } | undefined;
}

const singles = new WeakMap<HasParts, SystemLayout<AnyProtocol>>();
/** Each run is a new owner, so runs with the same protocol and nodes share their layout. */
const singlesByNodes = new WeakMap<AnyProtocol, Map<string, SystemLayout<AnyProtocol>>>();

function layoutIn(owner: HasParts): SystemLayout<AnyProtocol> {
  return owner.protocol.system ?? getOrInsert(singles, owner, () => singleLayoutOf(owner));
}

function singleLayoutOf(owner: HasParts): SystemLayout<AnyProtocol> {
  const { protocol } = owner;
  const layouts = getOrInsert(singlesByNodes, protocol, () => new Map());
  return getOrInsert(layouts, JSON.stringify(owner.nodes), () => {
    const nodes = nodeNames(owner.nodes).map(nodeId);
    const copies = [{ name: '', part: '', nodes, requests: Object.keys(protocol.onRequest) }];
    return layoutOf([{ name: '', original: protocol, protocol, copies, ports: {} }]);
  });
}

/** Returns the parts of a scenario. A single protocol is one part, with one copy of all nodes. Both have the name ''. */
export function partsOf(owner: HasParts): readonly Part<AnyProtocol>[] {
  return layoutIn(owner).parts;
}

/** Returns the copies of all parts, in the order of their nodes. */
export function copiesOf(owner: HasParts): readonly Backend[] {
  const parts = partsOf(owner);
  return parts.length === 1 ? parts[0]!.copies : parts.flatMap(({ copies }) => copies);
}

/** Returns the part that clients call. */
export function entryOf(owner: HasParts): Part<AnyProtocol> {
  const { parts, entry } = layoutIn(owner);
  return parts.find(({ name }) => name === (owner.clients?.to ?? entry))!;
}

/** Returns the protocol of each part. */
export function protocolsOf(protocol: AnyProtocol): AnyProtocol[] {
  return protocol.system?.parts.map((part) => part.protocol) ?? [protocol];
}

/** Returns the protocol that a node starts with. */
export function protocolOfNode(protocol: AnyProtocol, node: string): AnyProtocol {
  return partOfNode(protocol, node)?.protocol ?? protocol;
}

/** Returns the named part to which a node belongs, if there is one. */
export function partOfNode({ system }: AnyProtocol, node: string): Part<AnyProtocol> | undefined {
  return system?.partByNode.get(identityOf(node));
}

/** Finds a part by its name, or by that of one of its copies or nodes. */
export function partNamed(protocol: AnyProtocol, name: string): Part<AnyProtocol> | undefined {
  const hasName = (copy: Backend): boolean => copy.part === name || copy.name === name;
  return partOfNode(protocol, name) ?? protocol.system?.parts.find(({ copies }) => copies.some(hasName));
}

/** Returns the nodes of every named part and of every copy. Selectors treat these names like zones. */
export function zonesOfParts({ system }: AnyProtocol): Record<string, readonly string[]> {
  return Object.fromEntries(
    (system?.parts ?? []).flatMap(({ name, copies }) => [
      [name, copies.flatMap(({ nodes }) => nodes)],
      ...copies.map((copy) => [copy.name, copy.nodes]),
    ]),
  ) as Record<string, readonly string[]>;
}

/**
 * True if the parts have names, and can call each other. Prefer the other functions of this file. This one is for
 * the fuzzer's plans, the fields of files, and the features that calls rule out.
 */
export function isComposed({ system }: AnyProtocol): boolean {
  return system !== undefined;
}
