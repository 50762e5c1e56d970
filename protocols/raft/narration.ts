import type { NodeId, PicturedNode, Plain } from '../../engine/index.js';
import { commandText } from '../parts/figure.js';
import {
  ELECTION_TIMEOUT,
  includesMajority,
  listed,
  majorityTally,
  sentences,
  type DetailedCaption,
  type NarratedStep,
  type Narration,
  type StepCaption,
} from '../parts/narration.js';
import { raftConclusion, votersOf } from './conclusion.js';
import { LOG_BEHIND } from './election.js';
import { discardCaption, followerCaption, leaderCaption } from './log-captions.js';
import { splitVoteCaption } from './split-vote.js';
import { firstUnanswered } from './replication.js';
import type { Entry, Raft } from './shape.js';

type RaftStep = NarratedStep<Raft>;
type EntryId = Pick<Entry, 'term' | 'index'>;

export const raftNarration: Narration<Raft> = {
  problem: 'the servers must agree on one log of writes, even if some of them crash',
  caption: (step, reaches) =>
    discardCaption(step) ??
    splitVoteCaption(step, reaches) ??
    lostElectionCaption(step, reaches) ??
    electionCaption(step) ??
    voteCaption(step) ??
    (step.after.volatile.role === 'leader' ? leaderCaption(step) : followerCaption(step)) ??
    (hasOtherMark(step) ? undefined : null),
  labels: {
    RequestVote: ({ term }) => `term ${term}`,
    RequestVoteReply: ({ term, voteGranted }) => (voteGranted ? `yes, term ${term}` : { refusal: `no, term ${term}` }),
    PreVote: ({ term }) => `term ${term}?`,
    PreVoteReply: ({ voteGranted }) => (voteGranted ? 'yes' : { refusal: 'no' }),
    AppendEntries: ({ term, entries }) => (entries.length === 0 ? `term ${term}` : entriesText(entries)),
    AppendEntriesReply: ({ success, matchIndex, term }) =>
      success ? `has up to ${matchIndex}` : { refusal: `no, term ${term}` },
    InstallSnapshot: ({ snapshot }) => `up to ${snapshot.lastIncludedIndex}`,
  },
  glossary: {
    term: 'A term is a numbered period with at most one leader. Each election begins a new term',
    majority: 'A majority is more than half of the servers, so any two majorities share a server',
    split: 'Each server draws its timeout at random, so the next election will probably have only one candidate',
    noop: 'Each server keeps a log of numbered entries. A new leader begins with a noop, an entry that changes nothing',
    commits: 'A committed entry can no longer be lost, so the servers may apply it',
    appends:
      'For each follower, the leader notes the last entry that it has confirmed (matchIndex) and the next one to send ' +
      '(nextIndex)',
  },
  conclusion: raftConclusion,
  lessons: { progress: raftConclusion },
  consequences: {
    durability:
      'The server may vote twice in a term, or help to elect a leader that lacks committed entries. ' +
      'A leader does not resend acknowledged entries',
    restart: 'The log stays safe, but nothing can be committed without a majority',
  },
  facts: ({ durable: { currentTerm, votedFor } }) => ({
    'voted for': votedFor?.term === currentTerm ? votedFor.candidate : null,
  }),
  table({ id, volatile: { role, progress } }, nodes) {
    // The indexes would only distract from the first election.
    if (!nodes.some(hasCommands)) return null;
    const followers = Object.entries(progress)
      .filter(([peer]) => peer !== id)
      // The leader advances `nextIndex` when it sends entries. In Figure 2, it waits for their acknowledgement.
      .map(
        ([peer, one]) =>
          [peer, { nextIndex: firstUnanswered(one) ?? one.nextIndex, matchIndex: one.matchIndex }] as const,
      );
    return role === 'leader' ? { title: `leader ${id}`, columns: Object.fromEntries(followers) } : null;
  },
  storedValue: (node, key) => unappliedWrite(node, key)?.value ?? node.volatile?.machine.data.get(key),
  isUncommitted: (node, key) => node.volatile !== null && unappliedWrite(node, key) !== undefined,
  timeouts: { election: ELECTION_TIMEOUT },
  tally(node, { inbox }) {
    const { role, votes, preVoteAskedAt } = node.volatile;
    if (role !== 'candidate' && role !== 'pre-candidate') return null;
    const refusals = inbox.filter((reply) =>
      role === 'candidate'
        ? reply.type === 'RequestVoteReply' && !reply.voteGranted && reply.term === node.durable.currentTerm
        : reply.type === 'PreVoteReply' && !reply.voteGranted && reply.askedAt === preVoteAskedAt,
    );
    const voters = node.volatile.configurations.at(-1)?.configuration.voters ?? [];
    const refused = refusals.map(({ sender }) => sender);
    return majorityTally(role === 'candidate' ? 'votes' : 'pre-votes', votes, refused, voters.length);
  },
};

