import type * as Net from 'node:net';
import { realModule } from '../built-ins/built-in-module.js';
import type { SimulatedProcess } from '../process/simulated-process.js';

/** A process's defaults for connecting to a name that has several addresses. Node's own belong to the thread. */
export function familySelection() {
  return { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: 500 };
}

/** Returns the functions of `node:net` that read and change these defaults. */
export function familySelectionMembers(process: SimulatedProcess): object {
  const net = realModule<typeof Net>('net');
  const defaults = process.local(familySelection);
  return {
    getDefaultAutoSelectFamily: () => defaults.autoSelectFamily,
    getDefaultAutoSelectFamilyAttemptTimeout: () => defaults.autoSelectFamilyAttemptTimeout,
    setDefaultAutoSelectFamily(value: boolean): void {
      defaults.autoSelectFamily = accepted(value, net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily);
    },
    setDefaultAutoSelectFamilyAttemptTimeout(ms: number): void {
      const { getDefaultAutoSelectFamilyAttemptTimeout: get, setDefaultAutoSelectFamilyAttemptTimeout: set } = net;
      defaults.autoSelectFamilyAttemptTimeout = accepted(ms, get, set);
    },
  };
}

/** Lets Node's setter validate and adjust a value, without changing the real setting. */
function accepted<T>(value: T, get: () => T, set: (value: T) => void): T {
  const before = get();
  set(value);
  const result = get();
  set(before);
  return result;
}
