import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defineProtocol, ms, Simulation, type HandAction, type SimulationConfig } from '../../../engine/index.js';
import { gossip } from '../gossip.js';
import { probe, quiet } from '../probe.js';

const clients = { count: 2, operations: [{ request: 'read' }, { request: 'write' }] };

/** A run of the gossip protocol with every kind of fault. */
const busy: SimulationConfig = {
  protocol: gossip,
  nodes: 4,
  seed: '1',
  until: ms(600),
  trace: 'events',
  clients,
  network: { latency: { uniform: [ms(1), ms(30)] }, duplicate: 0.05 },
  disk: { syncLatency: { constant: ms(2) } },
  faults: [{ do: 'crash', target: 'n2', at: ms(100), for: ms(100) }],
  continueAfterViolation: true,
};

/** Every 10 ms, each node sends a `Ping` to the next node, with a latency of 5 ms. */
const pinging = probe({
  volatile: () => ({ pings: 0 }),
  onStart: (node) => node.setTimer('ping', ms(10)),
  onTimer: {
    ping(node) {
      node.send(node.peers[0]!, { type: 'Ping' });
      node.setTimer('ping', ms(10));
    },
  },
  onMessage: { Ping: (node) => void node.volatile['pings']++ },
  onRequest: { count: (node, request) => node.reply(request.ref, node.volatile['pings']) },
});
const calm = quiet({ protocol: pinging, nodes: 2, until: ms(100), network: { latency: { constant: ms(5) } } });

const live = (config: SimulationConfig): Simulation => new Simulation({ ...config, live: true });
const pings = (simulation: Simulation, node: string): unknown =>
  (simulation.node(node)!.volatile as { pings: number }).pings;

describe('a run that is stepped by its caller', () => {
  it('reaches the same result step by step', () => {
    const usual = new Simulation(busy).run();
    for (const simulation of [new Simulation(busy), live(busy)]) {
      let steps = 0;
      while (simulation.step()) steps++;
      expect(steps).toBeGreaterThan(100);
      expect(simulation.ending).toBe('finished');
      expect(simulation.run().digest).toBe(usual.digest);
      expect(simulation.run().digest).toBe(usual.digest);
    }
  });

  it('can stop at a time without events', () => {
    const simulation = live(calm);
    expect(simulation.goTo({ time: ms(14) })).toBe(true);
    expect([simulation.now, pings(simulation, 'n1')]).toEqual([ms(14), 0]);
    simulation.goTo({ time: ms(15) });
    expect([simulation.now, pings(simulation, 'n1')]).toEqual([ms(15), 1]);
    simulation.goTo({ time: ms(12) });
    expect([simulation.now, pings(simulation, 'n1')]).toEqual([ms(12), 0]);
    expect(simulation.goTo({ time: ms(100) })).toBe(false);
  });

  it('rewinds to before a timed intervention, even if there is no event in between', () => {
    const simulation = live(calm);
    simulation.goTo({ time: ms(3) });
    simulation.intervene({ do: 'crash', target: 'n2' });
    simulation.goTo({ time: ms(2) });
    expect([simulation.now, simulation.node('n2')?.up]).toEqual([ms(2), true]);
    simulation.goTo({ time: ms(3) });
    expect(simulation.node('n2')?.up).toBe(false);
  });

  it('stops when a condition holds', () => {
    const simulation = new Simulation(calm);
    expect(
      simulation.runUntil(({ world }) =>
        world.nodes.some(({ volatile }) => 'pings' in volatile && volatile.pings === 3),
      ),
    ).toBe(true);
    expect(simulation.now).toBe(ms(35));
    expect(simulation.runUntil(() => false)).toBe(false);
  });

  it('rejects a rewind unless it is live', () => {
    const simulation = new Simulation(calm);
    simulation.goTo({ event: 10 });
    expect(() => simulation.goTo({ event: 5 })).toThrow('this run is not live, so it cannot be rewound');
    expect(() => simulation.intervene({ do: 'heal' })).toThrow(
      'this run is not live, so it does not accept interventions',
    );
    expect(() => live(calm).goTo({ event: 5 }, 1)).toThrow('unknown branch 1');
    expect(() => new Simulation({ ...calm, live: true, observer: () => undefined })).toThrow(
      'a live run cannot have an observer',
    );
  });

  it.each([
    [{ executionMode: 'recoded' }, 'executionMode: expected direct or recorded, got "recoded"'],
    [{ choices: { missing: 'defualt' } }, 'choices.missing: expected usual or default, got "defualt"'],
  ])('rejects %j', (mistyped, message) => {
    expect(() => new Simulation({ ...calm, ...mistyped })).toThrow(message);
  });

  it('lists pending events with their times, causes and obstacles', () => {
    const simulation = live({ ...calm, clients: { ...clients, operations: [{ request: 'count' }] } });
    simulation.goTo({ time: ms(10) });
    const all = simulation.pendingEvents();
    const message = all.find(({ what }) => what === 'n1>n2 Ping#1')!;
    expect(message).toMatchObject({ kind: 'message', time: ms(15), at: 'n2', obstacle: null, body: { type: 'Ping' } });
    expect(simulation.trace!.event(message.cause)).toMatchObject({ kind: 'send', node: 'n1', name: 'Ping' });
    expect(all).toContainEqual(expect.objectContaining({ kind: 'timer', what: 'timer ping', time: ms(20), at: 'n1' }));
    expect(all.filter(({ kind }) => kind === 'client').map(({ at }) => at)).toEqual(
      expect.arrayContaining(['c1', 'c2']),
    );
    expect(all.map(({ time }) => time)).toEqual(all.map(({ time }) => time).toSorted((a, b) => a! - b!));
    simulation.intervene({ do: 'partition', shape: { isolate: 'n2' }, name: 'cut' });
    expect(simulation.pendingEvents().find(({ what }) => what === 'n1>n2 Ping#1')!.obstacle).toBe('cut');
    expect(simulation.link('n1', 'n2').cut).toBe('cut');
    expect(simulation.link('n1', 'n2').rule).toEqual({ latency: { constant: ms(5) } });
  });
});

