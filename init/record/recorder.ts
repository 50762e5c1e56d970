// `init --record` preloads this module into every Node process and thread of the user's command. It appends each HTTP
// exchange to a file at once, because test runners end their workers without warning.

import { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { openSync, writeSync } from 'node:fs';
import { ServerResponse, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { BODY_BYTES_MAX, preloadOption, RECORDER_VARIABLE, sealed, type RecorderSettings } from './recorder-files.js';

type Method = (...args: unknown[]) => unknown;

const variable = process.env[RECORDER_VARIABLE];
const settings = JSON.parse(variable ?? '{}') as RecorderSettings;
// Tests replace clocks and file functions with fakes.
const [now, open, write] = [process.hrtime.bigint.bind(process.hrtime), openSync, writeSync];
const watched = new WeakSet<ServerResponse>();
let file: number | undefined;

/** Collects a body, up to just over its limit. */
class Body {
  private readonly chunks: Buffer[] = [];
  private bytes = 0;

  add(chunk: unknown, encoding: unknown): void {
    const isData = typeof chunk === 'string' || ArrayBuffer.isView(chunk);
    if (!isData || this.bytes > BODY_BYTES_MAX) return;
    const copy = Buffer.from(chunk as string, typeof encoding === 'string' ? (encoding as BufferEncoding) : undefined);
    this.chunks.push(copy);
    this.bytes += copy.length;
  }

  toJSON(): string | undefined {
    return this.bytes > BODY_BYTES_MAX ? undefined : Buffer.concat(this.chunks).toString('base64');
  }
}

/** Replaces a method with one that gets the object, the arguments, and a function that calls the original. */
function wrap<T extends object>(
  target: T,
  name: string,
  around: (self: T, args: unknown[], proceed: () => unknown) => unknown,
): void {
  const original = Reflect.get(target, name) as Method;
  Reflect.set(target, name, function (this: T, ...args: unknown[]) {
    return around(this, args, () => original.apply(this, args));
  });
}

/** Middleware wraps the methods later, so this sees the bytes as they are sent, perhaps compressed. */
function watch(response: ServerResponse): void {
  const request = response.req as IncomingMessage | undefined;
  // Libraries that fake outside hosts create responses without a request.
  if (!request?.method || !request.url || watched.has(response)) return;
  watched.add(response);
  // Routers and middleware change the URL and the headers.
  const head = { startNs: String(now()), method: request.method, url: request.url, headers: { ...request.headers } };
  const [body, replyBody] = [new Body(), new Body()];
  let hasEnded = false;
  wrap(request, 'push', (_, [chunk, encoding], proceed) => {
    body.add(chunk, encoding);
    return proceed();
  });
  wrap(response, 'write', (_, [chunk, encoding], proceed) => {
    if (!hasEnded) replyBody.add(chunk, encoding);
    return proceed();
  });
  wrap(response, 'end', (_, [chunk, encoding], proceed) => {
    if (hasEnded) return proceed();
    hasEnded = true;
    replyBody.add(chunk, encoding);
    const result = proceed();
    // `getHeaders` lacks those that were passed to `writeHead`.
    const replyHead: unknown = Reflect.get(response, '_header');
    append({ ...head, body, status: response.statusCode, replyHead, replyBody });
    return result;
  });
}

function append(exchange: object): void {
  try {
    file ??= open(join(settings.folder, `${process.pid}-${threadId}.log`), 'a');
    write(file, `${sealed(JSON.stringify(exchange), settings.key)}\n`);
  } catch {
    // A server that outlives the recording must go on serving.
  }
}

/** Keeps the recorder in a child process that is given an environment of its own. */
function passOn(options: { envPairs?: string[] }): void {
  const pairs = options.envPairs ?? [];
  const given = pairs.find((pair) => pair.startsWith('NODE_OPTIONS=')) ?? 'NODE_OPTIONS=';
  const option = preloadOption(settings.recorder);
  options.envPairs = [
    ...pairs.filter((pair) => pair !== given && !pair.startsWith(`${RECORDER_VARIABLE}=`)),
    given.includes(option) ? given : `${given} ${option}`,
    `${RECORDER_VARIABLE}=${variable}`,
  ];
}

if (variable !== undefined) {
  subscribe('http.server.request.start', (message) => watch((message as { response: ServerResponse }).response));
  // Fastify's `inject` has no server, but gives its response a dummy socket.
  wrap(ServerResponse.prototype, 'assignSocket', (response, _, proceed) => {
    watch(response);
    return proceed();
  });
  wrap(ChildProcess.prototype, 'spawn', (_, [options], proceed) => {
    passOn(options as { envPairs?: string[] });
    return proceed();
  });
}
