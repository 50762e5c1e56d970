import { defineProtocol, ms, type AnyRequest, type CallResult } from '../../engine/index.js';
import { COUNT_FROM_1, POSITIVE } from '../parts/option-rules.js';
import { requestKey } from '../parts/request-key.js';
import { mapAgreement } from './invariants.js';
import { DEFAULT_PLACEMENT, initialShard, placementConflict, ringOf, VALID_PLACEMENT } from './placement.js';
import type { Call, Router, ShardRouter } from './shape.js';
import { onMapRead, refreshMap } from './shard-map.js';
import { advance, beginTask, onTaskResult } from './tasks.js';

export type { ShardRouter, ShardRouterOptions } from './shape.js';

/** A stateless router that divides keys among stores. It can also split a live shard, and run transactions. */
export const shardRouter = defineProtocol<ShardRouter>({
  name: 'shard-router',
  source: 'Karger et al., STOC 1997; Elmore et al., Zephyr, SIGMOD 2011; Peng and Dabek, Percolator, OSDI 2010',
  summary: 'A router that divides keys among stores, with live splits and cross-shard transactions.',
  faultModel: { disk: true },
  options: {
    ...DEFAULT_PLACEMENT,
    timeoutMs: 1_000,
    versioned: false,
    attemptTimeoutMs: 200,
    refreshMs: 1_000,
    lockTimeoutMs: 400,
    sessionsMax: 64,
    tasksMax: 1_000,
  },
  validOptions: {
    ...VALID_PLACEMENT,
    timeoutMs: POSITIVE,
    attemptTimeoutMs: POSITIVE,
    refreshMs: POSITIVE,
    lockTimeoutMs: POSITIVE,
    sessionsMax: COUNT_FROM_1,
    tasksMax: COUNT_FROM_1,
  },
  wiringConflict(options, backends) {
    const shards = backends('shards');
    const unfit = shards.find(({ requests }) => !requests.includes('read') || !requests.includes('cas'));
    if (options.versioned && unfit !== undefined)
      return `versioned needs shards with read and cas, but ${unfit.part} handles ${unfit.requests.join(', ')}`;
    return placementConflict(options, shards);
  },
  ports: { shards: { summary: 'the stores among which the keys are divided', many: true, forwards: true } },
  volatile: () => ({ ring: { tokens: [], owners: [] }, map: [], tasks: new Map(), locksMet: new Map() }),
  onStart(node) {
    node.volatile.ring = ringOf(node.options, node.backends('shards'));
    if (node.options.versioned) refreshMap(node);
  },
  requests: { split: { shard: 'string', to: 'string', 'at?': 'string' }, txn: [['r', 'append', 'w', 'add']] },
  onRequest: { split: accept, txn: accept },
  onAnyRequest: accept,
  onTimer: { refresh: refreshMap, resume: advance },
  onResult: { shards: onResult },
  queueLength: ({ volatile }) => volatile.tasks.size,
  marks: [
    'committing',
    'copying',
    'fencing',
    'lock-expired',
    'map-adopted',
    'rolling-back',
    'rolling-forward',
    'stale-map',
  ],
  invariants: [mapAgreement],
  bugs: {
    'copies-without-fence': {
      summary: 'A router copies a key to its new shard without first stopping writes at the old shard.',
      property: 'linearizable',
      source: 'Dgraph issue 2338 and pull request 2392 (2018): a write that raced with a predicate move was lost',
      scenario: 'shard-router/late-write',
    },
    'rolls-back-committed': {
      summary: 'A router treats an expired primary lock as an abort, although the transaction has committed.',
      property: 'strict-serializable',
      source: 'TiDB issue 43540 (2023): lock resolution rolled back a secondary key of a committed transaction',
      scenario: 'shard-router/coordinator-crash',
    },
  },
});

function accept(node: Router, request: AnyRequest): void {
  if (node.options.versioned) beginTask(node, request);
  else forward(node, request);
}

/** Passes a request on unchanged, in one call. A request without a key is routed like the empty key. */
function forward(node: Router, request: AnyRequest): void {
  const { ref, name } = request;
  const refuse = (reason: string): void => node.relay(ref, { outcome: 'failed', reason });
  if (name === 'split' || name === 'txn') return refuse(`${name} needs the router's option versioned: true`);
  const shards = node.backends('shards');
  const key = requestKey(request) ?? '';
  const to = initialShard(node.options, shards, node.volatile.ring, key);
  if (!shards.some((shard) => shard.name === to && shard.requests.includes(name)))
    return refuse(`${to} does not handle ${name}`);
  node.forward('shards', request, { for: 'forward', ref }, { to, timeout: ms(node.options.timeoutMs) });
}

function onResult(node: Router, result: CallResult, call: Call): void {
  if (call.for === 'forward') node.relay(call.ref, result);
  else if (call.for === 'task') onTaskResult(node, result, call);
  else onMapRead(node, result);
}
