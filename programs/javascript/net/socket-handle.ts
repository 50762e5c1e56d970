import { Buffer } from 'node:buffer';
import type { AddressInfo, Socket } from 'node:net';
import { US_PER_MS, type Micros } from '../../../engine/time.js';
import { programFrames } from '../process/call-site.js';
import { running, type SimulatedProcess } from '../process/simulated-process.js';
import { captureScope, Referenced } from '../process/timers.js';
import { addressInfo, canonical, destinationOf, isIpv6, UNIX_PORT } from '../../system/net/addresses.js';
import { hiddenKey, hiddenValue } from './hidden-key.js';
import { findSocketFile } from './socket-files.js';
import { errnoOf, systemError } from './system-errors.js';
import type { TcpTimeouts } from '../../system/net/prober.js';
import type { TcpConnection } from '../../system/net/tcp-connection.js';
import { TcpStack } from '../../system/net/tcp-stack.js';
import { connectionWaits, type OpenSocket } from '../../system/net/connection-waits.js';
import { trackQuery } from '../process/code-tracker.js';

const READ_BYTES_MAX = 64 * 1024;
/** The result of a `shutdown` that has nothing to wait for. */
const FINISHED_AT_ONCE = 1;
/** Linux's `tcp_keepalive_time`. */
const KEEP_ALIVE_DEFAULT_S = 7200;
/** A connect that fails without any packet takes this long, so that a loop of retries lets time pass. */
export const FAILURE_TIME: Micros = US_PER_MS;

/** An HTTP agent gives an idle socket this reader, which closes it if data comes that no request has asked for. */
const IDLE_AGENT_READER = 'freeSocketOnReadGuard';

/** Node's `net.Socket`, with the undocumented members that its handle needs. */
export interface NodeSocket extends Socket {
  _handle: unknown;
  /** Restarts the idle timeout. */
  _unrefTimer(): void;
}

interface ConnectRequest {
  oncomplete(status: number, handle: SocketHandle, request: this, readable: boolean, writable: boolean): void;
}

export type WriteCallback = (error?: Error) => void;

/** The socket that is receiving bytes straight from the event loop, and not from its buffer in a tick. */
export const polled: { socket: Socket | null } = { socket: null };

/**
 * The `_handle` of a real `net.Socket` in a simulated process. It takes the place of Node's native TCP handle, so the
 * names of its methods are Node's, and they return 0 or a negative error number. Everything above the handle, from
 * streams to the order of events, is Node's own code.
 */
export class SocketHandle extends Referenced {
  /** Node keeps this field up to date, but `readStart` and `readStop` decide whether data is delivered. */
  reading = false;
  /** Node's reader depends on native state, so it is never called. Its name shows what Node would do with data. */
  onread: { readonly name: string } | undefined;
  bytesRead = 0;
  bytesWritten = 0;
  readonly fd = -1;
  #socket: NodeSocket | undefined;
  readonly #process: SimulatedProcess;
  #scope = captureScope();
  #connection: TcpConnection | null = null;
  #isIpv6 = false;
  #localPort = 0;
  #connectRequest: ConnectRequest | null = null;
  /** The callback of a write that is waiting for room in the send buffer. */
  #blockedWrite: WriteCallback | null = null;
  /** True while a write's callback runs, in which Node sends all the writes that had to wait for that one. */
  #isDrainingQueue = false;
  #isReading = false;
  #isJustAccepted = false;
  #hasUserBuffer = false;
  #hasEnded = false;
  #isClosed = false;
  #isPollQueued = false;
  readonly #openedBy: OpenSocket['stack'];

