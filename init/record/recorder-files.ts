// The format in which the recorder passes exchanges to `init`: one file for each thread, and one line for each exchange.
// The lines are encrypted with a key that is never stored, so even a killed `init` leaves no credentials on disk.

import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

/** The environment variable that holds `RecorderSettings` as JSON. */
export const RECORDER_VARIABLE = 'SPLITBRAIN_RECORDER';
export const BODY_BYTES_MAX = 2 ** 20;

const CIPHER = 'aes-256-ctr';
const IV_BYTES = 16;
/** Tests replace functions of `node:crypto` with fakes. */
const [random, createCipher] = [randomBytes, createCipheriv];

export interface RecorderSettings {
  /** The path of the module to preload. */
  readonly recorder: string;
  readonly folder: string;
  /** 32 bytes in hexadecimal. */
  readonly key: string;
}

/** The bodies are in Base64. One that exceeds `BODY_BYTES_MAX` is missing. */
export interface RawExchange {
  /** The time on the machine's monotonic clock. */
  readonly startNs: string;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body?: string;
  readonly status: number;
  /** The status line and the headers, as they were sent. */
  readonly replyHead: string | null;
  readonly replyBody?: string;
}

/** Returns the part of `NODE_OPTIONS` that preloads a module. */
export function preloadOption(file: string): string {
  return `--require ${JSON.stringify(file)}`;
}

export function sealed(text: string, key: string): string {
  const iv = random(IV_BYTES);
  return Buffer.concat([iv, createCipher(CIPHER, Buffer.from(key, 'hex'), iv).update(text)]).toString('base64');
}

export function unsealed(line: string, key: string): string {
  const bytes = Buffer.from(line, 'base64');
  const decipher = createDecipheriv(CIPHER, Buffer.from(key, 'hex'), bytes.subarray(0, IV_BYTES));
  return decipher.update(bytes.subarray(IV_BYTES)).toString();
}
