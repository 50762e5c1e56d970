import { moduleCopy } from '../built-ins/module-copy.js';
import type { BuiltInModules } from '../built-ins/built-in-module.js';
import { dgramModule } from './dgram.js';
import { dnsModule } from './dns.js';

/**
 * Copies the real `node:net`, whose sockets are simulated by patches (see patches.ts). A program that replaces one of
 * its functions, or changes one of its defaults, then affects only itself.
 */
function netModule(): object {
  // A name has one address, so these defaults have no effect.
  let isAutoSelecting = true;
  let attemptTimeoutMs = 250;
  return moduleCopy('net', {
    getDefaultAutoSelectFamily: () => isAutoSelecting,
    setDefaultAutoSelectFamily: (value: boolean) => void (isAutoSelecting = value),
    getDefaultAutoSelectFamilyAttemptTimeout: () => attemptTimeoutMs,
    setDefaultAutoSelectFamilyAttemptTimeout: (value: number) => void (attemptTimeoutMs = value),
  });
}

export const netModules: BuiltInModules = {
  net: netModule,
  dgram: dgramModule,
  dns: dnsModule,
  'dns/promises': (process) => process.local(dnsModule).promises,
};
