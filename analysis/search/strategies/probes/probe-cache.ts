import { getOrInsert } from '../../../../base/maps.js';
import type { Scenario } from '../../../../harness/search-entry.js';
import type { SearchContext, SeenViolation } from '../strategy.js';

/** The part of a search's context that makes profiling runs. */
export type ProbeContext = Pick<SearchContext, 'scenario' | 'bug' | 'seen' | 'probe'>;

interface Measurement<Value> {
  readonly value: Value;
  readonly seen: readonly SeenViolation[];
}

/**
 * Keeps the result of some probe runs for each scenario and planted bug. Every seed that uses the result also gets their
 * violations, so its outcome does not depend on which seed came first on its worker.
 */
export class ProbeCache<Value, Context extends ProbeContext> {
  private readonly known = new WeakMap<Scenario, Map<string | undefined, Measurement<Value>>>();

  constructor(private readonly measure: (context: Context) => Value) {}

  get(context: Context): Value {
    const { scenario, bug, seen } = context;
    const ofScenario = getOrInsert(this.known, scenario, () => new Map<string | undefined, Measurement<Value>>());
    const measurement = getOrInsert(ofScenario, bug, () => {
      const earlier = seen.length;
      const value = this.measure(context);
      return { value, seen: seen.splice(earlier) };
    });
    seen.push(...measurement.seen);
    return measurement.value;
  }
}
