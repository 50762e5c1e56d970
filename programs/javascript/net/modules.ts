import { moduleCopy } from '../built-ins/module-copy.js';
import type { BuiltInModules } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { dgramModule } from './dgram.js';
import { dnsModule } from './dns.js';
import { familySelectionMembers } from './family-selection.js';

/**
 * Copies the real `node:net`, whose sockets are simulated by patches (see patches.ts). A program that replaces one of
 * its functions, or changes one of its defaults, then affects only itself.
 */
function netModule(process: SimulatedProcess): object {
  return moduleCopy('net', familySelectionMembers(process));
}

export const netModules: BuiltInModules = {
  net: netModule,
  dgram: dgramModule,
  dns: dnsModule,
  'dns/promises': (process) => process.local(dnsModule).promises,
};
