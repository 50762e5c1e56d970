import { describe, expect, it } from 'vitest';
import type { Value } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { transactions } from '../../../protocols/transactions/protocol.js';
import { clientScript } from '../../../analysis/failure-logs/jepsen/client-script.js';
import { nemesisFaults } from '../../../analysis/failure-logs/jepsen/nemesis-faults.js';
import { scenarioOfHistory } from '../../../analysis/failure-logs/jepsen/history-scenario.js';
import { did, historyOf, set } from './jepsen-events.js';

describe('partitions', () => {
  const shapeOf = (value: Value) =>
    nemesisFaults(historyOf(did('start-partition', value))).timedFaults.map(
      ({ action }) => 'shape' in action && action.shape,
    );

  it('a split into halves becomes two groups, in every notation that a nemesis uses', () => {
    const halves = { n1: set('n3'), n2: set('n3'), n3: set('n1', 'n2') };
    const groups = [{ groups: [['n1', 'n2'], ['n3']] }];
    expect(shapeOf(['isolated', halves])).toEqual(groups);
    expect(shapeOf(halves)).toEqual(groups);
    expect(shapeOf('Cut off {:n1 #{:n3}, :n2 #{:n3}, :n3 #{:n1 :n2}}')).toEqual(groups);
  });

  it('a bridge node belongs to no group', () => {
    const bridge = { n1: set('n4', 'n5'), n2: set('n4', 'n5'), n3: set(), n4: set('n1', 'n2'), n5: set('n1', 'n2') };
    expect(shapeOf(bridge)).toEqual([
      {
        groups: [
          ['n1', 'n2'],
          ['n4', 'n5'],
        ],
      },
    ]);
  });

  it('rings and one-way partitions are preserved', () => {
    expect(shapeOf({ n1: set('n2') })).toEqual([{ from: ['n2'], to: 'n1' }]);
    const ring = {
      n1: set('n3', 'n4'),
      n2: set('n4', 'n5'),
      n3: set('n5', 'n1'),
      n4: set('n1', 'n2'),
      n5: set('n2', 'n3'),
    };
    expect(shapeOf(ring)).toHaveLength(5);
  });
});

describe('other faults', () => {
  const strikesOf = (...events: ReturnType<typeof did>[]) =>
    nemesisFaults(historyOf(...events)).timedFaults.map(({ from, to, action }) => [
      from / 1e6,
      to === null ? null : to / 1e6,
      action,
    ]);

  it("start at the nemesis's result, not its request, and last until they are undone", () => {
    const killed = [
      did('kill', 'one'),
      did('kill', { n2: 'killed' }),
      did('start', 'all'),
      did('start', { n2: 'started' }),
    ];
    expect(strikesOf(...killed)).toEqual([[1, 3, { do: 'crash', target: 'n2' }]]);
    const paused = [did('pause', { n1: 'paused' }), did('resume', { n1: 'resumed' })];
    expect(strikesOf(...paused)).toEqual([[0, 1, { do: 'pause', target: 'n1' }]]);
    const old = [
      did('start', null),
      did('start', { n1: ['killed', 'java'] }),
      did('stop', null),
      did('stop', { n1: ['restarted', 'java'] }),
    ];
    expect(strikesOf(...old)).toEqual([[1, 3, { do: 'crash', target: 'n1' }]]);
  });

  it('a clock reset undoes all earlier jumps', () => {
    const jump = (ms: number) => ({ do: 'clock', target: 'n1', jump: `${ms} ms` });
    const clocks = [did('bump-clock', { n1: 250 }), did('bump-clock', { n1: -50 }), did('reset-clock', ['n1'])];
    expect(strikesOf(...clocks).map(([, , action]) => action)).toEqual([jump(250), jump(-50), jump(-200)]);
  });

  it('a clock strobe becomes alternating forward and backward jumps', () => {
    const history = historyOf(
      did('check-clock-offsets', null),
      did('strobe-clock', { n1: { delta: 20, period: 100, duration: 1 } }),
    );
    const { faults } = scenarioOfHistory(history, { from: 0, length: 1e6, speed: 1, protocol: raft });
    expect(faults).toEqual([
      { do: 'clock', target: 'n1', jump: '20 ms', at: '0 ms', every: '200 ms', times: 5 },
      { do: 'clock', target: 'n1', jump: '-20 ms', at: '100 ms', every: '200 ms', times: 5 },
    ]);
  });

  it('an event without an equivalent fault is reported with its index', () => {
    const { timedFaults, untold } = nemesisFaults(
      historyOf(did('bitflip', { n1: { file: '/x' } }), did('start-packet', ['one', {}])),
    );
    expect(timedFaults).toEqual([]);
    expect(untold).toEqual([
      { at: 0, why: 'bitflip has no equivalent fault' },
      { at: 1, why: 'start-packet has no equivalent fault' },
    ]);
  });
});

describe('clients', () => {
  it('send the requests that the store supports, and continue under a new process after an unknown outcome', () => {
    const { asked, untold } = clientScript(
      historyOf(
        [0, 'write', 3],
        [1, 'read', null],
        [0, 'write', 3, 'info'],
        [2, 'cas', [3, 4]],
        [1, 'txn', [['append', 7, 1]]],
        [1, 'add', 1],
      ),
      raft,
    );
    expect(asked.map(({ client, request, args }) => [client, request, args])).toEqual([
      ['c1', 'write', { key: 'x', value: 3 }],
      ['c2', 'read', { key: 'x' }],
      ['c1', 'cas', { key: 'x', from: 3, to: 4 }],
      ['c2', 'append', { key: '7', value: 1 }],
    ]);
    expect(untold).toEqual([{ at: 5, why: 'raft has no add request' }]);
  });

  it('a transactional store receives whole transactions', () => {
    const steps = [
      ['r', 'x', null],
      ['append', 'x', 1],
    ];
    expect(clientScript(historyOf([0, 'txn', steps]), transactions).asked[0]).toMatchObject({
      request: 'txn',
      args: steps,
    });
    expect(clientScript(historyOf([0, 'txn', steps]), raft).untold).toEqual([
      { at: 0, why: 'raft does not support transactions' },
    ]);
    const alone = historyOf([0, 'write', 3], [0, 'read', null], [0, 'txn', [['read', 'x', null]]], [0, 'cas', [3, 4]]);
    const { asked, untold } = clientScript(alone, transactions);
    expect(asked.map(({ args }) => args)).toEqual([[['w', 'x', 3]], [['r', 'x', null]], [['r', 'x', null]]]);
    expect(untold).toEqual([{ at: 3, why: 'transactions has no cas request' }]);
  });
});

it('a window of a history can be replayed at a higher speed and with renamed nodes', () => {
  const history = historyOf(
    did('kill', { web1: 'killed' }),
    [0, 'read', null],
    [0, 'read', null],
    did('start', { web1: 'started' }),
  );
  const wish = { nodes: ['db', 'web1'], from: 1_500_000, length: 1_000_000, speed: 10, protocol: raft };
  const { faults, script } = scenarioOfHistory(history, wish);
  expect(faults).toEqual([{ do: 'crash', target: 'n2', at: '0 ms' }]);
  expect(script).toEqual([{ at: '50 ms', client: 'c1', request: 'read', args: { key: 'x' } }]);
  expect(() => scenarioOfHistory(history, { ...wish, nodes: ['db'] })).toThrow('--nodes must include web1');
});
