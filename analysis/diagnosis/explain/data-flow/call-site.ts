import { clone } from '../../../../engine/index.js';
import { framesOf, type StackFrame } from '../../../../base/stack-frames.js';
import type { Fact } from './fact.js';
import type { RecordedStep } from './recorded-steps.js';
import type { ChainLink } from '../narrator.js';
import { stackOfWatchedCall, watchCall, type Access, type Execution, type RunFacts } from './watched-call.js';
import type { Focus, SourcePosition } from './source-position.js';
import { overlaps, startsWith, type Path } from './state-reads.js';
import { watcherStack } from './watcher.js';

let enginePrefixes: readonly string[] | undefined;
let ownFiles: readonly (string | undefined)[] | undefined;

/** Returns the frames of protocol code in the stack of an access, with the handler first. */
function handlerFrames({ stack }: Access): StackFrame[] {
  const own = (ownFiles ??= [stackOfWatchedCall(), watcherStack()].map((error) => framesOf(error)[0]?.file));
  const frames = framesOf(stack);
  const first = frames.findIndex(({ file }) => !own.includes(file));
  // The handler is the last frame above `watchCall`, which called it.
  const caller = frames.findIndex(({ file }, i) => i > first && file === own[0]);
  return frames
    .slice(0, caller < 0 ? undefined : caller)
    .filter(({ file }) => !own.includes(file) && !isInEngine(file))
    .reverse();
}

/** A handler can pass its state to the engine's helpers. In a build, only a stack reveals the file that has them. */
function isInEngine(file: string): boolean {
  // In the sources, the prefix is the engine's whole folder.
  enginePrefixes ??= filesOfHelpers().map((helper) => helper.replace(/content[\\/][\w-]+\.ts$/, ''));
  return enginePrefixes.some((prefix) => file.startsWith(prefix));
}

function filesOfHelpers(): string[] {
  let files: string[] = [];
  clone({
    get probe() {
      files = framesOf(new Error()).map(({ file }) => file);
      return null;
    },
  });
  return files.slice(1, Math.max(1, files.indexOf(files[0]!, 1)));
}

/** Returns the line that a focus selects in an execution with stacks. */
export function lineIn({ accesses }: Execution, focus: Focus): SourcePosition | undefined {
  const access = selectedAccess(accesses, focus);
  const frame = access && handlerFrames(access).at(-1);
  return frame && positionOf(frame);
}

function selectedAccess(accesses: readonly Access[], focus: Focus): Access | undefined {
  const { writes, sends, answers, achieves, reads } = focus;
  if (achieves !== undefined) return accesses.findLast((access) => access.kind === 'write' && !access.wasAchieved);
  if (reads !== undefined) {
    const lastReadOf = (path: Path): Access | undefined =>
      accesses.findLast((access) => access.kind === 'read' && startsWith(access.path.map(String), path.map(String)));
    return lastReadOf(reads) ?? lastReadOf(reads.slice(0, 2));
  }
  const isSelected = (access: Access): boolean => {
    if (access.kind === 'write') return writes !== undefined && overlaps(access.path, writes);
    if (access.kind !== 'effect') return false;
    return answers === undefined
      ? access.effect.name === sends
      : access.effect.kind === 'reply' && access.effect.to === answers;
  };
  return accesses.find(isSelected) ?? accesses.findLast(({ kind }) => kind === 'write') ?? accesses.at(-1);
}

/**
 * Returns the line that reads a field, in the function which acts differently in another execution. If a handler calls
 * `lastIndex(log)` and then refuses a vote, that is the call, and not the line inside the getter.
 */
export function decidingLine(actual: Execution, other: Execution, field: Path): SourcePosition | undefined {
  const actionsOf = ({ accesses }: Execution): StackFrame[][] =>
    accesses.filter(({ kind }) => kind === 'write' || kind === 'effect').map(handlerFrames);
  const taken = actionsOf(actual);
  const others = actionsOf(other);
  // Both executions may run the same lines, such as one that sends a vote or a refusal.
  const omitted = others.find((frames, i) => sharedDepth(frames, taken[i]) < frames.length) ?? others.at(-1);
  const reads = actual.accesses
    .filter((access) => access.kind === 'read' && startsWith(access.path, field))
    .map(handlerFrames)
    .sort((a, b) => sharedDepth(b, omitted) - sharedDepth(a, omitted));
  const [frames = []] = reads;
  const frame = (omitted && frames[sharedDepth(frames, omitted)]) ?? frames.at(-1);
  return frame && positionOf(frame);
}

/** Returns the number of calls with which two stacks both begin. */
function sharedDepth(frames: readonly StackFrame[], others: readonly StackFrame[] = []): number {
  const depth = frames.findIndex(({ file, line }, i) => file !== others[i]?.file || line !== others[i].line);
  return depth < 0 ? frames.length : depth;
}

/** True if the access is the write or the effect that a fact consists of. */
function produces(access: Access, { paths, selects }: Fact): boolean {
  if (paths === undefined) return access.kind === 'effect' && selects!(access.effect);
  return access.kind === 'write' && paths.some((path) => overlaps(path, access.path));
}

/**
 * Adds the positions of a step's handler, and of the statement behind its most relevant fact. There are none if the
 * handler used neither its node nor its message, as when a protocol has no `onStart`.
 */
export function withSource(link: ChainLink, facts: readonly Fact[], run: RunFacts): ChainLink {
  const { step } = facts[0]!;
  const { accesses } = watchCall(step, run, true);
  const handler = accesses[0] && handlerFrames(accesses[0])[0];
  if (handler === undefined) return link;
  const ofFacts = facts.map((fact) => {
    const own = accesses.filter((access) => produces(access, fact));
    return fact.paths === undefined ? own[0] : own.at(-1);
  });
  const access = ofFacts.find((found) => found !== undefined) ?? accesses.findLast(({ kind }) => kind === 'write');
  const frames = access === undefined ? [] : handlerFrames(access);
  const statement = frames.at(-1);
  const caller = statement !== undefined && isSharedHelper(statement, step) ? frames.at(-2) : undefined;
  const source = {
    handler: step.title,
    ...positionOf(handler),
    ...(statement && { statement: positionOf(statement) }),
    ...(caller && { caller: positionOf(caller) }),
  };
  return { ...link, source };
}

/** A shrunk run takes few of the paths to a helper, so its callers are counted in the text of the handlers. */
function isSharedHelper({ function: qualified = '' }: StackFrame, { protocol }: RecordedStep): boolean {
  const name = /[\w$]+$/.exec(qualified)?.[0].replaceAll('$', '\\$');
  if (name === undefined) return false;
  // A compiler may turn the call of an imported function into `(0, _module.name)(…)`.
  const call = new RegExp(`(?<![.\\w$])${name}\\(|\\.${name}\\)\\(`);
  const { onRequest, onMessage, onTimer, onResult } = protocol;
  const handlers = [onRequest, onMessage, onTimer, onResult].flatMap((kind) => Object.values(kind ?? {}) as unknown[]);
  // A handler's own text begins with its name.
  const bodies = handlers.map((handler) => String(handler).replace(/^[^(]*\(/, ''));
  return bodies.filter((body) => call.test(body)).length > 1;
}

export function positionOf({ file, line, column }: Omit<SourcePosition, 'code'>): SourcePosition {
  return { file, line, ...(column !== undefined && { column }) };
}
