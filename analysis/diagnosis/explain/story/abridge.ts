import { hasFields } from '../../../../engine/content/plain.js';
import type { Plain } from '../../../../engine/index.js';
import type { Path } from '../data-flow/state-reads.js';
import { ANSWER_FIELD, hasNamedFields, informativeFields, isEmpty, shortenByFields, wholeValue } from '../words.js';

export const LEAVES_MAX = 40;
const LEAF_LENGTH_MAX = 48;
/** A nested value of this length is not taken apart. */
const WHOLE_LENGTH_MAX = 28;
const DECISIVE_LENGTH_MAX = 100;

/** A value that is shown whole or not at all, such as a number, a list of names or the command `write x 1`. */
export interface Leaf {
  readonly path: Path;
  readonly value: Plain;
}

/** How much a leaf mattered: it changed what a step did, or it was only checked or passed on. */
export const RANK = { decisive: 2, used: 1, unused: 0 } as const;

export interface Abridgement {
  readonly length: number;
  /** Returns a `RANK`. It is called only if the record is too long. */
  readonly rankOf?: (leaf: Leaf) => number;
  /** True if decisive leaves may exceed the length, up to `DECISIVE_LENGTH_MAX`. */
  readonly overruns?: boolean;
}

/**
 * Formats the fields of a record, without brackets: `term 2, entries[0] {index 4, term 1}, …`. If they exceed `length`,
 * it keeps those that mattered, wherever they are, and then those that are neither empty nor zero.
 */
export function abridge(record: object, { length, rankOf = () => RANK.unused, overruns = false }: Abridgement): string {
  const all = leavesOf(record as Plain, []);
  const leaves = all.slice(0, LEAVES_MAX);
  const filled = leaves.filter((leaf) => !isEmpty(leaf.value) || isAnswer(leaf));
  const whole = fieldsText(filled);
  if (whole.length <= length && all.length <= LEAVES_MAX) return whole;
  const ranked = leaves
    .map((leaf) => ({ leaf, rank: rankOf(leaf) }))
    .filter(({ leaf, rank }) => rank === RANK.decisive || isTelling(leaf) || isAnswer(leaf))
    .sort((a, b) => b.rank - a.rank || interestOf(b.leaf) - interestOf(a.leaf));
  const kept = new Set<Leaf>();
  const text = (): string => fieldsText(leaves.filter((leaf) => kept.has(leaf)));
  for (const { leaf, rank } of ranked) {
    const lengthMax = overruns && rank === RANK.decisive ? Math.max(length, DECISIVE_LENGTH_MAX) : length;
    if (kept.add(leaf).size > 1 && text().length > lengthMax) kept.delete(leaf);
  }
  if (kept.size === 0) kept.add(leaves[0]!);
  if (filled.every((leaf) => kept.has(leaf)) && all.length <= LEAVES_MAX) return text();
  return [text(), ...cutLength(record, kept), '…'].join(', ');
}

/** Returns the length of a record's longest list of which an item is left out, because it cannot be counted then. */
function cutLength(record: object, kept: ReadonlySet<Leaf>): string[] {
  const lists = informativeFields(record).flatMap(([name, list]) => {
    const paths = [...kept].flatMap(({ path }) => (path[0] === name ? [path] : []));
    if (!Array.isArray(list) || list.length < 2 || paths.some(({ length }) => length === 1)) return [];
    return new Set(paths.map(([, index]) => index)).size < list.length ? { name, length: list.length } : [];
  });
  const [longest] = lists.sort((a, b) => b.length - a.length);
  return longest === undefined ? [] : [`${longest.name}.length ${longest.length}`];
}

/** Like `abridge`, for any value, and with the brackets of a record. */
export function abridgeValue(value: Plain, length: number): string {
  if (value === undefined) return 'unset';
  return hasFields(value) && !isPhrase(value)
    ? `{${abridge(value, { length })}}`
    : shortenByFields(wholeValue(value), LEAF_LENGTH_MAX);
}

/** True for a record that is clear without the names of its fields, such as the ballot `1 n2` or `write x 1`. */
function isPhrase(record: object): boolean {
  const fields = informativeFields(record);
  const isFlat = fields.every(([, field]) => typeof field !== 'object' || field === null);
  return fields.length > 0 && isFlat && !hasNamedFields(record);
}

function isAnswer({ path }: Leaf): boolean {
  return ANSWER_FIELD.test(String(path.at(-1)));
}

function isTelling({ value }: Leaf): boolean {
  return !isEmpty(value) && value !== 0;
}

/** Among leaves of one rank, the values of clients come first, because a reader follows them through the story. */
function interestOf(leaf: Leaf): number {
  if (!isTelling(leaf)) return 0;
  return isAnswer(leaf) ? 2 : 1;
}

export function leavesOf(value: Plain, path: Path): Leaf[] {
  if (path.length > 0 && wholeValue(value).length <= WHOLE_LENGTH_MAX) return [{ path, value }];
  if (hasFields(value)) return informativeFields(value).flatMap(([key, field]) => leavesOf(field, [...path, key]));
  if (!Array.isArray(value) || !value.some(hasFields)) return [{ path, value }];
  return (value as Plain[]).slice(0, LEAVES_MAX).flatMap((item, i) => leavesOf(item, [...path, i]));
}

function fieldsText(leaves: readonly Leaf[], depth = 0): string {
  const fields = [...Map.groupBy(leaves, ({ path }) => path[depth]).values()].map((same) => {
    const { path, value } = same[0]!;
    let end = depth + 1;
    while (end < path.length && same.every((leaf) => leaf.path[end] === path[end])) end++;
    const parts = path.slice(depth, end).map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`));
    const text = same.length === 1 ? abridgeValue(value, LEAF_LENGTH_MAX) : nestedText(same, end);
    return `${parts.join('').replace(/^\./, '')} ${text}`;
  });
  return fields.join(', ');
}

/** Formats the leaves of a record or a list. A list needs its indexes only if an earlier item is left out. */
function nestedText(leaves: readonly Leaf[], depth: number): string {
  const items = [...Map.groupBy(leaves, ({ path }) => path[depth])];
  if (items.some(([key], index) => key !== index)) return `{${fieldsText(leaves, depth)}}`;
  const texts = items.map(([, own]) => {
    const { path, value } = own[0]!;
    return path.length === depth + 1 ? abridgeValue(value, LEAF_LENGTH_MAX) : nestedText(own, depth + 1);
  });
  return `[${texts.join(', ')}]`;
}
