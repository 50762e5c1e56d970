import { definedFields } from '../../../base/maps.js';
import {
  hasModulesPerNode,
  MODULES_PER_NODE,
  withComparison,
  type ModuleComparison,
} from '../../../harness/search-entry.js';
import type { Repro } from '../../diagnosis/repro/repro.js';
import { confirmFix, type FixHost, type FixResult } from './confirm-fix.js';

/**
 * Like `confirmFix`, but does not accept an edit that has moved state out of the nodes. If separate modules change the
 * runs, the search is repeated with them, and any violation that only this search meets is a failure.
 *
 * @param hostFor returns a host whose scenario has the settings of the given repro
 */
export async function confirmFixPerNode(
  repro: Repro,
  comparison: ModuleComparison,
  hostFor: (repro: Repro) => Promise<FixHost>,
  runsMax: number | undefined,
): Promise<FixResult> {
  const first = await confirmFix(repro, await hostFor(repro), runsMax);
  if (first.result === 'found' || first.interrupted) return first;
  const shared = withComparison(first, comparison);
  if (comparison.needsSearch !== true || hasModulesPerNode(repro.settings)) return shared;

  const separated = { ...repro, settings: { ...repro.settings, ...MODULES_PER_NODE } };
  const found = { result: 'found', ...definedFields({ outsideState: comparison.suspected }) } as const;
  const host = await hostFor(separated);
  const saved = await host.tryVariation(separated);
  if (saved?.failure !== undefined && saved.failure.property === repro.property)
    return { ...shared, ...found, failures: [saved.failure, ...shared.failures] };
  const second = withComparison(await confirmFix(separated, host, runsMax), comparison);
  const known = new Set(shared.failures.map(({ property }) => property));
  const added = second.failures.filter(({ property }) => !known.has(property));
  const failures = [...added, ...shared.failures];
  if (added.length > 0) return { ...second, ...found, failures };
  return second.interrupted ? { ...second, failures } : shared;
}
