import { invariant, type Invariant, type Micros } from '../../../engine/index.js';
import type { Caching } from '../../../protocols/caching/protocol.js';

/**
 * Tracks the number of calls in the store, including queued calls. It is installed as an invariant so that it sees
 * every step.
 */
export class StoreMeter {
  /** The number of calls, integrated over time. */
  sum = 0;
  most = 0;
  private inside = 0;
  private since: Micros = 0;

  /** @param from the time from which the peak (`most`) is tracked */
  constructor(private readonly from: Micros = 0) {}

  readonly invariant: Invariant<Caching> = invariant({
    name: 'Calls In The Store',
    says: 'Always holds; it only counts calls.',
    memory: () => null,
    afterStep: (_, { id, members, volatile: { store } }, { now }) => {
      if (id !== members[1]) return null;
      this.sum += this.inside * (now - this.since);
      this.since = now;
      this.inside = store.busy + store.waiting.length;
      if (now >= this.from) this.most = Math.max(this.most, this.inside);
      return null;
    },
  });
}
