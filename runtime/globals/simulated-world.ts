import type { AsyncHook } from 'node:async_hooks';
import { httpPatches } from '../http/patches.js';
import { netPatches } from '../net/patches.js';
import { createAudit } from '../process/audit.js';
import { requireMacrotask } from '../process/macrotask.js';
import { clockPatches } from './clocks.js';
import type { Patch } from './patch.js';
import { processGlobalPatches } from './process-globals.js';
import { randomnessPatches } from './randomness.js';
import { schedulingPatches } from './scheduling.js';

let prepared: { readonly patches: readonly Patch[]; readonly audit: AsyncHook } | undefined;

/**
 * Replaces everything through which a program could reach real time, randomness or I/O.
 *
 * @returns a function that restores the real world
 * @throws UsageError if the caller is not in a macrotask
 */
export function enterSimulatedWorld(): () => void {
  requireMacrotask();
  const { patches, audit } = (prepared ??= {
    patches: [
      schedulingPatches,
      clockPatches,
      randomnessPatches,
      processGlobalPatches,
      netPatches,
      httpPatches,
    ].flatMap((list) => list()),
    audit: createAudit(),
  });
  const restores = patches.map((patch) => patch.install()).reverse();
  audit.enable();
  return () => {
    audit.disable();
    for (const restore of restores) restore();
  };
}
