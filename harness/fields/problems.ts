import { z } from 'zod';
import { getOrInsert } from '../../base/maps.js';
import { legible } from '../../checkers/report/legible.js';
import { nearestName } from '../../checkers/values.js';
import { shorten } from '../../engine/content/format-plain.js';
import { didYouMean } from '../nearest.js';

/** A validation error in user input. */
export interface Problem {
  readonly path: readonly (string | number)[];
  /** Describes the error. Where possible it includes the expected value, the actual value and a suggested name. */
  readonly message: string;
  /** True if the field accepts only a list, and has something else. */
  readonly needsList?: true;
}

export type Path = Problem['path'];

const SHOWN_MAX = 60;
const CANDIDATES_MAX = 4;

/** Validates input against a schema. Returns the parsed data, or all problems with readable messages. */
export function parseWith<T>(
  schema: z.ZodType<T>,
  input: unknown,
): { readonly data: T } | { readonly problems: readonly Problem[] } {
  let parsed: z.ZodSafeParseResult<T>;
  try {
    // Turn off zod's JIT: compiling the schema takes as long as parsing a hundred scenarios.
    parsed = schema.safeParse(input, { reportInput: true, jitless: true });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { problems: [{ path: [], message: 'the value is nested too deeply or contains a circular reference' }] };
  }
  if (parsed.success) {
    const lost = prototypeKeys(input, []);
    return lost.length > 0 ? { problems: lost } : { data: parsed.data };
  }
  return {
    problems: parsed.error.issues
      .flatMap((issue) => flattenIssue(issue as Issue, []))
      .map((found) => toProblem(found, schema, input)),
  };
}

/** Finds `__proto__` keys, which parsing would silently drop. */
function prototypeKeys(value: unknown, path: Path, seen = new Set<object>()): Problem[] {
  // Shared and circular references are visited once.
  if (typeof value !== 'object' || value === null || seen.has(value)) return [];
  seen.add(value);
  if (Array.isArray(value)) return value.flatMap((item, i) => prototypeKeys(item, [...path, i], seen));
  return Object.entries(value).flatMap(([key, item]) =>
    key === '__proto__'
      ? [{ path: [...path, key], message: `the key ${JSON.stringify(key)} is not allowed` }]
      : prototypeKeys(item, [...path, key], seen),
  );
}

interface Issue {
  readonly code: string;
  readonly path: readonly PropertyKey[];
  readonly message: string;
  readonly input?: unknown;
  readonly expected?: string;
  readonly origin?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly inclusive?: boolean;
  readonly values?: readonly unknown[];
  readonly errors?: readonly (readonly Issue[])[];
  readonly options?: readonly unknown[];
  readonly keys?: readonly string[];
}

interface Found {
  readonly path: Path;
  /**
   * The kind of problem. `rule` means that a custom check failed, in which case `expected` contains the complete error
   * message.
   */
  readonly kind: 'unknown-key' | 'missing' | 'wrong' | 'rule';
  readonly expected: string;
  /** The allowed values, if they form a fixed list. */
  readonly names?: readonly string[];
}

function flattenIssue(issue: Issue, before: Path): Found[] {
  const path = [...before, ...issue.path.map((part) => (typeof part === 'symbol' ? String(part) : part))];
  if (issue.code === 'unrecognized_keys') {
    return (issue.keys ?? []).map((key) => ({ path: [...path, key], kind: 'unknown-key', expected: '' }));
  }
  const names = issue.code === 'invalid_value' ? issue.values : issue.options;
  if (names !== undefined && names.length > 0) {
    const words = [...new Set(names.map(String))];
    return [
      { path, kind: 'wrong', expected: words.length === 1 ? words[0]! : `one of ${words.join(', ')}`, names: words },
    ];
  }
  // A union can name its alternatives itself.
  if (issue.code === 'invalid_union' && issue.message.startsWith('unknown '))
    return [{ path, kind: 'rule', expected: issue.message }];
  if (issue.code === 'invalid_union' && issue.input === undefined && issue.message.startsWith('expected '))
    return [{ path, kind: 'missing', expected: expectation(issue) }];
  if (issue.code === 'invalid_union' && issue.errors !== undefined && issue.errors.length > 0)
    return ofUnion(issue.errors, path);
  if (issue.input === undefined && issue.code === 'invalid_type')
    return [{ path, kind: 'missing', expected: typeWord(issue.expected) }];
  if (issue.code === 'custom' && !issue.message.startsWith('expected '))
    return [{ path, kind: 'rule', expected: issue.message }];
  return [{ path, kind: 'wrong', expected: expectation(issue) }];
}

/**
 * Reports the errors of the union branch that the author most likely meant. It prefers a branch that recognizes all
 * keys, and then the branch whose error is most deeply nested.
 */
