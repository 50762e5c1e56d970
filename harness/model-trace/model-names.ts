import type { Plain } from '../../engine/index.js';

/** Translates a model's server identifiers into node names. */
export class ModelNames {
  /**
   * True if the model's servers 1, 2, … correspond to the nodes in order. False if `names` maps numbers to nodes
   * explicitly.
   */
  private readonly countsFromOne: boolean;

  constructor(
    private readonly nodes: readonly string[],
    private readonly names: ReadonlyMap<string, Plain>,
  ) {
    this.countsFromOne = ![...names].some(([key, name]) => /^\d+$/.test(key) && nodes.includes(name as string));
  }

  /**
   * Translates a server number to a node name. Callers use this only where a number stands for a server, never when
   * comparing two numbers.
   */
  ofNumber(number: number): Plain {
    if (this.names.has(String(number))) return this.names.get(String(number));
    return (this.countsFromOne ? this.nodes[number - 1] : undefined) ?? number;
  }

  /**
   * Returns the entries of a TLA+ function, with numbered servers translated. TLC prints a function on 1..n as a
   * sequence, so `<<5, 7>>` gives 5 for n1 and 7 for n2.
   *
   * @returns null for a value that is not a function
   */
  entriesOf(value: Plain): (readonly [key: Plain, value: Plain])[] | null {
    const entries = functionEntries(value);
    // A key of 0 means that the model numbers its servers from 0. Leave the keys untranslated, because mapping server 1
    // to n1 would compare the wrong nodes.
    if (entries === null || (this.countsFromOne && entries.some(([key]) => key === 0))) return entries;
    return entries.map(([key, item]) => [typeof key === 'number' ? this.ofNumber(key) : key, item]);
  }
}

/**
 * Returns the entries of a map, a record or a sequence, or null for any other value. The keys of a sequence start at 1.
 */
export function functionEntries(value: Plain): (readonly [key: Plain, value: Plain])[] | null {
  if (typeof value !== 'object' || value === null || value instanceof Set) return null;
  if (Array.isArray(value)) return value.map((item: Plain, i) => [i + 1, item]);
  return value instanceof Map ? [...(value as ReadonlyMap<Plain, Plain>)] : Object.entries(value);
}
