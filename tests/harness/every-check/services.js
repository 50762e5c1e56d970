/*
 * One serial service for each kind of data. Each has `init`, its `requests`, and `flaw`, which returns a wrong reply to
 * one request. Programs load this file too, so it imports nothing.
 */

const whole = (state) => state.value;
const cell = (value) => () => ({ value });
const store = (state, { value }) => void (state.value = value);
const push = (state, { value }) => void state.value.push(value);
const include = (state, { value }) => (state.value.includes(value) ? false : state.value.push(value) > 0);
const takeAt = (state, index) => state.value.splice(index, 1)[0] ?? null;
const wrong = (request, change) => (name, reply) => (name === request ? change(reply) : reply);

function swap(state, { from, to }) {
  if (state.value !== from) return false;
  state.value = to;
  return true;
}

function transact(state, steps) {
  return steps.map(([f, key, value]) => {
    if (f === 'r') return [f, key, state.value[key] ?? null];
    state.value[key] = f === 'append' ? [...(state.value[key] ?? []), value] : value;
    return [f, key, value];
  });
}

const inventReads = (steps) => steps.map(([f, key, value]) => [f, key, f === 'r' ? [-1] : value]);

function lock(state, { value }) {
  if (state.value !== null) return false;
  state.value = value;
  return true;
}

function fencedWrite(state, { token, value }) {
  if (token < state.fence) return false;
  Object.assign(state, { fence: token, value });
  return true;
}

function transfer({ value: accounts }, { from, to, amount }) {
  if (accounts[from] < amount) return false;
  accounts[from] -= amount;
  accounts[to] += amount;
  return true;
}

function revise(state, steps) {
  const revision = state.events.length + 1;
  const done = steps.map(([f, key, value]) => {
    if (f === 'w') state.events.push({ revision, key, value });
    return [f, key, state.events.findLast((event) => event.key === key)?.value ?? null];
  });
  return { revision: state.events.length, steps: done };
}

const list = (add) => ({
  init: () => ({ value: [] }),
  requests: { [add]: push, read: whole },
  flaw: wrong('read', () => [-1]),
});

const container = (put, take, next) => ({
  init: () => ({ value: [] }),
  requests: { [put]: push, [take]: (state) => takeAt(state, next(state.value)) },
  flaw: wrong(take, () => -1),
});

export const services = {
  register: { init: cell(null), requests: { write: store, cas: swap, read: whole }, flaw: wrong('read', () => -1) },
  list: list('append'),
  messages: list('send'),
  set: {
    init: () => ({ value: [] }),
    requests: { add: include, contains: (state, { value }) => state.value.includes(value), read: whole },
    flaw: wrong('read', () => [-1]),
    isUnordered: true,
  },
  counter: {
    init: cell(0),
    requests: { add: (state, { value }) => (state.value += value), read: whole },
    flaw: wrong('read', () => -1),
  },
  queue: container('enqueue', 'dequeue', () => 0),
  stack: container('push', 'pop', (items) => items.length - 1),
  heap: container('insert', 'extract-min', (items) => items.indexOf(Math.min(...items))),
  mutex: {
    init: cell(null),
    requests: { acquire: lock, release: (state) => void (state.value = null) },
    flaw: wrong('acquire', () => true),
  },
  semaphore: {
    init: cell(2),
    requests: { acquire: (state) => state.value > 0 && state.value-- > 0, release: (state) => void state.value++ },
    flaw: wrong('acquire', () => false),
  },
  lease: {
    init: () => ({ value: null, token: 0, fence: 0 }),
    requests: { acquire: (state) => ++state.token, write: fencedWrite, read: whole },
    flaw: wrong('write', () => false),
  },
  log: {
    init: () => ({ value: [] }),
    requests: {
      append: (state, { value }) => state.value.push(value) - 1,
      read: (state, { value }) => state.value[value] ?? null,
      length: (state) => state.value.length,
    },
    flaw: wrong('append', () => 0),
  },
  ids: { init: cell(0), requests: { generate: (state) => ++state.value }, flaw: wrong('generate', () => 1) },
  registers: {
    init: () => ({ value: {} }),
    requests: {
      write: (state, { value }) => void Object.assign(state.value, value),
      read: (state, names) => Object.fromEntries(names.map((name) => [name, state.value[name] ?? null])),
    },
    flaw: wrong('read', () => ({ x: -1 })),
  },
  transactions: { init: () => ({ value: {} }), requests: { txn: transact }, flaw: wrong('txn', inventReads) },
  snapshot: {
    init: () => ({ value: [] }),
    requests: { 'write-snapshot': (state, args) => push(state, args) ?? state.value },
    flaw: wrong('write-snapshot', () => []),
    isUnordered: true,
  },
  // A serial exchanger never finds a partner.
  exchanger: { init: cell(null), requests: { exchange: () => null }, flaw: wrong('exchange', () => -1) },
  'write-once': {
    init: cell(null),
    requests: { propose: (state, { value }) => (state.value ??= value) },
    flaw: wrong('propose', () => -1),
  },
  bank: {
    init: () => ({ value: { a: 60, b: 40 } }),
    requests: { transfer, read: whole },
    flaw: wrong('read', ({ a, b }) => ({ a, b: b - 1 })),
  },
  echo: { init: cell(null), requests: { echo: (_, { value }) => value }, flaw: wrong('echo', () => 'garbage') },
  kafka: {
    init: () => ({ value: [] }),
    requests: {
      assign: () => null,
      send: (state, [[f, key, message]]) => [[f, key, [state.value.push(message) - 1, message]]],
      poll: (state) => [['poll', { x: [...state.value.entries()] }]],
    },
    flaw: wrong('poll', ([[f, { x }]]) => [[f, { x: x.filter(([offset]) => offset !== 1) }]]),
  },
  watch: {
    init: () => ({ events: [] }),
    requests: {
      write: revise,
      read: revise,
      watch: ({ events }, { from }) => ({ from, events: events.slice(from - 1) }),
    },
    flaw: wrong('watch', ({ from, events }) => ({ from, events: events.slice(1) })),
  },
};

/** Serves one request, whose sole argument may be called `item`, and whose steps may be in the argument `steps`. */
export function serve({ service, isBroken }, states, request, args) {
  const { init, requests, flaw } = services[service];
  const state = (states[args.key ?? ''] ??= init());
  const plain = Array.isArray(args) ? args : (args.steps ?? { ...args, value: args.value ?? args.item });
  const reply = JSON.parse(JSON.stringify(requests[request](state, plain) ?? null));
  return isBroken ? flaw(request, reply) : reply;
}
