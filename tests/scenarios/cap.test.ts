import { describe, expect, it } from 'vitest';
import {
  availability,
  askedAcross,
  percentAnswered,
  pinnedOperationsOf,
  type Answered,
} from '../../scenarios/cap/availability.js';
import { classOf, type Observed } from '../../scenarios/cap/classify.js';
import { cutOf, CUTS, nodesFor } from '../../scenarios/cap/cuts.js';
import { convergenceIn, lossesIn } from '../../scenarios/cap/losses.js';
import { HEAL_AT, KEYS } from '../../scenarios/cap/cap-run.js';
import { measureCut, worst } from '../../scenarios/cap/cap.js';
import { elseClassOf, type ElseClass } from '../../scenarios/cap/pacelc.js';
import { capStores, measureCap, type CapReport } from '../../scenarios/index.js';
import { operationsOf } from '../../checkers/index.js';
import { capPage } from '../../analysis/report/html/pages/cap-page.js';
import type { HistoryEvent } from '../../engine/index.js';
import { NIGHTLY } from '../optional.js';

const all: Answered = { asked: 10, ok: 1, failed: 0 };
const some: Answered = { asked: 10, ok: 0.9, failed: 0 };

function seen(reads: Answered, writes: Answered, refuted: boolean, later = { reads, writes }): Observed {
  return { all: [{ reads, writes }, later, later], refuted };
}

describe('the class of a store', () => {
  it.each<[string, Observed[]]>([
    ['AP', [seen(all, all, true), seen(all, all, false)]],
    ['inadequate', [seen(all, all, false)]],
    ['CP', [seen(all, all, false), seen(all, some, false), seen(some, some, false)]],
    ['read-only', [seen(all, some, true)]],
    ['read-only', [seen(all, all, true), seen(all, some, false)]],
    ['neither', [seen(some, all, false), seen(all, all, true)]],
    ['depends on the bound', [seen(some, some, true, { reads: all, writes: all })]],
  ])('%s', (name, observed) => expect(classOf(observed)).toBe(name));

  it('treats a store that received no requests as unavailable', () => {
    expect(classOf([seen({ asked: 0, ok: 0, failed: 0 }, all, true)])).toBe('neither');
  });
});

describe('availability', () => {
  // With two nodes, clients 1 and 3 use the first node, and clients 2 and 4 use the second.
  const line = (
    index: number,
    time: number,
    type: HistoryEvent['type'],
    process: number,
    f = 'read',
  ): HistoryEvent => ({
    index,
    time,
    type,
    process,
    f,
    key: 'x',
    value: f === 'read' ? null : process,
  });
  const history = [
    line(0, 100, 'invoke', 0),
    line(1, 110, 'invoke', 1, 'write'),
    line(2, 120, 'ok', 0),
    line(3, 130, 'invoke', 2),
    line(4, 140, 'fail', 2),
    line(5, 150, 'invoke', 3, 'write'),
    line(6, 900, 'ok', 1, 'write'),
  ];
  const operations = ['c1', 'c2', 'c3', 'c4'].map((client) => ({ at: 0, client, request: '' }));
  const probes = pinnedOperationsOf({ history, operations }, 2);
  const period = { from: 0, to: 1_000 };

  it('distinguishes timely replies, errors and timeouts for each node', () => {
    expect(availability(probes, period, 500, [0])).toEqual({
      reads: { asked: 2, ok: 0.5, failed: 0.5 },
      writes: { asked: 0, ok: 0, failed: 0 },
    });
    expect(availability(probes, period, 500, [1]).writes).toEqual({ asked: 2, ok: 0, failed: 0 });
    expect(availability(probes, period, 1_000, [1]).writes).toEqual({ asked: 2, ok: 0.5, failed: 0 });
    expect(availability(probes, { from: 125, to: 1_000 }, 500, [0]).reads).toEqual({ asked: 1, ok: 0, failed: 1 });
  });

  it('counts requests on one side for keys that the other side wrote', () => {
    expect(askedAcross(probes, period, [0], [1])).toBe(2);
    expect(askedAcross(probes, period, [1], [0])).toBe(0);
  });
});

