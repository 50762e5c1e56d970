import type { HistoryEvent } from '../../../../engine/index.js';
import { ServiceLog } from '../../../../harness/search-entry.js';
import { planOf } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';
import { ProbeCache } from './probe-cache.js';

const known = new ProbeCache(measure);

/** Returns the requests that end up refused in a run without the fuzzer's faults, as an item does that sells out. */
export function usualRefusals(context: SearchContext): readonly string[] {
  // The scenario's own faults could be the cause.
  return (context.scenario.faults ?? []).length > 0 ? [] : known.get(context);
}

function measure({ scenario, probe }: SearchContext): string[] {
  const trace = probe(planOf(scenario, { network: { loss: 0, duplicate: 0 } })).result.trace!;
  const events = trace.events(['invoke', 'ok', 'fail', 'info']);
  const log = new ServiceLog(
    Array.from(events, ({ body }) => body as unknown as HistoryEvent),
    0,
  );
  return [...log.kinds.keys()].filter((request) => log.recordsOf(request).some(({ endsRefused }) => endsRefused));
}
