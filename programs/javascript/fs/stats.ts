import type { BigIntStats } from 'node:fs';
import { temporal } from '../globals/clocks.js';
import { Directory, type Inode } from '../../system/fs/inodes.js';
import { RegularFile } from '../../system/fs/regular-file.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';

export const BLOCK_BYTES = 4096;
/** The unit of `Stats.blocks`. */
const STAT_BLOCK_BYTES = 512;
const NS_PER_SECOND = 1_000_000_000n;
const NUMBERS = ['dev', 'mode', 'nlink', 'uid', 'gid', 'rdev', 'blksize', 'ino', 'size', 'blocks'] as const;
const TIMES = ['atime', 'mtime', 'ctime', 'birthtime'] as const;

class FileType {
  readonly #type: number;

  constructor(mode: number | bigint) {
    this.#type = Number(mode) & FS_CONSTANTS.S_IFMT;
  }

  isFile(): boolean {
    return this.#type === FS_CONSTANTS.S_IFREG;
  }

  isDirectory(): boolean {
    return this.#type === FS_CONSTANTS.S_IFDIR;
  }

  isSymbolicLink(): boolean {
    return this.#type === FS_CONSTANTS.S_IFLNK;
  }

  isCharacterDevice(): boolean {
    return this.#type === FS_CONSTANTS.S_IFCHR;
  }

  isBlockDevice(): boolean {
    return false;
  }

  isFIFO(): boolean {
    return false;
  }

  isSocket(): boolean {
    return this.#type === FS_CONSTANTS.S_IFSOCK;
  }
}

/** Replaces Node's class, whose constructor differs between versions. */
export class Stats extends FileType {
  /** @param values the `NUMBERS`, followed by the `TIMES` in milliseconds. Bigint numbers select the bigint form. */
  constructor(...values: (number | bigint)[]) {
    super(values[1] ?? 0);
    const isBigint = typeof values[0] === 'bigint';
    const fields = this as Record<string, unknown>;
    NUMBERS.forEach((name, i) => (fields[name] = values[i]));
    TIMES.forEach((name, i) => {
      const ms = Number(values[NUMBERS.length + i]);
      fields[`${name}Ms`] = isBigint ? BigInt(Math.floor(ms)) : ms;
      if (isBigint) fields[`${name}Ns`] = nanosecondsOf(ms);
      fields[name] = new Date(Math.round(ms));
    });
  }
}

for (const name of TIMES)
  Object.defineProperty(Stats.prototype, `${name}Instant`, {
    configurable: true,
    get(this: Readonly<Record<string, number | bigint | undefined>>): unknown {
      const ns = this[`${name}Ns`] ?? nanosecondsOf(Number(this[`${name}Ms`]));
      return temporal?.Instant.fromEpochNanoseconds(BigInt(ns));
    },
  });

/** The simulated clock counts microseconds. */
function nanosecondsOf(ms: number): bigint {
  return BigInt(Math.round(ms * 1000)) * 1000n;
}

/** @param inode undefined for the zeros with which `watchFile` reports a missing file */
export function statsOf(inode: Inode | undefined, isBigint: boolean): Stats {
  const numbers = inode === undefined ? NUMBERS.map(() => 0) : numbersOf(inode);
  return new Stats(...(isBigint ? numbers.map(BigInt) : numbers), ...TIMES.map((name) => inode?.[`${name}Ms`] ?? 0));
}

/** The fields in the layout of Node's binding, in which each time is a pair of seconds and nanoseconds. */
export function rawStats(stats: BigIntStats, isBigint: boolean): BigInt64Array | Float64Array {
  const times = TIMES.map((name) => stats[`${name}Ns`]).flatMap((ns) => [ns / NS_PER_SECOND, ns % NS_PER_SECOND]);
  const fields = [...NUMBERS.map((name) => stats[name]), ...times];
  // Node's array has room for a second file, which only `watchFile` uses.
  fields.push(...fields.map(() => 0n));
  return isBigint ? BigInt64Array.from(fields) : Float64Array.from(fields, Number);
}

function numbersOf(inode: Inode): number[] {
  const { type, permissions, links, uid, gid, number, size } = inode;
  const storedBytes = inode instanceof RegularFile ? inode.storedBytes : size;
  const blocks = Math.ceil(storedBytes / BLOCK_BYTES) * (BLOCK_BYTES / STAT_BLOCK_BYTES);
  return [
    1,
    type | permissions,
    inode instanceof Directory ? 2 : links,
    uid,
    gid,
    0,
    BLOCK_BYTES,
    number,
    size,
    blocks,
  ];
}

export class Dirent extends FileType {
  constructor(
    readonly name: string | Buffer,
    readonly parentPath: string,
    { type }: Inode,
  ) {
    super(type);
  }
}
