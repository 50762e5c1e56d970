import { constants } from 'node:fs';
import {
  throwIfAborted,
  toBytes,
  toDescriptor,
  toFlags,
  toInteger,
  toMode,
  toOptions,
  toPath,
  toPosition,
  toView,
  toViews,
  type Options,
} from './arguments.js';
import type { Descriptors } from './descriptors.js';
import { RegularFile } from '../../system/fs/regular-file.js';
import { systemCall } from '../../system/fs/system-error.js';
import type { Task, Wait } from './task.js';

// The operations of `node:fs` on the content of files. Each has the name and the arguments of Node's function.

const DEFAULT_READ_BYTES = 16_384;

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
  const hasBuffer = ArrayBuffer.isView(args[0]) || args.length > 1;
  const range = hasBuffer ? toRange(args) : ((args[0] ?? {}) as Range);
  const buffer = hasBuffer ? args[0] : (range.buffer ?? Buffer.alloc(DEFAULT_READ_BYTES));
  const view = slice(buffer, range);
  const position = toPosition(range.position);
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
  const range = typeof data === 'string' ? { position: args[1] } : toRange(args);
  const bytes = typeof data === 'string' ? toBytes(data, args[2]) : slice(data, range);
  yield* writeBytes(files, fd, bytes, toPosition(range.position));
  return [bytes.length, data];
}

function* writev(files: Descriptors, descriptor: unknown, buffers: unknown, position?: unknown): Task<Transfer> {
  const bytes = Buffer.concat(toViews(buffers));
  yield* writeBytes(files, toDescriptor(descriptor), bytes, toPosition(position));
  return [bytes.length, buffers];
}

function* fsync(files: Descriptors, descriptor: unknown): Task {
  const fd = toDescriptor(descriptor);
  let endSync: () => void;
  try {
    endSync = systemCall('fsync', () => files.beginSync(fd));
  } catch (error) {
    // Only invalid arguments are reported before the first wait.
    yield waitFor(files, fd);
    throw error;
  }
  yield waitFor(files, fd, 'fsync');
  endSync();
}

function* ftruncate(files: Descriptors, descriptor: unknown, length: unknown = 0): Task {
  const fd = toDescriptor(descriptor);
  const size = toSize(length);
  yield 'other';
  systemCall('ftruncate', () => files.truncate(fd, size));
}

function* truncate(files: Descriptors, path: unknown, length: unknown = 0): Task {
  const size = toSize(length);
  yield* withFile(files, path, { flag: 'r+' }, (fd) => ftruncate(files, fd, size));
}

function* readFile(files: Descriptors, file: unknown, given?: unknown): Task<string | Buffer> {
  const options = toOptions(given);
  return yield* withFile(files, file, options, function* (fd) {
    yield waitFor(files, fd, 'read');
    throwIfAborted(options);
    const bytes = Buffer.from(systemCall('read', () => files.read(fd, Infinity, null)));
    return options.encoding && options.encoding !== 'buffer' ? bytes.toString(options.encoding) : bytes;
  });
}

function* writeFile(files: Descriptors, file: unknown, data: unknown, given?: unknown): Task {
  const options = toOptions(given);
  const bytes = toBytes(data, options.encoding);
  yield* withFile(files, file, { ...options, flag: options.flag ?? 'w' }, function* (fd) {
    yield* writeBytes(files, fd, bytes, null);
    if (options.flush === true) yield* fsync(files, fd);
  });
}

function* appendFile(files: Descriptors, file: unknown, data: unknown, given?: unknown): Task {
  const options = toOptions(given);
  yield* writeFile(files, file, data, { ...options, flag: options.flag ?? 'a' });
}

function* copyFile(files: Descriptors, src: unknown, dest: unknown, mode?: unknown): Task {
  const [from, to] = [toPath(src, 'src'), toPath(dest, 'dest')];
  const isExclusive = (toInteger(mode ?? 0, 'mode', 0, 7) & constants.COPYFILE_EXCL) !== 0;
  yield 'other';
  const copy = (): void => {
    const { inode } = files.paths.find(from);
    if (files.paths.probe(to) === inode && inode instanceof RegularFile && !isExclusive) return;
    const fds = [files.open(from, constants.O_RDONLY, 0)];
    try {
      fds.push(files.open(to, toFlags(isExclusive ? 'wx' : 'w'), inode.permissions));
      files.write(fds[1]!, files.read(fds[0]!, Infinity, null), null);
      files.get(fds[1]!).inode.permissions = inode.permissions;
    } finally {
      for (const fd of fds) files.close(fd);
    }
  };
  systemCall('copyfile', copy, from, to);
}

export const FILE_OPERATIONS = {
  open,
  close,
  read,
  readv,
  write,
  writev,
  fsync,
  fdatasync: fsync,
  ftruncate,
  truncate,
  readFile,
  writeFile,
  appendFile,
  copyFile,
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

function* writeBytes(files: Descriptors, fd: number, bytes: Uint8Array, position: number | null): Task {
  yield waitFor(files, fd, 'write');
  systemCall('write', () => files.write(fd, bytes, position));
  if (files.syncsWrites(fd)) yield* fsync(files, fd);
}

function readInto(files: Descriptors, fd: number, views: readonly Uint8Array[], position: number | null): number {
  const length = views.reduce((sum, view) => sum + view.length, 0);
  const bytes = systemCall('read', () => files.read(fd, length, position));
  let offset = 0;
  for (const view of views) view.set(bytes.subarray(offset, (offset += view.length)));
  return bytes.length;
}

/** Accepts `buffer, offset, length, position` or `buffer, { offset, length, position }`. */
function toRange([, offset, length, position]: unknown[]): Range {
  return typeof offset === 'object' && offset !== null ? offset : { offset, length, position };
}

function slice(buffer: unknown, range: Range): Uint8Array {
  const view = toView(buffer);
  const offset = toInteger(range.offset ?? 0, 'offset', 0, view.length);
  const rest = view.length - offset;
  return view.subarray(offset, offset + toInteger(range.length ?? rest, 'length', 0, rest));
}

function toSize(length: unknown): number {
  return Math.max(0, toInteger(length, 'len', Number.MIN_SAFE_INTEGER));
}
