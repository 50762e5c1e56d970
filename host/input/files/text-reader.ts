import { createRequire } from 'node:module';
import type * as Minizlib from 'minizlib';
import { UsageError } from '../../../base/errors.js';
import { TextDecoding } from '../../../base/text-decoding.js';

/** The magic bytes of each compression format. */
const MAGIC_BYTES = {
  gzip: Buffer.from([0x1f, 0x8b]),
  xz: Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a]),
  zip: Buffer.from('PK\u0003\u0004'),
  bzip2: Buffer.from('BZh'),
  zstd: Buffer.from([0x28, 0xb5, 0x2f, 0xfd]),
} as const;
type Compression = keyof typeof MAGIC_BYTES;
/** A table may begin with the site `PAR1`, so this includes the first byte of a page's header, which is no text. */
const PARQUET_START = Buffer.from('PAR1\u0015');
const MAGIC_BYTES_MAX = 5;

/** Gzip expands data up to a thousandfold, so this bounds the memory that one step takes. */
const COMPRESSED_STEP_BYTES = 1 << 16;
const NO_BYTES = Buffer.alloc(0);

/** Returns the compression format that a file's first bytes name, if any. */
export function compressionOf(start: Buffer): Compression | undefined {
  const formats = Object.keys(MAGIC_BYTES) as Compression[];
  return formats.find((format) => start.subarray(0, MAGIC_BYTES[format].length).equals(MAGIC_BYTES[format]));
}

/** Returns the error for compressed data that is truncated or corrupt. */
export function compressionError(file: string, format: Compression, isCutOff: boolean): UsageError {
  return isCutOff
    ? new UsageError(
        'compressed',
        `${file} is truncated: the ${format} data ends too early`,
        'check that the file was copied completely',
      )
    : new UsageError('compressed', `${file} is corrupt: it is not valid ${format} data`, 'copy or compress it again');
}

/**
 * Turns the bytes of an input into text, in chunks of any size and in constant memory. The input may be compressed with
 * gzip. Its methods throw a UsageError if the input is damaged, too large or not valid text.
 */
export class TextReader {
  /** The first bytes, until they suffice to tell the format. Null afterwards. */
  private start: Buffer | null = NO_BYTES;
  private gunzip: Minizlib.Gunzip | undefined;
  private readonly expanded: Buffer[] = [];
  private expandedBytes = 0;
  private decoding: TextDecoding | undefined;

  /** @param bytesMax the size to which compressed data may expand */
  constructor(
    private readonly file: string,
    private readonly bytesMax = Infinity,
  ) {}

  /** Yields the text of a chunk. It keeps no reference to the chunk, and never yields an empty string. */
  *read(chunk: Buffer, isLast: boolean): Generator<string, void> {
    const bytes = this.start === null ? chunk : this.begin(Buffer.concat([this.start, chunk]), isLast);
    for (const plain of this.decompressed(bytes, isLast)) {
      if (plain.length === 0) continue;
      this.decoding ??= this.newDecoding(plain);
      const text = this.decoding.decode(plain);
      if (text !== '') yield text;
    }
    if (isLast) this.decoding?.end();
  }

  private newDecoding(start: Buffer): TextDecoding {
    if (start.subarray(0, PARQUET_START.length).equals(PARQUET_START))
      throw new UsageError(
        'encoding',
        `${this.file} is a Parquet file, but only text can be read`,
        `convert it to CSV, as in: duckdb -c "COPY (FROM 'in.parquet') TO 'out.csv'"`,
      );
    return new TextDecoding(this.file, start);
  }

  /** Returns the bytes that can be processed, which are none until the format is known. */
  private begin(start: Buffer, isLast: boolean): Buffer {
    this.start = start.length < MAGIC_BYTES_MAX && !isLast ? start : null;
    if (this.start !== null) return NO_BYTES;
    const format = compressionOf(start);
    if (format === 'gzip') this.gunzip = this.newGunzip();
    else if (format !== undefined)
      throw new UsageError('compressed', `${this.file} is compressed with ${format}`, 'decompress it, or use gzip');
    return start;
  }

  /** Node's own streams are only asynchronous. minizlib drives the same zlib synchronously, and is loaded if needed. */
  private newGunzip(): Minizlib.Gunzip {
    const { Gunzip } = createRequire(import.meta.url)('minizlib') as typeof Minizlib;
    const gunzip = new Gunzip({});
    gunzip.on('data', (bytes) => this.expanded.push(bytes));
    gunzip.on('error', (error) => {
      throw compressionError(this.file, 'gzip', (error as Minizlib.ZlibError).code === 'Z_BUF_ERROR');
    });
    return gunzip;
  }

  private *decompressed(bytes: Buffer, isLast: boolean): Generator<Buffer, void> {
    if (this.gunzip === undefined) return yield bytes;
    for (let at = 0; at < bytes.length; at += COMPRESSED_STEP_BYTES) {
      this.gunzip.write(bytes.subarray(at, at + COMPRESSED_STEP_BYTES));
      yield* this.takeExpanded();
    }
    if (isLast) this.gunzip.end();
    yield* this.takeExpanded();
  }

  private takeExpanded(): Buffer[] {
    for (const { length } of this.expanded) this.expandedBytes += length;
    if (this.expandedBytes <= this.bytesMax) return this.expanded.splice(0);
    const message = `${this.file} is too large: it expands to more than the limit of ${this.bytesMax} bytes`;
    throw new UsageError('file-size', message);
  }
}
