import { clientOfRef } from '../operations/request-ref.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import { ProtocolFault } from '../../base/errors.js';
import type { Kernel } from '../kernel/kernel.js';
import type { MessageSender } from '../network/message-sender.js';
import type { HandlerLog } from './handler-log.js';
import type { NodeTimers } from './node-timers.js';
import type { Plain } from '../protocol/shape.js';
import { EFFECT, type CallContent, type Effects } from './effects.js';
import type { StepHooks } from './step-hooks.js';

import { NONE } from '../trace/log.js';

/** For each kind of effect, the word that describes its content in a `plain-data` violation message. */
const CONTENT_NAMES = [
  'message',
  'message',
  'timer payload',
  'reply',
  'reason',
  'redirection',
  'sync token',
  'reason',
  '',
  'reason',
  'call',
] as const;

const REPLY_TYPES: Readonly<Record<number, string>> = {
  [EFFECT.reply]: 'reply:ok',
  [EFFECT.fail]: 'reply:fail',
  [EFFECT.redirect]: 'reply:redirect',
  [EFFECT.unknown]: 'reply:unknown',
};

/** Executes the effects of a finished step in the order in which the handler requested them. */
export class StepEffects {
  constructor(
    private readonly kernel: Kernel,
    private readonly effects: Effects,
    private readonly sender: MessageSender,
    private readonly timers: NodeTimers,
    private readonly hooks: StepHooks,
    private readonly handlers: HandlerLog,
  ) {}

  wordFor(effect: number): string {
    return CONTENT_NAMES[this.effects.kind[effect]!]!;
  }

  /** Executes the effects of a node with a perfect disk. */
  perform(node: Endpoint, event: EventId, count: number): void {
    const halted = this.all(node, event, count, false);
    if (halted !== null) this.hooks.halted(node, halted, event);
  }

  /** Executes the effects of a node with a simulated disk. Its messages may have to wait for a sync. */
  performOnDisk(node: Endpoint, event: EventId, count: number, durableChanged: boolean): void {
    const { kernel } = this;
    const disk = kernel.nodes.disks[node]!;
    if (count === 0 && !durableChanged) return;
    if (durableChanged) {
      disk.disk.write(kernel.nodes.durables[node] as never);
      disk.written++;
      kernel.fates?.routes.wrote(event);
    }
    const drives = kernel.nodes.runtimes[node]!.drivesDisk;
    const waits = !drives && kernel.syncsBeforeSend && disk.synced < disk.written;
    if (waits) disk.held.push({ write: disk.written, event, sends: [] });
    const halted = this.all(node, event, count, waits);
    if (!drives && disk.synced < disk.written) this.hooks.needSync(node);
    if (halted !== null) this.hooks.halted(node, halted, event);
  }

  /**
   * Executes the effects in order. If one of them halts the node, the remaining effects are dropped.
   * @returns the reason for the halt, or null if the node did not halt
   */
  private all(node: Endpoint, event: EventId, count: number, waits: boolean): string | null {
    const { effects, sender } = this;
    for (let i = 0; i < count; i++) {
      const body = effects.body[i] as Plain;
      effects.body[i] = undefined;
      const kind = effects.kind[i]!;
      if (kind === EFFECT.send && !waits)
        sender.send(node, effects.to[i]!, effects.type[i]!, body, effects.taped[i]!, effects.bytes[i]!, event);
      else if (kind === EFFECT.halt) return body as string;
      else this.other(node, event, i, body, waits);
    }
    return null;
  }

  private other(node: Endpoint, event: EventId, i: number, body: Plain, waits: boolean): void {
    const { effects, kernel } = this;
    switch (effects.kind[i]) {
      case EFFECT.send:
        this.send(node, effects.to[i]!, effects.type[i]!, body, effects.taped[i]!, effects.bytes[i]!, event, waits);
        return;
      case EFFECT.broadcast: {
        for (const peer of kernel.nodes.peersOf(node)) {
          this.send(
            node,
            kernel.nodes.index(peer),
            effects.type[i]!,
            body,
            effects.taped[i]!,
            effects.bytes[i]!,
            event,
            waits,
          );
        }
        return;
      }
      case EFFECT.timer:
        this.timers.set(node, effects.timerName[i]!, effects.timerAfter[i]!, body, effects.timerKey[i]);
        return;
      case EFFECT.cancel:
        this.timers.cancel(node, effects.timerName[i]!, effects.timerKey[i]);
        return;
      case EFFECT.sync:
        this.hooks.requestSync(node, body, event);
        return;
      case EFFECT.call: {
        const bytes = effects.bytes[i]!;
        const request = kernel.calls!.begin(node, effects.route[i]!, body as unknown as CallContent, bytes, event);
        this.send(node, request.to, request.type, request.body, NONE, bytes, event, waits);
        return;
      }
      default:
        this.answer(node, event, i, body, waits);
    }
  }

  /** Sends a message, or holds it until the step's durable changes are synced. */
  private send(
    from: Endpoint,
    to: Endpoint,
    type: number,
    body: Plain,
    taped: number,
    bytes: number,
    event: EventId,
    waits: boolean,
  ): void {
    const { kernel } = this;
    if (waits) {
      const { held } = kernel.nodes.disks[from]!;
      const epoch = kernel.network.links.connections.sendingEpoch(from, to);
      held[held.length - 1]!.sends.push({ to, type, body, taped, bytes, epoch });
    } else {
      this.sender.send(from, to, type, body, taped, bytes, event);
    }
  }

  private answer(node: Endpoint, event: EventId, i: number, body: Plain, waits: boolean): void {
    const { effects, kernel } = this;
    const ref = effects.ref[i]!;
    const caller = this.callerOf(ref);
    if (caller < 0) {
      throw new ProtocolFault(
        'known-requests',
        `${kernel.endpointName(node)} replies to the request ${JSON.stringify(ref)}, which no client made`,
      );
    }
    const kind = effects.kind[i]!;
    const content =
      kind === EFFECT.reply
        ? { ref, result: body }
        : kind === EFFECT.redirect
          ? { ref, to: body }
          : { ref, reason: body };
    if (kind === EFFECT.reply) kernel.boundaries?.replied(node, ref);
    if (kind === EFFECT.reply) kernel.fates?.replied(ref, { value: body ?? null, time: kernel.now, isHeld: waits });
    else if (kind !== EFFECT.unknown) kernel.fates?.turnedAway(ref);
    if (kind === EFFECT.unknown && caller >= kernel.nodes.count && this.handlers.isHandlingMessage)
      kernel.declinedRefs.add(ref);
    kernel.digest.text(ref);
    const bytes = effects.bytes[i]! + ref.length;
    this.send(node, caller, kernel.types.index(REPLY_TYPES[kind]!), content, NONE, bytes, event, waits);
  }

  /** Returns the client or the node that made a request (c3 for `c3#17.1`), or -1. */
  private callerOf(ref: string): Endpoint {
    const { nodes, clientNames, calls } = this.kernel;
    const client = clientOfRef(ref);
    if (client >= 0 && client < clientNames.length) return nodes.count + client;
    const end = ref.indexOf('#');
    return end < 0 || calls === null ? NONE : nodes.index(ref.slice(0, end));
  }
}
