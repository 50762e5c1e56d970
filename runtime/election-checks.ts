import { formatValue } from '../engine/content/format-plain.js';
import { agreedLeader, invariant, type Invariant, type Micros, type NodeView } from '../engine/index.js';
import { ELECTION_RULES } from '../engine/programs/election-rules.js';
import { formatSeconds } from '../engine/time.js';
import { termination } from './javascript/globals/process-exit.js';
import { exposers } from './javascript/process/exposed-state.js';
import { ProgramSystem } from './program-system.js';
import type { ProgramsDefinition, ProgramsShape } from './programs-definition.js';

/** In such a role, a node may expose the term that it proposes, and give it up again. */
const PRE_VOTE_ROLE = /pre[-_ ]?(candidate|vot|elect)|prospective/i;
const NON_LEADING_ROLE = /follower|candidate/i;

interface HeldTerm {
  readonly term: number | bigint;
  readonly since: Micros;
  readonly incarnation: number;
}

/**
 * Figure 2 of the Raft paper: `currentTerm` increases monotonically. Deviation: a restart may lower it, because it is safe
 * to store a term only with the next vote or entry.
 */
export const termOrder: Invariant<ProgramsShape> = invariant({
  name: ELECTION_RULES.term,
  says: 'The term of a running node never falls.',
  isCheckedByRuntime: true,
  whileDown: false,
  memory: () => ({ held: new Map<string, HeldTerm>(), hasCompared: false }),
  afterStep(memory, { id, incarnation, volatile: { role, term } }, world) {
    if (typeof term !== 'number' && typeof term !== 'bigint') return null;
    const held = memory.held.get(id);
    const before = held?.incarnation === incarnation ? held : undefined;
    if (term === before?.term || PRE_VOTE_ROLE.test(String(role)) || !exposesLiveState(id)) return null;
    memory.held.set(id, { term, since: world.now, incarnation });
    if (before === undefined) return null;
    memory.hasCompared = true;
    if (term >= before.term) return null;
    const reached = `${id} reached term ${before.term} at ${formatSeconds(before.since)}`;
    return `${reached}, and fell back to term ${term} at ${formatSeconds(world.now)} without a restart`;
  },
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no running node exposed two different numbers as its term'),
});

/** Figure 2 of the Raft paper, RequestVote RPC, receiver rule 2, with `votedFor` as persistent state. */
export const singleVote: Invariant<ProgramsShape> = invariant({
  name: ELECTION_RULES.vote,
  says: 'A node votes for one candidate in a term, also across restarts.',
  isCheckedByRuntime: true,
  whileDown: false,
  memory: () => ({ hasVotes: false }),
  afterStep(memory, { id }) {
    const votes = ProgramSystem.entered.votes(id);
    memory.hasVotes ||= votes !== undefined;
    return votes?.conflict;
  },
  vacuous: ({ hasVotes }) => (hasVotes ? null : 'no node called splitbrain.voted'),
});

/** Returns the invariant that a definition's `agreedLeader` selects, if any. */
export function agreedLeaderChecks(selected: ProgramsDefinition['agreedLeader'] = false): Invariant<ProgramsShape>[] {
  if (selected === false) return [];
  return [agreedLeader(exposedLeader, selected === true ? {} : selected)];
}

/** A library may update `leader` only when it hears from another node, so the role decides whether the node leads. */
function exposedLeader({ id, volatile: { role, leader } }: NodeView<ProgramsShape>): string | null | undefined {
  if (leader === undefined) return undefined;
  const roleName = typeof role === 'string' ? role : '';
  if (roleName.toLowerCase() === 'leader') return id;
  if (leader === id && NON_LEADING_ROLE.test(roleName)) return null;
  return leader === null || typeof leader === 'string' ? leader : formatValue(leader);
}

/**
 * A library that is shutting down may report term 0, a line of a log may be late, and a child process may restart while
 * its node keeps running.
 */
function exposesLiveState(node: string): boolean {
  const process = ProgramSystem.entered.runningProcess(node);
  return process !== undefined && process.local(exposers).length > 0 && !process.local(termination).isRequested;
}
