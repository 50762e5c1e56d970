import { constants } from 'node:fs';
import { Directory, type Inode } from '../../system/fs/inodes.js';

const BLOCK_BYTES = 4096;
/** The unit of `Stats.blocks`. */
const STAT_BLOCK_BYTES = 512;
const TIMES = ['atime', 'mtime', 'ctime', 'birthtime'] as const;

class FileType {
  readonly #type: number;

  constructor(inode: Inode) {
    this.#type = inode.type;
  }

  isFile(): boolean {
    return this.#type === constants.S_IFREG;
  }

  isDirectory(): boolean {
    return this.#type === constants.S_IFDIR;
  }

  isSymbolicLink(): boolean {
    return this.#type === constants.S_IFLNK;
  }

  isCharacterDevice(): boolean {
    return this.#type === constants.S_IFCHR;
  }

  isBlockDevice(): boolean {
    return false;
  }

  isFIFO(): boolean {
    return false;
  }

  isSocket(): boolean {
    return false;
  }
}

/** Replaces Node's class, whose constructor is deprecated and differs between versions. */
export class Stats extends FileType {
  constructor(inode: Inode, isBigint: boolean) {
    super(inode);
    const { type, permissions, links, uid, gid, number, size } = inode;
    const nlink = inode instanceof Directory ? 2 : links;
    const blocks = Math.ceil(size / BLOCK_BYTES) * (BLOCK_BYTES / STAT_BLOCK_BYTES);
    const mode = type | permissions;
    const numbers = { dev: 1, mode, nlink, uid, gid, rdev: 0, blksize: BLOCK_BYTES, ino: number, size, blocks };
    const fields = this as Record<string, unknown>;
    for (const [name, value] of Object.entries(numbers)) fields[name] = isBigint ? BigInt(value) : value;
    for (const name of TIMES) {
      const ms = inode[`${name}Ms`];
      fields[`${name}Ms`] = isBigint ? BigInt(Math.floor(ms)) : ms;
      if (isBigint) fields[`${name}Ns`] = BigInt(Math.round(ms * 1000)) * 1000n;
      fields[name] = new Date(Math.round(ms));
    }
  }
}

export class Dirent extends FileType {
  /** The older name of `parentPath`. */
  readonly path: string;

  constructor(
    readonly name: string | Buffer,
    readonly parentPath: string,
    inode: Inode,
  ) {
    super(inode);
    this.path = parentPath;
  }
}