describe('interventions', () => {
  const at12 = (action?: HandAction): Simulation => {
    const simulation = live(calm);
    simulation.goTo({ time: ms(12) });
    if (action !== undefined) simulation.intervene(action);
    return simulation;
  };

  it('deliver, delay or drop a message', () => {
    const arrivals = (action?: HandAction): number[] =>
      [...at12(action).run().trace!.events()]
        .filter(({ kind, node, time }) => kind === 'deliver' && node === 'n2' && time < ms(40))
        .map(({ time }) => time);
    const message = 'n1>n2 Ping#1';
    expect(arrivals()).toEqual([ms(15), ms(25), ms(35)]);
    expect(arrivals({ do: 'deliver', message })).toEqual([ms(12), ms(25), ms(35)]);
    expect(arrivals({ do: 'delay', message, until: ms(30) })).toEqual([ms(25), ms(30), ms(35)]);
    expect(arrivals({ do: 'lose', message })).toEqual([ms(25), ms(35)]);
    expect(arrivals({ do: 'double', message })).toEqual([ms(15), ms(15), ms(25), ms(35)]);
  });

  it('preserve the order of a connection', () => {
    const simulation = live({ ...calm, network: { transport: 'connection', latency: { constant: ms(15) } } });
    simulation.goTo({ time: ms(22) });
    const [first, second] = ['n1>n2 Ping#1', 'n1>n2 Ping#2'] as const;
    expect(() => simulation.intervene({ do: 'deliver', message: second })).toThrow(
      `delivers in order, and ${first} must arrive first`,
    );
    expect(() => simulation.intervene({ do: 'lose', message: first })).toThrow('partition the link instead');
    simulation.intervene({ do: 'delay', message: first, until: ms(40) });
    const times = simulation.pendingEvents().filter(({ at, kind }) => at === 'n2' && kind === 'message');
    expect(times.map(({ what, time }) => [what, time])).toEqual([
      [first, ms(40)],
      [second, ms(40)],
    ]);
  });

  it('issue a client request, even from a new client', () => {
    const simulation = at12({ do: 'request', client: 'c1', request: 'count', target: 'n1' });
    expect(simulation.run().history).toMatchObject([
      { type: 'invoke', time: ms(12), f: 'count' },
      { type: 'ok', value: 1, node: 'n1' },
    ]);
  });

  describe('fire a timer early', () => {
    const waiting = probe({
      onStart(node) {
        node.setTimer('slow', ms(60));
        node.setTimer('retry', ms(40), undefined, 'a');
        node.setTimer('retry', ms(50), undefined, 'b');
      },
      onTimer: { slow: () => {}, retry: () => {} },
    });
    const config = quiet({ protocol: waiting, nodes: 1, until: ms(100) });

    it.each([
      [{}, ['retry 12', 'retry 50', 'slow 60']],
      [{ timer: 'slow' }, ['slow 12', 'retry 40', 'retry 50']],
      [{ timer: 'retry' }, ['retry 12', 'retry 50', 'slow 60']],
      [{ timer: 'retry', key: 'b' }, ['retry 12', 'retry 40', 'slow 60']],
    ])('%o, and not again when it was due', (which, fired) => {
      const simulation = live(config);
      simulation.goTo({ time: ms(12) });
      simulation.intervene({ do: 'timeout', node: 'n1', ...which });
      const timers = [...simulation.run().trace!.events()].filter(({ kind }) => kind === 'timer');
      expect(timers.map(({ name, time }) => `${name} ${time / ms(1)}`)).toEqual(fired);
    });

    it.each([
      ['pause', 'n1 is paused'],
      ['crash', 'n1 is not running'],
    ] as const)('but not after a %s', (fault, message) => {
      const simulation = at12({ do: fault, target: 'n1' });
      expect(() => simulation.intervene({ do: 'timeout', node: 'n1' })).toThrow(message);
    });
  });

  it.each<[HandAction, string]>([
    [{ do: 'timeout', node: 'n1', timer: 'pong' }, 'n1 has no running timer pong (running: ping)'],
    [
      { do: 'deliver', message: 'n1>n2 Ping#9' },
      'cannot find the message n1>n2 Ping#9 (in flight: n1>n2 Ping#1, n2>n1 Ping#1)',
    ],
    [{ do: 'lose', message: 'Ping' }, 'invalid message name "Ping"'],
    [{ do: 'delay', message: 'n1>n2 Ping#1', until: ms(3) }, 'no earlier than 12 ms'],
    [{ do: 'crash', target: 'n9' }, 'unknown node or client "n9"'],
    [{ do: 'crash', target: 'leader' }, 'crash: the selector matches no node'],
    [{ do: 'request', client: 'c5', request: 'count' }, '"c5"'],
    [{ do: 'request', client: 'c1', request: 'write' }, 'the protocol has no handler for the request "write"'],
    [{ do: 'upgrade', target: 'n1', version: 'next' }, 'unknown version "next"'],
    [{ do: 'disk', target: 'n1', how: 'full' }, 'does not simulate disks'],
  ])('%o is rejected and changes nothing', (action, message) => {
    const simulation = at12();
    const { digest } = simulation;
    expect(() => simulation.intervene(action)).toThrow(message);
    expect([simulation.digest, simulation.now, simulation.interventions]).toEqual([digest, ms(12), []]);
    expect(simulation.run().digest).toBe(at12().run().digest);
  });

  it('are rejected after the run has ended', () => {
    const simulation = live(calm);
    simulation.run();
    expect(() => simulation.intervene({ do: 'crash', target: 'n1' })).toThrow('the run has ended');
    simulation.goTo({ time: ms(50) });
    simulation.intervene({ do: 'crash', target: 'n1' });
    expect(simulation.run().trace!.length).toBeLessThan(at12().run().trace!.length);
  });
});

