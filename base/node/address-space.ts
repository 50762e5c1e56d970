import { readFileSync } from 'node:fs';
import { UsageError } from '../errors.js';

const RAISE_HINT = 'raise the limit or use fewer workers; Node reserves much more virtual memory than it uses';

/** Returns the first number after a label in one of Linux's files about this process. */
function numberIn(file: 'limits' | 'status', label: string): number | undefined {
  try {
    const text = readFileSync(`/proc/self/${file}`, 'latin1');
    const digits = new RegExp(`^${label}\\s+(\\d+)`, 'm').exec(text)?.[1];
    return digits === undefined ? undefined : Number(digits);
  } catch {
    return undefined;
  }
}

/** Returns the limit that `ulimit -v` has set, in bytes. It is Infinity if there is none, and outside Linux. */
export function addressSpaceLimit(): number {
  return numberIn('limits', 'Max address space') ?? Infinity;
}

/** Returns the virtual memory that the process has reserved, in bytes, or 0 outside Linux. */
export function addressSpaceUsed(): number {
  return (numberIn('status', 'VmSize:') ?? 0) * 1024;
}

/** @param what the thing that does not fit, such as `a worker thread` */
export function addressSpaceError(what: string): UsageError {
  const message = `the limit on virtual memory (ulimit -v ${addressSpaceLimit() / 1024}) leaves no room for ${what}`;
  return new UsageError('address-space', message, RAISE_HINT);
}

/**
 * Blames the limit, if there is one, for an allocation that failed.
 * @param who the code that allocates, such as `server.js`
 */
export function asAddressSpaceError(error: unknown, who: string): UsageError | undefined {
  if (!(error instanceof RangeError)) return undefined;
  const isWasm = /WebAssembly.*allocate (Wasm )?memory/.test(error.message);
  if ((!isWasm && error.message !== 'Array buffer allocation failed') || addressSpaceLimit() === Infinity)
    return undefined;
  return addressSpaceError(`the memory that ${who} asks for`);
}