  constructor(process: SimulatedProcess) {
    super();
    this.#process = process;
    process.handles.add(this);
    process.local(SocketHandle.#listWaits);
    this.#openedBy = process.host.cluster.locatedWaits && programFrames(true);
  }

  static #listWaits(this: void, process: SimulatedProcess): object {
    const socketOf = (handle: object): OpenSocket | [] => {
      if (!(#connection in handle) || handle.#connection === null) return [];
      const isRead = handle.keepsAlive() && ['data', 'readable'].some((name) => handle.#owner.listenerCount(name) > 0);
      const isInResponse = isRead && Boolean(Reflect.get(handle.#owner, '_httpMessage'));
      return { connection: handle.#connection, isRead, isInResponse, stack: handle.#openedBy };
    };
    return process.main.waitSources.add(() =>
      process.end === null ? connectionWaits([...process.handles].flatMap(socketOf)) : [],
    );
  }

  /** As in libuv, a pending connect or write counts even after `unref`, and a socket that is not read does not. */
  keepsAlive(): boolean {
    const isAwaitingData = this.hasRef() && this.#isReading && !this.#hasEnded;
    return isAwaitingData || this.#connectRequest !== null || this.#blockedWrite !== null;
  }

  /** The socket that Node has created around this handle. */
  get #owner(): NodeSocket {
    return (this.#socket ??= hiddenValue<NodeSocket>(this, 'owner_symbol'));
  }

  attach(connection: TcpConnection, isIpv6Socket: boolean): this {
    this.#connection = connection;
    this.#isIpv6 = isIpv6Socket;
    connection.notify = () => this.#queuePoll();
    connection.imitatesTls = () => Object.getOwnPropertySymbols(this).length > 0 && 'encrypted' in this.#owner;
    return this;
  }

  /** Node reads a socket that it has accepted only in its next iteration, even if data has completed the handshake. */
  postponeReading(): void {
    this.#isJustAccepted = true;
    this.#process.inNextIteration(() => {
      this.#isJustAccepted = false;
      this.#queuePoll();
    });
  }

  bind(address: string, port = 0): number {
    const code = this.#process.host.device(TcpStack).checkSource({ address: canonical(address), port });
    if (code === null) this.#localPort = port;
    return code === null ? 0 : errnoOf(code);
  }

  bind6(address: string, port?: number): number {
    return this.bind(address, port);
  }

  /** Without a port, the address is the path of a Unix socket. */
  connect(request: ConnectRequest, address: string, port = UNIX_PORT): number {
    if (this.#connection !== null) return errnoOf(this.#connectRequest === null ? 'EISCONN' : 'EALREADY');
    const recordedPort = port === UNIX_PORT ? this.#process.host.recorded?.socketPorts.get(address) : undefined;
    if (recordedPort !== undefined) return this.connect(request, '127.0.0.1', recordedPort);
    const name = port === UNIX_PORT ? findSocketFile(this.#process, address) : { address: destinationOf(address) };
    const { host } = this.#process;
    if (!this.#process.beginCall('connect', `to ${host.resolve(address)?.name ?? address}`)) return 0;
    const stack = host.device(TcpStack);
    const found = typeof name === 'string' ? name : stack.connect({ address: name.address, port }, this.#localPort);
    // The stack knows no listener for a socket file that a dead process has left behind.
    const result = typeof name !== 'string' && found === 'ENOENT' ? 'ECONNREFUSED' : found;
    if (typeof result === 'string') {
      this.#process.after(FAILURE_TIME, () => this.#completeConnect(request, result), 'connect');
    } else {
      this.#connectRequest = request;
      this.attach(result, isIpv6(address));
    }
    return 0;
  }

  connect6(request: ConnectRequest, address: string, port: number): number {
    return this.connect(request, address, port);
  }

  /** Takes ownership of the bytes. As in libuv, `done` is called at once unless the send buffer is full. */
  write(chunks: readonly Buffer[], done: WriteCallback): void {
    if (this.#process.end !== null) return;
    if (this.#isClosed) return done(systemError('EBADF', 'write'));
    const connection = this.#connection;
    if (connection?.state !== 'open') return done(systemError(connection?.error ?? 'EPIPE', 'write'));
    const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
    if (bytes.length > 0 && !this.#beginCall('send')) return;
    this.bytesWritten += bytes.length;
    // A program means to join the chunks that it has corked, but not those that Node has queued.
    connection.write(bytes, this.#isDrainingQueue ? chunks : undefined);
    if (connection.isSendBufferFull) this.#blockedWrite = captureScope().bind(done);
    else this.#drainQueue(done);
  }

  #drainQueue(done: WriteCallback): void {
    this.#isDrainingQueue = true;
    try {
      done();
    } finally {
      this.#isDrainingQueue = false;
    }
  }

  shutdown(request: { oncomplete(status: number): void }): number {
    // Node treats `ENOTCONN` in the same way, but only under the number that it has on the real platform.
    if (this.#connection === null) return FINISHED_AT_ONCE;
    if (this.#beginCall('close')) this.#connection.shutdown();
    this.#complete(() => request.oncomplete(0));
    return 0;
  }

  readStart(): number {
    this.#isReading = true;
    this.#queuePoll();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    return 0;
  }

  useUserBuffer(): void {
    this.#hasUserBuffer = true;
  }

  close(done?: () => void): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#process.handles.delete(this);
    if (this.#beginCall('close')) this.#connection?.close();
    if (this.#blockedWrite !== null) this.#complete(() => this.#completeWrite('ECANCELED'));
    if (done !== undefined) this.#complete(done);
  }

  reset(done: () => void): number {
    if (this.#beginCall('close')) this.#connection?.reset();
    this.close(done);
    return 0;
  }

  setKeepAlive(isEnabled: boolean, delayS: number): number {
    this.#connection?.setKeepAlive(isEnabled ? (delayS > 0 ? delayS : KEEP_ALIVE_DEFAULT_S) * 1000 * US_PER_MS : null);
    return 0;
  }

  /** Sets the socket options that Node has no API for. Built-in services use it. */
  setTimeouts(timeouts: TcpTimeouts): void {
    if (this.#connection === null) return;
    this.#connection.prober.setTimeouts(timeouts);
    this.#connection.retransmitter.userTimeout = timeouts.userTimeout;
  }

  /** Nagle's algorithm is not simulated. */
  setNoDelay(): number {
    return 0;
  }

  getsockname(out: Partial<AddressInfo>): number {
    return this.#describe(out, 'local');
  }

  getpeername(out: Partial<AddressInfo>): number {
    return this.#describe(out, 'remote');
  }

  getAsyncId(): number {
    return this.#scope.asyncId();
  }

  getProviderType(): number {
    return 0;
  }

  /** An HTTP agent calls this when it reuses a socket, so that callbacks run in the context of the new request. */
  asyncReset(): void {
    this.#scope = captureScope();
  }

  #describe(out: Partial<AddressInfo>, end: 'local' | 'remote'): number {
    const connection = this.#connection;
    if (connection === null) {
      if (end === 'remote') return errnoOf('ENOTCONN');
      Object.assign(out, addressInfo({ address: '0.0.0.0', port: this.#localPort }, false));
    } else if (connection.local.port !== UNIX_PORT && connection.remote.port !== UNIX_PORT) {
      Object.assign(out, addressInfo(connection[end], this.#isIpv6));
    }
    return 0;
  }

  /** Returns false if the process has ended. A call on a connection that has ended has no effect to interrupt. */
  #beginCall(call: 'send' | 'close'): boolean {
    const connection = this.#connection;
    if (connection === null || connection.state === 'closed') return true;
    if (call === 'send' && connection.remoteHost.devices.some(({ store }) => store)) trackQuery(this.#process);
    return this.#process.beginCall(
      call,
      `${call === 'send' ? 'to' : 'of the connection to'} ${connection.remoteHost.name}`,
    );
  }

  #complete(callback: () => void): void {
    this.#process.soon(() => this.#scope.runInAsyncScope(callback));
  }

  #queuePoll(): void {
    const process = this.#process;
    if (process.main.end !== null && process.main !== process.root) return;
    if (running.process?.root !== process.root) {
      // The kernel has timed out between steps.
      process.after(0, () => this.#queuePoll(), 'a TCP timeout');
      process.timers.flush();
    } else if (!this.#isPollQueued) {
      this.#isPollQueued = true;
      this.#complete(() => this.#poll());
    }
  }

  /** Reports one thing that has happened to the connection, so that each callback is followed by its own ticks. */
  #poll(): void {
    this.#isPollQueued = false;
    const connection = this.#connection;
    if (this.#isClosed || connection === null || connection.state === 'connecting') return;
    const request = this.#connectRequest;
    if (request !== null) {
      this.#connectRequest = null;
      this.#queuePoll();
      this.#completeConnect(request, connection.error);
    } else if (this.#isReading && !this.#isJustAccepted && !this.#hasEnded && this.#read(connection)) {
      this.#queuePoll();
    } else if (this.#blockedWrite !== null && (connection.error !== null || !connection.isSendBufferFull)) {
      this.#completeWrite(connection.error);
    }
  }

  #completeConnect(request: ConnectRequest, code: string | null): void {
    if (!this.#isClosed) request.oncomplete(code === null ? 0 : errnoOf(code), this, request, true, true);
  }

  #completeWrite(code: string | null): void {
    const done = this.#blockedWrite!;
    this.#blockedWrite = null;
    if (code !== null) return done(systemError(code, 'write'));
    this.#owner._unrefTimer();
    this.#drainQueue(done);
  }

  /** Delivers data, the end of the stream or an error, in that order of priority. Returns false if there is none. */
  #read(connection: TcpConnection): boolean {
    const socket = this.#owner;
    const target = this.#hasUserBuffer ? hiddenValue<Uint8Array>(socket, 'kBuffer') : null;
    const bytes = connection.read(target?.length ?? READ_BYTES_MAX);
    if (bytes === null && !connection.hasPeerEnded && connection.error === null) return false;
    socket._unrefTimer();
    if (bytes !== null && this.onread?.name === IDLE_AGENT_READER) {
      socket.destroy();
      return false;
    }
    if (bytes !== null) {
      this.bytesRead += bytes.length;
      const wantsMore = target === null ? push(socket, bytes) : fillUserBuffer(socket, target, bytes);
      if (!wantsMore) this.reading = this.#isReading = false;
      return true;
    }
    this.#hasEnded = true;
    if (connection.hasPeerEnded) {
      socket.push(null);
      socket.read(0);
    } else {
      socket.destroy(systemError(connection.error!, 'read'));
    }
    return true;
  }
}

function push(socket: NodeSocket, bytes: Buffer): boolean {
  polled.socket = socket;
  try {
    return socket.push(bytes);
  } finally {
    polled.socket = null;
  }
}

/** Delivers bytes to a socket with the `onread` option. Returns false if its callback wants to pause. */
function fillUserBuffer(socket: NodeSocket, target: Uint8Array, bytes: Buffer): boolean {
  const callback = hiddenValue<(size: number, to: Uint8Array) => unknown>(socket, 'kBufferCb');
  const generate = hiddenValue<(() => unknown) | null>(socket, 'kBufferGen');
  target.set(bytes);
  const wantsMore = callback.call(socket, bytes.length, target) !== false;
  const next = generate?.();
  if (next instanceof Uint8Array) Reflect.set(socket, hiddenKey(socket, 'kBuffer'), next);
  return wantsMore;
}
