import { appServer } from '../../protocols/app-server/protocol.js';
import { raft } from '../../protocols/raft/protocol.js';
import type { SystemDefinition } from '../../harness/schema/scenario.js';
import { linearizableStore } from '../shared/key-value-workload.js';

const beforeRaft = {
  parts: {
    app: { protocol: appServer, nodes: 2, uses: { backend: 'db' }, options: { timeoutMs: 300 } },
    db: { protocol: raft, nodes: 3 },
  },
  clients: {
    count: 4,
    keys: 2,
    target: 'random',
    retry: true,
    operations: [{ request: 'read' }, { request: 'write' }],
  },
  check: linearizableStore,
  progress: '2s',
} satisfies Partial<SystemDefinition>;

const leaderCrash: SystemDefinition = {
  ...beforeRaft,
  name: 'app-server/leader-crash',
  summary: 'Two application servers use a Raft store whose leader crashes.',
  teaches:
    'A server whose call times out cannot know whether the write happened, and must say so. The client then retries ' +
    'with the same idempotency key, which the server passes on, so the store applies each write once.',
  faults: [{ do: 'crash', target: 'db/leader', at: '1s', for: '1s' }],
  until: '5s',
};

const stormy: SystemDefinition = {
  ...beforeRaft,
  name: 'app-server/stormy',
  summary: 'Random faults hit the application servers, their Raft store and the network between them.',
  teaches:
    'A stateless server keeps its store linearizable, as long as it never reports an unknown outcome as a failure.',
  until: '10s',
  swarm: {},
};

export const scenarios: readonly SystemDefinition[] = [leaderCrash, stormy];
