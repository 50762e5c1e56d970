import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as BullMq from 'bullmq';
import type { Redis, RedisOptions } from 'ioredis';
import { UsageError } from '../../../base/errors.js';
import { PASSWORD_VARIABLE, redisPassword, refusePasswordIn, withoutPasswords } from '../passwords.js';
import { OFFERS_KEY } from './keys.js';
import { loadPoolPackages } from './pool-packages.js';

const CONNECT_MS = 4_000;
/** A connection that owes a reply for this long is replaced. Blocking commands wait for at most five seconds. */
const SILENCE_MS = 20_000;
const RETRY_MS_MAX = 2_000;
/** The time allowed for the last commands before a connection is closed. */
const CLOSING_MS = 2_000;
/** The same error is logged at most once in this interval. */
const REPEAT_MS = 60_000;

/** A checked connection to Redis that reconnects for ever. Its messages never contain the password. */
export class RedisConnection {
  /** The number of times that the connection has been lost. */
  outages = 0;
  /** The time at which the connection was last restored, by `performance.now()`. */
  restoredAtMs = -Infinity;
  private isClosed = false;
  /** True from the message about an outage until the message about its end. */
  private isReportedLost = false;
  private readonly reportedAtMs = new Map<string, number>();

  private constructor(
    readonly bullmq: typeof BullMq,
    readonly redis: Redis,
    /** The server's address, for messages. */
    readonly name: string,
    readonly log: (text: string) => void,
  ) {}

  /**
   * @param role as BullMQ's production guide advises, a coordinator's commands fail at once while Redis is away, and a
   *   worker's commands wait
   * @throws UsageError if a package is missing, the URL is invalid, or the server is unreachable or unsuitable
   */
  static async open(
    url: string,
    role: 'coordinator' | 'worker',
    log: (text: string) => void,
  ): Promise<RedisConnection> {
    const { name, address } = parseUrl(url);
    const [bullmq, ioredis] = loadPoolPackages();
    const redis = new ioredis.Redis({
      ...address,
      password: redisPassword(),
      protocol: 2,
      connectTimeout: CONNECT_MS,
      socketTimeout: SILENCE_MS,
      disconnectTimeout: 100,
      retryStrategy: (attempts) => Math.min(100 * attempts, RETRY_MS_MAX),
      // After a failover, the address leads to the new primary, but an open connection still leads to the old one.
      reconnectOnError: isReadOnly,
      maxRetriesPerRequest: null,
      enableOfflineQueue: role === 'worker',
    });
    try {
      await firstContact(redis, name);
    } catch (error) {
      redis.disconnect();
      throw error instanceof UsageError ? error : connectionError(error as Error, name);
    }
    const connection = new RedisConnection(bullmq, redis, name, log);
    connection.watch();
    return connection;
  }

  get isReady(): boolean {
    // A connection that ioredis has dropped keeps its status until the socket has closed.
    return this.redis.status === 'ready' && this.redis.stream.writable;
  }

  private watch(): void {
    let isLost = false;
    this.redis.on('error', this.report);
    this.redis.on('close', () => {
      if (isLost || this.isClosed) return;
      isLost = true;
      this.outages++;
      if (!this.isReportedLost) this.log(`lost the connection to ${this.name}; reconnecting`);
      this.isReportedLost = true;
    });
    this.redis.on('ready', () => {
      isLost = false;
      this.restoredAtMs = performance.now();
      void this.checkAgain();
    });
  }

  /**
   * The server may have come back with another configuration. The work continues, because the coordinator replaces lost
   * jobs, and because the configuration can be corrected while the server runs.
   */
  private async checkAgain(): Promise<void> {
    const error = await checkServer(this.redis, this.name).catch((thrown: unknown) => thrown as Error);
    // While the address leads to a replica, the connection is replaced again and again.
    if (this.isReportedLost && this.isReady && !(error !== undefined && isReadOnly(error))) {
      this.isReportedLost = false;
      this.log(`reconnected to ${this.name}`);
    }
    if (error instanceof UsageError) this.log(`splitbrain: warning: ${error.message}\n  ${error.hint}`);
    else if (error !== undefined) this.report(error);
  }

  /** Logs an error, unless it merely follows from an outage, which has its own message. */
  readonly report = (error: unknown): void => {
    const { name, message } = error as Error;
    const isFromOutage = !this.isReady && name !== 'ReplyError';
    if (this.isClosed || isFromOutage || OUTAGE_ERRORS.test(message)) return;
    const now = performance.now();
    for (const [known, atMs] of this.reportedAtMs) if (now - atMs > REPEAT_MS) this.reportedAtMs.delete(known);
    if (this.reportedAtMs.has(message)) return;
    this.reportedAtMs.set(message, now);
    this.log(`splitbrain: warning: ${this.name}: ${safeText(message)}`);
  };

