import { RAFT_LIBRARY } from './new-library-raft.js';
import { MODULE_PACKAGE, TEST_FILE } from './new-protocol.js';

/** Returns the files of a small Raft library and its adapter, by name. docs/guides/libraries.md shows them. */
export function newLibraryFiles(name: string): Readonly<Record<string, string>> {
  return {
    'raft.ts': RAFT_LIBRARY,
    'adapter.ts': ADAPTER,
    'scenario.ts': scenarioFile(name),
    [`${name}.test.ts`]: TEST_FILE,
    'README.md': readmeFile(name),
    'package.json': MODULE_PACKAGE,
  };
}

const ADAPTER = `import type { AdapterHooks } from 'splitbrain/runtime';
import { Raft, type Message, type Role, type Saved } from './raft.js';

type Command = { op: 'read'; key: string } | { op: 'write'; key: string; value: number };

export interface Store {
  requests: {
    read: { args: { key: string }; result: number | null };
    write: { args: { key: string; value: number }; result: unknown };
  };
  message: Message<Command>;
  record: Saved<Command>;
  volatile: { role: Role; term: number };
}
declare const splitbrain: AdapterHooks<Store>;

const { id, peers, storage } = splitbrain;
const data = new Map<string, number>();
const raft = new Raft<Command, number | null>({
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
    return null;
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

function scenarioFile(name: string): string {
  return `import { definePrograms } from 'splitbrain/runtime';
import { defineScenario } from 'splitbrain/scenarios';
import type { Store } from './adapter.js';

export const scenario = defineScenario({
  protocol: definePrograms<Store['volatile'], Store['requests']>({
    base: import.meta.url,
    programs: './adapter.ts',
    library: true,
    consensus: true,
    requests: ['read', 'write'],
  }),
  name: '${name}',
  summary: 'A key-value store on a Raft library.',
  nodes: 3,
  until: '6s',
  clients: {
    count: 3,
    *session(client) {
      const { key } = client;
      const read = yield* client.request('read', { key });
      if (read.outcome === 'ok') yield* client.request('write', { key, value: client.unique() });
    },
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: {},
});
`;
}

/** Returns a scenario in YAML for a Raft with such an adapter, in any language. */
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

    npx splitbrain fuzz ${name}/scenario.ts
    npx vitest run ${name}

| File | Contents |
| --- | --- |
| \`raft.ts\` | the library, which knows nothing of splitbrain; replace it with yours |
| \`adapter.ts\` | the program of each node: it gives the library a transport, a store and a state machine |
| \`scenario.ts\` | the nodes, the clients' session and the checks |
| \`${name}.test.ts\` | a test that fuzzes the scenario |

A follower acknowledges entries before they are durable. To fix the bug, put \`await\` before \`this.persist(prevIndex)\`.
`;
}
