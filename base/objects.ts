/** An object whose fields have not been validated, such as a part of parsed JSON. */
export type UnknownRecord = Readonly<Record<string, unknown>>;

/** True for every object, including arrays and maps, but not for `null`. */
export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** True for an object that is not an array: a JSON object, or a YAML mapping. */
export function isRecord(value: unknown): value is UnknownRecord {
  return isObject(value) && !Array.isArray(value);
}

export function isStrings(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
