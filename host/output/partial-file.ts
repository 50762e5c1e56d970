// An output is written under a temporary name, and gets its own name only once it is complete.
//
// The libraries for this (`atomically`, `write-file-atomic`) take the content as one buffer, which a long trace or a
// checkpoint does not fit into. They also ignore a short write, so a full disk replaces a good file with a truncated one.

import { randomUUID, type Hash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { namesIn } from '../input/files/files.js';

const WRITE_BUFFER_CHARS = 1 << 16;

export type Pieces = Iterable<string | Uint8Array>;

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

/** Returns the target of a symbolic link, and any other path as it is. */
export function resolvedName(file: string): string {
  return existsSync(file) && lstatSync(file).isSymbolicLink() ? realpathSync(file) : file;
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

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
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

export interface WriteOptions {
  readonly mode: number;
  /** True to sync the file, so that it survives a power failure. */
  readonly isDurable?: boolean | undefined;
  /** Receives the bytes that are written. */
  readonly hash?: Hash | undefined;
}

export function writePieces(file: string, pieces: Pieces, { mode, isDurable = false, hash }: WriteOptions): void {
  const handle = openSync(file, 'w', mode);
  const write = (data: string | Uint8Array): void => {
    const bytes = typeof data === 'string' ? Buffer.from(data) : data;
    hash?.update(bytes);
    // Avoid writeSync: when the disk fills up, it makes a partial write and does not throw.
    writeFileSync(handle, bytes);
  };
  try {
    let waiting = '';
    for (const piece of pieces) {
      if (typeof piece === 'string') waiting += piece;
      if (typeof piece !== 'string' || waiting.length > WRITE_BUFFER_CHARS) {
        write(waiting);
        waiting = '';
      }
      if (typeof piece !== 'string') write(piece);
    }
    write(waiting);
    if (isDurable) fsyncSync(handle);
  } finally {
    closeSync(handle);
  }
}

/** True if the path exists but is neither a regular file nor a folder, as a pipe or `/dev/null` is. */
export function isSpecial(file: string): boolean {
  try {
    const found = statSync(file);
    return !found.isFile() && !found.isDirectory();
  } catch {
    return false;
  }
}
