/*
 * In TypeScript, a duration may be a number of microseconds. In YAML and in settings, `for: 2000` is almost always
 * meant as milliseconds, so a duration other than 0 needs a unit there. Both forms share one schema, and these
 * functions follow it to the numbers in its duration fields.
 */

import type { z } from 'zod';
import { getOrInsert } from '../../base/maps.js';
import type { Path, Problem } from './problems.js';
import { writtenDuration } from './schema-parts.js';

type Schema = z.core.$ZodType;
type Visit = (us: number, path: Path) => unknown;

/** A position in a schema, with all the alternatives that unions allow there. */
export class SchemaField {
  private readonly alternatives: readonly Schema[];
  private readonly children = new Map<string | number, SchemaField>();
  /** True if a number in this field is a duration, and cannot be anything else. */
  private readonly isDuration: boolean;

  constructor(...schemas: readonly Schema[]) {
    this.alternatives = [...new Set(schemas.flatMap(alternativesOf))];
    const takesNumber = this.alternatives.some((schema) => definitionOf(schema).type === 'number');
    this.isDuration = this.alternatives.includes(writtenDuration) && !takesNumber;
  }

  /** Returns the field at a path below this one. A list's index may be a string, as it is in a setting. */
  at(path: Path): SchemaField {
    return path.reduce<SchemaField>((field, key) => field.child(key), this);
  }

  /** Returns a problem for each duration without a unit. Its path begins with `start`. */
  bareDurations(value: unknown, start: Path = []): Problem[] {
    const problems: Problem[] = [];
    this.map(value, start, (us, path) => {
      problems.push({ path, message: `expected a duration with a unit, such as ${us}ms or ${us}us, got ${us}` });
      return us;
    });
    return problems;
  }

  /** Returns a copy in which each number of microseconds has its unit. */
  withUnits<Value>(value: Value): Value {
    return this.map(value, [], (us) => (us % 1_000 === 0 ? `${us / 1_000}ms` : `${us}us`)) as Value;
  }

  /** @param holders the mappings and lists around the value, because a YAML file may be circular */
  private map(value: unknown, path: Path, visit: Visit, holders: readonly object[] = []): unknown {
    if (typeof value === 'number') return this.isDuration && value !== 0 ? visit(value, path) : value;
    if (typeof value !== 'object' || value === null || this.alternatives.length === 0) return value;
    if (holders.includes(value)) return value;
    const around = [...holders, value];
    const mapped = (item: unknown, key: string | number): unknown =>
      this.child(key).map(item, [...path, key], visit, around);
    if (Array.isArray(value)) return value.map(mapped);
    if (Object.getPrototypeOf(value) !== Object.prototype) return value;
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapped(item, key)]));
  }

  private child(key: string | number): SchemaField {
    // Only a tuple tells its items apart, so the items of a long list share one field.
    const isShared = typeof key === 'number' && !this.alternatives.some((one) => definitionOf(one).type === 'tuple');
    const create = (): SchemaField => new SchemaField(...this.alternatives.flatMap((one) => childOf(one, key) ?? []));
    return getOrInsert(this.children, isShared ? 0 : key, create);
  }
}

function definitionOf(schema: Schema): z.core.$ZodTypes['_zod']['def'] {
  return (schema as z.core.$ZodTypes)._zod.def;
}

function alternativesOf(schema: Schema): readonly Schema[] {
  if (schema === writtenDuration) return [schema];
  const definition = definitionOf(schema);
  if ('innerType' in definition) return alternativesOf(definition.innerType);
  if (definition.type === 'union') return definition.options.flatMap(alternativesOf);
  if (definition.type === 'lazy') return alternativesOf((schema as z.core.$ZodLazy)._zod.innerType);
  if (definition.type !== 'pipe') return [schema];
  const isPreprocessed = definitionOf(definition.in).type === 'transform';
  return alternativesOf(isPreprocessed ? definition.out : definition.in);
}

function childOf(schema: Schema, key: string | number): Schema | undefined {
  const definition = definitionOf(schema);
  if (definition.type === 'object') return Object.hasOwn(definition.shape, key) ? definition.shape[key] : undefined;
  if (definition.type === 'record') return definition.valueType;
  if (!/^\d+$/.test(String(key))) return undefined;
  if (definition.type === 'tuple') return definition.items[Number(key)];
  return definition.type === 'array' ? definition.element : undefined;
}
