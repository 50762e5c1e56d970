import type { ModuleRecord, Names } from './module-record.js';

// Captured here, because the patch of this function is slow, and a package can export a thousand names.
const { defineProperty } = Object;

/** The names that a namespace may have, in order, each with the index of the module that resolves it. */
type Layout = readonly (readonly [name: string, source: number])[];

/** The latest layout of each module, by its own names. It is the same in all processes whose modules declare the same names. */
const layouts = new WeakMap<Names, { readonly declared: readonly Names[]; readonly layout: Layout }>();

/** Creates a module namespace object. Unlike a real one, it has accessors instead of data properties. */
export function createNamespace(record: ModuleRecord, extra: object = {}): Record<string, unknown> {
  const sources = withStarSources(record);
  const declared = sources.map((source) => source.declaredNames());
  const extraNames = Object.keys(extra);
  const layout = extraNames.length === 0 ? cachedLayoutOf(declared) : layoutOf(declared, extraNames);
  const namespace = Object.create(null) as Record<string, unknown>;
  for (const [name, source] of layout) {
    const get =
      sources[source]!.binding(name)?.getter ?? (Object.hasOwn(extra, name) ? fieldGetter(extra, name) : undefined);
    if (get !== undefined) defineProperty(namespace, name, { get, enumerable: true });
  }
  return Object.preventExtensions(defineProperty(namespace, Symbol.toStringTag, { value: 'Module' }));
}

function fieldGetter(owner: object, name: string): () => unknown {
  return (): unknown => Reflect.get(owner, name);
}

/** Returns a module, and then all modules that its chains of `export *` reach. */
function withStarSources(root: ModuleRecord): ModuleRecord[] {
  // The loop also visits the modules that it adds.
  const reached = new Set([root]);
  for (const record of reached) for (const source of record.starSources()) reached.add(source);
  return [...reached];
}

function cachedLayoutOf(declared: readonly Names[]): Layout {
  const known = layouts.get(declared[0]!);
  if (known?.declared.length === declared.length && known.declared.every((names, i) => names === declared[i]))
    return known.layout;
  const layout = layoutOf(declared, []);
  layouts.set(declared[0]!, { declared, layout });
  return layout;
}

/**
 * A name that only one module declares cannot be hidden or ambiguous, so its lookup need not try every `export *` on the
 * way there. The first module resolves the other names, and `default`, which `export *` leaves out.
 */
function layoutOf(declared: readonly Names[], extraNames: readonly string[]): Layout {
  const sources = new Map(extraNames.map((name) => [name, 0]));
  for (const [source, names] of declared.entries())
    for (const name of names.keys()) sources.set(name, name === 'default' || sources.has(name) ? 0 : source);
  return [...sources].sort(([a], [b]) => (a < b ? -1 : 1));
}
