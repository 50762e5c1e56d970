import { protocolNamed } from '../../harness/built-in-protocols.js';
import { makeScenario, makeSystemScenario, type Scenario } from '../../harness/schema/scenario.js';
import { generics } from '../generated/generics.js';
import { genericName, type FrontPart } from './front-parts.js';
import type { GenericFields, GenericSystemFields } from './generic-fields.js';

/**
 * Returns the generic scenario of a built-in protocol, or null if the protocol has none because it has no planted bugs.
 *
 * @param behind a component to put between the clients and the protocol. The result is null if `whyNotBehind` objects.
 */
export function genericScenario(protocol: string, behind?: FrontPart): Scenario | null {
  if (!Object.hasOwn(generics, protocol)) return null;
  if (behind !== undefined && whyNotBehind(protocol, behind) !== undefined) return null;
  const about = { name: genericName(protocol, behind), summary: 'A plain workload with the default swarm.' };
  const fields = behind === undefined ? generics[protocol]! : withFront(protocol, behind);
  const input = { ...about, ...fields, swarm: {} };
  if (!('nodes' in input)) return makeSystemScenario(input, { partProtocols: protocolNamed });
  return makeScenario(input, { protocol: protocolNamed(protocol) });
}

/** Returns what a protocol's generic scenario needs and the component cannot provide, or undefined if they fit. */
export function whyNotBehind(protocol: string, front: FrontPart): string | undefined {
  const fields = generics[protocol]!;
  if (!('nodes' in fields)) return 'a system of its own';
  if (fields.clients === undefined) return 'a run without clients';
  if (typeof fields.nodes !== 'number') return 'nodes with different jobs';
  if (protocolNamed(protocol).replyQuorum !== undefined) return 'clients that compare replies';
  const sendsTransactions = fields.clients.operations.some(({ request }) => request === 'txn');
  return front === 'shard-router' && sendsTransactions ? 'txn requests, which the router does not forward' : undefined;
}

/** Keeps the size, workload, checks and limits of the generic scenario. Behind a router, there are two shards. */
function withFront(protocol: string, front: FrontPart): GenericSystemFields {
  const { nodes, options, survivable: _, ...fields } = generics[protocol] as GenericFields;
  const isRouter = front === 'shard-router';
  return {
    ...fields,
    parts: {
      front: { protocol: front, uses: { [isRouter ? 'shards' : 'backends']: 'db' } },
      db: { protocol, nodes, copies: isRouter ? 2 : 1, ...(options && { options }) },
    },
  };
}
