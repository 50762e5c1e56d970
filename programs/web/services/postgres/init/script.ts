import type { Buffer } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { UsageError } from '../../../../../base/errors.js';
import { decodeText } from '../../../../../base/text-decoding.js';
import { locationText, shownPath } from '../../../../javascript/process/call-site.js';
import type { Location, SourceText } from '../../../../shell/source.js';
import { findBinaries } from '../real/binaries.js';
import { onWire, readable } from '../wire.js';

/** A script is held in one string, and V8 allows about twice this length. */
const SCRIPT_BYTES_MAX = 2 ** 28;
/** A script with a line such as `SET client_encoding = 'LATIN1'` leaves the conversion to the server. */
const NAMES_ENCODING = /^\s*(set\s+(client_encoding|names)|\\encoding)\b/im;
/** The first bytes of each format. pg_dump writes archives in its own format and as tar files. */
const MAGIC = { gzip: '\x1f\x8b', xz: '\xfd7zXZ', zstd: '(\xb5/\xfd', dump: 'PGDMP', tarDump: 'toc.dat' };
const UTF8_BYTE_ORDER_MARK = /^\xef\xbb\xbf/;

export function scriptError({ file, line }: Location, problem: string, hint?: string): UsageError {
  return new UsageError('postgres', `${locationText(file, line)}: ${readable(problem)}`, hint && readable(hint));
}

/** An error that the server has reported. Unlike an unsupported feature, it can be handled by a shell script. */
export class ServerError extends UsageError {
  /** The exit status of the client. */
  status = 1;

  constructor(
    readonly at: Location,
    readonly problem: string,
    hint?: string,
  ) {
    super('postgres', scriptError(at, problem).message, hint && readable(hint));
  }
}

/**
 * Reads a file, which may be compressed or an archive of pg_dump. As on the wire, each character of the text stands for
 * a byte.
 */
export function readScript(file: string): SourceText {
  try {
    return { file, line: 1, text: decoded(file, unpacked(readFileSync(file))).replaceAll('\r\n', '\n') };
  } catch (error) {
    if (error instanceof UsageError && error.code === 'encoding') throw error;
    throw new UsageError('postgres', `cannot read ${shownPath(file)}: ${(error as Error).message.trim()}`);
  }
}

function unpacked(bytes: Buffer): Buffer {
  const is = (format: keyof typeof MAGIC): boolean => bytes.toString('latin1', 0, 7).startsWith(MAGIC[format]);
  if (is('gzip')) return unpacked(gunzipSync(bytes, { maxOutputLength: SCRIPT_BYTES_MAX }));
  if (is('xz') || is('zstd')) throw new Error('expected plain text or gzip, but it has xz or zstd');
  if (!is('dump') && !is('tarDump')) return bytes;
  // Without a database, pg_restore only prints the script.
  const options = { input: bytes, maxBuffer: SCRIPT_BYTES_MAX, stdio: 'pipe' } as const;
  return execFileSync(join(findBinaries().folder, 'pg_restore'), ['-f', '-'], options);
}

function decoded(file: string, bytes: Buffer): string {
  const raw = bytes.toString('latin1');
  const text = NAMES_ENCODING.test(raw) ? raw : onWire(decodeText(shownPath(file), bytes));
  return text.replace(UTF8_BYTE_ORDER_MARK, '');
}

/** Lists what a script may mean by a path. One in a container, such as `/docker-entrypoint-initdb.d/a.sql`, is found by its end. */
export function candidatePaths(name: string, folders: readonly string[]): string[] {
  const path = readable(name);
  const parts = path.split('/');
  const tails = path.startsWith('/') ? parts.map((_, i) => parts.slice(i).join('/')).filter(Boolean) : [path];
  return tails.flatMap((tail) => folders.map((folder) => resolve(folder, tail)));
}

export function findFile(name: string, folders: readonly string[]): string | undefined {
  return candidatePaths(name, folders).find(isFile);
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** @throws UsageError if `findFile` finds nothing */
export function readNamedFile(name: string, folders: readonly string[], at: Location): SourceText {
  const file = findFile(name, folders);
  if (file === undefined) throw scriptError(at, `there is no file ${name}`);
  return readScript(file);
}