function ofUnion(branches: readonly (readonly Issue[])[], path: Path): Found[] {
  const found = branches.map((branch) => branch.flatMap((issue) => flattenIssue(issue, path)));
  const score = (branch: readonly Found[]): number => {
    if (branch.some(({ kind }) => kind === 'unknown-key')) return 1;
    return branch.some((one) => one.path.length > path.length) ? 2 : 0;
  };
  const best = found.reduce((a, b) => (score(b) > score(a) || (score(b) === score(a) && depth(b) > depth(a)) ? b : a));
  if (score(best) === 2) return best;
  // If no branch accepts a key, report that key rather than the fields that each branch is missing.
  if (score(best) === 1) return best.filter(({ kind }) => kind === 'unknown-key');
  const all = found.flat();
  const names = all.flatMap((one) => one.names ?? []);
  const alternatives = [...new Set(all.map((one) => one.expected))];
  // A nested union may begin with the same alternative, as a distribution begins with a duration.
  const expected = alternatives
    .filter((one) => !alternatives.some((other) => other.startsWith(`${one} or `)))
    .join(' or ');
  const kind = all.every((one) => one.kind === 'missing') ? 'missing' : 'wrong';
  return [{ path, kind, expected, ...(names.length === 0 ? {} : { names }) }];
}

function depth(branch: readonly Found[]): number {
  return branch.reduce((most, { path }) => Math.max(most, path.length), 0);
}

function expectation(issue: Issue): string {
  const many = issue.origin === 'string' ? ' characters' : issue.origin === 'array' ? ' items' : '';
  switch (issue.code) {
    case 'invalid_type':
      return typeWord(issue.expected);
    case 'too_big':
      return `${issue.inclusive === false ? 'less than' : 'at most'} ${issue.maximum ?? '?'}${many}`;
    case 'too_small':
      return `${issue.inclusive === false ? 'more than' : 'at least'} ${issue.minimum ?? '?'}${many}`;
    default:
      return issue.message.replace(/^expected /, '').replace(/^Invalid input: expected /, '');
  }
}

const TYPE_WORDS: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  int: 'an integer',
  boolean: 'true or false',
  array: 'a list',
  tuple: 'a list',
  object: 'a mapping',
  record: 'a mapping',
  null: 'null',
};

export function typeWord(expected = 'something else'): string {
  return TYPE_WORDS[expected] ?? expected;
}

function toProblem(found: Found, schema: z.ZodType, input: unknown): Problem {
  const { path, kind, expected, names } = found;
  if (kind === 'unknown-key') {
    const like = suggestKey(schema, input, path);
    const meant = like === undefined ? '' : `; did you mean ${like}?`;
    return { path, message: `unknown key ${JSON.stringify(String(path.at(-1)))}${meant}` };
  }
  if (kind === 'rule') return { path, message: expected };
  const value = at(input, path);
  if (kind === 'missing' || value === undefined)
    return { path, message: `required field is missing (expected ${expected})` };
  const message = `expected ${expected}, got ${excerpt(value)}${didYouMean(value, names ?? [])}`;
  return { path, message, ...(expected === typeWord('array') && { needsList: true }) };
}

/** Suggests a correction for a misspelt key: a similar key that the schema accepts at the same path. */
function suggestKey(schema: z.ZodType, input: unknown, path: Path): string | undefined {
  const wrong = String(path.at(-1));
  const place = path.slice(0, -1);
  const holder = at(input, place) as Readonly<Record<string, unknown>> | undefined;
  let candidates = getOrInsert(keysOf, schema, () => knownKeys(schema));
  for (let tries = 0; tries < CANDIDATES_MAX; tries++) {
    const candidate = nearestName(wrong, candidates);
    if (candidate === undefined) return undefined;
    const { [wrong]: value, ...rest } = holder ?? {};
    const again = schema.safeParse(replaced(input, place, { ...rest, [candidate]: value }));
    const still = again.success ? [] : again.error.issues.flatMap((issue) => flattenIssue(issue as Issue, []));
    const refused = still.some(
      (one) => one.kind === 'unknown-key' && one.path.join('.') === [...place, candidate].join('.'),
    );
    if (!refused) return candidate;
    candidates = candidates.filter((key) => key !== candidate);
  }
  return undefined;
}

const keysOf = new WeakMap<z.ZodType, readonly string[]>();

/** Returns every key that appears anywhere in a schema. */
function knownKeys(schema: z.ZodType): readonly string[] {
  const keys = new Set<string>();
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    for (const [key, value] of Object.entries(node)) {
      if (key === 'properties') for (const property of Object.keys(value as object)) keys.add(property);
      visit(value);
    }
  };
  visit(z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }));
  return [...keys];
}

function at(value: unknown, path: Path): unknown {
  let part = value;
  for (const key of path) {
    if (typeof part !== 'object' || part === null || !Object.hasOwn(part, key)) return undefined;
    part = (part as Readonly<Record<string, unknown>>)[key];
  }
  return part;
}

function replaced(value: unknown, path: Path, to: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return to;
  if (Array.isArray(value)) return value.map((item: unknown, i) => (i === key ? replaced(item, rest, to) : item));
  const record = value as Readonly<Record<string, unknown>>;
  return { ...record, [key]: replaced(record[key], rest, to) };
}

/** Formats any value as a short, single-line string for an error message. */
export function excerpt(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'function') return 'a function';
  let text: string;
  try {
    text = legible(JSON.stringify(value) ?? String(value));
  } catch {
    text = 'a circular structure';
  }
  return shorten(text, SHOWN_MAX);
}