function hasCommands({ durable: { log, snapshot } }: PicturedNode<Raft>): boolean {
  return snapshot !== null || log.some(({ command }) => command.op !== 'noop');
}

/** Returns the latest write to a key that a server has in its log, but has not applied. */
function unappliedWrite({ durable, volatile }: PicturedNode<Raft>, key: string): { readonly value: Plain } | undefined {
  return durable.log
    .flatMap(({ index, command }) => (index > (volatile?.lastApplied ?? 0) && command.op === 'write' ? command : []))
    .findLast((write) => write.key === key);
}

function victoryCaption({ id, before, after, nodes, message }: RaftStep): StepCaption {
  if (message === undefined) return { routine: `${id} is the only voter, so it becomes the leader at once` };
  const voters = [...(before.volatile?.votes ?? []), message.sender];
  const rival = nodes.find((other) => other.id !== id && other.volatile?.role === 'leader');
  const repeated = voters.filter((voter, i) => voters.indexOf(voter) < i);
  const victory = `becomes the leader of term ${after.durable.currentTerm}`;
  const often = new Set(repeated).size === repeated.length ? 'twice' : 'several times';
  const text =
    repeated.length === 0
      ? `${id} has votes from a majority (${listed(voters)}) and ${victory}`
      : `${id} counts the vote of ${listed(repeated)} ${often}, and ${victory} with ${new Set(voters).size} of ${votersOf(after).length} servers`;
  return { decisive: rival === undefined ? text : `${text}, while ${rival.id} still believes that it leads` };
}

function electionCaption(step: RaftStep): StepCaption {
  const { id, before, after, marks, timer } = step;
  const term = after.durable.currentTerm;
  const was = before.volatile?.role;
  if (marks.has('became-leader')) return victoryCaption(step);
  if (marks.has('became-candidate')) {
    if (timer === undefined) return `${id} starts an election and is asking for votes in term ${term}`;
    if (was === 'candidate')
      return `${id} did not win a majority in time, and is asking for votes again in term ${term}`;
    return `${id} timed out and is asking for votes in term ${term}`;
  }
  if (marks.has('became-pre-candidate')) {
    const text = `${id} timed out and is asking whether it could win an election`;
    return was === 'pre-candidate' ? { routine: text } : text;
  }
  if (was === 'leader' && after.volatile.role !== 'leader') {
    const isDeposed = term > before.durable.currentTerm;
    return isDeposed
      ? sentences(`${id} learns of the newer term ${term} and steps down as leader`, hopelessRivalText(step))
      : `${id} steps down as leader`;
  }
  return undefined;
}

/** Says so if the election restriction (§5.4.1) denies a majority to the candidate that has deposed a leader. */
function hopelessRivalText({ message, nodes, after, marks }: RaftStep): string | null {
  // A planted bug or a fork may lack the restriction.
  if (marks.has('vote-granted')) return null;
  const rival = nodes.find(({ id }) => id === message?.sender);
  if (rival?.volatile?.role !== 'candidate' || rival.durable.currentTerm !== after.durable.currentTerm) return null;
  const supporters = nodes.filter((node) => !isOlder(lastEntryOf(rival), lastEntryOf(node))).map(({ id }) => id);
  return includesMajority(supporters, votersOf(after))
    ? null
    : `${rival.id} has that term, but its log is too old to win an election`;
}

