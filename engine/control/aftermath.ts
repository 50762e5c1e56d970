import type { DataCheckpoint, Clients, Reply } from '../clients/clients.js';
import type { PartySilence, UnknownOutcome } from '../clients/operation-ledger.js';
import type { RecoveryClients } from '../clients/recovery-clients.js';
import type { Observer } from '../config.js';
import { UsageError } from '../../base/errors.js';
import type { FaultPeriod } from '../faults/fault-periods.js';
import { isSparedByFaults } from '../faults/reachable-majority.js';
import type { EventId } from '../kernel/numbers.js';
import type { LaggingReplica } from '../nodes/replica-positions.js';
import type { ProgramTrouble } from '../programs/wait.js';
import { detachedCopy, type RunResult } from '../run-result.js';
import type { System } from '../system.js';
import { US_PER_MS, US_PER_SECOND, type Micros } from '../time.js';
import { KIND } from '../trace/log.js';
import type { Violation } from '../trace/record.js';
import type { Driver } from './driver.js';
import { pendingOf } from './inspection.js';
import { MessageChains } from './message-chains.js';
import { unfreezePrograms } from './unfreeze.js';
import type { StoredState } from '../programs/stored-state.js';

/** Linux gives up retransmitting after about 15 minutes, which is the longest timeout that programs commonly rely on. */
const DURATION_MAX: Micros = 20 * 60 * US_PER_SECOND;
/** A continuation may have this many events, or as many as its run. */
const EVENTS_MAX = 50_000;
/**
 * It may also send and store this many bytes, or this many times those of its run. A node that encodes its whole log at
 * every heartbeat makes each event slower than the one before, so events alone do not bound the work.
 */
const BYTES_MAX = { least: 4_000_000, factor: 6 };
/** The bytes are counted after this many events. */
const SLICE_EVENTS = 200;
const POLL_INTERVAL_MIN: Micros = 10 * US_PER_MS;
const NO_TROUBLE: ProgramTrouble = { waits: [], assertions: [], faultEffects: [] };

/** Everything that has gone wrong or is unfinished at one moment, whether or not a fault explains it. */
export interface Trouble extends ProgramTrouble {
  readonly now: Micros;
  readonly faults: readonly FaultPeriod[];
  readonly unknown: readonly UnknownOutcome[];
  readonly settledAt: ReadonlyMap<EventId, Micros>;
  readonly silences: readonly PartySilence[];
  readonly open: ReturnType<Clients['openOperations']>;
}

export interface Observation {
  readonly replies: readonly Reply[];
  readonly state: StoredState;
  readonly checkpoints?: readonly DataCheckpoint[];
}

export type RecoveryResults = Readonly<Pick<RecoveryClients, 'completed' | 'servedAt'>>;

/** Decides whether a continuation proceeds with probes, proceeds without them, or ends. */
export type Steering = (trouble: Trouble, probes: RecoveryResults) => 'probe' | 'wait' | 'end';

export interface ContinuationOptions {
  /** Nothing else sees the events of a continuation. */
  readonly observer?: Observer;
  /** If true, the active faults stay. Otherwise, they heal first. */
  readonly keepsFaults?: boolean;
  /** Returns the keys that most probes should use. */
  readonly wantedKeys?: () => readonly string[];
  /** Returns the factor by which the continuation may at present exceed its fixed limits of events and bytes. */
  readonly budgetFactor?: () => number;
}

export interface Continuation {
  readonly trouble: Trouble;
  readonly probes: RecoveryResults;
  /** The violation that ended the continuation, if any. */
  readonly violation?: Violation | undefined;
  /** Any other reason why it could not proceed, apart from its limits. */
  readonly obstacle?: string | undefined;
}

/** A run that has ended, but whose nodes still exist, so that it can be continued to tell late from never. */
export class Aftermath {
  /** True once the run can no longer be continued. */
  isClosed = false;

  constructor(
    private readonly system: System,
    private readonly driver: Driver,
    /** A continuation replaces this with a copy, because the original shares the engine's lists. */
    public result: RunResult,
  ) {}

  /** Returns the replies and the stored data. It is undefined if the programs are gone, or an operation is still open. */
  observe(): Observation | undefined {
    const { os, clients } = this.system;
    const access = os?.state;
    if (access === undefined || clients.isBusy) return undefined;
    return {
      replies: [...clients.replies],
      state: os!.around(() => access.read()),
      checkpoints: [...clients.checkpoints],
    };
  }

  trouble(): Trouble {
    const { kernel, clients, faults, os } = this.system;
    const { ledger } = clients.seen;
    return {
      ...(os?.trouble() ?? NO_TROUBLE),
      now: kernel.now,
      faults: faults.periods.list(),
      unknown: ledger.unknown,
      settledAt: ledger.settledAt,
      silences: ledger.silences((node) => isSparedByFaults(kernel, node)),
      open: clients.openOperations(),
    };
  }

