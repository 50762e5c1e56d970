import { describe, expect, it } from 'vitest';
import { ms, type SimulationConfig } from '../../../engine/index.js';
import { readEntry, readItem, readOnly } from '../../../engine/protocol/read-only.js';
import { details, probe, runQuiet, type ProbeNode } from '../probe.js';

interface Item {
  n: number;
}

const worlds: Record<string, Partial<SimulationConfig>> = {
  'in direct mode': { executionMode: 'direct' },
  'in direct mode with a disk': { executionMode: 'direct', disk: {} },
  'in recorded mode': { executionMode: 'recorded' },
};

/** Calls `look` on a node whose log starts as [1, 2, 3], and returns the result. */
function seen(world: Partial<SimulationConfig>, look: (node: ProbeNode) => unknown): unknown {
  const protocol = probe({
    durable: () => ({ log: [{ n: 1 }, { n: 2 }, { n: 3 }], term: 0 }),
    onStart: (node) => node.setTimer('go', ms(5)),
    onTimer: { go: (node) => node.mark('seen', look(node)) },
  });
  const result = runQuiet({ ...world, protocol, nodes: 1 });
  expect(result.violations).toEqual([]);
  return details(result, 'seen')[0];
}

const logOf = (node: ProbeNode): Item[] => node.durable['log'] as Item[];
const numbers = (items: readonly Item[]): number[] => items.map(({ n }) => n);

/*
 * The deprecated read helpers date from a time when reading a draft was slow. Protocols that use them must keep
 * working.
 */
describe.each(Object.entries(worlds))('the read helpers, %s', (_, world) => {
  it('return the content', () => {
    expect(seen(world, (node) => numbers(readOnly(logOf(node))))).toEqual([1, 2, 3]);
    expect(seen(world, (node) => numbers(readOnly(node.durable)['log'] as Item[]))).toEqual([1, 2, 3]);
  });

  it('reflect changes made in this step, at any depth', () => {
    const shown = seen(world, (node) => {
      const log = logOf(node);
      const before = numbers(readOnly(log));
      log.push({ n: 4 });
      const appended = numbers(readOnly(log));
      log[0]!.n = 9;
      return [before, appended, numbers(readOnly(log)), numbers(readOnly(node.durable)['log'] as Item[])];
    });
    const after = [9, 2, 3, 4];
    expect(shown).toEqual([[1, 2, 3], [1, 2, 3, 4], after, after]);
  });

  it('return the current value of an array element', () => {
    const shown = seen(world, (node) => {
      const log = logOf(node);
      const before = readItem(log, 1)?.n;
      log.push({ n: 4 });
      log[0]!.n = 9;
      log[2] = { n: 8 };
      return [before, [0, 1, 2, 3].map((index) => readItem(log, index)?.n), readItem(log, 4) ?? null];
    });
    expect(shown).toEqual([2, [9, 2, 8, 4], null]);
  });

  it('return the current value of a record entry', () => {
    const shown = seen(world, (node) => {
      const votes = (node.durable['votes'] = { a: { n: 1 }, b: { n: 2 } } as Record<string, Item>);
      const before = readEntry(votes, 'a')?.n;
      (node.durable['votes'] as Record<string, Item>)['a']!.n = 5;
      const now = node.durable['votes'] as Record<string, Item>;
      return [before, readEntry(now, 'a')?.n, readEntry(now, 'b')?.n, readEntry(now, 'c') ?? null];
    });
    expect(shown).toEqual([1, 5, 2, null]);
  });

  it('return an unchanged part of a modified object', () => {
    const shown = seen(world, (node) => {
      node.durable['term'] = 7;
      return [numbers(readOnly(logOf(node))), readOnly(node.durable)['term']];
    });
    expect(shown).toEqual([[1, 2, 3], 7]);
  });
});
