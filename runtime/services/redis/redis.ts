import type * as Net from 'node:net';
import { formatValue } from '../../../engine/content/format-plain.js';
import { UsageError } from '../../../engine/errors.js';
import type { CrashScope } from '../../../engine/programs/operating-system.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { Device } from '../../system/host.js';
import { builtIn } from '../../javascript/built-ins/built-ins.js';
import { programHooks } from '../../javascript/process/hooks.js';
import type { SimulatedProcess } from '../../javascript/process/simulated-process.js';
import type { BuiltInProgram } from '../../program.js';
import type { StartableProgram } from '../../startable-program.js';
import { allCommands } from './commands/all-commands.js';
import type { Settings } from './config.js';
import type { AppendOnlyFile, Environment, Link, Receiver } from './environment.js';
import { keyView } from './key-view.js';
import { RedisServer } from './server.js';

/** The argument of `redis`. */
export interface RedisOptions {
  /** The port to listen on. Default 6379. */
  readonly port?: number;
  /** The password that clients must give, and that a replica gives to its primary. Default: none. */
  readonly password?: string;
  /** The primary to replicate, as `host` or `host:port`. Replication is asynchronous, and a replica is read-only. */
  readonly replicaOf?: string;
  /**
   * A replica promotes itself when it has not heard from its primary for this long. The old primary is not told, and
   * keeps accepting writes. Default: only `REPLICAOF NO ONE` promotes a replica.
   */
  readonly promoteAfterMs?: number;
  /**
   * With `none`, the default, a restarted server is empty. The other values enable an append-only file, and say when it
   * is synced. With `everysec`, the loss of the machine loses up to a second of writes.
   */
  readonly persistence?: 'none' | 'everysec' | 'always';
}

const DEFAULT_PORT = 6379;
const SYNC_INTERVAL_MS = 1000;
const HOST_AND_PORT = /^([\w.-]+)(?::(\d+))?$/;

const isPort = (value: unknown): boolean => Number.isInteger(value) && Number(value) > 0 && Number(value) < 65_536;

const RULES: Readonly<Record<keyof RedisOptions, readonly [expected: string, test: (value: unknown) => boolean]>> = {
  port: ['an integer from 1 to 65535', isPort],
  password: ['a string', (value) => typeof value === 'string'],
  replicaOf: [
    'a node name, or host:port',
    (value) => typeof value === 'string' && HOST_AND_PORT.test(value) && isPort(addressOf(value).port),
  ],
  promoteAfterMs: ['a number above 0', (value) => Number.isFinite(value) && Number(value) > 0],
  persistence: ['none, everysec or always', (value) => ['none', 'everysec', 'always'].includes(value as string)],
};

/**
 * Returns a program that behaves like a Redis 7.0 server, for use in `definePrograms`, as in
 * `programs: { db: redis(), backup: redis({ replicaOf: 'db' }) }`. It exposes its `role` and a summary of its `keys`.
 *
 * @throws UsageError if an option is invalid
 */
export function redis(options: RedisOptions = {}): BuiltInProgram {
  checkOptions(options);
  const { port = DEFAULT_PORT, password, replicaOf, promoteAfterMs, persistence } = options;
  const settings: Settings = {
    port,
    password,
    promoteAfterMs,
    replicaOf: replicaOf === undefined ? undefined : addressOf(replicaOf),
    appendFsync: persistence === 'none' ? undefined : persistence,
  };
  const program: StartableProgram = { name: 'redis', start: (process) => start(process, settings) };
  return program;
}

function addressOf(text: string): { host: string; port: number } {
  const [, host, port = DEFAULT_PORT] = HOST_AND_PORT.exec(text)!;
  return { host: host!, port: Number(port) };
}

function checkOptions(options: RedisOptions): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw invalid(`expected an object, got ${formatValue(options)}`);
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(RULES, name))
      throw invalid(`unknown option ${name}`, `known options: ${Object.keys(RULES).join(', ')}`);
    const [expected, test] = RULES[name as keyof RedisOptions];
    if (value !== undefined && !test(value)) throw invalid(`${name}: expected ${expected}, got ${formatValue(value)}`);
  }
  if (options.promoteAfterMs !== undefined && options.replicaOf === undefined)
    throw invalid('promoteAfterMs applies only to a replica', 'add replicaOf with the name of the primary');
}

function invalid(message: string, hint?: string): UsageError {
  return new UsageError('programs', `redis: ${message}`, hint);
}

function checkPrimary(process: SimulatedProcess, name: string): void {
  const { host } = process;
  const primary = host.resolve(name);
  if (primary !== undefined && primary !== host) return;
  const problem = primary === host ? 'itself' : `${name}, which is not a node`;
  throw process.abort(
    invalid(`${host.name} is a replica of ${problem}`, `the nodes: ${host.cluster.nodes.join(', ')}`),
  );
}

function start(process: SimulatedProcess, settings: Settings): void {
  const { host } = process;
  if (settings.replicaOf) checkPrimary(process, settings.replicaOf.host);
  const net = builtIn(process, 'net') as typeof Net;
  const env: Environment = {
    file: settings.appendFsync && openFile(process, settings.appendFsync),
    wallMs: () => process.wallMs(),
    uptimeMs: () => process.uptime() / US_PER_MS,
    random: () => process.random(),
    after(delayMs, purpose, callback) {
      const timer = process.after(delayMs * US_PER_MS, callback, purpose);
      return () => void timer.close();
    },
    connect: (name, port, receiver) => attach(net.connect(port, name), () => receiver),
    log: (line) => host.machine.print(`${line}\n`),
    refuse: (what, advice) => process.refuse(what, advice),
  };
  const server = new RedisServer(env, settings, allCommands());
  net.createServer((socket) => attach(socket, (link) => server.accept(link, peerOf(socket)))).listen(settings.port);
  programHooks(process).expose(keyView(server));
}

function peerOf({ remoteAddress = '', remotePort }: Net.Socket): string {
  return `${remoteAddress.replace('::ffff:', '')}:${remotePort}`;
}

function attach(socket: Net.Socket, open: (link: Link) => Receiver): Link {
  const link: Link = {
    write: (bytes) => void (socket.writable && socket.write(Buffer.from(bytes, 'latin1'))),
    close: () => void (socket.connecting ? socket.destroy() : socket.destroySoon()),
  };
  const receiver = open(link);
  socket.setNoDelay(true);
  socket.on('data', (chunk: Buffer) => receiver.receive(chunk.toString('latin1')));
  for (const event of ['end', 'error', 'close']) socket.on(event, () => receiver.closed());
  return link;
}

/** The storage of the append-only file. A killed process loses nothing, because the kernel still has its writes. */
class RedisDisk implements Device {
  records: string[] = [];
  syncedCount = 0;

  sync(): void {
    this.syncedCount = this.records.length;
  }

  crashed(scope: CrashScope): void {
    if (scope === 'machine') this.records.length = this.syncedCount;
  }

  wiped(): void {
    this.records = [];
    this.sync();
  }
}

function openFile(process: SimulatedProcess, fsync: 'always' | 'everysec'): AppendOnlyFile {
  const disk = process.host.device(RedisDisk);
  disk.sync();
  return {
    records: disk.records,
    append(record) {
      const wasSynced = disk.syncedCount === disk.records.length;
      disk.records.push(record);
      if (fsync === 'always') disk.sync();
      else if (wasSynced)
        process.after(SYNC_INTERVAL_MS * US_PER_MS, () => disk.sync(), 'fsync of the append-only file');
    },
    rewrite(record) {
      disk.records.splice(0, Infinity, record);
      disk.sync();
    },
  };
}
