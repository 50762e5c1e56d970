/* oxlint-disable no-restricted-globals -- this file disables the globals that simulation code may not use */
import { ambientSourcesOf, type AmbientSource } from './ambient-sources.js';
import { ProtocolFault, RUNTIME_ADVICE } from './errors.js';

/**
 * The `Math` functions that are random, or whose rounding may differ between JavaScript engines. A test checks that the
 * linter's list matches this one.
 */
// oxfmt-ignore
export const INEXACT_MATH: readonly string[] = [
  'acos', 'acosh', 'asin', 'asinh', 'atan', 'atan2', 'atanh', 'cbrt', 'cos', 'cosh', 'exp', 'expm1', 'hypot',
  'log', 'log10', 'log1p', 'log2', 'pow', 'random', 'sin', 'sinh', 'sumPrecise', 'tan', 'tanh',
];
/** The globals that are disabled as a whole, beyond the functions of `AMBIENT_SOURCES`. */
// oxfmt-ignore
const HOST_GLOBALS = [
  'performance', 'crypto', 'queueMicrotask', 'fetch', 'Intl', 'navigator', 'WeakRef', 'FinalizationRegistry', 'Atomics',
  'SharedArrayBuffer', 'Promise',
];
/** The methods of `Date` that depend on the machine's time zone. */
const LOCAL_TIME =
  /^[gs]et(FullYear|Year|Month|Date|Day|Hours|Minutes|Timezone)|^to(Locale|String|DateString|TimeString)/;
const LOCALE: readonly (readonly [object, string])[] = [
  [String.prototype, 'localeCompare'],
  [String.prototype, 'toLocaleLowerCase'],
  [String.prototype, 'toLocaleUpperCase'],
  [Number.prototype, 'toLocaleString'],
  [Array.prototype, 'toLocaleString'],
  ...Object.getOwnPropertyNames(Date.prototype)
    .filter((name) => LOCAL_TIME.test(name))
    .map((name) => [Date.prototype, name] as const),
];

export function realTimerFault(name: string): ProtocolFault {
  return new ProtocolFault(
    'determinism',
    `${name} is not deterministic, and its callback would never run in the simulation: use node.setTimer; ${RUNTIME_ADVICE}`,
  );
}

export const REMEDIES = {
  clock: 'use node.wall() or node.monotonic(), which count microseconds',
  random: 'use node.random',
  locale:
    "it depends on the machine's locale or time zone, so compare strings with < and >, and use the UTC methods of Date",
  rounding: 'its last digits differ between JavaScript engines, so calculate with +, -, *, / and Math.sqrt',
  host: "it depends on the machine, so use the node's methods, or pass the value in the protocol's options",
};

/** Returns the stub that replaces a source of nondeterminism. */
export function trap(name: string, kind: keyof typeof REMEDIES = 'host'): () => never {
  return () => {
    throw new ProtocolFault('determinism', `${name} is not deterministic: ${REMEDIES[kind]}`);
  };
}

/** Replaces a real clock, timer or source of randomness. `new Date(0)` still works, because it only calculates. */
export function poisonSource(poison: PoisonProperty, { name, kind, owner, key }: AmbientSource): void {
  const apply = (): never => {
    if (kind === 'timer') throw realTimerFault(name);
    return trap(name, kind)();
  };
  // With several arguments, `Date` uses the machine's time zone.
  const construct = (target: () => void, given: unknown[], subclass: () => void): object =>
    given.length === 1 ? (Reflect.construct(target, given, subclass) as object) : apply();
  poison(owner, key, { value: new Proxy(Reflect.get(owner, key) as () => void, { apply, construct }) });
}

/** Replaces a property, if the object has or inherits it. */
export type PoisonProperty = (owner: object, name: string, poisoned: PropertyDescriptor) => void;

/**
 * Runs a synchronous `action` with the sources of nondeterminism that Node and browsers share replaced by stubs that throw.
 *
 * @param poisonMore replaces those of one platform
 * @param spared properties that keep their values
 */
export function withPoisonedBuiltIns<T>(
  action: () => T,
  poisonMore?: (poison: PoisonProperty) => void,
  spared: readonly Pick<AmbientSource, 'owner' | 'key'>[] = [],
): T {
  const restore: (() => void)[] = [];
  const poison: PoisonProperty = (owner, name, poisoned) => {
    const old = Object.getOwnPropertyDescriptor(owner, name);
    if (!(name in owner) || old?.configurable === false) return;
    if (spared.some((property) => property.owner === owner && property.key === name)) return;
    Object.defineProperty(owner, name, { ...poisoned, configurable: true });
    // The global object of a browser's worker inherits most of its properties.
    restore.unshift(() => (old ? Object.defineProperty(owner, name, old) : Reflect.deleteProperty(owner, name)));
  };
  try {
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- no function of Math is called here
    for (const name of INEXACT_MATH) poison(Math, name, { value: trap(`Math.${name}`, 'rounding') });
    for (const [owner, name] of LOCALE) poison(owner, name, { value: trap(name, 'locale') });
    for (const source of ambientSourcesOf(globalThis)) poisonSource(poison, source);
    poisonMore?.(poison);
    for (const name of HOST_GLOBALS) poison(globalThis, name, { get: trap(name) });
    return action();
  } finally {
    for (const undo of restore) undo();
  }
}
