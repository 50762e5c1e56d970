import type { Change, Plain, TraceEvent } from '../../engine/index.js';
import { encodeSpecial } from './encode-special.js';

/** So many events to a piece. */
const PIECE_EVENTS = 2_048;

/** Compresses a text by raw deflate and writes that in base 64. */
export type Pack = (text: string) => string;

/** What a page reads of an event only when somebody looks at it: the content of a message, and what a step changed. */
export interface EventContent {
  readonly body?: Plain;
  readonly changes?: readonly Change[];
}

/**
 * A run of events in packed pieces. Each piece has two lines of JSON: the events without their contents, of which the page makes its
 * diagrams, and the contents. The second is by far the longer one.
 */
export function* packedEvents(events: Iterable<TraceEvent>, pack: Pack): Generator<string> {
  let outlines: object[] = [];
  let contents: EventContent[] = [];
  const piece = (): string => pack(`${toJson(outlines)}\n${toJson(contents)}`);
  for (const event of events) {
    const { changes, ...rest } = event;
    const { body, ...outline } = rest;
    const message = isMessage(event);
    outlines.push(message ? outline : rest);
    contents.push({ ...(message && { body }), ...(changes !== undefined && { changes }) });
    if (outlines.length < PIECE_EVENTS) continue;
    yield piece();
    outlines = [];
    contents = [];
  }
  if (outlines.length > 0) yield piece();
}

/** Is the body of this event the content of a message? */
export function isMessage({ kind }: TraceEvent): boolean {
  return kind === 'send' || kind === 'corrupt';
}

function toJson(value: unknown): string {
  return JSON.stringify(value, encodeSpecial);
}
