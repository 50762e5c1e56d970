import { CHILD_PROCESS_FUNCTIONS, PROCESS_ADVICE, THREAD_ADVICE } from '../built-ins/refused-modules.js';
import { realModule } from '../built-ins/built-in-module.js';
import { running } from '../process/simulated-process.js';
import { patchFunction, patchValue, type Patch } from './patch.js';

/** Reading stays possible, because the module loader needs it. The audit refuses the asynchronous functions. */
const FILE_CHANGES = 'appendFile copyFile cp link mkdir mkdtemp rename rm rmdir symlink truncate unlink writeFile';

/**
 * Refuses globals that cannot be simulated. It also guards the real modules, which a program can reach through an
 * object that the scenario file has stored in a global.
 */
export function guardPatches(): Patch[] {
  const refuse = (owner: object, key: string, what: string, advice: string): Patch =>
    patchFunction(owner, key, ({ process }) => {
      throw process.refuse(what, advice);
    });
  const children = realModule<{ ChildProcess: { prototype: object } }>('child_process');
  return [
    refuse(children.ChildProcess.prototype, 'spawn', 'a child process', PROCESS_ADVICE),
    ...CHILD_PROCESS_FUNCTIONS.split(' ')
      .filter((name) => name.endsWith('Sync'))
      .map((name) => refuse(children, name, `child_process.${name}`, PROCESS_ADVICE)),
    ...FILE_CHANGES.split(' ').map((name) =>
      refuse(realModule('fs'), `${name}Sync`, `the real fs.${name}Sync`, 'import node:fs in the program itself'),
    ),
    patchValue(
      realModule('worker_threads'),
      'Worker',
      (real) => new Proxy(real as typeof Object, { construct: startWorker }),
    ),
    refuse(URL, 'createObjectURL', 'URL.createObjectURL', 'pass the Blob itself'),
    ...['wait', 'waitAsync'].map(atomicsPatch),
  ];
}

function startWorker(real: typeof Object, args: unknown[], subclass: unknown): object {
  if (running.process !== null) throw running.process.refuse('worker_threads.Worker', THREAD_ADVICE);
  return Reflect.construct(real, args, subclass as typeof Object) as object;
}

/** A call that returns at once is harmless. */
function atomicsPatch(name: string): Patch {
  return patchFunction(Atomics, name, ({ process, original }, array, index, value, timeoutMs) => {
    const result = original(array, index, value, 0) as string | { readonly value: string };
    const isEqual = (typeof result === 'string' ? result : result.value) === 'timed-out';
    if (!isEqual || Number(timeoutMs) <= 0) return result;
    throw process.refuse(`Atomics.${name}`, 'a simulated process has only one thread: await a timer or a promise');
  });
}
