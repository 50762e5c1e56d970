import { createHook, type AsyncHook } from 'node:async_hooks';
import * as asyncHooks from 'node:async_hooks';
import { clearTimeout as realClearTimeout } from 'node:timers';
import { promiseHooks } from 'node:v8';
import type { UsageError } from '../../../base/errors.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { Patch } from '../globals/patch.js';
import { stackSites } from './call-site.js';
import { running, type SimulatedProcess } from './simulated-process.js';
import { Timeout } from './timers.js';

/** The fields of Node's own `Timeout` and `Immediate` that are needed to take one over. */
interface RealTimeout extends NodeJS.Timeout {
  readonly _timerArgs?: unknown[];
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
}
interface RealImmediate {
  _onImmediate: (...args: unknown[]) => void;
  readonly _argv?: unknown[];
  readonly _destroyed: boolean;
}
interface CryptoJob {
  run: () => unknown;
}

const NODE_FRAMES_MAX = 30;

/** Native resources that never call back from the real event loop, or whose methods are patched. */
const HARMLESS = ['PROMISE', 'HTTPINCOMINGMESSAGE', 'HTTPCLIENTREQUEST', 'BLOBREADER', 'ZLIB'];
/** The jobs of `node:crypto` that use OpenSSL's randomness, and the others, which are harmless if synchronous. */
const RANDOM_JOB = /^(KEYPAIRGEN|KEYGEN|RANDOM\w+)REQUEST$/;
const CRYPTO_JOB = /REQUEST$/;

const IMPORT_ADVICE = 'import the module in the program itself, not in the scenario file';

/** The APIs behind the types of native resources, and what to do about each. */
const APIS: readonly (readonly [type: RegExp, api: string, advice: string])[] = [
  [/^(FSEVENTWRAP|STATWATCHER)/, 'a real file watcher', 'skip watching files in simulations'],
  [/^(FS|FILE|DIR)/, 'the real file system', IMPORT_ADVICE],
  [/^(GET\w+INFO|QUERY|DNS)/, 'a real DNS query', IMPORT_ADVICE],
  [/^(TCP|UDP|JSUDP|PIPE|WRITE|SHUTDOWN|JSSTREAM|STREAMPIPE|QUIC)/, 'a real socket or pipe', IMPORT_ADVICE],
  [/^TLS/, 'real TLS', 'use tls.connect or tls.createServer, which are simulated as plaintext'],
  [/^HTTP2/, 'a real HTTP/2 session', IMPORT_ADVICE],
  [/^PROCESS/, 'a child process', 'run the other program on a node of its own'],
  [/^(WORKER|LOCKS)/, 'a real worker thread', IMPORT_ADVICE],
  [
    /^MESSAGEPORT/,
    'a real MessagePort, such as that of a transferred stream',
    'pass the object without transferring it',
  ],
  [/^(TTY|SIG)/, 'the real terminal or its signals', "use the program's own process object"],
  [CRYPTO_JOB, 'a real job of node:crypto', IMPORT_ADVICE],
];

/**
 * Creates the hook that watches what a step hands to the real event loop. Node's own modules start real timers, which
 * become simulated ones. Anything else would complete outside the simulation, and is refused.
 */
export function createAudit(): Patch {
  const { asyncWrapProviders } = asyncHooks as unknown as { readonly asyncWrapProviders: object };
  const native = new Set(Object.keys(asyncWrapProviders).filter((type) => !HARMLESS.includes(type)));
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      const { process } = running;
      if (process === null) return;
      if (type === 'Timeout') adoptTimeout(process, resource as RealTimeout);
      else if (type === 'Immediate') adoptImmediate(process, resource as RealImmediate);
      else if (!native.has(type) || (type === 'TCPWRAP' && isTryingNextAddress())) return;
      else if (CRYPTO_JOB.test(type) && !RANDOM_JOB.test(type)) auditJob(process, type, resource as CryptoJob);
      else refuse(process, type, resource);
    },
  });
  return { install: () => (enableWithoutPromises(hook), () => void hook.disable()) };
}

/**
 * Enabling any hook makes Node track all promises, which triples the cost of an `await`. The audit has no use for that,
 * so it hides the function with which Node starts the tracking, unless another hook already depends on it.
 */
function enableWithoutPromises(hook: AsyncHook): void {
  const isTracking = Object.getOwnPropertySymbols(new Promise(() => {})).length > 0;
  const { createHook: trackPromises } = promiseHooks;
  if (!isTracking) Reflect.set(promiseHooks, 'createHook', () => () => {});
  hook.enable();
  Reflect.set(promiseHooks, 'createHook', trackPromises);
}

/** True if Node is creating a handle for the next address of a name, which net/patches.ts replaces at once. */
function isTryingNextAddress(): boolean {
  const sites = stackSites(NODE_FRAMES_MAX, isTryingNextAddress);
  return sites.find((site) => site.getFileName() === 'node:net')?.getFunctionName() === 'internalConnectMultiple';
}

function refuse(process: SimulatedProcess, type: string, resource: object): UsageError {
  // The request may already be under way. Its callback must not run program code outside the simulation.
  const silenced = { get: () => () => {}, set() {} };
  for (const name of ['oncomplete', 'ondone']) Reflect.defineProperty(resource, name, silenced);
  const [, api = `a native ${type} handle`, advice = 'skip this call in simulations'] =
    APIS.find(([pattern]) => pattern.test(type)) ?? [];
  // The stack has this file's frames, then Node's, and then the caller's. The last of Node's is the function called.
  const sites = stackSites(NODE_FRAMES_MAX, refuse);
  const isNode = sites.map((site) => site.getFileName()?.startsWith('node:') ?? true);
  const called = sites[isNode.indexOf(false, isNode.indexOf(true)) - 1]?.getFunctionName();
  return process.refuse(called ? `${api} (in ${called})` : api, advice);
}

/** Only the result of `run` shows whether a job is synchronous. */
function auditJob(process: SimulatedProcess, type: string, job: CryptoJob): void {
  const { run } = job;
  job.run = () => {
    const result = run.call(job);
    if (Array.isArray(result)) return result;
    throw refuse(process, type, job);
  };
}

function adoptTimeout(process: SimulatedProcess, real: RealTimeout): void {
  const callback = real._onTimeout;
  const name = real._repeat === null ? 'setTimeout' : 'setInterval';
  const delay = Math.trunc(real._idleTimeout) * US_PER_MS;
  // Node discards the arguments when the real timer is cleared.
  const args = real._timerArgs ?? [];
  const timer = new Timeout(process.timers, name, delay, () => callback.apply(real, args));
  timer.adopted = real;
  // Node reuses the cleared timer of a socket for its next timeout, but only if this field is null.
  Object.assign(real, { _repeat: real._repeat ?? 0 });
  let isUnlisting = false;
  // Node clears a timer by setting its callback to null.
  Object.defineProperty(real, '_onTimeout', {
    get: () => (timer._destroyed ? null : callback),
    set: () => isUnlisting || timer.close(),
  });
  real.refresh = () => (timer.refresh(), real);
  // Node adds the timer to its own lists only after this hook has returned.
  const unlist = (): void => {
    isUnlisting = true;
    realClearTimeout(real);
    isUnlisting = false;
    cancel();
  };
  const cancel = process.onDispose(unlist);
  process.soon(unlist);
}

function adoptImmediate(process: SimulatedProcess, real: RealImmediate): void {
  const callback = real._onImmediate;
  real._onImmediate = () => {};
  process.setImmediate(() => real._destroyed || callback.apply(real, real._argv ?? []));
}
