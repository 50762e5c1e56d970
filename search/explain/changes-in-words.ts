import { plainEquals, type Change, type Plain } from '../../engine/index.js';
import { formatPath, valueAt } from '../../engine/trace/changes.js';
import {
  hasNamedFields,
  isEmpty,
  isNothing,
  isRecord,
  namedInWords,
  repeats,
  TELLS_NOTHING,
  valueInWords,
  wholeValue,
} from './words.js';

const CHANGES_MAX = 2;
const ALL_MAX = 4;
/** From these, nodes make names for requests and transactions. */
const COUNTERS = /^(callsMade|lastId|lastNumber|served|busy)$/;

/** A step as it is known before its changes are told. */
export interface ToldStep {
  readonly changes: readonly Change[];
  readonly before: Plain;
  readonly after: Plain;
  /** What the protocol says that it did. */
  readonly marked: string | undefined;
  /** The message that it handled. */
  readonly message?: string;
  readonly isTimer?: boolean;
}

/**
 * What a step changed, as far as a reader wants to know it: what the disk holds in another's place, or has lost. If the protocol said what it
 * did, variables, such as its term, and entries of its log say no more.
 */
export function changesInWords({ changes, before, after, marked }: ToldStep): string[] {
  const places = new Map(changes.map(({ path }) => placeOf(path, after)).map((place) => [formatPath(place), place]));
  const [stored, variables]: [string[], string[]] = [[], []];
  /** Of each list on the disk: has it lost its beginning? Then it is told once, and not place by place. */
  const isShifted = new Map<string, boolean>();
  for (const place of places.values()) {
    const [half] = place;
    const list = place.slice(0, -1);
    const key = formatPath(list);
    if (half === 'durable' && !isShifted.has(key)) {
      const shift = shiftInWords(valueAt(before, list), valueAt(after, list));
      isShifted.set(key, shift !== null);
      if (shift !== null && marked === undefined) stored.push(`${formatPath(list.slice(1))} ${shift}`);
    }
    if (isShifted.get(key) === true) continue;
    const [was, is] = [valueAt(before, place), valueAt(after, place)];
    const name = formatPath(place.slice(1));
    // A node that starts has all of its state at once.
    if (place.length < 2 || tellsNothing(place) || valueInWords(was ?? null) === valueInWords(is ?? null)) continue;
    const areVariables = isVariable(was) && isVariable(is);
    const isTold = marked !== undefined && (areVariables || place.length > 2 || repeats(marked, is));
    const isCounted = place.length > 2 && typeof was === 'number' && is === was + 1;
    if (half === 'durable' && !isEmpty(was) && !isTold && !isCounted) stored.push(replacedInWords(name, was, is));
    else if (half === 'volatile' && place.length === 2 && marked === undefined && areVariables)
      variables.push(`${name} ${String(is)}`);
  }
  const told = [...stored, ...variables].filter((says) => says !== '');
  if (told.length > 0 || marked !== undefined) return told.slice(0, CHANGES_MAX);
  // What a protocol keeps in maps and lists is told where it is all that a step did.
  const all = allChangesInWords({ changes, before, after, marked, isTimer: true });
  return all.filter((says) => !says.endsWith(' {}')).slice(0, CHANGES_MAX);
}

/** Of a record with named fields, those that differ: `replica was {seq 1}, is {seq 2}`. If that is one list which has grown, its new items. */
function replacedInWords(name: string, was: Plain, is: Plain): string {
  if (was === undefined || was === null) return `${name} is ${valueInWords(is)}`;
  if (isEmpty(is)) return `${name} was ${valueInWords(was)}, is gone`;
  if (!isRecord(was) || !isRecord(is) || ![was, is].some(hasNamedFields)) {
    const isLonger = added(was, is) !== is;
    return `${name} ${isLonger ? newValue(was, is, '') : `was ${valueInWords(was)}, is ${valueInWords(is)}`}`;
  }
  const fields = Object.keys({ ...was, ...is }).filter(
    (field) => !tellsNothing([field]) && wholeValue(was[field] ?? null) !== wholeValue(is[field] ?? null),
  );
  const [first] = fields;
  if (fields.length === 0) return '';
  if (fields.length === 1) return replacedInWords(`${name}.${first}`, was[first!], is[first!]);
  const part = (record: typeof was): string =>
    namedInWords(fields.flatMap((field) => (isNothing(record[field]) ? [] : [[field, record[field]] as const])));
  return `${name} was ${part(was)}, is ${part(is)}`;
}

/**
 * A list that has lost its first items, as a log does after a snapshot. Place by place, each of the others would seem to be overwritten.
 *
 * @returns null for any other change
 */
