import { effect } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { RefObject } from 'preact';

export interface CanvasSize {
  readonly width: number;
  readonly height: number;
  readonly ratio: number;
}

/** Returns the CSS zoom factor of an element. Presentation mode zooms the diagrams along with the text. */
export function zoomOf(element: HTMLElement): number {
  // Round the ratio, because `offsetWidth` is an integer and the bounding box is not.
  return Math.round((20 * element.getBoundingClientRect().width) / element.offsetWidth) / 20 || 1;
}

/** Tracks the size of an element, in CSS pixels. */
export function useSize(ref: RefObject<HTMLElement | null>): CanvasSize {
  const [size, setSize] = useState<CanvasSize>({ width: 0, height: 0, ratio: 1 });
  // Measure once immediately, because a ResizeObserver first fires after a frame and printing may render only one
  // frame.
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    const measure = (): void => {
      const ratio = Math.min(3, (devicePixelRatio || 1) * zoomOf(element));
      setSize({ width: element.clientWidth, height: element.clientHeight, ratio });
    };
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, [ref]);
  return size;
}

/** Resizes and clears a canvas, and returns its context scaled to CSS pixels. */
function prepareCanvas(canvas: HTMLCanvasElement, size: CanvasSize): CanvasRenderingContext2D | null {
  const width = Math.max(1, Math.round(size.width * size.ratio));
  const height = Math.max(1, Math.round(size.height * size.ratio));
  if (canvas.width !== width) canvas.width = width;
  if (canvas.height !== height) canvas.height = height;
  const context = canvas.getContext('2d');
  if (context === null) return null;
  context.setTransform(size.ratio, 0, 0, size.ratio, 0, 0);
  context.clearRect(0, 0, size.width, size.height);
  return context;
}

export interface Layer {
  readonly canvas: RefObject<HTMLCanvasElement | null>;
  /** Reads every signal that the drawing depends on. */
  readonly watch: () => void;
  readonly draw: (context: CanvasRenderingContext2D) => void;
}

/**
 * Manages two stacked canvases, so that fast-changing content can be redrawn without the static content. Redrawing the
 * lower layer also redraws the upper one.
 *
 * @param model both layers are redrawn when this value changes
 * @returns a function that schedules a redraw of both layers
 */
export function useLayers(size: CanvasSize, model: unknown, lower: Layer, upper: Layer): () => void {
  const paint = (layer: Layer): void => {
    const canvas = layer.canvas.current;
    const context = canvas === null || size.width === 0 ? null : prepareCanvas(canvas, size);
    if (context !== null) layer.draw(context);
  };
  const scheduleUpper = useFrame(() => paint(upper));
  const scheduleLower = useFrame(() => {
    paint(lower);
    // Repaint the upper layer in the same frame, because it may hide part of the lower layer.
    paint(upper);
  });
  const follow = (watch: () => void, schedule: () => void): (() => void) =>
    effect(() => {
      watch();
      schedule();
    });
  useEffect(() => follow(lower.watch, scheduleLower), [size, model]);
  useEffect(() => follow(upper.watch, scheduleUpper), [size, model]);
  return scheduleLower;
}

/** Returns a function that schedules `draw` for the next frame. Calls within one frame are coalesced. */
function useFrame(draw: () => void): () => void {
  const latest = useRef(draw);
  latest.current = draw;
  const frameId = useRef(0);
  const schedule = useRef(() => {
    if (frameId.current !== 0) return;
    frameId.current = requestAnimationFrame(() => {
      frameId.current = 0;
      latest.current();
    });
  });
  useEffect(() => () => cancelAnimationFrame(frameId.current), []);
  return schedule.current;
}
