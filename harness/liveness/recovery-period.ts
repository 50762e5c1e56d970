import { isServed } from '../../engine/clients/is-served.js';
import type { HistoryEvent, Micros } from '../../engine/index.js';
import type { Added } from '../run/added.js';
import type { Scenario } from '../schema/scenario.js';
import { loadChangesOf } from './load/load-changes.js';

/**
 * Returns the start of the recovery period. The time limits of `progress` and of temporal properties are counted from
 * this point. The limits are assumed to allow for the scenario's own network settings and script. Besides extra faults,
 * the fuzzer can add two things that delay the recovery period:
 *
 * - A higher message loss rate than the scenario specifies. The loss lasts for the whole run, so there is no recovery
 *   period. At 15% loss, three clients can go two seconds without a successful operation even if the protocol is
 *   correct.
 * - An administrative request, such as a leadership transfer or a membership change.
 *
 * @param quietSince the time at which the last fault began or ended
 * @returns Infinity if there is no recovery period
 */
export function recoveryStart(quietSince: Micros, scenario: Scenario, added: Added): Micros {
  if ((added.network?.loss ?? 0) > (scenario.network?.loss ?? 0)) return Infinity;
  const undisturbed = Math.max(quietSince, ...loadChangesOf(scenario));
  return (added.script ?? []).reduce((last, { at }) => Math.max(last, at), undisturbed);
}

/**
 * The number of operations that must be served. One would show progress, but damage from the faults, such as a lost
 * write, shows only when a client reads the affected key.
 */
const OPERATIONS = 10;

/** Counts the operations that begin after the faults have ended and are served. */
export class Recovery {
  private readonly open = new Set<HistoryEvent['process']>();
  private served = 0;

  constructor(private readonly from: Micros) {}

  get isComplete(): boolean {
    return this.served >= OPERATIONS;
  }

  see(event: HistoryEvent): 'stop' | undefined {
    if (event.time <= this.from) return undefined;
    if (event.type === 'invoke') this.open.add(event.process);
    else if (this.open.delete(event.process) && isServed(event)) this.served++;
    return this.isComplete ? 'stop' : undefined;
  }
}
