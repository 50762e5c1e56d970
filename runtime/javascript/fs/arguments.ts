import { constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { inspect, types } from 'node:util';
import { abortError, nodeError } from '../globals/node-error.js';

// These functions check the arguments of `node:fs`, and throw errors with the codes that Node uses.

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_SYNC } = constants;
const FLAGS = /^(?:r|w|a|[rwa]\+|(?:rs|sr|wx|xw|ax|xa|as|sa)\+?)$/;
const INT32_MAX = 0x7fffffff;

/** The options of all functions. Each function reads the ones that it knows. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: unknown;
  readonly mode?: unknown;
  readonly flush?: boolean;
  readonly signal?: AbortSignal;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
}

export function invalidType(name: string, expected: string, value: unknown): TypeError {
  const message = `The "${name}" argument must be ${expected}. Received ${inspect(value, { depth: 0 })}`;
  return nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', message);
}

function invalidValue(name: string, problem: string, value: unknown): TypeError {
  const message = `The argument '${name}' ${problem}. Received ${inspect(value, { depth: 0 })}`;
  return nodeError(TypeError, 'ERR_INVALID_ARG_VALUE', message);
}

export function toInteger(value: unknown, name: string, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof value !== 'number') throw invalidType(name, 'of type number', value);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  const range = `an integer >= ${min} && <= ${max}`;
  const message = `The value of "${name}" is out of range. It must be ${range}. Received ${value}`;
  throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', message);
}

export function toDescriptor(value: unknown): number {
  return toInteger(value, 'fd', 0, INT32_MAX);
}

export function toPath(value: unknown, name = 'path'): string {
  let path = value;
  if (value instanceof URL) path = fileURLToPath(value);
  else if (value instanceof Uint8Array) path = Buffer.from(value).toString();
  if (typeof path !== 'string') throw invalidType(name, 'of type string or an instance of Buffer or URL', value);
  if (path.includes('\0')) throw invalidValue(name, 'must be a string, Uint8Array, or URL without null bytes', path);
  return path;
}

/** Returns null for the descriptor's current position. */
export function toPosition(value: unknown): number | null {
  if (typeof value !== 'number' && typeof value !== 'bigint') return null;
  return value < 0 ? null : toInteger(Number(value), 'position');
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
  if (typeof value !== 'string') return toInteger(value, 'mode', 0, 0xffffffff);
  if (!/^[0-7]+$/.test(value))
    throw invalidValue('mode', 'must be a 32-bit unsigned integer or an octal string', value);
  return parseInt(value, 8);
}

/** Accepts a date, or a number of seconds. */
export function toTimeMs(value: unknown): number {
  const ms = types.isDate(value) ? value.getTime() : Number(value) * 1000;
  if (!Number.isFinite(ms) || value === null)
    throw invalidType('time', 'an instance of Date or a time in seconds', value);
  return ms;
}

/** Accepts an object, or the name of an encoding. */
export function toOptions(value: unknown): Options {
  const given = typeof value === 'string' ? { encoding: value } : (value ?? {});
  if (typeof given !== 'object') throw invalidType('options', 'one of type string or object', value);
  const { encoding } = given as Options;
  if (encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding))
    throw invalidValue('encoding', 'is invalid encoding', encoding);
  return given;
}

/** Returns the bytes of a buffer without copying them. */
export function toView(value: unknown, name = 'buffer'): Uint8Array {
  if (!ArrayBuffer.isView(value)) throw invalidType(name, 'an instance of Buffer, TypedArray, or DataView', value);
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
}

export function toViews(value: unknown): Uint8Array[] {
  if (!Array.isArray(value)) throw invalidType('buffers', 'an ArrayBufferView[]', value);
  return value.map((buffer) => toView(buffer, 'buffers'));
}

/** Accepts a string or a buffer. */
export function toBytes(value: unknown, encoding: unknown): Uint8Array {
  if (typeof value !== 'string') return toView(value, 'data');
  return Buffer.from(value, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8');
}

/** Converts a name or a path to the encoding that the caller has asked for. */
export function encodeName(name: string, { encoding }: Options): string | Buffer {
  if (encoding === 'buffer') return Buffer.from(name);
  return encoding ? Buffer.from(name).toString(encoding) : name;
}

export function throwIfAborted({ signal }: Options): void {
  if (signal?.aborted === true) throw abortError(signal);
}
