import { entryAt, lastLogIndex } from '../../protocols/raft/log.js';
import type { Configuration, PlacedConfiguration, RaftDurable, RaftVolatile } from '../../protocols/raft/shape.js';
import type { EtcdMessage } from './etcd-message.js';

export interface RaftState {
  readonly durable: RaftDurable;
  readonly volatile: RaftVolatile;
}

/** What a line says of its server: the middle part of `TracingEvent` in state_trace.go of etcd-io/raft. */
interface Shown {
  readonly state: { readonly term: number; readonly vote: string; readonly commit: number };
  readonly role: 'StateFollower' | 'StateCandidate' | 'StateLeader';
  /** The index of the last entry. */
  readonly log: number;
  /** The voters, and those of before while a joint change is under way. */
  readonly conf: readonly [readonly string[], readonly string[]];
}

interface Server {
  shown: Shown;
  /** A candidate of etcd sends itself its vote, and a leader that its own log has the new entries. Both arrive when the disk has them. */
  toItself: EtcdMessage[];
  isReady: boolean;
  /** Of the latest `Ready`. etcd keeps the commit index on its disk; Raft's paper does not. */
  commitOnDisk: number;
  /** What the latest message of a leader said of commits. */
  heardCommit: number;
}

/** What `Send…` and `Receive…` say of a message. */
const CALLS = {
  MsgVote: 'RequestVoteRequest',
  MsgVoteResp: 'RequestVoteResponse',
  MsgApp: 'AppendEntriesRequest',
  MsgAppResp: 'AppendEntriesResponse',
  MsgSnap: 'AppendEntriesRequest',
} as const;

/** A step of ours is several actions of etcd's model, each with a line of its own. */
export class EtcdLines {
  /** Of the event of ours that the next lines come from. */
  eventId = 0;
  readonly #lines: string[] = [];
  readonly #servers = new Map<string, Server>();

  get text(): string {
    return this.#lines.join('');
  }

  /** For the first time, or again after a crash. */
  start(id: string, state: RaftState): void {
    const commitOnDisk = this.#servers.get(id)?.commitOnDisk ?? 0;
    this.#servers.set(id, {
      shown: shownOf(state, commitOnDisk),
      toItself: [],
      isReady: true,
      commitOnDisk,
      heardCommit: 0,
    });
    this.#write(id, 'InitState');
  }

  /**
   * Is this about entries that the follower knows to be committed, so that nothing changes? A follower of ours answers as always; one of etcd
   * answers with its commit index. The model allows that a message never arrives.
   *
   * @param state after the step, if that changed anything
   */
  isOldNews(id: string, { type, term, index }: EtcdMessage, state: RaftState | undefined): boolean {
    const { shown } = this.#servers.get(id)!;
    if (type !== 'MsgApp' || term !== shown.state.term || index >= shown.state.commit) return false;
    return state === undefined || JSON.stringify(shownOf(state, shown.state.commit)) === JSON.stringify(shown);
  }

  receive(id: string, message: EtcdMessage): void {
    const server = this.#servers.get(id)!;
    this.#write(id, `Receive${CALLS[message.type]}`, { msg: message });
    server.isReady = false;
    server.heardCommit = message.commit;
  }

  /** @returns the message as the line has it */
  send(id: string, message: EtcdMessage): EtcdMessage {
    const server = this.#servers.get(id)!;
    const { commit } = server.shown.state;
    const { type, index, entries, reject } = message;
    // A leader of etcd tells of no commits beyond the entries that it sends, but after a crash of more than ours: it has kept its commit index.
    const msg = type === 'MsgApp' ? { ...message, commit: Math.min(commit, index + entries) } : message;
    if (type === 'MsgAppResp' && !reject && server.heardCommit > commit)
      server.shown = { ...server.shown, state: { ...server.shown.state, commit: server.heardCommit } };
    this.#write(id, `Send${CALLS[type]}`, { msg });
    server.isReady = false;
    return msg;
  }

  /** The disk has the state, and what was sent goes out. */
  ready(id: string): void {
    const server = this.#servers.get(id);
    if (server === undefined || server.isReady) return;
    this.#write(id, 'Ready');
    server.commitOnDisk = server.shown.state.commit;
    for (const message of server.toItself.splice(0)) this.receive(id, message);
    server.isReady = true;
  }

  step(id: string, state: RaftState): void {
    const server = this.#servers.get(id)!;
    const before = server.shown;
    const after = shownOf(state, before.state.commit);
    this.#changeRole(id, server, after);
    if (after.role === 'StateLeader') {
      this.#append(id, server, state, after.log);
      this.#commit(id, server, after.state.commit, before.log);
    }
    for (const { index, configuration } of state.volatile.configurations) {
      if (index <= before.state.commit || index > after.state.commit) continue;
      server.shown = { ...server.shown, state: after.state, log: after.log };
      this.#write(id, 'ApplyConfChange', { prop: { cc: { newconf: configuration.voters } } });
      server.shown = { ...server.shown, conf: confOf(configuration) };
    }
    server.shown = after;
  }

  #changeRole(id: string, server: Server, { state: { term, vote }, role }: Shown): void {
    const { commit, ...before } = server.shown.state;
    const isNewTerm = term > before.term;
    const stands = isNewTerm && vote === id;
    if (stands) {
      server.shown = { ...server.shown, role: 'StateCandidate', state: { term, vote, commit } };
      this.#write(id, 'BecomeCandidate');
      this.#sendItself(id, server, { type: 'MsgVoteResp', index: 0 });
    } else if (role === 'StateFollower' && (isNewTerm || server.shown.role !== role)) {
      server.shown = { ...server.shown, role, state: { term, vote: isNewTerm ? '0' : before.vote, commit } };
      this.#write(id, 'BecomeFollower');
    }
    if (role !== 'StateLeader' || server.shown.role === role) return;
    if (stands) this.ready(id);
    server.shown = { ...server.shown, role };
    this.#write(id, 'BecomeLeader');
  }

  #append(id: string, server: Server, { durable, volatile }: RaftState, last: number): void {
    if (last === server.shown.log) return;
    while (server.shown.log < last) {
      const index = server.shown.log + 1;
      const place = volatile.configurations.findIndex((placed) => placed.index === index);
      if (entryAt(durable, index)?.command.op !== 'configuration') this.#write(id, 'Replicate');
      else this.#write(id, 'ChangeConf', { prop: { cc: changeAt(volatile.configurations, place) } });
      server.shown = { ...server.shown, log: index };
    }
    this.#sendItself(id, server, { type: 'MsgAppResp', index: last });
  }

  #commit(id: string, server: Server, commit: number, logBefore: number): void {
    if (commit === server.shown.state.commit) return;
    // A leader that is alone commits an entry in the step that appends it.
    if (commit > logBefore) this.ready(id);
    server.shown = { ...server.shown, state: { ...server.shown.state, commit } };
    this.#write(id, 'Commit');
  }

  #sendItself(id: string, server: Server, what: Pick<EtcdMessage, 'type' | 'index'>): void {
    const { term } = server.shown.state;
    const rest = { entries: 0, logTerm: 0, commit: 0, vote: '0', reject: false, rejectHint: 0 };
    const message = { ...rest, ...what, term, from: id, to: id };
    server.toItself.push(message);
    this.send(id, message);
  }

  #write(id: string, name: string, more: object = {}): void {
    const { shown } = this.#servers.get(id)!;
    const event = { name, nid: id, ...shown, ...more };
    // etcd's script sorts the lines by the text after the second colon.
    const ts = FIRST_TS + this.#lines.length;
    this.#lines.push(`${JSON.stringify({ id: this.eventId, ts, tag: 'trace', event })}\n`);
  }
}

