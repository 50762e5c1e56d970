import type { Endpoint } from '../kernel/numbers.js';
import { DULL, toInteger, type Choices, type Stream } from '../random/choices.js';
import type { Immutable } from '../control/memento.js';
import { ProtocolFault } from '../errors.js';
import type { Node, Random } from '../protocol/node.js';
import type { NodeId, Plain, RequestRef } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { Effects } from './effects.js';

/** Services that a handler gets at once, while it runs. */
export interface StepHost {
  readonly choices: Choices;
  endpointName(index: number): string;
  /** The index of a node, or -1. */
  nodeIndex(id: string): number;
  monotonic(node: Endpoint): Micros;
  wall(node: Endpoint): Micros;
  setTimer(node: Endpoint, name: string, after: Micros, payload: Plain, key: string | undefined): void;
  cancelTimer(node: Endpoint, name: string, key: string | undefined): void;
  mark(node: Endpoint, name: string, detail: Plain, why: string | undefined): void;
  peersOf(node: Endpoint): readonly NodeId[];
  membersOf(node: Endpoint): readonly NodeId[];
  isBug(node: Endpoint, name: string): boolean;
}

/**
 * The one `Node` that handlers see, pointed at the node that steps. It collects effects, which are carried out when the step has ended.
 * One for all nodes, as only one ever steps: a million nodes need no million facades.
 */
export class StepNode implements Node<object> {
  /** Between steps they are left over from the last one. */
  static readonly immutable: Immutable = { options: 'itself', durable: 'itself', volatile: 'itself' };
  /** -1 when no step is under way: then every call is a handler that did not end when it should have. */
  index = -1;
  id = '' as NodeId;
  options: object = {};
  durable: object = {};
  volatile: object = {};
  readonly random: Random;

  /** Effects of this step. */
  readonly effects = new Effects();

  constructor(private readonly host: StepHost) {
    this.random = new NodeRandom(this, host);
  }

  get members(): readonly NodeId[] {
    this.check();
    return this.host.membersOf(this.index);
  }

  get peers(): readonly NodeId[] {
    this.check();
    return this.host.peersOf(this.index);
  }

  isNode(name: string): name is NodeId {
    this.check();
    return this.host.nodeIndex(name) >= 0;
  }

  send(to: NodeId, message: { readonly type: string }): void {
    this.check();
    const index = this.host.nodeIndex(to);
    if (index < 0) {
      throw new ProtocolFault(
        'known-receivers',
        `${this.id} sends ${String(message?.type)} to ${JSON.stringify(to)}, which is no node`,
      );
    }
    this.effects.send(index, message);
  }

  broadcast(message: { readonly type: string }): void {
    this.check();
    this.effects.broadcast(message);
  }

  setTimer(name: string, after: Micros, payload?: unknown, key?: string): void {
    this.check();
    if (!(after >= 0 && after <= Number.MAX_SAFE_INTEGER)) {
      throw new ProtocolFault('timers', `${this.id} sets timer ${name} to ${after} µs (a number ≥ 0 was expected)`);
    }
    // Without a payload there is nothing that could still change until the step ends.
    if (payload === undefined && this.effects.timersWaiting === 0) {
      this.host.setTimer(this.index, name, Math.round(after), undefined, key);
    } else {
      this.effects.setTimer(name, Math.round(after), payload, key);
    }
  }

  cancelTimer(name: string, key?: string): void {
    this.check();
    if (this.effects.timersWaiting === 0) this.host.cancelTimer(this.index, name, key);
    else this.effects.cancelTimer(name, key);
  }

  reply(ref: string, result: unknown): void {
    this.check();
    this.effects.reply(ref, result);
  }

  fail(ref: string, reason: string): void {
    this.check();
    this.effects.fail(ref, reason);
  }

  redirect(ref: RequestRef<object>, to: NodeId | null): void {
    this.check();
    this.effects.redirect(ref, to);
  }

  sync(token?: Plain): void {
    this.check();
    this.effects.sync(token);
  }

  halt(reason: string): void {
    this.check();
    this.effects.halt(reason);
  }

  monotonic(): Micros {
    this.check();
    return this.host.monotonic(this.index);
  }

  wall(): Micros {
    this.check();
    return this.host.wall(this.index);
  }

  rarely(label: string): boolean {
    return this.random.unit(`rarely ${label}`) >= 1 - this.host.choices.rarely;
  }

  mark(name: string, detail?: Plain, why?: string): void {
    this.check();
    this.host.mark(this.index, name, detail, why);
  }

  bug(name: string): boolean {
    this.check();
    return this.host.isBug(this.index, name);
  }

  private check(): void {
    if (this.index < 0) {
      throw new ProtocolFault(
        'no-waiting',
        `a handler used its node after it had returned: handlers run to their end at once`,
      );
    }
  }
}

/** A node's labelled draws: one stream per node and label. */
class NodeRandom implements Random {
  private readonly streams: (Map<string, Stream> | undefined)[] = [];

  constructor(
    private readonly node: StepNode,
    private readonly host: StepHost,
  ) {}

  integer(label: string, min: number, max: number): number {
    if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min <= max)) {
      throw new ProtocolFault(
        'random',
        `${this.node.id} draws "${label}" from ${min} to ${max} (integers with min ≤ max were expected)`,
      );
    }
    return toInteger(this.draw(label, DULL.middle), min, max);
  }

  chance(label: string, probability: number): boolean {
    // The dull end is 0, "it did not happen": that is what shrinking prefers.
    return this.draw(label, DULL.first) >= 1 - probability;
  }

  pick<T>(label: string, items: readonly T[]): T {
    if (items.length === 0) throw new ProtocolFault('random', `${this.node.id} picks "${label}" from an empty list`);
    return items[toInteger(this.draw(label, DULL.first), 0, items.length - 1)]!;
  }

  unit(label: string): number {
    return this.draw(label, DULL.first);
  }

  private draw(label: string, dull: number): number {
    const index = this.node.index;
    if (index < 0) throw new ProtocolFault('no-waiting', `a handler drew "${label}" after it had returned`);
    const own = (this.streams[index] ??= new Map());
    let stream = own.get(label);
    if (stream === undefined) own.set(label, (stream = this.host.choices.stream(`node.${label}`, this.node.id, dull)));
    return this.host.choices.draw(stream);
  }
}
