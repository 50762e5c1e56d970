import { EventEmitter } from 'node:events';
import realProcess from 'node:process';
import { US_PER_SECOND } from '../../../engine/time.js';
import { USER_IDS } from '../../system/fs/inodes.js';
import { imageOf } from '../fs/workspace.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { exitMembers } from './process-exit.js';
import { outputOf, standardInput } from './standard-streams.js';
import { noteIgnoredVariable } from '../process/ignored-options.js';
import { constantUsage } from '../process/limits.js';
import { survey } from '../../system/survey.js';

const MIB = 1024 * 1024;

/** The fixed properties of every simulated computer, which `process`, `os` and `v8` report. */
export const COMPUTER = {
  user: { ...USER_IDS, username: 'node', homedir: '/home/node', shell: '/bin/sh' },
  memoryBytes: 8192 * MIB,
  freeBytes: 4096 * MIB,
  memoryUsage: { rss: 64 * MIB, heapTotal: 32 * MIB, heapUsed: 16 * MIB, external: 2 * MIB, arrayBuffers: MIB },
} as const;

// oxfmt-ignore
const FEATURES = {
  inspector: false, debug: false, uv: true, ipv6: true, tls_alpn: true, tls_sni: true, tls_ocsp: true, tls: true,
  openssl_is_boringssl: false, cached_builtins: true, require_module: true, dtls: false, quic: false, typescript: 'strip',
};

export const EXEC_PATH = '/usr/local/bin/node';
const DEFAULT_ENV = { PATH: '/usr/local/bin:/usr/bin:/bin', HOME: COMPUTER.user.homedir, TZ: 'UTC' };
/** A host has been up for an hour at the start of a run. Programs often take a time of 0 to mean "not set". */
const BOOT_AGE_US = 3600 * US_PER_SECOND;

/** The working directory of a process. Use it as `process.local(workingDirectory).path`. */
export function workingDirectory(process: SimulatedProcess): { path: string } {
  return process.main !== process ? process.main.local(workingDirectory) : { path: imageOf(process).workingDirectory };
}

/** The time since the host booted, in microseconds. */
export function hostUptime(process: SimulatedProcess): number {
  // This counts as a reading of the clock, so that a busy loop is refused.
  process.uptime();
  return BOOT_AGE_US + process.host.machine.monotonic();
}

/**
 * The value of `process` in a program. Use it as `process.local(processObject)`. The table of built-in modules adds the
 * members that need other modules.
 */
export function processObject(process: SimulatedProcess): NodeJS.Process {
  const self = Object.assign(new ProcessObject(), identity(process), resources(process));
  let umask = 0o022;
  Object.assign(self, exitMembers(process, self), {
    env: environment(process),
    nextTick: realProcess.nextTick,
    cwd: () => process.local(workingDirectory).path,
    umask(mask?: number | string) {
      const before = umask;
      if (mask !== undefined) umask = typeof mask === 'string' ? parseInt(mask, 8) : mask;
      return before;
    },
    emitWarning: (...args: Parameters<typeof toWarning>) => warn(process, self, toWarning(...args)),
    openStdin: () => process.local(standardInput).resume(),
    setSourceMapsEnabled() {},
    dlopen: () => deny(process, 'dlopen', 'replace the native addon with JavaScript or WebAssembly'),
    execve(): never {
      throw process.refuse('process.execve', 'run the other program on a node of its own');
    },
  });
  return Object.defineProperties(self, {
    stdin: { get: () => process.local(standardInput), enumerable: true, configurable: true },
    stdout: { get: () => outputOf(process, 1).stream, enumerable: true, configurable: true },
    stderr: { get: () => outputOf(process, 2).stream, enumerable: true, configurable: true },
  }) as unknown as NodeJS.Process;
}

/** Packages probe for native code and fall back to JavaScript, so this ends the run only if nothing catches it. */
export function deny(process: SimulatedProcess, call: string, advice: string): never {
  const error = new Error(`process.${call} is not available in a simulation`);
  const refusal = process.refusal(`process.${call}`, advice);
  process.abortIfUncaught(error, () => refusal);
  throw error;
}

export class ProcessObject extends EventEmitter {
  /** Packages recognize Node by `[object process]`. */
  get [Symbol.toStringTag](): string {
    return 'process';
  }

  ref(target: unknown): void {
    callReferenceMethod(target, 'ref');
  }

  unref(target: unknown): void {
    callReferenceMethod(target, 'unref');
  }
}

