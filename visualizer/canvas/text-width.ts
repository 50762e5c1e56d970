/** More texts than this are on no screen. */
const KNOWN_MAX = 5_000;
const known = new Map<string, number>();

/** The width of a text in the font that the context has. Measuring takes longer than drawing, and the same few texts come in every frame. */
export function widthOf(context: CanvasRenderingContext2D, text: string): number {
  const key = `${context.font} ${text}`;
  let width = known.get(key);
  if (width === undefined) {
    if (known.size >= KNOWN_MAX) known.clear();
    known.set(key, (width = context.measureText(text).width));
  }
  return width;
}

/** As much of a text as has room, with `…` for the rest; nothing where that is not a letter. */
export function shortened(context: CanvasRenderingContext2D, text: string, room: number): string {
  const width = widthOf(context, text);
  if (width <= room) return text;
  let length = Math.floor((room / width) * text.length);
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > room) length--;
  return length <= 0 ? '' : `${text.slice(0, length)}…`;
}
