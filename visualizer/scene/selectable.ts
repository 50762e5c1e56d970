import type { SVGAttributes } from 'preact';
import type { ViewContext } from '../view/view-context.js';

/** A form appears only once its code has been loaded, which may take many frames. */
const FOCUS_ATTEMPTS = 60;

/** Selects a node or a client. */
export function selectNode({ pinnedNode, pinnedMessage }: ViewContext, name: string): void {
  pinnedNode.value = name;
  pinnedMessage.value = null;
}

/** Removes the focus after a click, as is done for buttons, so that the space bar starts playback. */
export function releaseFocus(): void {
  if (document.activeElement instanceof SVGElement) document.activeElement.blur();
}

/**
 * Moves the focus to the actions that a key has opened, once they are drawn. Tab would not reach them, because it passes
 * the messages in flight, and selects each.
 */
export function focusActions(attemptsLeft = FOCUS_ATTEMPTS): void {
  requestAnimationFrame(() => {
    const opened = document.querySelector<HTMLElement>('.pinned-actions, .stage-tools:has(form)');
    if (opened === null && attemptsLeft > 0) focusActions(attemptsLeft - 1);
    else if (opened?.contains(document.activeElement) === false) opened.focus({ preventScroll: true });
  });
}

/**
 * Returns the attributes that make an SVG shape a button. It must contain no text, because the name of a button has to
 * repeat all of its visible text.
 */
export function selectable<Shape extends SVGElement>(label: string, select: () => void): SVGAttributes<Shape> {
  return {
    role: 'button',
    // Preact does not normalize attribute names in SVG, and browsers recognize only the lower-case spelling.
    tabindex: 0,
    'aria-label': label,
    onClick: select,
    onMouseUp: releaseFocus,
    onKeyDown(event) {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      select();
      focusActions();
    },
  };
}
