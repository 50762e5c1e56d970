import type { Dirent } from './stats.js';

type Callback<T> = (error: unknown, result?: T) => void;

/** The result of `opendir`. It returns the entries that the directory had when it was opened. */
export class Dir {
  #remaining: Dirent[] | null;

  constructor(
    readonly path: string,
    entries: readonly Dirent[],
  ) {
    this.#remaining = entries.toReversed();
  }

  readSync(): Dirent | null {
    if (this.#remaining === null)
      throw Object.assign(new Error('Directory handle was closed'), { code: 'ERR_DIR_CLOSED' });
    return this.#remaining.pop() ?? null;
  }

  closeSync(): void {
    this.readSync();
    this.#remaining = null;
  }

  read(callback?: Callback<Dirent | null>): Promise<Dirent | null> | undefined {
    return deliver(() => this.readSync(), callback);
  }

  close(callback?: Callback<void>): Promise<void> | undefined {
    return deliver(() => this.closeSync(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#remaining !== null) await this.close();
  }
}

function deliver<T>(body: () => T, callback: Callback<T> | undefined): Promise<T> | undefined {
  const promise = new Promise<T>((resolve) => resolve(body()));
  if (callback === undefined) return promise;
  promise.then((result) => callback(null, result), callback);
  return undefined;
}
