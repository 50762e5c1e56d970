/** For `JSON.stringify`: maps, sets and large integers as objects with one key, `#map`, `#set` or `#bigint`. */
export function encodeSpecial(_key: string, value: unknown): unknown {
  if (value instanceof Map) return { '#map': [...(value as ReadonlyMap<unknown, unknown>)] };
  if (value instanceof Set) return { '#set': [...(value as ReadonlySet<unknown>)] };
  if (typeof value === 'bigint') return { '#bigint': value.toString() };
  return value;
}
