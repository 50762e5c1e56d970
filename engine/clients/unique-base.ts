import { engineRules, type RuntimeVersion } from '../programs/runtime-version.js';
import type { AnyProtocol } from '../protocol/protocol.js';

/** Returns the number that precedes a run's first value of `$unique`. */
export function uniqueBaseOf({ invariants = [] }: AnyProtocol, version: RuntimeVersion | undefined): number {
  if (!engineRules(version).distinctiveUniques) return 0;
  return Math.max(0, ...invariants.map(({ uniqueBase = 0 }) => uniqueBase));
}
