import { isUtf8 } from 'node:buffer';
import { fileURLToPath } from 'node:url';
import { posixPath } from '../../../base/node/native-paths.js';
import { types } from 'node:util';
import { abortError, invalidType, invalidValue, outOfRange } from '../globals/node-error.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';

// These functions check the arguments of `node:fs`, and throw the errors that Node throws.

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC } = FS_CONSTANTS;
const FLAGS = /^(?:r|w|a|[rwa]\+|(?:rs|sr|wx|xw|ax|xa|as|sa)\+?)$/;
export const INT32_MAX = 0x7fff_ffff;
export const UINT32_MAX = 0xffff_ffff;
/** A name that is not valid UTF-8 is stored with a lone surrogate for each byte above 127, as in Python's PEP 383. */
const ESCAPE_BASE = 0xdc00;
const ESCAPED_BYTE = /([\udc80-\udcff])/u;

/** The options of all functions. Each function reads the ones that it knows. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly buffer?: unknown;
  readonly flag?: unknown;
  readonly mode?: unknown;
  readonly flush?: unknown;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly bufferSize?: unknown;
  readonly persistent?: boolean;
  readonly interval?: unknown;
}

export function toInteger(value: unknown, name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (!Number.isInteger(value)) throw outOfRange(name, 'an integer', value);
  if (value < min || value > max) throw outOfRange(name, `>= ${min} && <= ${max}`, value);
  return value;
}

export function toBoolean(value: unknown, name: string): boolean {
  if (typeof value !== 'boolean') throw invalidType(name, 'of type boolean', value);
  return value;
}

export function toObject(value: unknown): object {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalidType('options', 'of type object', value);
  return value;
}

export function toDescriptor(value: unknown): number {
  return toInteger(value, 'fd', 0, INT32_MAX);
}

export function toPath(value: unknown, name = 'path'): string {
  let path = value;
  if (value instanceof URL) path = fileURLToPath(value, { windows: false });
  else if (value instanceof Uint8Array) path = Buffer.from(value).toString('latin1').replace(/[^/]+/g, decodeName);
  if (typeof path !== 'string') throw invalidType(name, 'of type string or an instance of Buffer or URL', value);
  if (path.includes('\0')) throw invalidValue(name, 'must be a string, Uint8Array, or URL without null bytes', path);
  return posixPath(path);
}

function decodeName(latin1: string): string {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  return latin1.replace(/[\x80-\xff]/g, (byte) => String.fromCharCode(ESCAPE_BASE + byte.charCodeAt(0)));
}

/** Converts a name or a path to the encoding that the caller has asked for. */
export function encodeName(name: string, { encoding }: Options): string | Buffer {
  const parts = name.split(ESCAPED_BYTE);
  if (!encoding && parts.length === 1) return name;
  const bytes = Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 0 ? 'utf8' : 'latin1')));
  return encoding === 'buffer' ? bytes : bytes.toString(encoding || 'utf8');
}

/** Returns null for the descriptor's current position. Only `read` rejects a position of another type. */
export function toPosition(value: unknown): number | null {
  return Number.isSafeInteger(value) && (value as number) >= 0 ? (value as number) : null;
}

export function toReadPosition(value: unknown): number | null {
  if (value === undefined || value === null) return null;
  if (typeof value === 'number') return toPosition(toInteger(value, 'position', -1));
  if (typeof value !== 'bigint') throw invalidType('position', 'of type bigint or integer', value);
  if (value < -1n || value >= 2n ** 63n) throw outOfRange('position', `>= -1 && < ${2n ** 63n}`, value);
  return value < 0 ? null : Number(value);
}

export function toFlags(value: unknown): number {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string' || !FLAGS.test(value)) throw invalidValue('flags', 'is invalid', value);
  const ifHas = (letter: string, flags: number): number => (value.includes(letter) ? flags : 0);
  const access = value.includes('r') ? O_RDONLY : O_WRONLY;
  const creation = ifHas('w', O_CREAT | O_TRUNC) | ifHas('a', O_CREAT | O_APPEND) | ifHas('x', O_EXCL);
  return (value.includes('+') ? O_RDWR : access) | creation | ifHas('s', O_SYNC);
}

export function toMode(value: unknown): number {
  if (typeof value !== 'string') return toInteger(value, 'mode', 0, UINT32_MAX);
  if (!/^[0-7]+$/.test(value))
    throw invalidValue('mode', 'must be a 32-bit unsigned integer or an octal string', value);
  return parseInt(value, 8);
}

/** Accepts a date, or a number of seconds. A negative number stands for the current time. */
export function toTimeMs(value: unknown): number {
  if (types.isDate(value)) return value.getTime();
  if (typeof value === 'string' && !Number.isNaN(Number(value))) return Number(value) * 1000;
  if (!Number.isFinite(value)) throw invalidType('time', 'an instance of Date or an Time in seconds', value);
  return (value as number) < 0 ? Date.now() : (value as number) * 1000;
}

/** Accepts an object, or the name of an encoding. The result is a copy that includes inherited options. */
export function toOptions(value: unknown): Options {
  const given = typeof value === 'string' ? { encoding: value } : typeof value === 'function' ? {} : (value ?? {});
  if (typeof given !== 'object') throw invalidType('options', 'one of type string or object', value);
  const options: Record<string, unknown> = {};
  for (const key in given) options[key] = given[key as keyof object];
  const { encoding, signal } = options as Options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding))
    throw invalidValue('encoding', 'is invalid encoding', encoding);
  if (signal !== undefined && !('aborted' in Object(signal)))
    throw invalidType('options.signal', 'an instance of AbortSignal', signal);
  return options;
}

/** Returns the bytes of a buffer without copying them. */
export function toView(value: unknown, name = 'buffer', alternative = ''): Uint8Array {
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  throw invalidType(name, `${alternative}an instance of Buffer, TypedArray, or DataView`, value);
}

export function toViews(value: unknown): Uint8Array[] {
  if (!Array.isArray(value)) throw invalidType('buffers', 'an ArrayBufferView[]', value);
  return value.map((buffer) => toView(buffer, 'buffers'));
}

/** Accepts a string or a buffer. */
export function toBytes(value: unknown, name: string, encoding?: unknown): Uint8Array {
  if (typeof value !== 'string') return toView(value, name, 'of type string or ');
  return Buffer.from(value, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8');
}

export function throwIfAborted({ signal }: Options): void {
  if (signal?.aborted === true) throw abortError(signal);
}
