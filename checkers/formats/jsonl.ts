import type { History, HistoryEvent } from '../../engine/history.js';
import { encodePlain } from '../history/plain-values.js';
import type { LocatedEvent } from './event-shape.js';
import { JsonEvents } from './json-event.js';
import { valueToJson } from './json-value.js';
import { LineSplitter, type Line } from './line-splitter.js';

/** Matches a blank line or a comment (`//`, `#`). */
const BLANK_OR_COMMENT = /^\s*(?:$|#|\/\/)/;

/** Reads splitbrain's JSON lines format from chunks of any size. Blank lines and comment lines are skipped. */
export class JsonlReader {
  private readonly lines: LineSplitter;
  private readonly events = new JsonEvents();

  constructor(lineCharsMax?: number) {
    this.lines = new LineSplitter(lineCharsMax);
  }

  /** @throws FormatError if a line is not a valid event. */
  *push(chunk: string): Generator<LocatedEvent, void> {
    for (const line of this.lines.push(chunk)) if (!BLANK_OR_COMMENT.test(line.text)) yield this.located(line);
  }

  /** Yields the event on the last line if the input does not end with a newline. */
  *end(): Generator<LocatedEvent, void> {
    for (const line of this.lines.end()) if (!BLANK_OR_COMMENT.test(line.text)) yield this.located(line);
  }

  private located(line: Line): LocatedEvent {
    return { event: this.events.read(line), line: line.number };
  }
}

/** Serializes one event as a JSON line, without the newline. */
export function jsonlLine(event: HistoryEvent): string {
  const { index, time, type, process, f, error, node, nodeGroup } = event;
  const [key, value, args, reply, run] = [event.key, event.value, event.args, event.reply, event.run].map((field) =>
    field === undefined ? undefined : valueToJson(encodePlain(field)),
  );
  return JSON.stringify({ index, time, type, process, f, key, value, error, node, nodeGroup, args, reply, run });
}

/** Serializes a history in splitbrain's own format, with one JSON event per line. */
export function writeJsonl(history: History): string {
  return history.map((event) => `${jsonlLine(event)}\n`).join('');
}
