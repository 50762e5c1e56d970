/** Follows the size of the text that has the element revealed last. */
let resizes: ResizeObserver | undefined;

/**
 * Scrolls the lesson's text until an element is visible, or at least its beginning. On a phone, a longer caption takes
 * room from the text, so the element is revealed again after each resize, unless the user has scrolled.
 */
export function revealInLesson(element: Element | null | undefined): void {
  const text = element?.closest('.scroll-y');
  if (!element || !text) return;
  let revealedAt = scrollWithin(text, element);
  resizes?.disconnect();
  resizes = new ResizeObserver(() => {
    const expected = Math.min(revealedAt, text.scrollHeight - text.clientHeight);
    if (element.isConnected && Math.abs(text.scrollTop - expected) <= 1) revealedAt = scrollWithin(text, element);
  });
  resizes.observe(text);
}

/** Returns the new scroll position. `scrollIntoView` would also scroll the page, and move the cluster out of sight. */
function scrollWithin(text: Element, element: Element): number {
  const inner = element.getBoundingClientRect();
  const outer = text.getBoundingClientRect();
  text.scrollTop += Math.min(inner.top - outer.top, Math.max(0, Math.ceil(inner.bottom - outer.bottom)));
  return text.scrollTop;
}
