import { MODULE_PACKAGE } from './new-protocol.js';

/** Returns the files of a small Raft library and its adapter, by name. docs/guides/libraries.md shows them. */
export function newLibraryFiles(name: string): Readonly<Record<string, string>> {
  return {
    'raft.js': LIBRARY,
    'raft.d.ts': DECLARATIONS,
    'adapter.js': ADAPTER,
    'scenario.yaml': libraryScenario(name, './adapter.js'),
    'README.md': readmeFile(name),
    'package.json': MODULE_PACKAGE,
  };
}

const LIBRARY = `// A small Raft, after Figure 2 of the paper. Its user supplies the transport, the store and the state machine.
export class Raft {
  role = 'follower';
  leader = null;
  term = 0;
  votedFor = null;
  log = [];
  commitIndex = 0;
  waiters = new Map();

  constructor({ id, peers, saved, save, send, apply }) {
    Object.assign(this, { id, peers, save, send, apply });
    for (const { term, votedFor, kept, entries } of saved) {
      Object.assign(this, { term, votedFor });
      this.log.splice(kept, Infinity, ...entries);
    }
    this.majority = Math.floor((peers.length + 1) / 2) + 1;
    this.resetElectionTimer();
    setInterval(() => this.replicate(), 50);
  }

  /** Saves the term, the vote, and the entries after the first \`kept\`. */
  persist(kept = this.log.length) {
    return this.save({ term: this.term, votedFor: this.votedFor, kept, entries: this.log.slice(kept) });
  }

  termAt(index) {
    return index === 0 ? 0 : this.log[index - 1]?.term;
  }

  resetElectionTimer() {
    clearTimeout(this.electionTimer);
    this.electionTimer = setTimeout(() => this.startElection(), 150 + Math.random() * 150);
  }

  async startElection() {
    this.resetElectionTimer();
    if (this.role === 'leader') return;
    Object.assign(this, { role: 'candidate', leader: null, term: this.term + 1, votedFor: this.id });
    this.votes = new Set([this.id]);
    const lastIndex = this.log.length;
    const request = { type: 'RequestVote', term: this.term, lastIndex, lastTerm: this.termAt(lastIndex) };
    await this.persist();
    for (const peer of this.peers) this.send(peer, request);
  }

  receive(from, message) {
    if (message.term > this.term) this.stepDown(message.term);
    if (message.term === this.term) this['on' + message.type](from, message);
  }

  stepDown(term) {
    Object.assign(this, { role: 'follower', leader: null, term, votedFor: null });
    for (const { reject } of this.waiters.values()) reject(new Error('leadership was lost'));
    this.waiters.clear();
  }

  async onRequestVote(from, { term, lastIndex, lastTerm }) {
    const ownTerm = this.termAt(this.log.length);
    const isUpToDate = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length);
    if (!isUpToDate || (this.votedFor ?? from) !== from) return;
    this.votedFor = from;
    this.resetElectionTimer();
    await this.persist();
    this.send(from, { type: 'Vote', term });
  }

  onVote(from) {
    if (this.role !== 'candidate' || this.votes.add(from).size < this.majority) return;
    this.role = 'leader';
    this.nextIndex = new Map(this.peers.map((peer) => [peer, this.log.length + 1]));
    this.matchIndex = new Map();
    this.replicate();
  }

  /** Returns the result of a command, once it has been applied. Only the leader may call it. */
  submit(command) {
    const { term } = this;
    const index = this.log.push({ term, command });
    this.persist(index - 1).then(() => this.receive(this.id, { type: 'Appended', term, index }));
    this.replicate();
    return new Promise((resolve, reject) => this.waiters.set(index, { resolve, reject }));
  }

  replicate() {
    if (this.role !== 'leader') return;
    const { term, commitIndex } = this;
    for (const peer of this.peers) {
      const prevIndex = this.nextIndex.get(peer) - 1;
      const entries = this.log.slice(prevIndex);
      this.send(peer, { type: 'Append', term, prevIndex, prevTerm: this.termAt(prevIndex), entries, commitIndex });
    }
  }

  async onAppend(from, { term, prevIndex, prevTerm, entries, commitIndex }) {
    Object.assign(this, { role: 'follower', leader: from });
    this.resetElectionTimer();
    if (this.termAt(prevIndex) !== prevTerm) return this.send(from, { type: 'Rejected', term, index: this.commitIndex });
    const known = entries.findIndex((entry, i) => this.termAt(prevIndex + i + 1) !== entry.term);
    if (known >= 0) this.log.splice(prevIndex + known, Infinity, ...entries.slice(known));
    const index = prevIndex + entries.length;
    this.commit(Math.min(commitIndex, index));
    if (entries.length === 0) return;
    this.persist(prevIndex);
    this.send(from, { type: 'Appended', term, index });
  }

  onRejected(from, { index }) {
    if (this.role === 'leader') this.nextIndex.set(from, index + 1);
  }

  onAppended(from, { index }) {
    if (this.role !== 'leader' || index <= this.matchIndex.get(from)) return;
    this.matchIndex.set(from, index);
    this.nextIndex.set(from, index + 1);
    const stored = [...this.matchIndex.values()].sort((a, b) => b - a)[this.majority - 1] ?? 0;
    if (this.termAt(stored) === this.term) this.commit(stored);
  }

  commit(lastIndex) {
    while (this.commitIndex < lastIndex) {
      const index = ++this.commitIndex;
      const result = this.apply(index, this.log[index - 1].command);
      this.waiters.get(index)?.resolve(result);
      this.waiters.delete(index);
    }
  }
}
`;

