import channels from 'node:diagnostics_channel';
import type { IncomingMessage, OutgoingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { running, type SimulatedProcess } from '../process/simulated-process.js';

/** Starts to time an operation, and returns the function that publishes its performance entry. */
type Start = (entryType: 'http' | 'net', name: string) => (detail: unknown) => void;

type Message = (IncomingMessage | OutgoingMessage) & Partial<Record<string, unknown>>;
type Exchange = { readonly request: Message; readonly response: Message };

/** Reports the HTTP exchanges and TCP connects of a process, from Node's diagnostics channels. */
export function timeNetwork(process: SimulatedProcess, start: Start): void {
  const subscribe = <T>(name: string, subscriber: (message: T) => void): void => {
    const own = (message: unknown): void => void (running.process === process && subscriber(message as T));
    channels.subscribe(name, own);
    process.onDispose(() => channels.unsubscribe(name, own));
  };
  const finishers = new WeakMap<Message, (detail: unknown) => void>();
  for (const [side, name] of Object.entries({ client: 'HttpClient', server: 'HttpRequest' })) {
    subscribe<Exchange>(`http.${side}.request.start`, ({ request }) => finishers.set(request, start('http', name)));
    subscribe<Exchange>(`http.${side}.response.finish`, (exchange) =>
      finishers.get(exchange.request)?.(detailOf(exchange)),
    );
  }
  subscribe<{ readonly socket: Socket }>('net.client.socket', ({ socket }) => {
    const finish = start('net', 'connect');
    socket.prependOnceListener('connect', () => {
      if (socket.remotePort !== undefined) finish({ host: socket.remoteAddress, port: socket.remotePort });
    });
  });
}

function detailOf({ request, response }: Exchange): object {
  const headersOf = (message: Message): unknown => message['headers'] ?? (message as OutgoingMessage).getHeaders();
  const authority = (): string => String((request as OutgoingMessage).getHeader('host') ?? request['host']);
  const { method, protocol, path, url = `${String(protocol)}//${authority()}${String(path)}` } = request;
  const { statusCode, statusMessage } = response;
  return {
    req: { method, url, headers: headersOf(request) },
    res: { statusCode, statusMessage, headers: headersOf(response) },
  };
}
