import { compileFunction } from 'node:vm';
import { UsageError } from '../../../base/errors.js';

/** One global for each of time, randomness, the network, timers and the process. */
const PROBED = ['Date', 'Math.random', 'fetch', 'setTimeout', 'process'];

/** The value for which a probe looks. */
const MARKER = {};

let probes: readonly (() => unknown)[] | undefined;

/**
 * Verifies that replacing a global here replaces it for programs. The probes are compiled like a program's modules.
 *
 * @throws UsageError if a program would get a real global
 */
export function verifyGlobals(): void {
  probes ??= PROBED.map((path) => compileFunction(`return ${path}`) as () => unknown);
  const real = PROBED.filter((path, i) => !isReplaceable(path, probes![i]!));
  if (real.length === 0) return;
  throw new UsageError(
    'real-globals',
    `programs cannot be simulated here, because they would get the real ${real.join(', ')}`,
    "do not freeze or redeclare these globals. In Jest or a vm pool of vitest, use the environment 'node'",
  );
}

function isReplaceable(path: string, probe: () => unknown): boolean {
  const [owner, key] = path === 'Math.random' ? [Math, 'random'] : [globalThis, path];
  const before = Object.getOwnPropertyDescriptor(owner, key);
  if (!Reflect.defineProperty(owner, key, { value: MARKER, configurable: true })) return false;
  const isReplaced = probe() === MARKER;
  if (before === undefined) Reflect.deleteProperty(owner, key);
  else Reflect.defineProperty(owner, key, before);
  return isReplaced;
}
