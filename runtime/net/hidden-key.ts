/** Returns the key of a property that Node hides behind a symbol, such as `kBuffer`. */
export function hiddenKey(owner: object, name: string): symbol {
  return Object.getOwnPropertySymbols(owner).find((key) => key.description === name)!;
}

/** Reads a property that Node hides behind a symbol. */
export function hiddenValue<T>(owner: object, name: string): T {
  return Reflect.get(owner, hiddenKey(owner, name)) as T;
}
