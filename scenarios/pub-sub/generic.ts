import type { ScenarioInput } from '../../harness/schema/schema.js';

export const generic = {
  parts: {
    broker: {
      protocol: 'pub-sub',
      uses: { subscribers: ['app', 'db'] },
      options: {
        prefetch: 2,
        queues: [
          { name: 'work', to: 'app', bindings: ['x.#', 'y.#'], attemptsMax: 3, deadLetterTo: 'dead' },
          { name: 'archive', to: 'db', request: 'write' },
          { name: 'dead' },
        ],
      },
    },
    app: { protocol: 'app-server' },
    db: { protocol: 'raft', nodes: 3 },
  },
  clients: {
    count: 3,
    keys: 3,
    retry: true,
    operations: [{ request: 'publish', args: { key: '$key', value: '$unique' } }],
  },
  progress: '2s',
  until: '10s',
} satisfies Partial<ScenarioInput>;
