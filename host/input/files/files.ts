import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { extname, isAbsolute, relative, resolve } from 'node:path';
import { UsageError } from '../../../base/errors.js';
import { inheritPrivacy } from '../../../base/node/private-output.js';
import { TextReader } from './text-reader.js';
import { withSlashes } from '../../../base/node/native-paths.js';

/** The size limit for input files. */
export const READ_MAX_BYTES = 1_000_000_000;
export const GZIP_NAME = /\.gz$/i;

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

export const REASONS: Readonly<Record<string, string>> = {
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
