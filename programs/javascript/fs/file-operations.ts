import { invalidValue, nodeError, outOfRange } from '../globals/node-error.js';
import {
  INT32_MAX,
  throwIfAborted,
  toBoolean,
  toBytes,
  toDescriptor,
  toFlags,
  toInteger,
  toMode,
  toObject,
  toOptions,
  toPath,
  toPosition,
  toReadPosition,
  toView,
  toViews,
  type Options,
} from './arguments.js';
import type { ByteRange } from '../../system/fs/regular-file.js';
import type { Descriptors } from './descriptors.js';
import { RegularFile } from '../../system/fs/regular-file.js';
import { Errno, systemCall, systemCalls } from '../../system/fs/system-error.js';
import type { Task, Wait } from './task.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';

// The operations of `node:fs` on the content of files. Each has the name and the arguments of Node's function.

const DEFAULT_READ_BYTES = 16_384;
/** The most that one system call transfers in an asynchronous `readFile`, and in the promise form of `writeFile`. */
const CHUNK_BYTES = 512 * 1024;

/** The result of a read or a write: the number of bytes, and the caller's buffer. */
export type Transfer = readonly [count: number, buffer: unknown];

interface Range {
  readonly buffer?: unknown;
  readonly offset?: unknown;
  readonly length?: unknown;
  readonly position?: unknown;
}

function* open(files: Descriptors, path: unknown, flags?: unknown, mode?: unknown): Task<number> {
  const checked = [toPath(path), toFlags(flags ?? 'r'), toMode(mode ?? 0o666)] as const;
  yield 'open';
  return systemCall('open', () => files.open(...checked), checked[0]);
}

function* close(files: Descriptors, descriptor: unknown): Task {
  const fd = toDescriptor(descriptor);
  yield waitFor(files, fd);
  systemCall('close', () => files.close(fd));
}

function* read(files: Descriptors, descriptor: unknown, ...args: unknown[]): Task<Transfer> {
  const fd = toDescriptor(descriptor);
  const [first, second] = args;
  const hasBuffer = ArrayBuffer.isView(first) || (args.length > 1 && first !== null && first !== undefined);
  const range: Range = hasBuffer ? (args.length > 2 ? toRange(args) : toObject(second ?? {})) : toObject(first ?? {});
  const { buffer = Buffer.alloc(DEFAULT_READ_BYTES) } = hasBuffer ? { buffer: first } : range;
  const whole = toView(buffer);
  if (whole.length === 0 && range.length) throw invalidValue('buffer', 'is empty and cannot be written', buffer);
  const view = slice(
    whole,
    range.offset,
    range.length === undefined || range.length === null ? null : Number(range.length) | 0,
  );
  const position = toReadPosition(range.position);
  yield waitFor(files, fd);
  return [view.length === 0 ? 0 : readInto(files, fd, [view], position), buffer];
}

function* readv(files: Descriptors, descriptor: unknown, buffers: unknown, position?: unknown): Task<Transfer> {
  const checked = [toDescriptor(descriptor), toViews(buffers), toPosition(position)] as const;
  yield waitFor(files, checked[0]);
  return [readInto(files, ...checked), buffers];
}

function* write(files: Descriptors, descriptor: unknown, ...args: unknown[]): Task<Transfer> {
  const fd = toDescriptor(descriptor);
  const [data] = args;
  const range: Range = typeof data === 'string' ? { position: args[1] } : toRange(args);
  if (typeof data === 'string' && args[2] === 'hex' && data.length % 2 !== 0)
    throw invalidValue('encoding', `is invalid for data of length ${data.length}`, 'hex');
  const bytes = slice(toBytes(data, 'buffer', args[2]), range.offset, range.length);
  return [yield* writeBytes(files, fd, bytes, toPosition(range.position)), data];
}

function* writev(files: Descriptors, descriptor: unknown, buffers: unknown, position?: unknown): Task<Transfer> {
  const bytes = Buffer.concat(toViews(buffers));
  return [yield* writeBytes(files, toDescriptor(descriptor), bytes, toPosition(position)), buffers];
}

function* fsync(files: Descriptors, descriptor: unknown): Task {
  yield* syncRange(files, 'fsync', toDescriptor(descriptor));
}

function* fdatasync(files: Descriptors, descriptor: unknown): Task {
  yield* syncRange(files, 'fdatasync', toDescriptor(descriptor));
}

