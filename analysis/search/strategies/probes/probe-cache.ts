import { getOrInsert } from '../../../../base/maps.js';
import type { Scenario } from '../../../../harness/search-entry.js';
import type { SearchContext } from '../strategy.js';
import type { LedgerEntry } from '../../fuzz/ledger-entry.js';

/** The part of a search's context that makes profiling runs. */
export type ProbeContext = Pick<SearchContext, 'scenario' | 'bug' | 'ledger' | 'probe'>;

interface Measurement<Value> {
  readonly value: Value;
  readonly entries: readonly LedgerEntry[];
}

/**
 * Keeps the result of some probe runs for each scenario and planted bug. Every seed that uses the result also gets their
 * violations, so its outcome does not depend on which seed came first on its worker.
 */
export class ProbeCache<Value, Context extends ProbeContext> {
  private readonly known = new WeakMap<Scenario, Map<string | undefined, Measurement<Value>>>();

  constructor(private readonly measure: (context: Context) => Value) {}

  get(context: Context): Value {
    const { scenario, bug, ledger } = context;
    const ofScenario = getOrInsert(this.known, scenario, () => new Map<string | undefined, Measurement<Value>>());
    const shared = ofScenario.get(bug);
    if (shared !== undefined) ledger.record(...shared.entries);
    const measurement = shared ?? ledger.entriesOf(() => this.measure(context));
    ofScenario.set(bug, measurement);
    return measurement.value;
  }
}
