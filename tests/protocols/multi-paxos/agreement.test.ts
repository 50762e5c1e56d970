import { expect, it } from 'vitest';
import { agreement } from '../../../protocols/multi-paxos/invariants.js';

/** `slots` has one letter for each slot from 1 on, which names its command. A dot is a slot without an entry. */
function learner(id: string, slots: string, executed: number, snapshotSlot = 0) {
  const entries = [...slots].map((ref, i) => [i + 1, { command: { op: 'noop' }, session: null, ref }] as const);
  const chosen = new Map(entries.filter(([, { ref }]) => ref !== '.'));
  const snapshot = snapshotSlot === 0 ? null : { slot: snapshotSlot };
  return { id, durable: { snapshot }, volatile: { executed, chosen } };
}

it.each([
  ['in order', [learner('n2', 'a', 1), learner('n2', 'abX', 3)], 3],
  ['beyond a gap', [learner('n2', 'a', 1), learner('n2', 'ab.X', 2)], 4],
  ['in a slot that was already beyond a gap', [learner('n2', 'a..d', 1), learner('n2', 'ab.X', 2)], 4],
  ['in a step that discards an old slot', [learner('n2', 'a', 1), learner('n2', '.b.X', 2, 2)], 4],
  ['after a restart', [learner('n2', 'abc', 3), learner('n2', '', 0), learner('n2', 'X', 1)], 1],
])('Agreement notices a different command that is learned %s', (_, states, slot) => {
  const memory = agreement.memory();
  const messages = [learner('n1', 'abcd', 4), ...states].map((view) => agreement.afterStep(memory, view, undefined));
  expect(messages.filter((message) => message !== null)).toEqual([expect.stringContaining(`for slot ${slot}:`)]);
});
