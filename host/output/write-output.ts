// The one rule for output: a command replaces only its own unedited output, and never a longer search with a shorter one.

import { createHash } from 'node:crypto';
import { linkSync, lstatSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { UsageError } from '../../base/errors.js';
import { outputMode } from '../../base/node/private-output.js';
import { fileProblem, FileProblem, GZIP_NAME, isFolder, REASONS, shown } from '../input/files/files.js';
import { reportKeptFile } from './kept-files.js';
import { addRecord, hashIfReadable, recordedKind, removeRecord, type OutputKind } from './output-records.js';
import { isSpecial, partialName, removeIfExists, resolvedName, writePieces, type Pieces } from './partial-file.js';

/**
 * The relation of a present file to a new output.
 *
 * - `replaceable`: the file is empty, identical, or an unedited earlier version of the output.
 * - `further`: the file holds more of the same search, so the output is dropped.
 * - `foreign`: the file has an edit or another result, which must not be lost.
 */
export type Standing = 'replaceable' | 'further' | 'foreign';

/** Says which file an output may replace, and what happens to a foreign one. */
export interface Output {
  /** The output is recorded under this kind, and replaces an unedited output of that kind. */
  readonly kind?: OutputKind;
  /** Judges the present file instead, for a format that shows whose it is and how far its search went. */
  readonly judge?: (file: string) => Standing;
  /**
   * - `keep-aside`, the default, renames the present `a.json` to `a.earlier.json`, and says so.
   * - `next-name` writes the output to `a-2.json`. The caller reports that name.
   * - `refuse` throws.
   */
  readonly ifTaken?: 'keep-aside' | 'next-name' | 'refuse';
  /** Default: true if the name ends in `.gz`. */
  readonly isCompressed?: boolean;
  /** True to sync the file, so that it survives a power failure. */
  readonly isDurable?: boolean;
  /** Default: 600 if the command has read private data, and otherwise that of the umask. */
  readonly mode?: number;
}

/** For splitbrain's own bookkeeping, and for a file whose new text is derived from its present one. */
export const UPDATE: Output = { judge: () => 'replaceable' };

/** A complete output under its temporary name. */
interface Draft {
  readonly path: string;
  /** Absent if `judge` decides, because a checkpoint may have gigabytes. */
  readonly sha256: string | undefined;
}

/**
 * Writes an output file atomically. Pipes and devices such as `/dev/null` are written directly.
 *
 * @returns the name that the output has got
 * @throws UsageError if the file cannot be written, or is taken and `ifTaken` is `refuse`
 */
export function writeOutput(file: string, content: Pieces | Uint8Array, output: Output): string {
  const { isCompressed = GZIP_NAME.test(file), mode = outputMode(), isDurable } = output;
  const plain = content instanceof Uint8Array ? [content] : content;
  const pieces = isCompressed ? [gzipped(plain)] : plain;
  const partial = isSpecial(file) ? undefined : partialName(file);
  try {
    mkdirSync(dirname(file), { recursive: true });
    if (partial === undefined) {
      writePieces(file, pieces, { mode });
      return file;
    }
    const hash = output.judge === undefined ? createHash('sha256') : undefined;
    writePieces(partial, pieces, { mode, isDurable, hash });
    return place({ path: partial, sha256: hash?.digest('hex') }, file, output);
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? fileProblem('cannot write', file, error) : error;
  } finally {
    if (partial !== undefined) removeIfExists(partial);
  }
}

function place(draft: Draft, file: string, output: Output): string {
  const { kind, ifTaken = 'keep-aside' } = output;
  let name = file;
  for (let number = 2; !moveIfFree(draft.path, name); number++) {
    const { standing, sha256 } = examine(name, draft, output);
    if (standing === 'further') return name;
    if (standing === 'replaceable') {
      renameSync(draft.path, resolvedName(name));
      if (sha256 !== undefined && sha256 !== draft.sha256) removeRecord(name, sha256);
      break;
    }
    if (ifTaken === 'next-name') name = withSuffix(file, `-${number}`);
    else if (isFolder(file)) throw new FileProblem(`cannot write ${file}`, REASONS['EISDIR']!);
    else if (ifTaken === 'refuse') throw takenError(file);
    else {
      // A symbolic link stays, and leads to the new output.
      name = resolvedName(file);
      reportKeptFile(file, keepAside(name));
    }
  }
  if (kind !== undefined && draft.sha256 !== undefined) addRecord(name, draft.sha256, kind);
  return name;
}

function examine(
  file: string,
  draft: Draft,
  { kind, judge }: Output,
): { readonly standing: Standing; readonly sha256?: string | undefined } {
  if (isFolder(file)) return { standing: 'foreign' };
  if (isBlank(file)) return { standing: 'replaceable' };
  if (judge !== undefined) return { standing: judge(file) };
  const sha256 = hashIfReadable(file);
  const isOwn = kind !== undefined && recordedKind(file, sha256) === kind;
  return { standing: isOwn || sha256 === draft.sha256 ? 'replaceable' : 'foreign', sha256 };
}

/** True for an empty file, such as one from `mktemp`, and for a missing one. */
export function isBlank(file: string): boolean {
  return (statSync(file, { throwIfNoEntry: false })?.size ?? 0) === 0;
}

/** Renames a file unless the new name exists, even if another process creates it concurrently. */
function moveIfFree(from: string, to: string): boolean {
  try {
    linkSync(from, to);
  } catch {
    // Either the name exists, or the file system does not support hard links.
    if (lstatSync(to, { throwIfNoEntry: false }) !== undefined) return false;
    renameSync(from, to);
    return true;
  }
  removeIfExists(from);
  return true;
}

/** Renames `a.json` to the first free one of `a.earlier.json`, `a.earlier-2.json`, …, and returns that name. */
export function keepAside(file: string): string {
  for (let number = 1; ; number++) {
    const name = withSuffix(file, number === 1 ? '.earlier' : `.earlier-${number}`);
    if (moveIfFree(file, name)) return name;
  }
}

/** True if `name` is one of the names that `keepAside` gives to `file`. */
export function isKeptAside(name: string, file: string): boolean {
  return name !== file && name.replace(/\.earlier(-\d+)?(?=\.\w+$)/, '') === file;
}

/** Removes an output that is no longer true, such as the repro of a corrected submission. Any other file is kept aside. */
export function removeOutput(file: string, kind: OutputKind): void {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
  const sha256 = hashIfReadable(file);
  if (sha256 === undefined || recordedKind(file, sha256) !== kind) return reportKeptFile(file, keepAside(file));
  removeRecord(file, sha256);
  removeIfExists(file);
}

export function takenError(file: string): UsageError {
  return new UsageError(
    'exists',
    `${shown(file)} already exists, and its content would be lost`,
    'choose another name, or remove it',
  );
}

/** Keeps the extension, and a `.gz` after it, so that the file still opens. */
function withSuffix(file: string, suffix: string): string {
  const extension = /(?<=.)(\.\w+)?\.gz$|(?<=.)\.\w+$/i.exec(basename(file))?.[0] ?? '';
  return file.slice(0, file.length - extension.length) + suffix + extension;
}

/** Compresses in memory. A series of gzip members would need less, but browsers read only the first member. */
function gzipped(pieces: Pieces): Uint8Array {
  return gzipSync(Buffer.concat(Array.from(pieces, (piece) => Buffer.from(piece))));
}
