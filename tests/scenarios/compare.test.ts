import { describe, expect, it } from 'vitest';
import { Simulation, type History } from '../../engine/index.js';
import { crashRunOf } from '../../scenarios/compare/experiments/crash-run.js';
import { isLinearizable, lossesOf, outageOf } from '../../scenarios/compare/experiments/figures.js';
import { comparedStores, type ComparedStore } from '../../scenarios/compare/experiments/stores.js';
import type { ExperimentReport, Table } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

function report(seeds: number): ExperimentReport {
  const experiment = scenarioNamed('compare/leader-crash');
  if (experiment.kind !== 'experiment') throw new Error('compare/leader-crash is a scenario');
  return experiment.run({ seed: '1', settings: { seeds }, progress: () => undefined });
}

function storeNamed(name: string): ComparedStore {
  return comparedStores.find((store) => store.name === name)!;
}

const column = ({ columns, rows }: Table, name: string): Map<string, string> =>
  new Map(rows.map((row) => [String(row[0]), String(row[columns.indexOf(name)])]));

describe('compare/leader-crash', () => {
  const measured = report(2);
  const [, calm, crash] = measured.tables as [Table, Table, Table];

  it('matches the costs in the papers, and only the control loses writes', () => {
    expect(measured.comparisons.filter(({ holds }) => !holds)).toEqual([]);
    expect(measured.comparisons.length).toBe(4 * 8 + 6 + 5 + 1);
    expect(measured.runs).toBe(8 * 2 + 2 * (8 + 6));
  });

  it('lists every store, and explains where losses cannot be counted', () => {
    const lost = column(crash, 'acknowledged appends lost');
    expect([...lost.keys()]).toEqual(comparedStores.map(({ name }) => name));
    expect(lost.get('raft')).toMatch(/^0 of [67]\d\d$/);
    expect(lost.get('abd')).toMatch(/^– \(no append/);
    expect(lost.get('primary-backup, asynchronous')).toMatch(/^[1-9]\d* of [67]\d\d$/);
  });

  it('gives plausible results: no syncs without disks, and no outage without a leader', () => {
    const syncs = column(calm, 'syncs');
    expect(syncs.get('viewstamped-replication')).toBe('0.0 ± 0.0');
    // Each node syncs a transaction at most once, and a follower may sync a batch of transactions together.
    expect(parseFloat(syncs.get('zab')!)).toBeGreaterThan(4);
    expect(parseFloat(syncs.get('zab')!)).toBeLessThan(5.1);
    const pause = column(crash, 'total outage, ms');
    expect(parseFloat(pause.get('raft')!)).toBeGreaterThan(100);
    expect(parseFloat(pause.get('raft')!)).toBeLessThan(1_000);
    expect(parseFloat(pause.get('abd')!)).toBeLessThan(100);
  });

  it('gives the recorded result for its seed', () => {
    expect(measured.digest).toBe('ba9e0b45827c3826');
  });
});

describe('the crash measurements', () => {
  const course = crashRunOf(storeNamed('raft'), 'append', 'figures');
  const result = new Simulation(course.config).run();

  it('count an acknowledged append that is missing from the final reads', () => {
    expect(lossesOf(result).lost).toBe(0);
    const last = result.history.findLast(
      ({ type, f, value }) => type === 'ok' && f === 'read' && Array.isArray(value),
    )!;
    const history: History = result.history.map((event) =>
      event === last ? { ...event, value: (event.value as readonly number[]).slice(1) } : event,
    );
    expect(lossesOf({ ...result, history }).lost).toBe(1);
  });

  it('throw if a key had no final read', () => {
    const history = result.history.slice(0, -2);
    expect(() => lossesOf({ ...result, history })).toThrow('there was no final read');
  });

  it('throw if no node crashed', () => {
    const { config, crashAt } = crashRunOf(storeNamed('raft'), 'write', 'figures');
    const calm = new Simulation({ ...config, faults: [] }).run();
    expect(() => outageOf(calm, crashAt)).toThrow('no leader to crash');
  });

  it('detect a stale read', () => {
    const writes = new Simulation(crashRunOf(storeNamed('raft'), 'write', 'figures').config).run();
    expect(isLinearizable(writes)).toBe(true);
    const read = writes.history.findLast(({ type, f }) => type === 'ok' && f === 'read')!;
    const history = writes.history.map((event) => (event === read ? { ...event, value: null } : event));
    expect(isLinearizable({ ...writes, history })).toBe(false);
  });
});
