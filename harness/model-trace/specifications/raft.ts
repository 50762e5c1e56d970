import type { NodeView } from '../../../engine/index.js';
import type { Raft } from '../../../protocols/raft/protocol.js';
import type { MessageInFlight, StillRun } from '../../script/scripted-run.js';
import {
  raftState,
  raftStep,
  type AppendEffect,
  type AppendRequest,
  type AppendResponse,
  type RaftState,
  type RaftStep,
  type VoteRequest,
  type VoteResponse,
} from './raft-steps.js';
import type { Compared, Move, Specification, SpecificationTrace, Translation } from './specification.js';

type Messages = Raft['messages'];
type InFlight<Type extends keyof Messages> = Omit<MessageInFlight, 'body'> & { readonly body: Messages[Type] };
type Translated = Omit<Move, 'action'>;

/** The model's terms start at 1, and the protocol's at 0. */
const TERM_OFFSET = 1;

const LIMITS = {
  ownVote: ['A candidate votes for itself at once, so it cannot vote for another server in that term.'],
  noOp: [
    'A new leader appends a no-op at once.',
    'In the model it appended nothing in its term, so the logs now differ.',
  ],
  truncation: ['A follower removes conflicting entries and appends the new one in a single step.'],
  backOff: [
    'A leader skips back by whole terms after a rejection, and sent no such request before it lost its leadership.',
  ],
  matchIndex: ["A leader's matchIndex never decreases, so a stale response cannot delay a commit."],
};

/** Ongaro's raft.tla. */
export const raftSpecification: Specification<RaftState> = {
  name: 'raft',
  title: "Ongaro's raft.tla",
  actions: [
    ...['Restart', 'Timeout', 'RequestVote', 'BecomeLeader', 'ClientRequest', 'AdvanceCommitIndex', 'AppendEntries'],
    ...['Receive', 'DuplicateMessage', 'DropMessage'],
  ],
  servers: 'currentTerm',
  state: raftState,
  // The model sends one entry at a time, and has no snapshots.
  settings: ({ servers, states }) => ({
    protocol: 'raft',
    nodes: servers,
    options: { entriesPerAppendMax: 1, snapshotAfter: states.length + 1 },
  }),
  translate: (trace, run) => new RaftTranslation(trace, run),
};

/**
 * The protocol sends its messages earlier than the model does, so each delivery picks the message in flight that has the
 * content of the model's. It delivers a copy, because the model may send or duplicate that message again. A leader's
 * no-op stands for the first entry of its term, so both logs have the same indexes.
 */
class RaftTranslation implements Translation {
  readonly partial = {
    'the values in log': 'only the terms of the entries are compared',
    'most of messages': 'only the answers to requests are compared',
    'commitIndex between steps AdvanceCommitIndex': 'the protocol advances it earlier',
  };
  /** The servers that have taken UpdateTerm, but have not yet handled the message. The protocol does both in one step. */
  private readonly behind = new Set<string>();
  /** The servers that have removed conflicting entries, but have not yet appended the new one. */
  private readonly truncating = new Set<string>();
  /** For each server, the term of a no-op at the end of its log for which the model has no entry yet. */
  private readonly noOps = new Map<string, number>();
  /** For each server, the last term in which it was a candidate. */
  private readonly campaigns = new Map<string, number>();

  constructor(
    private readonly trace: SpecificationTrace<RaftState>,
    private readonly run: StillRun,
  ) {}

  move(index: number): Move {
    if (index === 0) return { action: 'Init' };
    const { states, actions } = this.trace;
    const step = raftStep(states[index - 1]!, states[index]!, actions[index] ?? null);
    if (step === null) return { action: null };
    const peers = 'm' in step ? [...new Set([step.i, step.m.msource, step.m.mdest])] : [step.i];
    return { action: `${step.name}(${peers.join(', ')})`, ...this.translated(step, states[index]!) };
  }

  *compared(index: number): Iterable<Compared> {
    const { currentTerm, state, votedFor, log } = this.trace.states[index]!;
    for (const of of this.trace.servers) {
      const { durable, volatile } = this.node(of);
      if (!this.truncating.has(of)) {
        const noOp = this.noOps.get(of);
        const model = [...log[of]!.map(({ term }) => term), ...(noOp === undefined ? [] : [noOp])];
        yield { variable: 'log', of, model, ours: durable.log.map(({ term }) => term + TERM_OFFSET) };
      }
      if (this.behind.has(of)) continue;
      yield { variable: 'currentTerm', of, model: currentTerm[of], ours: durable.currentTerm + TERM_OFFSET };
      yield { variable: 'state', of, model: state[of]!.toLowerCase(), ours: volatile.role };
      // In the model, a candidate's own vote is a message that may arrive later, or never.
      const ownVote = this.campaigns.get(of) === currentTerm[of] ? of : null;
      const vote = durable.votedFor?.term === durable.currentTerm ? durable.votedFor.candidate : null;
      const isOwnVotePending = votedFor[of] === null && vote === ownVote;
      yield { variable: 'votedFor', of, model: votedFor[of], ours: isOwnVotePending ? null : vote };
    }
  }

