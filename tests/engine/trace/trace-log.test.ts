import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, seconds, Simulation, type Plain, type SimulationConfig, type TraceEvent } from '../../../engine/index.js';
import { Interner } from '../../../engine/kernel/interner.js';
import { plainEquals } from '../../../engine/content/plain.js';
import { applyChanges } from '../../../engine/trace/apply-changes.js';
import { changesBetween } from '../../../engine/trace/changes.js';
import { KINDS, NONE, TraceLog, why } from '../../../engine/trace/log.js';
import { gossip } from '../gossip.js';
import { eventsOf, quiet, run } from '../probe.js';

const stormy: SimulationConfig = {
  protocol: gossip,
  nodes: 4,
  seed: '1',
  until: seconds(1),
  trace: 'events',
  clients: { count: 2, operations: [{ request: 'read' }, { request: 'write' }], retry: true },
  network: { loss: 0.05, duplicate: 0.1, corrupt: 0.05, corruptionNoticed: false },
  disk: { syncLatency: { exponential: { mean: ms(2) } }, torn: 0.5 },
  continueAfterViolation: true,
  faults: [
    { do: 'crash', target: { random: 1 }, at: ms(150), for: ms(80), times: 3, every: ms(200) },
    { do: 'partition', shape: { halves: true }, at: ms(300), for: ms(150) },
    { do: 'pause', target: 'n1', when: { mark: 'told', nth: 4 }, for: ms(60) },
    { do: 'disk', target: 'n2', how: 'corrupt', at: ms(500) },
    { do: 'restart', target: 'n2', at: ms(505) },
  ],
};

describe('the compact storage of a trace', () => {
  it('returns the stored values', async () => {
    const optional = (names: readonly string[]) => fc.option(fc.constantFrom(...names), { nil: undefined });
    const event = fc.record({
      time: fc.integer({ min: 0, max: 1e12 }),
      kind: fc.constantFrom(...KINDS),
      node: fc.option(fc.constantFrom('n1', 'n2', 'c1'), { nil: null }),
      cause: fc.nat(1_000),
      peer: optional(['n1', 'n2', 'c1']),
      msg: fc.option(fc.nat(1e6), { nil: undefined }),
      name: optional(['Vote', 'Append', '']),
      body: fc.constantFrom<Plain>(undefined, null, 0, 'x', { a: [1] }),
      why: optional(['lost', 'cut']),
      place: fc.constantFrom(undefined, 'sending' as const, 'delivery' as const),
    });
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 30 }), fc.nat(2_000), (events, padding) => {
        const interner = new Interner();
        const ends = ['n1', 'n2', 'c1'];
        const log = new TraceLog((i) => ends[i]!, interner);
        const add = (e: Omit<TraceEvent, 'id'>): void => {
          const text = (value: string | undefined): number => (value === undefined ? NONE : interner.index(value));
          const end = (name: string | null | undefined): number =>
            name === null || name === undefined ? NONE : ends.indexOf(name);
          const place = e.place === undefined ? NONE : e.place === 'sending' ? 0 : 1;
          const detail = e.why === undefined ? NONE : why(interner.index(e.why));
          log.setTime(e.time);
          log.add(KINDS.indexOf(e.kind), end(e.node), e.cause, end(e.peer), e.msg ?? NONE, text(e.name), detail, place);
          if (e.body !== undefined) log.addBody(e.body);
        };
        // Use enough events that the trace's storage sometimes has to grow.
        for (let i = 0; i < padding; i++) add({ time: i, kind: 'mark', node: null, cause: 0 });
        for (const one of events) add(one as Omit<TraceEvent, 'id'>);
        const back = [...log.events()].slice(padding);
        expect(back).toEqual(events.map((one, i) => ({ id: padding + i + 1, ...defined(one) })));
      }),
      { seed: 1, numRuns: 60 },
    );
  });

  it('omits absent fields', () => {
    const log = new TraceLog(() => '', new Interner());
    log.add(0, NONE, 0, NONE, NONE, NONE, NONE, NONE);
    expect(Object.keys(log.event(1))).toEqual(['id', 'time', 'kind', 'node', 'cause']);
  });

  function defined(event: object): object {
    return Object.fromEntries(Object.entries(event).filter(([, value]) => value !== undefined));
  }
});

