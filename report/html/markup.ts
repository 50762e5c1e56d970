import type { VNode } from 'preact';
import { renderToString } from 'preact-render-to-string';

/** What neither XML nor HTML can hold. */
const UNSHOWN = /[^\t\n\r\u0020-\uD7FF\uE000-\uFFFD\u{10000}-\u{10FFFF}]/gu;

/**
 * An element as markup. Every page and picture that becomes a file goes through here, and is written as elements: whatever a name or a
 * value holds, it stays text.
 */
export function markupOf(element: VNode): string {
  return renderToString(element).replaceAll(UNSHOWN, '\uFFFD');
}
