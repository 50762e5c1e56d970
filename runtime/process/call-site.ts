import { relative, sep } from 'node:path';
import realProcess from 'node:process';
import { fileURLToPath } from 'node:url';
import { framesOf, type StackFrame } from '../../engine/stack-frames.js';

const FRAMES_MAX = 100;

/** The files that the module loader has compiled for simulated processes. */
export const programFiles = new Set<string>();

/** Returns a path relative to the working directory, if it is inside that directory. */
export function shownPath(path: string): string {
  const inside = relative(realProcess.cwd(), path);
  return inside.startsWith(`..${sep}`) ? path : inside;
}

/** Returns the frames of program code on the current stack, innermost first. */
export function programFrames(): StackFrame[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  // Packages such as depd replace the format of stack traces.
  Object.assign(Error, { stackTraceLimit: FRAMES_MAX, prepareStackTrace: undefined });
  const frames = framesOf(new Error('call site'));
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return frames.filter(({ file }) => programFiles.has(file.startsWith('file:') ? fileURLToPath(file) : file));
}

/** Describes the innermost program code on the stack. If that is in a package, it adds the program's own call. */
export function callSite(): string | undefined {
  const frames = programFrames();
  const own = frames.find(({ file }) => !file.includes(`${sep}node_modules${sep}`));
  const position = ({ file, line }: StackFrame): string => `${shownPath(file)}:${line}`;
  if (frames[0] === undefined) return undefined;
  return own === undefined || own === frames[0]
    ? position(frames[0])
    : `${position(frames[0])} (called from ${position(own)})`;
}