describe('the events of a run', () => {
  const result = run(stormy);
  const events = eventsOf(result);
  const byId = new Map(events.map((event) => [event.id, event]));

  it('are numbered from 1 in time order', () => {
    expect(events.length).toBeGreaterThan(500);
    events.forEach((event, i) => {
      expect(event.id).toBe(i + 1);
      expect(event.time).toBeGreaterThanOrEqual(events[i - 1]?.time ?? 0);
    });
  });

  it('can be filtered by kind', () => {
    const wanted = ['fault', 'crash', 'drop'] as const;
    const found = [...result.trace!.events(wanted)];
    expect(found).toEqual(events.filter(({ kind }) => (wanted as readonly string[]).includes(kind)));
    expect(new Set(found.map(({ kind }) => kind)).size).toBe(3);
  });

  it('have causes that form a forest: each cause is an earlier event', () => {
    for (const { id, cause } of events) {
      expect(cause).toBeGreaterThanOrEqual(0);
      expect(cause).toBeLessThan(id);
    }
    // Only a few events have no cause: initial starts, the first client operations and planned faults.
    const roots = events.filter(({ cause }) => cause === 0);
    expect(new Set(roots.map(({ kind }) => kind))).toEqual(new Set(['start', 'invoke', 'fault']));
    expect(roots.length).toBeLessThan(30);
  });

  it('have causes of the appropriate kind', () => {
    for (const event of events) {
      const cause = byId.get(event.cause);
      if (event.kind === 'deliver' || (event.kind === 'drop' && event.place === 'delivery')) {
        expect(cause).toMatchObject({
          kind: 'send',
          msg: event.msg,
          name: event.name,
          node: event.peer,
          peer: event.node,
        });
      }
      if (event.kind === 'drop' && event.place === 'sending')
        expect(cause).toMatchObject({ kind: 'send', msg: event.msg });
      if (event.kind === 'timer') expect(cause!.node).toBe(event.node);
      if (event.kind === 'send' || event.kind === 'mark') expect(cause!.node).toBe(event.node);
      if (event.kind === 'crash') expect(cause!.kind).toBe('fault');
      if (event.kind === 'ok') expect(['deliver']).toContain(cause!.kind);
      if (event.kind === 'fault' && event.name === 'end') expect(cause).toMatchObject({ kind: 'fault', name: 'begin' });
    }
  });

  it('deliver or drop every copy of a message, unless the run ends first', () => {
    const fates = new Map<number, number>();
    const count = (msg: number, by: number): void => void fates.set(msg, (fates.get(msg) ?? 0) + by);
    for (const { kind, msg } of events) {
      if (kind === 'send' || kind === 'duplicate') count(msg!, 1);
      if (kind === 'deliver' || kind === 'drop') count(msg!, -1);
    }
    for (const [msg, left] of fates) {
      expect(left).toBeGreaterThanOrEqual(0);
      if (left > 0) expect(events.find((event) => event.msg === msg)!.time).toBeGreaterThan(stormy.until - ms(100));
    }
  });

  it('happen only on running nodes', () => {
    const up = new Set<string>();
    const paused = new Set<string>();
    for (const { kind, node, name } of events) {
      if (node === null || node.startsWith('c')) continue;
      if (kind === 'start') {
        expect(up.has(node)).toBe(false);
        up.add(node);
      } else if (kind === 'crash' || kind === 'halt') {
        expect(up.delete(node)).toBe(true);
        paused.delete(node);
      } else if (kind === 'pause') paused.add(node);
      else if (kind === 'resume') paused.delete(node);
      else if (kind === 'deliver' || kind === 'timer' || kind === 'send' || kind === 'mark') {
        if (!up.has(node) || paused.has(node)) throw new Error(`${kind} ${name} at ${node}`);
      }
    }
  });

  it('include a violation at the point where it was detected', () => {
    const { violations } = run(stormy);
    for (const { event, property, message } of violations) {
      expect(byId.get(event!)).toMatchObject({ kind: 'violation', name: property, why: message });
    }
  });

  it('can be compared one by one', () => {
    const make = (until: number, seed = '1') => new Simulation({ ...stormy, until, seed, compare: true }).run().trace!;
    const whole = make(ms(400));
    expect(whole.firstDifference(make(ms(400)))).toBeNull();
    const half = make(ms(200));
    expect(whole.firstDifference(half)).toBe(half.length + 1);
    expect(half.firstDifference(whole)).toBe(half.length + 1);
    const other = make(ms(400), '2');
    const at = whole.firstDifference(other)!;
    expect(at).toBe(other.firstDifference(whole));
    for (let id = 1; id < at; id++) expect(other.event(id)).toEqual(whole.event(id));
  });
});

