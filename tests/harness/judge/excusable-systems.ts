import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';

// Each system is correct, but lacks service under some plan of the fuzzer. With the bug `wedged`, a node that has
// restarted never answers again, which nothing excuses.

function system(name: string, { onStart = (_node, _start) => {}, onRequest, ...handlers }, fields: object) {
  const unlessWedged = (handle) => (node, request) => (node.volatile.isWedged ? undefined : handle(node, request));
  const protocol = defineProtocol({
    name,
    durable: () => ({ aliveAt: 0 }),
    volatile: () => ({ isWedged: false, readyAt: 0, queue: [], heardAt: {} }),
    onStart(node, start) {
      node.volatile.isWedged = start.reason !== 'first' && node.bug('wedged');
      onStart(node, start);
    },
    onRequest: Object.fromEntries(
      Object.entries(onRequest).map(([request, handle]) => [request, unlessWedged(handle)]),
    ),
    bugs: { wedged: { summary: 'A restarted node never answers.', property: 'progress' } },
    ...handlers,
  });
  const clients = { count: 2, timeout: '200ms', think: '100ms', operations: [{ request: 'ask' }] };
  const world = { name, summary: 'A test.', nodes: 3, until: '3s', progress: '1s', swarm: {} };
  return defineScenario({ protocol, ...world, clients, ...fields });
}

function ticking(onTick) {
  const tick = (node) => {
    onTick(node);
    node.setTimer('tick', ms(50));
  };
  return { onStart: (node) => node.setTimer('tick', ms(50)), onTimer: { tick } };
}

const HEARTBEATS = {
  ...ticking((node) => node.broadcast({ type: 'Beat' })),
  onMessage: { Beat: (node, _, from) => void (node.volatile.heardAt[from] = node.monotonic()) },
};

const hears = (node, peer) => node.monotonic() - node.volatile.heardAt[peer] < ms(120);

export function soleServer(fields = {}) {
  const ask = (node, { ref }) => (node.id === 'n1' ? node.reply(ref, true) : node.redirect(ref, 'n1'));
  return system('sole-server', { onRequest: { ask } }, fields);
}

/** Serves 20 requests a second, in order, even if their clients have given up. */
export function slowQueue() {
  const serve = (node) => void (node.volatile.queue.length > 0 && node.reply(node.volatile.queue.shift(), true));
  const ask = (node, { ref }) => void node.volatile.queue.push(ref);
  return system('slow-queue', { ...ticking(serve), onRequest: { ask } }, { nodes: 1 });
}

/** After an outage, waits for a third of its length. */
export function backOff() {
  const { onTimer } = ticking((node) => void (node.durable.aliveAt = node.wall()));
  const onStart = (node, { reason }) => {
    if (reason !== 'first') node.volatile.readyAt = node.wall() + (node.wall() - node.durable.aliveAt) / 3;
    onTimer.tick(node);
  };
  const ask = (node, { ref }) => void (node.wall() >= node.volatile.readyAt && node.reply(ref, true));
  const fields = { nodes: 1, clocks: true, swarm: { families: ['crash'] } };
  return system('back-off', { onStart, onTimer, onRequest: { ask } }, fields);
}

const PATIENT_CLIENT = { count: 1, target: 'random', timeout: seconds(1.5), think: '20ms', start: '200ms' };

/** A node answers only while it hears a peer. */
export function needsPeer() {
  const ask = (node, { ref }) => void (node.members.some((peer) => hears(node, peer)) && node.reply(ref, true));
  const clients = { ...PATIENT_CLIENT, operations: [{ request: 'ask' }] };
  return system(
    'needs-peer',
    { ...HEARTBEATS, onRequest: { ask } },
    { clients, until: '6s', swarm: { endings: ['deaf'] } },
  );
}

/** The request `shard` needs n3. */
export function unreplicatedShard() {
  const ask = (node, { ref }) => node.reply(ref, true);
  const shard = (node, { ref }) => void ((node.id === 'n3' || hears(node, 'n3')) && node.reply(ref, true));
  const clients = { ...PATIENT_CLIENT, operations: [{ request: 'ask' }, { request: 'shard' }] };
  return system('unreplicated-shard', { ...HEARTBEATS, onRequest: { ask, shard } }, { clients, until: '6s' });
}
