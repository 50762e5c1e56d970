import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { randomUUID } from 'node:crypto';
import { basename, dirname, extname, isAbsolute, join, relative, resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { UsageError } from '../../engine/errors.js';
import { TextDecoding } from './text-decoding.js';

/** What a command may be asked to read. Larger files are refused, with this in the message. */
export const READ_MAX_BYTES = 1_000_000_000;
const WRITE_AT_ONCE = 1 << 16;

/**
 * Reads a whole text.
 *
 * @throws UsageError when it is not there, is no file, too large, or no text.
 */
export function readText(file: string): string {
  try {
    checkSize(file, statSync(file).size);
    const decoding = new TextDecoding(file);
    return decoding.next(readFileSync(file)) + decoding.end();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw fileProblem('cannot read', file, error);
  }
}

/** @throws UsageError for what nobody means to have read. */
export function checkSize(file: string, size: number): void {
  if (size > READ_MAX_BYTES)
    throw new UsageError('file-size', `${file} has ${size} bytes (at most ${READ_MAX_BYTES} are read)`);
}

/** A file's path as it was meant: relative to where the command runs, so that it can be repeated there. */
export function shown(file: string): string {
  const path = isAbsolute(file) ? relative(process.cwd(), file) : file;
  return path.startsWith('..') ? resolve(file) : path;
}

export function isYaml(file: string): boolean {
  return ['.yaml', '.yml'].includes(endingOf(file));
}

/** What a file's name ends in, in small letters: `.yaml`. Windows writes `RUN.YAML` as well. */
export function endingOf(file: string): string {
  return extname(file).toLowerCase();
}

/** What tells this command from another one that writes the same file; its threads inherit it. */
const COMMAND = 'splitbrain command';
if (getEnvironmentData(COMMAND) === undefined)
  setEnvironmentData(COMMAND, `${process.pid}-${randomUUID().slice(0, 8)}`);

/** The name under which a file grows until it is whole: beside the file itself, where its name is a link. */
export function partialName(file: string): string {
  return `${wholeName(file)}.${String(getEnvironmentData(COMMAND))}.partial`;
}

function wholeName(file: string): string {
  return existsSync(file) ? realpathSync(file) : file;
}

/** A file that grows is written to all the time. */
const FORSAKEN_MS = 60_000;

/**
 * Removes what a command that was killed (`kill -9`) has left of this file. Its process has to be gone, and the file at rest: in a folder
 * that several machines share, the process may run on another one.
 */
export function removeForsaken(file: string): void {
  const whole = wholeName(file);
  const begins = `${basename(whole)}.`;
  for (const name of namesIn(dirname(whole))) {
    const writer = name.startsWith(begins)
      ? /^(\d+)-[0-9a-f]{8}\.partial$/.exec(name.slice(begins.length))?.[1]
      : undefined;
    if (writer === undefined || isRunning(Number(writer))) continue;
    const path = join(dirname(whole), name);
    const { mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: Infinity };
    if (Date.now() - mtimeMs > FORSAKEN_MS) removeIfThere(path);
  }
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    // It is made when something is written there.
    return [];
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/**
 * Writes a file as a whole or not at all: it grows under another name and gets its own when it is done. What is there and is no
 * file, a pipe or a device such as `/dev/null`, is written to and stays what it is.
 *
 * @throws UsageError when it cannot be written.
 */
export function writeWhole(file: string, pieces: Iterable<string> | Uint8Array): void {
  const partial = isSpecial(file) ? undefined : partialName(file);
  try {
    mkdirSync(dirname(file), { recursive: true });
    if (pieces instanceof Uint8Array) writeFileSync(partial ?? file, pieces);
    else writePieces(partial ?? file, pieces);
    if (partial !== undefined) renameSync(partial, wholeName(file));
  } catch (error) {
    if (partial !== undefined) removeIfThere(partial);
    if (error instanceof Error && 'syscall' in error) throw fileProblem('cannot write', file, error);
    throw error;
  }
}

/**
 * Writes a text that must outlast a loss of power, whole or not at all.
 *
 * @throws UsageError when it cannot be written.
 */
export function writeDurably(file: string, text: string): void {
  placed(file, text, (partial) => renameSync(partial, wholeName(file)));
}

/**
 * The same, but under a name that is free, even if another command writes there at the same time.
 *
 * @returns false if there is a file of this name
 * @throws UsageError when it cannot be written.
 */
export function writeNew(file: string, text: string): boolean {
  return placed(file, text, (partial) => {
    try {
      linkSync(partial, file);
    } catch {
      // There is one, or the file system knows no links.
      if (lstatSync(file, { throwIfNoEntry: false }) !== undefined) return false;
      renameSync(partial, file);
    }
    return true;
  });
}

function placed<T>(file: string, text: string, place: (partial: string) => T): T {
  const partial = partialName(file);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writePieces(partial, [text], true);
    return place(partial);
  } catch (error) {
    throw fileProblem('cannot write', file, error);
  } finally {
    removeIfThere(partial);
  }
}

/** @param isDurable does it wait until the disk has it? */
function writePieces(file: string, pieces: Iterable<string>, isDurable = false): void {
  const handle = openSync(file, 'w');
  try {
    let waiting = '';
    for (const piece of pieces) {
      waiting += piece;
      if (waiting.length > WRITE_AT_ONCE) {
        // Not writeSync: on a disk that fills up it writes a part, and tells so in its result only.
        writeFileSync(handle, waiting);
        waiting = '';
      }
    }
    writeFileSync(handle, waiting);
    if (isDurable) fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Removes a file that may not be there, or where no file can be. */
export function removeIfThere(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    // What cannot be removed was not written by us.
  }
}

/**
 * Is there a place for these files? Asked before a long run, and not after it.
 *
 * @param inputs What is read, and must still be there afterwards.
 * @throws UsageError for a folder, a path through a file, a place where nothing may be written, two outputs in one file, an
 *   output in the place of an input.
 */
export function checkOutputs(files: readonly (string | undefined)[], inputs: readonly string[] = []): void {
  const read = new Set(inputs.map((file) => resolve(file)));
  const seen = new Set<string>();
  for (const file of files) {
    if (file === undefined) continue;
    if (file === '') throw new UsageError('file', 'cannot write a file without a name');
    if (file === '-') throw new UsageError('file', 'cannot write to standard output: a file was expected, found -');
    if (seen.has(resolve(file)) && !isSpecial(file))
      throw new UsageError('file', `two outputs go to ${file}`, 'each needs a file of its own');
    seen.add(resolve(file));
    if (read.has(resolve(file))) throw new UsageError('file', `cannot write ${file}: the command reads this file`);
    if (isFolder(file)) throw new UsageError('file', `cannot write ${file}: ${REASONS['EISDIR']!}`);
    if (isSpecial(file)) continue;
    checkFolder(dirname(file), file);
  }
}

/**
 * May files be made in this folder, or the folder itself? Asks the nearest one that is there already.
 *
 * @param what Who is told of, where not.
 * @throws UsageError where not.
 */
export function checkFolder(folder: string, what: string = folder): void {
  if (folder === '') throw new UsageError('file', 'cannot write to a folder without a name');
  let nearest = resolve(folder);
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  if (!isFolder(nearest)) throw new UsageError('file', `cannot write ${what}: ${REASONS['ENOTDIR']!}`);
  try {
    accessSync(nearest, constants.W_OK);
  } catch (error) {
    throw fileProblem('cannot write', what, error);
  }
}

/** Is it there, and neither a file nor a folder? */
function isSpecial(file: string): boolean {
  try {
    const found = statSync(file);
    return !found.isFile() && !found.isDirectory();
  } catch {
    return false;
  }
}

export function isFolder(file: string): boolean {
  try {
    return statSync(file).isDirectory();
  } catch {
    return false;
  }
}

export function* withLineEnds(lines: Iterable<string>): Generator<string> {
  for (const line of lines) yield `${line}\n`;
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'permission denied',
  EISDIR: 'it is a folder',
  EEXIST: 'a part of its path is no folder',
  EPERM: 'not permitted',
  ENAMETOOLONG: 'its name is too long',
  ELOOP: 'its links go round in a circle',
  ENOTDIR: 'a part of its path is no folder',
  ENOSPC: 'the disk is full',
  EROFS: 'the file system is read-only',
  ERR_STRING_TOO_LONG: 'it is too large for one text',
  EFBIG: 'it is too large',
  ERR_FS_FILE_TOO_LARGE: 'it is too large',
};

export function fileProblem(what: string, file: string, error: unknown): UsageError {
  const code = (error as { readonly code?: string }).code ?? '';
  return new FileProblem(`${what} ${file}`, REASONS[code] ?? (error as Error).message);
}

/** A file that cannot be read or written. */
export class FileProblem extends UsageError {
  constructor(
    what: string,
    /** `the disk is full` */
    readonly reason: string,
  ) {
    super('file', `${what}: ${reason}`);
  }
}