describe('state changes', () => {
  const plain: fc.Arbitrary<Plain> = fc.letrec<{ value: Plain }>((tie) => ({
    value: fc.oneof(
      { depthSize: 'small' },
      fc.constantFrom<Plain>(null, true, false, 0, 1, 2, '', 'a', 'b'),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.dictionary(fc.constantFrom('a', 'b', 'c', '1'), tie('value'), { maxKeys: 3 }),
      fc
        .array(fc.tuple(fc.constantFrom<string | number>('a', 'b', '1', 1, 2), tie('value')), { maxLength: 3 })
        .map((all) => new Map(all)),
      fc.array(fc.constantFrom<string | number>('a', 'b', 1), { maxLength: 3 }).map((items) => new Set(items)),
    ),
  })).value;

  it('turn the old state into the new one', async () => {
    const state = fc.dictionary(fc.constantFrom('x', 'y', 'z'), plain, { maxKeys: 3 });
    await fc.assert(
      fc.property(state, state, (before, after) => {
        const changed = applyChanges(before, changesBetween(before, after));
        if (!plainEquals(changed, after)) throw new Error('the changes do not lead from one to the other');
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });

  it('are empty for equal states, and otherwise name only the changed locations', () => {
    const state = { log: [{ term: 1 }, { term: 2 }], next: new Map([['n1', 3]]), votes: new Set(['n1']) };
    expect(changesBetween(state, structuredClone(state))).toEqual([]);
    expect(changesBetween(state, { ...state, log: [...state.log, { term: 3 }] })).toEqual([
      { path: ['log', 2], to: { term: 3 } },
    ]);
    expect(changesBetween(state, { ...state, log: [] })).toEqual([{ path: ['log', 1] }, { path: ['log', 0] }]);
    expect(
      changesBetween(state, {
        ...state,
        next: new Map([
          ['n1', 4],
          ['n2', 1],
        ]),
      }),
    ).toEqual([
      { path: ['next', 'n1'], to: 4 },
      { path: ['next', 'n2'], to: 1 },
    ]);
    expect(changesBetween(state, { ...state, votes: new Set(['n2']) })).toEqual([
      { path: ['votes'], to: new Set(['n2']) },
    ]);
  });

  it('of a run reproduce its final states', () => {
    const simulation = new Simulation({ ...stormy, trace: 'states' });
    const result = simulation.run();
    const states = new Map<string, Plain>();
    for (const { node, kind, changes } of result.trace!.events()) {
      if (node === null || changes === undefined) continue;
      // A start event contains the whole state.
      states.set(node, applyChanges(kind === 'start' ? undefined : states.get(node), changes));
    }
    for (const { id, up, durable, volatile } of simulation.world.nodes) {
      if (up) expect(plainEquals(states.get(id), { durable, volatile })).toBe(true);
    }
    expect(simulation.world.nodes.filter(({ up }) => up).length).toBeGreaterThan(2);
  });

  it('include a role only when it changes', () => {
    const result = new Simulation({ ...quiet({ protocol: gossip }), ...stormy, faults: [], trace: 'states' }).run();
    const roles = [...result.trace!.events()].filter(({ role }) => role !== undefined);
    expect(roles.length).toBeGreaterThan(5);
    const last = new Map<string, string>();
    for (const { node, role } of roles) {
      expect(JSON.stringify(role)).not.toBe(last.get(node!));
      last.set(node!, JSON.stringify(role));
    }
  });

  /** Applies a change as the visualizer does. */
});
