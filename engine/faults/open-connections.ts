import { PENDING } from '../kernel/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { OpenConnection, TriggerMessage } from '../network/connections.js';
import type { Plain } from '../protocol/shape.js';

/**
 * Lists both directions of each open connection. The direction of the triggering message comes first. Otherwise, the
 * connections are in order of their last use, latest first. Those of programs precede those of handlers.
 */
export function openConnections(kernel: Kernel, message: TriggerMessage | undefined): OpenConnection[] {
  const { os, network, rules } = kernel;
  const ofPrograms = (os?.connections(message) ?? []).map((one) => ({ ...one, hold: () => holdPackets(kernel, one) }));
  const all: OpenConnection[] = [...ofPrograms, ...network.links.connections.list(message, rules.exactFaults)];
  const rank = ({ isTrigger, from }: OpenConnection): number => (isTrigger && from === message!.from ? 0 : 1);
  return all.sort((a, b) => rank(a) - rank(b));
}

/** Takes a connection's packets out of the event queue, and returns a function that delivers them. */
function holdPackets(kernel: Kernel, { from, to, name }: OpenConnection): () => void {
  const { os, pending, queue } = kernel;
  const isOnLink = (entry: number): boolean =>
    pending.kindOf(entry) === PENDING.deliver && pending.peerOf(entry) === from && pending.nodeOf(entry) === to;
  const isOnConnection = (entry: number): boolean =>
    os!.connections({ from, to, body: pending.body[entry] as Plain }).some((one) => one.isTrigger && one.name === name);
  const held = queue
    .list()
    .filter(({ item }) => isOnLink(item) && isOnConnection(item))
    .map(({ time, item }) => ({ time, entry: pending.detach(item) }));
  return () => {
    for (const { time, entry } of held) queue.push(Math.max(time, kernel.now), entry);
  };
}
