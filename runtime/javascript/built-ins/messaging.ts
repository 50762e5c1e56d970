import { getEventListeners } from 'node:events';
import { running } from '../process/simulated-process.js';
import { Referenced } from '../process/timers.js';

// Message ports between the parts of one process. Real ones would deliver from the real event loop.

type Listener = (value: unknown) => void;
type Transfer = readonly unknown[] | { readonly transfer?: readonly unknown[] };

/** The receiving end of a port or a broadcast channel. Messages wait until it has a listener or is started. */
class Receiver extends EventTarget {
  readonly #queue: unknown[] = [];
  /** The event listeners that stand for the listeners of `on` and `once`. */
  readonly #adapters = new Map<Listener, (event: Event) => void>();
  #onmessage: ((event: Event) => void) | null = null;
  #isStarted = false;
  readonly #reference = new Referenced();
  readonly #handle = { keepsAlive: () => this.#reference.hasRef() && getEventListeners(this, 'message').length > 0 };

  static deliver(receiver: Receiver, message: unknown): void {
    receiver.#queue.push(message);
    if (receiver.#isStarted) receiver.#dispatchLater();
  }

  static release(receiver: Receiver): void {
    running.process?.handles.delete(receiver.#handle);
  }

  static take(this: void, receiver: Receiver): { message: unknown } | undefined {
    return receiver.#queue.length === 0 ? undefined : { message: receiver.#queue.shift() };
  }

  get onmessage(): ((event: Event) => void) | null {
    return this.#onmessage;
  }

  set onmessage(listener) {
    if (this.#onmessage) this.removeEventListener('message', this.#onmessage);
    this.#onmessage = listener;
    if (listener) this.addEventListener('message', listener);
  }

  override addEventListener(...args: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...args);
    if (args[0] === 'message') this.start();
  }

  on(type: string, listener: Listener, once = false): this {
    if (!this.#adapters.has(listener)) this.#adapters.set(listener, (event) => listener(Reflect.get(event, 'data')));
    this.addEventListener(type, this.#adapters.get(listener)!, { once });
    return this;
  }

  once(type: string, listener: Listener): this {
    return this.on(type, listener, true);
  }

  off(type: string, listener: Listener): this {
    const adapter = this.#adapters.get(listener);
    if (adapter) this.removeEventListener(type, adapter);
    return this;
  }

  addListener(type: string, listener: Listener): this {
    return this.on(type, listener);
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener);
  }

  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    running.process?.handles.add(this.#handle);
    this.#queue.forEach(() => this.#dispatchLater());
  }

  ref(): this {
    this.#reference.ref();
    return this;
  }

  unref(): this {
    this.#reference.unref();
    return this;
  }

  #dispatchLater(): void {
    running.process?.setImmediate(() => {
      const next = Receiver.take(this);
      if (next) this.dispatchEvent(Object.assign(new Event('message'), { data: next.message, ports: [] }));
    });
  }
}

const peers = new WeakMap<MessagePort, MessagePort>();

class MessagePort extends Receiver {
  postMessage(message: unknown, options: Transfer = []): void {
    const transfer = [...(Symbol.iterator in options ? options : (options.transfer ?? []))];
    if (transfer.some((item) => item instanceof MessagePort)) {
      throw running.process!.refuse('postMessage to transfer a MessagePort', 'pass the port in a variable instead');
    }
    const copy: unknown = structuredClone(message, { transfer: transfer as ArrayBuffer[] });
    const peer = peers.get(this);
    if (peer) Receiver.deliver(peer, copy);
  }

  close(): void {
    const peer = peers.get(this);
    for (const port of peer ? [this, peer] : []) {
      peers.delete(port);
      Receiver.release(port);
      running.process?.setImmediate(() => port.dispatchEvent(new Event('close')));
    }
  }
}

class MessageChannel {
  readonly port1 = new MessagePort();
  readonly port2 = new MessagePort();

  constructor() {
    peers.set(this.port1, this.port2).set(this.port2, this.port1);
  }
}

/** The messaging members of `worker_threads`. The three classes are also globals. */
export function messaging(): Readonly<Record<string, unknown>> {
  const open = new Set<BroadcastChannel>();
  class BroadcastChannel extends Receiver {
    constructor(readonly name: string) {
      super();
      open.add(this);
    }

    postMessage(message: unknown): void {
      if (!open.has(this)) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      for (const other of open) {
        if (other !== this && other.name === this.name) Receiver.deliver(other, structuredClone(message));
      }
    }

    close(): void {
      open.delete(this);
      Receiver.release(this);
    }
  }
  return { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort: Receiver.take };
}
