import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { Console } from 'node:console';
import { createSecretKey, generateKeyPairSync, subtle } from 'node:crypto';
import type * as Dgram from 'node:dgram';
import channels from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import { createHistogram } from 'node:perf_hooks';
import realProcess from 'node:process';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { Dir } from '../fs/dir.js';
import { FileHandle } from '../fs/file-handle.js';
import { Dirent, Stats } from '../fs/stats.js';
import { FSWatcher, StatWatcher } from '../fs/watchers.js';
import { WebSocket } from '../http/websocket.js';
import { realModule } from '../built-ins/built-in-module.js';
import { DatagramHandle } from '../net/datagram-handle.js';
import { ServerHandle } from '../net/server-handle.js';
import { SocketHandle } from '../net/socket-handle.js';
import { stackSites } from '../process/call-site.js';
import { outsideProcess } from '../process/simulated-process.js';
import { ProgramTimeout } from '../process/program-timeout.js';
import { Immediate, Timeout } from '../process/timers.js';
import { messaging } from '../threads/messaging.js';
import { Wakeup } from '../threads/wakeup.js';
import { simulatedDate } from './clocks.js';
import { FinalizationRegistry, WeakRef } from './garbage-collection.js';
import { intlObject } from './locale.js';
import { NODE_GLOBALS } from './own-globals.js';
import { realGlobal } from './patch.js';
import { ProcessObject } from './process-globals.js';
import { sharedObjects } from './shared-objects.js';
import { OutputStream } from './standard-streams.js';
import { FS_CONSTANTS, OS_CONSTANTS } from '../../system/linux-constants.js';

/**
 * Starts to watch the shared values that a program can reach without importing a real module. Call it while the patches are in
 * place, because their replacements are shared too.
 */
export function watchGlobals(): void {
  const roots = [
    ...standardGlobals(),
    ...hiddenInstances(),
    ...['http', 'net'].map((name) => realModule(name)),
    // Only getters lead to these.
    inspect.defaultOptions,
    EventEmitter.EventEmitterAsyncResource,
    stream.promises,
    Reflect.get(Buffer, Symbol.species),
    realProcess.nextTick,
    FS_CONSTANTS,
    OS_CONSTANTS,
    Console,
    // The simulated classes that are the same for all processes.
    simulatedDate(),
    intlObject(),
    messaging(),
    WebSocket,
    WeakRef,
    FinalizationRegistry,
    Timeout,
    ProgramTimeout,
    Immediate,
    Wakeup,
    ProcessObject,
    OutputStream,
    Dir,
    Dirent,
    FileHandle,
    Stats,
    DatagramHandle,
    ServerHandle,
    SocketHandle,
    FSWatcher,
    StatWatcher,
  ];
  for (const root of roots) sharedObjects.watch(root);
  sharedObjects.watchGlobalVariables();
  // Only a promise leads to the class of keys. This one settles before any that a program creates.
  void subtle
    .importKey('raw', new Uint8Array(1), 'HKDF', false, ['deriveBits'])
    .then((key) => sharedObjects.watch(key));
}

/** The enumerable globals that Node does not define belong to the host, and some getters in lower case have effects. */
function standardGlobals(): unknown[] {
  return Object.entries(Object.getOwnPropertyDescriptors(realGlobal))
    .filter(([name, { enumerable, value }]) =>
      enumerable ? NODE_GLOBALS.includes(name) : /^[A-Z]/.test(name) || typeof value === 'function',
    )
    .map(([name]): unknown => Reflect.get(realGlobal, name));
}

/** Returns an instance of each standard class that has no name, such as the iterator of arrays. */
function hiddenInstances(): unknown[] {
  const segments = new Intl.Segmenter('en').segment('');
  const iterables = [[], '', new Map(), new Set(), segments, new URLSearchParams(), new Headers(), new FormData()];
  const iterators = iterables.map((iterable) => iterable[Symbol.iterator]());
  const wrapped = realGlobal.Iterator.from({ next: () => ({ done: true, value: undefined }) });
  const functions = [async () => {}, function* () {}, async function* () {}];
  return [
    segments,
    ...iterators,
    ''.matchAll(/./g),
    wrapped,
    wrapped.drop(0),
    new ReadableStream().values(),
    ...functions.map((one): unknown => Object.getPrototypeOf(one)),
    stackSites(1, hiddenInstances)[0],
  ];
}

/** For each module, the shared values that programs reach through it, but that are not among its real exports. */
const MODULE_ROOTS: Readonly<Record<string, () => unknown[]>> = {
  async_hooks: () => [AsyncLocalStorage, createHook({})],
  crypto: () => [createSecretKey(Buffer.alloc(1)), ...Object.values(generateKeyPairSync('ed25519'))],
  dgram: () => [realModule<typeof Dgram>('dgram').Socket],
  diagnostics_channel: () => {
    // A channel changes its class when it gets a subscriber.
    const tracing = channels.tracingChannel('splitbrain');
    tracing.start.subscribe(() => {});
    return [tracing, tracing.start];
  },
  fs: () => [fs.ReadStream, fs.WriteStream],
  perf_hooks: () => [createHistogram(), createHistogram().constructor],
};

const watchedModules = new Set<string>();

/** Starts to watch the classes that a module hands out without exporting them. */
export function watchClassesOf(module: string): void {
  if (watchedModules.has(module)) return;
  watchedModules.add(module);
  for (const root of outsideProcess(() => MODULE_ROOTS[module]?.() ?? [])) sharedObjects.watch(root);
}
