import type { Endpoint, EventId, InternedString, PendingIndex } from '../kernel/numbers.js';
import type { Kernel } from '../kernel/kernel.js';
import { RECEIVER_DOWN } from '../trace/record.js';
import { CHECKSUM } from './message-sender.js';
import { STATUS } from '../nodes/nodes.js';
import { isPacket } from '../programs/operating-system.js';
import type { AnyRequest } from '../protocol/ports.js';
import { REQUEST_PREFIX } from '../protocol/runtime.js';
import type { Plain } from '../protocol/shape.js';
import { LOST_WHEN, type MessageIds } from '../events/recorder.js';
import type { StepRunner } from '../nodes/step-runner.js';

/**
 * A special epoch value for a message that has arrived and is waiting in the inbox of a paused or busy node. Later
 * changes to the link do not affect it.
 */
const ARRIVED = -2;
/** A request that the CPU of a node has accepted has this epoch minus the node's incarnation, so a crash loses it. */
const ON_CPU = -3;

/** Delivers a reply to a client, or to a node that made a call. */
export type ReplyReceiver = (to: Endpoint, type: string, body: Plain, from: Endpoint, event: EventId) => void;

/**
 * The receiving side of the network. It checks each message again on arrival, and then runs the node's handler or
 * passes the message to a client.
 */
export class MessageReceiver {
  constructor(
    private readonly kernel: Kernel,
    private readonly steps: StepRunner,
    private readonly toCaller: ReplyReceiver,
  ) {}

  /** Handles a message that has reached its destination. */
  arrive(entry: PendingIndex): void {
    const { pending, nodes, network } = this.kernel;
    const to = pending.nodeOf(entry);
    const nothingInTheWay =
      to < nodes.count && nodes.isFree(to) && pending.epochOf(entry) === 0 && network.links.partitions.length === 0;
    if (nothingInTheWay && !this.isReset(entry)) this.handle(entry, to);
    else this.arriveSlowPath(entry, to);
  }

  /**
   * The slow path of `arrive`. It covers receivers that are clients or are down or paused, corrupted messages, and
   * links that may have been partitioned or reset.
   */
  private arriveSlowPath(entry: PendingIndex, to: Endpoint): void {
    const { kernel } = this;
    const { pending, nodes } = kernel;
    const lost = this.whyLost(entry, to);
    if (lost !== null) this.drop(entry, lost);
    else if (to >= nodes.count) this.deliverToCaller(entry, to);
    else if (kernel.defer(to, entry)) pending.setEpoch(entry, Math.min(ARRIVED, pending.epochOf(entry)));
    else this.handle(entry, to);
  }

  /** Returns the reason why the message could not be handled if it arrived now, or null. */
  obstacle(entry: PendingIndex): string | null {
    const { pending, nodes } = this.kernel;
    const to = pending.nodeOf(entry);
    const lost = this.whyLost(entry, to);
    const waits = to < nodes.count && nodes.paused[to] !== 0;
    return lost ?? (waits ? 'receiver is paused or busy' : null);
  }

  private whyLost(entry: PendingIndex, to: Endpoint): string | null {
    const { nodes, network, pending } = this.kernel;
    const epoch = pending.epochOf(entry);
    if (epoch !== ARRIVED && this.isReset(entry)) return 'connection reset';
    if (to < nodes.count && nodes.status[to] !== STATUS.up) return RECEIVER_DOWN;
    if (epoch === CHECKSUM) return 'checksum';
    if (epoch === ARRIVED) return null;
    if (epoch <= ON_CPU) return epoch === ON_CPU - nodes.incarnation[to]! ? null : 'receiver has restarted';
    return network.verdictAtDelivery(pending.peerOf(entry), to, epoch);
  }

  private isReset(entry: PendingIndex): boolean {
    const { os, pending } = this.kernel;
    return os !== null && os.isReset(pending.body[entry] as Plain, pending.peerOf(entry));
  }

