/** The session of a client that increments a counter under a lease. */
export const INCREMENT = `const lease = yield* client.request('acquire', {}, { target: 'locks' });
      if (lease.outcome !== 'ok' || lease.value === false) return;
      const read = yield* client.request('read', { token: lease.value }, { target: 'store' });
      if (read.outcome !== 'ok') return;
      yield* client.sleep(ms(client.random.integer('work', 0, 100)));
      yield* client.request('write', { token: lease.value, value: read.value + 1 }, { target: 'store' });`;

/** A bug of the client: its read does not fence off the previous holder of the lease. */
export const UNFENCED_INCREMENT = INCREMENT.replace('{ token: lease.value }', '{ token: 0 }');

/** Returns a user's file with a lock service, a store that checks fencing tokens, and clients that run a session. */
export function fenceFile(session = INCREMENT): string {
  return `import { defineProtocol, invariant, ms } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

interface Fence {
  durable: { state: { token: number; value: number; writers: number[] } };
  volatile: { isHeld: boolean; isClosed: boolean };
  timers: { expire: void };
  requests: {
    acquire: { args: object; result: number | false };
    read: { args: { token: number }; result: number };
    write: { args: { token: number; value: number }; result: boolean };
  };
  bugs: 'ignores-tokens' | 'stays-closed';
}

export const protocol = defineProtocol<Fence>({
  name: 'fence',
  durable: () => ({ state: { token: 0, value: 0, writers: [] } }),
  volatile: () => ({ isHeld: false, isClosed: false }),
  onStart: (node, { reason }) => void (node.volatile.isClosed = reason === 'restart' && node.bug('stays-closed')),
  onRequest: {
    acquire(node, { ref }) {
      if (node.volatile.isHeld) return node.reply(ref, false);
      node.volatile.isHeld = true;
      node.setTimer('expire', ms(300));
      node.reply(ref, ++node.durable.state.token);
    },
    read(node, { ref, args }) {
      const { state } = node.durable;
      state.token = Math.max(state.token, args.token);
      node.reply(ref, state.value);
    },
    write(node, { ref, args }) {
      if (node.volatile.isClosed) return;
      const { token, writers } = node.durable.state;
      if (writers.includes(args.token)) return node.reply(ref, true);
      if (args.token < token && !node.bug('ignores-tokens')) return node.reply(ref, false);
      node.durable.state = { ...args, writers: [...writers, args.token] };
      node.reply(ref, true);
    },
  },
  onTimer: { expire: (node) => void (node.volatile.isHeld = false) },
  invariants: [
    invariant({
      name: 'No Lost Update',
      says: 'The counter equals the number of increments.',
      memory: () => null,
      afterStep(_, node) {
        const { value, writers } = node.synced.state;
        return value === writers.length ? null : \`the counter is \${value} after \${writers.length} increments\`;
      },
    }),
  ],
  bugs: {
    'ignores-tokens': { summary: 'The store accepts an old token.', property: 'No Lost Update', scenario: 'fence' },
    'stays-closed': { summary: 'A node that has restarted never answers a write.', property: 'progress', scenario: 'fence' },
  },
});

export const scenario = defineScenario({
  protocol,
  name: 'fence',
  summary: 'Clients increment a counter under a lease.',
  nodes: ['locks', 'store'],
  until: '3s',
  clients: {
    count: 3,
    timeout: '500ms',
    *session(client) {
      ${session}
    },
  },
  progress: '1s',
});
`;
}
