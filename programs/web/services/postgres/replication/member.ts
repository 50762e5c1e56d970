import { Buffer } from 'node:buffer';
import { assert } from '../../../../../base/errors.js';
import { US_PER_MS, type Micros } from '../../../../../engine/time.js';
import type { Snapshot } from '../real/data-directory.js';
import { Recovery, type RecoveryConflict } from '../real/recovery.js';
import type { RunningCluster } from '../real/running-cluster.js';
import { flushedLsn, readWal, recordsIn, type RealPosition, type WalWrite } from '../real/wal-files.js';
import { WritingTransactions } from '../real/writing-transactions.js';
import type { ServerSettingName, ServerSettings } from '../sql/server-settings.js';
import { durationMs } from '../sql/virtual-settings.js';

/** The real log from the end of the previous entry up to a commit, or up to another moment at which it was flushed. */
export interface LogEntry {
  /** The index in `Peers.entries`. */
  readonly id: number;
  readonly previous: LogEntry | undefined;
  /** The length of a log that ends with this entry. */
  readonly position: number;
  readonly end: RealPosition;
  readonly writes: readonly WalWrite[];
  readonly node: string;
  readonly content: string;
  readonly changesData: boolean;
  /** True for a commit whose replay advances the minimum recovery point, because it removes or creates files. */
  readonly changesFiles: boolean;
  /** The time of a commit on its server's clock, in microseconds since 1970. */
  readonly committedAt: Micros | undefined;
  /** The true time at which the server answered the commit, if its loss would matter. */
  acknowledgedAt?: Micros;
  /** True if the commit has waited for its synchronous standbys. */
  isConfirmed?: boolean;
}

export interface MemberOptions {
  readonly name: string;
  readonly port: number;
  readonly settings: ServerSettings;
  readonly synchronousCommit: string;
}

/** The state that the servers of one group share. */
export interface Peers {
  /** The entries of all logs. */
  readonly entries: LogEntry[];
  readonly members: readonly Member[];
  /** The server that was promoted last. */
  readonly primary: Member;
  promoted(member: Member): void;
}

/** A server in a group. Its own fields survive a restart, as its files do, and `volatile` does not. */
export class Member {
  /** A server that is `rejoining` is stopped until it has been rewound. */
  role: 'primary' | 'standby' | 'rejoining';
  log: LogEntry[] = [];
  /** The number of entries that have been synced. Only those are sent or replayed. */
  flushed = 0;
  /**
   * The position at which a standby opens after a crash. Replay changes pages in memory, so this advances only when
   * they are written. If a standby has replayed five commits since then, queries see none of them, and then each in turn.
   */
  minRecoveryPoint = 0;
  settings: ServerSettings;
  /** The values of `ALTER SYSTEM` at the last reload. */
  overrides: Partial<ServerSettings> = {};
  /** True if a fault has told the standby to follow a server even if their logs have diverged. */
  mayRewind = false;
  /** True if a fault has told the standby to become a primary. Unlike `pg_promote`, a cluster manager insists. */
  mustPromote = false;
  volatile = new VolatileState(0);
  /** It is replaced at each start of the real server. */
  recovery: Recovery | undefined;
  /** The number of entries in the files of a standby. */
  private copied = 0;
  private writers = new WritingTransactions();

  /**
   * @param base a position at or shortly before the end of the initial state
   */
  constructor(
    readonly options: MemberOptions,
    readonly peers: Peers,
    private readonly base: RealPosition,
  ) {
    this.settings = options.settings;
    this.role = options.settings.primary_conninfo === '' ? 'primary' : 'standby';
  }

  get timeline(): number {
    return this.endOf(this.log.length).timeline;
  }

  /** True while a standby that has restarted replays the log on its disk. Only then does it ask for more. */
  get isReadingOwnLog(): boolean {
    const { receiver, replayed } = this.volatile;
    return receiver === 'not started' && replayed < this.log.length;
  }

  /** True if the log contains an entry, and therefore all that precede it. Undefined stands for the initial state. */
  has(entry: LogEntry | undefined): boolean {
    return entry === undefined || this.log[entry.position - 1] === entry;
  }

  /** Returns Infinity for -1. */
  duration(name: ServerSettingName): Micros {
    return (durationMs(this.settings[name]) ?? Infinity) * US_PER_MS;
  }

  initialFiles(snapshot: Snapshot): Snapshot {
    return this.role === 'primary' ? snapshot : new Map([...snapshot, ['/standby.signal', Buffer.alloc(0)]]);
  }

