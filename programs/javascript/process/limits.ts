import type { CrashScope } from '../../../engine/programs/operating-system.js';
import type { Device, Host } from '../../system/host.js';
import type { Process } from '../../system/process.js';
import { callSite, programFileOf, stackSites } from './call-site.js';

/** The limits of the runtime that can hide a bug, by the name under which a result lists them as not checked. */
export const LIMITS = {
  TLS: 'connections are plaintext, without a handshake, so every peer is authorized',
  'fetch dispatchers': "the global fetch ignores a dispatcher's timeouts, retries and limits; import fetch from undici",
  'fetch integrity': 'the global fetch does not compare the body with the hash',
  'HTTP/2 flood limits': 'a session had so many reset or rejected streams that Node might have closed it',
  'HTTP/2 memory': 'maxSessionMemory counts only unsent bodies, so Node may reject streams sooner',
  'hangs of HTTP/2 handlers': 'a stream was closed without a response, and its handler may still be waiting',
  'listen backlog': 'a server accepts any number of pending connections',
  'UDP overflow': 'a socket received more at once than its buffer holds, but lost nothing',
  'file races': 'threads or processes share a file, but the synchronous calls of one callback are never interleaved',
  'file owners': "the owner's permissions apply, even if a file belongs to another user",
  'blocking syncs': 'synchronous calls and SQLite take no time, however slow the disk is',
  'garbage collection': 'a WeakRef never loses its target, and finalizers never run',
  'resource usage': 'code takes no time, so measurements of memory, the CPU and the event loop are constant',
  'import instrumentation': "a tracing package's module.register hook was skipped, so it instruments only CommonJS",
  'worker options': 'resourceLimits and execArgv have no effect',
  'crashes in Atomics.wait': 'a node crashed during a wait, but the code after the wait had already run',
  'SQLite busy timeout': 'a database was locked, and the wait for it took no time',
  'SQLite shared cache': 'connections lock whole databases instead of tables, and ATTACH and threads share no cache',
  'SQLite encoding': 'text is stored and compared as UTF-8, although the program asks for UTF-16',
  'Redis eviction': 'an eviction policy is set, but memory is unlimited and no key is evicted',
  'Redis scans': 'a scan of several pages never returns an element twice, but Redis may',
  'Redis redirects': 'a client announced capabilities, but a replica never redirects it to the primary',
  'Redis shutdown': 'a primary shut down at once, whereas Redis waits up to 10 s for a replica that is behind',
  'Redis everysec': 'the process was killed during a sync, when Redis can lose the writes that it has postponed',
} as const;

export type Limit = keyof typeof LIMITS;

class HostLimits implements Device {
  readonly noted = new Set<Limit>();
  readonly atCrash = new Map<Limit, (scope: CrashScope) => boolean>();

  constructor(private readonly host: Host) {}

  crashed(scope: CrashScope): void {
    for (const [limit, isNear] of this.atCrash)
      if (isNear(scope)) this.host.machine.reportNotChecked(limit, LIMITS[limit]);
    this.atCrash.clear();
  }
}

/** Lists a limit in the run's result, with the program's current line. It does not affect the run. */
export function noteLimit({ host }: Process, limit: Limit): void {
  const { noted } = host.device(HostLimits);
  if (noted.has(limit)) return;
  noted.add(limit);
  const site = callSite();
  host.machine.reportNotChecked(limit, `${LIMITS[limit]}${site === undefined ? '' : `; see ${site}`}`);
}

/** Lists a limit only if the program itself has called `callee`. Many packages do so for their own housekeeping. */
export function noteOwnUse(process: Process | null, limit: Limit, callee: object): void {
  if (process === null || process.host.device(HostLimits).noted.has(limit)) return;
  const [caller] = stackSites(1, callee as () => void);
  if (caller && programFileOf(caller)?.includes('/node_modules/') === false) noteLimit(process, limit);
}

/** Lists a limit if `isNear` holds when the process crashes. */
export function noteLimitAtCrash({ host }: Process, limit: Limit, isNear: (scope: CrashScope) => boolean): void {
  host.device(HostLimits).atCrash.set(limit, isNear);
}

/** Wraps a function that returns a constant in place of a measurement. */
export function constantUsage<T>(process: Process, read: () => T): () => T {
  return function measure() {
    noteOwnUse(process, 'resource usage', measure);
    return read();
  };
}
