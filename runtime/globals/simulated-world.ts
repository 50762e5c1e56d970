import type { AsyncHook } from 'node:async_hooks';
import realProcess from 'node:process';
import { cryptoKeyPatches } from '../built-ins/crypto-keys.js';
import { httpPatches } from '../http/patches.js';
import { netPatches } from '../net/patches.js';
import { createAudit } from '../process/audit.js';
import { requireMacrotask } from '../process/macrotask.js';
import { clockPatches } from './clocks.js';
import { globalValuePatches } from './global-values.js';
import type { Patch } from './patch.js';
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
  // `pipe` compares its destination with these streams, which open their real handles on first use.
  void [realProcess.stdout, realProcess.stderr];
  const { patches, audit } = (prepared ??= {
    patches: [schedulingPatches, clockPatches, globalValuePatches, cryptoKeyPatches, netPatches, httpPatches].flatMap(
      (list) => list(),
    ),
    audit: createAudit(),
  });
  const restores = patches.map((patch) => patch.install()).reverse();
  audit.enable();
  return () => {
    audit.disable();
    for (const restore of restores) restore();
  };
}
