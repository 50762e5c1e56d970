/**
 * The real clocks, timers and sources of randomness. A name is a path from the global object, or from a module of Node.
 * A test compares this table with the running Node.
 */
export const AMBIENT_SOURCES = {
  setTimeout: 'timer',
  setInterval: 'timer',
  setImmediate: 'timer',
  'AbortSignal.timeout': 'timer',
  'node:timers.setTimeout': 'timer',
  'node:timers.setInterval': 'timer',
  'node:timers.setImmediate': 'timer',
  'node:timers/promises.setTimeout': 'timer',
  'node:timers/promises.setInterval': 'timer',
  'node:timers/promises.setImmediate': 'timer',
  'Date.now': 'clock',
  Date: 'clock',
  'Temporal.Now.instant': 'clock',
  'Temporal.Now.zonedDateTimeISO': 'clock',
  'Temporal.Now.plainDateTimeISO': 'clock',
  'Temporal.Now.plainDateISO': 'clock',
  'Temporal.Now.plainTimeISO': 'clock',
  'performance.now': 'clock',
  'process.hrtime.bigint': 'clock',
  'process.hrtime': 'clock',
  'process.uptime': 'clock',
  'node:os.uptime': 'clock',
  'Math.random': 'random',
  'crypto.getRandomValues': 'random',
  'crypto.randomUUID': 'random',
  'node:crypto.randomBytes': 'random',
  'node:crypto.randomFill': 'random',
  'node:crypto.randomFillSync': 'random',
  'node:crypto.randomInt': 'random',
  'node:crypto.randomUUID': 'random',
  'node:crypto.randomUUIDv7': 'random',
} as const;

export type AmbientName = keyof typeof AMBIENT_SOURCES;
export type AmbientKind = (typeof AMBIENT_SOURCES)[AmbientName];

/** A function of the table, at the place where this platform has it. */
export interface AmbientSource {
  readonly name: AmbientName;
  readonly kind: AmbientKind;
  readonly owner: object;
  readonly key: string;
}

/**
 * Returns the functions of the table that a platform has.
 *
 * @param moduleOf returns a module of Node
 */
export function ambientSourcesOf(globals: object, moduleOf?: (id: string) => unknown): AmbientSource[] {
  return (Object.entries(AMBIENT_SOURCES) as [AmbientName, AmbientKind][]).flatMap(([name, kind]) => {
    const path = name.split('.');
    const key = path.pop()!;
    const root = name.startsWith('node:') ? moduleOf?.(path.shift()!) : globals;
    const owner = path.reduce((outer, field) => Reflect.get(Object(outer), field), root);
    return typeof Reflect.get(Object(owner), key) === 'function' ? { name, kind, owner: owner as object, key } : [];
  });
}
