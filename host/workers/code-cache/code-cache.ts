import { Buffer } from 'node:buffer';
import { accessSync, constants, lstatSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';

/** A script, and the bytecode that V8 has compiled from it. */
export interface CachedScript {
  readonly source: string;
  readonly bytecode: Buffer;
}

const CHECKSUM_BYTES = 4;
const OTHER_USERS = 0o077;

/**
 * A folder of compiled scripts. Each file starts with a checksum of the entry's version and contents, because V8 can
 * crash on damaged bytecode. An entry that is missing, stale or damaged is ignored.
 */
export class CodeCache {
  private constructor(private readonly folder: string) {}

  /**
   * Creates the folder if necessary. Returns undefined unless this user owns the folder and its parent, and is the only
   * one who can write to the folder. Otherwise another user could plant code.
   */
  static open(folder: string): CodeCache | undefined {
    const user = process.getuid?.();
    try {
      if (statSync(dirname(folder)).uid !== user) return undefined;
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      accessSync(folder, constants.W_OK);
      const stats = lstatSync(folder);
      const isPrivate = stats.isDirectory() && stats.uid === user && (stats.mode & OTHER_USERS) === 0;
      return isPrivate ? new CodeCache(folder) : undefined;
    } catch {
      return undefined;
    }
  }

  /** @param version everything on which the entry depends */
  read(name: string, version: string): CachedScript | undefined {
    try {
      const entry = readFileSync(join(this.folder, name));
      const contents = entry.subarray(CHECKSUM_BYTES);
      const isValid = entry.readUInt32LE() === crc32(contents, crc32(version));
      return isValid ? (deserialize(contents) as CachedScript) : undefined;
    } catch {
      return undefined;
    }
  }

  write(name: string, version: string, script: CachedScript): void {
    const contents = serialize(script);
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(contents, crc32(version)));
    try {
      // Writers may collide or be interrupted, but the checksum then fails.
      writeFileSync(join(this.folder, name), Buffer.concat([checksum, contents]));
    } catch {
      // If the disk is full, the next start is only slower.
    }
  }
}
