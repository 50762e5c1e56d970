import type { TraceEvent } from './record.js';

/** Matches "Select Graphic Rendition" (ECMA-48, section 8.3.117), which sets colours and styles. */
export const COLOUR_CODE = new RegExp(String.raw`${'\u001b'}\[[\d;:]*m`, 'g');

/**
 * Returns the lines that a program printed during the step that an event began, without colour codes. They are
 * untrusted text, and may contain other control characters.
 */
export function outputLines({ output = '' }: TraceEvent): string[] {
  // Go indents its tracebacks with a tab, which reports would show as an escape sequence.
  const text = output.replace(COLOUR_CODE, '').replace(/^\t/gm, '    ');
  return text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/);
}

/**
 * Labels a note of the runtime that a reader could mistake for the program's output. The prefix is only for people: a
 * program may print it too, so code recognizes notes by `TraceEvent.notes`.
 */
export function withNotePrefix(text: string): string {
  return `note: ${text}`;
}

/** Like `outputLines`, without the runtime's notes. A note may follow a line that the program has not finished. */
export function printedLines(event: TraceEvent): string[] {
  const { output = '', notes = [] } = event;
  return outputLines({ ...event, output: notes.reduce((rest, note) => rest.replace(`${note}\n`, ''), output) });
}
