import { Broker } from './broker.js';
import { Client } from './client.js';
import type { Args, CommandInfo, CommandTable } from './command.js';
import { DATABASE_COUNT, initialConfig, type Settings } from './config.js';
import { Database, type Contents, type DatabaseOwner, type EventClass } from './database.js';
import type { Environment, Link, Receiver } from './environment.js';
import { examineFailure, handshakeCommand, noteUnknown } from './newer-features.js';
import { ReplicaLink, type Address, type Follower } from './replica-link.js';
import { encode, fail, orError, RedisError, status, type Reply } from './reply.js';
import { RequestParser } from './request-parser.js';
import { Snapshots, type SnapshotOwner } from './snapshots.js';
import { deserialize, serialize } from './values.js';

/** One execution of a command. */
export interface Call {
  readonly server: RedisServer;
  readonly client: Client;
  readonly db: Database;
  readonly command: Command;
  /** False in a transaction or a script, where a blocking command times out at once. */
  readonly mayBlock: boolean;
  /** The command that replicas execute. A command whose result is random, or that has waited, replaces it. */
  effect: string[];
}

export interface Command extends CommandInfo {
  run(call: Call, args: Args): Reply;
}

/** A primary's knowledge of one replica. */
export interface ReplicaState {
  readonly port: string;
  offset: number;
  ackedAtMs: number;
}

/** Redis looks for expired keys ten times a second. This server skips the cycles that would find none. */
const EXPIRY_CYCLE_MS = 100;
/** The longest time between cycles while keys have deadlines, in case the wall clock jumps. */
const EXPIRY_DELAY_MAX_MS = 10_000;

const NEVER_QUEUED = ['exec', 'discard', 'multi', 'watch', 'quit', 'reset'];
const NOT_IN_TRANSACTIONS = ['save', 'shutdown'];
const WITHOUT_LOGIN = ['auth', 'hello', 'quit', 'reset'];
const WHILE_SUBSCRIBED = /^([ps]?(un)?subscribe|ping|quit|reset)$/;
const SAVE_FAILURE =
  "Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands that may modify " +
  'the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting ' +
  'fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.';

/** A Redis server without I/O of its own: bytes arrive through `accept`, and all else comes from its environment. */
export class RedisServer implements DatabaseOwner, Follower, SnapshotOwner {
  readonly config: Map<string, string>;
  readonly snapshots: Snapshots;
  readonly broker = new Broker();
  readonly clients = new Set<Client>();
  /** The databases that have been used, by index. */
  readonly databases = new Map<number, Database>();
  /** The source of each loaded script, by SHA-1 digest. */
  readonly scripts = new Map<string, string>();
  readonly replicas = new Map<Client, ReplicaState>();
  /** The clients that are blocked in WAIT. */
  readonly awaitingReplicas = new Set<Client>();
  /** The clients that were blocked, and may have further commands in their buffers. */
  readonly unblocked = new Set<Client>();
  /** The link to the primary, if this server is a replica. */
  upstream: ReplicaLink | null = null;
  /** The number of bytes of effects in the history of the data. */
  offset = 0;
  nowMs: number;
  changes = 0;
  dirty = 0;
  /** True while the server reads its files. */
  isLoading = true;
  private lastClientId = 0;
  private readonly unflushed = new Set<Client>();
  private readonly ready: (readonly [Database, string])[] = [];
  /** The encoded effects of the current command, and the database that they have selected. */
  private effects = '';
  private effectsDb = 0;
  private isApplying = false;
  /** The events that have arrived while the event loop is blocked in a flush of the append-only file. */
  private readonly events: (() => void)[] = [];
  private isFlushing = false;
  private expiryTimer: { readonly atMs: number; readonly cancel: () => void } | null = null;

  constructor(
    readonly env: Environment,
    readonly settings: Settings,
    readonly commands: CommandTable<Command>,
  ) {
    this.config = initialConfig(settings);
    this.nowMs = env.wallMs();
    this.snapshots = new Snapshots(this);
    this.configure(this.config);
    if (env.file) env.file.load((record) => this.replay(record));
    else this.loadSnapshot();
    this.isLoading = false;
    this.dirty = 0;
    if (settings.replicaOf) this.follow(settings.replicaOf);
    this.snapshots.schedule();
  }

  /** @param parameters values that have passed `parseParameter` */
  configure(parameters: Iterable<readonly [name: string, value: string]>): void {
    for (const [name, value] of parameters) this.config.set(name, value);
    if (this.config.get('maxmemory-policy')!.toLowerCase() !== 'noeviction') this.env.noteLimit('Redis eviction');
  }

