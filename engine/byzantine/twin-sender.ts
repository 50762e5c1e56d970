import type { Endpoint, EventId, InternedString } from '../kernel/numbers.js';
import { MessageSender } from '../network/message-sender.js';
import type { Plain } from '../protocol/shape.js';

/**
 * The sender of a run that may have twins. Handlers address identities, and this class decides which copies receive a
 * message. It is a subclass so that other runs pay nothing for it.
 */
export class TwinSender extends MessageSender {
  override send(
    from: Endpoint,
    to: Endpoint,
    ...message: [type: InternedString, body: Plain, taped: number, bytes: number, cause: EventId, isStale?: boolean]
  ): void {
    for (const receiver of this.receivers(from, to, message[0])) super.send(from, receiver, ...message);
  }

  private receivers(from: Endpoint, to: Endpoint, type: InternedString): readonly Endpoint[] {
    const { nodes, types, network } = this.kernel;
    if (nodes.isTwin(to) || types.text(type).startsWith('reply:')) return [to];
    const sender = nodes.originalOf(from);
    if (to === sender) return [from];
    const [own, theirs] = [nodes.twinned.get(sender), nodes.twinned.get(to)];
    // Two nodes that both divide their peers collude: twin talks to twin, and original to original.
    if (own && theirs) return [from === sender ? to : nodes.twinOf(to)];
    if (own && network.arePeers(from, to) && own.has(to) === (from === sender)) return [];
    if (theirs === null) return [to, nodes.twinOf(to)];
    return [theirs?.has(sender) === true ? nodes.twinOf(to) : to];
  }
}
