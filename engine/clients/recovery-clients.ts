import { CALL } from '../events/events.js';
import type { Kernel } from '../kernel/kernel.js';
import type { ClientIndex } from '../kernel/numbers.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import { US_PER_MS, type Micros } from '../time.js';
import type { ClientPool } from './client-pool.js';
import type { ClientRequests } from './client-requests.js';
import { isServed } from '../operations/is-served.js';
import type { Completion } from './open-operation.js';
import type { RequestSource } from './workload.js';

const PAUSE_MIN: Micros = 50 * US_PER_MS;
/** After a failure, a client pauses for this fraction of the time so far, and for all of that time beyond a minute. */
const BACK_OFF = 1 / 5;
const MINUTE: Micros = 60_000 * US_PER_MS;
const PAUSE_MAX: Micros = 3 * MINUTE;
/** Thousands of writes would grow a program's log until every step is slow, so its clients soon slow down anyway. */
const SPARING = { after: 250, backOff: 1 / 10 };

/** The light, closed-loop workload of a continuation. It shows whether service resumes, and wakes blocking calls. */
export class RecoveryClients {
  /** The number of operations that have ended. */
  completed = 0;
  /** The time at which each kind of request was first served. */
  readonly servedAt = new Map<string, Micros>();
  private readonly from: Micros;
  private readonly planned = new Set<ClientIndex>();
  private isOn = false;
  private turns = 0;

  constructor(
    private readonly kernel: Kernel,
    private readonly pool: ClientPool,
    private readonly workload: RequestSource,
    private readonly requests: ClientRequests,
    private readonly wantedKeys: () => readonly string[],
  ) {
    this.from = kernel.now;
  }

  switch(isOn: boolean): void {
    if (isOn === this.isOn) return;
    this.isOn = isOn;
    for (const client of this.pool.clients.keys()) this.plan(client, 0);
  }

  afterCompletion(completion: Completion): void {
    const { client, operation } = completion.open;
    const { now } = this.kernel;
    const wasServed = isServed(completion);
    this.completed++;
    if (wasServed && !this.servedAt.has(operation.request)) this.servedAt.set(operation.request, now);
    this.plan(client, this.pauseAfter(wasServed));
  }

  private pauseAfter(wasServed: boolean): Micros {
    const { now, config } = this.kernel;
    const elapsed = now - this.from;
    if (!wasServed) return Math.min(PAUSE_MAX, Math.max(Math.floor(elapsed * BACK_OFF), elapsed - MINUTE));
    const isSparing = this.completed > SPARING.after && nodeKindOf(config.protocol).isCostly === true;
    return isSparing ? Math.floor(elapsed * SPARING.backOff) : 0;
  }

  /** The wanted keys take turns. A random key follows them, because they may be waiting for an operation on another. */
  private nextKey(): string | undefined {
    const keys = this.wantedKeys();
    return keys[this.turns++ % (keys.length + 1)];
  }

  private plan(index: ClientIndex, pause: Micros): void {
    const { pool, planned } = this;
    if (!this.isOn || planned.has(index) || index >= pool.phase.count) return;
    planned.add(index);
    const client = pool.clients[index]!;
    const wakeTime = this.workload.wakeTime?.(client.name, pool.phase, () => this.nextKey()) ?? 0;
    pool.later(Math.max(wakeTime, this.kernel.now + PAUSE_MIN + pause), 0, CALL.clientAsks, index, (event) => {
      planned.delete(index);
      const { name, process, open } = client;
      const next = this.isOn && open.size === 0 ? this.workload.next(name, pool.phase, () => this.nextKey()) : null;
      if (next !== null) this.requests.invoke(index, process, next, this.requests.routeFor(client, next), event);
    });
  }
}
