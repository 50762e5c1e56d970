import { describe, expect, it } from 'vitest';
import { Simulation } from '../../../engine/index.js';
import { bestHashCount, buildFilter, mayContain } from '../../../protocols/lsm-tree/bloom-filter.js';
import { lsmTree } from '../../../protocols/lsm-tree/protocol.js';
import type { LsmTree, Store } from '../../../protocols/lsm-tree/shape.js';
import { overlap, totalSize } from '../../../protocols/lsm-tree/tables.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { amplification } from '../../../scenarios/lsm-tree/experiments/amplification.js';
import { readYamlScenario, runScenario, simulationConfig, withSettings } from '../../../harness/index.js';
import { assertFailsWithoutGuarantee, overridesNode, replacesHandlers } from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../../harness/yaml-text.js';

function scenario(fields: object) {
  const base = { name: 'test/lsm', summary: 'A test.', protocol: 'lsm-tree', nodes: 1, until: '3s' };
  const more = { network: { latency: '1ms' }, check: { consistency: 'linearizable', model: 'kv' } };
  return readYamlScenario(yamlText({ ...base, ...more, ...fields }), 'test.yaml');
}

function finalState(fields: object) {
  const simulation = new Simulation(simulationConfig(scenario(fields), { seed: '1' }));
  expect(simulation.run().violations).toEqual([]);
  return simulation.world.nodes[0] as unknown as Pick<LsmTree, 'durable' | 'volatile'>;
}

const KEYS = [...'akfcmhbjelgdi'];
const writes = (count: number) =>
  Array.from({ length: count }, (_, i) => write(100 + 20 * i, 'c1', 'n1', i, KEYS[i % KEYS.length]));
const readAll = (atMs: number) => KEYS.map((key, i) => read(atMs + 5 * i, 'c2', 'n1', key));
const tiny = { memtableSize: 2, sizeRatio: 2 };
const STRATEGIES = ['leveled', 'size-tiered'];

describe('the log and the memtable', () => {
  it('a flush moves a full memtable to a sorted table, and deletes only its log records', () => {
    const { durable, volatile } = finalState({ options: { memtableSize: 4 }, script: writes(5) });
    expect(durable.tables.map(({ entries }) => entries.map(({ key }) => key).join(''))).toEqual(['acfk']);
    expect([durable.log.map(({ sequence }) => sequence), [...volatile.memtable.keys()]]).toEqual([[5], ['m']]);
  });

  it.each([1, 8])('a retry after a crash is not executed again (memtableSize %i)', (memtableSize) => {
    const { durable, volatile } = finalState({
      options: { memtableSize },
      clients: { count: 1, retry: true, operations: [] },
      script: [{ at: '100ms', client: 'c1', request: 'append', args: { key: 'x', value: 1 } }],
      faults: [
        { do: 'link', from: 'n1', to: 'c1', rule: { loss: 1 }, at: '50ms', for: '100ms' },
        { do: 'crash', target: 'n1', at: '150ms', for: '10ms' },
      ],
    });
    expect([volatile.sequence, durable.tables.length]).toEqual([1, memtableSize === 1 ? 1 : 0]);
  });

  it('writes stall behind compaction, and size-tiered compaction keeps up with a load that leveled cannot', () => {
    const tiered = withSettings(named('lsm-tree/write-stall'), { 'options.compaction': 'size-tiered' });
    const { verdict, result } = runScenario(tiered, { seed: '1' });
    expect(verdict).toBe('ok');
    expect(result.marks.get('stalled')).toBeGreaterThan(0);
  });

  it('further nodes redirect to the first', () => {
    const script = [write(100, 'c1', 'n1', 1), { at: '200ms', client: 'c2', request: 'read', args: { key: 'x' } }];
    const { history } = runScenario(scenario({ nodes: 5, script }), { seed: '1' }).result;
    expect(history.at(-1)).toMatchObject({ type: 'ok', value: 1, node: 'n1' });
  });
});

describe('Bloom filters', () => {
  it('have no false negatives, and spare a lookup the tables that lack its key', () => {
    const filter = buildFilter(KEYS, 10, bestHashCount(10));
    expect(KEYS.filter((key) => !mayContain(filter, 7, key))).toEqual([]);
    const fields = (bloomBitsPerKey: number) => ({
      options: { memtableSize: 4, bloomBitsPerKey },
      script: [...writes(12), read(1_000, 'c2', 'n1', 'e2')],
    });
    expect([0, 10].map((bits) => finalState(fields(bits)).volatile.counters.tablesRead)).toEqual([3, 0]);
  });
});

