import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FAULT_KIND_NAMES, kindOf } from '../../../../engine/faults/fault.js';
import { ms, type NodeSelector } from '../../../../engine/index.js';
import { details, marks, probe, runQuiet } from '../../probe.js';
import { FORMS } from './interval-law.js';

/** Every node pings all others every 10 ms. The node in the option `boss` leads, and from `handover` on n2 does. */
const protocol = probe({
  options: { boss: 'n1', handover: Infinity },
  volatile: () => ({ isLate: false }),
  role: ({ id, options, volatile }) => ({ name: id === (volatile.isLate ? 'n2' : options.boss) ? 'boss' : 'hand' }),
  onStart: (node) => node.setTimer('tick', ms(10)),
  onTimer: {
    tick(node) {
      node.volatile.isLate = node.wall() >= node.options.handover;
      node.mark('tick');
      node.broadcast({ type: 'Ping', sent: node.wall() });
      node.setTimer('tick', ms(10));
    },
  },
  onMessage: { Ping: (node, { sent }, from) => node.mark('heard', { from, to: node.id, sent }) },
  onConnection: { reset: (node, peer) => node.mark('reset', peer) },
});

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const ZONES = { east: ['n1', 'n2'], west: ['n4', 'n5'] };
const observe = (config) => runQuiet({ protocol, nodes: 5, zones: ZONES, until: ms(15), ...config });
const heardIn = (result) => details(result, 'heard');

/** Returns the nodes that do not tick, or that no other node hears. Nobody can hear the only node that runs. */
function silentIn(result): string[] {
  const running = new Set(marks(result, 'tick').map(({ node }) => node));
  const heard = running.size === 1 ? running : new Set(heardIn(result).map(({ from }) => from));
  return NODES.filter((node) => !heard.has(node));
}

/** A selector, and the nodes that it means. */
const { selector: selectors } = fc.letrec<{ selector: [NodeSelector, string[]] }>((tie) => ({
  selector: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(
      ['n3', ['n3']],
      ['boss', ['n1']],
      [{ role: 'hand' }, NODES.slice(1)],
      ['nobody', []],
      ['east', ZONES.east],
      [{ zone: 'west' }, ZONES.west],
      ['all', NODES],
    ),
    tie('selector').map(([inner, nodes]) => [{ not: inner }, NODES.filter((node) => !nodes.includes(node))]),
    fc
      .tuple(tie('selector'), tie('selector'))
      .map(([a, b]) => [[a[0], b[0]], NODES.filter((node) => [...a[1], ...b[1]].includes(node))]),
    // A draw of as many nodes as there are candidates takes them all, even if one is listed twice.
    tie('selector').map(([of, nodes]) => [{ random: Math.max(1, nodes.length), of }, nodes]),
  ),
}));

/** The places in which a selector can silence its nodes. */
const PLACES = {
  'the target of a crash': (target) => ({ faults: [{ do: 'crash', target, at: ms(5) }] }),
  'the target of a pause': (target) => ({ faults: [{ do: 'pause', target, at: ms(5) }] }),
  'a rolling fault': (target) => ({ faults: [{ do: 'stop', target, at: ms(5), rolling: 1 }] }),
  'a link fault': (from) => ({ faults: [{ do: 'link', from, rule: { loss: 1 }, at: ms(5) }] }),
  'a partition': (from) => ({ faults: [{ do: 'partition', shape: { from, to: 'all' }, at: ms(5) }] }),
  'a trigger': (node) => ({
    faults: [{ do: 'partition', shape: { from: 'subject', to: 'all' }, when: { mark: 'tick', node }, times: 5 }],
  }),
  'network.links': (from) => ({ network: { links: [{ from, loss: 1 }] } }),
};

it.each(Object.entries(PLACES))('a selector means the same in %s', async (_, place) => {
  const silencesItsNodes = ([selector, nodes]): void => void expect(silentIn(observe(place(selector)))).toEqual(nodes);
  await fc.assert(fc.property(selectors, silencesItsNodes), { seed: 1, numRuns: 100 });
});

