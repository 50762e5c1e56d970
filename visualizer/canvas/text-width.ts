/** The maximum number of cached widths. This is more than the number of labels that fit on a screen. */
const CACHE_SIZE_MAX = 5_000;
const cache = new Map<string, number>();

/**
 * Returns the width of a string in the context's current font. Results are cached, because measuring is slower than
 * drawing and the same labels appear in every frame.
 */
export function widthOf(context: CanvasRenderingContext2D, text: string): number {
  const key = `${context.font} ${text}`;
  let width = cache.get(key);
  if (width === undefined) {
    if (cache.size >= CACHE_SIZE_MAX) cache.clear();
    cache.set(key, (width = context.measureText(text).width));
  }
  return width;
}

/** Truncates a string with `…` to fit `room` pixels. Returns an empty string if not even one character fits. */
export function shortened(context: CanvasRenderingContext2D, text: string, room: number): string {
  const width = widthOf(context, text);
  if (width <= room) return text;
  let length = Math.floor((room / width) * text.length);
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > room) length--;
  return length <= 0 ? '' : `${text.slice(0, length)}…`;
}
