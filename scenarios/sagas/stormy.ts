import { sagas } from '../../protocols/sagas/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import type { ScenarioInput } from '../../harness/schema/schema.js';
import { begunBefore, eachReply } from '../shared/reply-checks.js';
import { CLUSTER, customers, shopIsOpen } from './workload.js';

/** The view may lag behind the orders, but it cannot run ahead of them, nor count a sale that a customer was refused. */
const salesWereOrdered = eachReply('sales were ordered', ['read'], (read, all) => {
  const orders = begunBefore(read, all, ['order']).filter(({ args }) => args.item === read.args.item);
  const amountOf = (some: typeof orders): number => some.reduce((sum, { args }) => sum + (args.amount ?? 1), 0);
  const { waiting, sold } = read.output;
  const soldMax = amountOf(orders.filter(({ output }) => output !== 'refused'));
  if (sold > soldMax) return `but only ${soldMax} were ordered and not refused`;
  return waiting + sold > amountOf(orders) ? `but only ${amountOf(orders)} were ordered` : null;
});

/** All services crash, pause and are partitioned, and disks lose unsynced writes. */
const storm = {
  protocol: sagas,
  nodes: CLUSTER,
  until: '6s',
  disk: { syncLatency: { uniform: ['100us', '4ms'] }, loseUnsynced: true, torn: 0.3 },
  clients: { ...customers, think: { exponential: { mean: '90ms' } }, retry: true, timeout: '1s' },
  faults: [
    { do: 'crash', target: { random: 1 }, at: '500ms', for: '90ms', times: 5, every: '600ms' },
    { do: 'pause', target: { random: 1 }, at: '800ms', for: '400ms', times: 2, every: '1300ms' },
    { do: 'partition', shape: { isolate: { random: 1 } }, at: '1200ms', for: '400ms', times: 2, every: '1100ms' },
  ],
  swarm: {
    families: ['crash', 'pause', 'partition', 'link', 'clock'],
    // Each service is the only one of its kind, so its sagas wait until it returns.
    permanent: false,
    late: true,
    powerCutsAfter: ['charged', 'reserved', 'refunded', 'confirmed'],
    options: true,
  },
  progress: '2s',
  properties: shopIsOpen('2500ms'),
} as const satisfies Partial<ScenarioInput> & { protocol: typeof sagas };

/**
 * Customers place orders until the run ends, so some sagas are always open. The invariant `No Saga Is Stuck` checks
 * that each open saga can still finish.
 */
const options = { stock: 5, deliveryMs: 300, pollMs: 50, settles: false } as const;

export const stormy: ScenarioDefinition = {
  ...storm,
  name: 'sagas/stormy',
  summary:
    'Orchestrated sagas run under repeated crashes, pauses and partitions. No money or stock is lost or taken twice.',
  teaches: 'Each service needs only its own disk and a way to retry messages until they are acknowledged.',
  options: { ...options, style: 'orchestrated' },
  check: salesWereOrdered,
};

export const stormyChoreographed: ScenarioDefinition = {
  ...storm,
  name: 'sagas/stormy-choreographed',
  summary:
    'The same faults as sagas/stormy, with choreography: the payment and stock services notify each other of refusals.',
  teaches: 'A refusal may arrive before its order, or after the order has been paid. Both cases are handled correctly.',
  options: { ...options, style: 'choreographed' },
};

export const recovery: ScenarioDefinition = {
  protocol: sagas,
  name: 'sagas/recovery',
  summary:
    'The same faults as sagas/stormy, followed by a recovery period: every saga finishes, and the view catches up.',
  teaches:
    'No timeout is needed. When a connection comes back, each service sends its outbox again, and the sagas continue.',
  nodes: CLUSTER,
  // The random faults added by swarm testing end by 16 s, which leaves 4 s to recover.
  until: '20s',
  disk: storm.disk,
  clients: { ...storm.clients, stop: '4s' },
  faults: storm.faults,
  options: { ...options, deliveryMs: 600, pollMs: 200, settles: true },
  swarm: {
    ...storm.swarm,
    options: { style: ['orchestrated', 'choreographed'], reserved: ['refuse', 'wait'], logLength: [5, 100] },
  },
};