  private translated(step: RaftStep, after: RaftState): Translated {
    const { i } = step;
    const term = after.currentTerm[i]!;
    switch (step.name) {
      case 'Restart':
        return { isFault: true, lines: [`crash ${i}`, `restart ${i}`] };
      case 'Timeout':
        return { lines: this.timeOut(i, term) };
      case 'UpdateTerm':
        return { lines: this.updateTerm(i, term) };
      case 'BecomeLeader':
        return this.becomeLeader(i, term, after);
      case 'ClientRequest':
        return { lines: this.noOps.delete(i) ? [] : [`ask ${i} write key: x, value: ${after.log[i]!.length}`] };
      case 'AdvanceCommitIndex':
        return this.advanceCommitIndex(i, after);
      case 'AppendEntries':
        return { lines: this.counterpart(step.m, 0) === undefined ? [`tick ${i} until heartbeat`] : [] };
      case 'HandleRequestVoteRequest':
        return this.vote(step.m, step.reply);
      case 'HandleRequestVoteResponse':
        return { lines: this.countVote(step.m, after) };
      case 'HandleAppendEntriesRequest':
        return this.handleAppend(step.m, step.effect, term);
      case 'HandleAppendEntriesResponse':
        return { lines: this.noteResponse(step.m) };
      case 'RequestVote':
      case 'DuplicateMessage':
      case 'DropMessage':
        return {};
    }
  }

  // -- Elections --

  private *timeOut(i: string, term: number): Iterable<string> {
    // The vote that this request may win is void in the next term.
    if (this.behind.has(i)) yield* this.deliver(this.inFlight('RequestVote', undefined, i, term - 1)[0]);
    this.campaigns.set(i, term);
    yield `tick ${i} until candidate`;
  }

  /** Delivers a message whose only effect is the new term. If there is none, the server stays behind for now. */
  private *updateTerm(i: string, term: number): Iterable<string> {
    this.behind.add(i);
    const heartbeats = this.inFlight('AppendEntries', undefined, i, term).filter(
      ({ body }) => body.entries.length === 0,
    );
    const [message] = [
      ...this.inFlight('RequestVoteReply', undefined, i, term),
      ...this.inFlight('AppendEntriesReply', undefined, i, term),
      ...heartbeats,
    ];
    yield* this.deliver(message);
  }

  private vote(m: VoteRequest, reply: VoteResponse): Translated {
    const { msource: candidate, mdest: voter, mterm } = m;
    const isStale = mterm < reply.mterm;
    if (candidate === voter || (isStale && this.behind.has(voter))) return {};
    const ours = (): boolean | undefined =>
      this.inFlight('RequestVoteReply', voter, candidate).at(-1)?.body.voteGranted;
    return {
      lines: this.deliver(this.inFlight('RequestVote', candidate, voter, mterm)[0]),
      compared: () => [
        { variable: 'messages', of: `${voter} (mvoteGranted)`, model: reply.mvoteGranted, ours: ours() },
      ],
      limit: () => {
        if (isStale) return undefined;
        if (reply.mvoteGranted && this.campaigns.get(voter) === mterm) return LIMITS.ownVote;
        // A longer log can make only the voter refuse, and only the candidate win.
        const longer = reply.mvoteGranted ? voter : candidate;
        if (ours() === reply.mvoteGranted) return undefined;
        if (this.truncating.has(longer)) return LIMITS.truncation;
        return this.noOps.has(longer) ? LIMITS.noOp : undefined;
      },
    };
  }

  /** The vote that completes the majority waits for BecomeLeader, which is a separate step in the model. */
  private *countVote(m: VoteResponse, after: RaftState): Iterable<string> {
    const voters = new Set([m.mdest, ...after.votesGranted[m.mdest]!]);
    if (m.mvoteGranted && voters.size * 2 > this.trace.servers.length) return;
    yield* this.deliver(this.voteReply(m.msource, m.mdest, m.mterm, m.mvoteGranted));
  }

  private becomeLeader(i: string, term: number, after: RaftState): Translated {
    const hasOldNoOp = this.noOps.has(i);
    const wasTruncating = this.truncating.delete(i);
    this.noOps.set(i, term);
    const votes: readonly string[] = this.node(i).volatile.votes;
    const uncounted = after.votesGranted[i]!.filter((voter) => !votes.includes(voter));
    return {
      lines: uncounted.flatMap((voter) => this.deliver(this.voteReply(voter, i, term, true))),
      limit: () => {
        if (wasTruncating) return LIMITS.truncation;
        return hasOldNoOp ? LIMITS.noOp : undefined;
      },
    };
  }

