/**
 * Scrolls the lesson's text until an element is visible, or at least its beginning. `scrollIntoView` would also scroll
 * the page, and move the cluster out of sight.
 */
export function revealInLesson(element: Element | null | undefined): void {
  const text = element?.closest('.scroll-y');
  if (!element || !text) return;
  const inner = element.getBoundingClientRect();
  const outer = text.getBoundingClientRect();
  text.scrollTop += Math.min(inner.top - outer.top, Math.max(0, Math.ceil(inner.bottom - outer.bottom)));
}
