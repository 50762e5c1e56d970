import type { TraceEvent, TraceLog } from '../../../../engine/index.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { isSocketPacket } from '../programs/packet-in-words.js';
import type { RunRecord } from '../record/run-record.js';
import { writtenBy } from './client-writes.js';
import type { ProvenFact } from './proven-fact.js';

const MESSAGES_MAX = 2;
/** A message passes on a write if it follows the request within this many events of cause and effect. */
const CAUSES_MAX = 4;

/**
 * Finds the messages between nodes that were dropped, for whatever reason, and that no later one has made up for. Such
 * a message counts if it passed on a client's write, or if it had no connection, which no fault in a report accounts for.
 */
export function missingMessages({ scenario, trace, steps, last }: RunRecord): ProvenFact[] {
  const nodes = new Set<unknown>(nodesOf(scenario));
  const writes = new Set(steps.filter((step) => writtenBy(step) !== undefined).map(({ event }) => event.id));
  const arrivals = Map.groupBy(
    steps.flatMap(({ received }) => received ?? []),
    routeOf,
  );
  const drops = [...trace.events(['drop'])].filter(({ id, cause, why }) => {
    const send = trace.event(cause);
    if (id > last || !nodes.has(send.node) || !nodes.has(send.peer) || isSocketPacket(send.body)) return false;
    const write = writeBehind(send, writes, trace);
    if (write === undefined && why !== 'not connected') return false;
    // A message that passes on another write need not repeat this one.
    const makesUp = (later: TraceEvent): boolean =>
      later.id >= send.id && (writeBehind(later, writes, trace) ?? write) === write;
    return arrivals.get(routeOf(send))?.some(makesUp) !== true;
  });
  const byRoute = Map.groupBy(drops, ({ cause }) => routeOf(trace.event(cause)));
  return [...byRoute.values()].slice(0, MESSAGES_MAX).map(([first]) => ({ witnesses: [{ event: first! }] }));
}

function routeOf({ node, peer, name }: TraceEvent): string {
  return `${node} ${peer} ${name}`;
}

function writeBehind(send: TraceEvent, origins: ReadonlySet<number>, trace: TraceLog): number | undefined {
  let id = send.cause;
  for (let count = 0; count < CAUSES_MAX && id > 0 && !origins.has(id); count++) id = trace.event(id).cause;
  return origins.has(id) ? id : undefined;
}
