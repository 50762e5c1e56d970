import type { HostServices } from '../config.js';
import { ambientWatch } from '../../base/ambient-watch.js';
import { asProtocolFault } from '../../base/errors.js';

/** The watchdog key used for all protocol code if the host does not provide `keyOf`. */
export const NAMELESS = 1;

/** The services through which a run says which protocol code is running. */
export type CodeWatch = Pick<HostServices, 'progress' | 'keyOf'>;

/** Returns the watch of a run's host, or else that of the test which makes the run. */
export function codeWatchOf(host: HostServices | undefined): CodeWatch | undefined {
  return host?.progress === undefined ? ambientWatch()?.services : host;
}

/**
 * Runs protocol code other than handlers: `durable()`, `volatile()`, `role`, `recovered` and invariants. Only another
 * thread can detect a hung function, so this class tells the watchdog thread which function is running.
 */
export class ProtocolCode {
  private readonly progress: Int32Array | undefined;

  constructor(private readonly host?: CodeWatch) {
    this.progress = host?.progress;
  }

  /** Returns the key by which the watchdog identifies the named function. */
  keyOf(name: string): number {
    return this.host?.keyOf?.(name) ?? NAMELESS;
  }

  /**
   * Tells the watchdog that the code with this key is running.
   * @returns the key of the previously running code, to be passed to `leave`
   */
  enter(key: number): number {
    const { progress } = this;
    if (progress === undefined) return 0;
    const before = progress[1]!;
    progress[1] = key;
    return before;
  }

  leave(before: number): void {
    if (this.progress !== undefined) this.progress[1] = before;
  }

  /**
   * Runs `code`, and tells the watchdog while it is running.
   * @param name describes the code, such as `raft's volatile()`
   * @param about extra text to append to the name in the violation message
   * @throws ProtocolFault if the code throws
   */
  call<T>(name: string, code: () => T, about = ''): T {
    const before = this.enter(this.progress === undefined ? NAMELESS : this.keyOf(name));
    try {
      return code();
    } catch (error) {
      throw asProtocolFault(error, name + about);
    } finally {
      this.leave(before);
    }
  }
}
