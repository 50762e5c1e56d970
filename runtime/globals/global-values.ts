import { messaging } from '../built-ins/messaging.js';
import { webCrypto } from '../built-ins/web-crypto.js';
import { processModule } from '../modules/built-ins.js';
import { programHooks } from '../process/hooks.js';
import { consoleObject } from './console.js';
import { patchFunction, patchGetter, type Patch } from './patch.js';
import { randomDouble } from './randomness.js';

/** The globals of which each process has its own instance. */
export function globalValuePatches(): Patch[] {
  return [
    patchGetter(globalThis, 'splitbrain', (process) => process.local(programHooks)),
    patchGetter(globalThis, 'process', (process) => process.local(processModule)),
    patchGetter(globalThis, 'console', (process) => process.local(consoleObject)),
    patchGetter(globalThis, 'crypto', (process) => process.local(webCrypto)),
    ...['MessageChannel', 'MessagePort', 'BroadcastChannel'].map((name) =>
      patchGetter(globalThis, name, (process) => process.local(messaging)[name]),
    ),
    patchFunction(Math, 'random', ({ process }) => randomDouble(process)),
  ];
}
