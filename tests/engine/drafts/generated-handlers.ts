import * as fc from 'fast-check';

/* Handlers that are generated from every method of the built-in containers. */

// The handlers call methods by name.
// oxlint-disable-next-line typescript/no-explicit-any
type Loose = any;

interface Entry {
  n: number;
  tags: number[];
  bytes: Uint8Array;
}

/** The contents of `durable`, of `volatile` and of a message. */
export interface Holder {
  list: Entry[];
  numbers: number[];
  map: Map<string, Entry>;
  set: Set<number>;
  record: Record<string, Entry>;
}

const entry = (n: number): Entry => ({ n, tags: [n], bytes: new Uint8Array([n]) });
const keyOf = (n: number): string => `k${n % 3}`;

export const holder = (n: number): Holder => ({
  list: [entry(n + 2), entry(n), entry(n + 1)],
  numbers: [n, 1, 2],
  map: new Map([0, 1].map((i) => [keyOf(i), entry(n + i)])),
  set: new Set([n, 1, 2]),
  record: { k0: entry(n), k1: entry(n + 1) },
});

/** Works on `own`, and may use `other`, which can be the same holder. The result is observed. */
type Action = (own: Holder, other: Holder, n: number) => unknown;
type Arguments = (n: number, other: Holder) => unknown[];

const visit: Arguments = (n) => [(item: Entry) => item.n++ % 3 === n % 3];
const byNumber: Arguments = () => [(a: Entry, b: Entry) => a.n - b.n];
const each = (names: string, given: Arguments) => Object.fromEntries(names.split(' ').map((name) => [name, given]));

function calls(field: keyof Holder, table: Record<string, Arguments>): Record<string, Action> {
  const call =
    (name: string): Action =>
    (own, other, n) => {
      const result: Loose = (own[field] as Loose)[name](...table[name]!(n, other));
      return typeof result?.next === 'function' ? result.toArray() : result;
    };
  return Object.fromEntries(Object.keys(table).map((name) => [name, call(name)]));
}

/** The state does not stay locked after its step, so the record is replaced. */
const locking =
  (lock: (record: object) => object): Action =>
  (own, _, n) => {
    const { record, list } = own;
    for (const part of [record, list]) lock(part);
    const changes = [Reflect.set(record, keyOf(n), entry(n)), Reflect.set(list, list.length, entry(n))];
    // V8 calls a sealed empty array frozen, although its length is writable. For a proxy, it follows the standard.
    const isFrozen = list.length > 0 && Object.isFrozen(list);
    const facts = [Reflect.deleteProperty(record, 'k1'), isFrozen, Object.isSealed(record)];
    Object.assign(own, { record: { ...record }, list: [...list] });
    return [changes, facts];
  };

const field = (n: number) => ({ value: entry(n), writable: true, enumerable: true, configurable: true });
const reading = (name: string): [string, Action] => [
  name,
  (own, _, n) => (Object as Loose)[name](own.record, keyOf(n)),
];

export const METHODS = {
  Array: {
    ...calls('list', {
      ...each('entries flat keys pop reverse shift toReversed values', () => []),
      ...each('every filter find findIndex findLast findLastIndex flatMap forEach map some', visit),
      ...each('at slice', (n) => [n - 3]),
      ...each('concat push unshift', (n) => [entry(n)]),
      ...each('includes indexOf lastIndexOf', (_, other) => [other.list[0]]),
      ...each('reduce reduceRight', () => [(sum: number, item: Entry) => 2 * sum + item.n, 0]),
      ...each('sort toSorted', byNumber),
      ...each('splice toSpliced', (n) => [n % 3, n % 2, entry(n)]),
    }),
    ...calls('numbers', {
      ...each('join toLocaleString toString', () => []),
      ...each('copyWithin fill with', (n) => [n % 2, 1]),
    }),
  },
  Map: calls('map', {
    ...each('clear entries keys values', () => []),
    ...each('delete get has', (n) => [keyOf(n)]),
    ...each('getOrInsert set', (n) => [keyOf(n), entry(n)]),
    getOrInsertComputed: (n) => [keyOf(n), (key: string) => entry(key.length)],
    forEach: visit,
  }),
  Set: calls('set', {
    ...each('clear entries keys values', () => []),
    ...each('add delete has', (n) => [n]),
    ...each('difference intersection symmetricDifference union', (_, other) => [other.set]),
    ...each('isDisjointFrom isSubsetOf isSupersetOf', (_, other) => [other.set]),
    forEach: (_, other) => [(member: number) => other.numbers.push(member)],
  }),
  Object: {
    ...Object.fromEntries(['entries', 'keys', 'values', 'hasOwn', 'isExtensible', 'isFrozen', 'isSealed'].map(reading)),
    ...Object.fromEntries(
      ['Descriptor', 'Descriptors', 'Names', 'Symbols'].map((what) => reading(`getOwnProperty${what}`)),
    ),
    assign: (own, _, n) => Object.assign(own.record, { [keyOf(n)]: entry(n) }),
    create: (own) => Object.create(own.record).k0,
    defineProperty: (own, _, n) => Object.defineProperty(own.record, keyOf(n), field(n)),
    defineProperties: (own, _, n) => Object.defineProperties(own.record, { [keyOf(n)]: field(n) }),
    fromEntries: (own) => Object.fromEntries(own.map),
    getPrototypeOf: (own) => Object.getPrototypeOf(own.record) === Object.prototype,
    setPrototypeOf: (own) => Object.setPrototypeOf(own.record, Object.prototype),
    groupBy: (own) => Object.groupBy(own.list, ({ n }) => keyOf(n)),
    is: (own, other) => Object.is(own.record, other.record),
    freeze: locking(Object.freeze),
    seal: locking(Object.seal),
    preventExtensions: locking(Object.preventExtensions),
  } satisfies Record<string, Action>,
};

