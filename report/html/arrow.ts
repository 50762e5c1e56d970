/** Where a bar of an operation is drawn, in pixels. */
export interface BarPlace {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

type Point = readonly [x: number, y: number];

/** From one bar to another, as a quadratic curve around `bend`; its name stands at `name`. */
export interface Arrow {
  readonly start: Point;
  readonly bend: Point;
  readonly end: Point;
  readonly name: Point;
}

/** So far below its row an arrow goes between two bars of that row. */
const BELOW = 24;

/** It leaves its bar on the right and comes to the next on the left, between the rows; within a row it goes below. */
export function arrowBetween(from: BarPlace, to: BarPlace): Arrow {
  const [ax, bx] = [from.left + (from.right - from.left) * 0.75, to.left + (to.right - to.left) * 0.25];
  const ay = from.top <= to.top ? from.bottom : from.top;
  const by = to.top <= from.top ? to.bottom : to.top;
  const [mx, my] = [(ax + bx) / 2, (ay + by) / 2 + (from.top === to.top ? BELOW : 0)];
  // On the curve, a fifth of the way: arrows that cross do so in the middle.
  const on = (a: number, m: number, b: number): number => 0.64 * a + 0.32 * m + 0.04 * b;
  return { start: [ax, ay], bend: [mx, my], end: [bx, by], name: [on(ax, mx, bx), on(ay, my, by)] };
}
