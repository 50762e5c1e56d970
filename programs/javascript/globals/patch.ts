import { running, type SimulatedProcess } from '../process/simulated-process.js';

/**
 * A replacement for one property of a real object. Patches are in place only while the engine is processing events, and
 * even then they behave like the original unless a simulated process is running.
 */
export interface Patch {
  /** Puts the replacement in place, and returns a function that restores the original. */
  install(): () => void;
}

/** The real global object. In a step, `globalThis` is the process's view of it. */
export const realGlobal = globalThis;

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;
type Constructor = new (...args: unknown[]) => object;

/** One call of a patched function. */
export interface PatchedCall<This> {
  readonly process: SimulatedProcess;
  readonly self: This;
  readonly original: AnyFunction;
}

/** Replaces a function or a method. The replacement keeps the original's properties, such as `promisify.custom`. */
export function patchFunction<This = unknown, Args extends unknown[] = unknown[]>(
  owner: object,
  key: PropertyKey,
  simulated: (call: PatchedCall<This>, ...args: Args) => unknown,
): Patch {
  return patchValue(owner, key, (found) => {
    const original = found as AnyFunction;
    function replacement(this: This, ...args: Args): unknown {
      const { process } = running;
      return process === null ? original.apply(this, args) : simulated({ process, self: this, original }, ...args);
    }
    const { prototype: _, arguments: __, caller: ___, ...properties } = Object.getOwnPropertyDescriptors(original);
    return Object.defineProperties(replacement, properties);
  });
}

/** Replaces a function or a method with one that ends the run; see `SimulatedProcess.refuse`. */
export function refuseFunction(owner: object, key: PropertyKey, what: string, advice: string): Patch {
  return patchFunction(owner, key, ({ process }) => {
    throw process.refuse(what, advice);
  });
}

/** Replaces a class with one whose constructor first passes its arguments through `adjust`. */
export function patchClass(
  owner: object,
  key: string,
  adjust: (process: SimulatedProcess, args: unknown[]) => unknown[],
): Patch {
  return patchValue(owner, key, (original) => {
    const construct = (target: Constructor, args: unknown[], subclass: object): object => {
      const given = running.process === null ? args : adjust(running.process, args);
      return Reflect.construct(target, given, subclass === proxy ? target : (subclass as Constructor));
    };
    const proxy: Constructor = new Proxy(original as Constructor, { construct });
    return proxy;
  });
}

/** Replaces a value. `replace` is called again only if something else has changed the original in the meantime. */
export function patchValue(owner: object, key: PropertyKey, replace: (original: unknown) => unknown): Patch {
  let known: { readonly original: unknown; readonly value: unknown } | undefined;
  return {
    install() {
      // Reading comes first, because it turns one of Node's lazy globals into an ordinary property.
      const original: unknown = Reflect.get(owner, key);
      if (known === undefined || known.original !== original) known = { original, value: replace(original) };
      const before = Object.getOwnPropertyDescriptor(owner, key);
      if (before?.writable !== true) return redefine(owner, key, before, { value: known.value, writable: true });
      // An assignment is several times faster than a definition.
      Reflect.set(owner, key, known.value);
      return () => void Reflect.set(owner, key, original);
    },
  };
}

/** Replaces a property with one whose value depends on the running process. */
export function patchGetter(owner: object, key: PropertyKey, simulated: (process: SimulatedProcess) => unknown): Patch {
  const patch = patchUnread(owner, key, simulated);
  return {
    install() {
      // A lazy global would overwrite the patch when it is first read.
      if (owner === realGlobal) Reflect.get(owner, key);
      return patch.install();
    },
  };
}

/** Like `patchGetter`, for a property whose original must not be read, because that may warn or open a file. */
export function patchUnread(owner: object, key: PropertyKey, simulated: (process: SimulatedProcess) => unknown): Patch {
  const assigned = (): { value?: unknown } => ({});
  let before: PropertyDescriptor | undefined;
  const accessor = {
    get(): unknown {
      const { process } = running;
      if (process === null) return before?.get ? before.get.call(this) : before?.value;
      const own = process.local(assigned);
      return 'value' in own ? own.value : simulated(process);
    },
    set(value: unknown): void {
      if (running.process !== null) running.process.local(assigned).value = value;
    },
  };
  return {
    install() {
      before = Object.getOwnPropertyDescriptor(owner, key);
      return redefine(owner, key, before, accessor);
    },
  };
}

function redefine(owner: object, key: PropertyKey, before: PropertyDescriptor | undefined, after: PropertyDescriptor) {
  Object.defineProperty(owner, key, { ...after, configurable: true });
  return (): void => void (before ? Object.defineProperty(owner, key, before) : Reflect.deleteProperty(owner, key));
}
