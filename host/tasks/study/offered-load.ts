import { createHash } from 'node:crypto';
import { DEFAULT_THINK } from '../../../engine/clients/client-phase.js';
import { meanOf } from '../../../engine/random/distribution-mean.js';
import { US_PER_DAY, type Micros } from '../../../engine/time.js';
import type { Scenario } from '../../../harness/schema/scenario.js';
import { hasWorkload } from '../../../engine/operations/has-workload.js';

/**
 * The load that a scenario asks for. It comes from the scenario's settings and not from the run, because closed-loop
 * clients issue fewer operations during an outage or against a slower protocol, although they offer the same load.
 */
export interface OfferedLoad {
  readonly until: Micros;
  /** The number of operations in the scenario's script. */
  readonly scripted: number;
  /** Null if no clients generate operations. */
  readonly clients: ClientLoad | null;
}

export interface ClientLoad {
  readonly count: number;
  /** Operations per second in an open loop; null in a closed loop. */
  readonly rate: number | null;
  /** A hash of `clients.load`, if the rate varies. */
  readonly shape?: string;
  readonly thinkMean: Micros;
  readonly start: Micros;
  /** Null if the clients continue until the end of the run, however long it is. */
  readonly stop: Micros | null;
  readonly operationsMax: number | null;
  /** The number of operations after which each client stops, if every operation has a `times` limit. */
  readonly times: number | null;
}

export function offeredLoadOf({ until, script = [], clients }: Scenario): OfferedLoad {
  if (clients === undefined || clients.count === 0 || !hasWorkload(clients))
    return { until, scripted: script.length, clients: null };
  const listed = clients.operations.reduce((sum, operation) => sum + (operation.times ?? Infinity), 0);
  const times = clients.session === undefined ? listed : Infinity;
  return {
    until,
    scripted: script.length,
    clients: {
      count: clients.count,
      rate: clients.rate ?? null,
      ...(clients.load && {
        shape: createHash('sha256').update(JSON.stringify(clients.load)).digest('hex').slice(0, 6),
      }),
      // A heavy-tailed distribution has a mean only if it is truncated.
      thinkMean: Math.round(meanOf(clients.think ?? DEFAULT_THINK, US_PER_DAY)!),
      start: Math.min(clients.start ?? 0, until),
      stop: clients.stop === undefined ? null : Math.min(clients.stop, until),
      operationsMax: clients.operationsMax ?? null,
      times: Number.isFinite(times) ? times : null,
    },
  };
}
