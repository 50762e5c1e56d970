import { UsageError } from './errors.js';

interface Decoder {
  readonly encoding: string;
  decode(bytes: Uint8Array, options: { stream: boolean }): string;
}

/** Node and browsers both have this class, but `base/` is compiled without their types. */
declare const TextDecoder: new (encoding: string, options: { fatal: true; ignoreBOM: true }) => Decoder;

/** The number of bytes that an incomplete character of UTF-8 can have. */
const INCOMPLETE_BYTES_MAX = 3;
/** The most bytes that are searched for an invalid one, which is slow. */
const STEP_BYTES = 1 << 20;
const HINT = 'save the file as UTF-8, or convert it, as in: iconv -f windows-1252 -t utf-8';

/** Returns the encoding that a file's byte-order mark names, or else UTF-8. PowerShell's `>` writes UTF-16. */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes a whole file, and keeps its byte-order mark.
 *
 * @throws UsageError with the position of the first invalid byte
 */
export function decodeText(file: string, bytes: Uint8Array): string {
  const decoding = new TextDecoding(file, bytes);
  const text = decoding.decode(bytes);
  decoding.end();
  return text;
}

/**
 * Decodes a file that arrives in chunks. An invalid byte is an error, because replacing it could make two different
 * values equal.
 */
export class TextDecoding {
  private readonly decoder: Decoder;
  private line = 1;
  private column = 1;
  /** The last bytes of the earlier chunks, in which an invalid character may have begun. */
  private tail: number[] = [];

  /** @param start at least the first two bytes of the file, if it has as many */
  constructor(
    private readonly file: string,
    start: Uint8Array,
  ) {
    this.decoder = strictDecoder(encodingOf(start));
  }

  /** @throws UsageError with the position of the first invalid byte */
  decode(chunk: Uint8Array): string {
    let text = '';
    for (let at = 0; at < chunk.length; at += STEP_BYTES) text += this.step(chunk.subarray(at, at + STEP_BYTES), false);
    return text;
  }

  /** @throws UsageError if the file ends in the middle of a character */
  end(): void {
    this.step(new Uint8Array(), true);
  }

  private step(chunk: Uint8Array, isLast: boolean): string {
    let text: string;
    try {
      text = this.decoder.decode(chunk, { stream: !isLast });
    } catch (error) {
      throw (error as Error).name === 'TypeError' ? this.invalid(chunk) : error;
    }
    this.moveOver(text);
    this.tail = [...this.tail, ...chunk.subarray(-INCOMPLETE_BYTES_MAX)].slice(-INCOMPLETE_BYTES_MAX);
    return text;
  }

  /** The decoder does not say where it failed, so this repeats the chunk one byte at a time. */
  private invalid(chunk: Uint8Array): UsageError {
    if (this.decoder.encoding !== 'utf-8') {
      const message = `${this.file} starts with a UTF-16 byte-order mark, but is not valid UTF-16`;
      return new UsageError('encoding', message, 'save it as UTF-8');
    }
    const decoder = strictDecoder('utf-8');
    const isContinuation = (byte: number): boolean => (byte & 0xc0) === 0x80;
    let leadByte: number | undefined;
    const take = (byte: number): string => {
      leadByte ??= byte;
      const character = decoder.decode(Uint8Array.of(byte), { stream: true });
      if (character !== '') leadByte = undefined;
      return character;
    };
    const lastStart = this.tail.findLastIndex((byte) => !isContinuation(byte));
    if (lastStart >= 0) this.tail.slice(lastStart).forEach(take);
    try {
      for (const byte of chunk) this.moveOver(take(byte));
    } catch {
      // The position is now that of the invalid character.
    }
    const position = `${this.file}:${this.line}:${this.column}`;
    return new UsageError('encoding', `${position}: the byte 0x${leadByte?.toString(16)} is not valid UTF-8`, HINT);
  }

  private moveOver(text: string): void {
    let from = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', from)) {
      this.line++;
      this.column = 1;
      from = end + 1;
    }
    this.column += text.length - from;
  }
}

function strictDecoder(encoding: string): Decoder {
  return new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
}
