import { describe, expect, it } from 'vitest';
import { ms, type Fault, type IdleFault } from '../../../engine/index.js';
import { probe, runQuiet } from '../probe.js';

/**
 * n1 is the leader. Every 10 ms it records a mark and sends a round of messages. An upgraded node sends a message type
 * that the other nodes cannot handle.
 */
const rounds = probe({
  onStart: (node) => node.setTimer('tick', ms(10)),
  onTimer: {
    tick(node) {
      if (node.id === 'n1') node.mark('round');
      node.broadcast({ type: node.id === 'n1' ? 'Ping' : 'Novelty' });
      node.setTimer('tick', ms(10));
    },
  },
  onMessage: { Ping: () => undefined },
  role: (node) => ({ name: node.id === 'n1' ? 'leader' : 'follower' }),
});

const run = (...faults: Fault[]) => runQuiet({ protocol: rounds, until: ms(55), faults });
const idle = (...faults: Fault[]): Omit<IdleFault, 'fault'>[] =>
  run(...faults).idleFaults.map(({ fault: _, ...rest }) => rest);
const upon = (when: NonNullable<Fault['when']>): Fault => ({ do: 'pause', target: 'n3', for: ms(1), when });

describe('a fault that is never injected', () => {
  it('is reported, along with the roles that do exist, if it selects a role that no node has', () => {
    expect(idle({ do: 'pause', target: 'leader', at: ms(1) }, { do: 'pause', target: 'leeder', at: ms(2) })).toEqual([
      { number: 1, came: null, stage: 'nobody', missing: ['leeder'], roles: ['leader', 'follower'] },
    ]);
  });
  it('is reported if its trigger never occurred at the selected node', () => {
    expect(idle(upon({ mark: 'rund' }), upon({ mark: 'round' }))).toEqual([
      { number: 0, came: 0, stage: 'waiting', missing: [], roles: [] },
    ]);
    expect(idle(upon({ mark: 'round', node: 'n2' }))).toEqual([
      { number: 0, came: 5, stage: 'waiting', missing: [], roles: [] },
    ]);
    expect(idle(upon({ mark: 'round', node: { role: 'leeder' } }))).toMatchObject([
      { came: 5, missing: ['leeder'], roles: ['leader', 'follower'] },
    ]);
  });
  it('is reported if the run ended during its delay, or if it matched no node', () => {
    const late: Fault = { ...upon({ mark: 'round' }), after: ms(99) };
    const late2: Fault = { ...late, times: 3 };
    const atNobody: Fault = { do: 'pause', target: [], for: ms(1), when: { mark: 'round' } };
    expect(idle(late, late2, atNobody, { ...late, after: ms(9) })).toMatchObject([
      { number: 0, stage: 'ahead' },
      { number: 1, stage: 'ahead' },
      { number: 2, stage: 'nobody' },
    ]);
  });
  it.each([
    ['a partition', { do: 'partition', shape: { isolate: 'leeder' }, at: ms(1) }],
    ['a link rule', { do: 'link', from: 'leeder', rule: { loss: 1 }, at: ms(1) }],
  ] as [string, Fault][])('is reported for %s', (_, fault) =>
    expect(idle(fault)).toMatchObject([{ missing: ['leeder'] }]),
  );
  it('is not reported if the run ended before its time, or if it was injected once', () => {
    expect(idle({ do: 'crash', target: 'n1', at: ms(99) })).toEqual([]);
    expect(idle({ do: 'crash', target: 'leader', at: ms(1), times: 2, every: ms(5) })).toEqual([]);
  });
});

it('injections are counted per fault, excluding those skipped for survivability', () => {
  const often: Fault = { do: 'crash', target: 'n2', at: ms(1), times: 2, every: ms(5), for: ms(2) };
  const late: Fault = { do: 'crash', target: 'n1', at: ms(99) };
  const many: Fault = { do: 'crash', target: ['n1', 'n2'], at: ms(20), for: ms(2) };
  const { strikes } = runQuiet({ protocol: rounds, until: ms(55), faults: [often, late, many], survivable: true });
  expect([run(often, late, many).strikes, strikes]).toEqual([
    [2, 0, 1],
    [2, 0, 1],
  ]);
  const both = runQuiet({ protocol: rounds, until: ms(55), faults: [often, upon({ mark: 'rund' })] });
  expect(both.strikes).toEqual([2, 0]);
});

it('messages without a handler are counted by type', () => {
  expect([...run().notUnderstood]).toEqual([['Novelty', expect.any(Number)]]);
  expect(run().notUnderstood.get('Novelty')).toBeGreaterThan(10);
});
