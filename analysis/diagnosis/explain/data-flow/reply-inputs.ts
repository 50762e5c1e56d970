import { applyChanges } from '../../../../engine/index.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { writeFact, type Fact } from './fact.js';
import type { NodeState } from './recorded-steps.js';
import type { StepHistory, Write } from './step-history.js';
import { watchCall, type RunFacts } from './watched-call.js';

/** A reply depends on most of its node's state, so only the fields that were set last are shown. */
const FIELDS_MAX = 2;

/**
 * Returns the last writes of the fields on which a reply depends, newest first.
 *
 * The backward search undoes one write at a time, and so misses a field that is set again and again. For example, a
 * leader renews its lease every 40 ms for 90 ms, and would still reply without the last renewal. A field therefore
 * also counts if the reply would differ with the field's initial value.
 */
export function replyInputs(reply: Fact, history: StepHistory, run: RunFacts): Fact[] {
  const { step } = reply;
  const actual = watchCall(step, run);
  const initial = history.stepsOf(step.node.id)[0]!.after;
  const changesReply = (before: NodeState): boolean =>
    reply.observe(watchCall({ ...step, before }, run)) !== reply.observe(actual);
  const isInput = (write: Write): boolean => {
    const path = write.paths[0]!.slice(0, 2);
    const reset = applyChanges(step.before, [{ path, to: valueAt(initial, path) }]) as NodeState;
    return changesReply(history.without(step.before, write)) || changesReply(reset);
  };
  const writes = history.lastWrites(step.node.id, step.event.id, actual.reads);
  const byField = Map.groupBy(writes, ({ paths }) => paths[0]!.slice(0, 2).join('.'));
  return Array.from(byField.values(), ([latest]) => latest!)
    .filter((write) => write.step.event.why !== 'first' && isInput(write))
    .slice(0, FIELDS_MAX)
    .map((write) => ({ ...writeFact(write, step.event.id), isReplyInput: true }));
}
