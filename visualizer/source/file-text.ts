import { decodeText } from '../../base/text-decoding.js';
import { hasTextExtension, unknownFileError } from '../../analysis/diagnosis/repro/file-kind.js';

/** The file size limit, which is close to the maximum string length in browsers. */
const BYTES_MAX = 500_000_000;

/**
 * Reads a file as the CLI does: UTF-8, or UTF-16 with a byte-order mark, optionally gzipped.
 *
 * @throws Error if the file is too large, corrupt or not text.
 */
export async function fileText(file: File): Promise<string> {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const isPacked = first === 0x1f && second === 0x8b;
  const bytes = new Uint8Array(await (isPacked ? await unpacked(file) : notTooLarge(file)).arrayBuffer());
  try {
    return decodeText(file.name, bytes).replace(/^\ufeff/, '');
  } catch (error) {
    throw hasTextExtension(file.name) ? error : unknownFileError(file.name);
  }
}

function notTooLarge<T extends { readonly size: number }>(file: T): T {
  if (file.size <= BYTES_MAX) return file;
  throw new Error(`the file is larger than ${BYTES_MAX / 1_000_000} MB; use the command line instead`);
}

async function unpacked(file: Blob): Promise<Blob> {
  const reader = file.stream().pipeThrough(new DecompressionStream('gzip')).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  for (let size = 0; ;) {
    const { value } = await reader.read().catch(() => {
      throw new Error('the gzip file is corrupt or truncated');
    });
    if (value === undefined) return new Blob(chunks);
    chunks.push(value);
    size = notTooLarge({ size: size + value.length }).size;
  }
}
