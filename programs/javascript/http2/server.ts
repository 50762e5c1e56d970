import { EventEmitter } from 'node:events';
import type * as Http from 'node:http';
import type * as Http2 from 'node:http2';
import type * as Net from 'node:net';
import { US_PER_MS } from '../../../engine/time.js';
import { CLIENT_PREFACE } from '../../system/http2/frames.js';
import { realModule } from '../built-ins/built-in-module.js';
import { requireFunction } from '../globals/node-error.js';
import { secure } from '../http/tls.js';
import { emitRequest } from './compatibility.js';
import type { SessionOptions } from './connection.js';
import { optionalObject, requireInteger } from './errors.js';
import { ServerHttp2Session } from './server-session.js';
import type { ServerHttp2Stream } from './server-stream.js';
import type { Environment } from './session-link.js';
import type { Transport } from './session.js';
import { packSettings, UINT32_MAX } from './settings.js';

const UNKNOWN_PROTOCOL_TIMEOUT_MS = 10_000;
const UNKNOWN_PROTOCOL_RESPONSE =
  'HTTP/1.0 403 Forbidden\r\nContent-Type: text/plain\r\n\r\nThis server requires HTTP/2, because allowHTTP1 is not set.\n';

type ServerOptions = SessionOptions &
  Http2.ServerOptions & { readonly allowHTTP1?: boolean; readonly http1Options?: object };
type Server = Net.Server & { timeout: number };
type StreamArguments = Parameters<typeof emitRequest>[2];

/** `http2.createServer`, with any of its signatures. */
export function createServer(environment: Environment, ...args: unknown[]): Net.Server {
  const [given, onRequest] = typeof args[0] === 'function' ? [undefined, args[0]] : args;
  const options = serverOptions(given);
  const server = new (realModule<typeof Net>('net').Server)({ allowHalfOpen: false, ...options });
  return server.on('connection', addHttp2(environment, server, options, onRequest));
}

/**
 * `http2.createSecureServer`. Simulated TLS has no handshake, so the first bytes of a connection take the place of ALPN.
 * The server is one of `node:http`, which gives it everything that `allowHTTP1` needs.
 */
export function createSecureServer(environment: Environment, given: unknown, onRequest: unknown): Net.Server {
  const options = serverOptions(given);
  const { Http1IncomingMessage: IncomingMessage, Http1ServerResponse: ServerResponse } = options;
  const server = new (realModule<typeof Http>('http').Server)({
    ...options,
    IncomingMessage,
    ServerResponse,
    ...options.http1Options,
  });
  const serveHttp1 = server.listeners('connection')[0] as (socket: Net.Socket) => void;
  const serveHttp2 = addHttp2(environment, server, options, onRequest);
  server.removeAllListeners('connection').on('connection', (socket: Net.Socket) => {
    const onError = (error: Error): boolean => server.emit('tlsClientError', error, socket);
    socket.allowHalfOpen = false;
    const negotiate = (bytes: Buffer): void => {
      // Two bytes tell `PRI` from `POST`, `PUT` and `PATCH`.
      if (bytes.length < 2) return void socket.once('data', (more: Buffer) => negotiate(Buffer.concat([bytes, more])));
      const isHttp2 = CLIENT_PREFACE.startsWith(bytes.toString('latin1', 0, CLIENT_PREFACE.length));
      socket.pause().unshift(bytes);
      if (isHttp2 || options.allowHTTP1 === true) socket.off('error', onError);
      server.emit('secureConnection', secure(socket, { ALPNProtocols: [isHttp2 ? 'h2' : 'http/1.1'] }));
    };
    socket.on('error', onError).once('data', negotiate);
  });
  server.on('secureConnection', (socket: Net.Socket & Transport) => {
    if (socket.alpnProtocol === 'h2') return serveHttp2(socket);
    if (options.allowHTTP1 === true) return void (serveHttp1.call(server, socket), socket.resume());
    if (server.emit('unknownProtocol', socket)) return;
    const timeoutMs = options.unknownProtocolTimeout ?? UNKNOWN_PROTOCOL_TIMEOUT_MS;
    environment.process.after(timeoutMs * US_PER_MS, () => socket.destroy(), 'unknownProtocolTimeout').unref();
    socket.resume().end(UNKNOWN_PROTOCOL_RESPONSE);
  });
  return Object.assign(server, { addContext() {}, setSecureContext() {}, setTicketKeys() {} });
}

function serverOptions(given: unknown): ServerOptions {
  const options = optionalObject(given as ServerOptions, 'options');
  for (const name of ['maxSessionInvalidFrames', 'maxSessionRejectedStreams', 'unknownProtocolTimeout'] as const)
    if (options[name] !== undefined) requireInteger(options[name], name, 0, UINT32_MAX);
  return { ...options, settings: optionalObject(options.settings, 'options.settings') };
}

/** Adds the members and events of an HTTP/2 server. Returns the function that starts a session on a socket. */
function addHttp2(environment: Environment, base: Net.Server, options: ServerOptions, onRequest: unknown) {
  const sessions = new Set<ServerHttp2Session>();
  const close = base.close.bind(base);
  const server: Server = Object.assign(base, {
    timeout: 0,
    close(callback?: (error?: Error) => void): Net.Server {
      close(callback);
      for (const session of sessions) session.close();
      return base;
    },
    setTimeout(ms: number, callback?: unknown): Server {
      server.timeout = ms;
      return callback === undefined ? server : server.on('timeout', requireFunction(callback));
    },
    updateSettings(settings?: Http2.Settings): void {
      packSettings(settings);
      options.settings = { ...options.settings, ...settings };
    },
    [EventEmitter.captureRejectionSymbol]: answerRejection,
  });
  // Requests and responses are created only for a program that listens for them.
  server.on('newListener', function onListener(event: unknown) {
    if (event !== 'request') return;
    server
      .off('newListener', onListener)
      .on('stream', (...args: StreamArguments) => emitRequest(server, options, args));
  });
  if (typeof onRequest === 'function') server.on('request', onRequest as () => void);
  return (socket: Transport): void => {
    const session = new ServerHttp2Session(environment, options, socket, server);
    sessions.add(session.once('close', () => sessions.delete(session)));
    session.on('stream', (...args: StreamArguments) => server.emit('stream', ...args));
    session.on('priority', (...args: unknown[]) => server.emit('priority', ...args));
    session.on('error', (error: Error) => server.emit('sessionError', error, session));
    if (server.timeout) session.setTimeout(server.timeout, () => server.emit('timeout', session) || session.destroy());
    server.emit('session', session);
  };
}

/** Handles the rejection of an asynchronous listener, if the program has set `captureRejections`. */
function answerRejection(this: Server, error: Error, event: unknown, ...args: unknown[]): void {
  if (event === 'stream') {
    const stream = args[0] as ServerHttp2Stream;
    if (stream.headersSent) stream.destroy(error);
    else stream.respond({ ':status': 500 }, { endStream: true });
  } else if (event === 'request') {
    const response = args[1] as Http2.Http2ServerResponse;
    if (response.headersSent || response.writableEnded) return void response.destroy();
    for (const name of response.getHeaderNames()) response.removeHeader(name);
    Object.assign(response, { statusCode: 500 }).end('Internal Server Error');
  } else {
    this.emit('error', error);
  }
}
