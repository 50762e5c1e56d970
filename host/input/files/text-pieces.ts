import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { inheritPrivacy } from '../../../base/node/private-output.js';
import { checkSize, fileProblem, READ_MAX_BYTES } from './files.js';
import { TextReader } from './text-reader.js';

/** The chunk size. Reading in chunks supports files larger than V8's longest string (512 MB). */
const CHUNK_BYTES = 1 << 20;

/**
 * Iterates over a text file in chunks, decompressing gzip if necessary. It can be iterated more than once.
 *
 * @throws UsageError during iteration, if the file is missing, unreadable, too large or not valid text
 */
export class TextPieces implements Iterable<string> {
  constructor(
    private readonly file: string,
    private readonly pieceBytes = CHUNK_BYTES,
  ) {}

  *[Symbol.iterator](): Generator<string, void> {
    let handle: number | null = null;
    try {
      handle = openSync(this.file, 'r');
      const stats = fstatSync(handle);
      checkSize(this.file, stats.size);
      inheritPrivacy(stats);
      yield* this.read(handle);
    } catch (error) {
      throw error instanceof Error && 'syscall' in error ? fileProblem('cannot read', this.file, error) : error;
    } finally {
      if (handle !== null) closeSync(handle);
    }
  }

  private *read(handle: number): Generator<string, void> {
    const buffer = Buffer.allocUnsafe(this.pieceBytes);
    const reader = new TextReader(this.file, READ_MAX_BYTES);
    for (let isLast = false; !isLast;) {
      const length = readSync(handle, buffer, 0, buffer.length, null);
      isLast = length === 0;
      yield* reader.read(buffer.subarray(0, length), isLast);
    }
  }
}

/**
 * Lines longer than this are split, to bound memory use. The parts still exceed the parsers' own line limits, so the
 * input is rejected.
 */
const LINE_CHARS_MAX = 1 << 25;

/** Splits chunks of text into lines, without the newline characters. */
export function* linesOf(pieces: Iterable<string>): Generator<string, void> {
  let rest = '';
  for (const piece of pieces) {
    const lines = (rest + piece).split('\n');
    rest = lines.pop()!;
    yield* lines;
    if (rest.length <= LINE_CHARS_MAX) continue;
    yield rest;
    rest = '';
  }
  if (rest !== '') yield rest;
}
