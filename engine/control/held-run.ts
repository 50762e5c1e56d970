import type { SimulationConfig } from '../config.js';
import { PENDING } from '../events/events.js';
import type { Endpoint, PendingIndex } from '../kernel/numbers.js';
import { System } from '../system.js';
import type { Micros } from '../time.js';
import { Driver } from './driver.js';
import type { HandAction, Intervention } from './intervention.js';
import { afterTime } from './snapshots.js';

/** A message that would arrive only after the end of its run. */
export interface WaitingMessage {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly type: string;
  readonly ordinal: number;
  readonly sentAt: Micros;
  readonly entry: PendingIndex;
}

/**
 * A run whose messages are so slow that they arrive only when the caller delivers them. It is much faster than a live
 * run, because it keeps no snapshots and never lists its queue. Its `interventions` repeat it in a `Simulation`.
 */
export class HeldRun {
  readonly system: System;
  /** The messages in the order of sending, including those that have since been delivered. */
  readonly sent: WaitingMessage[] = [];
  readonly interventions: Intervention[];
  now: Micros = 0;
  private readonly driver: Driver;

  /**
   * @param start the time up to which the configuration's own interventions drive the run
   * @param onStep receives the interventions at the start, and before each new one takes effect
   */
  constructor(
    config: SimulationConfig,
    private readonly start: Micros,
    private readonly onStep?: (interventions: readonly Intervention[]) => void,
  ) {
    this.interventions = [...(config.interventions ?? [])];
    onStep?.(this.interventions);
    const { kernel, sender } = (this.system = new System(config));
    const { pending, types } = kernel;
    this.driver = new Driver(this.system);
    sender.watch((entry, time) => {
      if (time <= config.until) return;
      const [from, to, type] = [pending.peerOf(entry), pending.nodeOf(entry), types.text(pending.subjectOf(entry))];
      this.sent.push({ from, to, type, ordinal: pending.ordinalOf(entry), sentAt: kernel.now, entry });
    });
  }

  get isOver(): boolean {
    return this.driver.loop.ending !== null;
  }

  /** True if the message is still in flight, and no reset of its connection has doomed it. */
  isWaiting({ from, to, entry }: WaitingMessage): boolean {
    const { pending, network } = this.system.kernel;
    if (pending.kindOf(entry) !== PENDING.deliver) return false;
    const epoch = pending.epochOf(entry);
    return epoch <= 0 || epoch === network.links.link(from, to).connection?.epoch;
  }

  /** Lets time pass. Timers fire when they are due, unless the clocks are manual. */
  wait(time: Micros): void {
    this.driver.advance(afterTime((this.now += time)), []);
  }

  /** Applies an action, and handles the events that it causes at the same instant. */
  act(action: HandAction): void {
    if (this.isOver) return;
    const intervention = { ...action, afterTime: this.now };
    this.interventions.push(intervention);
    this.onStep?.(this.interventions);
    this.driver.guarded(() => {
      if (this.driver.intervene(intervention) !== null) this.interventions.pop();
      return true;
    });
    this.wait(0);
  }

  /**
   * Delivers a waiting message. On a connection, it must be the oldest.
   * @param keepsCopy true if a duplicate stays in flight
   */
  deliver({ from, to, type, ordinal, entry }: WaitingMessage, keepsCopy: boolean): void {
    if (this.isOver) return;
    const { kernel, dispatcher, sender, config } = this.system;
    const { now } = this;
    const message = `${kernel.endpointName(from)}>${kernel.endpointName(to)} ${type}#${ordinal}`;
    if (now > kernel.now) kernel.advance(now);
    if (keepsCopy) {
      this.interventions.push({ do: 'double', message, afterTime: now });
      sender.double(entry, config.until + 1);
    }
    this.interventions.push({ do: 'deliver', message, afterTime: now });
    this.onStep?.(this.interventions);
    this.driver.guarded(() => (this.within(() => dispatcher.dispatch(kernel.pending.detach(entry))), true));
    this.wait(0);
  }

  /** Runs up to the start, takes all steps, and then releases any programs. Their globals are replaced only once. */
  complete(takeSteps: () => void): void {
    this.driver.keepsProcesses = true;
    try {
      this.within(() => {
        this.driver.advance(afterTime((this.now = this.start)), this.interventions);
        takeSteps();
      });
    } finally {
      this.system.os?.close();
    }
  }

  private within(body: () => void): void {
    const { os } = this.system;
    if (os === null) body();
    else os.around(body);
  }
}
