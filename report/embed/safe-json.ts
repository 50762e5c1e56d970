import { toJson } from '../../engine/content/plain.js';
import type { Plain } from '../../engine/index.js';

/** Serializes a value to JSON. The value may contain maps, sets and bigints. */
export function jsonText(value: unknown): string {
  // Convert only maps, sets and bigints, so that the `toJSON` methods of other values (such as lazily decoded events)
  // are still called.
  return JSON.stringify(value, (_, part: unknown) =>
    part instanceof Map || part instanceof Set || typeof part === 'bigint' ? toJson(part as Plain) : part,
  );
}

/**
 * Serializes a value as JSON for a `<script>` element, escaped so that it cannot close the element or open another one.
 */
export function toSafeJson(value: unknown): string {
  return jsonText(value)
    .replaceAll('<', '\\u003c')
    .replaceAll('>', '\\u003e')
    .replaceAll('&', '\\u0026')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029');
}
