/** A constructor that returns its argument, so that a subclass adds its private fields to that object. */
const Target = function (target: object) {
  return target;
} as unknown as new (target: object) => object;

/**
 * Returns a map from objects to values that stores each value in a private field of its key. Use it in place of a
 * `WeakMap` for the data of a single run: V8's minor collections keep the values of a `WeakMap` alive, so they would
 * copy that data to the old generation.
 */
export function hiddenField<Key extends object, Value>(): Pick<WeakMap<Key, Value>, 'get'> & {
  set(key: Key, value: Value): Value;
} {
  class Holder extends Target {
    #value: Value | undefined;

    static get(key: Key): Value | undefined {
      return #value in key ? key.#value : undefined;
    }

    static set(key: Key, value: Value): Value {
      (#value in key ? key : new Holder(key)).#value = value;
      return value;
    }
  }
  return Holder;
}
