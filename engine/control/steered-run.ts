import type { Reply } from '../clients/clients.js';
import type { SimulationInput } from '../config.js';
import type { ScriptedOperation } from '../clients/clients-config.js';
import type { Fault } from '../faults/fault.js';
import type { StateAccess } from '../programs/stored-state.js';
import { System } from '../system.js';
import { US_PER_MS, type Micros } from '../time.js';
import type { TraceLog } from '../trace/log.js';
import { Driver } from './driver.js';
import { afterTime } from './snapshots.js';

/** A run of programs whose caller adds operations and faults as it proceeds. It has no result, and cannot be replayed. */
export class SteeredRun {
  now: Micros = 0;
  private readonly driver: Driver;

  private constructor(private readonly system: System) {
    this.driver = new Driver(system);
    this.driver.keepsProcesses = true;
  }

  /** Starts the programs, and ends them when `steer` returns. */
  static open<T>(config: SimulationInput, steer: (run: SteeredRun) => T): T {
    const system = new System(config);
    try {
      return system.os!.around(() => steer(new SteeredRun(system)));
    } finally {
      system.os!.close();
    }
  }

  /** The reason why the run has ended, such as a violation, or null while it is running. */
  get failure(): string | null {
    const { ending, message } = this.driver.loop;
    return ending && (this.system.kernel.recorder.violations[0]?.message ?? message);
  }

  get state(): StateAccess {
    return this.system.os!.state!;
  }

  get trace(): TraceLog | null {
    return this.system.kernel.trace;
  }

  /** The nodes that the clients may call. */
  get targets(): string[] {
    return this.system.clients.targets();
  }

  schedule(operation: ScriptedOperation): void {
    this.system.clients.schedule(operation);
  }

  /** Returns a function that counts the events that have matched the fault's trigger. */
  inject(fault: Fault): () => number {
    return this.system.faults.add(fault);
  }

  advanceTo(time: Micros): void {
    this.now = Math.max(this.now, time);
    this.driver.advance(afterTime(this.now), []);
  }

  /** Advances to a time, and then until no operation is open. Returns the replies since the last call. */
  awaitReplies(time: Micros): Reply[] {
    const { clients } = this.system;
    this.advanceTo(time);
    while (clients.isBusy && this.failure === null) this.advanceTo(this.now + US_PER_MS);
    return clients.replies.splice(0);
  }
}
