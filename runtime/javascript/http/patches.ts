import type * as Http from 'node:http';
import type * as Https from 'node:https';
import realProcess from 'node:process';
import { patchFunction, patchGetter, type Patch, type PatchedCall } from '../globals/patch.js';
import { realModule } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { simulatedFetch } from './fetch.js';
import { formDataPatches } from './form-data.js';
import { parserPatches } from './parsers.js';
import { connectTls } from './tls.js';
import { WebSocket } from './websocket.js';

/** The options of Node's global agents, without the proxy that the real environment may configure. */
const GLOBAL_AGENT_OPTIONS = { keepAlive: true, scheduling: 'lifo', timeout: 5000 } as const;

type Outgoing = Http.OutgoingMessage & { _header: string };

/** Connects Node's own HTTP client and server to the simulated sockets, and gives each process its own state. */
export function httpPatches(): Patch[] {
  const http = realModule<typeof Http>('http');
  const https = realModule<typeof Https>('https');
  const httpAgent = (): Http.Agent => new http.Agent(GLOBAL_AGENT_OPTIONS);
  const httpsAgent = (): Http.Agent => new https.Agent(GLOBAL_AGENT_OPTIONS);
  const fetchOf = (process: SimulatedProcess): typeof fetch =>
    function fetch(input, init) {
      return simulatedFetch(process, input, init);
    };
  // Node loads Request, Response and Headers on first use, and starts real work when it does. No process may see that.
  void new Headers();
  return [
    ...parserPatches(),
    ...formDataPatches(),
    patchGetter(realModule('_http_agent'), 'globalAgent', (process) => process.local(httpAgent)),
    patchGetter(https, 'globalAgent', (process) => process.local(httpsAgent)),
    patchGetter(http.Agent, 'defaultMaxSockets', () => Infinity),
    patchFunction(https.Agent.prototype, 'createConnection', ({ process }, ...args) => connectTls(process, ...args)),
    patchFunction(http.OutgoingMessage.prototype, '_storeHeader', storeHeader),
    patchFunction(http.OutgoingMessage.prototype, 'write', writeBody),
    patchGetter(globalThis, 'fetch', (process) => process.local(fetchOf)),
    patchGetter(globalThis, 'WebSocket', () => WebSocket),
  ];
}

/** Node takes the `Date` header from the real clock, and caches it for a real second. */
function storeHeader({ process, self, original }: PatchedCall<Outgoing>, ...args: unknown[]): void {
  const { sendDate } = self;
  self.sendDate = false;
  try {
    original.apply(self, args);
  } finally {
    self.sendDate = sendDate;
  }
  if (!sendDate || /\r\ndate:/i.test(self._header)) return;
  self._header = `${self._header.slice(0, -'\r\n'.length)}Date: ${new Date(process.wallMs()).toUTCString()}\r\n\r\n`;
}

/**
 * Node 22 and 24 merge the writes of one tick into one HTTP chunk, and Node 20 does not. None of them does if the socket
 * is already corked, so corking it first gives the same bytes on all three.
 */
function writeBody({ self, original }: PatchedCall<Outgoing>, ...args: unknown[]): unknown {
  const { socket } = self;
  if (socket?.writableCorked === 0) {
    socket.cork();
    realProcess.nextTick(() => socket.uncork());
  }
  return original.apply(self, args);
}
