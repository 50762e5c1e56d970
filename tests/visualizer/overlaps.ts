import type { Page } from 'playwright-core';

/** The parts of the Stage that must not cover each other. */
export const STAGE_PARTS =
  '.node-body, .client rect, .node-role, .node-fact, .client text:not(.client-name), .frame-name, .tally, .message-label rect, .pinned-actions';

/** Lists the pairs of elements that overlap by more than two pixels. The box of a text is that of its letters. */
export function overlapsIn(page: Page, selector: string): Promise<string[]> {
  return page.$$eval(selector, (elements) => {
    const cornersOf = (element: Element): DOMPoint[] => {
      const isSvg = element instanceof SVGGraphicsElement;
      const { x, y, width, height } = isSvg ? element.getBBox() : element.getBoundingClientRect();
      const leading = element instanceof SVGTextElement ? 0.15 * height : 0;
      const matrix = isSvg ? element.getScreenCTM()! : undefined;
      const [top, bottom] = [y + leading, y + height - leading];
      return [
        [x, top],
        [x + width, top],
        [x + width, bottom],
        [x, bottom],
      ].map(([left, down]) => new DOMPoint(left, down).matrixTransform(matrix));
    };
    // Two rectangles overlap unless an edge of one separates them.
    const isSeparatedBy = (own: DOMPoint[], other: DOMPoint[]): boolean =>
      [1, 3].some((corner) => {
        const axis = { x: own[corner]!.x - own[0]!.x, y: own[corner]!.y - own[0]!.y };
        const length = Math.hypot(axis.x, axis.y);
        const along = other.map(({ x, y }) => ((x - own[0]!.x) * axis.x + (y - own[0]!.y) * axis.y) / length);
        return length === 0 || Math.max(...along) < 2 || Math.min(...along) > length - 2;
      });
    const nameOf = (element: Element): string =>
      `${element.getAttribute('class') ?? ''} “${element.textContent || element.parentElement!.textContent}”`;
    const parts = elements
      .filter((element) => !(element instanceof SVGTextElement && element.textContent === ''))
      .map((element) => ({ name: nameOf(element), corners: cornersOf(element) }));
    return parts.flatMap((a, i) =>
      parts
        .slice(i + 1)
        .filter((b) => !isSeparatedBy(a.corners, b.corners) && !isSeparatedBy(b.corners, a.corners))
        .map((b) => `${a.name} and ${b.name}`),
    );
  });
}

/**
 * Returns the elements that are outside the window or lie under another element.
 *
 * @param mayScroll true if the user may have to scroll to an element
 */
export function covered(page: Page, selector: string, mayScroll: boolean): Promise<string[]> {
  return page.locator(selector).evaluateAll(
    (elements, mayScroll) =>
      elements.flatMap((element) => {
        if (!element.checkVisibility({ visibilityProperty: true }) || element.closest('.visually-hidden')) return [];
        if (mayScroll) element.scrollIntoView({ block: 'center' });
        const { x, y, width, height } = element.getClientRects()[0]!;
        const isOnTop = [0.25, 0.75].every((part) =>
          element.contains(document.elementFromPoint(x + part * width, y + part * height)),
        );
        return isOnTop ? [] : [element.outerHTML.slice(0, 100)];
      }),
    mayScroll,
  );
}
