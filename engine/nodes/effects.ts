import type { Endpoint } from '../kernel/numbers.js';
import type { NodeId, Plain, Session } from '../protocol/shape.js';
import type { Micros } from '../time.js';

/** Kinds of effects. The first two carry a message. */
export const EFFECT = {
  send: 0,
  broadcast: 1,
  timer: 2,
  reply: 3,
  fail: 4,
  redirect: 5,
  sync: 6,
  halt: 7,
  cancel: 8,
  unknown: 9,
  call: 10,
} as const;

/** The parts of a call that are copied when the step ends. */
export interface CallContent {
  readonly request: string;
  readonly args: Plain;
  readonly session: Session | null;
  readonly context: Plain;
}

/** The request that a call sends. */
export interface OutgoingCall {
  readonly name: string;
  readonly args: Plain;
}

/** The destination of a call. */
export interface CallRoute {
  readonly port: string;
  readonly group: number;
  /** The node that receives the first attempt, or `NONE` if the engine chooses it. */
  readonly target: Endpoint;
  readonly timeout: Micros;
  readonly isHealthCheck: boolean;
}

/**
 * The effects requested by a handler, stored in parallel arrays. They are executed in order when the step ends. The
 * arrays are not cleared between steps, so fields that do not apply to an effect may hold stale values.
 */
export class Effects {
  count = 0;
  /**
   * The number of queued effects that set or cancel a timer. If there are any, later timer calls must be queued too, to
   * preserve their order.
   */
  timersWaiting = 0;
  readonly kind: number[] = [];
  /** The message, timer payload, result, reason, redirect target or sync token. */
  readonly body: unknown[] = [];
  /** For `send`: the receiver. */
  readonly to: Endpoint[] = [];
  /** For `reply`, `fail` and `redirect`: the request being answered. */
  readonly ref: string[] = [];
  readonly route: CallRoute[] = [];
  readonly timerName: string[] = [];
  readonly timerKey: (string | undefined)[] = [];
  readonly timerAfter: Micros[] = [];

  // The following arrays are filled in at the end of the step, when each effect's content is copied.

  /** The interned message type, or `NONE` if the content is not a message. */
  readonly type: number[] = [];
  /** The offset of the serialized content in the trace's content buffer, or `NONE`. */
  readonly taped: number[] = [];
  /** The size of the content in bytes. */
  readonly bytes: number[] = [];

  clear(): void {
    this.count = 0;
    this.timersWaiting = 0;
  }

  send(to: Endpoint, message: unknown): void {
    const at = this.count++;
    this.kind[at] = EFFECT.send;
    this.to[at] = to;
    this.body[at] = message;
  }

  broadcast(message: unknown): void {
    this.add(EFFECT.broadcast, message);
  }

  setTimer(name: string, after: Micros, payload: unknown, key: string | undefined): void {
    this.timer(EFFECT.timer, name, payload, key);
    this.timerAfter[this.count - 1] = after;
  }

  cancelTimer(name: string, key: string | undefined): void {
    this.timer(EFFECT.cancel, name, undefined, key);
  }

  reply(ref: string, result: unknown): void {
    this.ref[this.add(EFFECT.reply, result)] = ref;
  }

  fail(ref: string, reason: string): void {
    this.ref[this.add(EFFECT.fail, reason)] = ref;
  }

  redirect(ref: string, to: NodeId | null): void {
    this.ref[this.add(EFFECT.redirect, to)] = ref;
  }

  unknown(ref: string, reason: string): void {
    this.ref[this.add(EFFECT.unknown, reason)] = ref;
  }

  call(route: CallRoute, content: CallContent): void {
    this.route[this.add(EFFECT.call, content)] = route;
  }

  sync(token: Plain): void {
    this.add(EFFECT.sync, token);
  }

  halt(reason: string): void {
    this.add(EFFECT.halt, reason);
  }

  private timer(kind: number, name: string, payload: unknown, key: string | undefined): void {
    const at = this.add(kind, payload);
    this.timersWaiting++;
    this.timerName[at] = name;
    this.timerKey[at] = key;
  }

  private add(kind: number, body: unknown): number {
    const at = this.count++;
    this.kind[at] = kind;
    this.body[at] = body;
    return at;
  }
}
