// Random state machines whose replies depend on order, shared objects and absent fields.

import * as fc from 'fast-check';

const NAMES = ['a', 'b', 'c'];
const OPEN = Object.freeze({ status: 'open' });

const init = () => ({ map: new Map(), set: new Set(), record: {}, queue: [], bare: Object.create(null), sign: 0 });

const EFFECTS = {
  touchInMap({ map }, { name }) {
    const item = map.get(name) ?? { count: 0 };
    map.delete(name);
    map.set(name, item);
  },
  evictOldest: ({ map }) => map.delete(map.keys().next().value),
  toggleMember: ({ set }, { name }) => set.delete(name) || set.add(name),
  toggleField: ({ record }, { name }) => (name in record ? delete record[name] : (record[name] = undefined)),
  patch: ({ record }, args) => 'value' in args && (record[args.name] = args.value),
  enqueueShared: ({ map, queue }, { name }) => map.has(name) && queue.push(map.get(name)),
  enqueueEqual: ({ map, queue }, { name }) => map.has(name) && queue.push({ ...map.get(name) }),
  insertShared: ({ map, queue }, { name }) => queue.push(map.set(name, { count: 0 }).get(name)),
  countThroughQueue: ({ queue }) => queue.length > 0 && queue.shift().count++,
  closeCycle: (state) => (state.bare.owner = state.bare.owner === undefined ? state : undefined),
  keepConstant: ({ bare }) => (bare.status = bare.status === OPEN ? { ...OPEN } : OPEN),
  negate: (state) => (state.sign = -state.sign),
};

const REPLIES = {
  nothing: () => null,
  mapOrder: ({ map }) => [...map.keys()],
  oldestMember: ({ set }) => [...set][0] ?? null,
  fieldOrder: ({ record }) => Object.keys(record),
  field: ({ record }, { name }) => String(record[name]),
  count: ({ map }, { name }) => map.get(name)?.count ?? null,
  isQueued: ({ map, queue }, { name }) => queue.includes(map.get(name)),
  isOwner: (state) => state.bare.owner === state,
  isOpen: ({ bare }) => bare.status === OPEN,
  inherits: ({ bare }) => 'toString' in bare,
  sign: ({ sign }) => 1 / sign > 0,
};

/** The effects and the replies that concern each other. A machine from one theme is likely to observe its own effects. */
const THEMES = [
  { effects: ['touchInMap', 'evictOldest'], replies: ['mapOrder', 'count'] },
  { effects: ['toggleMember'], replies: ['oldestMember'] },
  { effects: ['toggleField', 'patch'], replies: ['fieldOrder', 'field'] },
  { effects: ['insertShared', 'enqueueShared', 'enqueueEqual', 'countThroughQueue'], replies: ['count', 'isQueued'] },
  { effects: ['closeCycle', 'keepConstant', 'negate'], replies: ['isOwner', 'isOpen', 'inherits', 'sign'] },
  { effects: Object.keys(EFFECTS), replies: Object.keys(REPLIES) },
];

export const REQUESTS = ['first', 'second', 'third'];

/** The recipes of a machine's requests, and of the same requests with one changed. */
export const recipePairs = fc.constantFrom(...THEMES).chain(({ effects, replies }) => {
  const recipe = fc.record({
    refusesUnknown: fc.nat(4).map((n) => n === 0),
    effects: fc.array(fc.constantFrom(...effects), { maxLength: 2 }),
    reply: fc.constantFrom('nothing', ...replies),
  });
  const recipes = fc.array(recipe, { minLength: REQUESTS.length, maxLength: REQUESTS.length });
  return fc.tuple(recipes, recipe).map(([right, other]) => ({ right, changed: right.with(0, other) }));
});

/** The arguments of the requests. `value` is absent, null or a number. */
export const ARGUMENTS = NAMES.flatMap((name) => [{ name }, { name, value: null }, { name, value: 1 }]);

export function machineOf(recipes) {
  const requests = recipes.map(({ refusesUnknown, effects, reply }) => (state, args) => {
    if (refusesUnknown && args.name === 'c' && !state.map.has('a')) throw new Error('unknown');
    for (const effect of effects) EFFECTS[effect](state, args);
    return REPLIES[reply](state, args);
  });
  return {
    init,
    refusals: ['unknown'],
    reads: REQUESTS.filter((_, i) => recipes[i].effects.length === 0),
    requests: Object.fromEntries(REQUESTS.map((name, i) => [name, requests[i]])),
  };
}

/** Calls a request directly, and returns the fields of its completion. */
export function completionOf(machine, state, { f, args }) {
  try {
    return { type: 'ok', reply: machine.requests[f](state, { ...args }) };
  } catch (error) {
    return { type: 'fail', error: (error as Error).message };
  }
}
