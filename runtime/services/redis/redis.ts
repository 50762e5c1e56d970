import type * as Net from 'node:net';
import { z } from 'zod';
import { UsageError } from '../../../engine/errors.js';
import { US_PER_MS } from '../../../engine/time.js';
import { builtIn } from '../../javascript/built-ins/built-ins.js';
import { processObject } from '../../javascript/globals/process-globals.js';
import { programHooks } from '../../javascript/process/hooks.js';
import type { SimulatedProcess } from '../../javascript/process/simulated-process.js';
import { defineService } from '../service.js';
import { AppendOnlyFile } from './append-only-file.js';
import { allCommands } from './commands/all-commands.js';
import type { Settings } from './config.js';
import type { Environment, Link, Receiver } from './environment.js';
import { keyView } from './key-view.js';
import { RESP } from './labels.js';
import { realRedis } from './real-redis.js';
import { RedisStore } from './redis-store.js';
import { RedisServer } from './server.js';
import { noteLimit } from '../../javascript/process/limits.js';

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
   * With `none`, the default, a restarted server is empty. The other values enable an append-only file on the node's
   * simulated disk, and say when it is synced. With `everysec`, the loss of the machine can lose a second of writes.
   */
  readonly persistence?: 'none' | 'everysec' | 'always';
}

const DEFAULT_PORT = 6379;
const HOST_AND_PORT = /^([\w.-]+)(?::(\d+))?$/;

const port = z.int('expected an integer from 1 to 65535').min(1).max(65_535);

const options = z
  .strictObject({
    port: port.optional().describe('The port to listen on. Default: 6379'),
    password: z.string('expected a string').optional().describe('The password that clients must give'),
    replicaOf: z
      .string('expected a node name, or host:port')
      .refine((text) => HOST_AND_PORT.test(text) && port.safeParse(addressOf(text).port).success)
      .optional()
      .describe('The primary to replicate, as host or host:port'),
    promoteAfterMs: z
      .number('expected a number above 0')
      .positive()
      .optional()
      .describe('A replica promotes itself when it has not heard from its primary for this long'),
    persistence: z
      .enum(['none', 'everysec', 'always'], 'expected none, everysec or always')
      .optional()
      .describe('When the append-only file is synced. Default: none, so a restarted server is empty'),
  })
  .refine(
    ({ promoteAfterMs, replicaOf }) => promoteAfterMs === undefined || replicaOf !== undefined,
    'promoteAfterMs applies only to a replica; add replicaOf with the name of the primary',
  )
  .describe('The options of a simulated Redis server');

/**
 * Returns a program that behaves like a Redis 7.0 server, for use in `definePrograms`, as in
 * `programs: { db: redis(), backup: redis({ replicaOf: 'db' }) }`. It exposes its `role` and a summary of its `keys`.
 *
 * @throws UsageError if an option is invalid
 * @function
 */
export const redis = defineService<RedisOptions>({
  name: 'redis',
  options,
  wireFormat: RESP,
  start: (process, given) => start(process, settingsOf(given)),
  realServer: (given) => realRedis(settingsOf(given)),
});

function settingsOf({ port = DEFAULT_PORT, password, replicaOf, promoteAfterMs, persistence }: RedisOptions): Settings {
  return {
    port,
    password,
    promoteAfterMs,
    replicaOf: replicaOf === undefined ? undefined : addressOf(replicaOf),
    appendFsync: persistence === 'none' ? undefined : persistence,
  };
}

function addressOf(text: string): { host: string; port: number } {
  const [, host, port = DEFAULT_PORT] = HOST_AND_PORT.exec(text)!;
  return { host: host!, port: Number(port) };
}

function checkPrimary(process: SimulatedProcess, name: string): void {
  const { host } = process;
  const primary = host.resolve(name);
  if (primary !== undefined && primary !== host) return;
  const problem = primary === host ? 'itself' : `${name}, which is not a node`;
  throw process.abort(
    new UsageError(
      'programs',
      `redis: ${host.name} is a replica of ${problem}`,
      `the nodes: ${host.cluster.nodes.join(', ')}`,
    ),
  );
}

function start(process: SimulatedProcess, settings: Settings): void {
  const { host } = process;
  if (settings.replicaOf) checkPrimary(process, settings.replicaOf.host);
  const net = builtIn(process, 'net') as typeof Net;
  const file = settings.appendFsync && new AppendOnlyFile(process, settings.appendFsync);
  const env: Environment = {
    file,
    wallMs: () => process.wallMs(),
    uptimeMs: () => process.uptime() / US_PER_MS,
    random: () => process.random(),
    after(delayMs, purpose, callback) {
      const timer = process.after(delayMs * US_PER_MS, callback, purpose);
      return () => void timer.close();
    },
    connect: (name, port, receiver) => attach(net.connect(port, name), () => receiver),
    log: (line) => host.machine.print(`${line}\n`),
    noteLimit: (limit) => noteLimit(process, limit),
    refuse: (what, advice) => process.refuse(what, advice),
  };
  const server = new RedisServer(env, settings, allCommands());
  host.device(RedisStore).server = server;
  // A client that closes its side still gets the replies that wait for a sync.
  net
    .createServer({ allowHalfOpen: true }, (socket) => attach(socket, (link) => server.accept(link, peerOf(socket))))
    .listen(settings.port);
  programHooks(process).expose(keyView(server));
  const self = process.local(processObject);
  self.on('SIGTERM', () => {
    file?.sync();
    self.exit(0);
  });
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
