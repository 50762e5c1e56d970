import { framesOf, type StackFrame } from '../../../engine/stack-frames.js';
import type { Fact } from './fact.js';
import type { Execution } from './probe.js';
import type { SourcePosition, StepSource } from './source-position.js';
import { overlaps } from './state-reads.js';
import { watcherStack } from './watcher.js';

/**
 * Locates a step's handler and the statement behind its most relevant fact. Returns undefined if the handler used
 * neither its node nor its message, as when a protocol has no `onStart`.
 *
 * @param execution an execution with stacks
 */
export function sourceOf(facts: readonly Fact[], { entry, writes, effects }: Execution): StepSource | undefined {
  const own = [entry, watcherStack()].map((error) => framesOf(error)[0]?.file);
  const frames = framesOf(entry);
  const first = frames.findIndex(({ file }) => !own.includes(file));
  // The handler is the last frame above the probe that called it.
  const caller = frames.findIndex(({ file }, i) => i > first && file === own[0]);
  const handler = frames.slice(0, caller < 0 ? undefined : caller).findLast(({ file }) => !own.includes(file));
  if (handler === undefined) return undefined;
  const stacks = facts.map(({ paths, selects }) =>
    paths === undefined
      ? effects.find(selects!)
      : writes.findLast(({ path }) => paths.some((one) => overlaps(one, path))),
  );
  const statement = framesOf((stacks.find((found) => found !== undefined) ?? writes.at(-1))?.stack).find(
    ({ file }) => !own.includes(file),
  );
  return {
    handler: facts[0]!.step.title,
    ...positionOf(handler),
    ...(statement && { statement: positionOf(statement) }),
  };
}

export function positionOf({ file, line, column }: StackFrame): SourcePosition {
  return { file, line, column };
}
