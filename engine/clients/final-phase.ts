import { grantOvertime } from '../control/overtime.js';
import { recoveryFactsOf, type RecoveryFacts } from '../control/recovery-facts.js';
import type { FaultDriver } from '../faults/fault-driver.js';
import { hasReachableMajority } from '../faults/reachable-majority.js';
import { CALL } from '../events/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { ClientIndex, EventId } from '../kernel/numbers.js';
import type { Writable } from '../protocol/shape.js';
import { US_PER_MS, US_PER_SECOND, type Micros } from '../time.js';
import { NONE } from '../trace/log.js';
import { AccessedKeys } from './accessed-keys.js';
import type { Clients } from './clients.js';
import {
  NOT_IMPLEMENTED,
  type EndedOperation,
  type FinalPhaseConfig,
  type FinalPhaseResult,
} from './final-reads-config.js';
import type { Completion } from './open-operation.js';
import { ReadRound, type ReadTask } from './read-round.js';

/** A client gives up after this long without a successful read. */
const PATIENCE: Micros = 10 * US_PER_SECOND;
/** The longest time that a client also waits for the backlog that the CPUs had when its round began. */
const DRAIN_MAX: Micros = 60 * US_PER_SECOND;
/** For this long after the last fault, a node that fails is asked again even if another node has answered. */
const START_UP: Micros = 2 * US_PER_SECOND;
/** The shortest pause before another attempt. Pauses grow with the time that has been spent waiting. */
const PAUSE_MIN: Micros = 20 * US_PER_MS;

interface Parts {
  readonly clients: Clients;
  readonly faults: Pick<FaultDriver, 'quietSince' | 'isActive' | 'periods' | 'heal' | 'stopInjecting'>;
  readonly invariants: {
    overtime(): Micros;
    atEnd(): void;
    afterRecovery(operations: readonly EndedOperation[], isLast: boolean): boolean;
  };
  readonly unfreezePrograms: () => void;
}

/** Ends a run with a recovery period and final reads. See `FinalPhaseConfig`. */
export class FinalPhase {
  /** Null until the phase begins. */
  result: Writable<FinalPhaseResult> | null = null;
  isEarly = false;
  /** The facts at the end of the workload, before the phase healed the faults. */
  recovery: RecoveryFacts | undefined;
  /** The keys of each group of nodes. */
  private readonly accessed = new Map<number, AccessedKeys>();
  /** The workload's operations, if an invariant waits for the recovery. */
  private readonly operations: EndedOperation[] = [];
  private lastCompletion: Micros = 0;
  private drainedAt: Micros = 0;
  private rounds = 0;
  private round = new ReadRound();
  /** The clients that are still reading, each with its current task and the time of its last success. */
  private readonly readers = new Map<ClientIndex, { task: ReadTask | null; servedAt: Micros }>();

  constructor(
    private readonly kernel: Kernel,
    private readonly config: FinalPhaseConfig,
    private readonly parts: Parts,
  ) {
    parts.clients.watch((completion) => (this.readers.size > 0 ? this.answered(completion) : this.note(completion)));
    this.beginAfter(kernel.config.until);
    const { stopMark } = kernel.recorder;
    if (stopMark !== null) stopMark.stop = () => kernel.now <= kernel.config.until && this.beginEarly();
  }

  /** Returns false if the phase has already begun, or is about to. */
  private beginEarly(): boolean {
    if (this.result !== null || this.isEarly) return false;
    this.isEarly = true;
    this.beginAfter(this.kernel.now);
    return true;
  }

  private beginAfter(until: Micros): void {
    this.later(until + 1, 0, () => this.result === null && this.begin(until));
  }

  private note({ open, type }: Completion): void {
    const { kernel, config, accessed } = this;
    const { operation, args, result, asked } = open;
    this.lastCompletion = kernel.now;
    if (config.recoveryPauses !== undefined)
      this.operations.push({ request: operation.request, args, type, result, node: kernel.nodes.ids[asked]! });
    if (!accessed.has(open.group)) accessed.set(open.group, new AccessedKeys(config.isBuiltInCheck));
    accessed.get(open.group)!.add(operation.request, args, config.isUpdate(operation.request), type === 'ok');
    if (config.beginsEarly?.() === true) this.beginEarly();
  }

  private begin(from: Micros): void {
    if (!this.isEarly && grantOvertime(this.kernel, this.parts)) return this.beginAfter(this.kernel.until);
    const { clients, faults, invariants } = this.parts;
    const before = { quietSince: faults.quietSince, hasMajority: hasReachableMajority(this.kernel) };
    this.result = { from, ...before, isOver: false, readsFrom: null, reads: 0, answered: 0, failure: null };
    this.recovery = recoveryFactsOf(this.kernel, clients, faults.periods);
    // These checks are written for the state at `until`, and not for nodes that have just been restarted.
    if (!this.isEarly) invariants.atEnd();
    if (this.kernel.recorder.stopping) return;
    clients.stop();
    this.parts.unfreezePrograms();
    faults.heal();
    this.awaitQuiescence();
  }

