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
import { gzipSync } from 'node:zlib';
import { UsageError } from '../../../base/errors.js';
import { inheritPrivacy, outputMode } from '../../../base/node/private-output.js';
import { TextReader } from './text-reader.js';
import { withSlashes } from '../../../base/node/native-paths.js';

/** The size limit for input files. */
export const READ_MAX_BYTES = 1_000_000_000;
const WRITE_BUFFER_CHARS = 1 << 16;
const GZIP_NAME = /\.gz$/i;

/**
 * Reads a whole text file, decompressing gzip if necessary.
 *
 * @throws UsageError if the file is missing, unreadable, too large or not valid text
 */
export function readText(file: string): string {
  try {
    const stats = statSync(file);
    checkSize(file, stats.size);
    inheritPrivacy(stats);
    return [...new TextReader(file, READ_MAX_BYTES).read(readFileSync(file), true)].join('');
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw fileProblem('cannot read', file, error);
  }
}

/** @throws UsageError if the file is larger than `READ_MAX_BYTES` */
export function checkSize(file: string, size: number): void {
  if (size > READ_MAX_BYTES)
    throw new UsageError('file-size', `${file} is too large: ${size} bytes, but the limit is ${READ_MAX_BYTES}`);
}

/** Returns a path for display: relative to the working directory if the file is inside it, and absolute otherwise. */
export function shown(file: string): string {
  const path = isAbsolute(file) ? relative(process.cwd(), file) : file;
  return withSlashes(path.startsWith('..') ? resolve(file) : path);
}

/** Returns the path that a stored one means here. On Windows, earlier releases stored paths with backslashes. */
export function storedPath(path: string): string {
  return path.includes('\\') && !existsSync(path) ? path.replaceAll('\\', '/') : path;
}

export { isCodeFile } from '../../../harness/code-file.js';

export function isYaml(file: string): boolean {
  return ['.yaml', '.yml'].includes(formatExtensionOf(file));
}

/** Returns the file extension in lower case, such as `.yaml`. Names like `RUN.YAML` are common on Windows. */
export function extensionOf(file: string): string {
  return extname(file).toLowerCase();
}

/** Returns the extension that gives a file's format, whether or not it is compressed: `.edn` for `run.edn.gz`. */
export function formatExtensionOf(file: string): string {
  return extensionOf(file.replace(GZIP_NAME, ''));
}

/**
 * The key under which this process's unique id is stored in the worker environment data, so that worker threads inherit
 * the id. The id keeps this process's temporary files distinct from those of other processes.
 */
const COMMAND = 'splitbrain command';
if (getEnvironmentData(COMMAND) === undefined)
  setEnvironmentData(COMMAND, `${process.pid}-${randomUUID().slice(0, 8)}`);

/**
 * Returns the temporary path to write to before renaming to `file`. If `file` is a symbolic link, the temporary file is
 * placed next to the link's target.
 */
export function partialName(file: string): string {
  return `${resolvedName(file)}.${String(getEnvironmentData(COMMAND))}.partial`;
}

function resolvedName(file: string): string {
  return existsSync(file) ? realpathSync(file) : file;
}

/** A temporary file that has not been modified for this long is assumed to be abandoned. */
const ABANDONED_MS = 60_000;

/**
 * Removes temporary copies of this file that were left by a killed process. A copy is removed only if its process is
 * gone and the copy is old, because in a shared folder the writer could be running on another machine.
 */
export function removeAbandoned(file: string): void {
  const whole = resolvedName(file);
  const begins = `${basename(whole)}.`;
  for (const name of namesIn(dirname(whole))) {
    const writer = name.startsWith(begins)
      ? /^(\d+)-[0-9a-f]{8}\.partial$/.exec(name.slice(begins.length))?.[1]
      : undefined;
    if (writer === undefined || isRunning(Number(writer))) continue;
    const path = join(dirname(whole), name);
    const { mtimeMs } = statSync(path, { throwIfNoEntry: false }) ?? { mtimeMs: Infinity };
    if (Date.now() - mtimeMs > ABANDONED_MS) removeIfExists(path);
  }
}

