import type { TraceEvent } from '../../engine/index.js';

/** What a step sends and marks follows it in the trace. */
export function isPartOfStep({ kind, place }: TraceEvent): boolean {
  return kind === 'send' || kind === 'duplicate' || kind === 'corrupt' || kind === 'mark' || place === 'sending';
}