  private awaitQuiescence(): void {
    const { clients, faults } = this.parts;
    if (faults.isActive || clients.isBusy)
      this.later(this.nextAttempt(this.result!.from), 0, () => this.awaitQuiescence());
    else this.awaitRecovery(this.config.recoveryPauses ?? []);
  }

  private awaitRecovery([pause, ...remaining]: readonly Micros[]): void {
    if (pause === undefined) return this.beginReads();
    this.later(this.kernel.now + pause, 0, () => {
      const hasRecovered = this.parts.invariants.afterRecovery(this.operations, remaining.length === 0);
      if (!this.kernel.recorder.stopping) this.awaitRecovery(hasRecovered ? [] : remaining);
    });
  }

  private beginReads(): void {
    if (this.config.operations.length === 0) return this.end();
    const settled = Math.max(this.parts.faults.quietSince, this.lastCompletion) + this.config.pauses[0]!;
    this.later(Math.max(this.kernel.now, settled), 0, () => this.beginRound());
  }

  private beginRound(): void {
    const { kernel, config } = this;
    const round = (this.round = new ReadRound());
    for (const [group, keys] of this.accessed) {
      const readers = keys.updateCount === 0 ? [] : this.parts.clients.readersOf(group, config);
      if (readers.length > 0) round.add(config.operations, keys, readers);
    }
    this.rounds++;
    this.drainedAt = Math.min(kernel.cpus?.drainedAt() ?? 0, kernel.now + DRAIN_MAX);
    Object.assign(this.result!, { readsFrom: kernel.now, reads: round.required, answered: 0, failure: null });
    for (const client of round.clients) this.readers.set(client, { task: null, servedAt: kernel.now });
    if (this.readers.size === 0) this.end();
    for (const client of round.clients) this.later(kernel.now, 0, (event) => this.readNext(client, event));
  }

  private readNext(client: ClientIndex, cause: EventId): void {
    const reader = this.readers.get(client)!;
    const { now } = this.kernel;
    const mayRecover = now - this.parts.faults.quietSince < START_UP;
    const waited = now - Math.max(reader.servedAt, this.drainedAt);
    reader.task = waited > PATIENCE ? null : (this.round.take(client, mayRecover) ?? null);
    if (reader.task !== null) {
      if (this.parts.clients.readFinally(reader.task, cause)) return;
      this.result!.failure = { request: reader.task.read.request, error: NOT_IMPLEMENTED };
    }
    this.readers.delete(client);
    if (this.readers.size === 0) this.endRound();
  }

  private answered({ open: { client, result }, type, error = 'failed', event }: Completion): void {
    const { round, kernel } = this;
    const reader = this.readers.get(client)!;
    const task = reader.task!;
    const isRefusedAsEmpty = type === 'fail' && task.read.untilEmpty === true && /empty/i.test(error);
    const isAnswered = type === 'ok' || isRefusedAsEmpty;
    if (isAnswered) {
      round.succeeded(task, (result ?? null) === null);
      reader.servedAt = kernel.now;
      this.result!.answered = round.answered;
    } else {
      if (error !== NOT_IMPLEMENTED) round.failed(task);
      if (round.needs(task.read)) this.result!.failure = { request: task.read.request, error };
    }
    const at = isAnswered ? kernel.now : this.nextAttempt(Math.max(reader.servedAt, this.drainedAt));
    this.later(at, event, (cause) => this.readNext(client, cause));
  }

  private endRound(): void {
    const { config, kernel } = this;
    const { answered, readsFrom } = this.result!;
    const pause = config.pauses[this.rounds];
    if (pause === undefined || answered === 0 || this.hasConverged(readsFrom!)) this.end();
    else this.later(kernel.now + pause, 0, () => this.beginRound());
  }

  private hasConverged(since: Micros): boolean {
    const { config, kernel } = this;
    const { convergingPart: part } = config;
    const histories = part === undefined ? [this.parts.clients.history] : kernel.boundaries!.historiesOf(part);
    return histories.every((history) => config.hasConverged(history, since));
  }

  private nextAttempt(waitingSince: Micros): Micros {
    const { now } = this.kernel;
    return Math.max(now, waitingSince) + Math.max(PAUSE_MIN, Math.floor((now - waitingSince) / 2));
  }

  private end(): void {
    this.result!.isOver = this.kernel.recorder.stopping = true;
  }

  private later(at: Micros, cause: EventId, action: (cause: EventId) => unknown): void {
    this.kernel.call(at, cause, CALL.clientAsks, NONE, action);
  }
}
