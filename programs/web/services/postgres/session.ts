import type { Socket } from 'node:net';
import { US_PER_MS, US_PER_SECOND, type Micros } from '../../../../engine/time.js';
import type { NodeSocket, SocketHandle } from '../../../javascript/net/socket-handle.js';
import type { Timeout } from '../../../javascript/process/timers.js';
import type { Backend, CancelCause } from './backend.js';
import type { LimitNotes } from './limits/limit-notes.js';
import type { Lockstep, Scheduled } from './lockstep.js';
import type { Refusal } from './sql/refusals.js';
import type { Statement } from './sql/rewrite.js';
import { durationMs, type SettingName, type SettingValues } from './sql/virtual-settings.js';
import { encode, message, type ErrorFields, type WireMessage } from './wire.js';

/** The time between two batches that a client has sent together, in which other sessions can run. */
const BATCH_GAP = { min: 20, range: 500 } as const;
/** The commands that never wait. */
const INSTANT_COMMAND = /^(set|reset|show|begin|start|savepoint|release|rollback|abort)$/;

/** The services of the simulated server that a session uses. */
export interface SessionHost {
  readonly lockstep: Lockstep;
  readonly limits: LimitNotes;
  monotonic(): Micros;
  draw(label: string): number;
  mark(name: string, detail: Readonly<Record<string, number | number[]>>): void;
  after(delay: Micros, what: string, action: () => void): Timeout;
  refuse(refusal: Refusal, statement: Statement | undefined): never;
  /** True if the error of a cancelled statement has passed through PL/pgSQL code that handles this condition. */
  wouldCatch(canceled: ErrorFields, condition: string, statements: readonly Statement[]): boolean;
  ended(): void;
}

/** Connects a simulated socket to a real backend, and keeps the session's timeouts in virtual time. */
export class Session implements Scheduled {
  isDisconnected = false;
  private timers: Timeout[] = [];
  private nextBatch: Timeout | null = null;
  private idleSince: Micros;
  private isAsynchronous = false;
  /** True if a CancelRequest has arrived during a commit. It applies to the batch's next wait, if there is one. */
  private isCancelPending = false;
  private appliedSettings: SettingValues | undefined;

  constructor(
    readonly backend: Backend,
    private readonly socket: Socket,
    private readonly host: SessionHost,
  ) {
    this.idleSince = host.monotonic();
  }

  receive(requests: readonly WireMessage[]): void {
    for (const request of requests) this.backend.conversation.queue(request);
    if (this.nextBatch === null) this.submit();
  }

  /** As on the real server, a statement that is waiting continues, and the session ends after the queued ones. */
  disconnected(): void {
    this.isDisconnected = true;
    if (this.isWaiting) this.startConnectionCheck();
    this.receive([message('X')]);
  }

  /** Handles a CancelRequest. */
  cancel(): void {
    const { backend } = this;
    this.isCancelPending = backend.state === 'committing' && !backend.awaitsStandby;
    // The commit then succeeds with a warning, although no standby may have it.
    if (backend.awaitsStandby) this.run(() => backend.resume());
    else if (this.isWaiting) this.fail((canceled) => canceled);
  }

  terminate(code: string, text: string): void {
    this.run(() => this.backend.terminate(code, text));
  }

  settled(): void {
    const { backend, socket, host } = this;
    const { state, output, conversation } = backend;
    if (output.length > 0 && socket.writable) socket.write(encode(output));
    if (output.some(({ type }) => type !== 'A')) this.idleSince = host.monotonic();
    output.length = 0;
    for (const timer of this.timers.splice(0)) timer.close();
    if (state === 'idle' || state === 'ended') this.finishBatch();
    if (state === 'ended') {
      this.nextBatch?.close();
      socket.destroySoon();
      return host.ended();
    }
    if (state === 'idle' && conversation.hasBatch()) {
      const gap = BATCH_GAP.min + Math.floor(host.draw('postgres.pipeline') * BATCH_GAP.range);
      this.nextBatch ??= host.after(gap, this.describe('the next statement'), () => this.submit());
    }
    this.applySettings();
    if (backend.awaitsStandby) return this.awaitStandby();
    if (state === 'committing') {
      // No timeout interrupts a commit.
      host.mark('commit-wait', { session: backend.real.number });
      return this.at(backend.waitEnd, 'the commit', () => host.lockstep.finishCommit(this));
    }
    if (state === 'idle') this.startIdleTimers();
    else this.startWaitTimers();
    if (backend.isInTransaction)
      this.limit('transaction_timeout', backend.transactionStart, () =>
        this.terminate('25P04', 'terminating connection due to transaction timeout'),
      );
  }

  private get isWaiting(): boolean {
    return this.backend.state === 'blocked' || this.backend.state === 'sleeping';
  }

  /** `statement_timeout` has ended before a commit begins, so only a cancellation can end this wait. */
  private awaitStandby(): void {
    const { backend, host } = this;
    host.mark('replication-wait', { session: backend.real.number });
    if (this.isCancelPending) this.at(host.monotonic(), 'the cancellation', () => this.cancel());
  }

  private finishBatch(): void {
    const { backend } = this;
    if (backend.batch !== undefined) this.host.limits.finished(backend.batch, backend.isInTransaction);
    backend.batch = undefined;
    this.isCancelPending = false;
  }