/** Times of equal length sort as texts do. */
const FIRST_TS = 1_000_000_000;

/** @param known a commit index of before, which a crash may have made the server forget */
function shownOf({ durable, volatile }: RaftState, known: number): Shown {
  const { currentTerm, votedFor } = durable;
  const log = lastLogIndex(durable);
  const commit = Math.min(log, Math.max(known, volatile.commitIndex));
  const applied = volatile.configurations.findLast(({ index }) => index <= commit);
  return {
    state: { term: currentTerm, vote: votedFor?.term === currentTerm ? votedFor.candidate : '0', commit },
    // The model has no pre-votes. A server that asks for some has changed neither term nor vote.
    role: ROLES[volatile.role],
    log,
    conf: applied === undefined ? [[], []] : confOf(applied.configuration),
  };
}

const ROLES = {
  follower: 'StateFollower',
  'pre-candidate': 'StateFollower',
  candidate: 'StateCandidate',
  leader: 'StateLeader',
} as const;

function confOf({ voters, oldVoters }: Configuration): Shown['conf'] {
  return [voters, oldVoters ?? []];
}

const NO_MEMBERS = { voters: [], learners: [] };

/** `TracingConfChange`: what the configuration at this place changes in the one before it. */
function changeAt(configurations: readonly PlacedConfiguration[], place: number): object {
  const now = configurations[place]!.configuration;
  const before: Pick<Configuration, 'voters' | 'learners'> = configurations[place - 1]?.configuration ?? NO_MEMBERS;
  const added = now.voters.filter((id) => !before.voters.includes(id));
  const learners = now.learners.filter((id) => !before.learners.includes(id));
  const left = [...before.voters, ...before.learners].filter(
    (id) => !now.voters.includes(id) && !now.learners.includes(id),
  );
  const changes = [
    ...added.map((nid) => ({ nid, action: 'AddNewServer' })),
    ...learners.map((nid) => ({ nid, action: 'AddLearner' })),
    ...left.map((nid) => ({ nid, action: 'RemoveServer' })),
  ];
  return changes.length === 0 ? {} : { changes };
}
