import net from 'node:net';
import type * as Tls from 'node:tls';
import { realModule } from '../built-ins/built-in-module.js';
import { running, type SimulatedProcess } from '../process/simulated-process.js';
import { noteLimit } from '../process/limits.js';

// TLS is a plaintext stand-in. There is no handshake and no certificate is read, so every peer is authorized.

type Options = Pick<Tls.ConnectionOptions, 'ALPNProtocols' | 'servername' | 'socket' | 'host' | 'timeout'> & {
  readonly isServer?: boolean;
};
type Listener = (...args: unknown[]) => void;

const CIPHER = 'TLS_AES_256_GCM_SHA384';
const nothing = (): undefined => undefined;

/** The members that a `TLSSocket` has in addition to those of a `Socket`. */
const SECURE_MEMBERS = {
  encrypted: true,
  authorized: true,
  authorizationError: null,
  getProtocol: () => 'TLSv1.3',
  getCipher: () => ({ name: CIPHER, standardName: CIPHER, version: 'TLSv1.3' }),
  getCertificate: () => ({}),
  getPeerCertificate: () => ({}),
  getPeerX509Certificate: nothing,
  getX509Certificate: nothing,
  getSession: nothing,
  getTLSTicket: nothing,
  isSessionReused: () => false,
  disableRenegotiation: nothing,
  setMaxSendFragment: () => true,
  setServername: nothing,
  setSession: nothing,
};

/** Turns a socket into a `TLSSocket` in place. It selects HTTP/2 only if no other protocol is offered. */
export function secure(socket: net.Socket, { ALPNProtocols: offered, servername }: Options): net.Socket {
  if (socket instanceof net.Socket) noteLimit(running.process!, 'TLS');
  const protocols = Array.isArray(offered) ? offered.map(String) : [];
  const alpnProtocol = protocols.find((name) => name !== 'h2') ?? protocols[0] ?? false;
  return Object.assign(socket, SECURE_MEMBERS, { alpnProtocol, servername: servername ?? false });
}

/** Secures a client's socket, or one that has already been used for plaintext, as after STARTTLS. */
function startTls(process: SimulatedProcess, socket: net.Socket, options: Options): net.Socket {
  // The readers of the plaintext get no more data.
  Object.assign(socket.removeAllListeners('data'), { readableFlowing: null });
  const announce = (): void => {
    if (socket.destroyed) return;
    socket.emit('secure');
    if (options.isServer !== true) socket.emit('secureConnect');
  };
  if (socket.pending || socket.connecting) socket.once('connect', announce);
  else process.after(0, announce);
  return secure(socket, options);
}

/** `tls.connect`, with any of its signatures. */
export function connectTls(process: SimulatedProcess, ...args: unknown[]): net.Socket {
  const [first, second] = args;
  const options: Options = Object.assign(
    typeof first === 'object' ? {} : Number.isNaN(Number(first)) ? { path: first } : { port: first },
    typeof second === 'string' ? { host: second } : {},
    ...args.filter((argument) => typeof argument === 'object'),
  ) as Options;
  const socket = (options.socket as net.Socket | undefined) ?? net.connect(options as net.NetConnectOpts);
  const listener = args.at(-1);
  if (typeof listener === 'function') socket.once('secureConnect', listener as Listener);
  return startTls(process, socket, options);
}

/**
 * Derives a TLS server from the server of `node:net` or `node:http`. Like Node's, it can be called without `new`.
 * @param event the event of the listener that is passed to the constructor
 * @param defaults the options that apply unless the program sets them
 */
export function secureServerExports(Base: new (options: object) => net.Server, event: string, defaults: Options) {
  function Server(...args: unknown[]): net.Server {
    const options = { ...defaults, ...(typeof args[0] === 'object' ? args[0] : {}) };
    const server = Reflect.construct(
      Base,
      [options],
      (new.target as typeof Server | undefined) ?? Server,
    ) as net.Server;
    server.prependListener('connection', (socket) => secure(socket, options));
    server.on('connection', (socket) => server.emit('secureConnection', socket));
    const listener = args.at(-1);
    return typeof listener === 'function' ? server.on(event, listener as Listener) : server;
  }
  Object.setPrototypeOf(Server.prototype, Base.prototype as object);
  Object.assign(Server.prototype as object, { addContext() {}, setSecureContext() {}, setTicketKeys() {} });
  return { Server, createServer: (...args: unknown[]) => Server(...args) };
}

export function tlsModule(process: SimulatedProcess): object {
  const real = realModule<typeof Tls>('tls');
  const { DEFAULT_CIPHERS, DEFAULT_ECDH_CURVE, DEFAULT_MAX_VERSION, DEFAULT_MIN_VERSION } = real;

  function TLSSocket(socket: net.Socket = new net.Socket(), options: Options = {}): net.Socket {
    // While it loads, the package http2-wrapper reads this field of a TLSSocket that wraps an ordinary stream.
    if (!(socket instanceof net.Socket)) Object.assign(socket, { _handle: { _parentWrap: socket } });
    return startTls(process, socket, options);
  }
  Object.setPrototypeOf(TLSSocket.prototype, net.Socket.prototype);
  const isSecure = (value: Partial<Tls.TLSSocket> | null | undefined): boolean => value?.encrypted === true;
  Object.defineProperty(TLSSocket, Symbol.hasInstance, { value: isSecure });

  class SecureContext {
    readonly context = { addCACert: nothing };
  }

  return {
    DEFAULT_CIPHERS,
    DEFAULT_ECDH_CURVE,
    DEFAULT_MAX_VERSION,
    DEFAULT_MIN_VERSION,
    CLIENT_RENEG_LIMIT: real.CLIENT_RENEG_LIMIT,
    CLIENT_RENEG_WINDOW: real.CLIENT_RENEG_WINDOW,
    getCiphers: () => [...real.getCiphers()],
    ...secureServerExports(net.Server, 'secureConnection', {}),
    TLSSocket,
    SecureContext,
    connect: (...args: unknown[]) => connectTls(process, ...args),
    createSecureContext: () => new SecureContext(),
    checkServerIdentity() {},
    rootCertificates: [],
    getCACertificates: () => [],
    setDefaultCACertificates() {},
  };
}
