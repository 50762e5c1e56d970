// Two clients increment a register with a read and a write, and the second write hides the first.
import { defineProtocol, invariant } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

const protocol = defineProtocol({
  name: 'counter',
  durable: () => ({ value: 0, writes: 0 }),
  onRequest: {
    read: (node, { ref }) => node.reply(ref, node.durable.value),
    write(node, { ref, args: { value } }) {
      node.durable.value = value;
      node.durable.writes++;
      node.reply(ref, null);
    },
  },
  invariants: [
    invariant({
      name: 'No Lost Update',
      says: 'The value equals the number of writes.',
      memory: () => null,
      afterStep: (_, { durable: { value, writes } }) => (value === writes ? null : `${value} after ${writes} writes`),
    }),
  ],
});

export const scenario = defineScenario({
  protocol,
  name: 'counter',
  summary: 'Clients increment a register without a lock.',
  nodes: 1,
  until: '1s',
  clients: {
    count: 2,
    *session(client) {
      const read = yield* client.request('read', {});
      if (read.outcome !== 'ok') return;
      yield* client.sleep(client.random.integer('work', 0, 50_000));
      yield* client.request('write', { value: read.value + 1 });
    },
  },
  swarm: { strategies: 'as-written' },
});
