import type { AddressInfo } from 'node:net';
import { noteLimit } from '../process/limits.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { captureScope, Referenced } from '../process/timers.js';
import type { Inode } from '../../system/fs/inodes.js';
import { addressInfo, isIpv6, UNIX_PORT, type Binding } from '../../system/net/addresses.js';
import { createSocketFile, removeSocketFile } from './socket-files.js';
import { SocketHandle } from './socket-handle.js';
import type { TcpConnection } from '../../system/net/tcp-connection.js';
import { TcpStack, type Listener } from '../../system/net/tcp-stack.js';
import type { StackFrame } from '../../../engine/stack-frames.js';

/** The code that made each server listen. It is recorded only in a run that locates waits. */
export const listenSites = new WeakMap<object, readonly StackFrame[]>();

/** libuv's `UV_READABLE` and `UV_WRITABLE`. */
const READABLE = 1;
const WRITABLE = 2;
const BACKLOG_DEFAULT = 511;

/** The `_handle` of a real `net.Server` in a simulated process. The names of its members are Node's. */
export class ServerHandle extends Referenced {
  /** Node sets this callback. */
  onconnection!: (status: number, client: SocketHandle) => void;
  /** Node recognises a Unix socket by the absence of this method. */
  getsockname?: (out: Partial<AddressInfo>) => number;
  readonly fd = -1;
  readonly isListening = true;
  readonly #process: SimulatedProcess;
  readonly #scope = captureScope();
  #listener: Listener | null = null;
  #file: { readonly path: string; readonly inode: Inode } | null = null;

  constructor(process: SimulatedProcess) {
    super();
    this.#process = process;
  }

  /** Binds the socket and starts to accept connections. Returns an error code if that fails. */
  open(binding: Binding): string | null {
    const accept = (connection: TcpConnection): void =>
      this.#process.soon(() => this.#scope.runInAsyncScope(() => this.#accept(connection)));
    const name = binding.port === UNIX_PORT ? createSocketFile(this.#process, binding.address) : binding;
    if (typeof name === 'string') return name;
    if ('inode' in name) this.#file = { path: binding.address, inode: name.inode };
    const listener = this.#process.host.device(TcpStack).listen({ ...binding, address: name.address, accept });
    if (typeof listener === 'string') return listener;
    this.#listener = listener;
    this.#process.handles.add(this);
    if (listener.port !== UNIX_PORT)
      this.getsockname = (out) => (Object.assign(out, addressInfo(listener, isIpv6(listener.address))), 0);
    return null;
  }

  close(): void {
    if (this.#listener !== null) this.#process.host.device(TcpStack).unlisten(this.#listener);
    if (this.#file !== null) removeSocketFile(this.#process, this.#file.path);
    this.#listener = this.#file = null;
    this.#process.handles.delete(this);
  }

  /** Connections are accepted at once, whatever the backlog is. */
  listen(backlog: number): number {
    if (backlog < BACKLOG_DEFAULT) noteLimit(this.#process, 'listen backlog');
    return 0;
  }

  /** Makes a Unix socket readable or writable for all users. */
  fchmod(mode: number): number {
    if (this.#file !== null)
      this.#file.inode.permissions |= (mode & READABLE ? 0o444 : 0) | (mode & WRITABLE ? 0o222 : 0);
    return 0;
  }

  getAsyncId(): number {
    return this.#scope.asyncId();
  }

  keepsAlive(): boolean {
    return this.hasRef();
  }

  #accept(connection: TcpConnection): void {
    if (this.#listener === null) return connection.reset();
    this.onconnection(0, new SocketHandle(this.#process).attach(connection, isIpv6(this.#listener.address)));
  }
}
