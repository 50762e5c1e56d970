import realProcess from 'node:process';
import { refusedValue, refuseUse, UNKNOWN_ADVICE, unknownMember } from '../built-ins/unknown-members.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { patchUnread, realGlobal, type Patch } from './patch.js';
import { ProcessObject } from './process-globals.js';

/** The globals that a program gets as they are. Each is pure, apart from members that are patched. */
export const REAL_GLOBALS = `AbortController AbortSignal AggregateError Array ArrayBuffer AsyncDisposableStack Atomics
  BigInt BigInt64Array BigUint64Array Blob Boolean Buffer ByteLengthQueuingStrategy CloseEvent CompressionStream
  CountQueuingStrategy Crypto CryptoKey CustomEvent DOMException DataView DecompressionStream DisposableStack Error
  ErrorEvent EvalError Event EventTarget Float16Array Float32Array Float64Array FormData Function Headers Infinity
  Int16Array Int32Array Int8Array Iterator JSON Map Math MessageEvent NaN Navigator Number Object Performance
  PerformanceEntry PerformanceMeasure PerformanceObserverEntryList PerformanceResourceTiming Promise Proxy
  QuotaExceededError RangeError ReadableByteStreamController ReadableStream ReadableStreamBYOBReader
  ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp
  Request Response Set SharedArrayBuffer Storage String SubtleCrypto SuppressedError Symbol SyntaxError Temporal
  TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream TransformStreamDefaultController TypeError
  URIError URL URLPattern URLSearchParams Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakSet WebAssembly
  WritableStream WritableStreamDefaultController WritableStreamDefaultWriter atob btoa decodeURI decodeURIComponent
  encodeURI encodeURIComponent escape eval isFinite isNaN parseFloat parseInt structuredClone undefined
  unescape`.split(/\s+/);

export const IMITATED_GLOBALS = `BroadcastChannel Date File FinalizationRegistry Intl MessageChannel MessagePort
  PerformanceObserver WeakRef WebSocket clearImmediate clearInterval clearTimeout console crypto fetch global globalThis
  localStorage navigator performance process queueMicrotask sessionStorage setImmediate setInterval
  setTimeout`.split(/\s+/);

/** The functions that each process defines itself, and those that only a process with an IPC channel has. */
const PROCESS_FUNCTIONS = `abort availableMemory binding chdir constrainedMemory cpuUsage cwd disconnect dlopen
  emitWarning execve exit getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups getuid
  hasUncaughtExceptionCaptureCallback hrtime kill loadEnvFile memoryUsage nextTick openStdin reallyExit resourceUsage send
  setSourceMapsEnabled setUncaughtExceptionCaptureCallback threadCpuUsage umask uptime`.split(/\s+/);

const UNKNOWN_GLOBALS = unknownGlobals();

/**
 * Returns Node's globals that are in neither list. Those of a scenario file or a test runner stay shared with programs.
 * They are defined after Node's, and are either assigned, which makes them enumerable, or marked as private.
 */
function unknownGlobals(): string[] {
  const known = new Set([...REAL_GLOBALS, ...IMITATED_GLOBALS]);
  const names = Object.getOwnPropertyNames(realGlobal);
  const lastKnown = names.findLastIndex((name) => known.has(name));
  return names.filter((name, i) => {
    const { enumerable, configurable, get } = Object.getOwnPropertyDescriptor(realGlobal, name)!;
    const isAssigned = i > lastKnown && enumerable === true && get === undefined;
    return !known.has(name) && /^[a-z]/i.test(name) && !isAssigned && configurable === true;
  });
}

/** Refuses the globals, and the functions of `process`, that are neither pure nor imitated. */
export function unknownGlobalPatches(): Patch[] {
  refuseProcessFunctions();
  const own = (name: string, create: (process: SimulatedProcess) => object): Patch =>
    patchUnread(realGlobal, name, (process) => process.local(create));
  return [
    ...UNKNOWN_GLOBALS.map((name) => own(name, (process) => refusedValue(process, name))),
    own('sessionStorage', refusedStorage),
    // Node has it only with `--localstorage-file`.
    patchUnread(realGlobal, 'localStorage', () => undefined),
  ];
}

/** The refusals are in the prototype, where they cost a starting process nothing. */
function refuseProcessFunctions(): void {
  const { prototype } = ProcessObject;
  for (const [name, original] of Object.entries(Object.getOwnPropertyDescriptors(realProcess))) {
    const isImitated = PROCESS_FUNCTIONS.includes(name) || name in prototype;
    if (typeof original.value !== 'function' || name.startsWith('_') || isImitated) continue;
    Object.defineProperty(prototype, name, unknownMember('process', name, original));
  }
}

/** Any property of a storage is an item, so reading or writing one is a use. */
function refusedStorage(process: SimulatedProcess): object {
  const refuse = (): undefined => void refuseUse(process, 'sessionStorage', UNKNOWN_ADVICE);
  const members = { clear: refuse, getItem: refuse, key: refuse, removeItem: refuse, setItem: refuse };
  return new Proxy(members, {
    get: (_, key): unknown => (typeof key === 'symbol' || key in members ? Reflect.get(members, key) : refuse()),
    set: () => refuse() ?? true,
  });
}
