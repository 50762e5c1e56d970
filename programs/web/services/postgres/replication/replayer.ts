import type { Micros } from '../../../../../engine/time.js';
import type { Timeout } from '../../../../javascript/process/timers.js';
import { drawAmount } from '../../../../system/draw-amount.js';
import type { Lockstep, Scheduled } from '../lockstep.js';
import type { RecoveryConflict } from '../real/recovery.js';
import type { ReplicationContext } from './context.js';

/** Most entries are replayed at once. The slowest take longer than a user needs for the next request. */
const REPLAY_TIME = { instantFraction: 0.5, max: 100_000 } as const;
/** The log that a standby finds on its disk is short, and its replay lasts about as long as a client needs to reconnect. */
const RECOVERY_TIME_MAX: Micros = 50_000;
const SERIALIZATION_FAILURE = '40001';
const DETAILS: Readonly<Record<RecoveryConflict['reason'], string>> = {
  lock: 'User was holding a relation lock for too long.',
  snapshot: 'User query might have needed to see row versions that must be removed.',
  'buffer pin': 'User was holding shared buffer pin for too long.',
};
const HINT = 'In a moment you should be able to reconnect to the database and repeat your command.';

/** Decides when a standby replays each entry, and cancels the queries that keep it waiting for too long. */
export class Replayer {
  isPaused = false;
  /** The last position whose delay has passed. */
  private due = 0;
  private busyUntil: Micros = 0;
  /** The value of `recovery_min_apply_delay` with which the waiting entries were scheduled. */
  private minimum: Micros | undefined;
  private readonly receivedAt = new Map<number, Micros>();
  private conflict: RecoveryConflict | undefined;
  private deadline: Timeout | undefined;

  /** @param advanced is called after each attempt to replay */
  constructor(
    private readonly context: ReplicationContext,
    private readonly lockstep: Lockstep,
    private readonly advanced: () => void,
  ) {}

  /** Call this for each entry that has been flushed, with the time since its commit if it has one. */
  schedule(position: number, age = Infinity): void {
    const { member, process, now } = this.context;
    const { instantFraction } = REPLAY_TIME;
    const max = member.isReadingOwnLog ? RECOVERY_TIME_MAX : REPLAY_TIME.max;
    const slowness = drawAmount(process.host.machine, 'postgres.replay', 1 - instantFraction) ?? 0;
    const minimum = (this.minimum = member.duration('recovery_min_apply_delay'));
    const delay = Math.max(Math.ceil(slowness * slowness * slowness * max), minimum && minimum - age);
    this.receivedAt.set(position, now);
    this.busyUntil = Math.max(this.busyUntil, now + delay);
    this.context.at(this.busyUntil, 'the replay of WAL', () => {
      if (minimum !== this.minimum) return;
      this.due = Math.max(this.due, position);
      this.advance();
    });
  }

  /** Returns true if `recovery_min_apply_delay` has changed, so that the waiting entries must be scheduled again. */
  adoptDelay(): boolean {
    const [old, current] = [this.minimum, this.context.member.duration('recovery_min_apply_delay')];
    if (old === undefined || old === current) return false;
    [this.minimum, this.busyUntil] = [current, 0];
    return true;
  }

  /** A promotion ends all delays and a pause, but not the wait for a conflict. */
  advance(): void {
    const { context, lockstep } = this;
    const { member } = context;
    const due = this.isPaused ? 0 : this.due;
    const limit = member.volatile.isPromoting ? member.flushed : due;
    while (
      member.role === 'standby' &&
      (this.conflict ? this.blockers().length === 0 : member.volatile.replayed < limit)
    ) {
      this.deadline?.close();
      const isIdle = !this.conflict && [...lockstep.sessions].every(({ backend }) => !backend.isInTransaction);
      if (!isIdle) this.conflict = member.replayTo(member.volatile.replayed + 1);
      if (this.conflict === undefined) {
        member.advanceReplay();
        this.receivedAt.delete(member.volatile.replayed);
      } else this.awaitConflict(this.conflict);
      lockstep.resumeGranted();
    }
    this.advanced();
  }

  /** Call this when a session has run, which may have ended a conflict. */
  reconsider(): void {
    if (this.conflict?.blockers().length === 0) this.context.after(0, 'the replay of WAL', () => this.advance());
  }

  private blockers(): Scheduled[] {
    const pids = this.conflict!.blockers();
    return [...this.lockstep.sessions].filter(({ backend }) => pids.includes(backend.real.connection.pid));
  }

  private awaitConflict({ reason }: RecoveryConflict): void {
    const { member, process, now } = this.context;
    const { machine } = process.host;
    machine.mark('recovery-conflict', { reason, sessions: this.blockers().map(({ backend }) => backend.real.number) });
    if (reason === 'buffer pin')
      machine.reportNotChecked('pinned pages on a standby', 'replay waited for every session that had a snapshot');
    const end =
      (this.receivedAt.get(member.volatile.replayed + 1) ?? now) + member.duration('max_standby_streaming_delay');
    if (end === Infinity) return;
    this.deadline = this.context.after(end - now, 'max_standby_streaming_delay', () => {
      for (let session; (session = this.blockers()[0]) !== undefined;) this.evict(session, DETAILS[reason]);
      this.advance();
    });
  }

  /** An error would not end the transaction of an idle session, or of one that has a savepoint. */
  private evict(session: Scheduled, D: string): void {
    const { backend } = session;
    const [C, cause] = [SERIALIZATION_FAILURE, 'due to conflict with recovery'];
    this.lockstep.run(session, () => {
      if (backend.state === 'idle' || backend.conversation.settings.hasSavepoint)
        backend.terminate(C, `terminating connection ${cause}`, { D, H: HINT });
      else backend.cancel((canceled) => ({ ...canceled, C, M: `canceling statement ${cause}`, D }));
    });
  }
}