describe('recorded interventions', () => {
  /** Returns an action that is valid at the current position, selected by `choice`. */
  function some(simulation: Simulation, choice: number): HandAction {
    const messages = simulation.pendingEvents().filter(({ kind, time }) => kind === 'message' && time !== null);
    const message = messages[choice % Math.max(1, messages.length)]?.what;
    const node = `n${1 + (choice % 4)}`;
    const timers = simulation.pendingEvents().filter(({ kind, obstacle }) => kind === 'timer' && obstacle === null);
    const actions: readonly HandAction[] = [
      { do: 'crash', target: node, for: ms(40) },
      { do: 'pause', target: node, for: ms(30) },
      { do: 'partition', shape: { halves: true }, for: ms(50) },
      { do: 'link', from: node, rule: { hold: true }, for: ms(20) },
      { do: 'clock', target: node, driftPpm: 50_000, jump: ms(5) },
      { do: 'disk', target: node, how: 'slow' },
      { do: 'request', client: 'c3', request: 'write', args: { key: 'x', value: choice } },
      { do: 'reseed', seed: String(choice) },
      ...timers.map(({ at }) => ({ do: 'timeout', node: at! }) as const).slice(0, 1),
      ...(message === undefined
        ? []
        : ([
            { do: 'deliver', message },
            { do: 'lose', message },
            { do: 'double', message },
            { do: 'delay', message, until: simulation.now + ms(choice % 60) },
          ] as const)),
    ];
    return actions[choice % actions.length]!;
  }

  const moves = fc.array(fc.tuple(fc.boolean(), fc.nat(999), fc.nat(10_000)), { minLength: 1, maxLength: 5 });

  it('reproduce the run and leave the first branch unchanged', async () => {
    const usual = new Simulation(busy).run();
    await fc.assert(
      fc.property(moves, (list) => {
        const simulation = live(busy);
        simulation.run();
        for (const [byTime, share, choice] of list) {
          simulation.goTo(
            byTime
              ? { time: Math.floor((share / 1_000) * busy.until) }
              : { event: Math.floor((share / 1_000) * simulation.branch!.events) },
          );
          simulation.intervene(some(simulation, choice));
        }
        const { digest } = simulation.run();
        const { interventions } = simulation;
        const again = new Simulation({ ...busy, interventions }).run();
        expect(again.unusedInterventions).toEqual([]);
        expect(again.digest).toBe(digest);
        expect(simulation.goTo({ time: busy.until }, 0)).toBe(false);
        expect(simulation.run().digest).toBe(usual.digest);
        expect(simulation.goTo({ time: busy.until }, simulation.branches.length - 1)).toBe(false);
        expect(simulation.run().digest).toBe(digest);
      }),
      { numRuns: 25, seed: 7 },
    );
  });

  it('are reported as unused if an edited run diverges', () => {
    const lost = { do: 'lose', message: 'n1>n2 Ping#4', afterTime: ms(12) } as const;
    const late = { do: 'heal', afterTime: ms(500) } as const;
    const result = new Simulation({ ...calm, interventions: [lost, late] }).run();
    expect(result.unusedInterventions).toEqual([
      { intervention: lost, why: expect.stringContaining('cannot find the message n1>n2 Ping#4') as string },
      { intervention: late, why: 'the run ended before this point' },
    ]);
  });

  it('find the same violation after a rewind', () => {
    const fragile = defineProtocol<{ volatile: { n: number }; timers: { tick: void } }>({
      name: 'fragile',
      source: 'tests',
      summary: 'Counts to five, which violates its invariant.',
      volatile: () => ({ n: 0 }),
      onStart: (node) => node.setTimer('tick', ms(1)),
      onTimer: {
        tick(node) {
          node.volatile.n++;
          node.setTimer('tick', ms(1));
        },
      },
      invariants: [
        {
          name: 'below five',
          says: 'No count reaches five.',
          memory: () => ({ steps: 0 }),
          afterStep: (memory: { steps: number }, { volatile }: { volatile: { n: number } }) =>
            ++memory.steps > 2 && volatile.n >= 5 ? `five after ${memory.steps} steps` : null,
        } as never,
      ],
    });
    const simulation = live(quiet({ protocol: fragile, nodes: 1, until: ms(20) }));
    const { violations, digest } = simulation.run();
    expect(violations).toMatchObject([{ property: 'below five', message: 'five after 6 steps' }]);
    simulation.goTo({ event: 3 });
    expect([...simulation.invariantMemories().values()]).toEqual([{ steps: 3 }]);
    simulation.goTo({ event: 2 });
    while (simulation.step());
    expect(simulation.violations).toEqual(violations);
    expect(simulation.run().digest).toBe(digest);
  });
});
