import type { IncomingMessage } from 'node:http';
import type { Readable, Transform } from 'node:stream';
import type * as Zlib from 'node:zlib';
import { builtIn } from '../built-ins/built-ins.js';
import { running, type SimulatedProcess } from '../process/simulated-process.js';
import { networkError } from './fetch-exchange.js';

/** The bytes of a response body that are read ahead of the program. */
const BUFFERED_BYTES_MAX = 64 * 1024;

type Decoder = (zlib: typeof Zlib) => Transform;

const unzip: Decoder = (zlib) => zlib.createUnzip({ finishFlush: zlib.constants.Z_SYNC_FLUSH });
const DECODERS = new Map<string, Decoder>([
  ['gzip', unzip],
  ['x-gzip', unzip],
  ['deflate', unzip],
  ['br', (zlib) => zlib.createBrotliDecompress({ finishFlush: zlib.constants.BROTLI_OPERATION_FLUSH })],
  ['zstd', (zlib) => zlib.createZstdDecompress({ finishFlush: zlib.constants.ZSTD_e_flush })],
]);

/** Decompresses a body. Like Node's `fetch`, it accepts compressed data that is empty or cut short. */
function decoded(process: SimulatedProcess, incoming: IncomingMessage): Readable {
  const decoder = DECODERS.get(incoming.headers['content-encoding']?.toLowerCase() ?? '');
  return decoder === undefined ? incoming : incoming.pipe(decoder(builtIn(process, 'zlib') as typeof Zlib));
}

/** Returns the `body` of a response to `fetch`. */
export function bodyStream(
  process: SimulatedProcess,
  incoming: IncomingMessage,
  signal: AbortSignal | null,
): ReadableStream {
  const source = decoded(process, incoming);
  let isStopped = false;
  const stop = (): void => {
    isStopped = true;
    incoming.destroy();
  };

  function start(controller: ReadableByteStreamController): void {
    const fail = (error: Error): void => {
      stop();
      controller.error(signal?.aborted ? signal.reason : new TypeError('terminated', { cause: networkError(error) }));
    };
    // The connection may have failed between the arrival of the head and this call.
    if (incoming.destroyed) return fail(incoming.errored ?? new Error('aborted'));
    for (const stream of new Set([incoming, source])) stream.on('error', fail);
    source.on('data', (chunk: Buffer) => {
      if (isStopped) return;
      // The stream takes over the memory of a chunk, which a Buffer may share with others.
      controller.enqueue(new Uint8Array(chunk));
      if (controller.desiredSize! <= 0) source.pause();
    });
    source.on('end', () => {
      if (isStopped) return;
      controller.close();
      (controller.byobRequest as { respond(bytes: number): void } | null | undefined)?.respond(0);
    });
  }

  // Node also cancels the body of a cloned response that is garbage-collected, which happens outside any step.
  const cancel = (): void => (running.process === process ? stop() : undefined);
  const pull = (): void => void source.resume();
  return new ReadableStream({ type: 'bytes', start, pull, cancel }, { highWaterMark: BUFFERED_BYTES_MAX });
}
