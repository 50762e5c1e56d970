import type { NodeTimers } from '../nodes/node-timers.js';
import { US_PER_MS, type Micros } from '../time.js';
import { messagesInFlight, type MessageHolders } from './messages-in-flight.js';

const LATENCY_AFTER_SCRIPT: Micros = 10 * US_PER_MS;

interface FrozenSystem extends MessageHolders {
  readonly timers: NodeTimers;
}

/** Lets manual clocks run by themselves. All messages, including those in flight, then arrive within `latency`. */
export function unfreeze(system: FrozenSystem, latency: Micros): void {
  const { clocks, network, queue, pending, now } = system.kernel;
  system.timers.leaveManualClocks();
  clocks.startRunning(now);
  network.links.addRule({ rule: { latency: { constant: latency } } });
  for (const { entry, time } of messagesInFlight(system)) {
    if (entry !== null && time !== null) queue.push(Math.min(time, now + latency), pending.detach(entry));
  }
  network.links.expectArrivalsBy(now + latency);
}

/**
 * Ends the standstill of a script before programs must recover, answer final reads or finish their calls. Nobody advances
 * their clocks or delivers their messages from then on, so correct code would seem to hang.
 */
export function unfreezePrograms(system: FrozenSystem): void {
  const { clocks, held, nodes, now, os } = system.kernel;
  if (os === null || !clocks.areManual) return;
  for (let node = 0; node < nodes.count; node++) held.holdOwnMessages(node, now);
  unfreeze(system, LATENCY_AFTER_SCRIPT);
}
