import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../../../base/node/cache-folder.js';
import { textIfReadable } from '../files/files.js';

/** Undefined for a user who has no home folder. */
export const COMPILE_CACHE: string | undefined = folderIfAny();

/**
 * An entry is named after this many hexadecimal digits of its key's hash, so the cache has at most 4,096 files. Two
 * files of a project that share an entry start the compiler in every command.
 */
const NAME_DIGITS = 3;
const CODE_CHARS_MAX = 1_000_000;

interface Compiled {
  readonly code: string;
  readonly error?: unknown;
}

/**
 * Returns the result of `compile`, from an earlier thread or command if possible. Starting the compiler takes longer
 * than a typical run.
 *
 * An entry starts with a hash of its key and its code. An entry that belongs to another key, or that another thread has
 * only partly written, is therefore ignored.
 *
 * @param key everything on which the result depends
 */
export function compileCached(key: string, compile: () => Compiled, folder = COMPILE_CACHE): Compiled {
  if (folder === undefined) return compile();
  const keyHash = hashOf(key);
  const file = join(folder, keyHash.slice(0, NAME_DIGITS));
  const entryOf = (code: string): string => hashOf(keyHash + code) + code;
  const stored = textIfReadable(file) ?? '';
  const code = stored.slice(keyHash.length);
  if (stored === entryOf(code)) return { code };

  const compiled = compile();
  if (compiled.error !== undefined || compiled.code.length > CODE_CHARS_MAX) return compiled;
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(file, entryOf(compiled.code), { mode: 0o600 });
  } catch {
    // If the cache is not writable, the next start is only slower.
  }
  return compiled;
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

function folderIfAny(): string | undefined {
  try {
    return cacheFolder('compiled');
  } catch {
    return undefined;
  }
}
