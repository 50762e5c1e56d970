import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import realProcess from 'node:process';
import { Writable } from 'node:stream';
import { programHooks } from '../process/hooks.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { patchGetter, type Patch } from './patch.js';

/** The value of `process` in a program. Use it as `process.local(processObject)`. */
export function processObject(process: SimulatedProcess): NodeJS.Process {
  const { version, versions, nextTick } = realProcess;
  const stream = (): Writable =>
    new Writable({ write: (chunk: Buffer, _, done) => (process.host.machine.print(String(chunk)), done()) });
  const fields = {
    env: { ...process.env },
    argv: ['node', process.program],
    pid: 1,
    platform: 'linux',
    version,
    versions,
    nextTick,
    cwd: () => '/',
    emitWarning() {},
  };
  return Object.assign(new EventEmitter(), fields, { stdout: stream(), stderr: stream() }) as unknown as NodeJS.Process;
}

function consoleObject(process: SimulatedProcess): Console {
  return new Console(process.local(processObject).stdout);
}

export function processGlobalPatches(): Patch[] {
  return [
    patchGetter(globalThis, 'splitbrain', (process) => process.local(programHooks)),
    patchGetter(globalThis, 'process', (process) => process.local(processObject)),
    patchGetter(globalThis, 'console', (process) => process.local(consoleObject)),
  ];
}
