import { DEFAULT_TIMEOUT } from '../../../../engine/clients/client-phase.js';
import type { Fault, Micros, OpeningPhase, TraceLog } from '../../../../engine/index.js';
import { faultPeriodOf, leaderOf, type Scenario } from '../../../../harness/search-entry.js';
import { mayVaryLoad } from '../horizon.js';
import { planOf } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';
import { observe } from './observe.js';
import { ProbeCache } from './probe-cache.js';

const times = new ProbeCache(measure);

/**
 * Returns the time from a pause of the leader until the other nodes serve the clients, or null if no node leads. It is
 * measured in one more probe run, because timers do not show it: many servers count the ticks of a short one.
 */
export function takeoverTime(context: SearchContext): Micros | null {
  return times.get(context);
}

/** Returns clients that give up on a silent node, and reach every other one, several times within a period. */
export function impatientLoad({ clients }: Scenario, period: Micros, roundTrip: Micros): Omit<OpeningPhase, 'until'> {
  const { count = 0, target = 'leader', timeout = DEFAULT_TIMEOUT } = clients ?? {};
  return {
    extraClients: Math.max(0, 6 - count),
    timeout: Math.min(timeout, Math.max(8 * roundTrip, Math.ceil(period / 2))),
    think: { exponential: { mean: Math.ceil(period / 6) } },
    ...(target === 'leader' && { target: 'random' as const }),
  };
}

function measure(context: SearchContext): Micros | null {
  const { scenario, probe } = context;
  const leader = leaderOf(scenario);
  if (leader === null) return null;
  const { settled, roundTrip } = observe(context);
  const limit = Math.ceil(faultPeriodOf(scenario).limit);
  const until = settled + limit;
  const opening = { ...impatientLoad(scenario, limit / 4, roundTrip), until };
  const faults: Fault[] = [{ do: 'pause', target: leader, at: settled }];
  const trace = probe(planOf(scenario, { faults, until, ...(mayVaryLoad(scenario) && { clients: { opening } }) }))
    .result.trace!;
  if (![...trace.events(['fault'])].some(({ name }) => name === 'begin')) return null;
  // Followers may serve some requests without a leader, and others may be rare, so the middle one counts.
  const delays = firstSuccesses(trace, settled);
  return Math.max(4 * roundTrip, delays[Math.floor(delays.length / 2)] ?? Math.ceil(limit / 2));
}

/** Returns, for each request, the time until one that began after `from` has succeeded, in ascending order. */
function firstSuccesses(trace: TraceLog, from: Micros): Micros[] {
  const begunAt = new Map<unknown, Micros>();
  const delays = new Map<unknown, Micros>();
  for (const { kind, node, name, time } of trace.events(['invoke', 'ok'])) {
    if (kind === 'invoke') begunAt.set(node, time);
    else if (begunAt.get(node)! > from && !delays.has(name)) delays.set(name, time - from);
  }
  return [...delays.values()];
}