  private voteReply(
    from: string,
    to: string,
    term: number,
    isGranted: boolean,
  ): InFlight<'RequestVoteReply'> | undefined {
    return this.inFlight('RequestVoteReply', from, to, term).find(({ body }) => body.voteGranted === isGranted);
  }

  // -- Replication --

  private handleAppend(m: AppendRequest, effect: AppendEffect, term: number): Translated {
    const { msource: leader, mdest: follower } = m;
    if (effect === 'truncate') {
      this.truncating.add(follower);
      return {};
    }
    if (effect === 'append') {
      this.truncating.delete(follower);
      this.noOps.delete(follower);
      const isDeposed = (): boolean => !this.leads(leader, m.mterm);
      return {
        lines: this.append(m),
        limit: () => (this.counterpart(m) === undefined && isDeposed() ? LIMITS.backOff : undefined),
      };
    }
    if (effect === 'step down') {
      const requests = this.inFlight('AppendEntries', leader, follower, term);
      return { lines: this.deliver(requests.find(({ body }) => body.entries.length === 0)) };
    }
    // The model also sends requests that the protocol's leader skips. They do not change the follower's log.
    const request = this.counterpart(m);
    const isStale = m.mterm < term;
    if (request === undefined || (isStale && this.behind.has(follower)) || this.truncating.has(follower)) return {};
    const ours = (): boolean | undefined => this.inFlight('AppendEntriesReply', follower, leader).at(-1)?.body.success;
    return {
      lines: this.deliver(request),
      compared: () => [
        { variable: 'messages', of: `${follower} (msuccess)`, model: effect === 'accept', ours: ours() },
      ],
    };
  }

  /** The model steps back by one index for every rejection, even a duplicate. The protocol may first have to catch up. */
  private *append(m: AppendRequest): Iterable<string> {
    const { msource: leader, mdest: follower, mterm } = m;
    const rejectionsMax = this.node(leader).durable.log.length;
    for (let tried = 0; tried < rejectionsMax && this.counterpart(m) === undefined; tried++) {
      const latest = this.inFlight('AppendEntries', leader, follower, mterm).at(-1);
      if (latest === undefined || !this.leads(leader, mterm)) break;
      yield* this.deliver(latest);
      yield* this.deliver(this.inFlight('AppendEntriesReply', follower, leader, mterm).at(-1));
    }
    yield* this.deliver(this.counterpart(m));
  }

  private noteResponse(m: AppendResponse): Iterable<string> {
    const replies = this.inFlight('AppendEntriesReply', m.msource, m.mdest, m.mterm);
    return this.deliver(
      replies.findLast(({ body }) => body.success === m.msuccess && body.matchIndex === m.mmatchIndex),
    );
  }

  private advanceCommitIndex(i: string, after: RaftState): Translated {
    const { commitIndex, progress } = this.node(i).volatile;
    const hasDecreased = Object.entries(progress).some(([j, { matchIndex }]) => matchIndex > after.matchIndex[i]![j]!);
    return {
      compared: () => [{ variable: 'commitIndex', of: i, model: after.commitIndex[i], ours: commitIndex }],
      limit: () => (hasDecreased && commitIndex > after.commitIndex[i]! ? LIMITS.matchIndex : undefined),
    };
  }

  /** Returns the latest request with the position of the model's request, and with this many entries. */
  private counterpart(m: AppendRequest, entries = m.mentries.length): InFlight<'AppendEntries'> | undefined {
    return this.inFlight('AppendEntries', m.msource, m.mdest, m.mterm).findLast(
      ({ body }) => body.prevLogIndex === m.mprevLogIndex && body.entries.length === entries,
    );
  }

  // -- The run --

  /** Returns the lines that deliver a copy of a message. */
  private deliver(message: InFlight<keyof Messages> | undefined): string[] {
    if (message === undefined) return [];
    this.behind.delete(message.to);
    return [`deliver-copy ${message.name}`];
  }

  /** @param term a term of the model */
  private inFlight<Type extends keyof Messages>(
    type: Type,
    from: string | undefined,
    to: string,
    term?: number,
  ): InFlight<Type>[] {
    const messages = this.run.messages({
      type,
      to,
      ...(from !== undefined && { from }),
    }) as unknown as InFlight<Type>[];
    return messages
      .filter(({ body }) => term === undefined || body.term + TERM_OFFSET === term)
      .sort((a, b) => a.number - b.number);
  }

  private leads(name: string, term: number): boolean {
    const { durable, volatile } = this.node(name);
    return volatile.role === 'leader' && durable.currentTerm + TERM_OFFSET === term;
  }

  private node(name: string): NodeView<Raft> {
    return this.run.simulation.node(name) as unknown as NodeView<Raft>;
  }
}