/** Returns the sorted names in a folder, or none if the folder cannot be read or does not exist yet. */
export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** Returns a file's contents as UTF-8, or undefined if the file cannot be read. */
export function textIfReadable(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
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
 * Writes a file atomically, by writing a temporary file and renaming it. Pipes and devices such as `/dev/null` are
 * written directly. A file whose name ends in `.gz` is compressed.
 *
 * @param isCompressed overrides what the name says
 * @throws UsageError if the file cannot be written
 */
export function writeAtomically(
  file: string,
  pieces: Iterable<string | Uint8Array> | Uint8Array,
  isCompressed = GZIP_NAME.test(file),
): void {
  const partial = isSpecial(file) ? undefined : partialName(file);
  try {
    mkdirSync(dirname(file), { recursive: true });
    const content = pieces instanceof Uint8Array ? [pieces] : pieces;
    writePieces(partial ?? file, isCompressed ? [gzipped(content)] : content, outputMode());
    if (partial !== undefined) renameSync(partial, resolvedName(file));
  } catch (error) {
    if (partial !== undefined) removeIfExists(partial);
    if (error instanceof Error && 'syscall' in error) throw fileProblem('cannot write', file, error);
    throw error;
  }
}

/**
 * Writes a file atomically and syncs it, so that it survives a power failure.
 *
 * @throws UsageError if the file cannot be written
 */
export function writeDurably(file: string, text: string): void {
  viaTemporaryFile(file, text, outputMode(), (partial) => renameSync(partial, resolvedName(file)));
}

/**
 * Like `writeDurably`, but never overwrites a file, even one that another process creates concurrently.
 *
 * @returns false if the file already exists
 * @throws UsageError if the file cannot be written
 */
export function writeNew(file: string, text: string, mode = outputMode()): boolean {
  return viaTemporaryFile(file, text, mode, (partial) => {
    try {
      linkSync(partial, file);
    } catch {
      // Either the file exists, or the file system does not support hard links.
      if (lstatSync(file, { throwIfNoEntry: false }) !== undefined) return false;
      renameSync(partial, file);
    }
    return true;
  });
}

function viaTemporaryFile<T>(file: string, text: string, mode: number, place: (partial: string) => T): T {
  const partial = partialName(file);
  try {
    mkdirSync(dirname(file), { recursive: true });
    writePieces(partial, [text], mode, true);
    return place(partial);
  } catch (error) {
    throw fileProblem('cannot write', file, error);
  } finally {
    removeIfExists(partial);
  }
}

/** Compresses in memory. A series of gzip members would need less, but browsers read only the first member. */
function gzipped(pieces: Iterable<string | Uint8Array>): Uint8Array {
  return gzipSync(Buffer.concat(Array.from(pieces, (piece) => Buffer.from(piece))));
}

/** @param isDurable whether to call fsync before closing the file */
function writePieces(file: string, pieces: Iterable<string | Uint8Array>, mode: number, isDurable = false): void {
  const handle = openSync(file, 'w', mode);
  try {
    let waiting = '';
    for (const piece of pieces) {
      if (typeof piece === 'string') waiting += piece;
      if (typeof piece !== 'string' || waiting.length > WRITE_BUFFER_CHARS) {
        // Avoid writeSync: when the disk fills up, it makes a partial write and does not throw.
        writeFileSync(handle, waiting);
        waiting = '';
      }
      if (typeof piece !== 'string') writeFileSync(handle, piece);
    }
    writeFileSync(handle, waiting);
    if (isDurable) fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** Removes a file, ignoring any error. */
export function removeIfExists(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    // Cleanup is best-effort. A file that cannot be removed was not written by this process.
  }
}

/**
 * Checks that the output files can be written, so that a mistake is reported before a long run rather than after it.
 *
 * @param inputs files that are read, and must not be overwritten
 * @throws UsageError if an output is a folder, is not writable, is named twice, or is also an input
 */
export function checkOutputs(files: readonly (string | undefined)[], inputs: readonly string[] = []): void {
  const read = new Set(inputs.map((file) => resolve(file)));
  const seen = new Set<string>();
  for (const file of files) {
    if (file === undefined) continue;
    if (file === '') throw new UsageError('file', 'the output file name is empty');
    if (file === '-') throw new UsageError('file', 'cannot write to standard output: expected a file name, got -');
    if (seen.has(resolve(file)) && !isSpecial(file))
      throw new UsageError('file', `two outputs would be written to ${file}`, 'give each output its own file');
    seen.add(resolve(file));
    if (read.has(resolve(file))) throw new UsageError('file', `cannot write ${file}: it is also an input`);
    if (isFolder(file)) throw new UsageError('file', `cannot write ${file}: ${REASONS['EISDIR']!}`);
    if (isSpecial(file)) continue;
    checkFolder(dirname(file), file);
  }
}

/**
 * Checks that files can be created in a folder. If the folder does not exist yet, its nearest existing ancestor is
 * checked.
 *
 * @param what the path to name in the error
 * @throws UsageError if the folder is not writable
 */
export function checkFolder(folder: string, what: string = folder): void {
  if (folder === '') throw new UsageError('file', 'the output folder name is empty');
  let nearest = resolve(folder);
  while (!existsSync(nearest) && dirname(nearest) !== nearest) nearest = dirname(nearest);
  if (!isFolder(nearest)) throw new UsageError('file', `cannot write ${what}: ${REASONS['ENOTDIR']!}`);
  try {
    accessSync(nearest, constants.W_OK);
  } catch (error) {
    throw fileProblem('cannot write', what, error);
  }
}

/** True if the path exists but is neither a regular file nor a folder. */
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
  ENOENT: 'no such file',
  EACCES: 'permission denied',
  EISDIR: 'it is a folder',
  EEXIST: 'part of its path is not a folder',
  EPERM: 'not permitted',
  ENAMETOOLONG: 'its name is too long',
  ELOOP: 'too many levels of symbolic links',
  ENOTDIR: 'part of its path is not a folder',
  ENOSPC: 'the disk is full',
  EROFS: 'the file system is read-only',
  ERR_STRING_TOO_LONG: 'it is too large to read as one string',
  EFBIG: 'it is too large',
  ERR_FS_FILE_TOO_LARGE: 'it is too large',
};

export function fileProblem(what: string, file: string, error: unknown): UsageError {
  const code = (error as { readonly code?: string }).code ?? '';
  return new FileProblem(`${what} ${file}`, REASONS[code] ?? (error as Error).message);
}

/** Thrown when a file cannot be read or written. */
export class FileProblem extends UsageError {
  constructor(
    what: string,
    /** The cause of the error, such as `the disk is full`. */
    readonly reason: string,
  ) {
    super('file', `${what}: ${reason}`);
  }
}

export function isScript(file: string): boolean {
  return extensionOf(file) === '.txt';
}
