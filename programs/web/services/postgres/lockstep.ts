import type { Machine } from '../../../../engine/programs/operating-system.js';
import type { Micros } from '../../../../engine/time.js';
import { drawAmount } from '../../../system/draw-amount.js';
import type { Backend } from './backend.js';
import { activityReader, blockersOf, cycleThrough, lockWaits, refusalOfWait, type Activity } from './locks.js';
import { GATE_EVENT } from './real/commit-gate.js';
import type { RunningCluster } from './real/running-cluster.js';
import { waitUntil } from './real/wait.js';

/** Most statements finish sooner than this, so the monitor is not asked about them. */
const FIRST_CHECK_MS = 0.5;
const COMMIT_CHECK_MS = 0.05;
const OTHER_WAITS_CHECK_MS = 50;
/**
 * The time between a transaction's last action and its visibility. Most commits are quick, but the slowest last as long as
 * a round trip on the default network, so that statements which were sent together often overlap.
 */
const COMMIT_TIME = { instantFraction: 0.25, max: 10_000 } as const;

/** A session, as the scheduler sees it. */
export interface Scheduled {
  readonly backend: Backend;
  readonly isDisconnected: boolean;
  /** Called at the end of a step in which the backend ran or received notifications. */
  settled(): void;
}

/** The part that replication takes in running a session. */
export interface ReplicationHooks {
  /** The startup process of a standby, which holds the exclusive locks of the primary's transactions. */
  readonly recoveryPid: number | undefined;
  beforeRun(): void;
  ran(session: Scheduled): void;
  /** Ends the local part of a commit. Returns true if the commit must now wait for standbys. */
  flush(session: Scheduled): boolean;
}

/**
 * Runs the real backends one at a time, each until it is idle, blocked, sleeping or committing. PostgreSQL's isolation
 * tester uses a similar rule to get repeatable interleavings.
 */
export class Lockstep {
  /** The open sessions, oldest first. */
  readonly sessions = new Set<Scheduled>();
  replication: ReplicationHooks | undefined;
  private readonly activityOf: (pid: number) => Activity;

  /** @param committed is called whenever a transaction may have committed, before any other session runs */
  constructor(
    private readonly cluster: RunningCluster,
    private readonly machine: Machine,
    private readonly committed: (isCertain: boolean) => void,
  ) {
    this.activityOf = activityReader(cluster.monitor);
  }

  /**
   * Starts a backend with `begin` and runs it. Then it runs every session whose lock has been granted, in an order that
   * the seed decides.
   */
  run(first: Scheduled, begin: () => void): void {
    const affected = new Set<Scheduled>();
    this.cluster.updateClock();
    this.replication?.beforeRun();
    begin();
    for (let next: Scheduled | undefined = first; next !== undefined; next = this.resumeAfter(next)) {
      const { backend } = next;
      const wasCommitting = backend.isLeavingGate;
      this.runAlone(backend);
      this.replication?.ran(next);
      affected.add(next);
      if (backend.state === 'ended') this.sessions.delete(next);
      // The reply to a commit is still in the server's buffer if a later statement of the batch has to wait.
      const isWaiting = backend.state === 'blocked' || backend.state === 'sleeping';
      const mayHideCommit = isWaiting && (backend.mayCommitTwice || this.cluster.options.hasGate !== true);
      if (!wasCommitting && !backend.mayHaveCommitted && !mayHideCommit) continue;
      backend.mayHaveCommitted = false;
      for (const session of this.sessions) if (receivesNotifications(session.backend)) affected.add(session);
      this.committed(wasCommitting);
    }
    for (const session of affected) session.settled();
  }

  /** Continues a session whose commit has taken its time. */
  finishCommit(session: Scheduled): void {
    if (this.awaitsStandby(session)) session.settled();
    else this.run(session, () => session.backend.resume());
  }

  /** Runs the sessions that have got a lock from the startup process. */
  resumeGranted(): void {
    const session = this.chooseGranted();
    if (session !== undefined) this.run(session, () => session.backend.resume());
  }

  /** Returns the numbers of the sessions for which a blocked one is waiting. The startup process has 0. */
  blockers(backend: Backend): number[] {
    const pids = blockersOf(this.cluster.monitor, [pidOf(backend)])[0]!;
    const numbers = this.backends().flatMap((other) => (pids.includes(pidOf(other)) ? other.real.number : []));
    return pids.includes(this.replication?.recoveryPid ?? -1) ? [0, ...numbers] : numbers;
  }

