import { defineProtocol, ms } from '../../../engine/index.js';

const TICK = ms(40);

/** Each bug shows only under one condition. Those that begin with `fears` throw as soon as a node notices it. */
const BUGS = [
  'fears-restart',
  'fears-delay',
  'fears-clock',
  'fears-loss',
  'fears-duplicate',
  'fears-late-message',
  'fears-reset',
  'fears-amnesia',
  'fears-half-write',
  'fears-bad-disk',
  'fears-slow-sync',
  'fears-failed-sync',
  'fears-version-2',
  'fears-rollback',
  'fears-other-version',
  'fears-idleness',
  'fears-administrator',
  'fears-small-cluster',
  'needs-all',
  'repeats-ids',
  'drops-elements',
  'marks-trouble',
  'starts-slowly',
  'refuses-half',
  'answers-late',
] as const;
export type CanaryBug = (typeof BUGS)[number];

function notice(node, condition: string, isPresent: boolean): void {
  if (isPresent && node.bug(`fears-${condition}`)) throw new Error(`${node.id} noticed: ${condition}`);
}

const missesPeer = ({ peers, volatile }): boolean =>
  peers.some((peer) => volatile.ticks - (volatile.heard[peer]?.tick ?? 0) > 5);

function serve(node, ref, result): void {
  const { volatile } = node;
  volatile.requests++;
  volatile.idleTicks = 0;
  const isVetoed = missesPeer(node) || Object.values(volatile.heard).some(({ missesPeer }) => missesPeer);
  const isStarting = volatile.hasRestarted && volatile.ticks < 30;
  if (node.bug('needs-all') && isVetoed) return node.fail(ref, 'a node is missing');
  if (node.bug('starts-slowly') && isStarting) return node.fail(ref, 'starting');
  if (node.bug('refuses-half') && volatile.requests % 2 === 0) return node.fail(ref, 'busy');
  if (node.bug('answers-late') && volatile.requests === 3) return node.setTimer('answer', ms(300), { ref, result });
  node.reply(ref, result);
}

/**
 * A service that no fault can harm, because each node answers alone. Its nodes also write to their disks and exchange
 * heartbeats, from which they notice every kind of fault.
 */
export const canary = defineProtocol({
  name: 'canary',
  options: { version: 1 },
  marks: ['written', 'trouble'],
  bugs: Object.fromEntries(BUGS.map((name) => [name, { summary: name, property: 'no-exceptions' }])),
  durable: () => ({ left: 0, right: 0, version: 1 }),
  volatile: () => ({ ticks: 0, tickedAt: 0, idleTicks: 0, requests: 0, hasRestarted: false, heard: {}, elements: [] }),
  onStart(node, { reason, damage }) {
    const { durable, volatile, options } = node;
    notice(node, 'restart', reason === 'restart');
    notice(node, 'half-write', durable.left !== durable.right);
    notice(node, 'bad-disk', damage.length > 0);
    notice(node, 'version-2', options.version === 2);
    notice(node, 'rollback', options.version < durable.version);
    notice(node, 'small-cluster', node.members.length < 4);
    durable.version = options.version;
    volatile.hasRestarted = reason !== 'first';
    volatile.tickedAt = node.monotonic();
    node.setTimer('tick', TICK);
  },
  onTimer: {
    tick(node) {
      const { durable, volatile, options } = node;
      notice(node, 'delay', node.monotonic() - volatile.tickedAt > TICK + 10);
      notice(node, 'idleness', ++volatile.idleTicks > 15);
      volatile.tickedAt = node.monotonic();
      volatile.ticks++;
      durable.right = durable.left = durable.left + 1;
      node.mark('written');
      if (node.bug('marks-trouble')) node.mark('trouble');
      node.sync(node.monotonic());
      const { left: count } = durable;
      const { idleTicks } = volatile;
      node.broadcast({ type: 'Beat', count, idleTicks, wall: node.wall(), missesPeer: missesPeer(node), ...options });
      node.setTimer('tick', TICK);
    },
    answer: (node, { ref, result }) => node.reply(ref, result),
  },
  onMessage: {
    Beat(node, { count, idleTicks, wall, missesPeer, version }, from) {
      const { volatile } = node;
      const last = volatile.heard[from];
      notice(node, 'loss', last !== undefined && count > last.count + 1);
      notice(node, 'duplicate', count === last?.count);
      notice(node, 'amnesia', count <= last?.count);
      notice(node, 'clock', Math.abs(node.wall() - wall) > ms(10));
      notice(node, 'late-message', node.wall() - wall > ms(290));
      notice(node, 'other-version', version !== node.options.version);
      volatile.heard[from] = { count, missesPeer, tick: volatile.ticks };
      volatile.idleTicks = Math.min(volatile.idleTicks, idleTicks + 1);
    },
    Element: (node, { value }) => void node.volatile.elements.push(value),
  },
  onConnection: { reset: (node) => notice(node, 'reset', true) },
  onDisk: {
    synced: (node, askedAt) => notice(node, 'slow-sync', node.monotonic() - askedAt > TICK),
    failed(node, _, error) {
      notice(node, 'failed-sync', error === 'io');
      notice(node, 'bad-disk', error === 'full');
    },
  },
  onRequest: {
    ping: (node, { ref }) => serve(node, ref, null),
    generate: (node, { ref }) =>
      serve(node, ref, node.bug('repeats-ids') ? 'id' : `${node.id} ${node.volatile.requests}`),
    add(node, { ref, args: { value } }) {
      if (!node.bug('drops-elements')) for (const to of node.members) node.send(to, { type: 'Element', value });
      serve(node, ref, null);
    },
    read: (node, { ref }) => serve(node, ref, [...node.volatile.elements]),
    administer(node, { ref }) {
      notice(node, 'administrator', true);
      node.reply(ref, null);
    },
  },
});

export const secondCanary = {
  ...canary,
  onStart(node, start) {
    notice(node, 'version-2', true);
    canary.onStart!(node, start);
  },
};