function shiftInWords(was: Plain, is: Plain): string | null {
  if (!Array.isArray(was) || !Array.isArray(is) || was.length < 2) return null;
  const [old, now] = [was as readonly Plain[], is as readonly Plain[]];
  const startsAt = (place: number): boolean => old.slice(place).every((item, i) => plainEquals(item, now[i]));
  const lost = old.findIndex((_, place) => startsAt(place));
  if (lost === 0 || (lost < 0 && now.length >= old.length) || plainEquals(old[0], now[0])) return null;
  const gets = now.slice(lost < 0 ? 0 : old.length - lost);
  const loses =
    lost < 0 ? `loses all its ${old.length} items` : `loses its first ${lost === 1 ? 'item' : `${lost} items`}`;
  return gets.length === 0 ? loses : `${loses}, and gets ${valueInWords(gets.length === 1 ? gets[0] : gets)}`;
}

/**
 * All that a step changed, for a run that is told whole: `maxUid 9; running[1].done gets [r, x, null]`. What is gone, or was only counted, is
 * told where nothing else is.
 */
export function allChangesInWords({ changes, before, after, marked = '', message = '', isTimer }: ToldStep): string[] {
  const places = new Map(
    changes.map(({ path }) => listOrPlace(path, before, after)).map((place) => [formatPath(place), place]),
  );
  const [news, gone, counted, rounds]: [string[], string[], string[], string[]] = [[], [], [], []];
  for (const place of places.values()) {
    const [was, is] = [valueAt(before, place), valueAt(after, place)];
    // A number says something else in another place: what a message calls `index 5`, its receiver may take for the `matchIndex`.
    const told = isVariable(is) ? marked : `${marked} ${message} ${place.at(-1)}`;
    if (tellsNothing(place) || repeats(told, added(was, is))) continue;
    const name = formatPath(place.slice(1));
    if (is === undefined) gone.push(`${name} is gone`);
    else if (typeof was === 'number' && is === was + 1)
      (isInMap(place, after) ? counted : rounds).push(`${name} ${is}`);
    else news.push(`${name} ${newValue(was, is, told)}`.trimEnd());
  }
  const others = isTimer === true ? gone : [...rounds, ...counted, ...gone];
  return (news.length === 0 ? others : [...news, ...counted]).slice(0, ALL_MAX);
}

function tellsNothing(place: Change['path']): boolean {
  return place.some((part) => TELLS_NOTHING.test(String(part)) || COUNTERS.test(String(part)));
}

function newValue(was: Plain, is: Plain, told: string): string {
  const more = added(was, is);
  if (more !== is) return `gets ${(more as readonly Plain[]).map(valueInWords).join(', ')}`;
  if (was !== undefined || typeof is !== 'object' || is === null || Array.isArray(is) || is instanceof Map)
    return valueInWords(is);
  return valueInWords(Object.fromEntries(Object.entries(is).filter(([, part]) => !repeats(told, part as Plain))));
}

/** What was put behind the items of a list; or else the new value. */
function added(was: Plain, is: Plain): Plain {
  if (!Array.isArray(was) || !Array.isArray(is) || is.length <= was.length) return is;
  const isLonger = was.every((item: Plain, i) => valueInWords(item) === valueInWords(is[i] as Plain));
  return isLonger ? is.slice(was.length) : is;
}

/** A node counts its rounds, which says little; a number of one transaction among others says something of that one. */
function isInMap(place: Change['path'], state: Plain): boolean {
  return place.some((_, depth) => valueAt(state, place.slice(0, depth)) instanceof Map);
}

/** A list is told as one, unless it goes on as long as before and is too long to tell: then the item that changed is. */
function listOrPlace(path: Change['path'], before: Plain, after: Plain): Change['path'] {
  const isList = (part: Change['path']): boolean => {
    const [was, is] = [valueAt(before, part), valueAt(after, part)];
    if (!Array.isArray(was) || !Array.isArray(is)) return Array.isArray(was) || Array.isArray(is);
    return was.length !== is.length || !valueInWords(is).endsWith('…');
  };
  const depth = path.findIndex((_, i) => isList(path.slice(0, i)));
  return depth < 0 ? path : path.slice(0, depth);
}

/** A field; or one entry of a list or a map. */
function placeOf(path: Change['path'], state: Plain): Change['path'] {
  let depth = 2;
  for (; depth < path.length; depth++) {
    const field = valueAt(state, path.slice(0, depth));
    if (Array.isArray(field) || field instanceof Map) return path.slice(0, depth + 1);
    // A small record is told as a whole, of a whole database the part that changed.
    if (!valueInWords(field ?? null).endsWith('…')) break;
  }
  return path.slice(0, depth);
}

function isVariable(value: Plain): boolean {
  return typeof value !== 'object' || value === null;
}
