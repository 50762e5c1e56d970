import { expect, it } from 'vitest';
import { ms, Simulation, type NodeView } from '../../../engine/index.js';
import { runScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import { readPage, ROOT } from '../../../protocols/b-tree/pages.js';
import { bTree, type BTree } from '../../../protocols/b-tree/protocol.js';
import { writeAmplification } from '../../../scenarios/b-tree/experiments/write-amplification.js';
import { assertFailsWithoutGuarantee, overridesNode } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';

function finalState(simulation: Simulation): NodeView<BTree> {
  expect(simulation.run().violations).toEqual([]);
  return simulation.world.nodes[0] as unknown as NodeView<BTree>;
}

function afterWrites(keys: readonly string[], options: Partial<BTree['options']>): NodeView<BTree> {
  const script = keys.map((key, i) => ({ at: ms(50 * i), client: 'c1', request: 'write', args: { key, value: i } }));
  return finalState(
    new Simulation({ protocol: bTree, nodes: 1, seed: '1', options, script, until: ms(50 * keys.length + 500) }),
  );
}

it('only the first change of a page after a checkpoint logs its image', () => {
  const { log } = afterWrites([...'aaaaa'], { checkpointAfter: 3 }).durable;
  expect(log.map(({ lsn, changes }) => `${lsn} ${'image' in changes[0]!}`)).toEqual(['4 true', '5 false']);
});

it('splits keep every page at least half full, and the leaves sorted', () => {
  const keys = ['', ...Array.from({ length: 100 }, (_, i) => `${(i * 37) % 100}`)];
  const node = afterWrites(keys, {});
  const keysBelow = (page: number): string[] => {
    const { level, entries } = readPage(node, page);
    expect([2, 3, 4]).toContain(entries.length);
    return entries.flatMap(({ key, value }) => (level === 0 ? key : keysBelow(value as number)));
  };
  expect(keysBelow(ROOT)).toEqual(keys.toSorted((a, b) => (a < b ? -1 : 1)));
});

it('a crash at any time during a split is repaired, but without images a torn page may not be', () => {
  const failures = (fullPageWrites: boolean): number[] =>
    [4, 12, 20, 28, 36, 44, 52, 60, 68].filter((afterMs) => {
      const settings = { 'faults.0.after': `${afterMs}ms`, 'options.fullPageWrites': `${fullPageWrites}` };
      return runScenario(withSettings(named('b-tree/torn-split'), settings), { seed: '1' }).verdict !== 'ok';
    });
  expect(failures(true)).toEqual([]);
  // The parent is torn at 12 ms, and the old leaf at 28 ms. A new page always has an image.
  expect(failures(false)).toEqual([12, 28]);
});

it.each([1, 8])('a retry after a crash is not executed again (checkpointAfter %i)', (checkpointAfter) => {
  const simulation = new Simulation({
    ...simulationConfig(named('b-tree/happy-path'), { seed: '1' }),
    options: { checkpointAfter },
    clients: { count: 1, retry: true, operations: [] },
    script: [{ at: ms(100), client: 'c1', request: 'append', args: { key: 'x', value: 1 } }],
    faults: [
      { do: 'link', from: 'n1', to: 'c1', rule: { loss: 1 }, at: ms(50), for: ms(100) },
      { do: 'crash', target: 'n1', at: ms(150), for: ms(10) },
    ],
  });
  expect(readPage(finalState(simulation), ROOT).entries).toEqual([{ key: 'x', value: [1] }]);
});

it.each(Object.keys(bTree.bugs))('b-tree/stormy finds %s', (bug) => {
  const seeds = Array.from({ length: 60 }, (_, i) => `${i + 1}`);
  const sabotage = overridesNode<BTree>(() => ({ bug: (name) => name === bug }));
  expect(assertFailsWithoutGuarantee('b-tree/stormy', sabotage, seeds)).toMatch(/Tree/);
});

it('write amplification follows the model, and exceeds that of the LSM tree', () => {
  const settings = { rounds: 1, pageSize: 16 };
  const { comparisons, tables } = writeAmplification.run({ seed: '1', settings, progress: () => undefined });
  expect(comparisons.map(({ holds }) => holds)).toEqual([true, true, true, true]);
  for (const [, ofBTree, , , leveled] of tables[0]!.rows) expect(Number(ofBTree)).toBeGreaterThan(Number(leveled));
});
