// A crash may undo a step that is not yet synced, so these invariants remember only synced terms and entries.
import { invariant, type Invariant, type NodeId } from 'splitbrain';
import { idAt } from './replication.js';
import type { ApplyTimeRaft } from './shape.js';

export const electionSafety: Invariant<ApplyTimeRaft> = invariant({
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

export const stateMachineSafety: Invariant<ApplyTimeRaft> = invariant({
  name: 'State Machine Safety',
  says: 'All nodes commit the same entry at an index.',
  memory: () => ({ terms: new Map<number, number>(), checked: new Map<NodeId, number>() }),
  afterStep({ terms, checked }, node) {
    const { log, commit } = node.synced;
    for (let index = (checked.get(node.id) ?? 0) + 1; index <= commit; index++) {
      const { term } = idAt(log, index);
      if (!terms.has(index)) terms.set(index, term);
      if (terms.get(index) !== term)
        return `${node.id} has term ${term} at the committed index ${index}, which had term ${terms.get(index)}`;
    }
    checked.set(node.id, commit);
    return null;
  },
});
