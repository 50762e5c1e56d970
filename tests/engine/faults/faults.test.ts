import { describe, expect, it } from 'vitest';
import { ms, Simulation, UsageError, type Fault, type SimulationConfig } from '../../../engine/index.js';
import { gossip } from '../gossip.js';
import { eventsOf, marks, probe, quiet, runQuiet } from '../probe.js';

/**
 * n1 is the leader. It pings the other nodes at 10, 20, … ms and records a mark for each round. The other nodes reply.
 */
const rounds = probe({
  volatile: () => ({ round: 0 }),
  onStart: (node) => (node.id === 'n1' ? node.setTimer('tick', ms(10)) : undefined),
  onTimer: {
    tick(node) {
      node.mark('round', ++node.volatile['round']);
      node.broadcast({ type: 'Ping', round: node.volatile['round'] });
      node.setTimer('tick', ms(10));
    },
  },
  onMessage: {
    Ping: (node, message, from) => node.send(from, { type: 'Pong', round: message.round }),
    Pong: (node, _, from) => node.mark('pong', from),
  },
  onRequest: { ask: (node, { ref }) => node.reply(ref, 1) },
  role: (node) => ({ name: node.id === 'n1' ? 'leader' : 'follower' }),
});

function faultEvents(faults: readonly Fault[], config: Partial<SimulationConfig> = {}) {
  const result = runQuiet({ protocol: rounds, until: ms(100), faults, ...config });
  return eventsOf(result, 'fault').map(({ time, name, why }) => `${time / 1_000} ${name} ${why}`);
}

const crash = (target: Fault extends { target: infer W } ? W : never, rest: Partial<Fault> = {}): Fault =>
  ({ do: 'crash', target, at: ms(15), ...rest }) as Fault;
const upon = (when: NonNullable<Fault['when']>, rest: Partial<Fault> = {}): Fault =>
  ({ do: 'crash', target: 'n3', when, ...rest }) as Fault;

describe('times', () => {
  it('at, after and for set the start and the duration', () => {
    expect(faultEvents([crash('n2' as never, { after: ms(2), for: ms(20) })])).toEqual([
      '17 begin crash n2',
      '37 end crash n2',
    ]);
  });

  it('`times` and `every` repeat the fault', () => {
    expect(faultEvents([crash('n2' as never, { for: ms(5), times: 3, every: ms(10) })])).toEqual([
      '15 begin crash n2',
      '20 end crash n2',
      '25 begin crash n2',
      '30 end crash n2',
      '35 begin crash n2',
      '40 end crash n2',
    ]);
  });

  it('each injection makes its own random choices', () => {
    const target = { random: 1 } as never;
    const seen = new Set(faultEvents([crash(target, { for: ms(1), times: 8, every: ms(10) })], { nodes: 5 }));
    expect(
      new Set([...seen].filter((line) => line.includes('begin')).map((line) => line.split(' ').at(-1))).size,
    ).toBeGreaterThan(2);
  });
});