  private handle(entry: PendingIndex, to: Endpoint): void {
    const { nodes, pending, cpus, fates } = this.kernel;
    const type = pending.subjectOf(entry);
    const body = pending.body[entry] as Plain;
    const { onMessage, onAnyMessage } = nodes.runtimes[to]!;
    const handler = onAnyMessage !== undefined && isPacket(body) ? onAnyMessage : onMessage[type];
    if (handler === undefined) return this.handleUnknownType(entry, to, type);
    if (cpus !== null && this.passToCpu(entry, to)) return;
    const from = pending.peerOf(entry);
    const message = pending.messageOf(entry);
    const isOwn = pending.isUnshared(entry) && !this.isCall(body, from);
    const event = this.recordArrival(entry, from, to, type);
    if (from >= nodes.count) fates?.arrived((body as unknown as AnyRequest).ref, to, event);
    else fates?.routes.delivered(message, to, event);
    const sender = from < nodes.count ? nodes.identities[from] : this.clientName(from);
    this.steps.run(to, event, handler, body, sender, type, isOwn);
  }

  /** The attempts of a call between parts share their arguments, which the history of the part keeps too. */
  private isCall(body: Plain, from: Endpoint): boolean {
    const { calls, nodes } = this.kernel;
    return calls !== null && from < nodes.count && !('type' in (body as object));
  }

  private handleUnknownType(entry: PendingIndex, to: Endpoint, type: InternedString): void {
    const { types, calls, notUnderstood } = this.kernel;
    const name = types.text(type);
    if (calls !== null && name.startsWith('reply:')) return this.deliverToCaller(entry, to);
    notUnderstood.set(name, (notUnderstood.get(name) ?? 0) + 1);
    this.drop(entry, 'unknown type');
  }

  /** Postpones a request until the node's CPU has done its work. Returns false if the message needs no CPU time. */
  private passToCpu(entry: PendingIndex, to: Endpoint): boolean {
    const { cpus, pending, nodes, types, queue, boundaries, now } = this.kernel;
    if (!cpus!.has(to) || pending.epochOf(entry) <= ON_CPU) return false;
    if (!types.text(pending.subjectOf(entry)).startsWith(REQUEST_PREFIX)) return false;
    const request = pending.body[entry] as AnyRequest;
    const work = cpus!.admit(to, request, now);
    boundaries!.reachedCpu(to, request.ref, work);
    if (work === null) this.drop(entry, 'CPU queue is full');
    else {
      pending.setEpoch(entry, ON_CPU - nodes.incarnation[to]!);
      queue.push(work.doneAt, entry);
      boundaries!.measureQueue(to);
    }
    return true;
  }

  /** Request handlers reply through the request's `ref`, so only programs are given the name of a client. */
  private clientName(client: Endpoint): string | undefined {
    return this.kernel.os === null ? undefined : this.kernel.endpointName(client);
  }

  private deliverToCaller(entry: PendingIndex, to: Endpoint): void {
    const { pending, types } = this.kernel;
    const type = pending.subjectOf(entry);
    const from = pending.peerOf(entry);
    const body = pending.body[entry] as Plain;
    const sender = this.kernel.nodes.originalOf(from);
    this.toCaller(to, types.text(type), body, sender, this.recordArrival(entry, from, to, type));
  }

  /** Records the delivery and removes the message from the pending events. */
  private recordArrival(entry: PendingIndex, from: Endpoint, to: Endpoint, type: InternedString): EventId {
    const { pending, recorder, statistics, os } = this.kernel;
    if (os !== null) os.latestMessage = pending.body[entry] as Plain;
    const message = pending.messageOf(entry);
    const cause = pending.causeOf(entry);
    pending.release(entry);
    statistics.delivered++;
    const event = recorder.recordDeliver(from, to, type, message, cause);
    if (from !== to) this.kernel.networkArrival = event;
    return event;
  }

  /** Drops a message on arrival. */
  drop(entry: PendingIndex, reason: string): void {
    const { pending, recorder, statistics, os } = this.kernel;
    const ids = this.idsOf(entry);
    const cause = pending.causeOf(entry);
    const body = pending.body[entry] as Plain;
    pending.release(entry);
    statistics.dropped++;
    const event = recorder.recordDrop(ids, cause, reason, LOST_WHEN.delivered);
    os?.dropped(body, ids.from, ids.to, reason === RECEIVER_DOWN, event);
  }

  private idsOf(entry: PendingIndex): MessageIds {
    const { pending } = this.kernel;
    return {
      from: pending.peerOf(entry),
      to: pending.nodeOf(entry),
      type: pending.subjectOf(entry),
      message: pending.messageOf(entry),
    };
  }
}
