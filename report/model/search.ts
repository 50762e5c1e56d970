import type { Plain, TraceEvent } from '../../engine/index.js';
import { isObject } from './json-object.js';
import { describeEvent } from './sentences.js';

/**
 * What a search asks for: words, and comparisons of fields, all of which must hold. `AppendEntries term>3 node:n2` finds what n2 sent or
 * received in a term above 3. Fields are those of an event (`node`, `peer`, `kind`, `type`) and of its content, at any depth.
 */
export type Search = (event: TraceEvent, content: Plain) => boolean;

const COMPARISON = /^([\w.-]+)(:|=|>=|<=|>|<)(.+)$/;

/** Null for a text without words. */
export function parseSearch(text: string): Search | null {
  const tests = text.split(/\s+/).filter((word) => word !== '');
  if (tests.length === 0) return null;
  const all = tests.map(parseWord);
  return (event, content) => all.every((test) => test(event, content));
}

function parseWord(word: string): Search {
  const comparison = COMPARISON.exec(word);
  if (comparison === null) {
    const sought = word.toLowerCase();
    return (event) => describeEvent(event).toLowerCase().includes(sought);
  }
  const [, field = '', sign = ':', value = ''] = comparison;
  const test = compare(sign, value);
  return (event, content) => valuesOf(field, event, content).some(test);
}

function compare(sign: string, value: string): (found: unknown) => boolean {
  const number = Number(value);
  const text = value.toLowerCase();
  switch (sign) {
    case '>':
      return (found) => Number(found) > number;
    case '<':
      return (found) => Number(found) < number;
    case '>=':
      return (found) => Number(found) >= number;
    case '<=':
      return (found) => Number(found) <= number;
    default:
      return (found) => String(found).toLowerCase() === text;
  }
}

function valuesOf(field: string, event: TraceEvent, content: Plain): readonly unknown[] {
  const own = { node: event.node, peer: event.peer, kind: event.kind, type: event.name, name: event.name }[field];
  return own === undefined ? fieldsNamed(field, content) : [own];
}

/** The simple values of all fields of this name, in a content and what it contains. */
function fieldsNamed(field: string, content: unknown): unknown[] {
  if (Array.isArray(content)) return content.flatMap((item) => fieldsNamed(field, item));
  if (!isObject(content)) return [];
  return Object.entries(content).flatMap(([name, value]) =>
    typeof value === 'object' && value !== null ? fieldsNamed(field, value) : name === field ? [value] : [],
  );
}
