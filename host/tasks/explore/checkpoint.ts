// A checkpoint is a line of text with the format's version, followed by sections, and by a SHA-256 digest of all that.
// Each section is a 4-byte length and a value in V8's serialization format, which later versions of Node can read.

import { createHash } from 'node:crypto';
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { UsageError } from '../../../base/errors.js';
import type { Snapshot } from '../../../analysis/search/explore/search/coordinator.js';
import { fileProblem, shown } from '../../input/files/files.js';
import { writeOutput, type Standing } from '../../output/write-output.js';
import { changedFiles, type FileReads } from '../../input/loading/file-reads.js';
import { changedVariables, type VariableReads } from '../../input/loading/variable-reads.js';
import { someOf } from '../study/measured.js';
import type { ModelDiagnostics } from './load-model.js';

const MAGIC = 'splitbrain checkpoint ';
const VERSION = 2;
const DIGEST_BYTES = 32;
const START_AGAIN = 'start a new search without this checkpoint';

/** The values that must be equal for a search to resume. Each key is the name that an error message uses. */
export type CheckpointKey = Readonly<Record<string, string>>;
/** The entry of a `CheckpointKey` that names the build. */
export const BUILD_KEY = 'build of splitbrain';

export interface Checkpoint extends Pick<ModelDiagnostics, 'bounds' | 'transport' | 'coverage'> {
  readonly key: CheckpointKey;
  /** The files that the scenario's code has read. Earlier builds did not store them. */
  readonly reads: FileReads | undefined;
  /** The environment variables that it has read. Earlier builds did not store them. */
  readonly variables: VariableReads | undefined;
  /** With `--keep-going`, the earlier searches that found a violation. */
  readonly violations: readonly unknown[] | undefined;
  /** If the search belongs to a series, the searches of that series that had finished. */
  readonly series: readonly unknown[] | undefined;
  readonly snapshot: Snapshot;
  /** The `contents` of the visited set. */
  readonly visited: Iterable<Uint8Array>;
}

/** The first section. Later builds report `key`, `bounds`, `transport` and `totals`, so those must keep their form. */
interface Header extends Omit<Checkpoint, 'snapshot' | 'visited'> {
  readonly totals: Snapshot['totals'];
  readonly evidence: Snapshot['evidence'];
  readonly waitingCount: number;
}

/** The description of a saved search. Version 1 has its bounds only inside a hash, and no series. */
export interface CheckpointHeader extends Partial<Pick<Header, 'bounds' | 'transport' | 'series' | 'violations'>> {
  readonly version: number;
  readonly totals: Pick<Snapshot['totals'], 'states' | 'transitions' | 'depth'>;
  /** The number of nodes, or 0 if that cannot be recovered. */
  readonly nodes: number;
}

class Overdue extends Error {}

/**
 * @param isOverdue asked before each section
 * @param isResumed true if the search continues the one in `file`
 * @returns false if the writing was given up, which leaves an existing file as it is
 * @throws UsageError if the file cannot be written
 */
export function writeCheckpoint(
  file: string,
  checkpoint: Checkpoint,
  isOverdue: () => boolean,
  isResumed = false,
): boolean {
  const { snapshot, visited, ...described } = checkpoint;
  const { totals, evidence, waiting } = snapshot;
  const header: Header = { ...described, totals, evidence, waitingCount: waiting.length };
  function* sections(): Generator<Uint8Array> {
    for (const value of [header, ...waiting]) yield serialize(value);
    // The visited set is most of the file, so its sections are plain bytes, which need no copy.
    yield* visited;
  }
  function* pieces(): Generator<Uint8Array> {
    const hash = createHash('sha256');
    const hashed = (bytes: Uint8Array): Uint8Array => (hash.update(bytes), bytes);
    yield hashed(Buffer.from(`${MAGIC}${VERSION}\n`));
    for (const section of sections()) {
      if (isOverdue()) throw new Overdue();
      const length = Buffer.alloc(4);
      length.writeUInt32LE(section.length);
      yield hashed(length);
      yield hashed(section);
    }
    yield hash.digest();
  }
  try {
    // A checkpoint is read by offset, and may not fit in memory twice, so it is never compressed.
    const judge = (present: string): Standing => standingOf(present, header, isResumed);
    writeOutput(file, pieces(), { judge, isCompressed: false });
    return true;
  } catch (error) {
    if (error instanceof Overdue) return false;
    throw error;
  }
}

/**
 * Reads a checkpoint and passes it to `use`. The visited set is read piece by piece while `use` iterates over it.
 *
 * @throws UsageError if the file is not a checkpoint, has a later version, is damaged or does not match `key`, or
 * if a file or an environment variable that its search has read has changed
 */
export function readCheckpoint<T>(file: string, key: CheckpointKey, use: (checkpoint: Checkpoint) => T): T {
  return withFile(file, (opened) => {
    const sections = opened.verifiedSections();
    const { totals, evidence, waitingCount, ...described } = nextValue<Header>(sections);
    // The key covers the source files too, but cannot say which of them has changed.
    const changed = changedInputs(described);
    if (changed.length > 0)
      throw new UsageError(
        'checkpoint-mismatch',
        `cannot resume ${shown(file)}: ${someOf(changed)} changed after it was saved`,
        START_AGAIN,
      );
    const saved = described.key;
    const other = Object.keys(key).find((name) => saved[name] !== key[name]);
    if (other !== undefined)
      throw new UsageError(
        'checkpoint-mismatch',
        `${shown(file)} is from another search: ` +
          `its ${other} is ${saved[other] ?? 'missing'}, but now it is ${key[other]}`,
        `repeat the command that wrote the checkpoint, or ${START_AGAIN}`,
      );
    const waiting = Array.from({ length: waitingCount }, () => nextValue<Snapshot['waiting'][number]>(sections));
    return use({ ...described, snapshot: { totals, evidence, waiting }, visited: sections });
  });
}

