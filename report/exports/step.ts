import type { TraceEvent } from '../../engine/index.js';

/** True if the event is an effect of the preceding step, such as a send or a mark. */
export function isPartOfStep({ kind, place }: TraceEvent): boolean {
  return kind === 'send' || kind === 'duplicate' || kind === 'corrupt' || kind === 'mark' || place === 'sending';
}