function callReferenceMethod(target: unknown, name: 'ref' | 'unref'): void {
  const members = Object(target) as Record<PropertyKey, unknown>;
  const method = members[Symbol.for(`nodejs.${name}`)] ?? members[name];
  if (typeof method === 'function') method.call(target);
}

/** The version is the real one, because packages use it to decide which of Node's features they can call. */
function identity({ pid, parentPid, program }: SimulatedProcess) {
  const { uid, gid } = COMPUTER.user;
  return {
    pid,
    ppid: parentPid,
    title: 'node',
    platform: 'linux',
    arch: 'x64',
    argv: [EXEC_PATH, program],
    argv0: 'node',
    execArgv: [],
    execPath: EXEC_PATH,
    debugPort: 9229,
    version: realProcess.version,
    versions: { ...realProcess.versions },
    release: { name: 'node' },
    features: { ...FEATURES },
    config: { target_defaults: {}, variables: {} },
    allowedNodeEnvironmentFlags: new Set<string>(),
    sourceMapsEnabled: false,
    getuid: () => uid,
    geteuid: () => uid,
    getgid: () => gid,
    getegid: () => gid,
    getgroups: () => [gid],
  };
}

/** Steps take no time, so a process uses no CPU time. */
function resources(process: SimulatedProcess) {
  const hrtime = ([seconds, nanos] = [0, 0]): [number, number] => {
    const micros = hostUptime(process);
    const elapsed = [Math.floor(micros / US_PER_SECOND) - seconds, (micros % US_PER_SECOND) * 1000 - nanos] as const;
    return elapsed[1] < 0 ? [elapsed[0] - 1, elapsed[1] + 1e9] : [...elapsed];
  };
  const { memoryUsage } = COMPUTER;
  const cpuUsage = constantUsage(process, (): NodeJS.CpuUsage => ({ user: 0, system: 0 }));
  return {
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(Math.floor(hostUptime(process))) * 1000n }),
    uptime: () => process.uptime() / US_PER_SECOND,
    memoryUsage: Object.assign(
      constantUsage(process, () => ({ ...memoryUsage })),
      { rss: constantUsage(process, () => memoryUsage.rss) },
    ),
    constrainedMemory: () => 0,
    availableMemory: () => COMPUTER.freeBytes,
    cpuUsage,
    threadCpuUsage: cpuUsage,
    resourceUsage: () => ({
      ...Object.fromEntries(Object.keys(realProcess.resourceUsage()).map((name) => [name, 0])),
      maxRSS: memoryUsage.rss / 1024,
    }),
    getActiveResourcesInfo: () => [],
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    finalization: { register() {}, registerBeforeExit() {}, unregister() {} },
    report: { getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, libuv: [], sharedObjects: [] }) },
  };
}

/** As in Node, an assigned value becomes a string. */
function environment(process: SimulatedProcess): NodeJS.ProcessEnv {
  const { env, threadId, host } = process;
  for (const [name, value] of Object.entries(env)) noteIgnoredVariable(process, name, value);
  const set = (target: NodeJS.ProcessEnv, name: string, value: unknown): boolean => {
    const text = String(value);
    noteIgnoredVariable(process, name, text);
    return Reflect.set(target, name, text);
  };
  const get = (target: NodeJS.ProcessEnv, name: string): string | undefined => {
    if (typeof name === 'string' && !target[name]) survey.current?.note(host, { kind: 'variable', name });
    return target[name];
  };
  return new Proxy({ ...(threadId === 0 && DEFAULT_ENV), ...env }, { set, ...(survey.current && { get }) });
}

type WarningOptions = { readonly type?: string; readonly code?: string; readonly detail?: string };

/** Converts the arguments of `process.emitWarning`. */
export function toWarning(warning: string | Error, type?: string | WarningOptions, code?: unknown): Error {
  if (warning instanceof Error) return warning;
  const { type: name = 'Warning', ...fields }: WarningOptions =
    typeof type === 'string' ? { type, ...(typeof code === 'string' && { code }) } : { ...type };
  return Object.assign(new Error(warning), { name }, fields);
}

function warn(process: SimulatedProcess, self: EventEmitter & { pid: number }, warning: Error): void {
  if (warning.name === 'DeprecationWarning' && Reflect.get(self, 'noDeprecation') === true) return;
  realProcess.nextTick(() => {
    const code = 'code' in warning ? `[${String(warning.code)}] ` : '';
    outputOf(process, 2).write(`(node:${self.pid}) ${code}${warning.name}: ${warning.message}\n`);
    self.emit('warning', warning);
  });
}
