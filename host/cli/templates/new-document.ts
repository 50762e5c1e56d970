import { MODULE_PACKAGE } from './new-protocol.js';

/** Returns the files of `new library --document`, by their names. */
export function newDocumentFiles(name: string): Readonly<Record<string, string>> {
  return {
    'replica.js': REPLICA,
    'replica.d.ts': DECLARATIONS,
    'adapter.js': ADAPTER,
    'scenario.yaml': scenarioFile(name),
    'README.md': readmeFile(name),
    'package.json': MODULE_PACKAGE,
  };
}

const REPLICA = `// A replicated map. Each replica numbers its own edits, and the edit with the highest (time, author) wins a key.
// When a connection opens, both ends say how many edits of each author they have, and get the missing ones.
export class Replica {
  entries = new Map();
  /** The edits of each author, in the order of their numbers. */
  edits = new Map();
  /** A Lamport clock. */
  time = 0;

  constructor({ id, peers, saved, save, send }) {
    Object.assign(this, { id, peers, save, send });
    for (const edit of saved) this.merge(edit);
  }

  toJSON() {
    return Object.fromEntries([...this.entries].map(([key, { value }]) => [key, value]));
  }

  set(key, value) {
    const edit = { author: this.id, number: this.countOf(this.id) + 1, time: this.time + 1, key, value };
    this.save(edit);
    this.merge(edit);
    for (const peer of this.peers) this.send(peer, { type: 'Edits', edits: [edit] });
  }

  connected(peer) {
    const counts = Object.fromEntries([...this.edits.keys()].map((author) => [author, this.countOf(author)]));
    this.send(peer, { type: 'Have', counts });
  }

  receive(from, message) {
    if (message.type === 'Have') return this.sendMissing(from, message.counts);
    for (const edit of message.edits) {
      if (edit.number <= this.countOf(edit.author)) continue;
      this.save(edit);
      this.merge(edit);
    }
  }

  sendMissing(peer, counts) {
    const edits = [...this.edits.values()].flat().filter(({ author, number }) => number > (counts[author] ?? 0));
    if (edits.length > 0) this.send(peer, { type: 'Edits', edits });
  }

  countOf(author) {
    return this.edits.get(author)?.at(-1).number ?? 0;
  }

  merge(edit) {
    if (!this.edits.has(edit.author)) this.edits.set(edit.author, []);
    this.edits.get(edit.author).push(edit);
    this.time = Math.max(this.time, edit.time);
    const rival = this.entries.get(edit.key);
    if (rival === undefined || isLater(edit, rival)) this.entries.set(edit.key, edit);
  }
}

function isLater(edit, rival) {
  return edit.time === rival.time ? edit.author > rival.author : edit.time > rival.time;
}
`;

const DECLARATIONS = `export interface ReplicaOptions {
  id: string;
  peers: string[];
  saved: object[];
  save(edit: object): void;
  send(to: string, message: object): void;
}

export class Replica {
  constructor(options: ReplicaOptions);
  toJSON(): Record<string, unknown>;
  set(key: string, value: unknown): void;
  connected(peer: string): void;
  receive(from: string, message: object): void;
}
`;

const ADAPTER = `/// <reference types="splitbrain/runtime" />
import { Replica } from './replica.js';

const { splitbrain } = globalThis;
if (!splitbrain) throw new Error('this adapter runs only in splitbrain');
const { id, peers, storage } = splitbrain;
const replica = new Replica({
  id,
  peers,
  saved: storage.recordsSync(),
  save: (edit) => storage.appendSync(edit),
  send: (to, message) => splitbrain.send(to, message),
});
splitbrain.onConnection({ open: (peer) => replica.connected(peer) });
splitbrain.onMessage((message, from) => replica.receive(from, message));
splitbrain.document(() => replica.toJSON());
splitbrain.serve({
  add: ({ value }) => replica.set(\`item-\${value}\`, value),
  // Renames at about the same time share a key. Later ones use another, so they cannot erase a divergence.
  rename: ({ value }) => replica.set(\`title-\${Math.floor(value / 8)}\`, \`draft \${value}\`),
});
`;

function scenarioFile(name: string): string {
  return `name: ${name}
summary: Three replicas of a document.
programs: ./adapter.js
library: true
convergence: { keeps: [add] }
notChecked: { results: an edit returns no value }
requests: [add, rename]
nodes: 3
until: 4s
network: { transport: connection }
clients:
  count: 3
  think: 200ms
  target: random
  operations:
    - { request: add, args: { value: $unique } }
    - { request: rename, args: { value: $unique } }
swarm: {}
`;
}

function readmeFile(name: string): string {
  return `# ${name}

A small replicated document with a bug, and the adapter that connects it to splitbrain.

    npx splitbrain fuzz ${name}/scenario.yaml

| File | Contents |
| --- | --- |
| \`replica.js\` | the library, which knows nothing of splitbrain; replace it with yours |
| \`replica.d.ts\` | the library's types, for TypeScript and editors |
| \`adapter.js\` | the program of each node: it gives the library connections and a store, and exposes its document |
| \`scenario.yaml\` | the nodes, the workload and the check of convergence |

After a reconnection, a new edit can overtake the ones that a replica has missed, which are then taken for duplicates.
To fix the bug, accept only an author's next edit: skip one if \`edit.number !== this.countOf(edit.author) + 1\`.
`;
}
