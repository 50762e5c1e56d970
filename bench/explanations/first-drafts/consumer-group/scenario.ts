import { defineScenario } from 'splitbrain/scenarios';
import { consumerGroup } from './protocol.js';
import { PARTITIONS } from './shape.js';

export const scenario = defineScenario({
  protocol: consumerGroup,
  name: 'consumer-group',
  summary: 'Clients read the offset of a partition, and sometimes commit a new one.',
  nodes: ['gc', 'w1', 'w2'],
  until: '4s',
  clients: {
    count: 3,
    target: { nodes: ['w1', 'w2'] },
    *session(client) {
      const key = client.random.pick('partition', PARTITIONS);
      const read = yield* client.request('read', { key });
      if (read.outcome !== 'ok' || client.random.chance('rest', 0.4)) return;
      yield* client.request('write', { key, value: client.unique() });
    },
  },
  check: { consistency: 'linearizable', model: 'kv' },
  progress: '2s',
  swarm: { permanent: false },
});
