import { sharedObjects } from '../globals/shared-objects.js';
import { realModule } from './built-in-module.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';
import { placeholder } from '../addons/placeholder.js';
import { realMemberTest } from './real-members.js';
import { refuseUse, unknownMember } from './unknown-members.js';

/** The properties of a real module: those that a spread can copy, and the others. */
interface Layout {
  readonly values: Record<PropertyKey, unknown>;
  readonly others: PropertyDescriptorMap;
}

const layouts = new Map<string, Layout>();

/**
 * Returns a shallow copy of one of Node's modules, so that a program's changes to it stay in its process. A member
 * that is neither replaced nor listed in `REAL_MEMBERS` is refused when it is used.
 *
 * @param replacements members to replace. Those that this version of Node lacks are left out.
 */
export function moduleCopy(name: string, replacements: object = {}): object {
  let layout = layouts.get(name);
  if (layout === undefined) {
    layouts.set(name, (layout = layoutOf(name, replacements)));
    // A replaced class may be the base of its replacement, but a replaced object, such as `workerData`, is the host's.
    for (const [key, value] of Object.entries(layout.values))
      if (typeof value === 'function' || !(key in replacements)) sharedObjects.watch(value);
  }
  const copy = Object.defineProperties({ ...layout.values }, layout.others);
  for (const [key, value] of Object.entries(replacements)) if (key in copy) copy[key] = value;
  return copy;
}

function layoutOf(name: string, replacements: object): Layout {
  const real = realModule(name);
  const isReal = realMemberTest(name);
  const layout: Layout = { values: {}, others: {} };
  for (const key of Reflect.ownKeys(real)) {
    const descriptor = Object.getOwnPropertyDescriptor(real, key)!;
    if (typeof key === 'string' && !isReal(key) && !(key in replacements)) {
      layout.others[key] = unknownMember(name, key, descriptor);
      continue;
    }
    const enumerable = descriptor.enumerable === true;
    if (enumerable && 'value' in descriptor) {
      layout.values[key] = descriptor.value;
      continue;
    }
    layout.others[key] = {
      enumerable,
      configurable: true,
      // Many getters load another module.
      get: () => outsideProcess(() => sharedObjects.watch(Reflect.get(real, key) as unknown)),
      set(value: unknown) {
        Object.defineProperty(this, key, { value, enumerable, writable: true, configurable: true });
      },
    };
  }
  // V8 copies an object faster if it is itself the result of a spread.
  return { ...layout, values: { ...layout.values } };
}

/**
 * Returns members that refuse to be called or constructed, but can be imported, extended and promisified.
 *
 * @param owner the name of the module or the object, for messages
 * @param names the names of the members, separated by spaces
 */
export function refusedMembers(
  process: SimulatedProcess,
  owner: string,
  names: string,
  advice: string,
): Record<string, () => object> {
  const refused = (name: string) =>
    function (): object {
      refuseUse(process, `${owner}.${name}`, advice);
      return placeholder(() => {});
    };
  return Object.fromEntries(names.split(' ').map((name) => [name, refused(name)]));
}
