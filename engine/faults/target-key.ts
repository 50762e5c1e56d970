/*
 * The `target` field lists the nodes that a fault applies to. The field's original name, `whom`, is still accepted as
 * input, and is still the name used in parsed scenarios, traces and JSON reports.
 */

/** A fault type that accepts `target` in place of `whom`. */
export type WithTarget<Fault> = Fault extends { whom: infer Selector }
  ? (Fault & { target?: never }) | (Omit<Fault, 'whom'> & { target: Selector; whom?: never })
  : Fault;

/** Renames a fault's `whom` to `target`, for YAML and code that people will read. Other objects are returned as is. */
export function withTargetKey<Fault extends object>(fault: Fault): WithTarget<Fault> {
  return renameKey(fault, 'whom', 'target') as WithTarget<Fault>;
}

/** Renames a fault's `target` to `whom`. */
export function withWhomKey<Fault extends object>(fault: Fault): Fault {
  return renameKey(fault, 'target', 'whom');
}

/**
 * Renames a key without changing the order of the keys, so that a fault serializes identically whichever name it was
 * written with.
 */
function renameKey<T extends object>(object: T, from: string, to: string): T {
  if (!(from in object)) return object;
  const entries = Object.entries(object) as [string, unknown][];
  if (entries.some(([key, value]) => key === from && value === undefined)) return object;
  return Object.fromEntries(
    entries.filter(([key]) => key !== to).map(([key, value]) => [key === from ? to : key, value]),
  ) as T;
}
