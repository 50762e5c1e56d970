import type { EventEmitter } from 'node:events';
import type { ReadStream, WriteStream } from 'node:fs';
import { realModule } from '../built-ins/built-in-module.js';
import { toOptions } from './arguments.js';

/** Node's default for write streams changed in version 22, and would change the digest. */
const HIGH_WATER_MARK = 64 * 1024;

type StreamClass<Stream> = (this: unknown, path: unknown, options?: unknown) => Stream;

interface Handle extends EventEmitter {
  readonly fd: number;
  close(): Promise<unknown>;
}

export interface FileStreams {
  readonly ReadStream: StreamClass<ReadStream>;
  readonly WriteStream: StreamClass<WriteStream>;
  readonly createReadStream: (path: unknown, options?: unknown) => ReadStream;
  readonly createWriteStream: (path: unknown, options?: unknown) => WriteStream;
}

/** Returns subclasses of Node's own streams, which do their I/O through a process's `fs` module. */
export function fileStreams(fs: object): FileStreams {
  const real = realModule<FileStreams>('fs');
  const ReadStream = subclass(real.ReadStream, fs);
  const WriteStream = subclass(real.WriteStream, fs);
  return {
    ReadStream,
    WriteStream,
    createReadStream: (path, options) => ReadStream(path, options),
    createWriteStream: (path, options) => WriteStream(path, options),
  };
}

/** The result is a function, not a class, because graceful-fs and others call it as `ReadStream.apply(this, args)`. */
function subclass<Stream extends ReadStream | WriteStream>(base: StreamClass<Stream>, fs: object): StreamClass<Stream> {
  function FileStream(this: unknown, path: unknown, given?: unknown): Stream {
    const stream = (this instanceof FileStream ? this : Object.create(FileStream.prototype as object)) as Stream;
    const options: { fd?: unknown; fs?: object; highWaterMark?: number } = { ...(toOptions(given) as object) };
    options.highWaterMark ??= HIGH_WATER_MARK;
    options.fs ??= fs;
    if (typeof options.fd === 'object' && options.fd !== null) {
      const handle = options.fd as Handle;
      const close = (_: number, done: (error?: unknown) => void): void => void handle.close().then(() => done(), done);
      Object.assign(options, { fd: handle.fd, fs: { ...fs, close } });
      handle.once('close', () => stream.close());
    }
    base.call(stream, path, options);
    return stream;
  }
  FileStream.prototype = Object.create(base.prototype as object, {
    constructor: { value: FileStream, writable: true, configurable: true },
  }) as object;
  Object.defineProperty(FileStream, 'name', { value: base.name });
  return Object.setPrototypeOf(FileStream, base) as StreamClass<Stream>;
}
