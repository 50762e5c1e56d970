import type * as Http from 'node:http';
import type * as Https from 'node:https';
import realProcess from 'node:process';
import { patchFunction, patchGetter, type Patch, type PatchedCall } from '../globals/patch.js';
import { realModule } from '../built-ins/built-in-module.js';
import { hiddenValue } from '../net/hidden-key.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { simulatedFetch } from './fetch.js';
import { formDataPatches } from './form-data.js';
import { parserPatches } from './parsers.js';
import { connectTls } from './tls.js';
import { WebSocket } from './websocket.js';

/** The options of Node's global agents, without the proxy that the real environment may configure. */
const GLOBAL_AGENT_OPTIONS = { keepAlive: true, scheduling: 'lifo', timeout: 5000 } as const;

type HeaderList = Record<string, unknown> | readonly unknown[] | null | undefined;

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
function storeHeader(
  { process, self, original }: PatchedCall<Http.OutgoingMessage>,
  line: string,
  headers: HeaderList,
): void {
  if (!self.sendDate) return void original.call(self, line, headers);
  const date = new Date(process.wallMs()).toUTCString();
  // Node recognises the table of `setHeader` by its identity.
  const table = hiddenValue<Record<string, unknown> | null>(self, 'kOutHeaders');
  const isAddedToTable = table !== null && headers === table && !('date' in table);
  if (isAddedToTable) table['date'] = ['Date', date];
  self.sendDate = false;
  try {
    original.call(self, line, table !== null && headers === table ? table : withDate(headers, date));
  } finally {
    self.sendDate = true;
    if (isAddedToTable) delete table['date'];
  }
}

/** Appends a `Date` header, unless there is one, to any form of headers that `writeHead` accepts. */
function withDate(headers: HeaderList, date: string): HeaderList {
  const isDate = (name: unknown): boolean => String(name).toLowerCase() === 'date';
  if (!Array.isArray(headers)) return Object.keys(headers ?? {}).some(isDate) ? headers : { ...headers, Date: date };
  const list = headers as readonly unknown[];
  if (Array.isArray(list[0]))
    return (list as unknown[][]).some(([name]) => isDate(name)) ? list : [...list, ['Date', date]];
  return list.some((name, index) => index % 2 === 0 && isDate(name)) ? list : [...list, 'Date', date];
}

/**
 * Whether Node merges the writes of one tick into one HTTP chunk depends on its version. No version does so if the
 * socket is already corked, so corking it first lets a stored run repeat on a later one.
 */
function writeBody({ self, original }: PatchedCall<Http.OutgoingMessage>, ...args: unknown[]): unknown {
  const { socket } = self;
  if (socket?.writableCorked === 0) {
    socket.cork();
    realProcess.nextTick(() => socket.uncork());
  }
  return original.apply(self, args);
}
