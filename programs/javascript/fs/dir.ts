import { nextTick } from 'node:process';
import { nodeError, requireFunction } from '../globals/node-error.js';
import type { Dirent } from './stats.js';

/** An open directory. */
export interface DirHandle {
  readonly list: () => readonly Dirent[];
  /** Runs a system call on the thread pool. Without it, every call completes in a microtask. */
  readonly submit?: <T>(call: () => T) => Promise<T>;
}

/** The result of `opendir`. It returns the entries that the directory had at the first read. */
export class Dir {
  readonly #handle: DirHandle;
  /** In reverse order. It is null before the first read. */
  #remaining: Dirent[] | null = null;
  #isClosed = false;
  #pendingCalls = 0;
  /** Settles after the latest asynchronous call, because the calls run in their order. */
  #lastCall: Promise<unknown> = Promise.resolve();

  constructor(
    readonly path: string,
    handle?: DirHandle,
  ) {
    if (handle === undefined) throw nodeError(TypeError, 'ERR_MISSING_ARGS', 'The "handle" argument must be specified');
    this.#handle = handle;
  }

  readSync(): Dirent | null {
    this.#requireIdle();
    return this.#read();
  }

  closeSync(): void {
    this.#requireIdle();
    this.#close();
  }

  read(callback?: unknown): Promise<Dirent | null> | undefined {
    const isBuffered = (this.#remaining?.length ?? 0) > this.#pendingCalls;
    return this.#later(() => this.#read(), callback, isBuffered);
  }

  close(callback?: unknown): Promise<void> | undefined {
    return this.#later(() => this.#close(), callback, false);
  }

  [Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    return this.entries();
  }

  async *entries(): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.dispose](): void {
    if (!this.#isClosed) this.closeSync();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isClosed) await this.close();
  }

  #read(): Dirent | null {
    this.#requireOpen();
    return (this.#remaining ??= this.#handle.list().toReversed()).pop() ?? null;
  }

  #close(): void {
    this.#requireOpen();
    this.#isClosed = true;
  }

  #requireOpen(): void {
    if (this.#isClosed) throw nodeError(Error, 'ERR_DIR_CLOSED', 'Directory handle was closed');
  }

  #requireIdle(): void {
    const message = 'Cannot do synchronous work on directory handle with concurrent asynchronous operations';
    if (this.#pendingCalls > 0) throw nodeError(Error, 'ERR_DIR_CONCURRENT_OPERATION', message);
  }

  #later<T>(body: () => T, given: unknown, isBuffered: boolean): Promise<T> | undefined {
    const callback = given === undefined ? undefined : requireFunction(given);
    const promise = this.#enqueue(body, isBuffered);
    if (callback === undefined) return promise;
    promise.then(
      (result) => nextTick(callback, null, result),
      (error) => nextTick(callback, error),
    );
    return undefined;
  }

  #enqueue<T>(body: () => T, isBuffered: boolean): Promise<T> {
    const { submit } = this.#handle;
    this.#pendingCalls++;
    const call = (): T => {
      this.#pendingCalls--;
      return body();
    };
    if (submit === undefined) return Promise.resolve().then(call);
    const promise = this.#lastCall.then(() => (isBuffered ? call() : submit(call)));
    this.#lastCall = promise.catch(() => {});
    return promise;
  }
}
