import { UsageError } from '../../engine/errors.js';
import { loadExports } from '../loading/load-code.js';

// Taken now, since a file may change them.
const { getOwnPropertyDescriptor, ownKeys } = Reflect;
const { is } = Object;
const BUILT_IN = [
  // Tools for stack traces set what `Error` has itself.
  { name: 'Error.prototype', owner: Error.prototype },
  ...[Object, Function, Array, String, Number, Boolean, Symbol, BigInt, RegExp, Map, Set, Promise].flatMap((one) => [
    { name: one.name, owner: one as object },
    { name: `${one.name}.prototype`, owner: one.prototype as object },
  ]),
  { name: 'Math', owner: Math },
  { name: 'JSON', owner: JSON },
];

/** Loads a student's file. @returns why it cannot be judged, in words that follow its name; null if it can */
export async function examineSubmission(file: string): Promise<string | null> {
  const before = builtIns();
  const exported = await loadExports(file).catch((error: unknown) => {
    if (error instanceof UsageError) return error;
    throw error;
  });
  // A mistake may only have come of the change.
  const changed = firstDifference(before, builtIns());
  if (changed !== undefined) return `changes ${changed}, on which all other code relies`;
  if (exported instanceof UsageError) throw exported;
  const { protocol } = exported;
  if (protocol === undefined) {
    const found = Object.keys(exported).join(', ') || 'nothing';
    return `exports no protocol: \`export const protocol = defineProtocol({ … })\` was expected, found ${found}`;
  }
  // Where one is left out, `defineProtocol` fills it in.
  const { onMessage, onTimer, onRequest } = Object(protocol) as Readonly<Record<string, unknown>>;
  const isWhole = [onMessage, onTimer, onRequest].every((handlers) => typeof handlers === 'object');
  return isWhole ? null : 'exports a `protocol` that was not made by `defineProtocol({ … })`';
}

interface BuiltIn {
  readonly name: string;
  readonly value: unknown;
}

/** Every method of JavaScript's own objects. The loops use no iterators, as the student's file may have changed those. */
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
