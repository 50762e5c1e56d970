import { isRecord } from '../../../base/objects.js';
import { formatValue } from '../../../engine/content/format-plain.js';
import type { Machine } from '../../../engine/programs/operating-system.js';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { termination } from '../globals/process-exit.js';
import { assertionIn } from '../process/client-calls.js';
import { hookMistake, serializedArgument } from '../process/hook-mistake.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { Timeout } from '../process/timers.js';
import type { PeerRequestOptions } from '../program-hooks.js';
import { isLabel, labelOf, messageIn, toPacket, type Envelope, type MessagePacket } from './message-packets.js';
import { connectionsOf } from './peer-connections.js';

const TIMEOUT_MS = 1_000;
const UNNAMED = 'message';

type Handler = (message: unknown, from: string) => unknown;

interface OpenRequest {
  readonly resolve: (reply: unknown) => void;
  readonly reject: (error: Error) => void;
  readonly timer: Timeout;
}

/** Pass this function to `process.local`. */
export function messengerOf(process: SimulatedProcess): Messenger {
  const messenger = new Messenger(process);
  process.handles.add(messenger);
  return messenger;
}

/** The messages that one process exchanges through `splitbrain.send`, `request` and `onMessage`. */
class Messenger {
  /** The packet that has arrived last. The Go package tells its handler the label, and whether it is a request. */
  latest: MessagePacket | undefined;
  private handler: Handler | undefined;
  /** The messages that have arrived before the handler, as they do while a program loads its state. */
  private readonly early: { readonly packet: MessagePacket; readonly from: Machine; readonly since: Micros }[] = [];
  private readonly open = new Map<string, OpenRequest>();
  private requestCount = 0;

  constructor(private readonly process: SimulatedProcess) {
    process.waitSources.add(() =>
      this.early.slice(0, 1).map(({ packet, from, since }) => ({
        id: 'message',
        kind: 'hang',
        subject: `the message ${packet.type} from ${from.name}`,
        since,
        reason: 'the program has not called splitbrain.onMessage',
        stack: [],
      })),
    );
  }

  keepsAlive(): boolean {
    return this.handler !== undefined && !this.process.local(termination).isRequested;
  }

  listen(handler: Handler): void {
    const { process } = this;
    if (typeof handler !== 'function')
      throw hookMistake(process, `splitbrain.onMessage: expected a function, got ${formatValue(handler)}`);
    if (this.handler !== undefined)
      throw hookMistake(process, 'splitbrain.onMessage is called twice', 'handle all messages in one function');
    this.handler = handler;
    for (const { packet, from } of this.early.splice(0)) process.soon(() => this.receive(packet, from));
  }

  send(to: string, message: unknown, options?: PeerRequestOptions): void {
    if (options !== undefined) this.checkOptions('send', options);
    this.transmit(this.peer('send', to), message, options?.type ?? labelOf(message) ?? UNNAMED);
  }

  request(to: string, message: unknown, options: PeerRequestOptions = {}): Promise<unknown> {
    const { process, open } = this;
    this.checkOptions('request', options);
    const { type = labelOf(message) ?? UNNAMED, timeoutMs = TIMEOUT_MS } = options;
    // A reply to an earlier incarnation must not match a request of this one.
    const id = `${process.host.starts}.${++this.requestCount}`;
    this.transmit(this.peer('request', to), message, type, { request: id });
    return new Promise((resolve, reject) => {
      const expire = (): void => {
        open.delete(id);
        reject(timeoutError(`${to} did not answer ${type} within ${timeoutMs} ms`));
      };
      const delay = Math.ceil(timeoutMs * US_PER_MS);
      const description = `${timeoutMs} ms without an answer to ${type} from ${to}`;
      open.set(id, {
        resolve,
        reject,
        timer: new Timeout(process.timers, 'setTimeout', delay, expire, [], description),
      });
    });
  }

  /** The callback of a step in which a message arrives. */
  receive(packet: MessagePacket, from: Machine): void {
    const { handler, process } = this;
    const { request, reply } = packet.$envelope ?? {};
    process.local(connectionsOf).announce(from.name);
    this.latest = packet;
    if (reply !== undefined) this.settle(reply, packet);
    else if (handler === undefined) this.early.push({ packet, from, since: process.host.cluster.now() });
    else if (request === undefined) handler(messageIn(packet), from.name);
    else this.answer(handler, request, packet, from).catch((error: unknown) => process.uncaught(error));
  }

  private async answer(handler: Handler, id: string, packet: MessagePacket, from: Machine): Promise<void> {
    try {
      const reply = await handler(messageIn(packet), from.name);
      const own = (reply as { readonly type?: unknown } | null | undefined)?.type;
      this.transmit(from, reply, isLabel(own) && own !== packet.type ? own : `${packet.type}Reply`, { reply: id });
    } catch (error) {
      // Callers treat a failed request like a lost one, which would hide a programming error.
      const isBug = [TypeError, ReferenceError, RangeError].some((kind) => error instanceof kind);
      if (isBug || assertionIn(error) !== undefined) throw error;
      const { name, message = String(error), code } = Object(error) as NodeJS.ErrnoException;
      this.transmit(from, { name, message, code }, `${packet.type}Error`, { reply: id, isError: true });
    }
  }

  /** A late or duplicated reply finds no open request. */
  private settle(id: string, packet: MessagePacket): void {
    const request = this.open.get(id);
    if (request === undefined) return;
    this.open.delete(id);
    request.timer.close();
    const reply = messageIn(packet);
    if (packet.$envelope?.isError === true) request.reject(Object.assign(new Error((reply as Error).message), reply));
    else request.resolve(reply);
  }

  private transmit(to: Machine, message: unknown, label: string, envelope?: Envelope): void {
    const { process } = this;
    const packet = toPacket(serializedArgument(process, 'the message', message), label, envelope);
    if (process.beginCall('send', `${label} to ${to.name}`)) process.local(connectionsOf).send(to, packet);
  }

  private peer(hook: string, name: unknown): Machine {
    const { cluster, machine } = this.process.host;
    const peer = typeof name === 'string' ? cluster.machine(name) : undefined;
    if (peer?.runsPrograms === true && !peer.isClient) return peer;
    const message = `splitbrain.${hook}: expected the name of a node, got ${formatValue(name)}`;
    throw hookMistake(this.process, message, `the members are ${machine.members().join(', ')}`);
  }

  private checkOptions(hook: 'send' | 'request', options: unknown): void {
    const problem = problemWithOptions(options, hook === 'request');
    if (problem !== undefined) throw hookMistake(this.process, `splitbrain.${hook}: ${problem}`);
  }
}

/** The stack of a timer has no frame of the program, so collecting its frames would only take time. */
function timeoutError(message: string): Error {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new Error(message);
  Error.stackTraceLimit = stackTraceLimit;
  return Object.assign(error, { code: 'ETIMEDOUT' });
}

function problemWithOptions(options: unknown, hasTimeout: boolean): string | undefined {
  if (!isRecord(options)) return `expected options such as { type: 'Vote' }, got ${formatValue(options)}`;
  const { type, timeoutMs = 0 } = options;
  const known = hasTimeout ? ['type', 'timeoutMs'] : ['type'];
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) return `unknown option ${unknown}; expected ${known.join(' or ')}`;
  if (type !== undefined && !isLabel(type))
    return `type: expected a name such as RequestVote, got ${formatValue(type)}`;
  const isDuration = Number.isFinite(timeoutMs) && (timeoutMs as number) >= 0;
  return isDuration ? undefined : `timeoutMs: expected a number ≥ 0, got ${formatValue(timeoutMs)}`;
}
