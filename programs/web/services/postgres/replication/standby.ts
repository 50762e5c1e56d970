import { plainEquals } from '../../../../../engine/content/plain.js';
import type { Micros } from '../../../../../engine/time.js';
import type { Lockstep } from '../lockstep.js';
import type { RunningCluster } from '../real/running-cluster.js';
import { oldestXmin } from '../real/standby-feedback.js';
import type { ReplicationContext } from './context.js';
import type { LogEntry } from './member.js';
import { segmentStart, type Progress, type ReplicationMessage } from './messages.js';
import { Replayer } from './replayer.js';
import { Upstream } from './upstream.js';
import type { WalSenders } from './wal-senders.js';

/** The default of `checkpoint_timeout`. */
const RESTARTPOINT_INTERVAL: Micros = 300_000_000;
const QUICK_RECOVERY =
  'it went back after a crash and caught up quickly; with more log, it shows old rows and positions for longer';

/** Receives, syncs and replays the log of another server, until it is promoted. */
export class Standby {
  readonly upstream: Upstream;
  readonly replayer: Replayer;
  /** The position and the timeline at which the current connection began. */
  start = { position: 0, timeline: 1 };
  private reported: Progress | undefined;
  private syncedAt: Micros = 0;

  /** @param ended is called when the member's role has changed */
  constructor(
    private readonly context: ReplicationContext,
    private readonly running: RunningCluster,
    lockstep: Lockstep,
    private readonly senders: WalSenders,
    private readonly ended: () => void,
  ) {
    const { member } = context;
    this.upstream = new Upstream(context, {
      greeting: ({ applicationName: name = member.options.name }) => {
        const { length } = member.log;
        this.start = { position: segmentStart(length), timeline: member.timeline };
        if (member.volatile.receiver === 'not started') member.volatile.receiver = 'started';
        return { type: 'follow', entry: member.log.at(-1)?.id ?? -1, name };
      },
      receive: (message) => this.receive(message),
      heartbeat: (wantsReply) => this.status(wantsReply),
    });
    this.replayer = new Replayer(context, lockstep, () => {
      if (member.volatile.receiver === 'not started') this.connect();
      if (!member.volatile.isPromoting || member.volatile.replayed < member.log.length) return this.report();
      this.upstream.close();
      member.promote(running);
      ended();
    });
  }

  /** Replays the entries that an earlier process has received. */
  recover(): void {
    const { log, volatile, isReadingOwnLog } = this.context.member;
    this.awaitRestartpoint();
    if (isReadingOwnLog)
      this.context.process.host.machine.reportNotChecked('a long recovery of a standby', QUICK_RECOVERY);
    for (const entry of log.slice(volatile.replayed)) this.schedule(entry);
  }

  /** Acts on a change of the settings, or on a request for promotion. */
  update(): void {
    const { member } = this.context;
    if (member.volatile.isPromoting) {
      this.upstream.close();
      member.flushed = member.log.length;
    } else this.connect();
    if (this.replayer.adoptDelay())
      for (const entry of member.log.slice(member.volatile.replayed, member.flushed)) this.schedule(entry);
    this.replayer.advance();
  }

  private connect(): void {
    const { role, volatile, isReadingOwnLog } = this.context.member;
    if (role === 'standby' && !isReadingOwnLog && !volatile.isPromoting) this.upstream.update();
  }

  private awaitRestartpoint(): void {
    const { context } = this;
    context.after(RESTARTPOINT_INTERVAL, 'checkpoint_timeout', () => {
      if (context.member.role !== 'standby') return;
      context.member.makeRestartpoint();
      this.awaitRestartpoint();
    });
  }

  private get progress(): Progress {
    const { log, flushed, volatile } = this.context.member;
    return { write: log.length, flush: flushed, replay: volatile.replayed };
  }

  private receive(message: ReplicationMessage): void {
    const { member, process } = this.context;
    if (message.type === 'WAL') return this.write(member.peers.entries[message.entry]!);
    if (message.type !== 'follow reply' || !message.hasDiverged) return this.upstream.send(this.status(false));
    process.host.machine.mark('diverged', { from: this.upstream.connected!.host });
    if (!member.mayRewind || member.volatile.isPromoting) return this.upstream.retry();
    member.role = 'rejoining';
    this.ended();
  }

  private write(entry: LogEntry): void {
    const { member, process, now } = this.context;
    if (member.has(entry)) return this.report();
    member.log.push(entry);
    this.syncedAt = Math.max(this.syncedAt, now + (process.host.machine.syncTime() ?? 0));
    this.context.at(this.syncedAt, 'the sync of WAL', () => {
      member.flushed = Math.max(member.flushed, entry.position);
      member.volatile.receiver = 'has synced';
      this.senders.send();
      this.schedule(entry);
      this.report();
    });
    this.report();
  }

  private schedule({ position, committedAt }: LogEntry): void {
    this.replayer.schedule(position, committedAt && this.running.wall() - committedAt);
  }

  private report(): void {
    const { progress, upstream } = this;
    if (upstream.connected === undefined || plainEquals(progress, this.reported)) return;
    upstream.send({ type: 'WAL reply', ...(this.reported = progress) });
  }

  private status(wantsReply: boolean): ReplicationMessage {
    const { member } = this.context;
    const status = { type: 'status', ...(this.reported = this.progress), wantsReply } as const;
    if (member.settings.hot_standby_feedback === 'off') return status;
    member.catchUp();
    return { ...status, xmin: Math.min(oldestXmin(this.running), this.senders.xmin) };
  }
}
