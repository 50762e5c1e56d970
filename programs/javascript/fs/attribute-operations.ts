import { toDescriptor, toInteger, toMode, toOptions, toPath, toTimeMs, UINT32_MAX } from './arguments.js';
import type { Descriptors } from './descriptors.js';
import { USER_IDS, type Inode } from '../../system/fs/inodes.js';
import { BLOCK_BYTES, statsOf } from './stats.js';
import { systemCall } from '../../system/fs/system-error.js';
import type { Task } from './task.js';
import { noteLimit } from '../process/limits.js';

// The operations of `node:fs` on the attributes of files. Changes to attributes are durable at once.

/** The magic number of ext4, and the size that `statfs` reports: 64 GiB. */
const FILE_SYSTEM = { type: 0xef53, bsize: BLOCK_BYTES, frsize: BLOCK_BYTES, blocks: 2 ** 24, files: 2 ** 22 };

/** Checks the arguments that follow the path or the descriptor, and returns the action on the inode. */
type Action = (...args: unknown[]) => (inode: Inode, files: Descriptors) => unknown;

const stat: Action = (options) => {
  const isBigint = toOptions(options).bigint === true;
  return (inode) => statsOf(inode, isBigint);
};

const chmod: Action = (mode) => assign({ permissions: toMode(mode) & 0o7777 });

const chown: Action = (user, group) => {
  const [uid, gid] = [toInteger(user, 'uid', -1, UINT32_MAX), toInteger(group, 'gid', -1, UINT32_MAX)];
  return assign({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) });
};

const utimes: Action = (atime, mtime) => assign({ atimeMs: toTimeMs(atime), mtimeMs: toTimeMs(mtime) });

const access: Action = (given) => {
  const mode = toInteger(given ?? 0, 'mode', 0, 7);
  return (inode) => inode.requireAccess(mode);
};

const statfs: Action = (options) => {
  const convert = toOptions(options).bigint === true ? BigInt : Number;
  return (_, files) =>
    Object.fromEntries(Object.entries(fileSystemStatus(files)).map(([name, value]) => [name, convert(value)]));
};

export function fileSystemStatus({ paths, process }: Descriptors) {
  const unused = FILE_SYSTEM.blocks - Math.ceil(paths.tree.usage.bytes / BLOCK_BYTES);
  const bfree = Math.min(unused, Math.floor(process.host.machine.freeBytes() / BLOCK_BYTES));
  return { ...FILE_SYSTEM, bfree, bavail: bfree, ffree: FILE_SYSTEM.files };
}

/** Does what `chmod` does, for a program that is not JavaScript. */
export function changeMode(inode: Inode, mode: number, files: Descriptors): void {
  chmod(mode)(inode, files);
}

function assign(fields: Partial<Inode>): ReturnType<Action> {
  return (inode, files) => {
    const { paths, process } = files;
    if (!files.beginCall('setattr', inode)) return;
    if (fields.uid !== undefined && fields.uid !== USER_IDS.uid) noteLimit(process, 'file owners');
    Object.assign(inode, fields, { ctimeMs: process.wallMs() });
    paths.tree.watches.changed(inode);
  };
}

function onPath(syscall: string, action: Action, followsLast = true) {
  return function* (files: Descriptors, given: unknown, ...args: unknown[]): Task<unknown> {
    const { paths } = files;
    const path = toPath(given);
    const apply = action(...args);
    yield 'other';
    const mayBeMissing = action === stat && toOptions(args[0]).throwIfNoEntry === false;
    if (mayBeMissing && paths.probe(path, followsLast) === undefined) return undefined;
    return systemCall(syscall, () => apply(paths.find(path, followsLast).inode, files), path);
  };
}

function onDescriptor(syscall: string, action: Action) {
  return function* (files: Descriptors, descriptor: unknown, ...args: unknown[]): Task<unknown> {
    const fd = toDescriptor(descriptor);
    const apply = action(...args);
    yield 'other';
    return systemCall(syscall, () => apply(files.get(fd).inode, files));
  };
}

export const ATTRIBUTE_OPERATIONS = {
  access: onPath('access', access),
  stat: onPath('stat', stat),
  lstat: onPath('lstat', stat, false),
  fstat: onDescriptor('fstat', stat),
  statfs: onPath('statfs', statfs),
  chmod: onPath('chmod', chmod),
  fchmod: onDescriptor('fchmod', chmod),
  chown: onPath('chown', chown),
  lchown: onPath('lchown', chown, false),
  fchown: onDescriptor('fchown', chown),
  utimes: onPath('utime', utimes),
  lutimes: onPath('lutime', utimes, false),
  futimes: onDescriptor('futime', utimes),
};
