import { gunzipSync } from 'node:zlib';
import { UsageError } from '../../engine/errors.js';

/** What compressed files begin with. */
const PACKINGS = {
  gzip: Buffer.from([0x1f, 0x8b]),
  xz: Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a]),
  zip: Buffer.from('PK\u0003\u0004'),
  bzip2: Buffer.from('BZh'),
  zstd: Buffer.from([0x28, 0xb5, 0x2f, 0xfd]),
} as const;
export type Packing = keyof typeof PACKINGS;

/**
 * How a file is compressed that begins with these bytes; null if it is not.
 *
 * @param read what can be unpacked there
 * @throws UsageError for other kinds
 */
export function packingOf(file: string, bytes: Buffer, read: readonly Packing[]): Packing | null {
  const found = Object.entries(PACKINGS).find(([, begins]) => bytes.subarray(0, begins.length).equals(begins));
  const packing = (found?.[0] ?? null) as Packing | null;
  if (packing === null || read.includes(packing)) return packing;
  const known = read.length === 1 ? `only ${read[0]!} is read` : `${read.join(' and ')} are read`;
  throw new UsageError('compressed', `${file} is compressed with ${packing}`, `unpack it first: of these, ${known}`);
}

/** Are these the first bytes of a gzip file? @throws UsageError for other kinds of compression */
export function isGzip(file: string, bytes: Buffer): boolean {
  return packingOf(file, bytes, ['gzip']) !== null;
}

/** What to say of compressed data that end too early, or make no sense. */
export function packingProblem(file: string, packing: Packing, isCutOff: boolean): UsageError {
  return isCutOff
    ? new UsageError('compressed', `${file} is cut off: its ${packing} data end too early`, 'was it copied as a whole?')
    : new UsageError('compressed', `${file} is damaged: its ${packing} data make no sense`, 'copy or pack it again');
}

/**
 * What a gzip file holds. It has to be held as a whole, as Node unpacks piece by piece only between the steps of a program.
 *
 * @throws UsageError where it is cut off or damaged, or holds more than `bytesMax`
 */
export function gunzipped(file: string, bytes: Buffer, bytesMax: number): Buffer {
  try {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  } catch (error) {
    const code = (error as { readonly code?: string }).code;
    if (code === 'ERR_BUFFER_TOO_LARGE')
      throw new UsageError(
        'file-size',
        `${file} holds more than ${bytesMax} bytes when it is unpacked (that many are read)`,
      );
    throw packingProblem(file, 'gzip', code === 'Z_BUF_ERROR');
  }
}
