import type { ReadStream, WriteStream } from 'node:fs';
import { realModule } from '../built-ins/built-in-module.js';
import { nodeError } from '../globals/node-error.js';
import { toOptions } from './arguments.js';
import { FileHandle, type StreamFactory } from './file-handle.js';
import { TRANSFERS } from './operations.js';

/** Node's default for write streams changed in version 22, and would change the digest. */
const HIGH_WATER_MARK = 64 * 1024;

type StreamClass<Stream> = (this: unknown, path: unknown, options?: unknown) => Stream;

export interface FileStreams extends StreamFactory {
  readonly ReadStream: StreamClass<ReadStream>;
  readonly WriteStream: StreamClass<WriteStream>;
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
    const options: { fd?: unknown; fs?: object; highWaterMark?: number } = toOptions(given) as object;
    options.highWaterMark ??= HIGH_WATER_MARK;
    if (options.fd instanceof FileHandle) {
      const handle = options.fd;
      if (options.fs)
        throw nodeError(Error, 'ERR_METHOD_NOT_IMPLEMENTED', 'The FileHandle with fs method is not implemented');
      Object.assign(options, { fd: handle.fd, fs: callsOn(handle) });
      handle.once('close', () => stream.close());
    }
    options.fs ??= fs;
    base.call(stream, path, options);
    return stream;
  }
  FileStream.prototype = Object.create(base.prototype as object, {
    constructor: { value: FileStream, writable: true, configurable: true },
  }) as object;
  Object.defineProperty(FileStream, 'name', { value: base.name });
  return Object.setPrototypeOf(FileStream, base) as StreamClass<Stream>;
}

/** Returns the functions of `node:fs` that a stream needs, implemented with the methods of a file handle. */
function callsOn(handle: FileHandle): object {
  const call =
    (method: 'read' | 'write' | 'writev' | 'sync' | 'close') =>
    (_fd: number, ...args: unknown[]): void => {
      const done = args.pop() as (error: unknown, ...results: unknown[]) => void;
      const succeed = (result: unknown): void =>
        done(null, ...(TRANSFERS[method] ?? []).map((key) => (result as Record<string, unknown>)[key]));
      handle[method](...args).then(succeed, done);
    };
  return {
    read: call('read'),
    write: call('write'),
    writev: call('writev'),
    fsync: call('sync'),
    close: call('close'),
  };
}