  /**
   * Checks whether a blocked session is in a deadlock.
   * @returns the detail of the error, or `soft` if the real server would instead reorder the queue of a lock
   */
  deadlockOf(backend: Backend): { readonly detail: string } | 'soft' | undefined {
    const waits = lockWaits(this.cluster.monitor);
    const waiting = this.backends().filter((one) => waits.has(pidOf(one)));
    if (!waiting.includes(backend)) return undefined;
    const among = (pids: readonly number[]): Backend[] => waiting.filter((one) => pids.includes(pidOf(one)));
    const blockers = blockersOf(this.cluster.monitor, waiting.map(pidOf));
    const holders = (one: Backend): Backend[] => among(waits.get(pidOf(one))!.holders);
    const cycle =
      cycleThrough(backend, holders) ?? cycleThrough(backend, (one) => among(blockers[waiting.indexOf(one)]!));
    if (cycle === undefined) return undefined;
    if (cycle.every((one) => cycleThrough(one, holders) === undefined)) return 'soft';
    const lines = cycle.map((one, i) => {
      const blocker = cycle[(i + 1) % cycle.length]!.real.number;
      return `Process ${one.real.number} waits for ${waits.get(pidOf(one))!.lock}; blocked by process ${blocker}.`;
    });
    return { detail: lines.join('\n') };
  }

  private backends(): Backend[] {
    return Array.from(this.sessions, ({ backend }) => backend);
  }

  private runAlone(backend: Backend): void {
    let checkAtMs = backend.isAboutToCommit ? COMMIT_CHECK_MS : FIRST_CHECK_MS;
    waitUntil('finish a statement', (waitedMs) => {
      backend.poll();
      if (backend.state === 'running' && waitedMs >= checkAtMs) {
        checkAtMs = 2 * waitedMs;
        this.examine(backend, waitedMs);
      }
      return backend.state !== 'running';
    });
    backend.isLeavingGate = backend.awaitsStandby = false;
  }

  /** Finds out whether a backend that has not answered is waiting. */
  private examine(backend: Backend, waitedMs: number): void {
    const activity = this.activityOf(pidOf(backend));
    if (activity.event === GATE_EVENT) {
      if (activity.transaction === backend.lastHeldTransaction) return;
      // A procedure can end one transaction and reach the gate with the next while its state is being read.
      const again = backend.mayCommitTwice || activity.transaction === '' ? this.activityOf(pidOf(backend)) : activity;
      if (again.event !== GATE_EVENT || again.transaction !== activity.transaction) return;
      backend.reachGate(activity.transaction);
      if (backend.state === 'running') this.letExit();
    } else if (!backend.isCancelling) {
      // An idle backend that processes a signal can block another for a moment, so a blocker must be seen twice.
      const isBlocked = (): boolean => this.blockers(backend).length > 0;
      if (activity.eventType === 'Lock' && isBlocked() && isBlocked()) backend.suspend();
      else if (waitedMs >= OTHER_WAITS_CHECK_MS) backend.refuseIf(refusalOfWait(activity));
    }
  }

  /** Only an acknowledgement gets an exiting backend through the gate. It covers the others there, which must stay. */
  private letExit(): void {
    for (const other of this.backends()) if (other.state === 'committing') other.stop();
    this.cluster.acknowledgeCommits();
  }

  /** Continues the session that has just run if its commit takes no time, or else one whose lock has been granted. */
  private resumeAfter(last: Scheduled): Scheduled | undefined {
    const { backend } = last;
    if (this.cluster.lead() > 0) this.cluster.updateClock();
    if (backend.state !== 'committing') return this.resumeOne();
    const duration = this.commitTime(backend);
    backend.waitEnd = this.machine.monotonic() + duration;
    if (duration > 0 || this.awaitsStandby(last)) return this.resumeOne();
    return this.resume(last);
  }

  private awaitsStandby(session: Scheduled): boolean {
    const { backend } = session;
    backend.awaitsStandby = this.replication?.flush(session) ?? false;
    if (backend.awaitsStandby) backend.real.showCommitting(true, true);
    return backend.awaitsStandby;
  }

  private commitTime({ conversation }: Backend): Micros {
    const { instantFraction, max } = COMMIT_TIME;
    const slowness = drawAmount(this.machine, 'postgres.commit', 1 - instantFraction) ?? 0;
    const syncTime = conversation.settings.current.synchronous_commit === 'off' ? null : this.machine.syncTime();
    return Math.ceil(slowness * slowness * max) + (syncTime ?? 0);
  }

  private resume(session: Scheduled): Scheduled {
    this.replication?.beforeRun();
    session.backend.resume();
    return session;
  }

  private resumeOne(): Scheduled | undefined {
    const session = this.chooseGranted();
    return session && this.resume(session);
  }

  private chooseGranted(): Scheduled | undefined {
    const blocked = [...this.sessions].filter(({ backend }) => backend.state === 'blocked');
    if (blocked.length === 0) return undefined;
    const pids = blocked.map(({ backend }) => pidOf(backend));
    const blockers = blockersOf(this.cluster.monitor, pids);
    const granted = blocked.filter((_, i) => blockers[i]!.length === 0);
    return granted[granted.length > 1 ? Math.floor(this.machine.draw('postgres.wake') * granted.length) : 0];
  }
}

function pidOf(backend: Backend): number {
  return backend.real.connection.pid;
}

/** Collects the notifications of a listener that is outside a transaction, and returns true if it had any. */
function receivesNotifications(backend: Backend): boolean {
  if (!backend.isListener || backend.state !== 'idle' || backend.isInTransaction) return false;
  const { length } = backend.output;
  backend.collectNotifications();
  return backend.output.length > length;
}
