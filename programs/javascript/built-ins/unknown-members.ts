import { getOrInsert } from '../../../base/maps.js';
import { survey } from '../../system/survey.js';
import { placeholder } from '../addons/placeholder.js';
import { realGlobal } from '../globals/patch.js';
import { running, type SimulatedProcess } from '../process/simulated-process.js';

export const UNKNOWN_ADVICE = 'it could reach the real machine: use another API, or skip this call in simulations';

/** For each imitation, the members that only the original has. */
const omitted = new Map<string, PropertyDescriptorMap>();

/** Ends the run, unless a trial start of `init` only takes note of the refusal. */
export function refuseUse(process: SimulatedProcess, what: string, advice: string): void {
  const refusal = process.refusal(what, advice);
  if (survey.current?.tolerates(process.host, refusal) !== true) throw process.abort(refusal);
}

/** Returns a value that a program can test for, copy, extend and promisify, but not call or convert. */
export function refusedValue(process: SimulatedProcess, what: string): object {
  return placeholder(() => refuseUse(process, what, UNKNOWN_ADVICE));
}

/**
 * Returns the replacement for a member that is neither pure nor imitated. It serves all processes, and never calls the
 * original's getter. Reading a primitive is already a use, so a copy of the owner leaves such a member out.
 *
 * @param owner the name of the module or the object, for messages
 */
export function unknownMember(owner: string, name: string, original: PropertyDescriptor): PropertyDescriptor {
  const what = `${owner}.${name}`;
  const isPrimitive = 'value' in original && Object(original.value) !== original.value;
  const enumerable = original.enumerable === true && !isPrimitive;
  const create = (process: SimulatedProcess): object => refusedValue(process, what);
  return {
    enumerable,
    configurable: true,
    get(): unknown {
      const { process } = running;
      if (process !== null && isPrimitive) refuseUse(process, what, UNKNOWN_ADVICE);
      return process?.local(create);
    },
    set(value: unknown) {
      Object.defineProperty(this, name, { value, enumerable, writable: true, configurable: true });
    },
  };
}

/**
 * Adds a refusal to an imitation for each public member that only the original has. Private members stay absent, because
 * packages that look for one have a fallback.
 *
 * @param original returns the real object. It is called once for each `owner`.
 */
export function withUnknownMembers<T extends object>(owner: string, imitation: T, original: () => object): T {
  const members = getOrInsert(omitted, owner, () => {
    const missing = Object.entries(Object.getOwnPropertyDescriptors(original())).filter(
      ([name]) => !name.startsWith('_') && !(name in imitation),
    );
    return Object.fromEntries(missing.map(([name, descriptor]) => [name, unknownMember(owner, name, descriptor)]));
  });
  return Object.defineProperties(imitation, members);
}

/** Returns the prototype of one of Node's global classes. */
export function prototypeOf(className: string): object {
  return (Reflect.get(realGlobal, className) as { prototype: object }).prototype;
}
