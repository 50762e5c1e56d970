// Small correct systems of the shapes that the planner tells apart. Their plans are pinned.
// They use only the API that is passed in, because each release's own checkout records its hashes.

const TICK = 100_000;
const CLIENTS = { count: 2, think: '100ms', timeout: '200ms', operations: [{ request: 'read', args: { key: 'x' } }] };
const PING = { at: '1ms', client: 'c9', request: 'read', args: { key: 'x' } };
const BASE = { name: 'pinned', summary: 'A system with pinned plans.', until: '2s', progress: '600ms', swarm: {} };

function beats({ defineProtocol }, fields = {}) {
  const tick = (node) => {
    node.durable.ticks++;
    if (node.volatile.heard === 0) node.mark('alone');
    node.volatile.heard = 0;
    node.broadcast({ type: 'Beat' });
    node.setTimer('tick', TICK);
  };
  return defineProtocol({
    name: 'beats',
    durable: () => ({ ticks: 0 }),
    volatile: () => ({ heard: 0 }),
    role: ({ id, members }) => ({ name: id === members[0] ? 'leader' : 'follower' }),
    onStart: (node) => node.setTimer('tick', TICK),
    onTimer: { tick },
    onMessage: { Beat: (node, _, from) => node.send(from, { type: 'Ack' }), Ack: (node) => void node.volatile.heard++ },
    onRequest: { read: (node, { ref }) => node.reply(ref, null) },
    ...fields,
  });
}

function proxy({ defineProtocol }) {
  return defineProtocol({
    name: 'proxy',
    ports: { next: { summary: 'the store', forwards: true } },
    onAnyRequest: (node, request) => node.forward('next', request, request.ref, { timeout: TICK }),
    onResult: { next: (node, result, ref) => node.relay(ref, result) },
  });
}

const handlers = (fields) => (api) => ({ protocol: beats(api), clients: CLIENTS, ...fields });

const programs = (definition, nodes) => (api) => ({
  protocol: api.definePrograms({ base: import.meta.url, requests: ['read'], ...definition }),
  nodes,
  clients: { ...CLIENTS, count: 1, think: '250ms' },
});

const ALWAYS_HOLDS = { name: 'Final', says: 'It holds.', memory: () => null, afterStep: () => null, atEnd: () => null };

const SYSTEMS = {
  'counted nodes': handlers({ nodes: 5 }),
  'named nodes': handlers({ nodes: ['master', 'r1', 'r2', 'r3'] }),
  'selected nodes': handlers({ nodes: [...'abcde'], swarm: { permanent: [...'abcde'] } }),
  'own faults': handlers({
    nodes: 5,
    faults: [
      { do: 'stop', target: 'n5', at: '10ms' },
      { do: 'start', target: 'n5', at: '20ms' },
      { do: 'pause', target: 'n4', at: '30ms', for: '10ms' },
    ],
    swarm: { permanent: true },
  }),
  'a script': handlers({ nodes: 1, script: [PING] }),
  'a final check': (api) => ({ protocol: beats(api, { invariants: [ALWAYS_HOLDS] }), nodes: 3, progress: undefined }),
  'Byzantine nodes': handlers({ nodes: 4, swarm: { byzantine: 1 } }),
  parts: (api) => ({
    parts: { edge: { protocol: proxy(api), uses: { next: 'db' } }, db: { protocol: beats(api), nodes: 3 } },
    clients: CLIENTS,
  }),
  programs: programs({ programs: { 'web*': 'programs/replica.cjs', db: 'programs/store.cjs' } }, [
    'web1',
    'web2',
    'db',
  ]),
  'a library': programs({ programs: 'programs/library.cjs', library: true }, 3),
};

/** Returns the name and the definition of each system. */
export function systemsOf(api) {
  return Object.entries(SYSTEMS).map(([name, define]) => [name, { ...BASE, ...define(api) }]);
}