  /** The number of events since the end of the run. */
  get laterEvents(): number {
    return this.system.kernel.events - this.result.events;
  }

  /** Returns the time until the latest pending event, such as a timer. The events of clients do not count. */
  longestWait(): Micros {
    const { now } = this.system.kernel;
    const latest = pendingOf(this.system).findLast(({ kind }) => kind !== 'client' && kind !== 'fault');
    return latest === undefined ? 0 : (latest.time ?? Infinity) - now;
  }

  /** Returns the time until the latest pending timer that a continuation can last long enough to see. */
  longestTimer(): Micros {
    const { now } = this.system.kernel;
    const waits = pendingOf(this.system).flatMap(({ kind, time }) =>
      kind === 'timer' && time !== null ? time - now : [],
    );
    return waits.findLast((wait) => wait < DURATION_MAX) ?? 0;
  }

  /** Call this only in a `Steering`, because the protocol's `position` may throw. */
  lagging(): LaggingReplica[] {
    return this.system.kernel.positions.lagging();
  }

  /** Counts the messages between nodes by their types, from now on. This replaces the fault triggers. */
  countDeliveries(): ReadonlyMap<string, number> {
    const { kernel, nodes } = this.system;
    const counts = new Map<string, number>();
    kernel.recorder.watch((kind, node, peer, name) => {
      if (kind !== KIND.deliver || Math.max(node, peer) >= nodes.count) return;
      const type = kernel.types.text(name);
      counts.set(type, (counts.get(type) ?? 0) + 1);
    });
    return counts;
  }

  messageChains(): MessageChains {
    return new MessageChains(this.system);
  }

  /** Ends the processes, so that a repetition of the run can use the same real servers. */
  close(): void {
    this.isClosed = true;
    this.system.os?.close();
  }

  /** Continues without further faults, until `steer` or a limit ends it. */
  continue(steer: Steering, options: ContinuationOptions = {}): Continuation {
    const { observer, keepsFaults = false, wantedKeys = () => [], budgetFactor = () => 1 } = options;
    const { system, driver } = this;
    const { kernel, faults, os } = system;
    this.result = detachedCopy(this.result, system);
    kernel.recorder.reopen(observer);
    kernel.choices.release();
    // The network caches its random generators, but only in a run whose choices are not recorded.
    kernel.network.links.changed();
    driver.loop.reopen();
    const probes = system.clients.startRecoveryClients(wantedKeys);
    const { now: from, events } = kernel;
    const { bytes } = this;
    const known = kernel.recorder.violations.length;
    const run = (): boolean => {
      unfreezePrograms(system);
      if (keepsFaults) faults.stopInjecting();
      else faults.heal();
      for (;;) {
        const next = steer(this.trouble(), probes);
        const factor = budgetFactor();
        const eventsMax = events + Math.max(EVENTS_MAX * factor, events);
        const bytesMax = bytes + Math.max(BYTES_MAX.least * factor, BYTES_MAX.factor * bytes);
        const isSpent = kernel.now >= from + DURATION_MAX || kernel.events >= eventsMax || this.bytes >= bytesMax;
        if (next === 'end' || isSpent) break;
        probes.switch(next === 'probe');
        const interval = Math.max(POLL_INTERVAL_MIN, Math.floor((kernel.now - from) / 4));
        const time = Math.min(from + DURATION_MAX, kernel.now + interval);
        if (!this.advance(time, eventsMax, bytesMax)) break;
      }
      return true;
    };
    let obstacle: string | undefined;
    try {
      driver.guarded(os === null ? run : () => os.around(run));
      obstacle = driver.loop.message || undefined;
    } catch (error) {
      // For example, a timer of ten minutes starts something that cannot be simulated. The run itself is still valid.
      if (!(error instanceof UsageError)) throw error;
      obstacle = error.message;
    }
    const trouble = this.trouble();
    this.close();
    return { trouble, probes, violation: kernel.recorder.violations[known], obstacle };
  }

  /** Runs up to a time, or until a limit is reached. Returns false if the run cannot go on. */
  private advance(time: Micros, eventsMax: number, bytesMax: number): boolean {
    const { kernel } = this.system;
    while (kernel.events < eventsMax && this.bytes < bytesMax) {
      const sliceEnd = Math.min(eventsMax, kernel.events + SLICE_EVENTS);
      if (!this.driver.loop.advance(sliceEnd, time)) return false;
      if (kernel.events < sliceEnd) {
        kernel.rest(time);
        break;
      }
    }
    return true;
  }

  /** The bytes that have been sent, and written to files. */
  private get bytes(): number {
    const { kernel, os } = this.system;
    return kernel.statistics.bytes + (os?.writtenBytes() ?? 0);
  }
}
