import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FaultNote, TraceEvent, Violation } from '../../../engine/index.js';
import { runToJson, type PageRecord } from '../../../analysis/report/embed/embed-run.js';
import { captionsOf } from '../../../analysis/report/model/captions/captions.js';
import { findFaults } from '../../../analysis/report/model/faults.js';
import { firstAbove, IntervalIndex } from '../../../analysis/report/model/interval-index.js';
import { pairMessages } from '../../../analysis/report/model/messages.js';
import { NodeStates } from '../../../analysis/report/model/node-states.js';
import { abbreviateOperation, describeOperation } from '../../../analysis/report/model/operations.js';
import { nodesTogether } from '../../../analysis/report/model/story.js';
import { buildRunModel, type RunModel } from '../../../analysis/report/model/run-model.js';
import { readRun } from '../../../visualizer/source/read-run.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { recordedRun, recordedSimulation, staleRead } from '../../visualizer/recorded-run.js';
import { runModelOf } from './run-model-of.js';
import { withFaultAction } from '../../../engine/trace/old-fault-sentences.js';

const record = recordedRun();

/** Builds the model from JSON, as the visualizer does. */
function modelOf(record: PageRecord): RunModel {
  const reading = readRun(JSON.parse(runToJson(record)));
  if (!reading.ok) throw new Error(reading.problem.title);
  return buildRunModel(reading.record);
}

