/** True for the `Object.prototype` of any realm. Test runners such as Jest run handlers in a realm of their own. */
export function isObjectPrototype(value: unknown): boolean {
  if (value === Object.prototype) return true;
  if (value === null || Object.getPrototypeOf(value) !== null) return false;
  const { constructor } = value as { readonly constructor?: unknown };
  return typeof constructor === 'function' && constructor.name === 'Object' && constructor.prototype === value;
}