const DECLARATIONS = `export type Command = { op: 'read'; key: string } | { op: 'write'; key: string; value: unknown };

export interface RaftOptions {
  id: string;
  peers: string[];
  saved: object[];
  save(record: object): Promise<void>;
  send(to: string, message: { type: string; term: number }): void;
  apply(index: number, command: Command): unknown;
}

export class Raft {
  role: 'follower' | 'candidate' | 'leader';
  leader: string | null;
  term: number;
  constructor(options: RaftOptions);
  receive(from: string, message: object): void;
  submit(command: Command): Promise<unknown>;
}
`;

const ADAPTER = `/// <reference types="splitbrain/runtime" />
import { Raft } from './raft.js';

const { splitbrain } = globalThis;
if (!splitbrain) throw new Error('this adapter runs only in splitbrain');
const { id, peers, storage } = splitbrain;
const data = new Map();
const raft = new Raft({
  id,
  peers,
  saved: storage.recordsSync(),
  save: (record) => storage.append(record),
  send(to, message) {
    if (message.type === 'RequestVote') splitbrain.voted(message.term, id);
    if (message.type === 'Vote') splitbrain.voted(message.term, to);
    splitbrain.send(to, message);
  },
  apply(index, command) {
    splitbrain.applied(index, command);
    if (command.op === 'read') return data.get(command.key) ?? null;
    data.set(command.key, command.value);
  },
});
splitbrain.onMessage((message, from) => raft.receive(from, message));
splitbrain.expose(() => ({ role: raft.role, term: raft.term }));

const asLeader = () => {
  if (raft.role !== 'leader') throw splitbrain.redirect(raft.leader);
  return raft;
};
splitbrain.serve({
  read: ({ key }) => asLeader().submit({ op: 'read', key }),
  write: ({ key, value }) => asLeader().submit({ op: 'write', key, value }),
});
`;

export function libraryScenario(name: string, program: string): string {
  return `name: ${name}
summary: A key-value store on a Raft library.
programs: ${program}
library: true
consensus: true
requests: [read, write]
nodes: 3
until: 6s
clients: { count: 3, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
swarm: {}
`;
}

function readmeFile(name: string): string {
  return `# ${name}

A small Raft library with a bug, and the adapter that connects it to splitbrain.

    npx splitbrain fuzz ${name}/scenario.yaml

| File | Contents |
| --- | --- |
| \`raft.js\` | the library, which knows nothing of splitbrain; replace it with yours |
| \`raft.d.ts\` | the library's types, for TypeScript and editors |
| \`adapter.js\` | the program of each node: it gives the library a transport, a store and a state machine |
| \`scenario.yaml\` | the nodes, the workload and the checks |

A follower acknowledges entries before they are durable. To fix the bug, put \`await\` before \`this.persist(prevIndex)\`.
`;
}
