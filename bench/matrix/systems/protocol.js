// A counter in handlers. n1 stores the total, and every node forwards requests to it. `options.DEFECT` selects one of
// the defects in ../defects.ts.
import { defineProtocol, ms } from 'splitbrain';

const POOL_SIZE = 6;

const has = (node, defect) => node.options.DEFECT === defect;

function ask(node, call) {
  node.send(node.members[0], { type: 'Call', ...call });
  node.setTimer('timeout', ms(200), call, call.ref);
  node.volatile.open.set(call.ref, node.volatile.acknowledged);
}

function acknowledge(node, ref) {
  node.volatile.acknowledged += 1;
  node.reply(ref, null);
}

/** Adds take turns, as if they held a lock. */
function nextAdd(node) {
  const { volatile } = node;
  if (volatile.isLocked || volatile.adds.length === 0) return;
  volatile.isLocked = true;
  const [ref, amount] = volatile.adds.shift();
  ask(node, { ref, op: has(node, 'loses-updates') ? 'get-to-add' : 'add', amount, attempt: 1 });
}

function unlock(node) {
  node.volatile.isLocked = false;
  nextAdd(node);
}

function isStuck(node) {
  const { volatile } = node;
  const overlapping = volatile.open.size + volatile.adds.length + 1;
  volatile.isStuck ||= has(node, 'deadlocks-in-a-burst') && overlapping >= POOL_SIZE;
  return volatile.isStuck;
}

function add(node, { ref, args }) {
  const amount = args?.value ?? 1;
  if (isStuck(node)) return;
  if (has(node, 'refuses-writes')) return node.fail(ref, 'not found');
  if (has(node, 'drops-writes')) return acknowledge(node, ref);
  if (node.volatile.cached !== null) node.volatile.cached += amount;
  if (has(node, 'acknowledges-early')) {
    node.setTimer('flush', ms(100), { ref, op: 'flush', amount, attempt: 1 }, ref);
    return acknowledge(node, ref);
  }
  node.volatile.adds.push([ref, amount]);
  nextAdd(node);
}

function read(node, { ref }) {
  if (isStuck(node)) return;
  if (node.volatile.cached !== null) return node.reply(ref, node.volatile.cached);
  ask(node, { ref, op: 'get', amount: 0, attempt: 1 });
}

function onCall(node, call, from) {
  const { durable } = node;
  const { ref, op, amount } = call;
  const isRead = op === 'get' || op === 'get-to-add';
  const isRepeated = durable.state.applied.includes(ref) && !has(node, 'applies-retries-twice');
  if (!isRead && !isRepeated) {
    const total = op === 'set' ? amount : durable.state.total + amount;
    durable.state = { total, applied: [...durable.state.applied, ref] };
  }
  node.send(from, { type: 'Result', ref, op, amount, total: durable.state.total });
}

function onResult(node, { ref, op, amount, total }) {
  const { volatile } = node;
  const acknowledged = volatile.open.get(ref);
  if (acknowledged === undefined) return;
  volatile.open.delete(ref);
  node.cancelTimer('timeout', ref);
  if (op === 'flush') return;
  if (op === 'get-to-add') return ask(node, { ref, op: 'set', amount: total + amount, attempt: 1 });
  if (op === 'get') {
    volatile.lastRead = { total, acknowledged };
    if (has(node, 'serves-stale-reads')) volatile.cached = total;
    return node.reply(ref, total);
  }
  acknowledge(node, ref);
  unlock(node);
}

function onTimeout(node, call) {
  if (call.attempt === 1) return ask(node, { ...call, attempt: 2 });
  node.volatile.open.delete(call.ref);
  node.volatile.isStuck ||= has(node, 'never-reconnects');
  if (call.op === 'get' || call.op === 'flush') return;
  if (has(node, 'hides-errors')) acknowledge(node, call.ref);
  if (has(node, 'reports-unknown-as-failed')) node.fail(call.ref, 'conflict');
  if (!has(node, 'keeps-the-lock')) unlock(node);
}

export function counterWith(invariants) {
  return defineProtocol({
    name: 'counter',
    options: { DEFECT: 'none' },
    durable: () => ({ state: { total: 0, applied: [] } }),
    volatile: () => ({
      open: new Map(),
      adds: [],
      isLocked: false,
      isStuck: false,
      cached: null,
      acknowledged: 0,
      lastRead: null,
    }),
    onStart(node) {
      if (has(node, 'forgets-after-a-crash')) node.durable.state = { total: 0, applied: [] };
    },
    onRequest: { add, read },
    onMessage: { Call: onCall, Result: onResult },
    onTimer: { timeout: onTimeout, flush: ask },
    invariants,
  });
}

export const counter = counterWith([]);