describe('a selector that matches nobody skips its fault', () => {
  const SHAPES = [
    { isolate: 'nobody' },
    { hub: 'nobody' },
    { bridge: 'nobody' },
    { halves: true, with: 'nobody' },
    { from: 'n1', to: 'nobody' },
    { groups: ['n1', 'n2', 'nobody'] },
    { constrained: { leader: 'n2', hub: 'nobody' } },
    { constrained: { leader: 'nobody', hub: 'n2' } },
    { pendant: { leader: 'n2', hub: 'nobody' } },
    { pendant: { leader: 'nobody', hub: 'n2' } },
  ];
  const ofFields = FAULT_KIND_NAMES.flatMap((name) => {
    const kind = kindOf({ do: name });
    const fault = {
      do: name,
      ...('begin' in kind && { target: 'n1' }),
      ...FORMS[name]({ victim: 'n1', peer: 'n2' })[0],
    };
    const own = Object.keys(kind.fields).filter((field) => kind.fields[field].type === 'selector');
    return [...own, ...('begin' in kind ? ['target'] : [])].map((field) => ({ ...fault, [field]: 'nobody' }));
  });
  const system = {
    nodes: [...NODES, 's1', 's2', 's3'],
    standby: ['s1', 's2', 's3'],
    network: { transport: 'connection' },
    clients: { count: 1, operations: [] },
    membership: { setVoters: { request: 'change', args: {} } },
    until: ms(35),
  };

  it.each([...ofFields, ...SHAPES.map((shape) => ({ do: 'partition', shape }))])('%j', (fault) => {
    const result = observe({ ...system, faults: [{ ...fault, at: ms(15) }] });
    expect(heardIn(result)).toEqual(heardIn(observe(system)));
    expect(result.idleFaults).toMatchObject([{ stage: 'nobody', missing: ['nobody'] }]);
  });
});

it.each([2, 3, 4, 5, 6, 7, 8])('the halves of %i nodes differ by at most one, and "with" is in the first', (nodes) => {
  for (const seed of ['1', '2', '3']) {
    const faults = [{ do: 'partition', shape: { halves: true, with: 'boss' }, at: 0 }];
    const heard = heardIn(observe({ nodes, zones: {}, seed, faults }));
    expect(heard.filter(({ to }) => to === 'n1').length + 1).toBe(Math.ceil(nodes / 2));
  }
});

describe('an entry of network.links', () => {
  const handover = { options: { handover: ms(30) }, until: ms(55) };
  const sendTimes = (result, node: string): number[] =>
    heardIn(result).flatMap(({ from, to, sent }) => (from === node && to === 'n5' ? sent / 1000 : []));

  it('follows a role from the step in which a node takes it', () => {
    const result = observe({ ...handover, network: { links: [{ from: 'boss', loss: 1 }] } });
    expect({ n1: sendTimes(result, 'n1'), n2: sendTimes(result, 'n2') }).toEqual({ n1: [30, 40, 50], n2: [10, 20] });
  });

  it('releases the messages of a node that has lost the role', () => {
    const result = observe({ ...handover, network: { links: [{ from: 'boss', hold: true }] } });
    expect(sendTimes(result, 'n1')).toEqual([10, 20, 30, 40, 50]);
  });

  it('keeps the random nodes that it has drawn', () => {
    const network = { links: [{ from: { random: 2 }, loss: 1 }] };
    const silent = ['1', '2', '3', '4'].map((seed) => silentIn(observe({ network, seed, until: ms(100) })));
    expect(silent.map(({ length }) => length)).toEqual([2, 2, 2, 2]);
    expect(new Set(silent.map(String)).size).toBeGreaterThan(1);
  });

  it('is listed if no node ever has its role', () => {
    const links = ['boss', 'nobody'].map((from) => ({ from, loss: 1 }));
    expect(observe({ network: { links } }).unmatchedLinks).toEqual([1]);
  });
});

it('a reset picks the connection that was used last', () => {
  // n1 pings n2 first, and n3 is the last to ping n1.
  const result = observe({
    nodes: 3,
    zones: {},
    network: { transport: 'connection' },
    faults: [{ do: 'reset', from: 'n1', at: ms(12) }],
  });
  expect(marks(result, 'reset').find(({ node }) => node === 'n1')?.detail).toBe('n3');
});