  /** Ends the process, as SHUTDOWN and SIGTERM do. If the snapshot cannot be saved, it returns false instead. */
  shutDown({ saves = this.snapshots.hasSavePoints, isForced = false, waitsForReplicas = true } = {}): boolean {
    const { env, snapshots } = this;
    const isReplicaBehind = [...this.replicas.values()].some(({ offset }) => offset < this.offset);
    if (waitsForReplicas && isReplicaBehind) env.noteLimit('Redis shutdown');
    snapshots.stopBackground();
    env.file?.sync();
    if (saves && !snapshots.save() && !isForced) {
      env.log("Error trying to save the DB, can't exit.");
      return false;
    }
    env.exit();
    return true;
  }

  get expiryPolicy(): DatabaseOwner['expiryPolicy'] {
    return this.isApplying ? 'keep' : this.upstream === null ? 'delete' : 'hide';
  }

  database(index: number): Database {
    if (!(index >= 0 && index < DATABASE_COUNT)) fail('DB index is out of range');
    if (!this.databases.has(index)) this.databases.set(index, new Database(index, this));
    return this.databases.get(index)!;
  }

  // Connections.

  /** @param address the peer, as `host:port` */
  accept(link: Link, address: string): Receiver {
    const client = new Client(++this.lastClientId, address, link, this.unflushed);
    client.isAuthenticated = this.config.get('requirepass') === '';
    this.clients.add(client);
    return {
      receive: (bytes) => {
        client.parser.feed(bytes);
        this.turn(() => this.readCommands(client));
      },
      closed: () => this.turn(() => this.disconnect(client)),
    };
  }

  disconnect(client: Client): void {
    if (!this.clients.delete(client)) return;
    client.blocked?.cancel();
    this.unwatch(client);
    this.broker.unsubscribeAll(client);
    this.replicas.delete(client);
    client.close();
  }

  unwatch(client: Client): void {
    for (const [index, key] of client.watched.splice(0)) this.database(index).watchers.remove(key, client);
    client.hasWatchedKeyChanged = false;
  }

  turn(body: () => void): void {
    this.events.push(body);
    if (!this.isFlushing) this.iterate();
  }

