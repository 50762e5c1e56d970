import { DATA } from './label-datagram.js';

/** A scanner that has to keep more than this for one token gives up. */
const TOKEN_BYTES_MAX = 64 * 1024;
const NEWLINE = 0x0a;

/** The result of a `TokenReader` that needs more bytes. */
export const INCOMPLETE = -1;
/** The result of a `TokenReader` that has found bytes that violate its protocol. */
export const INVALID = -2;

/**
 * Reads the token at `offset`, such as a line or a frame, and returns the offset after it. That offset may be beyond the
 * end of `bytes`, in which case the scanner skips the rest as it arrives.
 */
export type TokenReader = (bytes: Buffer, offset: number, scanner: StreamScanner) => number;

/** A protocol on top of TCP, as far as it is needed to label its messages. */
export interface WireFormat {
  /** Matches the start of a connection's first request, decoded as Latin-1. */
  readonly start: RegExp;
  /** Returns the readers for the requests and the responses of a new connection. */
  readers(requests: StreamScanner): [TokenReader, TokenReader];
}

/** Follows the messages in one direction of a connection, however they are divided into writes. */
export class StreamScanner {
  /** The reader of the next token, or null if the protocol is unknown. A reader replaces itself after an upgrade. */
  reader: TokenReader | null = null;
  private skippedBytes = 0;
  private partialToken: Buffer | null = null;
  private firstLabel: string | null = null;
  private hasBegun = false;

  /** Called by a reader at the start of each message. */
  begin(label: string): void {
    this.firstLabel ??= label;
  }

  /** Returns the label of the first message that begins in the chunk, or null if there is none. */
  scan(chunk: Buffer): string | null {
    const bytes = this.partialToken === null ? chunk : Buffer.concat([this.partialToken, chunk]);
    let offset = this.skippedBytes;
    this.partialToken = this.firstLabel = null;
    while (offset < bytes.length && this.reader !== null) {
      const next = this.reader(bytes, offset, this);
      if (next === INCOMPLETE && bytes.length - offset <= TOKEN_BYTES_MAX) {
        // The program may reuse its buffer.
        this.partialToken = Buffer.from(bytes.subarray(offset));
        offset = bytes.length;
      } else if (next < 0) this.reader = null;
      else offset = next;
    }
    this.skippedBytes = offset - bytes.length;
    const label = this.firstLabel ?? (this.hasBegun && this.reader !== null ? null : DATA);
    this.hasBegun = true;
    return label;
  }
}

/** Returns the offset after the line that starts at `offset`, or `INCOMPLETE`. */
export function lineEnd(bytes: Buffer, offset: number): number {
  const newline = bytes.indexOf(NEWLINE, offset);
  return newline < 0 ? INCOMPLETE : newline + 1;
}
