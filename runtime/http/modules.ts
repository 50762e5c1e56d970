import type * as Http from 'node:http';
import { realModule, type BuiltInModules } from '../modules/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { secureServerExports, tlsModule } from './tls.js';
import { WebSocket } from './websocket.js';

const HTTP2_FUNCTIONS = ['connect', 'createServer', 'createSecureServer', 'performServerHandshake'];

/** Each process gets its own copy of the exports, because packages that trace or mock requests replace them. */
function copyOf(name: string, replacements: object): object {
  const descriptors = Object.getOwnPropertyDescriptors(realModule(name));
  return Object.defineProperties({}, { ...descriptors, ...Object.getOwnPropertyDescriptors(replacements) });
}

function httpModule(process: SimulatedProcess): object {
  return copyOf('http', {
    WebSocket,
    setMaxIdleHTTPParsers() {},
    setGlobalProxyFromEnv() {
      throw process.refuse('http.setGlobalProxyFromEnv', 'connect to the other nodes directly');
    },
  });
}

function httpsModule(): object {
  const real = realModule<{ globalAgent: unknown }>('https');
  return copyOf('https', {
    ...secureServerExports(realModule<typeof Http>('http').Server, 'request', { ALPNProtocols: ['http/1.1'] }),
    get globalAgent() {
      return real.globalAgent;
    },
    set globalAgent(agent) {
      real.globalAgent = agent;
    },
  });
}

function http2Module(process: SimulatedProcess): object {
  const refusal = (name: string) => (): never => {
    throw process.refuse(`http2.${name}`, 'use HTTP/1.1 in simulations');
  };
  return copyOf('http2', Object.fromEntries(HTTP2_FUNCTIONS.map((name) => [name, refusal(name)])));
}

export const httpModules: BuiltInModules = { http: httpModule, https: httpsModule, http2: http2Module, tls: tlsModule };
