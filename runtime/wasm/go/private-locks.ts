/** A mutex counts as private once one goroutine has locked it this many times, and no other ever has. */
const PRIVATE_AFTER = 100;
const SHARED = -1;

/**
 * Recognizes the mutexes that only one goroutine uses, such as that of a thread-safe log inside an event loop. Locking
 * one commutes with all that other goroutines do, so a preemption there finds no race that the next point would miss.
 */
export class PrivateLocks {
  private readonly byAddress = new Map<number, { owner: number; count: number }>();

  /**
   * Counts a call that locks a mutex, and returns true if the mutex is private.
   * @param goroutine its id. Its address would not do, because successive handlers often have the same one.
   */
  visit(address: number, goroutine: number): boolean {
    let lock = this.byAddress.get(address);
    if (lock === undefined) this.byAddress.set(address, (lock = { owner: goroutine, count: 0 }));
    if (lock.owner !== goroutine) lock.owner = SHARED;
    return lock.owner === goroutine && ++lock.count > PRIVATE_AFTER;
  }
}
