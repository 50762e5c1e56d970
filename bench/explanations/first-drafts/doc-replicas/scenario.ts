import { defineScenario } from 'splitbrain/scenarios';
import { docReplicas } from './protocol.js';

export const scenario = defineScenario({
  protocol: docReplicas,
  name: 'doc-replicas',
  summary: 'Clients write a document, sometimes delete it, and read it.',
  nodes: ['p', 'r1', 'r2'],
  until: '3s',
  clients: {
    count: 4,
    keys: 3,
    target: 'random',
    *session(client) {
      const { key } = client;
      const value = client.random.chance('delete', 0.4) ? null : client.unique();
      if (client.random.chance('write', 0.6)) yield* client.request('write', { key, value });
      yield* client.request('read', { key });
    },
  },
  check: { consistency: 'linearizable', model: 'kv' },
  swarm: { permanent: false },
});
