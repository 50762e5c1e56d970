import { invariant, type Invariant, type NodeId, type NodeView } from '../../engine/index.js';
import { noWriteIsLost } from '../parts/fenced-storage.js';
import { getOrInsert } from '../parts/maps.js';
import { cluster } from './leadership.js';
import type { SplitBrain } from './shape.js';

type View = NodeView<SplitBrain>;

function withoutQuorum({ quorum }: View['options']): string | null {
  return quorum ? null : 'options.quorum is false';
}

const oneLeaderAnEpoch: Invariant<SplitBrain> = invariant({
  name: 'one leader an epoch',
  says: 'With a quorum, each epoch has at most one leader.',
  source: 'any two majorities share a member, which votes only once per epoch',
  memory: () => new Map<number, NodeId>(),
  disabled: withoutQuorum,
  vacuous: (leaders) => (leaders.size > 0 ? null : 'no leader was elected'),
  afterStep(leaders, { id, durable, volatile }) {
    if (volatile.role !== 'leader') return null;
    const known = getOrInsert(leaders, durable.epoch, () => id);
    return known === id ? null : `${known} and ${id} both became leader in epoch ${durable.epoch}`;
  },
});

const aMajorityElects: Invariant<SplitBrain> = invariant({
  name: 'a majority elects',
  says: 'With a quorum, every leader has received votes from more than half of the cluster.',
  source: 'the definition of a quorum',
  memory: () => ({
    hasLed: false,
    votes: new Map<string, Set<NodeId>>(),
    /** The state of each node when it was last checked. */
    seen: new Map<
      NodeId,
      { readonly epoch: number; readonly vote: View['durable']['vote']; readonly leads: boolean }
    >(),
  }),
  disabled: withoutQuorum,
  vacuous: ({ hasLed }) => (hasLed ? null : 'no leader was elected'),
  afterStep(memory, node) {
    const { votes, seen } = memory;
    const { id, durable, volatile } = node;
    const { epoch, vote } = durable;
    const leads = volatile.role === 'leader';
    const before = seen.get(id);
    if (before !== undefined && before.epoch === epoch && before.vote === vote && before.leads === leads) return null;
    seen.set(id, { epoch, vote, leads });
    if (vote !== null) {
      const key = `${vote.epoch} ${vote.node}`;
      votes.set(key, (votes.get(key) ?? new Set()).add(id));
    }
    if (!leads) return null;
    memory.hasLed = true;
    const voters = [...(votes.get(`${durable.epoch} ${id}`) ?? [])];
    const { length } = cluster(node);
    if (2 * voters.length > length) return null;
    return `${id} became leader in epoch ${durable.epoch} with votes from only ${voters.join(', ')}, which is not a majority of ${length} nodes`;
  },
});

export const invariants: readonly Invariant<SplitBrain>[] = [
  noWriteIsLost<SplitBrain>('the basic requirement for shared storage'),
  oneLeaderAnEpoch,
  aMajorityElects,
];
