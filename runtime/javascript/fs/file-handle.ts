import { EventEmitter } from 'node:events';
import type { ReadStream, WriteStream } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { throwIfAborted, toOptions } from './arguments.js';
import { promised } from './operations.js';
import type { FileStreams } from './streams.js';

/** True for the data that only the promise form of `writeFile` accepts: iterables and streams. */
export function isChunked(data: unknown): data is AsyncIterable<unknown> | Iterable<unknown> {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.asyncIterator in data || Symbol.iterator in data;
}

/** The result of `fs.promises.open`. */
export class FileHandle extends EventEmitter {
  readonly #process: SimulatedProcess;
  readonly #streams: () => FileStreams;
  readonly #running = new Set<Promise<unknown>>();
  #closing: Promise<unknown> | null = null;

  constructor(
    process: SimulatedProcess,
    public fd: number,
    streams: () => FileStreams,
  ) {
    super();
    this.#process = process;
    this.#streams = streams;
  }

  read(...args: unknown[]): Promise<unknown> {
    return this.#run('read', args);
  }

  readv(...args: unknown[]): Promise<unknown> {
    return this.#run('readv', args);
  }

  readFile(options?: unknown): Promise<unknown> {
    return this.#run('readFile', [options]);
  }

  write(...args: unknown[]): Promise<unknown> {
    return this.#run('write', args);
  }

  writev(...args: unknown[]): Promise<unknown> {
    return this.#run('writev', args);
  }

  async writeFile(data: unknown, given?: unknown): Promise<void> {
    if (!isChunked(data)) return void (await this.#run('writeFile', [data, given]));
    const options = toOptions(given);
    for await (const chunk of data) await this.#run('writeFile', [chunk, { ...options, flush: false }]);
    throwIfAborted(options);
    if (options.flush === true) await this.sync();
  }

  appendFile(data: unknown, options?: unknown): Promise<void> {
    return this.writeFile(data, options);
  }

  sync(): Promise<unknown> {
    return this.#run('fsync', []);
  }

  datasync(): Promise<unknown> {
    return this.#run('fdatasync', []);
  }

  truncate(length?: unknown): Promise<unknown> {
    return this.#run('ftruncate', [length]);
  }

  stat(options?: unknown): Promise<unknown> {
    return this.#run('fstat', [options]);
  }

  chmod(mode: unknown): Promise<unknown> {
    return this.#run('fchmod', [mode]);
  }

  chown(uid: unknown, gid: unknown): Promise<unknown> {
    return this.#run('fchown', [uid, gid]);
  }

  utimes(atime: unknown, mtime: unknown): Promise<unknown> {
    return this.#run('futimes', [atime, mtime]);
  }

  createReadStream(options?: object): ReadStream {
    return this.#streams().createReadStream(undefined, { ...options, fd: this });
  }

  createWriteStream(options?: object): WriteStream {
    return this.#streams().createWriteStream(undefined, { ...options, fd: this });
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Infinity });
  }

  readableWebStream(): never {
    throw this.#process.refuse('FileHandle.readableWebStream', 'use createReadStream');
  }

  /** Waits for the operations that are running, and then closes the file. */
  close(): Promise<unknown> {
    if (this.#closing === null) {
      const { fd } = this;
      this.fd = -1;
      this.#closing = Promise.allSettled(this.#running).then(() => promised(this.#process, 'close', [fd]));
      this.emit('close');
    }
    return this.#closing;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #run(name: string, args: readonly unknown[]): Promise<unknown> {
    if (this.fd < 0) throw Object.assign(new Error('file closed'), { code: 'EBADF', syscall: name });
    const result = promised(this.#process, name, [this.fd, ...args]);
    this.#running.add(result);
    try {
      return await result;
    } finally {
      this.#running.delete(result);
    }
  }
}
