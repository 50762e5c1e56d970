import { formatSeconds } from '../base/format-time.js';
import { isRecord } from '../base/objects.js';
import { formatValue } from '../engine/content/format-plain.js';
import { agreedLeader, invariant, type Invariant, type Micros, type NodeView } from '../engine/index.js';
import { ELECTION_RULES } from '../engine/programs/election-rules.js';
import { UsageError } from '../base/errors.js';
import { formatDuration, ms } from '../engine/time.js';
import { termination } from './javascript/globals/process-exit.js';
import { exposers } from './javascript/process/exposed-state.js';
import { ProgramSystem } from './program-system.js';
import type { ProgramsDefinition, ProgramsShape } from './programs-definition.js';
import { POLL_INTERVAL_MS, type StatusRoute } from './system/roles/status-route.js';

type State = NodeView<ProgramsShape>['volatile'];

/** In such a role, a node may expose the term that it proposes, and give it up again. */
const PRE_VOTE_ROLE = /pre[-_ ]?(candidate|vot|elect)|prospective/i;
const NON_LEADING_ROLE = /follower|candidate/i;
/** An answer that a node has kept for this many intervals was also its answer while all others were asked. */
const STABLE_INTERVALS = 2;

/** Returns the latest answer of a node's status route. */
export function sampleIn(state: State): State | undefined {
  // A campaign reports each field that an invariant has read and no node had.
  const polled = Object.hasOwn(state, 'polled') ? state['polled'] : undefined;
  return isRecord(polled) ? (polled as State) : undefined;
}

/** Returns the one source of a node's role, term and leader. A mixture could pair an old role with a new term. */
export function electionStateOf(state: State): State {
  return sampleIn(state) ?? state;
}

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
  afterStep(memory, { id, incarnation, volatile }, world) {
    const { role, term } = electionStateOf(volatile);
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
export function agreedLeaderChecks(
  selected: ProgramsDefinition['agreedLeader'] = false,
  status?: StatusRoute,
): Invariant<ProgramsShape>[] {
  if (selected === false) return [];
  const options = selected === true ? {} : selected;
  if (status?.leader === undefined) return [agreedLeader(({ id, volatile }) => leaderIn(volatile, id), options)];
  const nodes = options.nodes ?? (typeof status.port === 'object' ? Object.keys(status.port) : undefined);
  const check = agreedLeader(polledLeader, { ...options, ...(nodes && { nodes }) });
  return [onStableSamples(check, ms(status.everyMs ?? POLL_INTERVAL_MS), nodes)];
}

interface SampleMemory {
  /** The memory of the wrapped check. */
  readonly own: unknown;
  readonly answers: Map<string, string | null | undefined>;
  changedAt: Micros;
  /** The reason why a disagreement proves nothing. */
  doubt: string | null;
}

/**
 * Keeps samples from proving what they cannot. If n1 says "I lead" at 9.6 s, hands over, and n2 says the same at 9.9 s,
 * the two never led at once. A disagreement therefore counts only if every node has since repeated its answer.
 *
 * @throws UsageError if the polls are too rare for that
 */
function onStableSamples(
  check: Invariant<ProgramsShape>,
  interval: Micros,
  nodes: readonly string[] | undefined,
): Invariant<ProgramsShape> {
  const intervalMax = check.settlingTime! / STABLE_INTERVALS;
  if (interval > intervalMax) {
    const expected = `at most half of agreedLeader.withinMs, which is ${formatDuration(intervalMax)}`;
    throw new UsageError('programs', `status.everyMs: expected ${expected}, got ${formatDuration(interval)}`);
  }
  return invariant<ProgramsShape, SampleMemory>({
    ...check,
    memory: () => ({
      own: check.memory?.(),
      answers: new Map(),
      changedAt: 0,
      doubt: null,
    }),
    afterStep(memory, node, world) {
      const answer = polledLeader(node);
      if (answer !== memory.answers.get(node.id)) memory.changedAt = world.now;
      memory.answers.set(node.id, answer);
      return check.afterStep(memory.own, node, world);
    },
    atEnd(memory, world) {
      const message = check.atEnd!(memory.own, world);
      if (typeof message !== 'string') return null;
      const asked = world.nodes.filter(({ id, up }) => up && nodes?.includes(id) !== false);
      const silent = asked.find((node) => sampleIn(node.volatile) !== undefined && polledLeader(node) === undefined);
      if (silent !== undefined)
        memory.doubt = `the status route of ${silent.id} gave no answer with its leader in the end`;
      else if (world.now - memory.changedAt < STABLE_INTERVALS * interval)
        memory.doubt = 'the answers of the status route were still changing in the end';
      return memory.doubt === null ? message : null;
    },
    overtime: ({ own }, world) => check.overtime?.(own, world) ?? 0,
    vacuous: ({ own, doubt }, world) => doubt ?? check.vacuous!(own, world),
  });
}

function polledLeader({ id, volatile }: NodeView<ProgramsShape>): string | null | undefined {
  return leaderIn(sampleIn(volatile) ?? {}, id);
}

/** A library may update `leader` only when it hears from another node, so the role decides whether the node leads. */
function leaderIn({ role, leader }: State, id: string): string | null | undefined {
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
  if (process === undefined || process.local(termination).isRequested) return false;
  return process.host.status === undefined ? process.local(exposers).length > 0 : process.descendants.size === 0;
}