describe('node states', () => {
  it.each([
    ['a map of writes', staleRead, '1800ms', 'n2', 'volatile.updates.size', 1],
    ['a restart', staleRead, '3s', 'n5', 'volatile.commitIndex', 7],
    ['a set of deliveries', named('message-queue/happy-path'), '1s', 'queue', 'volatile.queue.invisible.size', 1],
  ] as const)("match the engine's states at the end of a run with %s", (_, scenario, until, holder, has, is) => {
    const { simulation, record } = recordedSimulation(scenario, { seed: '4' }, { until });
    expect(simulation.node(holder)).toHaveProperty(has, is);
    const last = modelOf(record).states.at(record.events.length - 1);
    for (const node of record.header.nodes) {
      const view = simulation.node(node);
      expect(last.get(node)?.state, node).toEqual({ durable: view?.durable, volatile: view?.volatile });
    }
  });

  it('do not depend on the order in which events are visited', async () => {
    const { events, header } = record;
    const forwards = new NodeStates(events, header.nodes);
    const images = events.map((_, at) => forwards.at(at));
    const jumping = new NodeStates(events, header.nodes);
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: events.length - 1 }), (at) => {
        expect([...jumping.at(at)]).toEqual([...(images[at] ?? [])]);
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it('lose their volatile part when a node crashes', () => {
    const model = modelOf(record);
    const crash = model.events.findIndex(({ kind }) => kind === 'crash');
    expect(model.states.at(crash - 1).get('n5')?.state).toHaveProperty('volatile');
    expect(model.states.at(crash).get('n5')).toMatchObject({ status: 'down', state: { durable: { currentTerm: 2 } } });
    expect(model.states.at(crash).get('n5')?.state).not.toHaveProperty('volatile');
    const restart = model.events.findIndex(({ kind, why }) => kind === 'start' && why === 'restart');
    expect(model.states.at(restart).get('n5')).toMatchObject({ status: 'up', state: { volatile: { commitIndex: 0 } } });
  });
});

describe('messages', () => {
  it('are each paired with exactly one delivery or drop', () => {
    const { events } = record;
    const { legs, sends } = pairMessages(events);
    const kinds = (kind: string): number => events.filter((event) => event.kind === kind).length;
    expect(legs.filter(({ outcome }) => outcome === 'delivered')).toHaveLength(kinds('deliver'));
    expect(legs.filter(({ outcome }) => outcome === 'lost')).toHaveLength(kinds('drop'));
    expect(legs).toHaveLength(kinds('send') + kinds('duplicate'));
    for (const leg of legs) {
      const { msg, from: node, to: peer } = leg;
      expect(events[leg.sentAt]).toMatchObject({ kind: leg.duplicate ? 'duplicate' : 'send', msg, node, peer });
      expect(leg.endedAt).toBeGreaterThan(leg.sentAt);
      expect(events[sends.get(msg)!]).toMatchObject({ kind: 'send', msg });
    }
  });

  it('have one leg per copy when the network duplicates them', () => {
    const event = (id: number, kind: TraceEvent['kind'], rest: Partial<TraceEvent>): TraceEvent => ({
      id,
      time: id,
      kind,
      node: 'n1',
      cause: 0,
      msg: 7,
      name: 'Ping',
      ...rest,
    });
    const { legs } = pairMessages([
      event(1, 'send', { peer: 'n2' }),
      event(2, 'duplicate', { peer: 'n2' }),
      event(3, 'deliver', { node: 'n2', peer: 'n1' }),
      event(4, 'drop', { node: 'n2', peer: 'n1', place: 'delivery', why: 'n2 is down' }),
    ]);
    expect(
      legs.map(({ from, to, sentAt, endedAt, outcome, duplicate }) => ({
        from,
        to,
        sentAt,
        endedAt,
        outcome,
        duplicate,
      })),
    ).toEqual([
      { from: 'n1', to: 'n2', sentAt: 0, endedAt: 2, outcome: 'delivered', duplicate: false },
      { from: 'n1', to: 'n2', sentAt: 1, endedAt: 3, outcome: 'lost', duplicate: true },
    ]);
  });

  it('are found by the interval index exactly as by a linear scan', async () => {
    const interval = fc.tuple(fc.nat(300), fc.nat(40));
    await fc.assert(
      fc.property(fc.array(interval, { maxLength: 400 }), fc.nat(320), fc.nat(60), (items, from, width) => {
        const sorted = items.sort((a, b) => a[0] - b[0]);
        const begins = Float64Array.from(sorted, ([begin]) => begin);
        const ends = Float64Array.from(sorted, ([begin, length]) => begin + length);
        const found: number[] = [];
        new IntervalIndex(begins, ends).overlapping(from, from + width, (at) => found.push(at));
        const expected = sorted.flatMap(([begin, length], at) =>
          begin <= from + width && begin + length >= from ? [at] : [],
        );
        expect(found).toEqual(expected);
        expect(firstAbove(begins, from)).toBe(sorted.filter(([begin]) => begin <= from).length);
      }),
      { seed: 1 },
    );
  });
});

describe('faults', () => {
  const fault = (id: number, name: string, why: string, note: Partial<FaultNote> = {}): TraceEvent =>
    withFaultAction({
      id,
      time: id,
      kind: 'fault',
      node: null,
      cause: 0,
      name,
      why,
      body: { fault: id, family: 'partition', nodes: [], ...note },
    });

  it('last until they end or are undone, or are instantaneous', () => {
    const events: TraceEvent[] = [
      fault(1, 'begin', 'partition {n1} | {n2}', { groups: [['n1'], ['n2']] }),
      fault(2, 'skipped', 'crash n1 is left out', { family: 'crash', nodes: ['n1'] }),
      fault(3, 'begin', 'crash n2', { family: 'crash', nodes: ['n2'] }),
      fault(4, 'begin', 'all partitions heal'),
      fault(5, 'begin', 'clock of n1 jumps 2 s', { family: 'clock', nodes: ['n1'] }),
      fault(6, 'begin', 'slow n1', { fault: 6, family: 'pause', nodes: ['n1'] }),
      { id: 7, time: 7, kind: 'start', node: 'n2', cause: 0, why: 'restart' },
      fault(8, 'end', 'slow n1', { fault: 6, family: 'pause', nodes: ['n1'] }),
      fault(9, 'begin', 'by hand: n1>n2 Vote#1 is lost', { family: 'link', nodes: ['n1', 'n2'] }),
    ];
    expect(findFaults(events).map(({ says, beginsAt, endsAt }) => [says, beginsAt, endsAt])).toEqual([
      ['partition {n1} | {n2}', 0, 3],
      ['crash n2', 2, 6],
      ['all partitions heal', 3, 4],
      ['clock of n1 jumps 2 s', 4, 5],
      ['slow n1', 5, 7],
      ['n1>n2 Vote#1 is lost', 8, 9],
    ]);
  });

  it('healing a partition by name ends only that partition', () => {
    const events = [
      fault(1, 'begin', 'partition {n1} | {n2 n3}', { groups: [['n1'], ['n2', 'n3']], name: 'west' }),
      fault(2, 'begin', 'partition {n2} | {n1 n3}', { groups: [['n2'], ['n1', 'n3']] }),
      fault(3, 'begin', 'partition west heals'),
    ];
    expect(findFaults(events).map(({ beginsAt, endsAt }) => [beginsAt, endsAt])).toEqual([
      [0, 2],
      [1, 3],
      [2, 3],
    ]);
  });
});

describe('story, operations and causes', () => {
  it('lists elections, the partition, the crash and the violation in order', () => {
    const model = modelOf(record);
    const shown = model.story.map(({ text }) => text);
    expect(nodesTogether(model.story).map(({ text }) => text)).toContain(
      'n3, n1, n4, n5: vote-granted {term: 1, to: n2}',
    );
    expect(shown).toEqual([
      'n2 is candidate, term 1',
      'n3: vote-granted {term: 1, to: n2}',
      'n1: vote-granted {term: 1, to: n2}',
      'n4: vote-granted {term: 1, to: n2}',
      'n5: vote-granted {term: 1, to: n2}',
      'n2 is leader, term 1',
      'partition {n1 n2} | {n3 n4 n5}',
      'n4 is candidate, term 2',
      'n5: vote-granted {term: 2, to: n4}',
      'n3: vote-granted {term: 2, to: n4}',
      'n4 is leader, term 2',
      'not linearizable (key x): read x → 1 returned after write x=2 was acknowledged at 1.283 s',
      'ended: partition {n1 n2} | {n3 n4 n5}',
      'n2 is follower, term 2',
      'n2: stepped-down {from: leader, term: 2}',
      'n2: truncated-log {from: 4, to: 4}',
      'n2: update-overwritten {index: 4, term: 1}',
      'n1: truncated-log {from: 4, to: 4}',
      'crash n5',
      'n5 crashes',
      'ended: crash n5',
      'n5 restarts',
    ]);
  });

  it('places events from a published report before simultaneous run events, and puts events after the run at the end', () => {
    const { time } = record.events.find(({ kind }) => kind === 'fault')!;
    const shown = (url: string): string[] => {
      const events = [{ at: time, says: 'A router restarts.' }, { says: 'All is well.' }];
      const about = { summary: 'Ours', expected: true, published: { source: 'Our report', url, events } };
      return modelOf({ ...record, about }).story.map(({ text }) => text);
    };
    const story = shown('https://example.com/report');
    expect(story[story.indexOf('A router restarts.') + 1]).toBe('partition {n1 n2} | {n3 n4 n5}');
    expect(story.at(-1)).toBe('Later: All is well.');
    // The URL is rendered as a link, so a published report with an unsafe URL is ignored.
    expect(shown('javascript:alert(1)')).not.toContain('A router restarts.');
  });

  it('locates a violation by its operation or by its event id', () => {
    const placed = (violation: Violation): TraceEvent | undefined => {
      const model = modelOf({ ...record, footer: { ...record.footer, violations: [violation] } });
      const { at } = model.story.find(({ kind }) => kind === 'violation')!;
      expect(model.placeOf(violation)).toBe(at);
      return model.events[at];
    };
    const violation = record.footer.violations[0]!;
    expect(violation.event).toBeUndefined();
    expect(placed(violation)).toMatchObject({ kind: 'ok', node: 'c2', body: { f: 'read', key: 'x', value: 1 } });
    expect(placed({ ...violation, event: 6 })).toMatchObject({ id: 6 });
  });

  it.each([
    ['regular', 'cdn/lost-purge'],
    ['eventual', 'multi-site/skewed-cart'],
  ])('places a violation of %s consistency at the read that shows it, as the Stage does', (level, scenario) => {
    const model = runModelOf(scenario);
    const violation = model.record.footer.violations.find(({ property }) => property === level)!;
    const involved = model.operations.filter(({ invoke }) => model.marked.has(invoke));
    expect(involved[0]!.f).not.toBe('read');
    const { at } = model.story.find(({ kind }) => kind === 'violation')!;
    expect(model.events[at]).toMatchObject({ kind: 'ok', name: 'read', time: violation.time });
    expect(captionsOf(model).find(({ kind }) => kind === 'violation')?.at).toBe(at);
  });

  it('describes the argument and result of each operation', () => {
    const { operations } = modelOf(record);
    const said = operations.map((operation) => `${describeOperation(operation)} ${operation.outcome}`);
    expect(said.slice(0, 5)).toEqual([
      'write x=1 ok',
      'read x → 1 ok',
      'write y=7 ok',
      'read y → 7 ok',
      'write y=8 unknown',
    ]);
    expect(said).toContain('cas x [1, 3] fail');
    expect(abbreviateOperation(operations[1]!)).toBe('x → 1');
  });

  it('distinguishes a read that returned null from a read with no response', () => {
    const history = record.history.map((entry) => (entry.index === 3 ? { ...entry, value: null } : entry));
    const { operations } = modelOf({ ...record, history });
    expect(describeOperation(operations[1]!)).toBe('read x → null');
    expect(describeOperation({ ...operations[1]!, outcome: 'unknown' })).toBe('read x');
  });

  it('infers nodes and clients that are missing from the header', () => {
    const model = modelOf({ ...record, header: { ...record.header, nodes: ['n1', 'n2'], clients: [] } });
    expect(model.nodes).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
    expect(model.clients).toEqual(['c1', 'c2', 'c3']);
  });

  it('terminates causal chains even if the trace has a cycle', () => {
    const events = record.events.map((event) => ({ ...event, cause: event.id + 1 }));
    const model = modelOf({ ...record, events });
    for (let at = 0; at < events.length; at += 50) expect(model.chainOf(at).length).toBeLessThan(3);
  });
});

it("keeps the run's reproduce command, which is optional", () => {
  const reproduce = 'npx splitbrain replay repro.json';
  expect(modelOf({ ...record, reproduce }).record.reproduce).toBe(reproduce);
  expect(modelOf(record).record).not.toHaveProperty('reproduce');
});