describe('triggers', () => {
  it('mark: at the same instant, with the event as the cause', () => {
    const result = runQuiet({ protocol: rounds, faults: [upon({ mark: 'round' })], until: ms(50) });
    const [fault] = eventsOf(result, 'fault');
    const mark = eventsOf(result, 'mark')[0]!;
    expect([fault!.time, fault!.cause]).toEqual([ms(10), mark.id]);
  });

  it('mark: on the nth occurrence, after a delay', () => {
    expect(faultEvents([upon({ mark: 'round', nth: 3 }, { after: ms(2) })])).toEqual(['32 begin crash n3']);
  });

  it('mark: * matches every mark', () => {
    expect(faultEvents([upon({ mark: '*', nth: 2 })])).toEqual(['12 begin crash n3']);
  });

  it('until: ignores later events', () => {
    expect(faultEvents([upon({ mark: 'round', from: ms(15), until: ms(20) })])).toEqual(['20 begin crash n3']);
    expect(faultEvents([upon({ mark: 'round', from: ms(15), until: ms(19) })])).toEqual([]);
  });

  it('sent and delivered, filtered by node and peer', () => {
    expect(faultEvents([upon({ sent: 'Pong', node: 'n2', nth: 2 })])).toEqual(['21 begin crash n3']);
    expect(faultEvents([upon({ delivered: 'Pong', peer: 'n2', nth: 2 })])).toEqual(['22 begin crash n3']);
    expect(faultEvents([upon({ delivered: 'Pong', node: 'n2' })])).toEqual([]);
    expect(faultEvents([upon({ delivered: 'Ping', node: { not: 'n2' } })])).toEqual(['11 begin crash n3']);
  });

  it('`from` ignores earlier events', () => {
    expect(faultEvents([upon({ mark: 'round', from: ms(45) })])).toEqual(['50 begin crash n3']);
    // Events before `from` do not count towards `nth`.
    expect(faultEvents([upon({ mark: 'round', from: ms(45), nth: 2 })])).toEqual(['60 begin crash n3']);
  });

  it('`times` repeats the fault on each matching event from the nth onwards', () => {
    expect(faultEvents([upon({ mark: 'round', nth: 2 }, { times: 3, for: ms(5) })])).toEqual([
      '20 begin crash n3',
      '25 end crash n3',
      '30 begin crash n3',
      '35 end crash n3',
      '40 begin crash n3',
      '45 end crash n3',
    ]);
  });

  it('client requests and replies trigger faults immediately', () => {
    const script = [{ at: ms(3), client: 'c1', request: 'ask', target: 'n2' }];
    expect(faultEvents([upon({ sent: 'request:ask' })], { script })).toEqual(['3 begin crash n3']);
    expect(faultEvents([upon({ delivered: 'reply:ok' })], { script })).toEqual(['5 begin crash n3']);
  });

  it('can target the subject or the peer of the event', () => {
    expect(faultEvents([{ do: 'crash', target: 'subject', when: { delivered: 'Pong', peer: 'n3' } }])).toEqual([
      '12 begin crash n1',
    ]);
    expect(faultEvents([{ do: 'crash', target: 'peer', when: { delivered: 'Pong', peer: 'n3' } }])).toEqual([
      '12 begin crash n3',
    ]);
    // A timed fault has no triggering event, and so no subject.
    expect(faultEvents([crash('subject' as never)])).toEqual(['15 skipped crash: no node matches its target']);
  });

  it('are injected after the triggering step has sent its messages', () => {
    const result = runQuiet({
      protocol: rounds,
      faults: [{ do: 'crash', target: 'n1', when: { sent: 'Ping' } }],
      until: ms(50),
    });
    // The step ends first, so both messages are in flight when the node crashes.
    expect(eventsOf(result, 'deliver').length).toBe(2);
    expect(result.marks.get('pong')).toBeUndefined();
  });
});

describe('target', () => {
  const zones = { east: ['n1', 'n2'], west: ['n3', 'n4'] };
  const target = (selector: unknown, more: readonly Fault[] = []) =>
    faultEvents([...more, crash(selector as never)], { nodes: 5, zones }).filter((line) => line.startsWith('15'));

  it.each([
    ['a name', 'n4', 'n4'],
    ['a list', ['n4', 'n2', 'n4'], 'n2 n4'],
    ['a role', { role: 'follower' }, 'n2 n3 n4 n5'],
    ['a role as a string', 'leader', 'n1'],
    ['all', 'all', 'n1 n2 n3 n4 n5'],
    ['a zone', { zone: 'west' }, 'n3 n4'],
    ['a zone as a string', 'east', 'n1 n2'],
    ['a negation', { not: ['leader', { zone: 'west' }] }, 'n2 n5'],
    ['random nodes from a zone', { random: 2, of: { zone: 'west' } }, 'n3 n4'],
    ['more random nodes than exist', { random: 9, of: 'east' }, 'n1 n2'],
  ])('%s', (_, selector, expected) => {
    expect(target(selector)).toEqual([`15 begin crash ${expected}`]);
  });

  it('random and role selectors match only running nodes', () => {
    const down = crash(['n1', 'n2', 'n3'] as never, { at: ms(5) });
    expect(target({ random: 2 }, [down])).toEqual(['15 begin crash n4 n5']);
    expect(target('leader', [down])).toEqual(['15 skipped crash: no node matches its target']);
  });

  it('rejects unknown names', () => {
    expect(() => target('n6')).toThrow(/unknown node or client "n6"/);
    expect(() => target({ zone: 'north' })).toThrow(/unknown zone "north"/);
    expect(() => faultEvents([{ do: 'upgrade', target: 'n1', version: 'three', at: 0 }])).toThrow(
      /unknown version "three"/,
    );
  });
});

