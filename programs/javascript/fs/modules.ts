import { promisify } from 'node:util';
import { realModule, type BuiltInModules } from '../built-ins/built-in-module.js';
import { refusedMembers } from '../built-ins/module-copy.js';
import { withUnknownMembers } from '../built-ins/unknown-members.js';
import { nodeError, requireFunction } from '../globals/node-error.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { throwIfAborted, toBoolean, toDescriptor, toOptions, toPath, toTimeMs } from './arguments.js';
import { Dir } from './dir.js';
import { FileHandle, isChunked } from './file-handle.js';
import type { Transfer } from './file-operations.js';
import { descriptors, OPERATIONS, perform, promised, start, TRANSFERS } from './operations.js';
import { raceThreadPool } from './running-task.js';
import { Dirent, Stats } from './stats.js';
import { fileStreams, type FileStreams } from './streams.js';
import { watchEvents, watchFunctions } from './watchers.js';
import { FS_CONSTANTS } from '../../system/linux-constants.js';

type AnyFunction = (...args: unknown[]) => unknown;

/** The operations that `fs/promises` offers only as methods of a `FileHandle`. */
const ON_DESCRIPTOR = /^(close|readv?|writev?|f[a-z]+)$/;

const NO_GLOBS = 'use readdir with recursive: true';
const NO_DISPOSABLE = 'use mkdtemp and rm';
/** The advice for each function that is not simulated. The lists are the same on every version of Node. */
const REFUSED_PROMISES = { glob: NO_GLOBS, mkdtempDisposable: NO_DISPOSABLE };
const REFUSED = {
  glob: NO_GLOBS,
  globSync: NO_GLOBS,
  mkdtempDisposableSync: NO_DISPOSABLE,
  openAsBlob: 'use readFile and new Blob',
  Utf8Stream: 'use createWriteStream',
};

export const fsModules: BuiltInModules = { fs: fsModule, 'fs/promises': promisesModule };

/** Every property is an ordinary, writable one, because packages such as graceful-fs clone and patch the module. */
function fsModule(process: SimulatedProcess): object {
  const fs: Record<string, unknown> = {};
  for (const name of Object.keys(OPERATIONS)) {
    fs[name] = callbackForm(process, name);
    fs[`${name}Sync`] = (...args: unknown[]) => perform(process, name, args);
  }
  for (const name of ['realpath', 'realpathSync']) Object.assign(fs[name] as object, { native: fs[name] });
  const streams = fileStreams(fs);
  return Object.assign(
    fs,
    existenceChecks(process),
    watchFunctions(process),
    streams,
    refusals(process, 'fs', REFUSED),
    {
      FileReadStream: streams.ReadStream,
      FileWriteStream: streams.WriteStream,
      promises: process.local(promisesModule),
      constants: FS_CONSTANTS,
      _toUnixTimestamp: (time: unknown) => toTimeMs(time) / 1000,
      Stats,
      Dirent,
      Dir,
      // Node implements these only on macOS.
      lchmod: undefined,
      lchmodSync: undefined,
    },
  );
}

function callbackForm(process: SimulatedProcess, name: string): AnyFunction {
  const isTransfer = name in TRANSFERS;
  const form = (...args: unknown[]): void => {
    const index = args.findLastIndex((one) => typeof one === 'function');
    if (index < 0 && ON_DESCRIPTOR.test(name)) toDescriptor(args[0]);
    if (index < 0 && (name !== 'close' || args[1] !== undefined))
      requireFunction(args.at(-1), name === 'opendir' ? 'callback' : 'cb');
    const callback = index < 0 ? throwIfFailed : (args.splice(index)[0] as AnyFunction);
    const succeed = (result: unknown): unknown => {
      if (isTransfer) return callback(null, ...(result as Transfer));
      return result === undefined ? callback(null) : callback(null, result);
    };
    start(process, name, args, succeed, (error) => callback(error));
  };
  if (!isTransfer) return form;
  return Object.assign(form, { [promisify.custom]: (...args: unknown[]) => promised(process, name, args) });
}

function throwIfFailed(error: unknown): void {
  if (error !== null) throw error as Error;
}

function existenceChecks(process: SimulatedProcess): object {
  const existsSync = (path: unknown): boolean => {
    raceThreadPool(process);
    try {
      return process.local(descriptors).paths.probe(toPath(path)) !== undefined;
    } catch {
      return false;
    }
  };
  const exists = (path: unknown, given: unknown): void => {
    const callback = requireFunction(given, 'cb');
    const answer = (isFound: boolean) => (): unknown => callback(isFound);
    try {
      start(process, 'access', [path], answer(true), answer(false));
    } catch {
      answer(false)();
    }
  };
  const custom = (path: unknown): Promise<unknown> => new Promise((resolve) => exists(path, resolve));
  return { existsSync, exists: Object.assign(exists, { [promisify.custom]: custom }) };
}

function promisesModule(process: SimulatedProcess): object {
  const promises: Record<string, unknown> = {
    constants: FS_CONSTANTS,
    ...refusals(process, 'fs.promises', REFUSED_PROMISES),
  };
  for (const name of Object.keys(OPERATIONS))
    if (!ON_DESCRIPTOR.test(name)) promises[name] = (...args: unknown[]) => promised(process, name, args);

  const streams = (): FileStreams => process.local(fsModule) as FileStreams;
  const open = async (...args: unknown[]): Promise<FileHandle> =>
    new FileHandle(process, (await promised(process, 'open', args)) as number, streams);
  const writer = (name: string, defaultFlag: string) => async (file: unknown, data: unknown, options?: unknown) => {
    if (file instanceof FileHandle) return file.writeFile(data, options);
    if (!isChunked(data)) return promised(process, name, [file, data, options]);
    const { flag, mode, flush } = toOptions(options);
    toBoolean(flush ?? false, 'options.flush');
    throwIfAborted(toOptions(options));
    const handle = await open(file, flag ?? defaultFlag, mode);
    return handle.writeFile(data, options).finally(() => handle.close());
  };
  Object.assign(promises, {
    open,
    watch: (file: unknown, options?: unknown) => watchEvents(process, file, options),
    lchmod: () =>
      Promise.reject(nodeError(Error, 'ERR_METHOD_NOT_IMPLEMENTED', 'The lchmod() method is not implemented')),
    writeFile: writer('writeFile', 'w'),
    appendFile: writer('appendFile', 'a'),
    readFile: (file: unknown, options?: unknown) =>
      file instanceof FileHandle ? file.readFile(options) : promised(process, 'readFile', [file, options]),
  });
  return withUnknownMembers('fs.promises', promises, () => realModule('fs/promises'));
}

function refusals(process: SimulatedProcess, owner: string, advice: Readonly<Record<string, string>>): object {
  const members = Object.entries(advice).map(([name, text]) => refusedMembers(process, owner, name, text));
  return Object.assign({}, ...members) as object;
}