  after(delayMs: number, purpose: string, body: () => void): () => void {
    // A timer that has fired may still be cancelled while its event waits for a sync.
    let isCancelled = false;
    const cancel = this.env.after(delayMs, purpose, () => this.turn(() => isCancelled || body()));
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  /** Handles the waiting events. Their writes share one flush of the append-only file, which precedes all replies. */
  private iterate(): void {
    this.nowMs = this.env.wallMs();
    for (const body of this.events.splice(0)) {
      body();
      this.finishCommand();
      for (const client of this.unblocked) {
        this.unblocked.delete(client);
        this.readCommands(client);
      }
    }
    this.snapshots.schedule();
    const { file } = this.env;
    this.isFlushing = true;
    if (file === undefined) this.reply();
    else file.flush(() => this.reply());
  }

  private reply(): void {
    for (const client of this.unflushed) {
      this.unflushed.delete(client);
      client.flush();
    }
    this.isFlushing = false;
    if (this.events.length > 0) this.iterate();
  }

  // Commands.

  /** @throws RedisError if the command is unknown, or has the wrong number of arguments */
  resolve(words: readonly string[]): Command {
    const command = orError(() => this.commands.resolve(words));
    if (!(command instanceof RedisError)) return command;
    examineFailure(this.env, words);
    const accepted = handshakeCommand(this.env, words);
    if (accepted !== undefined) return accepted;
    if (this.commands.find(words) === undefined) noteUnknown(this.env, words);
    throw command;
  }

  /** Executes a command that has passed all checks. */
  execute(client: Client, command: Command, words: string[], mayBlock = false): Reply {
    const call = { server: this, client, db: this.database(client.dbIndex), command, mayBlock, effect: words };
    const args = words.slice(command.name.includes('|') ? 2 : 1) as unknown as Args;
    const reply = this.recordEffect(call, () => command.run(call, args));
    if (reply instanceof RedisError) examineFailure(this.env, words);
    return reply;
  }

  /** Runs part of a command, and propagates the command if that part has changed anything. */
  recordEffect<T>(call: Call, body: () => T): T | RedisError {
    const before = this.changes;
    const reply = orError(body);
    if (call.command.isWrite && this.changes !== before) this.propagate(call.db, call.effect);
    return reply;
  }

  /** @throws RedisError if the server does not accept writes now */
  requireWritable(): void {
    this.requireWorkingDisk();
    if (this.upstream !== null) fail("You can't write against a read only replica.", 'READONLY');
    const needed = Number(this.config.get('min-replicas-to-write'));
    const lagMax = Number(this.config.get('min-replicas-max-lag'));
    if (needed === 0 || lagMax === 0) return;
    const good = [...this.replicas.values()].filter(({ ackedAtMs }) => this.secondsSince(ackedAtMs) <= lagMax);
    if (good.length < needed) fail('Not enough good replicas to write.', 'NOREPLICAS');
  }

  private requireWorkingDisk(): void {
    if (this.snapshots.hasFailed && this.snapshots.hasSavePoints) fail(SAVE_FAILURE, 'MISCONF');
    const error = this.env.file?.writeError ?? null;
    if (error !== null) fail(`Errors writing to the AOF file: ${error}`, 'MISCONF');
  }

  secondsSince(uptimeMs: number): number {
    return Math.floor((this.env.uptimeMs() - uptimeMs) / 1000);
  }

  private readCommands(client: Client): void {
    while (client.blocked === null && !client.isClosing) {
      const words = orError(() => client.parser.next());
      if (words === undefined) return;
      if (words instanceof RedisError) {
        client.send(words);
        return this.disconnect(client);
      }
      client.send(this.dispatch(client, words));
      this.finishCommand(client);
    }
  }

  private dispatch(client: Client, words: string[]): Reply {
    const { transaction } = client;
    const command = orError(() => this.admit(client, words));
    if (command instanceof RedisError) {
      if (transaction !== null) transaction.isRejected = true;
      if (words[0]!.toLowerCase() !== 'exec') return command;
      client.transaction = null;
      this.unwatch(client);
      return new RedisError(`EXECABORT Transaction discarded because of: ${command.message.replace(/^ERR /, '')}`);
    }
    if (transaction === null || NEVER_QUEUED.includes(command.name)) return this.execute(client, command, words, true);
    transaction.queued.push(words);
    return status('QUEUED');
  }

  private admit(client: Client, words: string[]): Command {
    const command = this.resolve(words);
    const { name } = command;
    client.lastCommand = name;
    if (!client.isAuthenticated && this.config.get('requirepass') !== '' && !WITHOUT_LOGIN.includes(name))
      fail('Authentication required.', 'NOAUTH');
    if (client.transaction !== null && NOT_IN_TRANSACTIONS.includes(name))
      fail('Command not allowed inside a transaction');
    // Health checks use PING, so Redis lets it fail together with the writes.
    if (name === 'ping') this.requireWorkingDisk();
    const writes = (queued: string[]): boolean => this.resolve(queued).isWrite;
    if (command.isWrite || (name === 'exec' && client.transaction?.queued.some(writes))) this.requireWritable();
    if (client.resp === 2 && client.isSubscribed && !WHILE_SUBSCRIBED.test(name)) {
      const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET';
      fail(`Can't execute '${name}': only ${allowed} are allowed in this context`);
    }
    return command;
  }

  /** Serves the blocked clients whose keys have changed, in the order in which they blocked, and commits. */
  private finishCommand(client?: Client): void {
    const served: Client[] = [];
    for (const [db, key] of this.ready) {
      for (const waiter of [...(db.waiters.get(key) ?? [])]) {
        waiter.blocked?.retry(key);
        if (waiter.blocked === null) served.push(waiter);
      }
    }
    this.ready.length = 0;
    this.commit();
    for (const writer of served) writer.writeOffset = this.offset;
    if (client?.blocked === null) client.writeOffset = this.offset;
  }

  // Key events.

  signalReady(db: Database, key: string, event?: string): void {
    const isQuiet = this.env.rules.quietStreamRemovals && (event === 'xtrim' || event === 'xdel');
    if (!isQuiet) this.ready.push([db, key]);
  }

  notify({ index }: Database, key: string, eventClass: EventClass, event: string): void {
    const flags = this.config.get('notify-keyspace-events')!;
    if (!flags.includes(eventClass) && !(flags.includes('A') && eventClass !== 'n')) return;
    if (flags.includes('K')) this.broker.publish(`__keyspace@${index}__:${key}`, event);
    if (flags.includes('E')) this.broker.publish(`__keyevent@${index}__:${event}`, key);
  }

  scheduleExpiry(deadlineMs: number): void {
    const nowMs = this.env.wallMs();
    const cycleMs = (Math.floor(Math.max(deadlineMs, nowMs) / EXPIRY_CYCLE_MS) + 1) * EXPIRY_CYCLE_MS;
    const atMs = Math.min(cycleMs, nowMs + EXPIRY_DELAY_MAX_MS);
    if (this.upstream !== null || atMs >= (this.expiryTimer?.atMs ?? Infinity)) return;
    this.expiryTimer?.cancel();
    const cancel = this.after(atMs - nowMs, 'the expiry cycle', () => this.expireKeys());
    this.expiryTimer = { atMs, cancel };
  }

  private expireKeys(): void {
    this.expiryTimer?.cancel();
    this.expiryTimer = null;
    let nextMs = Infinity;
    for (const db of this.databases.values())
      for (const [key, deadline] of db.deadlines) if (db.has(key)) nextMs = Math.min(nextMs, Number(deadline));
    if (nextMs < Infinity) this.scheduleExpiry(nextMs);
  }

  // Replication and persistence share two kinds of record. `FULLRESYNC offset snapshot` replaces all data.
  // `REPLICATE time commands` holds the effects of one command, script or transaction. A replica executes them with
  // the primary's time, so that relative deadlines and stream IDs come out the same.

  propagate({ index }: Database, command: string[]): void {
    if (this.isApplying || this.upstream !== null) return;
    if (index !== this.effectsDb) this.effects += encode(['select', String((this.effectsDb = index))]);
    this.effects += encode(command);
  }

  /** Returns a FULLRESYNC record. */
  snapshot(): string[] {
    const contents = [...this.databases].map(([index, db]) => [index, [db.values, db.deadlines]]);
    return ['FULLRESYNC', String(this.offset), serialize(contents)];
  }

  /** Replaces all data between steps. Watchers, waiters and the expiry cycle learn of it in the next turn. */
  restore(contents: ReadonlyMap<number, Contents>, dirty: number): void {
    this.snapshots.stopBackground();
    this.dirty = dirty;
    for (const index of new Set([...this.databases.keys(), ...contents.keys()])) {
      const db = this.database(index);
      [db.values, db.deadlines] = contents.get(index) ?? [new Map<string, never>(), new Map<string, never>()];
      this.events.push(() => db.replace([db.values, db.deadlines]));
    }
  }

  apply(record: string[]): void {
    const { file } = this.env;
    // The default of `replica-ignore-disk-write-errors` is `no`.
    if (record[0] === 'REPLICATE' && file?.writeError) file.exit('Replica was unable to write command to disk.');
    this.replay(record);
    if (record[0] === 'REPLICATE') return this.distribute(encode(record));
    file?.rewrite(record);
    // A replica loads a snapshot by way of its dump file, which then stays on the disk.
    if (this.settings.hasSnapshots) this.snapshots.save();
    for (const replica of this.replicas.keys()) this.disconnect(replica);
  }

  /** Becomes a replica, or with null a primary. */
  follow(primary: Address | null): void {
    this.commit();
    this.upstream?.stop();
    this.upstream = primary && new ReplicaLink(this, primary);
    this.env.log(primary ? `replicating ${primary.host}:${primary.port}` : 'promoted to primary');
    if (primary === null) return this.expireKeys();
    const error = 'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)';
    for (const client of this.clients) {
      if (client.blocked === null) continue;
      client.blocked.interrupt(new RedisError(error));
      this.disconnect(client);
    }
  }

  /** Sends the effects so far to the append-only file and the replicas, as one record. */
  commit(): void {
    const { effects } = this;
    if (effects === '') return;
    this.effects = '';
    this.effectsDb = 0;
    this.offset += effects.length;
    this.distribute(encode(['REPLICATE', String(this.nowMs), effects]));
  }

  private distribute(record: string): void {
    this.env.file?.append(record);
    for (const replica of this.replicas.keys()) replica.write(record);
  }

  /** A primary skips the keys that have expired, and a replica waits for its primary to delete them. */
  private loadSnapshot(): void {
    const snapshot = this.env.dump.load();
    if (snapshot === undefined) return;
    this.replay(snapshot);
    if (this.settings.replicaOf) return;
    for (const db of this.databases.values())
      for (const [key, deadline] of db.deadlines) if (deadline < this.nowMs) db.delete(key);
  }

  private replay([kind, number, payload]: string[]): void {
    if (kind === 'FULLRESYNC') {
      for (const db of this.databases.values()) db.replace();
      for (const [index, contents] of deserialize<[number, Contents][]>(payload!))
        this.database(index).replace(contents);
      this.offset = Number(number);
      return;
    }
    const { nowMs } = this;
    const client = new Client();
    this.nowMs = Number(number);
    this.isApplying = true;
    for (const words of commandsIn(payload!)) this.execute(client, this.commands.resolve(words), words);
    this.isApplying = false;
    this.nowMs = nowMs;
    this.offset += payload!.length;
  }
}

function* commandsIn(bytes: string): Iterable<string[]> {
  const parser = new RequestParser();
  parser.feed(bytes);
  for (let words = parser.next(); words !== undefined; words = parser.next()) yield words;
}