  /**
   * Call this before the real server restarts. Returns true if its files must first return to the initial state, because
   * it would replay all that they contain at once.
   */
  discardsFiles(): boolean {
    const isAhead = this.role === 'standby' && this.copied > this.volatile.replayed;
    if (isAhead) this.copied = 0;
    return isAhead;
  }

  /** Call this whenever the real server has started. */
  started(running: RunningCluster, isRestart: boolean): void {
    this.writers = new WritingTransactions();
    this.recovery = this.role === 'standby' ? new Recovery(running) : undefined;
    if (isRestart && this.role === 'primary') this.append(running, 'a restart');
    if (this.copied > 0) this.recovery?.replay([], this.endOf(this.copied));
    this.volatile.replayed = Math.max(this.volatile.replayed, this.copied);
    this.flushed = this.log.length;
  }

  /** Turns the new part of a primary's real log into an entry. */
  append(running: RunningCluster, content: string, committedAt?: Micros, timeline = this.timeline): LogEntry {
    const { log, peers, options } = this;
    const end = { timeline, lsn: flushedLsn(running.monitor) };
    const writes = readWal(running.cluster.data, this.endOf(log.length), end);
    const order = { id: peers.entries.length, previous: log.at(-1), position: log.length + 1 };
    const effects = this.writers.read(recordsIn(timeline === this.timeline ? writes : []));
    const entry = { ...order, end, writes, ...effects, node: options.name, content, committedAt };
    peers.entries.push(entry);
    log.push(entry);
    return entry;
  }

  /** Makes the real standby replay the log up to a position. */
  replayTo(position: number): RecoveryConflict | undefined {
    const writes = this.log.slice(this.copied, position).flatMap((entry) => entry.writes);
    this.copied = position;
    return this.recovery!.replay(writes, this.endOf(position));
  }

  /** Brings the real standby up to `replayed`. It falls behind only while no transaction is open. */
  catchUp(): void {
    const { replayed } = this.volatile;
    if (this.recovery !== undefined && this.copied < replayed)
      assert(this.replayTo(replayed) === undefined, 'recovery conflicts with an idle session');
  }

  /** Makes the next entry visible on a standby. */
  advanceReplay(): void {
    if (this.log[this.volatile.replayed++]!.changesFiles) this.makeRestartpoint();
  }

  /** Writes all that a standby has replayed to its disk. */
  makeRestartpoint(): void {
    this.minRecoveryPoint = this.volatile.replayed;
  }

  promote(running: RunningCluster): void {
    this.catchUp();
    this.recovery!.promote();
    [this.role, this.recovery] = ['primary', undefined];
    this.volatile.isPromoting = this.mustPromote = false;
    this.flushed = this.append(running, 'a promotion', undefined, this.timeline + 1).position;
    this.peers.promoted(this);
  }

  follow({ options: { name, port } }: Member): void {
    this.settings = { ...this.settings, primary_conninfo: `host=${name} port=${port}` };
    this.mayRewind = true;
    if (this.role === 'primary') this.role = 'rejoining';
    this.volatile.wake?.();
  }

  crashed(losesUnsynced: boolean): void {
    this.volatile = new VolatileState(this.role === 'standby' ? this.minRecoveryPoint : this.volatile.replayed);
    this.volatile.isPromoting = this.mustPromote;
    if (losesUnsynced && this.role === 'standby') this.log.length = this.flushed;
  }

  /** Call this when the files have returned to the initial state. The log then ends with `last`. */
  reset(last?: LogEntry): void {
    this.log = [];
    for (let entry = last; entry !== undefined; entry = entry.previous) this.log.push(entry);
    this.flushed = this.minRecoveryPoint = this.volatile.replayed = this.log.reverse().length;
    this.volatile.receiver = 'not started';
    [this.copied, this.overrides] = [0, {}];
    this.settings = { ...this.options.settings, primary_conninfo: this.settings.primary_conninfo };
  }

  private endOf(position: number): RealPosition {
    return this.log[position - 1]?.end ?? this.base;
  }
}

/** The state of replication that a server keeps only in memory. A restart replaces it; `Member` has the rest. */
class VolatileState {
  isPromoting = false;
  /**
   * The WAL receiver starts once the standby has replayed all that it has on its disk, and only if there is a
   * `primary_conninfo`. It `has synced` once a new entry has reached the disk.
   */
  receiver: 'not started' | 'started' | 'has synced' = 'not started';
  /** Makes the node's process act on a change of the member. It is undefined while the node is down. */
  wake: (() => void) | undefined;

  /** @param replayed the number of entries that queries on a standby see. The real server replays them when next used. */
  constructor(public replayed: number) {}
}