  /** Gives the last commands a moment to finish, and disconnects. It returns promptly even if Redis is away. */
  async close(lastCommands: Promise<unknown>): Promise<void> {
    this.isClosed = true;
    await Promise.race([lastCommands, sleep(this.isReady ? CLOSING_MS : 0, undefined, { ref: false })]);
    this.redis.disconnect();
  }
}

/** True for a replica's refusal of a write. Redis 6 puts other words first if the write is in a script. */
function isReadOnly({ message }: Error): boolean {
  return /\bREADONLY\b/.test(message);
}

/** The errors of secondary connections during an outage, and BullMQ's errors about jobs that were lost in one. */
const OUTAGE_ERRORS =
  /^$|ECONNRE(FUSED|SET)|EPIPE|Connection is closed|^LOADING|^Missing (key|lock) for job|^Lock mismatch|not in the active state|could not renew lock/;

/** The messages do not quote an invalid URL, because it may contain a password. */
function parseUrl(text: string): { name: string; address: Pick<RedisOptions, 'host' | 'port' | 'db' | 'tls'> } {
  refusePasswordIn(String(text));
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isValid = url !== undefined && /^rediss?:\/\/([\w.-]+@)?[^/?#@]+(\/\d{0,5})?$/.test(url.href);
  if (!isValid)
    throw new UsageError(
      'redis-url',
      'the Redis URL is invalid',
      'expected redis://[user@]host[:port][/database], or rediss://… for TLS',
    );
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || 6379);
  const db = Number(url.pathname.slice(1));
  const optional = {
    ...(url.username !== '' && { username: url.username }),
    ...(url.protocol === 'rediss:' && { tls: isIP(host) === 0 ? { servername: host } : {} }),
  };
  const name = `${url.protocol}//${url.hostname}:${port}${db === 0 ? '' : `/${db}`}`;
  return { name, address: { host, port, db, ...optional } };
}

/** Waits for the first connection and checks the server. Unlike later connections, the first is not retried. */
function firstContact(redis: Redis, name: string): Promise<void> {
  let timer: NodeJS.Timeout;
  return new Promise<void>((resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`no answer within ${CONNECT_MS / 1_000} s`)), CONNECT_MS);
    redis.on('error', reject);
    redis.once('close', () => reject(new Error('the server closed the connection')));
    redis.once('ready', () => void checkServer(redis, name).then(resolve, reject));
  }).finally(() => clearTimeout(timer));
}

async function checkServer(redis: Redis, name: string): Promise<void> {
  const info = await redis.info();
  const field = (key: string): string | undefined => new RegExp(`^${key}:(.*)$`, 'm').exec(info)?.[1];
  const unsuitable = (problem: string, hint: string): UsageError =>
    new UsageError('redis-server', `${name} ${problem}`, hint);
  const [major = NaN, minor = NaN] = field('redis_version')?.split('.').map(Number) ?? [];
  if (major < 6 || (major === 6 && minor < 2)) throw unsuitable(`is Redis ${major}.${minor}`, 'use Redis 6.2 or newer');
  if (field('cluster_enabled') === '1') throw unsuitable('is part of a Redis Cluster', 'use a single Redis server');
  const policy = field('maxmemory_policy') ?? 'noeviction';
  if (policy !== 'noeviction')
    throw unsuitable(
      `has maxmemory-policy ${policy}, so it may delete parts of a queue`,
      'run: redis-cli config set maxmemory-policy noeviction',
    );
  // This changes nothing, but fails on a read-only replica and for a user who may not write.
  await redis.hdel(OFFERS_KEY, '');
}

function connectionError({ message, code = '' }: Error & { readonly code?: string }, name: string): UsageError {
  if (/^(WRONGPASS|NOAUTH)/.test(message)) {
    const problem = redisPassword() === undefined ? 'needs a password' : 'rejected the user name or password';
    return new UsageError('redis-password', `${name} ${problem}`, `set ${PASSWORD_VARIABLE} to the server's password`);
  }
  const hint = /CERT|SIGNATURE/.test(code)
    ? 'to trust a private certificate authority, set NODE_EXTRA_CA_CERTS to its file'
    : /^(READONLY|NOPERM)/.test(message)
      ? 'connect to the primary, as a user who may write the keys splitbrain:*'
      : 'check the address, that Redis is running, and whether it expects redis:// or rediss://';
  return new UsageError('redis-connection', `cannot use ${name}: ${safeText(message.trim() || code)}`, hint);
}

/** Redis quotes the arguments of a command that it does not know, and that command could be `AUTH`. */
function safeText(message: string): string {
  return withoutPasswords(message.replace(/, with args beginning with:.*/s, ''));
}
