import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { decodeWithStrayBytes } from '../../checkers/formats/stray-bytes.js';
import { UsageError } from '../../engine/errors.js';

export type StrayBytes = 'refuse' | 'escape';

/**
 * Makes text of a file's bytes, which may come in pieces of any size. UTF-8, unless the file begins with the byte-order mark of UTF-16,
 * as what PowerShell writes with `>` does. Anything else is refused: replaced by marks, two different texts would be the same one.
 */
export class TextDecoding {
  private line = 1;
  private column = 1;
  /** Bytes of a character that ends in the next piece. */
  private left: Buffer = Buffer.alloc(0);
  private isFirst = true;
  private utf16: TextDecoder | null = null;

  /**
   * @param file its name, for errors
   * @param strayBytes `escape` keeps bytes that are not UTF-8 for a reader that rejects them only where they matter.
   */
  constructor(
    private readonly file: string,
    private readonly strayBytes: StrayBytes = 'refuse',
  ) {}

  /**
   * @returns the text of these bytes, as far as its characters are whole
   * @throws UsageError with the place of the first byte that is no text
   */
  next(piece: Buffer): string {
    const bytes = this.left.length === 0 ? piece : Buffer.concat([this.left, piece]);
    if (this.isFirst && bytes.length >= 2) {
      this.isFirst = false;
      const encoding = utf16In(bytes);
      if (encoding !== null) this.utf16 = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
    }
    if (this.utf16 !== null) {
      this.left = Buffer.alloc(0);
      return this.sixteen(this.utf16, bytes, true);
    }
    const end = endOfCharacters(bytes);
    // A copy: the piece may be written over.
    this.left = Buffer.from(bytes.subarray(end));
    return this.eight(bytes.subarray(0, end));
  }

  /** To be called behind the last piece. @throws UsageError where the text ends within a character */
  end(): string {
    return this.utf16 === null ? this.eight(this.left) : this.sixteen(this.utf16, this.left, false);
  }

  private sixteen(decoder: TextDecoder, bytes: Buffer, stream: boolean): string {
    try {
      return decoder.decode(bytes, { stream });
    } catch {
      const message = `${this.file} begins with the byte-order mark of UTF-16, and is none`;
      throw new UsageError('encoding', message, 'save it as UTF-8');
    }
  }

  private eight(bytes: Buffer): string {
    const text = bytes.toString('utf8');
    if (isUtf8(bytes)) {
      this.moveOver(text);
      return text;
    }
    if (this.strayBytes === 'escape') return decodeWithStrayBytes(bytes, (valid) => Buffer.from(valid).toString());
    const mark = firstReplaced(bytes, text);
    this.moveOver(text.slice(0, mark));
    const found = `0x${bytes[Buffer.byteLength(text.slice(0, mark))]!.toString(16).padStart(2, '0')}`;
    throw new UsageError(
      'encoding',
      `${this.file}:${this.line}:${this.column}: the byte ${found} is no UTF-8`,
      'a text in UTF-8 was expected',
    );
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

/** Which of both, by the mark that the bytes begin with. */
export function utf16In(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  return bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : null;
}

/** Index of the first mark that stands for bytes which are no UTF-8, and was not there itself. */
function firstReplaced(bytes: Buffer, text: string): number {
  let offset = 0;
  let from = 0;
  for (let at = text.indexOf('\ufffd'); at >= 0; at = text.indexOf('\ufffd', at + 1)) {
    offset += Buffer.byteLength(text.slice(from, at));
    if (bytes[offset] !== 0xef || bytes[offset + 1] !== 0xbf || bytes[offset + 2] !== 0xbd) return at;
    offset += 3;
    from = at + 1;
  }
  return text.length;
}

/** Where the last character of UTF-8 ends that is there as a whole. */
function endOfCharacters(bytes: Uint8Array): number {
  const { length } = bytes;
  for (let back = 1; back <= 3 && back <= length; back++) {
    const byte = bytes[length - back]!;
    // 10xxxxxx goes on with a character, 11xxxxxx begins one: 110 of two bytes, 1110 of three, 11110 of four.
    if (byte < 0x80) return length;
    if (byte >= 0xc0) return back < (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) ? length - back : length;
  }
  return length;
}
