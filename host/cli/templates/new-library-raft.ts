/** The library that `new library` writes. Its bug is in `onAppend`. */
export const RAFT_LIBRARY = `// A small Raft, after Figure 2 of the paper. Its user supplies the transport, the store and the state machine.
export type Role = 'follower' | 'candidate' | 'leader';

interface Entry<Command> {
  term: number;
  command: Command;
}

export type Message<Command> =
  | { type: 'RequestVote'; term: number; lastIndex: number; lastTerm: number }
  | { type: 'Vote'; term: number }
  | { type: 'Append'; term: number; prevIndex: number; prevTerm: number; entries: Entry<Command>[]; commitIndex: number }
  | { type: 'Appended'; term: number; index: number }
  | { type: 'Rejected'; term: number; index: number };

type Body<Command, Type> = Extract<Message<Command>, { type: Type }>;

/** The term, the vote, and the entries that follow the first \`kept\`. */
export interface Saved<Command> {
  term: number;
  votedFor: string | null;
  kept: number;
  entries: Entry<Command>[];
}

export interface Host<Command, Result> {
  id: string;
  peers: string[];
  saved: Saved<Command>[];
  save(record: Saved<Command>): Promise<void>;
  send(to: string, message: Message<Command>): void;
  apply(index: number, command: Command): Result;
}

export class Raft<Command, Result> {
  role: Role = 'follower';
  leader: string | null = null;
  term = 0;
  private votedFor: string | null = null;
  private readonly log: Entry<Command>[] = [];
  private commitIndex = 0;
  private votes: Set<string> | undefined;
  private nextIndex = new Map<string, number>();
  private matchIndex = new Map<string, number>();
  private electionTimer: ReturnType<typeof setTimeout> | undefined;
  private readonly waiters = new Map<number, { resolve(result: Result): void; reject(error: Error): void }>();
  private readonly host: Host<Command, Result>;
  private readonly majority: number;

  constructor(host: Host<Command, Result>) {
    this.host = host;
    for (const { term, votedFor, kept, entries } of host.saved) {
      Object.assign(this, { term, votedFor });
      this.log.splice(kept, Infinity, ...entries);
    }
    this.majority = Math.floor((host.peers.length + 1) / 2) + 1;
    this.resetElectionTimer();
    setInterval(() => this.replicate(), 50);
  }

  /** Returns the result of a command, once it has been applied. Only the leader may call it. */
  submit(command: Command): Promise<Result> {
    const { term } = this;
    const index = this.log.push({ term, command });
    this.persist(index - 1).then(() => this.receive(this.host.id, { type: 'Appended', term, index }));
    this.replicate();
    return new Promise((resolve, reject) => this.waiters.set(index, { resolve, reject }));
  }

  receive(from: string, message: Message<Command>): void {
    if (message.term > this.term) this.stepDown(message.term);
    if (message.term === this.term) this.handle(from, message);
  }

  private handle(from: string, message: Message<Command>): void | Promise<void> {
    switch (message.type) {
      case 'RequestVote':
        return this.onRequestVote(from, message);
      case 'Vote':
        return this.onVote(from);
      case 'Append':
        return this.onAppend(from, message);
      case 'Appended':
        return this.onAppended(from, message.index);
      case 'Rejected':
        return this.onRejected(from, message.index);
    }
  }

  private persist(kept = this.log.length): Promise<void> {
    return this.host.save({ term: this.term, votedFor: this.votedFor, kept, entries: this.log.slice(kept) });
  }

  /** Returns -1 beyond the end of the log. */
  private termAt(index: number): number {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1);
  }

  private resetElectionTimer(): void {
    clearTimeout(this.electionTimer);
    this.electionTimer = setTimeout(() => this.startElection(), 150 + Math.random() * 150);
  }

  private async startElection(): Promise<void> {
    this.resetElectionTimer();
    if (this.role === 'leader') return;
    const { id, peers } = this.host;
    const term = this.term + 1;
    Object.assign(this, { role: 'candidate', leader: null, term, votedFor: id });
    this.votes = new Set([id]);
    const lastIndex = this.log.length;
    const lastTerm = this.termAt(lastIndex);
    await this.persist();
    for (const peer of peers) this.host.send(peer, { type: 'RequestVote', term, lastIndex, lastTerm });
  }

  private stepDown(term: number): void {
    Object.assign(this, { role: 'follower', leader: null, term, votedFor: null });
    for (const { reject } of this.waiters.values()) reject(new Error('leadership was lost'));
    this.waiters.clear();
  }

  private async onRequestVote(from: string, request: Body<Command, 'RequestVote'>): Promise<void> {
    const { term, lastIndex, lastTerm } = request;
    const ownTerm = this.termAt(this.log.length);
    const isUpToDate = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length);
    if (!isUpToDate || (this.votedFor ?? from) !== from) return;
    this.votedFor = from;
    this.resetElectionTimer();
    await this.persist();
    this.host.send(from, { type: 'Vote', term });
  }

  private onVote(from: string): void {
    if (this.role !== 'candidate' || this.votes!.add(from).size < this.majority) return;
    this.role = 'leader';
    this.nextIndex = new Map(this.host.peers.map((peer) => [peer, this.log.length + 1]));
    this.matchIndex = new Map();
    this.replicate();
  }

  private replicate(): void {
    if (this.role !== 'leader') return;
    const { term, commitIndex } = this;
    for (const peer of this.host.peers) {
      const prevIndex = this.nextIndex.get(peer)! - 1;
      const entries = this.log.slice(prevIndex);
      this.host.send(peer, { type: 'Append', term, prevIndex, prevTerm: this.termAt(prevIndex), entries, commitIndex });
    }
  }

  private async onAppend(from: string, append: Body<Command, 'Append'>): Promise<void> {
    const { term, prevIndex, prevTerm, entries, commitIndex } = append;
    Object.assign(this, { role: 'follower', leader: from });
    this.resetElectionTimer();
    if (this.termAt(prevIndex) !== prevTerm)
      return this.host.send(from, { type: 'Rejected', term, index: this.commitIndex });
    const known = entries.findIndex((entry, i) => this.termAt(prevIndex + i + 1) !== entry.term);
    if (known >= 0) this.log.splice(prevIndex + known, Infinity, ...entries.slice(known));
    const index = prevIndex + entries.length;
    this.commit(Math.min(commitIndex, index));
    if (entries.length === 0) return;
    this.persist(prevIndex);
    this.host.send(from, { type: 'Appended', term, index });
  }

  private onRejected(from: string, index: number): void {
    if (this.role === 'leader') this.nextIndex.set(from, index + 1);
  }

  private onAppended(from: string, index: number): void {
    if (this.role !== 'leader' || index <= (this.matchIndex.get(from) ?? 0)) return;
    this.matchIndex.set(from, index);
    this.nextIndex.set(from, index + 1);
    const stored = [...this.matchIndex.values()].sort((a, b) => b - a)[this.majority - 1] ?? 0;
    if (this.termAt(stored) === this.term) this.commit(stored);
  }

  private commit(lastIndex: number): void {
    while (this.commitIndex < lastIndex) {
      const index = ++this.commitIndex;
      const result = this.host.apply(index, this.log[index - 1]!.command);
      this.waiters.get(index)?.resolve(result);
      this.waiters.delete(index);
    }
  }
}
`;