describe('the state after healing', () => {
  const read = (
    index: number,
    after: number,
    process: number,
    node: string,
    value: HistoryEvent['value'],
  ): HistoryEvent[] => [
    { index, time: HEAL_AT + after, type: 'invoke', process, f: 'read', key: 'x', value: null },
    { index: index + 1, time: HEAL_AT + after + 1, type: 'ok', process, f: 'read', key: 'x', value, node },
  ];
  const appended = (index: number, value: number): HistoryEvent[] => [
    { index, time: index, type: 'invoke', process: 9, f: 'append', key: 'x', value },
    { index: index + 1, time: index, type: 'ok', process: 9, f: 'append', key: 'x', value },
  ];

  it('counts an acknowledged element as lost if no final list contains it', () => {
    const lists = { add: 'append', read: 'read' } as const;
    const history = [...appended(0, 1), ...appended(2, 2), ...read(4, 10, 1, 'n1', [2])];
    expect(lossesIn(history, lists)).toEqual({ acknowledged: 2, lost: 1 });

    const puts = history.map((event): HistoryEvent => {
      if (event.f === 'append') return { ...event, f: 'put' };
      return { ...event, f: 'get', value: event.type === 'ok' ? { values: [2], context: {} } : null };
    });
    expect(lossesIn(puts, { add: 'put', read: 'get' })).toEqual({ acknowledged: 2, lost: 1 });
    expect(lossesIn(puts.slice(0, 4), { add: 'put', read: 'get' })).toEqual({ acknowledged: 2, lost: 2 });
  });

  it('measures convergence up to the last read of a non-final value', () => {
    const reads = [...read(0, 10, 1, 'n1', 7), ...read(2, 20, 2, 'n2', 6), ...read(4, 30, 2, 'n2', 7)];
    expect(convergenceIn(operationsOf(reads), HEAL_AT)).toBe(20);
    expect(convergenceIn(operationsOf(reads.slice(0, 4)), HEAL_AT)).toBe(null);
    const replaced = [...read(0, 10, 1, 'n1', 6), ...read(2, 2_000_000, 2, 'n2', 7)];
    expect(convergenceIn(operationsOf(replaced), HEAL_AT)).toBe(10);
    const again = [...reads, ...read(6, 40, 1, 'n1', 8), ...read(8, 50, 2, 'n2', 8)];
    expect(convergenceIn(operationsOf(again), HEAL_AT)).toBe(30);
    expect(convergenceIn(operationsOf([...read(0, -10, 1, 'n1', 5), ...read(2, 10, 1, 'n1', 7)]), HEAL_AT)).toBe(0);
  });
});

describe('the PACELC class', () => {
  it.each<[ElseClass, number, number, boolean]>([
    ['L', 0, 0.1, true],
    ['C', 2, 0, false],
    ['C', 0, 2, false],
    ['neither', 2, 2, true],
  ])('%s', (name, reads, writes, refuted) => expect(elseClassOf(reads, writes, refuted)).toBe(name));
});

it('percentages are rounded down without floating-point errors', () => {
  for (let ok = 0; ok <= 100; ok++) expect(percentAnswered({ asked: 100, ok: ok / 100, failed: 0 })).toBe(ok);
  expect(percentAnswered({ asked: 1_000, ok: 0.999, failed: 0 })).toBe(99);
});

it('the worst result is taken from the seeds that had requests', () => {
  const none: Answered = { asked: 0, ok: 0, failed: 0 };
  const one = { reads: all, writes: none };
  const other = { reads: some, writes: all };
  for (const seeds of [
    [one, other],
    [other, one],
  ])
    expect(worst(seeds)).toEqual({ reads: some, writes: all });
});

it('a run in which a side answered no read, and so got no write, is not credited with the writes of another run', () => {
  const silent = { reads: { asked: 4, ok: 0, failed: 0 }, writes: { asked: 0, ok: 0, failed: 0 } };
  expect(worst([{ reads: all, writes: all }, silent])).toEqual(silent);
});

describe('cuts', () => {
  it.each(CUTS)('%s: every node is on a side, and the leader is on the intended side', (name) => {
    for (const leader of [-1, 0, 2, 3]) {
      const { sides, nodes, oneWay } = cutOf(name, leader);
      expect(oneWay).toBe(name === 'one-way');
      expect(nodes).toBe(nodesFor(name));
      expect(new Set(sides.flat()).size).toBe(nodes);
      if (leader >= 0 && name === 'majority and minority') expect(sides[0]).toContain(leader);
      if (leader >= 0 && (name === 'leader in the minority' || name === 'one-way')) expect(sides[1]).toContain(leader);
      if (name !== 'halves' && name !== 'bridge') expect(sides.map(({ length }) => length)).toEqual([3, 2]);
    }
  });
});

