import { encodeSpecial } from './encode-special.js';

/** A value as JSON for a `<script>` element: no text in it can end the element or begin another. */
export function toSafeJson(value: unknown): string {
  return JSON.stringify(value, encodeSpecial)
    .replaceAll('<', '\\u003c')
    .replaceAll('>', '\\u003e')
    .replaceAll('&', '\\u0026')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029');
}
