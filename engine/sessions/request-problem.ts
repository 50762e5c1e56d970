import type { SimulationConfig } from '../config.js';
import { formatPlain } from '../content/format-plain.js';
import { copiesOf, entryOf, partNamed } from '../layout/parts-of.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import { kindsOf, missingArgument } from '../protocol/request-kinds.js';
import type { SessionRequest } from './session-instance.js';

type System = Pick<SimulationConfig, 'protocol' | 'nodes' | 'clients'>;

/** Returns the reason why a session cannot send a request, as words that continue "the session of c1". */
export function requestProblem(system: System, { request, args, target }: SessionRequest): string | undefined {
  const ofTarget = target === undefined ? undefined : targetProblem(system, target);
  if (ofTarget !== undefined) return `sends ${request} to an invalid target: ${ofTarget}`;
  const { protocol } = system;
  const server = target === undefined ? protocol : (partNamed(protocol, [target].flat()[0]!)?.protocol ?? protocol);
  // The functions of a client program are known only once it runs.
  const receiver = target === undefined ? entryOf(system).protocol : server;
  if (typeof request === 'string' && nodeKindOf(receiver).client !== undefined) return undefined;
  if (typeof request !== 'string' || !Object.hasOwn(server.onRequest, request)) {
    const known = Object.keys(server.onRequest).join(', ') || 'none';
    return `sends the unknown request ${formatPlain(request)}; the requests of ${server.name} are ${known}`;
  }
  const missing = missingArgument(kindsOf(receiver, request), args);
  return missing && `sends ${request} without the argument ${missing}`;
}

/** Returns the reason why a value is neither a node, a list of nodes, a part nor a copy. */
export function targetProblem(system: System, target: string | readonly string[]): string | undefined {
  const copies = copiesOf(system);
  const named = copies.filter(({ name }) => name !== '');
  if (named.some(({ name }) => name === target)) return undefined;
  const names = [target].flat();
  if (names.length === 0) return 'expected at least one node, got an empty list';
  const groups = names.map((name) => copies.findIndex(({ nodes }) => nodes.some((node) => node === name)));
  if (groups.includes(-1)) {
    const parts = Array.isArray(target) ? [] : named.map(({ name }) => name);
    const known = new Set([...parts, ...copies.flatMap(({ nodes }) => nodes)]);
    return `expected one of ${[...known].join(', ')}, got ${formatPlain(names[groups.indexOf(-1)])}`;
  }
  return new Set(groups).size > 1 ? `expected nodes of one part, got ${names.join(', ')}` : undefined;
}
