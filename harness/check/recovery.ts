import { isServed } from '../../engine/clients/is-served.js';
import type { HistoryEvent, Micros } from '../../engine/index.js';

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