function take(from: Holder, n: number): Entry {
  const key = keyOf(n);
  const taken = n < 3 ? from.list.shift() : n < 5 ? from.map.get(key) : from.record[key];
  if (n >= 5) delete from.record[key];
  else if (n >= 3) from.map.delete(key);
  return taken ?? entry(n);
}

function change(item: Entry | undefined, n: number): void {
  if (item === undefined) return;
  if (n % 2 === 0) item.tags.push(n);
  else item.bytes[0] = item.bytes[0]! + 1;
}

const swap =
  (name: keyof Holder): Action =>
  (own, other) => {
    const mine = own[name];
    Object.assign(own, { [name]: other[name] });
    Object.assign(other, { [name]: mine });
  };

const MOVES: Record<string, Action> = {
  toList: (own, other, n) => own.list.push(take(other, n)),
  toMap: (own, other, n) => void own.map.set(keyOf(n), take(other, n)),
  toRecord: (own, other, n) => void (own.record[keyOf(n)] = take(other, n)),
  drain: (own, other) => own.list.push(...other.list.splice(0)),
  changeInList: (own, _, n) => change(own.list.at(-1), n),
  changeInMap: (own, _, n) => change(own.map.getOrInsert(keyOf(n), entry(n)), n),
  changeInRecord: (own, _, n) => change(own.record[keyOf(n)], n),
  filter: (own, _, n) => void (own.list = own.list.filter((item) => item.n !== n)),
  snapshot: (own, other) => void Object.assign(own, structuredClone(other)),
  ...Object.fromEntries((['list', 'map', 'set', 'record'] as const).map((name) => [`swap ${name}`, swap(name)])),
};

/** These leave an object in two places. */
const SHARES: Record<string, Action> = {
  inList: (own, other, n) => own.list.push(other.list.at(-1) ?? entry(n)),
  inMap: (own, other, n) => void own.map.set(keyOf(n), other.list.at(-1) ?? entry(n)),
  inRecord: (own, other, n) => void (own.record[keyOf(n)] = other.map.getOrInsert(keyOf(n), entry(n))),
  newTwice: (own, other, n) => own.list.push((other.record[keyOf(n)] = entry(n))),
  fields: (own, other, n) => own.list.push({ ...(other.list.at(-1) ?? entry(n)) }),
  items: (own, other) => void (own.list = [...other.list]),
  ...Object.fromEntries(
    (['list', 'map', 'set', 'record'] as const).map((name): [string, Action] => [
      name,
      (own, other) => void Object.assign(own, { [name]: other[name] }),
    ]),
  ),
  isSame: (own, other, n) => [own.list.indexOf(other.record[keyOf(n)]!), own.list.at(-1) === other.map.get(keyOf(n))],
};

const ACTIONS = new Map<string, Action>(
  Object.entries({ ...METHODS, move: MOVES, share: SHARES }).flatMap(([group, actions]) =>
    Object.entries(actions).map(([name, action]) => [`${group}.${name}`, action as Action] as const),
  ),
);

const names = [...ACTIONS.keys()].filter((one) => !one.startsWith('share.'));
const place = fc.constantFrom('durable' as const, 'volatile' as const, 'message' as const);
const name = fc.oneof(fc.constantFrom(...names), fc.constantFrom(...names.filter((one) => one.startsWith('move.'))));
const statement = fc.record({ name, own: place, other: place, n: fc.nat(6) });

export type Statement = typeof statement extends fc.Arbitrary<infer T> ? T : never;
export type Places = Record<Statement['own'], Holder>;

/** The statements of each of a node's steps. */
export const handlers = fc.array(fc.array(statement, { maxLength: 6 }), { minLength: 2, maxLength: 6 });

// A shared list would stay locked in its other place, which drafts do not imitate.
const sharingName = fc.oneof(
  name.filter((one) => !/freeze|seal|preventExtensions/.test(one)),
  fc.constantFrom(...Object.keys(SHARES).map((one) => `share.${one}`)),
  fc.constantFrom('move.changeInList', 'move.changeInMap', 'move.changeInRecord'),
);

/** Like `handlers`, but they also keep objects in two places, and change them there. */
export const sharingHandlers = fc.array(
  fc.array(fc.record({ name: sharingName, own: place, other: place, n: fc.nat(6) }), { minLength: 2, maxLength: 6 }),
  { minLength: 3, maxLength: 6 },
);

/** One handler for each action, which uses it on the durable state in two steps. */
export const EACH_ACTION: Statement[][][] = names.map((one) =>
  [0, 5].map((n) => [{ name: one, own: 'durable', other: 'volatile', n }]),
);

/** Runs the statements of one step, and returns their results as JSON. */
export function execute(statements: readonly Statement[], places: Places): string[] {
  return statements.map((one) => textOf(ACTIONS.get(one.name)!(places[one.own], places[one.other], one.n)));
}

export function textOf(value: unknown): string {
  return JSON.stringify([value], (_, part: unknown) => (part instanceof Map || part instanceof Set ? [...part] : part));
}
