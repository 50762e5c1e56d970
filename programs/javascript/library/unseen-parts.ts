import { isObject } from '../../../base/objects.js';
import { isBytes } from '../../../engine/content/bytes.js';
import { asOpaque } from './opaque-object.js';

/** A part of a program's value that its plain copy lacks. */
export interface UnseenPart {
  /** Lost `state` may be any data. A `function` or a `class` counts only where two values may differ in it. */
  readonly kind: 'state' | 'function' | 'class';
  /** A noun phrase such as `the private state of an instance of Command`. */
  readonly description: string;
  /** The keys that lead to the part, joined by dots. */
  readonly path: string;
}

/** Lists what `serialize` and `toPlain` leave out. The value must have been copied first, which rules out a cycle. */
export function unseenParts(value: unknown): UnseenPart[] {
  const parts: UnseenPart[] = [];
  const keys: unknown[] = [];
  const add = (kind: UnseenPart['kind'], description: string): void =>
    void parts.push({ kind, description, path: keys.map(String).join('.') });
  const visit = (part: unknown): void => {
    if (typeof part === 'function') return add('function', 'a function');
    if (typeof part === 'symbol') return add('state', 'a symbol');
    if (!isObject(part) || isBytes(part) || part instanceof Error) return;
    const { toJSON } = part as { readonly toJSON?: unknown };
    const json: unknown = typeof toJSON === 'function' ? toJSON.call(part) : part;
    if (json !== part) return visit(json);
    const isCollection = Array.isArray(part) || part instanceof Map || part instanceof Set;
    const entries: [unknown, unknown][] = isCollection ? [...part.entries()] : Object.entries(part);
    if (!isCollection) {
      const state = hiddenStateOf(part, entries);
      const className = part.constructor === Object ? undefined : part.constructor?.name;
      if (state !== undefined) return add('state', state);
      if (className !== undefined) add('class', `the class ${className}`);
    }
    for (const [key, child] of entries) {
      if (part instanceof Map) visit(key);
      keys.push(isObject(key) ? '*' : key);
      visit(child);
      keys.pop();
    }
  };
  visit(value);
  return parts;
}

function hiddenStateOf(value: object, entries: readonly [unknown, unknown][]): string | undefined {
  const hasPublicData = entries.some(([, field]) => field !== undefined && typeof field !== 'function');
  const opaque = asOpaque(value, hasPublicData);
  if (opaque !== undefined) return `the private state of ${opaque.description}`;
  const keys = Reflect.ownKeys(value);
  if (keys.length === entries.length) return undefined;
  const holdsData = (key: string | symbol): boolean => {
    const field = Object.getOwnPropertyDescriptor(value, key)!;
    return (typeof key === 'symbol' || field.enumerable !== true) && typeof field.value !== 'function';
  };
  const hidden = keys.find(holdsData);
  return hidden === undefined ? undefined : `the hidden field ${String(hidden)}`;
}

export function lostStateIn(parts: readonly UnseenPart[]): UnseenPart | undefined {
  return parts.find(({ kind }) => kind === 'state');
}

/**
 * Returns a part in which two values may differ although their copies are equal. A class or a callback on one side alone
 * is harmless: a leader often applies the original of a command, and its followers a copy.
 */
export function possibleDifference(
  parts: readonly UnseenPart[],
  others: readonly UnseenPart[],
): UnseenPart | undefined {
  return parts.find(({ kind, path, description }) =>
    others.some(
      (other) => other.kind === kind && other.path === path && (kind !== 'class' || other.description !== description),
    ),
  );
}
