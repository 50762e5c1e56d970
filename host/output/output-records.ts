// The records by which splitbrain recognizes its own unedited output. A record is a file whose name is a hash of an
// output's path and content, and whose text is the output's kind. An edit or a move therefore leaves an output without a
// record, and concurrent commands need no lock.

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { relativePath } from '../../base/node/native-paths.js';
import { textIfReadable } from '../input/files/files.js';
import { sha256Of } from '../input/loading/file-reads.js';
import { removeIfExists, resolvedName } from './partial-file.js';

const FOLDER = join('.splitbrain', 'outputs');
const SCRATCH_PREFIX = 'splitbrain-scratch-';

/** An output is replaced only by one of the same kind, so a trace never takes the place of an imported scenario. */
export type OutputKind =
  | 'trace'
  | 'history'
  | 'repro'
  | 'export'
  | 'import'
  | 'junit'
  | 'coverage'
  | 'grade'
  | 'study'
  | 'run page'
  | 'evidence'
  | 'explanation'
  | 'matrix'
  | 'cap page'
  | 'capacity plot';

/** Creates a temporary folder for outputs that the caller reads and removes. They get no records. */
export function scratchFolder(): string {
  return mkdtempSync(join(tmpdir(), SCRATCH_PREFIX));
}

export function isScratchPath(path: string): boolean {
  return path.includes(SCRATCH_PREFIX);
}

export function hashIfReadable(file: string): string | undefined {
  try {
    return sha256Of(file);
  } catch {
    return undefined;
  }
}

/** Returns the kind of output that a file with this content was written as, or undefined if there is no record. */
export function recordedKind(file: string, sha256 = hashIfReadable(file)): string | undefined {
  return sha256 === undefined ? undefined : textIfReadable(recordOf(file, sha256));
}

export function addRecord(file: string, sha256: string, kind: OutputKind): void {
  if (basename(dirname(file)).startsWith(SCRATCH_PREFIX)) return;
  try {
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(recordOf(file, sha256), kind);
  } catch {
    // The working directory may be read-only. The output then counts as the user's, which loses nothing.
  }
}

export function removeRecord(file: string, sha256: string): void {
  removeIfExists(recordOf(file, sha256));
}

/** The path is relative, so that the records stay valid if the project moves. */
function recordOf(file: string, sha256: string): string {
  const path = relativePath(process.cwd(), resolvedName(file));
  return join(FOLDER, createHash('sha256').update(`${path}\n${sha256}`).digest('hex').slice(0, 32));
}
