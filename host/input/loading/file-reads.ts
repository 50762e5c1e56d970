import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import { closeSync, existsSync, openSync, readdirSync, readSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, parse, resolve, sep } from 'node:path';
import { CAMPAIGN_FOLDER } from '../../tasks/defaults.js';
import { relativePath } from '../../../base/node/native-paths.js';

/**
 * The fingerprint of each path that runs have read, by its portable name. A fingerprint has one word for each level of
 * detail that was asked for: `missing`, `file`, `file SIZE`, `file SIZE HASH`, `folder` or `folder ENTRIES HASH`.
 */
export type FileReads = Readonly<Record<string, string>>;

export const DETAIL = { existence: 1, size: 2, contents: 3 } as const;

/** The fingerprint of a file that changed between two runs. No file matches it. */
const UNSTABLE = 'unstable';
/** The prefix of a file's name in a `node_modules` folder that is used by the working directory, but is outside it. */
const IN_PACKAGE = 'package:';
const CHUNK_BYTES = 1 << 16;

/** The latest hash of each file, so that every job need not read a large file again. */
const hashes = new Map<string, { readonly stamp: string; readonly hash: string }>();

export function fingerprint(path: string, detail: number): string {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return 'missing';
    if (stats.isDirectory()) return detail < DETAIL.contents ? 'folder' : `folder ${listing(path)}`;
    // Reading a pipe or a device could block, or consume its data.
    if (!stats.isFile() || detail === DETAIL.existence) return 'file';
    if (detail === DETAIL.size) return `file ${stats.size}`;
    const stamp = `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
    if (hashes.get(path)?.stamp !== stamp) hashes.set(path, { stamp, hash: sha256Of(path).slice(0, 32) });
    return `file ${stats.size} ${hashes.get(path)!.hash}`;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES' ? 'unreadable at all' : 'missing';
  }
}

export function sha256Of(file: string): string {
  const [hash, chunk, descriptor] = [createHash('sha256'), Buffer.alloc(CHUNK_BYTES), openSync(file, 'r')];
  try {
    for (let bytes; (bytes = readSync(descriptor, chunk)) > 0;) hash.update(chunk.subarray(0, bytes));
  } finally {
    closeSync(descriptor);
  }
  return hash.digest('hex');
}

function listing(folder: string): string {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => name !== CAMPAIGN_FOLDER);
  const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort();
  return `${names.length} ${createHash('sha256').update(names.join('\0')).digest('hex').slice(0, 32)}`;
}

/**
 * Returns the name by which another machine finds its copy of a path. It is relative to the working directory, unless
 * the two have only the root in common.
 *
 * @returns undefined for a file of a package that the working directory does not use, such as splitbrain's compiler
 */
export function portableName(path: string): string | undefined {
  const name = relativePath('.', path) || '.';
  if (!name.startsWith('..')) return name;
  const inPackage = /\/node_modules\/(.+)/s.exec(name)?.[1];
  if (inPackage === undefined) {
    const top = (one: string): string | undefined => one.slice(parse(one).root.length).split(sep)[0];
    return top(path) === top(process.cwd()) ? name : path;
  }
  const found = pathOf(IN_PACKAGE + inPackage);
  const isSame = existsSync(found) && existsSync(path) && realpathSync(found) === realpathSync(path);
  return isSame ? IN_PACKAGE + inPackage : undefined;
}

/** Returns this machine's path for a portable name. */
export function pathOf(name: string): string {
  if (!name.startsWith(IN_PACKAGE)) return resolve(name);
  for (let folder = process.cwd(); ; folder = dirname(folder)) {
    const path = join(folder, 'node_modules', name.slice(IN_PACKAGE.length));
    if (existsSync(path) || dirname(folder) === folder) return path;
  }
}

/** True if one file can have both fingerprints, which may differ in detail. */
export function agree(a: string, b: string): boolean {
  return a === b || a.startsWith(`${b} `) || b.startsWith(`${a} `);
}

/** Takes the fingerprint of this machine's copy of a file, in as much detail as `like` has. */
export function fingerprintLike(name: string, like: string): string {
  return fingerprint(pathOf(name), like.split(' ').length);
}

/** Returns the names of the files that are no longer as they were read. */
export function changedFiles(reads: FileReads): string[] {
  return Object.keys(reads).filter((name) => !agree(reads[name]!, fingerprintLike(name, reads[name]!)));
}

/** Combines the reads of several jobs. */
export class ReadLog {
  private readonly prints = new Map<string, string>();

  get reads(): FileReads {
    return Object.fromEntries([...this.prints].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  /** Returns the names of the files that were different in the earlier reads. */
  conflictsWith(reads: FileReads): string[] {
    return Object.keys(reads).filter((name) => !agree(reads[name]!, this.prints.get(name) ?? reads[name]!));
  }

  /**
   * @param warn receives a warning about each file that was different in the earlier reads
   * @returns the entries of this log that are new or have changed
   */
  add(reads: FileReads, warn: (text: string) => void = () => {}): FileReads {
    const added: [string, string][] = [];
    for (const [name, print] of Object.entries(reads)) {
      const known = this.prints.get(name);
      if (known === print || known === UNSTABLE || known?.startsWith(`${print} `) === true) continue;
      const isStable = known === undefined || agree(known, print);
      if (!isStable) warn(`splitbrain: warning: ${name} has changed, so the runs did not all read the same file`);
      this.prints.set(name, isStable ? print : UNSTABLE);
      added.push([name, this.prints.get(name)!]);
    }
    return Object.fromEntries(added);
  }
}
