import type { ScriptedOperation } from '../../../../engine/clients/clients-config.js';
import type { Client, OpenOperation } from '../../../../engine/clients/open-operation.js';
import type { OperationTemplate } from '../../../../engine/clients/rounds.js';
import type { Route } from '../../../../engine/clients/script-route.js';
import { keyName, type PlannedRequest } from '../../../../engine/clients/workload.js';
import type { Plain, Simulation } from '../../../../engine/index.js';
import { requestsOf } from '../../../../engine/operations/requests-of.js';
import { CALL, PENDING } from '../../../../engine/events/events.js';
import type { System } from '../../../../engine/system.js';
import { NO_MEMORY, withValue, type ClientMemory } from './client-memory.js';
import type { SingleRequest } from './request-templates.js';
import type { SessionTrail } from '../../../../engine/sessions/session-runner.js';

/** Each key multiplies the requests that a client can choose. */
const KEYS_MAX = 3;

/** A client of a paused run. */
export interface PausedClient {
  readonly name: string;
  readonly process: number;
  readonly sequence: number;
  /** The latest request that has not completed. */
  readonly open: (SingleRequest & { readonly state: OpenOperation; readonly hint: string | null }) | undefined;
  /** The operation of several requests that the client has begun. `isOpen` is true if `open` is its request `at`. */
  readonly round:
    | { readonly operation: OperationTemplate; readonly key: number; readonly at: number; readonly isOpen: boolean }
    | undefined;
  readonly memory: ClientMemory;
  /** The steps of the client's session up to its latest request, if it has sent one. */
  readonly trail: SessionTrail | null;
}

/** The work that the clients of a paused run have left. */
export interface PausedWorkload {
  readonly clients: readonly PausedClient[];
  /** The requests that the run would still send, apart from those that the workload generates, in order. */
  readonly unsent: readonly SingleRequest[];
  /** The indices of the keys on which to continue. */
  readonly keys: readonly number[];
  /** The clients that have several open requests, as in an open loop. The model follows only the latest of each. */
  readonly overlapping: readonly string[];
}

export function pausedWorkloadOf(simulation: Simulation): PausedWorkload {
  const { system, history } = simulation;
  const running: readonly Client[] = system.clients['clients'];
  const keyNames = Array.from({ length: system.config.clients?.keys ?? 1 }, (_, i) => keyName(i));
  const accessed = [...new Set(history.map(({ key }) => key).toReversed())].filter((key) => key !== undefined);
  // An earlier request matters only to later ones on the same key, so the latest keys come first.
  const keys = [...new Set([...accessed.map((key) => keyNames.indexOf(String(key))), ...keyNames.keys()])];
  return {
    clients: running.map((client) => pausedClient(system, client, keyNames, [keyName(0), ...accessed] as Plain[])),
    unsent: unsentRequests(simulation, running),
    keys: keys.filter((index) => index >= 0).slice(0, KEYS_MAX),
    overlapping: running.filter(({ open }) => open.size > 1).map(({ name }) => name),
  };
}

function pausedClient(
  system: System,
  client: Client,
  keyNames: readonly string[],
  accessed: readonly Plain[],
): PausedClient {
  const { name, process, sequence } = client;
  const state = [...client.open.values()].at(-1);
  // A client that is between two attempts may have been redirected.
  const hint = state?.waiting === false ? (system.nodes.ids[client.leader] ?? null) : null;
  const round = system.clients['workload']['rounds'].of(name);
  return {
    name,
    process: state?.process ?? process,
    sequence,
    open: state && { ...requestOf(system, name, state.operation, state.route), kind: 'open', state, hint },
    round: round && {
      operation: round.course,
      key: Math.max(0, keyNames.indexOf(round.key)),
      at: round.at,
      isOpen: state?.operation.round === round,
    },
    memory: memoryOf(system, name, accessed),
    trail: system.clients.sessions?.trailOf(name) ?? null,
  };
}

/** Asks the run's generator for the value that each variable would have now. */
function memoryOf({ clients, config }: System, client: string, keys: readonly Plain[]): ClientMemory {
  const generator = clients['workload'];
  const filled = (args: Plain): Readonly<Record<string, Plain>> =>
    generator.argumentsOf(generator.forKey({ request: '', args }, client, 0), client) as Readonly<
      Record<string, Plain>
    >;
  let { seen, contexts, kept } = NO_MEMORY;
  for (const key of keys) {
    const known = filled({ key, seen: '$seen', context: '$context' });
    seen = withValue(seen, String(key), known['seen']);
    contexts = withValue(contexts, String(key), known['context']);
  }
  for (const { keep } of [...requestsOf(config.clients?.operations), ...(config.script ?? [])])
    if (keep !== undefined) kept = withValue(kept, keep, filled({ result: `$${keep}` })['result']);
  return { seen, contexts, kept };
}

/** Lists the requests that wait for their client, then those of the script that are not yet due, and the manual ones. */
function unsentRequests(simulation: Simulation, running: readonly Client[]): SingleRequest[] {
  const { system, interventions, madeInterventions } = simulation;
  const queued = running.flatMap(({ name, queue }) =>
    queue.map(({ operation, route, session }): SingleRequest => ({
      ...requestOf(system, name, operation, route),
      ...(session && { session }),
      kind: 'queued',
    })),
  );
  const manual = interventions.slice(madeInterventions.length).filter((action) => action.do === 'request');
  return [
    ...queued,
    ...[...entriesNotYetDue(system), ...manual].map((entry): SingleRequest => ({ ...entry, kind: 'script' })),
  ];
}

/** Returns the entries of the script whose events are still to come, in order. Some may be due at this very instant. */
function entriesNotYetDue({ kernel, config, nodes }: System): ScriptedOperation[] {
  const { pending, queue, now } = kernel;
  const askingNow = queue
    .list()
    .filter(({ time, item }) => time === now && pending.kindOf(item) === PENDING.call)
    // The script is scheduled before the run, so its events have no cause.
    .filter(({ item }) => pending.subjectOf(item) === CALL.clientAsks && pending.causeOf(item) === 0)
    .map(({ item }) => kernel.clientNames[pending.nodeOf(item) - nodes.count]);
  const script = config.script ?? [];
  const dueNow = script.filter(({ at }) => at === now);
  const waiting = dueNow.filter(({ client }, i) => {
    const fromHere = dueNow.slice(i).filter((entry) => entry.client === client).length;
    return fromHere <= askingNow.filter((name) => name === client).length;
  });
  return [...waiting, ...script.filter(({ at }) => at > now).toSorted((a, b) => a.at - b.at)];
}

function requestOf(
  { nodes }: System,
  client: string,
  operation: PlannedRequest,
  route: Route,
): Omit<SingleRequest, 'kind'> {
  const { request, args, keep } = operation;
  return {
    client,
    request,
    args,
    target: route.targets.map((node) => nodes.ids[node]!),
    isCyclic: route.isCyclic === true,
    ...(keep !== undefined && { keep }),
  };
}
