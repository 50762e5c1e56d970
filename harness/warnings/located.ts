import { FRAMES_MAX } from '../../base/stack-frames.js';
import type { StackFrame } from '../../engine/index.js';
import { atLine } from '../wording/warning-text.js';
import type { Warning } from '../wording/warning.js';

/** Maps a frame of the code that ran to its source. */
export type Locate = (frame: StackFrame) => StackFrame;

/** Returns the stack of a warning, and the words that name its line. */
export function located(
  frames: Warning['stack'] = [],
  locate: Locate = (frame) => frame,
): Pick<Warning, 'stack'> & { readonly at: string } {
  const stack = frames.map(locate);
  return { at: atLine(stack), ...(stack.length > 0 && { stack: stack.slice(0, FRAMES_MAX) }) };
}