  private applySettings(): void {
    const { host } = this;
    const { conversation, real } = this.backend;
    if (!this.isAsynchronous && conversation.hasSeenAsynchronousCommit) {
      this.isAsynchronous = true;
      host.mark('synchronous-commit-off', { session: real.number });
      host.limits.report(
        'durability',
        'a session turned synchronous_commit off, and the loss of such commits in a crash is not simulated',
      );
    }
    const { current } = conversation.settings;
    if (current === this.appliedSettings) return;
    this.appliedSettings = current;
    if (current.statement_timeout !== '0')
      host.limits.report('slow SQL statements', 'statement_timeout is set, but only waits take time');
    ((this.socket as NodeSocket)._handle as SocketHandle | null)?.setTimeouts({
      idleTime: Number(current.tcp_keepalives_idle) * US_PER_SECOND,
      probeInterval: Number(current.tcp_keepalives_interval) * US_PER_SECOND,
      probesMax: Number(current.tcp_keepalives_count),
      userTimeout: Number(current.tcp_user_timeout) * US_PER_MS,
    });
  }

  /** Ends a waiting session whose client has gone, at the next of the checks that began with its statement. */
  private startConnectionCheck(): void {
    const { host, backend } = this;
    const interval = durationMs(this.setting('client_connection_check_interval'))! * US_PER_MS;
    if (interval === 0) return;
    const now = host.monotonic();
    this.at(now + interval - ((now - backend.statementStart) % interval), 'the connection check', () =>
      this.terminate('08006', 'connection to client lost'),
    );
  }

  private submit(): void {
    this.nextBatch = null;
    if (this.backend.state === 'idle' && this.backend.conversation.hasBatch()) this.run(() => this.backend.submit());
  }

  private run(begin: () => void): void {
    this.host.lockstep.run(this, begin);
  }

  private fail(cause: CancelCause): void {
    this.run(() => this.backend.cancel(cause));
  }

  private startIdleTimers(): void {
    const { isMidCycle, status } = this.backend.conversation;
    if (isMidCycle) return;
    const [name, code, kind] =
      status === 'I'
        ? (['idle_session_timeout', '57P05', 'idle-session'] as const)
        : (['idle_in_transaction_session_timeout', '25P03', 'idle-in-transaction'] as const);
    this.limit(name, this.idleSince, () => this.terminate(code, `terminating connection due to ${kind} timeout`));
  }

  private startWaitTimers(): void {
    const { backend, host } = this;
    const now = host.monotonic();
    if (this.isCancelPending) this.at(now, 'the cancellation', () => this.cancel());
    if (this.isDisconnected) this.startConnectionCheck();
    this.limit('statement_timeout', backend.statementStart, () =>
      this.fail((canceled) => ({ ...canceled, M: 'canceling statement due to statement timeout' })),
    );
    if (backend.state === 'sleeping') {
      if (Number.isFinite(backend.waitEnd))
        this.at(backend.waitEnd, 'pg_sleep', () => this.run(() => backend.resume()));
      return;
    }
    host.mark('lock-wait', { session: backend.real.number, blockedBy: host.lockstep.blockers(backend) });
    this.limit('lock_timeout', now, () =>
      this.failAs('lock_not_available', { C: '55P03', M: 'canceling statement due to lock timeout' }),
    );
    // As on the real server, each wait is checked once, and the session that finds the deadlock is its victim.
    this.limit('deadlock_timeout', now, () => this.checkForDeadlock());
  }

  private checkForDeadlock(): void {
    const { backend, host } = this;
    const deadlock = host.lockstep.deadlockOf(backend);
    if (deadlock === undefined) return;
    if (deadlock === 'soft') {
      const what = 'a cycle of lock waits that the server resolves by reordering a queue';
      return host.refuse({ what, advice: 'lock tables in the same order' }, backend.conversation.unanswered[0]);
    }
    host.mark('deadlock', { victim: backend.real.number });
    const [C, M, H] = ['40P01', 'deadlock detected', 'See server log for query details.'];
    this.failAs('deadlock_detected', { C, M, D: deadlock.detail, H, F: 'deadlock.c', R: 'DeadLockReport' });
  }

  /** Cancels the statement and replaces the error. PL/pgSQL sees the cancellation, which its handlers do not match. */
  private failAs(condition: string, fields: ErrorFields): void {
    const { unanswered } = this.backend.conversation;
    this.fail((canceled) => {
      if (!this.host.wouldCatch(canceled, condition, unanswered)) return { ...canceled, ...fields };
      const what = `a PL/pgSQL exception handler for ${condition}`;
      return this.host.refuse({ what, advice: 'handle the error in the program' }, unanswered[0]);
    });
  }

  /** Calls `action` when the duration in a setting has passed since `start`, unless the setting is 0. */
  private limit(name: SettingName, start: Micros, action: () => void): void {
    const limitMs = durationMs(this.setting(name))!;
    if (limitMs > 0) this.at(start + limitMs * US_PER_MS, name, action);
  }

  /** The replies to the `SET` statements of a blocked batch are still in the server's buffer, so they are applied here. */
  private setting(name: SettingName): string {
    let { settings } = this.backend.conversation;
    const { unanswered } = this.backend.conversation;
    const values = new Set<string>();
    for (const { command, effect } of this.backend.state === 'blocked' ? unanswered : []) {
      // A commit can wait too, for a deferred constraint, but an earlier statement is far more likely.
      if (!INSTANT_COMMAND.test(command) && (effect === undefined || values.size === 0))
        values.add(settings.current[name]);
      if (effect !== undefined) settings = settings.after(effect);
    }
    if (values.size <= 1) return [...values][0] ?? settings.current[name];
    const what = `several values of ${name} in one batch that waits for a lock`;
    return this.host.refuse({ what, advice: 'send the statements separately' }, unanswered[0]);
  }

  private at(time: Micros, what: string, action: () => void): void {
    this.timers.push(this.host.after(Math.max(1, time - this.host.monotonic()), this.describe(what), action));
  }

  private describe(what: string): string {
    return `${what} of session ${this.backend.real.number}`;
  }
}
