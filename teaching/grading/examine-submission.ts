import { UsageError } from '../../base/errors.js';
import type { Exported } from '../../harness/instances/module-instance.js';

// Capture these built-ins before a submission can replace them.
const { getOwnPropertyDescriptor, ownKeys } = Reflect;
const { is } = Object;
const BUILT_IN = [
  // `Error` itself is not watched, because stack trace tools set its properties.
  { name: 'Error.prototype', owner: Error.prototype },
  // oxlint-disable-next-line no-restricted-globals -- it is only watched
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, RegExp, Map, Set, Promise].flatMap((one) => [
    { name: one.name, owner: one as object },
    { name: `${one.name}.prototype`, owner: one.prototype as object },
  ]),
  { name: 'Math', owner: Math },
  { name: 'JSON', owner: JSON },
];

/**
 * Loads a submission and checks that it can be graded. Returns null if it can. Otherwise, returns the reason, worded to
 * be printed after the file name.
 */
export async function examineSubmission(load: () => Promise<Readonly<Exported>>): Promise<string | null> {
  const before = builtIns();
  const exported = await load().catch((error: unknown) => {
    if (error instanceof UsageError) return error;
    throw error;
  });
  // Report a modified built-in before a load error, because the modification may be what caused the error.
  const changed = firstDifference(before, builtIns());
  if (changed !== undefined) return `modifies the built-in ${changed}, which other code relies on`;
  if (exported instanceof UsageError) throw exported;
  const { protocol } = exported;
  if (protocol === undefined) {
    const found = Object.keys(exported).join(', ') || 'nothing';
    return `exports no protocol: expected \`export const protocol = defineProtocol({ … })\`, got ${found}`;
  }
  // `defineProtocol` fills in any missing handler table.
  const { onMessage, onTimer, onRequest } = Object(protocol) as Readonly<Record<string, unknown>>;
  const isWhole = [onMessage, onTimer, onRequest].every((handlers) => typeof handlers === 'object');
  return isWhole ? null : 'exports a `protocol` that was not created with `defineProtocol({ … })`';
}

interface BuiltIn {
  readonly name: string;
  readonly value: unknown;
}

/**
 * Takes a snapshot of the properties of the built-in objects. It avoids iterators, which the submission may have
 * replaced.
 */
function builtIns(): readonly BuiltIn[] {
  const all: BuiltIn[] = [];
  for (let i = 0; i < BUILT_IN.length; i++) {
    const { name, owner } = BUILT_IN[i]!;
    const keys = ownKeys(owner);
    for (let k = 0; k < keys.length; k++) {
      const key = keys[k]!;
      const { value, get } = getOwnPropertyDescriptor(owner, key)!;
      all[all.length] = { name: `${name}.${String(key)}`, value: (value as unknown) ?? get };
    }
  }
  return all;
}

function firstDifference(before: readonly BuiltIn[], after: readonly BuiltIn[]): string | undefined {
  for (let i = 0; i < Math.max(before.length, after.length); i++) {
    const [old, now] = [before[i], after[i]];
    if (old?.name !== now?.name || !is(old?.value, now?.value)) return (after.length < before.length ? old : now)!.name;
  }
  return undefined;
}
