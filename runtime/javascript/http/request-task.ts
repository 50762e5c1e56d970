import type { IncomingMessage, ServerResponse } from 'node:http';
import { shorten } from '../../../engine/content/format-plain.js';
import type { StackFrame } from '../../../engine/stack-frames.js';
import { US_PER_SECOND, type Micros } from '../../../engine/time.js';
import { listenSites } from '../net/server-handle.js';
import type { Task } from '../process/open-tasks.js';

/** A client that gives up after this long, as `fetch` does after five minutes, does not relieve the server. */
const PATIENT_CLIENT: Micros = 120 * US_PER_SECOND;
const PATH_MAX = 60;

interface ServerSocket {
  readonly server?: object;
  readonly destroyed: boolean;
  readonly _httpMessage?: (ServerResponse & { readonly _headerSent: boolean }) | null;
}

/** A request to an HTTP server. It is finished once its response has begun, because the rest may be a stream. */
export class RequestTask implements Task {
  private socket!: ServerSocket;
  private response: ServerSocket['_httpMessage'];
  private hasPatientClient = false;

  /** Called once the server has seen the request. An upgrade, or a request that waits in a pipeline, has no response. */
  attach(request: IncomingMessage | null): void {
    const socket = request?.socket as ServerSocket | null | undefined;
    if (socket?._httpMessage?.req === request) [this.socket, this.response] = [socket, socket._httpMessage];
  }

  subject(): string {
    const { method, url = '' } = this.response!.req;
    return `the request ${method} ${shorten(url.split('?')[0]!, PATH_MAX)}`;
  }

  state(age: Micros): ReturnType<Task['state']> {
    const { response, socket } = this;
    if (!response || response._headerSent || response.writableEnded) return 'finished';
    if (!socket.destroyed) this.hasPatientClient = age >= PATIENT_CLIENT;
    else if (!response.req.complete) return 'finished';
    return socket.destroyed && !this.hasPatientClient ? 'abandoned' : 'open';
  }

  origin(): readonly StackFrame[] | undefined {
    return listenSites.get(this.socket.server!);
  }
}
