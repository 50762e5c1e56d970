import realProcess from 'node:process';
import { getOrInsert } from '../../../base/maps.js';
import { framesOf, type StackFrame } from '../../../base/stack-frames.js';
import { sourcePosition } from './source-positions.js';
import { pathOfUrl, relativePath, withSlashes } from '../../../base/node/native-paths.js';

const FRAMES_MAX = 100;
/** The caller of a hook is usually within this many frames, and each further frame takes time to read. */
const NEAR_FRAMES = 6;

/** The files that the module loader has compiled for simulated processes. */
export const programFiles = new Set<string>();

/** The program files that are ES modules, which Node names by their URLs. */
export const esModuleFiles = new Set<string>();

/** Set while a compiled program calls a hook. Its frames are not on the stack of JavaScript. */
export const compiledCaller: { frames: (() => StackFrame[]) | null } = { frames: null };

/** Most frames of a stack are in splitbrain's own files, and parsing their URLs takes longer than reading the stack. */
const pathsByUrl = new Map<string, string>();

/** Returns a path relative to the working directory, if it is inside that directory. */
export function shownPath(path: string): string {
  const inside = relativePath(realProcess.cwd(), path);
  return inside.startsWith('../') ? withSlashes(path) : inside;
}

/** Returns a location such as `src/app.js:6`, which is relative to the working directory even if it is outside. */
export function locationText(file: string, line?: number, column?: number): string {
  return [relativePath(realProcess.cwd(), file), line, column].filter((part) => part !== undefined).join(':');
}

/** Returns at most `limit` frames of the current stack, starting with the caller of `callee`. */
export function stackSites(limit: number, callee: (...args: never[]) => unknown): readonly NodeJS.CallSite[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: limit, prepareStackTrace: (_: unknown, sites: unknown) => sites });
  const holder = {} as { readonly stack: readonly NodeJS.CallSite[] };
  Error.captureStackTrace(holder, callee);
  const sites = holder.stack;
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return sites;
}

/** Returns the path of a frame's file, if the frame is in a program or in one of its packages. */
export function programFileOf(site: NodeJS.CallSite): string | undefined {
  const file = pathOf(site.getFileName() ?? '');
  return programFiles.has(file) ? file : undefined;
}

/** Returns the frames of program code on the current stack, innermost first. */
export function programFrames(includesAwaiting: boolean, sites = stackSites(FRAMES_MAX, programFrames)): StackFrame[] {
  if (compiledCaller.frames !== null) return compiledCaller.frames();
  return sites.flatMap((site) => {
    const file = programFileOf(site);
    if (file === undefined || (site.isAsync() && !includesAwaiting)) return [];
    // The code that the loader puts in front of a module's first line has no column.
    if (site.getColumnNumber() === null) return [];
    const position = sourcePosition(file, site.getLineNumber()!, site.getColumnNumber()!);
    return position === undefined ? [] : [{ function: site.getFunctionName() ?? undefined, file, ...position }];
  });
}

/** Returns the frames of program code in the stack of a thrown value. */
export function thrownFrames(error: unknown): StackFrame[] {
  return framesOf(error)
    .map((frame) => ({ ...frame, file: pathOf(frame.file) }))
    .filter(({ file }) => programFiles.has(file));
}

function pathOf(name: string): string {
  return name.startsWith('file:') ? getOrInsert(pathsByUrl, name, () => pathOfUrl(name)) : name;
}

export function isOwn({ file }: StackFrame): boolean {
  return !file.includes('/node_modules/');
}

/** Returns the innermost running frame that belongs to the program itself rather than to a package. */
export function ownFrame(): StackFrame | undefined {
  return programFrames(false).find(isOwn);
}

/** Like `ownFrame` during a call of `hook`. It reads only one frame if the program itself has called the hook. */
export function ownFrameAt(hook: (...args: never[]) => unknown): StackFrame | undefined {
  return programFrames(false, stackSites(1, hook)).find(isOwn) ?? ownFrame();
}

/** Describes the innermost program code on the stack. If that is in a package, it adds the program's own call. */
export function callSite(): string | undefined {
  const near = programFrames(true, stackSites(NEAR_FRAMES, callSite));
  const frames = near.some(isOwn) ? near : programFrames(true);
  const [first, own] = [frames[0], frames.find(isOwn)];
  const position = ({ file, line }: StackFrame): string => locationText(file, line);
  if (first === undefined) return undefined;
  return own === undefined || own === first ? position(first) : `${position(first)} (called from ${position(own)})`;
}
