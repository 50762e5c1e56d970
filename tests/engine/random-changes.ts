import * as fc from 'fast-check';

/*
 * Generates random plain data, and random programs that read and modify it with the built-in methods of arrays,
 * objects, Maps and Sets.
 */

export type Data = unknown;
type Container = Record<string, Data> | Data[] | Map<Data, Data> | Set<Data>;

const scalar = fc.oneof(fc.nat(5), fc.constantFrom('x', 'y', null, true));
const key = fc.constantFrom('a', 'b', 'c', '1', '0');
const { data } = fc.letrec<{ data: Data }>((tie) => ({
  data: fc.oneof(
    { depthSize: 'small', maxDepth: 3 },
    scalar,
    fc.array(tie('data'), { maxLength: 4 }),
    fc
      .uniqueArray(key, { maxLength: 3 })
      .chain((keys) => fc.record(Object.fromEntries(keys.map((k) => [k, tie('data')])))),
    fc.array(fc.tuple(fc.oneof(key, fc.nat(2)), tie('data')), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(fc.oneof(fc.nat(5), key), { maxLength: 3 }).map((members) => new Set(members)),
  ),
}));
export const randomState = fc.record({
  a: data,
  b: data,
  list: fc.array(data, { maxLength: 5 }),
  map: fc.array(fc.tuple(key, data), { maxLength: 3 }).map((entries) => new Map(entries)),
});

export interface Step {
  /** The path to the container that is modified. */
  readonly path: readonly number[];
  readonly what: number;
  readonly at: number;
  readonly key: string;
  readonly value: Data;
  /** Uses an object seen in an earlier step instead of `value`. */
  readonly kept: boolean;
}
const step: fc.Arbitrary<Step> = fc.record({
  path: fc.array(fc.nat(4), { maxLength: 4 }),
  what: fc.nat(40),
  at: fc.nat(4),
  key,
  value: data,
  kept: fc.boolean(),
});

export const isContainer = (value: Data): value is Container => typeof value === 'object' && value !== null;

function members(whole: Container): Data[] {
  return whole instanceof Map || whole instanceof Set ? [...whole.values()] : Object.values(whole);
}

export const randomProgram = fc.array(step, { maxLength: 8 });

/** Runs a program and returns the values that it read. */
export function run(root: Container, program: readonly Step[]): string[] {
  const seen: string[] = [];
  const kept: Container[] = [];
  for (const one of program) {
    let here = root;
    for (const turn of one.path) {
      const inner = members(here).filter(isContainer);
      if (inner.length > 0) here = inner[turn % inner.length]!;
    }
    const old = kept[one.at % (kept.length || 1)];
    const value = one.kept && old !== undefined && !contains(old, here) ? old : structuredClone(one.value);
    seen.push(text(change(here, one, value)));
    kept.push(here);
  }
  return seen;
}

function contains(whole: Data, part: Container): boolean {
  return whole === part || (isContainer(whole) && members(whole).some((member) => contains(member, part)));
}

function change(here: Container, one: Step, value: Data): Data {
  if (here instanceof Map) return changeMap(here, one, value);
  if (here instanceof Set) return changeSet(here, one);
  return Array.isArray(here) ? changeList(here, one, value) : changeRecord(here, one, value);
}

const byText = (one: Data, other: Data): number => (text(one) < text(other) ? -1 : 1);

function changeList(list: Data[], { what, at, key }: Step, value: Data): Data {
  const some = list.length === 0 ? 0 : at % list.length;
  const ways: (() => Data)[] = [
    () => list.push(value),
    () => list.push(value, 7),
    () => list.pop(),
    () => list.shift(),
    () => list.unshift(value),
    () => list.splice(some, 1),
    () => list.splice(some, 1, value, 3),
    () => list.splice(some, 0),
    () => list.sort(byText),
    () => list.reverse(),
    () => list.copyWithin(0, some),
    () => list.fill(at, some),
    () => (list.length = some),
    () => (list[some] = value),
    () => list.slice(some),
    () => list.map((item, i) => [i, item]),
    () => list.filter(isContainer).length,
    () => list.concat([value]),
    () => list.includes(at) || list.indexOf(at),
    () => list.at(-1),
    () => [...list.entries()],
    () => list.toSpliced(some, 1),
    () => list.slice(-2, at),
    () => list.some((item, i) => i > 0 && isContainer(item)),
    () => list.every((item) => !isContainer(item)),
    () => {
      // Items removed during iteration are not visited.
      const met: Data[] = [];
      list.forEach((item, i, whole) => met.push([i, item, whole.length, list.pop()]));
      return met;
    },
    () => list.map((item, i) => (i === 0 ? list.shift() : item)),
    () => {
      // Items added during iteration are visited.
      const met = [];
      for (const item of list) {
        met.push(item);
        if (met.length === 1) list.push(key);
        if (met.length === 2) list.shift();
      }
      return met;
    },
  ];
  return ways[what % ways.length]!();
}

function changeRecord(record: Record<string, Data>, { what, key }: Step, value: Data): Data {
  const ways: (() => Data)[] = [
    () => (record[key] = value),
    () => (record[key] = undefined),
    () => delete record[key],
    () => (record[key] = record['a']),
    () => Object.assign(record, { [key]: value, b: 1 }),
    () => ({ ...record }),
    () => Object.keys(record),
    () => key in record,
    () => Object.hasOwn(record, key),
    () => Object.entries(record),
    () => {
      const met = [];
      for (const field in record) {
        met.push(field);
        delete record[key];
      }
      return met;
    },
    () => {
      const moved = record[key];
      delete record[key];
      record[key] = moved;
      return moved;
    },
  ];
  return ways[what % ways.length]!();
}

function changeMap(map: Map<Data, Data>, { what, at, key }: Step, value: Data): Data {
  const ways: (() => Data)[] = [
    () => void map.set(key, value),
    () => void map.set(at, value),
    () => map.delete(key),
    () => map.clear(),
    () => map.get(key),
    () => map.has(at),
    () => map.size,
    () => [...map],
    () => new Map(map),
    () => [...map.keys()],
    () => [...map.values()],
    () => {
      const met: Data[] = [];
      map.forEach((item, name, whole) => met.push([name, item, whole.size]));
      return met;
    },
    () => {
      const met = [];
      for (const [name] of map) {
        met.push(name);
        map.delete(key);
        if (met.length < 3) map.set(`new ${met.length}`, value);
      }
      return met;
    },
  ];
  return ways[what % ways.length]!();
}

function changeSet(set: Set<Data>, { what, at, key }: Step): Data {
  const ways: (() => Data)[] = [
    () => void set.add(at),
    () => void set.add(key),
    () => set.delete(at),
    () => set.delete(key),
    () => set.clear(),
    () => set.has(at),
    () => set.size,
    () => [...set],
    () => [...set.entries()],
    () => {
      const met: Data[] = [];
      set.forEach((member) => {
        met.push(member);
        set.delete(key);
        if (met.length < 3) set.add(`new ${met.length}`);
      });
      return met;
    },
  ];
  return ways[what % ways.length]!();
}

/** Serializes a value completely, preserving order. */
export function text(value: Data): string {
  if (value instanceof Map) return `Map(${[...value].map(([k, v]) => `${text(k)}: ${text(v)}`).join()})`;
  if (value instanceof Set) return `Set(${[...value].map(text).join()})`;
  if (Array.isArray(value)) return `[${Array.from(value, text).join()}]`;
  if (!isContainer(value)) return typeof value === 'string' ? `'${value}'` : String(value);
  return `{${Object.entries(value)
    .map(([k, v]) => `${k}: ${text(v)}`)
    .join()}}`;
}
