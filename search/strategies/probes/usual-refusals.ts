import { getOrInsert } from '../../../collections/maps.js';
import type { HistoryEvent } from '../../../engine/index.js';
import type { Scenario } from '../../../harness/index.js';
import { ServiceLog } from '../../../harness/liveness/service-log.js';
import { planOf } from '../plan-of.js';
import type { SearchContext } from '../strategy.js';

const known = new WeakMap<Scenario, Map<string | undefined, readonly string[]>>();

/** Returns the requests that end up refused in a run without the fuzzer's faults, as an item does that sells out. */
export function usualRefusals({ scenario, bug, probe }: SearchContext): readonly string[] {
  // The scenario's own faults could be the cause.
  if ((scenario.faults ?? []).length > 0) return [];
  const ofScenario = getOrInsert(known, scenario, () => new Map<string | undefined, readonly string[]>());
  return getOrInsert(ofScenario, bug, () => {
    const trace = probe(planOf(scenario, { network: { loss: 0, duplicate: 0 } }));
    const events = trace.events(['invoke', 'ok', 'fail', 'info']);
    const log = new ServiceLog(
      Array.from(events, ({ body }) => body as unknown as HistoryEvent),
      0,
    );
    return [...log.kinds.keys()].filter((request) => log.recordsOf(request).some(({ endsRefused }) => endsRefused));
  });
}