/** Without a range, syncs the whole file. */
function* syncRange(files: Descriptors, syscall: string, fd: number, range?: ByteRange): Task {
  let endSync: () => void;
  try {
    endSync = systemCall(syscall, () => files.beginFsync(fd, range)).end;
  } catch (error) {
    // Only invalid arguments are reported before the first wait.
    yield waitFor(files, fd);
    throw error;
  }
  yield waitFor(files, fd, 'fsync');
  systemCall(syscall, endSync);
}

function* ftruncate(files: Descriptors, descriptor: unknown, length: unknown = 0): Task {
  const fd = toDescriptor(descriptor);
  const size = toSize(length);
  yield 'other';
  systemCall('ftruncate', () => files.truncate(fd, size));
}

function* truncate(files: Descriptors, path: unknown, length: unknown = 0): Task {
  const size = toSize(length);
  yield* withFile(files, toPath(path), { flag: 'r+' }, (fd) => ftruncate(files, fd, size));
}

/**
 * Returns `readFile`. Node first asks for the file's size, and reads no more than that, unless it is 0. If "9" is
 * replaced by "10" in between, the result is therefore "1".
 */
function fileReader(stopsAtShortRead: boolean) {
  return function* (files: Descriptors, file: unknown, given?: unknown): Task<string | Buffer> {
    const options = toOptions(given);
    if (options.buffer !== undefined)
      throw files.process.refuse(
        'fs.readFile with the option buffer',
        'copy the result into the buffer, or use fs.read',
      );
    return yield* withFile(files, file, options, function* (fd) {
      yield waitFor(files, fd, 'read');
      const { size } = systemCall('fstat', () => files.get(fd)).inode;
      if (size > INT32_MAX)
        throw nodeError(RangeError, 'ERR_FS_FILE_TOO_LARGE', `File size (${size}) is greater than 2 GiB`);
      const isDevice = files.isDevice(fd);
      const chunks: Buffer[] = [];
      yield 'next job';
      for (let left = size === 0 ? Infinity : size; ;) {
        throwIfAborted(options);
        const length = isDevice ? Infinity : Math.min(left, CHUNK_BYTES);
        const chunk = Buffer.from(systemCall('read', () => files.read(fd, length, null)));
        chunks.push(chunk);
        left -= chunk.length;
        const isShort = chunk.length < length;
        if (left <= 0 || chunk.length === 0 || isDevice || (isShort && stopsAtShortRead && size > 0)) break;
        yield isShort ? 'next job' : 'read';
      }
      const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
      return options.encoding && options.encoding !== 'buffer' ? bytes.toString(options.encoding) : bytes;
    });
  };
}

/** Returns `writeFile` or `appendFile`. Other calls can come between the chunks, so large records can interleave. */
function fileWriter(defaultFlag: string, chunkBytes: number) {
  return function* (files: Descriptors, file: unknown, data: unknown, given?: unknown): Task {
    const options = toOptions(given);
    const flush = toBoolean(options.flush ?? false, 'options.flush');
    const bytes = toBytes(data, 'data', options.encoding);
    yield* withFile(files, file, { ...options, flag: options.flag ?? defaultFlag }, function* (fd) {
      let written = 0;
      do {
        throwIfAborted(options);
        written += yield* writeBytes(files, fd, bytes.subarray(written, written + chunkBytes), null);
      } while (written < bytes.length);
      if (flush) yield* fsync(files, fd);
    });
  };
}

function* copyFile(files: Descriptors, src: unknown, dest: unknown, mode?: unknown): Task {
  const [from, to] = [toPath(src, 'src'), toPath(dest, 'dest')];
  const flags = toInteger(mode ?? 0, 'mode', 0, 7);
  const isExclusive = (flags & FS_CONSTANTS.COPYFILE_EXCL) !== 0;
  yield 'other';
  const copy = function* (): Task {
    const { inode } = files.paths.find(from);
    // ext4 cannot share blocks between files.
    if (flags & FS_CONSTANTS.COPYFILE_FICLONE_FORCE) throw new Errno('ENOTSUP');
    if (files.paths.probe(to) === inode && inode instanceof RegularFile && !isExclusive) return;
    const fds = [files.open(from, FS_CONSTANTS.O_RDONLY, 0)];
    try {
      fds.push(files.open(to, toFlags(isExclusive ? 'wx' : 'w'), inode.permissions));
      yield 'same job';
      files.write(fds[1]!, files.read(fds[0]!, Infinity, null), null);
      if (files.process.end === null) files.get(fds[1]!).inode.permissions = inode.permissions;
    } finally {
      for (const fd of fds) files.close(fd);
    }
  };
  yield* systemCalls('copyfile', copy(), from, to);
}

