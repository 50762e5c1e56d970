import type { DeepReadonly, NodeId } from '../../engine/index.js';
import { commandText, type FigureOf } from '../parts/figure.js';
import type { Raft, RaftDurable, RaftVolatile } from './shape.js';

/** Shows a server's log as in Figure 6. Entries are coloured by term, and committed entries have a solid border. */
export const raftFigure: FigureOf<Raft> = ({ id, durable, volatile }) => {
  const { log, votedFor, snapshot, currentTerm } = durable;
  const cells = log.map(({ index, term, command }) => ({
    text: commandText(command),
    group: term,
    isFinal: volatile !== null && index <= volatile.commitIndex,
  }));
  return {
    facts: {
      'voted for': votedFor?.term === currentTerm ? votedFor.candidate : null,
      snapshot: snapshot === null ? null : `up to index ${snapshot.lastIncludedIndex}`,
    },
    rows: [{ first: log[0]?.index ?? 1, cells }],
    waits: volatile === null ? [] : waitsOf(id, durable, volatile),
  };
};

function waitsOf(id: NodeId, durable: DeepReadonly<RaftDurable>, volatile: DeepReadonly<RaftVolatile>): string[] {
  const { role, votes, commitIndex, progress } = volatile;
  if (role === 'candidate' || role === 'pre-candidate')
    return [`not yet leader: needs votes from a majority, received from ${votes.join(', ')} so far`];
  // A new or deposed leader may not have learned of a commit, so the text says only what this one knows.
  const next = durable.log.find(({ index }) => index > commitIndex);
  if (role !== 'leader' || next === undefined) return [];
  const { voters = [], oldVoters = null } = volatile.configurations.at(-1)?.configuration ?? {};
  const holders = (index: number): NodeId[] =>
    [...new Set([...voters, ...(oldVoters ?? [])])].filter(
      (voter) => voter === id || (progress[voter]?.matchIndex ?? 0) >= index,
    );
  const isOnMajorities = [voters, oldVoters ?? voters].every(
    (group) => 2 * holders(next.index).filter((holder) => group.includes(holder)).length > group.length,
  );
  // Section 5.4.2 and Figure 8.
  if (isOnMajorities)
    return [
      `entry ${next.index} is not known to be committed: it is from term ${next.term} and must wait until an entry from term ${durable.currentTerm} is on a majority`,
    ];
  const group = oldVoters === null ? 'a majority' : 'a majority of both the old and the new voters';
  const known = holders(next.index).join(', ');
  return [
    `entry ${next.index} is not known to be committed: needs to be stored on ${group}, confirmed on ${known || 'no server'} so far`,
  ];
}
