import { posix } from 'node:path';
import { types } from 'node:util';
import { Directory, SocketFile, Symlink, type Inode } from '../../system/fs/inodes.js';
import { systemCall } from '../../system/fs/system-error.js';
import { nodeError, requireFunction } from '../globals/node-error.js';
import { toBoolean, toInteger, toObject, toPath } from './arguments.js';
import { ATTRIBUTE_OPERATIONS } from './attribute-operations.js';
import type { Descriptors } from './descriptors.js';
import { DIRECTORY_OPERATIONS } from './directory-operations.js';
import { FILE_OPERATIONS } from './file-operations.js';
import type { Task } from './task.js';
import { ERROR_NUMBERS } from '../../system/linux-constants.js';

const { chmod, utimes } = ATTRIBUTE_OPERATIONS;
const { mkdir, symlink, unlink } = DIRECTORY_OPERATIONS;

const FLAGS = {
  dereference: false,
  errorOnExist: false,
  force: true,
  preserveTimestamps: false,
  recursive: false,
  verbatimSymlinks: false,
};
type CopyOptions = typeof FLAGS & { readonly mode?: unknown; readonly filter?: (from: string, to: string) => unknown };

/** The description and the system error of each of Node's `ERR_FS_…` codes. */
const PROBLEMS = {
  CP_EINVAL: ['Invalid src or dest', 'EINVAL'],
  CP_DIR_TO_NON_DIR: ['Cannot overwrite non-directory with directory', 'EISDIR'],
  CP_NON_DIR_TO_DIR: ['Cannot overwrite directory with non-directory', 'ENOTDIR'],
  CP_SYMLINK_TO_SUBDIRECTORY: ['Cannot overwrite symlink in subdirectory of self', 'EINVAL'],
  CP_SOCKET: ['Cannot copy a socket file', 'EINVAL'],
  CP_EEXIST: ['Target already exists', 'EEXIST'],
  EISDIR: ['Path is a directory', 'EISDIR'],
} as const;

/** Implements `fs.cp`. */
export function* cp(files: Descriptors, src: unknown, dest: unknown, given: unknown = {}): Task {
  const options: CopyOptions = { ...FLAGS, ...toObject(given) };
  for (const name of Object.keys(FLAGS)) toBoolean(options[name as keyof typeof FLAGS], `options.${name}`);
  toInteger(options.mode ?? 0, 'mode', 0, 7);
  if (options.filter !== undefined) requireFunction(options.filter, 'options.filter');
  if (options.dereference && options.verbatimSymlinks) {
    const message = 'Option "dereference" cannot be used in combination with option "verbatimSymlinks"';
    throw nodeError(TypeError, 'ERR_INCOMPATIBLE_OPTION_PAIR', message);
  }
  yield* copy(files, toPath(src, 'src'), toPath(dest, 'dest'), options);
}

function* copy(files: Descriptors, from: string, to: string, options: CopyOptions): Task {
  const { paths } = files;
  yield options.filter === undefined ? 'other' : 'filter';
  let isWanted = options.filter === undefined || options.filter(from, to);
  if (types.isPromise(isWanted)) yield isWanted.then((answer) => (isWanted = answer));
  if (!isWanted) return;
  const { dereference } = options;
  const source = systemCall(dereference ? 'stat' : 'lstat', () => paths.find(from, dereference).inode, from);
  const target = paths.probe(to, dereference);
  checkPair(files, source, target, from, to);
  const parent = posix.dirname(to);
  if (paths.probe(parent) === undefined) yield* mkdir(files, parent, { recursive: true });

  if (source instanceof SocketFile) throw problem('CP_SOCKET', `cannot copy a socket file: ${to}`, to);
  if (source instanceof Symlink) return yield* copyLink(files, source, target, from, to, options);
  if (source instanceof Directory) return yield* copyDirectory(files, source, target, from, to, options);
  if (target === undefined || options.force) {
    if (target !== undefined) yield* unlink(files, to);
    yield* FILE_OPERATIONS.copyFile(files, from, to, options.mode);
    if (options.preserveTimestamps) yield* utimes(files, to, new Date(source.atimeMs), new Date(source.mtimeMs));
  } else if (options.errorOnExist) throw problem('CP_EEXIST', `${to} already exists`, to);
}

function* copyDirectory(
  files: Descriptors,
  source: Directory,
  target: Inode | undefined,
  from: string,
  to: string,
  options: CopyOptions,
): Task {
  const { paths } = files;
  if (!options.recursive) throw problem('EISDIR', `${from} is a directory (not copied)`, from);
  if (target === undefined) yield* mkdir(files, to);
  else if (options.errorOnExist && !options.force) throw problem('CP_EEXIST', `${to} already exists`, to);
  for (const [name] of systemCall('opendir', () => paths.listUnsorted(paths.openDirectory(from), from), from))
    yield* copy(files, posix.join(from, name), posix.join(to, name), options);
  if (target === undefined) yield* chmod(files, to, source.permissions);
}

function checkPair({ paths }: Descriptors, source: Inode, target: Inode | undefined, from: string, to: string): void {
  const isDirectory = source instanceof Directory;
  if (source === target) throw problem('CP_EINVAL', 'src and dest cannot be the same', to);
  if (target !== undefined && isDirectory && !(target instanceof Directory))
    throw problem('CP_DIR_TO_NON_DIR', `cannot overwrite non-directory ${to} with directory ${from}`, to);
  if (!isDirectory && target instanceof Directory)
    throw problem('CP_NON_DIR_TO_DIR', `cannot overwrite directory ${to} with non-directory ${from}`, to);
  for (let path = paths.resolve(to); isDirectory && path !== '/'; path = posix.dirname(path))
    if (paths.probe(posix.dirname(path)) === source)
      throw problem('CP_EINVAL', `cannot copy ${from} to a subdirectory of self ${to}`, to);
}

function* copyLink(
  files: Descriptors,
  source: Symlink,
  target: Inode | undefined,
  from: string,
  to: string,
  { verbatimSymlinks }: CopyOptions,
): Task {
  const { paths } = files;
  const resolved = paths.resolve(posix.dirname(from), source.target);
  if (target instanceof Symlink) {
    const old = paths.resolve(posix.dirname(to), target.target);
    const isDirectory = paths.probe(from) instanceof Directory;
    if (isDirectory && `${old}/`.startsWith(`${resolved}/`))
      throw problem('CP_EINVAL', `cannot copy ${resolved} to a subdirectory of self ${old}`, to);
    if (isDirectory && resolved.startsWith(`${old}/`))
      throw problem('CP_SYMLINK_TO_SUBDIRECTORY', `cannot overwrite ${old} with ${resolved}`, to);
    yield* unlink(files, to);
  }
  yield* symlink(files, verbatimSymlinks ? source.target : resolved, to);
}

function problem(name: keyof typeof PROBLEMS, detail: string, path: string): Error {
  const [description, code] = PROBLEMS[name];
  const error = nodeError(Error, `ERR_FS_${name}`, `${description}: cp returned ${code} (${detail}) ${path}`);
  return Object.assign(error, { errno: ERROR_NUMBERS[code], syscall: 'cp', path });
}
