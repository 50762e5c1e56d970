import { isObject } from '../../../../base/objects.js';

/** The key under which an access to a container's size, keys or members is reported. */
export const SHAPE = Symbol('shape');

/** Receives the accesses to watched objects. `owner` is always the object behind the proxy. */
export interface AccessListener {
  /** Returns the value that the code receives, which is normally `value`. */
  read(owner: object, key: unknown, value: unknown): unknown;
  write(owner: object, key: unknown): void;
  /** True if accesses to this nested object are to be reported too. */
  watches(value: object): boolean;
}

/**
 * Returns an error whose first stack frame is in this file, so that callers can leave the proxies out of other stack
 * traces.
 */
export function watcherStack(): Error {
  return new Error();
}

type AnyMap = Map<unknown, unknown>;
type Method = (...args: unknown[]) => unknown;

/** Wraps objects, arrays, maps and sets in proxies that report every read and write. */
export class Watcher {
  private readonly proxies = new WeakMap<object, object>();
  private readonly originals = new WeakMap<object, object>();

  constructor(private readonly listener: AccessListener) {}

  /** Returns the proxy of a value. An object always has the same proxy, so comparisons with `===` still work. */
  wrap<T>(value: T): T {
    if (!isObject(value) || ArrayBuffer.isView(value)) return value;
    if (this.originals.has(value) || !this.listener.watches(value)) return value;
    let proxy = this.proxies.get(value);
    if (proxy === undefined) {
      // The target is a stand-in, because the proxy of a frozen object could not return proxies for its fields.
      const target = Array.isArray(value) ? [] : (Object.create(Reflect.getPrototypeOf(value)) as object);
      const isCollection = value instanceof Map || value instanceof Set;
      proxy = new Proxy(target, isCollection ? this.collectionTraps(value) : this.fieldTraps(value));
      this.proxies.set(value, proxy);
      this.originals.set(proxy, value);
    }
    return proxy as T;
  }

  private unwrap(value: unknown): unknown {
    return (isObject(value) && this.originals.get(value)) || value;
  }

  private read(owner: object, key: unknown, value?: unknown): unknown {
    return this.wrap(this.listener.read(owner, key, this.unwrap(value)));
  }

  private fieldTraps(owner: object): ProxyHandler<object> {
    const isList = Array.isArray(owner);
    const keyOf = (key: string | symbol): unknown => {
      if (!isList || typeof key === 'symbol') return key;
      return key === 'length' ? SHAPE : /^\d+$/.test(key) ? Number(key) : key;
    };
    const get = (_: object, key: string | symbol): unknown => {
      const value: unknown = Reflect.get(owner, key);
      return typeof value === 'function' || typeof key === 'symbol' ? value : this.read(owner, keyOf(key), value);
    };
    return {
      get,
      has: (target, key) => (get(target, key), key in owner),
      ownKeys: () => (this.read(owner, SHAPE), Reflect.ownKeys(owner)),
      getOwnPropertyDescriptor: (target, key) => {
        const [value, isField] = [get(target, key), keyOf(key) !== SHAPE];
        return Object.hasOwn(owner, key)
          ? { value, writable: true, enumerable: isField, configurable: isField }
          : undefined;
      },
      set: (_, key, given) => {
        const value = this.unwrap(given);
        if (!Object.is(Reflect.get(owner, key), value)) this.listener.write(owner, keyOf(key));
        return Reflect.set(owner, key, value);
      },
      deleteProperty: (_, key) => {
        if (key in owner) this.listener.write(owner, keyOf(key));
        return Reflect.deleteProperty(owner, key);
      },
    };
  }

  private collectionTraps(owner: AnyMap | Set<unknown>): ProxyHandler<object> {
    const methods = this.collectionMethods(owner);
    return {
      get: (_, key): unknown => {
        if (key === 'size') return this.read(owner, SHAPE, owner.size);
        const own: unknown = Reflect.get(owner, key);
        if (typeof own !== 'function' || key === 'constructor') return own;
        return methods[key] ?? ((...args: unknown[]) => (this.read(owner, SHAPE), (own as Method).apply(owner, args)));
      },
    };
  }

  private collectionMethods(owner: AnyMap | Set<unknown>): Readonly<Record<string | symbol, Method>> {
    const isMap = owner instanceof Map;
    const get = (given: unknown): unknown => {
      const key = this.unwrap(given);
      return this.read(owner, key, isMap ? owner.get(key) : key);
    };
    const walk = (item: (key: unknown) => unknown): Method => {
      const readShape = (): unknown => this.read(owner, SHAPE);
      return function* () {
        readShape();
        for (const key of owner.keys()) yield item(key);
      };
    };
    const [values, entries] = [walk(get), walk((key) => [this.wrap(key), get(key)])];
    const put = (givenKey: unknown, given?: unknown): unknown => {
      const [key, value] = [this.unwrap(givenKey), this.unwrap(given)];
      if (!owner.has(key) || (isMap && !Object.is(owner.get(key), value))) this.listener.write(owner, key);
      return this.wrap(isMap ? owner.set(key, value) : owner.add(key));
    };
    const getOrInsertComputed = (key: unknown, compute: unknown): unknown => {
      if (get(key) === undefined && !owner.has(key)) put(key, (compute as Method)(key));
      return get(key);
    };
    return {
      get,
      getOrInsertComputed,
      getOrInsert: (key, value) => getOrInsertComputed(key, () => value),
      values,
      entries,
      set: put,
      add: put,
      keys: walk((key) => this.wrap(key)),
      [Symbol.iterator]: isMap ? entries : values,
      has: (key) => (get(key), owner.has(this.unwrap(key))),
      delete: (given) => {
        const key = this.unwrap(given);
        if (owner.has(key)) this.listener.write(owner, key);
        return owner.delete(key);
      },
      clear: () => (this.listener.write(owner, SHAPE), owner.clear()),
      forEach: (visit, self) => {
        for (const [key, value] of entries() as Iterable<unknown[]>)
          (visit as Method).call(self, value, key, this.wrap(owner));
      },
    };
  }
}
