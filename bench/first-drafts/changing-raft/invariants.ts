// A crash may undo a step that is not yet synced, so these invariants remember only synced terms and entries.
import { invariant, type Invariant, type NodeId } from 'splitbrain';
import { entryAt } from './log.js';
import type { ChangingRaft } from './shape.js';

export const electionSafety: Invariant<ChangingRaft> = invariant({
  name: 'Election Safety',
  says: 'A term has at most one leader.',
  memory: () => new Map<number, NodeId>(),
  afterStep(leaders, node) {
    if (!node.up || node.volatile.role !== 'leader') return null;
    const { term } = node.durable;
    if (node.synced.term !== term) return null;
    if (!leaders.has(term)) leaders.set(term, node.id);
    return leaders.get(term) === node.id ? null : `${leaders.get(term)} and ${node.id} both lead term ${term}`;
  },
});

export const stateMachineSafety: Invariant<ChangingRaft> = invariant({
  name: 'State Machine Safety',
  says: 'All nodes commit the same entry at an index.',
  memory: () => new Map<number, number | undefined>(),
  afterStep(terms, node) {
    if (!node.up) return null;
    for (let index = node.durable.snapshot.index + 1; index <= node.volatile.commit; index++) {
      const term = entryAt(node.durable, index)?.term;
      if (!terms.has(index) && entryAt(node.synced, index)?.term === term) terms.set(index, term);
      if (terms.has(index) && terms.get(index) !== term)
        return `${node.id} has term ${term} at the committed index ${index}, which had term ${terms.get(index)}`;
    }
    return null;
  },
});
