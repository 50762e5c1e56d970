import type { ScriptedOperation } from '../../../../engine/clients/clients-config.js';
import type { OperationTemplate } from '../../../../engine/clients/rounds.js';
import { usualArguments } from '../../../../engine/clients/workload.js';
import type { AnyProtocol, Plain, SessionChoices } from '../../../../engine/index.js';
import { kindsOf } from '../../../../engine/protocol/request-kinds.js';
import type { ClientEvent } from './monitors/history-monitor.js';

/** A request that a client may issue. */
export interface RequestTemplate {
  readonly name: string;
  readonly args: Plain;
  /** The index of the key for `$key`. */
  readonly key: number;
  /** The name under which the client keeps the result. */
  readonly keep: string | undefined;
  /** The node for each successive attempt. If the list is empty, the target policy chooses the node. */
  readonly route: readonly string[];
  /** The only nodes that any attempt may go to, if the request has a `target` of the workload's kind. */
  readonly among?: readonly string[];
  /** Set if the client's session makes the request: with these choices, or with any and under any name. */
  readonly session?: SessionChoices | 'any';
  /**
   * The way in which a client comes to this request: it may `choose` it, or the request is a `sequel` of another, or an
   * entry of the `script`. In a paused run, it may also be `queued` for sending, or already `open`.
   */
  readonly kind: 'choose' | 'sequel' | 'script' | 'queued' | 'open';
  /** The clients that may issue the request, if not all may. */
  readonly by: readonly string[] | undefined;
  /** For each outcome, the distance in the list to the template that must follow. Absent if the operation ends. */
  readonly sequels: Readonly<Partial<Record<ClientEvent['type'], number | undefined>>>;
}

/** A request outside the workload's operations. */
export interface SingleRequest extends Omit<ScriptedOperation, 'at'> {
  readonly kind: Extract<RequestTemplate['kind'], 'script' | 'queued' | 'open'>;
  /** True if any attempt may go to any node of `target`. */
  readonly isCyclic?: boolean;
}

/** Stands for all requests of the clients' session. */
export const SESSION_TEMPLATE: RequestTemplate = {
  name: '',
  args: null,
  key: 0,
  keep: undefined,
  route: [],
  session: 'any',
  kind: 'choose',
  by: undefined,
  sequels: {},
};

/** Returns one template for each request of an operation, in order. */
export function templatesOfOperation({ requests, by }: OperationTemplate, key: number): RequestTemplate[] {
  return requests.map(({ request: name, args, keep, target, ifFailed = 'restart', ifUnknown = 'restart' }, i) => {
    const distances = { continue: i + 1 < requests.length ? 1 : undefined, repeat: 0, restart: undefined };
    const sequels = { ok: distances.continue, fail: distances[ifFailed], info: distances[ifUnknown] };
    const among = target !== undefined && { among: [target].flat() };
    return { name, args, key, keep, route: [], ...among, kind: i === 0 ? 'choose' : 'sequel', by, sequels };
  });
}

export function templateOfRequest(
  single: SingleRequest,
  protocol: AnyProtocol,
  nodes: readonly string[],
): RequestTemplate {
  const { request: name, keep, client, kind, session, target = [] } = single;
  const kinds = kindsOf(protocol, name);
  const args = single.args ?? (kinds === undefined ? {} : usualArguments(name, kinds));
  // A model with fewer nodes than its scenario may lack a target.
  const route = [target].flat().filter((node) => nodes.includes(node));
  const destination = single.isCyclic === true ? { route: [], among: route } : { route };
  return { name, args, key: 0, keep, ...destination, ...(session && { session }), kind, by: [client], sequels: {} };
}

/**
 * Returns the entries of a script that can be among the first `count` requests. An entry waits for the earlier ones of
 * its client, and comes after the first entry of each idle client that is due before it.
 *
 * @param script in the order in which the entries are due
 * @param busy the clients that have an open request
 */
export function firstEntries(
  script: readonly SingleRequest[],
  count: number,
  busy: readonly string[],
): SingleRequest[] {
  const earlier = new Map<string, number>();
  return script.filter(({ client }) => {
    const own = earlier.get(client) ?? 0;
    const others = [...earlier.keys()].filter((other) => other !== client && !busy.includes(other)).length;
    earlier.set(client, own + 1);
    return own + others < count;
  });
}