describe('compaction', () => {
  it('leveled: each deeper level is disjoint and within its limit', () => {
    const [, ...levels] = finalState({ options: tiny, script: writes(60) }).durable.manifest.levels;
    expect(levels).toHaveLength(2);
    for (const [i, tables] of levels.entries()) {
      expect(totalSize(tables)).toBeLessThanOrEqual(8 << i);
      expect(tables.filter((a) => tables.some((b) => a !== b && overlap(a, b)))).toEqual([]);
    }
  });

  it('size-tiered: overwrites do not make the tree deeper', () => {
    const { manifest } = finalState({ options: { ...tiny, compaction: 'size-tiered' }, script: writes(128) }).durable;
    expect(manifest.levels.map(totalSize)).toEqual([0, 0, 0, KEYS.length]);
  });

  it.each([STRATEGIES, STRATEGIES.toReversed()])('an upgrade from %s to %s keeps the data', (from, to) => {
    const faults = [{ do: 'upgrade', target: 'n1', options: { compaction: to }, at: '710ms' }];
    const options = { memtableSize: 2, sizeRatio: 3, compaction: from };
    const run = runScenario(scenario({ options, faults, script: [...writes(50), ...readAll(2_500)] }), { seed: '1' });
    expect(run.verdict).toBe('ok');
  });

  it('a deleted key returns only if its tombstone is dropped early', () => {
    const readsWith = (bug: object) =>
      runScenario(named('lsm-tree/deleted-key'), { seed: '1', ...bug })
        .result.history.filter(({ type, f }) => type === 'ok' && f === 'read')
        .map(({ value }) => value);
    expect(readsWith({})).toEqual([null, null]);
    expect(readsWith({ bug: 'drops-tombstones-early' })).toEqual([null, 100]);
    expect(runScenario(named('lsm-tree/deleted-key'), { seed: '1' }).result.marks.get('dropped-tombstone')).toBe(1);
  });
});

describe('recovery', () => {
  const steps = ['flush', 'compaction'].flatMap((job) =>
    ['started', 'wrote-table', 'installed'].map((s) => `${job}-${s}`),
  );

  it.each(steps)('a crash at %s loses nothing and leaves no obsolete file', (mark) => {
    for (const compaction of STRATEGIES) {
      const fields = {
        options: { ...tiny, compaction, entryWriteMs: 2 },
        disk: { syncLatency: '1ms', torn: 1 },
        script: [...writes(20), ...readAll(2_500)],
        faults: [{ do: 'crash', target: 'n1', when: { mark, nth: 2 }, for: '5ms', times: 3 }],
      };
      const { verdict, result } = runScenario(scenario(fields), { seed: '1' });
      expect([verdict, result.marks.get('recovered')]).toEqual(['ok', 3]);
      const { tables, manifest } = finalState(fields).durable;
      expect(tables).toHaveLength(manifest.levels.flat().length);
    }
  });

  it('drops a torn log record', () => {
    const fields = {
      disk: { syncLatency: '10ms', torn: 1 },
      clients: { count: 2, timeout: '15ms', operations: [] },
      script: [...writes(40), ...readAll(2_500)],
      faults: [{ do: 'crash', target: 'n1', at: '105ms', for: '1ms', times: 40, every: '20ms' }],
    };
    const { verdict, result } = runScenario(scenario(fields), { seed: '1' });
    expect(verdict).toBe('ok');
    expect(result.marks.get('dropped-torn-record')).toBeGreaterThan(0);
  });

  it('halts instead of serving a corrupt table', () => {
    const faults = [
      { do: 'disk', target: 'n1', how: 'corrupt', field: 'tables', at: '1s' },
      { do: 'crash', target: 'n1', at: '1100ms', for: '10ms' },
    ];
    const script = [...writes(8), read(1_500, 'c2', 'n1', 'a')];
    expect(runScenario(scenario({ disk: {}, faults, script }), { seed: '1' }).result.history.at(-1)!.type).toBe('info');
  });
});

describe('lsm-tree/stormy fails', () => {
  const afterStep = (damage: (node: Store) => void) =>
    replacesHandlers({
      onTimer: {
        step: ((node: Store) => {
          lsmTree.onTimer.step(node, undefined, undefined);
          damage(node);
        }) as never,
      },
    });
  const losesTables = afterStep(({ durable }) => void (durable.tables = []));
  const reversesLevels = afterStep(({ durable: { manifest }, volatile: { job } }) => {
    if (job?.isInstalled === true) manifest.levels = manifest.levels.toReversed();
  });
  const neverFlushes = overridesNode<LsmTree>(() => ({ setTimer: () => {} }));

  it.each([
    ['tables are deleted too early', losesTables, 'Listed Tables Exist'],
    ['old levels are searched first', reversesLevels, 'Newest Version First'],
    ['no flush ends', neverFlushes, 'a write succeeds'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('lsm-tree/stormy', sabotage)).toBe(property);
  });

  it('if the log is not replayed', () => {
    const forgets = (protocol: typeof lsmTree): typeof lsmTree => ({
      ...protocol,
      onStart(node, start) {
        protocol.onStart!(node, start);
        node.volatile.memtable.clear();
      },
    });
    expect(assertFailsWithoutGuarantee('lsm-tree/stormy', forgets)).toBe('linearizable');
  });
});

it('lsm-tree/amplification: the measurements follow the model and the formula', () => {
  const { comparisons } = amplification.run({
    seed: '1',
    settings: { rounds: 1, sizeRatioMax: 2 },
    progress: () => undefined,
  });
  expect(comparisons).toHaveLength(11);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