describe('invalid plans', () => {
  it.each([
    ['a negative time', { do: 'heal', at: -1 }],
    ['a fractional time', { do: 'heal', at: 1.5 }],
    ['a time of NaN', { do: 'heal', at: NaN }],
    ['a negative duration', { do: 'crash', target: 'n1', at: 5, for: -2 }],
    ['times without every', { do: 'heal', at: 0, times: 3 }],
    ['zero times', { do: 'heal', at: 0, times: 0, every: 1 }],
    ['an empty trigger', { do: 'heal', when: { nth: 2 } }],
    ['a loss probability of 2', { do: 'link', at: 0, rule: { loss: 2 } }],
  ] as [string, Fault][])('%s', (_, fault) => {
    expect(() => faultEvents([fault])).toThrow(UsageError);
  });
});

describe('every fault has an effect', () => {
  // Without a fault, every node learns of the write in this run.
  const config = (faults: readonly Fault[], more: Partial<SimulationConfig> = {}): SimulationConfig => ({
    ...quiet({ protocol: gossip, nodes: 3 }),
    until: ms(250),
    script: [{ at: ms(10), client: 'c1', request: 'write', args: { key: 'x', value: 7 }, target: 'n1' }],
    choices: { overrides: new Map([['node.refuse n1#1', 0]]) },
    faults,
    ...more,
  });
  const digestOf = (faults: readonly Fault[]): string => new Simulation(config(faults)).run().digest;

  it.each([
    ['crash', { do: 'crash', target: 'n2', at: ms(5) }],
    ['wiped', { do: 'crash', target: 'n1', disk: 'wiped', at: ms(60), for: ms(1) }],
    ['restart', { do: 'restart', target: 'n1', at: ms(12) }],
    ['pause', { do: 'pause', target: 'n2', at: ms(5), for: ms(60) }],
    ['slow', { do: 'slow', target: 'n2', at: 0, processing: { constant: ms(20) } }],
    ['stop', { do: 'stop', target: 'n3', at: ms(5) }],
    ['partition', { do: 'partition', shape: { isolate: 'n3' }, at: ms(5), for: ms(100) }],
    ['link', { do: 'link', from: 'n1', to: 'n2', at: ms(5), rule: { loss: 1 } }],
    ['clock drift', { do: 'clock', target: 'n2', at: ms(5), driftPpm: 100_000 }],
    ['clock jump', { do: 'clock', target: 'n2', at: 0, jump: ms(100) }],
    ['upgrade', { do: 'upgrade', target: 'n2', at: ms(30), options: { everyMs: 15 } }],
  ] as [string, Fault][])('%s changes the run', (name, fault) => {
    // The protocol reads the wall clock only on start.
    const more: Fault[] = name === 'clock jump' ? [{ do: 'restart', target: 'n2', at: ms(5) }] : [];
    const without = new Simulation(config(more)).run();
    const result = new Simulation(config([...more, fault])).run();
    const seen = (run: typeof result): unknown =>
      eventsOf(run, 'deliver', 'timer', 'mark').map(({ time, node, kind, name: what, body }) => [
        time,
        node,
        kind,
        what,
        body ?? null,
      ]);
    expect(seen(result)).not.toEqual(seen(without));
  });

  it('a fault that ends before any activity changes only the trace', () => {
    const result = runQuiet({
      protocol: rounds,
      faults: [{ do: 'partition', shape: { isolate: 'n3' }, at: ms(1), for: ms(3) }],
      until: ms(60),
    });
    const free = runQuiet({ protocol: rounds, until: ms(60) });
    const pongs = (run: typeof result): unknown => marks(run, 'pong');
    expect(pongs(result)).toEqual(pongs(free));
    expect(result.digest).not.toBe(free.digest);
    expect(digestOf([])).toBe(digestOf([]));
  });
});