/**
 * Describes the search in a checkpoint of any build.
 * @throws UsageError if the file is not a checkpoint, has a later version or is damaged
 */
export function readHeader(file: string): CheckpointHeader {
  return withFile(file, (opened) => {
    const sections = opened.verifiedSections();
    const header = nextValue<Header>(sections);
    const { version } = opened;
    if (version > 1) return { ...header, version, nodes: header.bounds.nodes };
    // In version 1, a part is a pair of its kind and its value, and each waiting state has a part for every node.
    const { parts = [] } = header.waitingCount > 0 ? nextValue<Snapshot['waiting'][number]>(sections).rows : {};
    const ids = (parts as [string, { id: string }][]).flatMap(([kind, value]) => (kind === 'node' ? value.id : []));
    return { version, totals: header.totals, nodes: new Set(ids).size };
  });
}

/** Compares a file with the search that is being saved. A larger search of other code is kept, as the edit may be undone. */
function standingOf(file: string, { key, totals }: Header, isResumed: boolean): Standing {
  // A resumed file has been verified once, and may have gigabytes.
  const saved = withFile(file, (opened) => opened.header(!isResumed));
  if (saved === undefined) return 'foreign';
  if (saved.totals.states <= totals.states) return 'replaceable';
  const isSameSearch = Object.keys(key).every((name) => saved.key[name] === key[name]);
  return isSameSearch && changedInputs(saved).length === 0 ? 'further' : 'foreign';
}

/** Returns the files and the environment variables that have changed since a search read them. */
function changedInputs({ reads = {}, variables }: Pick<Header, 'reads' | 'variables'>): string[] {
  return [...changedFiles(reads), ...(variables ? changedVariables(variables) : [])];
}

/** Returns the number of states in a checkpoint, or undefined if its build or its inputs differ from today's. */
export function resumableStates(file: string, build: string): number | undefined {
  const header = existsSync(file) ? withFile(file, (opened) => opened.header(false)) : undefined;
  return header?.key[BUILD_KEY] === build && changedInputs(header).length === 0 ? header.totals.states : undefined;
}

/** True if the file is a checkpoint that another build wrote. This does not verify the file's checksum. */
export function isFromAnotherBuild(file: string, build: string): boolean {
  if (!existsSync(file)) return false;
  return withFile(file, (opened) => {
    if (opened.version !== VERSION) return opened.version > 0;
    const header = opened.header(false);
    return header !== undefined && header.key[BUILD_KEY] !== build;
  });
}

function nextValue<T>(sections: Iterator<Buffer>): T {
  return deserialize(sections.next().value as Buffer) as T;
}

function withFile<T>(file: string, use: (opened: CheckpointFile) => T): T {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    return use(new CheckpointFile(file, descriptor));
  } catch (error) {
    throw error instanceof Error && 'syscall' in error ? fileProblem('cannot read', file, error) : error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

class CheckpointFile {
  /** The version of the format, or 0 if the file is not a checkpoint. */
  readonly version: number;
  /** The offsets between which the sections are. */
  private readonly start: number;
  private readonly end: number;

  constructor(
    private readonly file: string,
    private readonly descriptor: number,
  ) {
    const [line = '', version = 0] = new RegExp(`^${MAGIC}(\\d+)\n`).exec(this.read(0, 64).toString('latin1')) ?? [];
    this.version = Number(version);
    this.start = line.length;
    this.end = fstatSync(descriptor).size - DIGEST_BYTES;
  }

  verifiedSections(): Generator<Buffer> {
    const { file, version, start, end } = this;
    const refused = (problem: string): UsageError =>
      new UsageError('checkpoint', `${shown(file)} ${problem}`, START_AGAIN);
    if (version === 0) throw refused('is not a checkpoint of `splitbrain explore`');
    if (version > VERSION)
      throw refused(`is a checkpoint of version ${version}, but this splitbrain reads only versions 1 to ${VERSION}`);
    const hash = createHash('sha256');
    const pieceBytes = 1 << 20;
    for (let at = 0; at < end; at += pieceBytes) hash.update(this.read(at, Math.min(pieceBytes, end - at)));
    if (end < start || !hash.digest().equals(this.read(end, DIGEST_BYTES)))
      throw refused('is damaged or incomplete: its contents do not match its checksum');
    return this.sections();
  }

  /** Returns undefined if the file holds no search of this version. */
  header(verifiesChecksum: boolean): Header | undefined {
    if (this.version !== VERSION) return undefined;
    try {
      const header = nextValue<Partial<Header>>(verifiesChecksum ? this.verifiedSections() : this.sections());
      return header.key && header.totals && (header as Header);
    } catch {
      return undefined;
    }
  }

  private *sections(): Generator<Buffer> {
    for (let at = this.start; at < this.end;) {
      const length = Math.min(this.read(at, 4).readUInt32LE(), this.end - at);
      yield this.read(at + 4, length);
      at += 4 + length;
    }
  }

  private read(start: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(this.descriptor, bytes, 0, length, start));
  }
}
