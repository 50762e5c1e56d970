import { constants } from 'node:fs';
import { toDescriptor, toInteger, toMode, toOptions, toPath, toTimeMs } from './arguments.js';
import type { Descriptors } from './descriptors.js';
import type { Inode } from '../../system/fs/inodes.js';
import { Stats } from './stats.js';
import { Errno, systemCall } from '../../system/fs/system-error.js';
import type { Task } from './task.js';

// The operations of `node:fs` on the attributes of files. Changes to attributes are durable at once.

/** Checks the arguments that follow the path or the descriptor, and returns the action on the inode. */
type Action = (...args: unknown[]) => (inode: Inode, nowMs: number) => unknown;

const stat: Action = (options) => {
  const isBigint = toOptions(options).bigint === true;
  return (inode) => new Stats(inode, isBigint);
};

const chmod: Action = (mode) => assign({ permissions: toMode(mode) & 0o7777 });

const chown: Action = (user, group) => {
  const [uid, gid] = [toInteger(user, 'uid', -1), toInteger(group, 'gid', -1)];
  return assign({ ...(uid >= 0 && { uid }), ...(gid >= 0 && { gid }) });
};

const utimes: Action = (atime, mtime) => assign({ atimeMs: toTimeMs(atime), mtimeMs: toTimeMs(mtime) });

const access: Action = (mode) => {
  const executes = (toInteger(mode ?? 0, 'mode', 0, 7) & constants.X_OK) !== 0;
  return ({ type, permissions }) => {
    if (executes && type !== constants.S_IFDIR && (permissions & 0o111) === 0) throw new Errno('EACCES');
  };
};

function assign(fields: Partial<Inode>): ReturnType<Action> {
  return (inode, ctimeMs) => void Object.assign(inode, fields, { ctimeMs });
}

function onPath(syscall: string, action: Action, followsLast = true) {
  return function* ({ paths, process }: Descriptors, given: unknown, ...args: unknown[]): Task<unknown> {
    const path = toPath(given);
    const apply = action(...args);
    yield 'other';
    const mayBeMissing = action === stat && toOptions(args[0]).throwIfNoEntry === false;
    if (mayBeMissing && paths.probe(path, followsLast) === undefined) return undefined;
    return systemCall(syscall, () => apply(paths.find(path, followsLast).inode, process.wallMs()), path);
  };
}

function onDescriptor(syscall: string, action: Action) {
  return function* (files: Descriptors, descriptor: unknown, ...args: unknown[]): Task<unknown> {
    const fd = toDescriptor(descriptor);
    const apply = action(...args);
    yield 'other';
    return systemCall(syscall, () => apply(files.get(fd).inode, files.process.wallMs()));
  };
}

export const ATTRIBUTE_OPERATIONS = {
  access: onPath('access', access),
  stat: onPath('stat', stat),
  lstat: onPath('lstat', stat, false),
  fstat: onDescriptor('fstat', stat),
  chmod: onPath('chmod', chmod),
  fchmod: onDescriptor('fchmod', chmod),
  chown: onPath('chown', chown),
  lchown: onPath('lchown', chown, false),
  fchown: onDescriptor('fchown', chown),
  utimes: onPath('utime', utimes),
  lutimes: onPath('lutime', utimes, false),
  futimes: onDescriptor('futime', utimes),
};
