import realProcess from 'node:process';
import { messaging } from '../threads/messaging.js';
import { timerFunctions } from '../built-ins/timers.js';
import { prototypeOf, withUnknownMembers } from '../built-ins/unknown-members.js';
import { webCrypto } from '../built-ins/web-crypto.js';
import { processModule } from '../built-ins/built-ins.js';
import { programHooks } from '../process/hooks.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { consoleObject } from './console.js';
import { patchFunction, patchGetter, type Patch } from './patch.js';
import { processObject } from './process-globals.js';
import { randomDouble } from './randomness.js';

type Create = (process: SimulatedProcess) => object;

/** The globals of which each process has its own instance. */
export function globalValuePatches(): Patch[] {
  const own = (name: string, create: Create): Patch =>
    patchGetter(globalThis, name, (process) => process.local(create));
  const members = (create: Create, names: string): Patch[] =>
    names
      .split(' ')
      .map((name) => patchGetter(globalThis, name, (process) => Reflect.get(process.local(create), name)));
  return [
    own('splitbrain', programHooks),
    own('process', processModule),
    own('console', consoleObject),
    own('crypto', webCrypto),
    own('navigator', navigatorObject),
    ...members(timerFunctions, 'setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate'),
    ...members(messaging, 'MessageChannel MessagePort BroadcastChannel'),
    // `node:assert` colours its messages if the real standard error is a terminal.
    patchGetter(realProcess.stderr, 'isTTY', () => false),
    patchFunction(Math, 'random', ({ process }) => randomDouble(process)),
  ];
}

function navigatorObject(process: SimulatedProcess): object {
  const userAgent = `Node.js/${parseInt(process.local(processObject).versions.node)}`;
  const navigator = { hardwareConcurrency: 1, language: 'en-US', languages: ['en-US'], platform: 'linux', userAgent };
  return withUnknownMembers('navigator', navigator, () => prototypeOf('Navigator'));
}
