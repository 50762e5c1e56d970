import type { TraceEvent } from '../../engine/index.js';

/**
 * Returns the lines that a program printed during the step that an event began. They are untrusted text, and may
 * contain control characters.
 */
export function outputLines({ output }: TraceEvent): string[] {
  return output === undefined || output === '' ? [] : output.replace(/\r?\n$/, '').split(/\r?\n/);
}
