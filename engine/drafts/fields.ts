import { isObject } from '../../base/objects.js';
import { ContainerDraft, PART, PRINTED } from '../content/container-draft.js';

type Fields = Record<PropertyKey, unknown>;

/** The draft state of a plain object. It also serves as the handler for the object's proxy. */
export class FieldsDraft extends ContainerDraft<object, PropertyKey> implements ProxyHandler<object> {
  /**
   * True after `Object.freeze`, `seal` or `preventExtensions`. JavaScript then demands that the proxy agrees with its
   * target, so the target gets every field and decides which changes are allowed.
   */
  protected isLocked = false;

  protected copyOf(original: object): object {
    if (Object.getPrototypeOf(original) === null) return Object.assign(Object.create(null) as object, original);
    // Spread syntax gives each copy of a copy a new V8 hidden class, which slows down all code that reads the state. It
    // is needed only for a field called `__proto__`, which `Object.assign` would make the prototype.
    return Object.hasOwn(original, '__proto__') ? { ...original } : Object.assign({}, original);
  }

  protected read(whole: object, key: PropertyKey): unknown {
    return (whole as Fields)[key];
  }

  protected write(whole: object, key: PropertyKey, value: unknown): void {
    (whole as Fields)[key] = value;
  }

  /**
   * The proxy's `get` trap. It is looked up on every read, so it is an own property, which V8 finds faster than a
   * prototype method.
   */
  readonly get = this.lookUp;

  protected lookUp(_: object, key: PropertyKey): unknown {
    const latest = this.latest();
    if (key === PART) return this;
    const value = (latest as Fields)[key];
    return isObject(value) ? this.member(key, value) : value;
  }

  set(target: object, key: PropertyKey, value: unknown): boolean {
    if (this.isLocked && !Reflect.set(target, key, value)) return false;
    return this.store(key, value);
  }

  private store(key: PropertyKey, value: unknown): boolean {
    if (!this.isThere(key, value) || (value === undefined && !Object.hasOwn(this.latest(), key))) this.put(key, value);
    return true;
  }

  deleteProperty(target: object, key: PropertyKey): boolean {
    if (this.isLocked && !Reflect.deleteProperty(target, key)) return false;
    if (Object.hasOwn(this.latest(), key)) delete (this.changing() as Fields)[key];
    return true;
  }

  has(_: object, key: PropertyKey): boolean {
    return key in this.latest();
  }

  ownKeys(): (string | symbol)[] {
    return Reflect.ownKeys(this.latest());
  }

  getOwnPropertyDescriptor(target: object, key: PropertyKey): PropertyDescriptor | undefined {
    if (this.isLocked) return Reflect.getOwnPropertyDescriptor(target, key);
    if (!Object.hasOwn(this.latest(), key)) return undefined;
    return { value: this.get(target, key), writable: true, enumerable: true, configurable: true };
  }

  /** Refuses a field that is not plain data: an accessor, or a hidden or read-only field. */
  defineProperty(target: object, key: PropertyKey, descriptor: PropertyDescriptor): boolean {
    const field = { ...this.getOwnPropertyDescriptor(target, key), ...descriptor };
    if ('get' in field || 'set' in field) return false;
    const isOrdinary = field.writable === true && field.enumerable === true && field.configurable === true;
    const isAllowed = this.isLocked ? Reflect.defineProperty(target, key, descriptor) : isOrdinary;
    return isAllowed && this.store(key, field.value);
  }

  /** An object with another prototype is not plain data. */
  setPrototypeOf(target: object, prototype: object | null): boolean {
    return prototype === Object.getPrototypeOf(target);
  }

  preventExtensions(target: object): boolean {
    Reflect.deleteProperty(target, PRINTED);
    for (const key of this.ownKeys()) Reflect.defineProperty(target, key, this.getOwnPropertyDescriptor(target, key)!);
    this.isLocked = true;
    return Reflect.preventExtensions(target);
  }
}
