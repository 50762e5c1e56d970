# Surviving mutants that break no guarantee, with the reason for each (docs/reference/command.md, Mutation testing).

- file: topology.ts
  code: node.members[2]
  why: Any application server can take the request.
- file: application.ts
  code: "node.volatile.asked.set(number, { ...asked, with: 'store' })"
  why: Only the planted bug deletes-before-writing reaches this line.
- file: built-in-store.ts
  code: node.volatile.served += 1
  why: Only the experiments read this counter.
- file: built-in-store.ts
  code: number > (flushed?.get(key) ?? 0)
  becomes: number >= (flushed?.get(key) ?? 0)
  why: Call numbers are positive and unique, so the two are never equal.
- file: cache-writes.ts
  code: entry === undefined || entry.unsaved === 0
  becomes: "false"
  why: A flush timer runs only for an unflushed entry, which stays in the cache unless a bug is planted.
- file: cache-writes.ts
  code: entry === undefined || entry.unsaved === 0
  becomes: entry === undefined && entry.unsaved === 0
  why: A flush timer runs only for an unflushed entry, which stays in the cache unless a bug is planted.
- file: cache-writes.ts
  code: entry === undefined
  becomes: "false"
  why: An entry stays in the cache until its flush is answered, unless a bug is planted.
- file: cache-writes.ts
  code: unsaved > 0
  becomes: unsaved >= 0
  why: The flush of a clean entry does nothing.
- file: cache.ts
  code: cache.hits += 1
  why: Only the figure and the experiments read this counter.
- file: cache.ts
  code: cache.misses += 1
  why: Only the figure and the experiments read this counter.
- file: cache.ts
  code: expiresAt - now < options.refreshAhead * ms(options.ttlMs)
  becomes: expiresAt - now <= options.refreshAhead * ms(options.ttlMs)
  why: The refresh may begin one microsecond earlier.
- file: cache.ts
  code: "node.setTimer('leaseIsOver', ms(node.options.leaseMs), { key, lease: number }, key)"
  why: With read-through, the timer only marks a slow fetch.
- file: cache.ts
  code: node.cancelTimer('leaseIsOver', key)
  why: The timer's handler ignores a lease that has ended.
- file: cache.ts
  code: pending?.lease !== lease
  becomes: "false"
  why: The timer is cancelled or replaced when its lease ends.