/** Says that a refused candidate cannot win, if the logs of the servers that it reaches deny it a majority. */
function lostElectionCaption(
  { id, message, after, nodes }: RaftStep,
  reaches: (peer: string) => boolean,
): DetailedCaption | undefined {
  if (message?.type !== 'RequestVoteReply' || message.voteGranted || after.volatile.role !== 'candidate')
    return undefined;
  const term = after.durable.currentTerm;
  const voters = votersOf(after);
  const supporters = nodes
    .filter((node) => voters.includes(node.id) && !isOlder(lastEntryOf(after), lastEntryOf(node)))
    .filter((node) => reaches(node.id) || after.volatile.votes.includes(node.id))
    .map((node) => node.id);
  if (message.term !== term || includesMajority(supporters, voters)) return undefined;
  if (!voters.some((voter) => reaches(voter) && !supporters.includes(voter as NodeId))) return undefined;
  const others = supporters.filter((other) => other !== id);
  const support =
    others.length === 0
      ? 'only its own'
      : `only its own and ${others.length === 1 ? 'that' : 'those'} of ${listed(others)}`;
  const decisive = `${id} cannot win: it needs ${Math.floor(voters.length / 2) + 1} votes, and can get ${support}. The other servers that it reaches have more up-to-date logs`;
  return { caption: { decisive }, topic: `${id} cannot win` };
}

function lastEntryOf({ durable: { log, snapshot } }: PicturedNode<Raft>): EntryId {
  return log.at(-1) ?? { term: snapshot?.lastIncludedTerm ?? 0, index: snapshot?.lastIncludedIndex ?? 0 };
}

function isOlder(a: EntryId, b: EntryId): boolean {
  return (a.term - b.term || a.index - b.index) < 0;
}

/** True if Figure 2, or the rule that protects a working leader, lets the server refuse the request. */
function mayRefuse({ before, after, message }: RaftStep): boolean {
  if (message?.type !== 'RequestVote') return true;
  const { currentTerm, votedFor } = after.durable;
  const leader = before.volatile?.leader ?? message.sender;
  const isIgnored = leader !== message.sender && before.durable.currentTerm === currentTerm;
  const hasVoted = votedFor?.term === currentTerm && votedFor.candidate !== message.sender;
  const isBehind = isOlder({ term: message.lastLogTerm, index: message.lastLogIndex }, lastEntryOf(after));
  return message.term < currentTerm || isIgnored || hasVoted || isBehind;
}

function voteCaption(step: RaftStep): StepCaption {
  const { id, before, after, nodes, marks, message } = step;
  const term = after.durable.currentTerm;
  const refusal = marks.get('rejected-vote') ?? marks.get('rejected-pre-vote');
  if (refusal !== undefined) {
    if (!mayRefuse(step)) return `${id} refuses to vote for ${message?.sender}, although Raft’s rules allow the vote`;
    const text = `${id} refuses to vote for ${message?.sender}, because ${refusal.why}`;
    return refusal.why === LOG_BEHIND && marks.has('rejected-vote') ? text : { routine: text };
  }
  if (marks.has('vote-granted')) {
    if (before.durable.votedFor?.term === term && before.durable.votedFor.candidate === message?.sender)
      return { routine: `${id} gets the request of ${message.sender} again, and repeats its vote` };
    const text = `${id} votes for ${message?.sender}`;
    // Playback waits for the votes only until the first leader has been elected.
    if (nodes.some(({ durable }) => durable.log.length > 0 || durable.snapshot !== null)) return { routine: text };
    const voters = nodes.filter(
      ({ durable: { votedFor } }) => votedFor?.term === term && votedFor.candidate === message?.sender,
    );
    return voters.length > 2 ? `${text} too` : `${text}, the first to ask it in term ${term}`;
  }
  if (before.volatile?.role === 'candidate' && after.volatile.role === 'follower') {
    return `${id} hears from ${message?.sender} in term ${term} and gives up its candidacy`;
  }
  return undefined;
}

/** True for the marks of snapshots, damaged logs, membership changes and transfers, which get generic captions. */
function hasOtherMark({ marks }: RaftStep): boolean {
  return [...marks.keys()].some((name) =>
    /snapshot|compacted|dropped|configuration|catch-up|caught-up|change|removed|transfer/.test(name),
  );
}

function entriesText(entries: readonly Entry[]): string {
  const { index, command } = entries[0]!;
  return entries.length === 1 ? `#${index} ${commandText(command)}`.trim() : `#${index} to #${entries.at(-1)!.index}`;
}