describe('measured', () => {
  const measured = new Map<unknown, CapReport>();
  const storeOf = (name: string, configuration?: string) =>
    capStores.find((one) => one.protocol.name === name && one.configuration === (configuration ?? one.configuration))!;
  const reportOf = (name: string, configuration?: string): CapReport => {
    const store = storeOf(name, configuration);
    // Cache the reports, because two tests use the same quorum configuration.
    const report = measured.get(store) ?? measureCap(store, ['1'], () => undefined);
    measured.set(store, report);
    return report;
  };

  it('the control is always available, violates linearizability under every partition, and never waits for another node', () => {
    const control = reportOf('control');
    expect([control.class, control.pacelc.class]).toEqual(['AP', 'L']);
    for (const { verdict, evidence, contended } of control.cuts) {
      expect(verdict).toBe('refuted');
      expect(evidence?.text).toContain('not linearizable');
      expect(contended).toBeGreaterThan(100);
    }
  });

  it('ABD is CP, answers only on the majority side, and needs two round trips per request', () => {
    const abd = reportOf('abd');
    expect([abd.class, abd.pacelc.class]).toEqual(['CP', 'C']);
    const [larger, smaller] = abd.cuts[0]!.bySide;
    expect([larger!.reads.ok, larger!.writes.ok, smaller!.reads.ok, smaller!.writes.ok]).toEqual([1, 1, 0, 0]);
    expect(abd.cuts[0]!.sides).toBe('{n3 n4 n5} | {n1 n2}');
    expect(abd.cuts[0]!.byNode.map(({ reads, writes }) => [reads.ok, writes.ok].join())).toEqual([
      '0,0',
      '0,0',
      '1,1',
      '1,1',
      '1,1',
    ]);
    expect(abd.pacelc.readSlope).toBeCloseTo(4, 1);
  });

  it(
    'majority quorums are neither available nor linearizable, and their counterexamples show the skew',
    NIGHTLY,
    () => {
      // The class does not depend on the runs that count losses, which take most of the time.
      const majorities = { ...storeOf('quorum', 'R and W majorities'), losses: 'not counted' };
      const report = measureCap(majorities, ['1'], () => undefined);
      expect(report.class).toBe('neither');
      expect(report.notes).toEqual([expect.stringContaining('come from clock skew')]);
      const { text, cause } = report.cuts[0]!.evidence!;
      expect(cause).toBe('clock skew');
      const offsetOf = (node: string): number =>
        Number(new RegExp(`${node} ([+−]\\d+) ms`).exec(text)![1]!.replace('−', '-'));
      // Each key has two writes, of which the first survives because its coordinator's clock is ahead.
      const writers = [...text.matchAll(/(n\d) +\|— write.*\n +(n\d) +\|— write/g)];
      expect(writers).toHaveLength(text.match(/✗/g)!.length);
      for (const [, first, second] of writers) expect(offsetOf(first!)).toBeGreaterThan(offsetOf(second!));
    },
  );

  it.each([
    ['quorum', 'R = 1, W = 1'],
    ['quorum', 'N = 3, R = W = 2, sloppy'],
    ['raft', 'reads by any node'],
    ['control', undefined],
  ])('the counterexample of %s (%s) is a read that misses a write from across the partition', (name, configuration) => {
    const { evidence, groups } = measureCut(storeOf(name, configuration), CUTS[0], ['1']).report;
    const sideOf = (node: string): number => groups.findIndex((side) => side.includes(node));
    const misses = [...evidence!.text.matchAll(/(n\d) +\|—+ write.*\n +(n\d) +\|—+ read/g)];
    expect(misses).toHaveLength(KEYS);
    for (const [, writer, reader] of misses) expect(sideOf(writer!)).not.toBe(sideOf(reader!));
    expect(evidence!.cause).toBeUndefined();
  });

  it(
    'a store with siblings loses no acknowledged write, and the report explains why losses are not counted for registers',
    NIGHTLY,
    () => {
      const siblings = reportOf('quorum', 'R = 1, W = 1');
      expect([siblings.class, siblings.notes]).toEqual(['AP', undefined]);
      expect(siblings.losses!.acknowledged).toBeGreaterThan(150);
      expect(siblings.losses!.lost).toBe(0);
      expect(reportOf('abd')).toMatchObject({ losses: null, lossesBy: expect.stringContaining('consensus') as string });
    },
  );

  it('two primaries lose writes that one of them acknowledged', () => {
    const report = reportOf('primary-backup', 'asynchronous, automatic failover');
    expect(report.losses!.lost).toBeGreaterThan(0);
    expect(report.losses!.acknowledged).toBeGreaterThan(report.losses!.lost);
  });

  it('the HTML report shows every partition with its counterexample', () => {
    const page = capPage([reportOf('control')], []);
    expect(page.match(/class="cut"/g)).toHaveLength(CUTS.length);
    expect(page.match(/<pre>not linearizable|<pre>✗ not linearizable/g)).toHaveLength(CUTS.length);
    expect(page).toContain('With a delay of 40 ms between nodes, the median read takes');
  });
});