export const FILE_OPERATIONS = {
  open,
  close,
  read,
  readv,
  write,
  writev,
  fsync,
  fdatasync,
  ftruncate,
  truncate,
  readFile: fileReader(false),
  writeFile: fileWriter('w', Infinity),
  appendFile: fileWriter('a', Infinity),
  copyFile,
};

/** The operations whose synchronous or promise form differs from the callback form. */
export const FILE_VARIANTS = {
  sync: {
    read(files: Descriptors, descriptor: unknown, ...args: unknown[]): Task<Transfer> {
      toDescriptor(descriptor);
      toView(args[0]);
      return read(files, descriptor, ...args);
    },
  },
  promise: {
    readFile: fileReader(true),
    writeFile: fileWriter('w', CHUNK_BYTES),
    appendFile: fileWriter('a', CHUNK_BYTES),
  },
};

function waitFor(files: Descriptors, fd: number, call: Wait = 'other'): Wait {
  return files.isDevice(fd) ? 'device' : call;
}

/** Runs a task on a descriptor, or on a path that it opens and closes. */
function* withFile<T>(files: Descriptors, file: unknown, options: Options, use: (fd: number) => Task<T>): Task<T> {
  if (options.signal?.aborted === true) {
    yield 'other';
    throwIfAborted(options);
  }
  if (typeof file === 'number') return yield* use(toDescriptor(file));
  const fd = yield* open(files, file, options.flag, options.mode);
  try {
    return yield* use(fd);
  } finally {
    systemCall('close', () => files.close(fd));
  }
}

/** Returns the number of bytes that were written. libuv reports no error if the disk has taken some of them. */
function* writeBytes(files: Descriptors, fd: number, bytes: Uint8Array, position: number | null): Task<number> {
  if ((fd === 1 || fd === 2) && files.isDevice(fd)) {
    // Node's thread pool completes the write even if the process exits before the callback.
    systemCall('write', () => files.write(fd, bytes, position));
    yield 'device';
    return bytes.length;
  }
  yield waitFor(files, fd, 'write');
  const count = systemCall('write', () => files.writeSome(fd, bytes, position));
  if (files.syncsWrites(fd)) yield* syncRange(files, 'write', fd, files.lastWrite(fd, count));
  return count;
}

function readInto(files: Descriptors, fd: number, views: readonly Uint8Array[], position: number | null): number {
  const length = views.reduce((sum, view) => sum + view.length, 0);
  const target = views.length === 1 ? views[0] : undefined;
  const bytes = systemCall('read', () => files.read(fd, length, position, target));
  if (bytes.buffer === target?.buffer && bytes.byteOffset === target.byteOffset) return bytes.length;
  let offset = 0;
  for (const view of views) view.set(bytes.subarray(offset, (offset += view.length)));
  return bytes.length;
}

/** Accepts `buffer, offset, length, position` or `buffer, { offset, length, position }`. */
function toRange([, offset, length, position]: unknown[]): Range {
  return typeof offset === 'object' && offset !== null ? offset : { offset, length, position };
}

/** A length that is not a number selects the rest of the buffer. */
function slice(view: Uint8Array, givenOffset: unknown, givenLength: unknown): Uint8Array {
  const offset = toInteger(givenOffset ?? 0, 'offset');
  if (offset > view.length) throw outOfRange('offset', `<= ${view.length}`, offset);
  const rest = view.length - offset;
  const length = typeof givenLength === 'number' ? givenLength : rest;
  if (length < 0 || length > rest) throw outOfRange('length', length < 0 ? '>= 0' : `<= ${rest}`, length);
  return view.subarray(offset, offset + toInteger(length, 'length', 0, INT32_MAX));
}

function toSize(length: unknown): number {
  return Math.max(0, toInteger(length, 'len', Number.MIN_SAFE_INTEGER));
}
