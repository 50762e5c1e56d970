import type { FaultFamily } from '../../engine/index.js';

const DEFAULT_FAMILIES: readonly FaultFamily[] = ['crash', 'pause', 'partition', 'link', 'clock'];

/** Returns the fault families that the fuzzer may enable for a scenario. */
export function swarmFamilies({
  families,
}: {
  readonly families?: readonly FaultFamily[] | undefined;
}): readonly FaultFamily[] {
  return families ?? DEFAULT_FAMILIES;
}
