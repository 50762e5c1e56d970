/** A field is left out, because it would take the keys of the shortcuts. */
const CONTROLS = 'button:enabled, a[href], summary';

/**
 * Moves the focus to a nearby control when the one that the keyboard has reached is removed, as a menu's item is after an
 * export. The browser would give the focus to the body, from where Tab starts again.
 */
export function keepFocus(): void {
  let usesKeyboard = false;
  /** The focused element, followed by its ancestors. */
  let path: readonly Element[] = [];
  addEventListener('keydown', () => (usesKeyboard = true), { capture: true });
  addEventListener('pointerdown', () => (usesKeyboard = false), { capture: true });
  /** The node or message from which the focus went to a card of actions. */
  let opener: EventTarget | null = null;
  addEventListener('focusin', (event) => {
    const wasInCard = isInCard(path);
    path = event.composedPath().filter((part) => part instanceof Element);
    if (!wasInCard) opener = event.relatedTarget;
  });
  // Chromium reports a removal in the same way, just before it happens.
  addEventListener('focusout', ({ relatedTarget }) =>
    queueMicrotask(() => {
      if (relatedTarget === null && path[0]?.isConnected === true && path[0] !== document.activeElement) path = [];
    }),
  );
  const observer = new MutationObserver(() => {
    if (path[0]?.isConnected !== false) return;
    if (!usesKeyboard || document.activeElement !== document.body) path = [];
    else if (isInCard(path) && opener instanceof SVGElement && opener.matches('#app :not(.dot-target)')) opener.focus();
    // A new screen may not have its controls yet. The path then stays for the next change.
    else successorOf(path)?.focus({ preventScroll: true });
  });
  observer.observe(document.getElementById('app')!, { childList: true, subtree: true });
}

function isInCard(path: readonly Element[]): boolean {
  return path.some((element) => element.matches('.pinned-actions'));
}

/** Returns the first control in the nearest container that is left, or else the screen's main button. */
function successorOf(path: readonly Element[]): HTMLElement | undefined {
  const container = path.find((element) => element.isConnected)!;
  const candidates = [
    // The first control of a picture or of a new screen is arbitrary.
    ...(container.matches('.scene, .scene *, #app') ? [] : container.querySelectorAll<HTMLElement>(CONTROLS)),
    ...document.querySelectorAll<HTMLElement>('.play, .playground button.main'),
  ];
  return candidates.find((control) => control.getClientRects().length > 0);
}
