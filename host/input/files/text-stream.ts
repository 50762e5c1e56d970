import type { Hash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { asAddressSpaceError } from '../../../base/node/address-space.js';
import { fileProblem, READ_MAX_BYTES } from './files.js';
import { compressionError, compressionOf, TextReader } from './text-reader.js';

const PIECE_BYTES = 1 << 18;

interface StreamOptions {
  /** Receives the bytes of the file as they are read, before decompression. */
  readonly checksum?: Hash | undefined;
  /** The size to which gzip data may expand. Default: no limit. */
  readonly bytesMax?: number;
}

/**
 * Streams a text file of any size, which may be compressed with gzip or xz. `-` means standard input.
 *
 * @throws UsageError during iteration, if the file is missing, damaged or not valid text
 */
export async function* textStream(file: string, options: StreamOptions = {}): AsyncGenerator<string, void> {
  const name = file === '-' ? 'standard input' : file;
  const reader = new TextReader(name, options.bytesMax);
  try {
    const source = file === '-' ? process.stdin : createReadStream(file, { highWaterMark: PIECE_BYTES });
    for await (const chunk of withoutXz(name, hashed(source, options.checksum))) yield* reader.read(chunk, false);
    yield* reader.read(Buffer.alloc(0), true);
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? fileProblem('cannot read', name, error) : error;
  }
}

/**
 * Reads all of standard input in chunks. It is asynchronous, so that Ctrl-C still works while it waits.
 *
 * @throws UsageError if the input cannot be read or is not valid text
 */
export async function standardInput(): Promise<string[]> {
  const pieces: string[] = [];
  for await (const piece of textStream('-', { bytesMax: READ_MAX_BYTES })) pieces.push(piece);
  return pieces;
}

async function* hashed(source: AsyncIterable<Buffer>, checksum: Hash | undefined): AsyncGenerator<Buffer, void> {
  for await (const chunk of source) {
    checksum?.update(chunk);
    yield chunk;
  }
}

/** The decoder of xz is only asynchronous, so it cannot be a part of `TextReader`. */
async function* withoutXz(file: string, chunks: AsyncGenerator<Buffer, void>): AsyncGenerator<Buffer, void> {
  const { value: first = Buffer.alloc(0) } = (await chunks.next()) as { readonly value?: Buffer };
  const all = (async function* (): AsyncGenerator<Buffer, void> {
    yield first;
    yield* chunks;
  })();
  if (compressionOf(first) !== 'xz') return yield* all;
  try {
    const { default: xz } = await import('xz-decompress');
    const compressed = Readable.toWeb(Readable.from(all, { objectMode: false }));
    for await (const chunk of new xz.XzReadableStream(compressed)) yield Buffer.from(chunk.buffer);
  } catch (error) {
    // xz-decompress puts its error code in the message. Code 8 means that the input is truncated.
    const isCutOff = (error as Error).message.endsWith('code 8');
    throw asAddressSpaceError(error, 'the xz decoder') ?? compressionError(file, 'xz', isCutOff);
  }
}
