import realProcess from 'node:process';
import { cryptoKeyPatches } from '../built-ins/crypto-keys.js';
import { cryptoPatches } from '../built-ins/crypto.js';
import { zlibPatches } from '../built-ins/zlib.js';
import { httpPatches } from '../http/patches.js';
import { netPatches } from '../net/patches.js';
import { createAudit } from '../process/audit.js';
import { requireMacrotask } from '../../../base/node/macrotask.js';
import { atomicsPatches } from '../threads/atomics.js';
import { clockPatches } from './clocks.js';
import { garbageCollectionPatches } from './garbage-collection.js';
import { globalValuePatches } from './global-values.js';
import { guardPatches } from './guards.js';
import { largeBufferPatches } from './large-buffers.js';
import { localePatches } from './locale.js';
import { ownGlobalPatches, shadowGlobals } from './own-globals.js';
import type { Patch } from './patch.js';
import { schedulingPatches } from './scheduling.js';
import { noChanges, sharedObjects } from './shared-objects.js';
import { watchGlobals } from './shared-roots.js';
import { stackTracePatches } from './stack-traces.js';
import { unknownGlobalPatches } from './unknown-globals.js';
import { verifyGlobals } from './verify-globals.js';
import { webAssemblyPatches } from './web-assembly.js';
import { mathPatches } from '../math/portable-math.js';

let prepared: readonly Patch[] | undefined;

function prepare(): Patch[] {
  // `pipe` compares its destination with these streams, which open their real handles on first use.
  void [realProcess.stdout, realProcess.stderr];
  const lists = [
    schedulingPatches,
    clockPatches,
    localePatches,
    mathPatches,
    largeBufferPatches,
    globalValuePatches,
    unknownGlobalPatches,
    garbageCollectionPatches,
    webAssemblyPatches,
    cryptoPatches,
    cryptoKeyPatches,
    zlibPatches,
    guardPatches,
    atomicsPatches,
    stackTracePatches,
    netPatches,
    httpPatches,
    ownGlobalPatches,
  ];
  return [...lists.flatMap((list) => list()), createAudit(), ...sharedObjects.patches()];
}

/** The globals and the standard classes, as the programs of one run see them. */
export class SimulatedWorld {
  private readonly changes = noChanges();
  private readonly replacedGlobals = new Set<string>();

  /** @throws UsageError if the replaced globals would not reach the programs */
  constructor() {
    verifyGlobals();
  }

  /**
   * Replaces everything through which a program could reach real time, randomness or I/O.
   *
   * @returns a function that restores the real world
   * @throws UsageError if the caller is not in a macrotask
   */
  enter(): () => void {
    requireMacrotask();
    const isFirst = prepared === undefined;
    const restores = (prepared ??= prepare()).map((patch) => patch.install());
    if (isFirst) watchGlobals();
    const undoChanges = sharedObjects.enter(this.changes);
    const unshadow = shadowGlobals(this.replacedGlobals);
    return () => {
      unshadow();
      undoChanges();
      restores.reverse().forEach((restore) => restore());
    };
  }
}
