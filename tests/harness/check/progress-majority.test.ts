import { describe, expect, it } from 'vitest';
import { defineProtocol, ms } from '../../../engine/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import {
  defineScenario,
  openRun,
  runScenario,
  summaryOf,
  type Scenario,
  type ScenarioRun,
} from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

const clients = { count: 1, operations: [{ request: 'write' }], target: 'random', timeout: '200ms' };
const run = (more: object): ScenarioRun =>
  runScenario(
    defineScenario({ protocol: raft, name: 'r', summary: 'Raft.', nodes: 3, until: '3s', progress: '1s', ...more }),
    { seed: '1' },
  );

describe('a correctly rejected compare-and-set', () => {
  const script = [{ at: '1s', client: 'c1', request: 'cas', args: { key: 'x', from: 1, to: 2 } }];
  it('counts as progress', () => {
    const { verdict, progress, result } = run({ script });
    expect(result.history.at(-1)).toMatchObject({ type: 'fail', error: 'mismatch' });
    expect([verdict, progress]).toEqual(['ok', { unjudged: null, broken: null }]);
  });

  it.each(['kept', 'measured'])('counts as served when the history is %s', (history) => {
    expect(summaryOf(run({ script, history }))).toMatchObject({ operations: 1, ok: 0, failed: 1, served: 1 });
  });

  it('is distinct from a request that the protocol rejects', () => {
    const overloaded = defineProtocol<{ requests: { write: { args: object; result: null } } }>({
      name: 'overloaded',
      onRequest: { write: (node, { ref }) => node.fail(ref, 'overloaded') },
    });
    expect(run({ protocol: overloaded, clients }).violations).toMatchObject([{ property: 'progress' }]);
  });
});

describe('without a reachable majority', () => {
  it.each([
    ['crashed', { do: 'crash', target: ['n1', 'n2'] }],
    ['crashed until after the run', { do: 'crash', target: ['n1', 'n2'], for: '1h' }],
    ['paused', { do: 'pause', target: ['n1', 'n2'] }],
    ['stopped', { do: 'stop', target: ['n1', 'n2'] }],
    ['partitioned', { do: 'partition', shape: { groups: [['n1'], ['n2'], ['n3']] } }],
    ['behind links that lose everything', { do: 'link', rule: { loss: 1 } }],
    ['partitioned from the clients', { do: 'link', from: 'clients', rule: { hold: true } }],
  ])('progress is not checked: %s', (_, fault) => {
    const { verdict, undecided } = run({ clients, faults: [{ ...fault, at: 0 }] });
    expect(verdict).toBe('undecided');
    expect(undecided).toContain('progress was not checked: no majority of the nodes was reachable');
  });

  it('a scenario can still demonstrate the stall', () => {
    const faults = [{ do: 'crash', target: ['n1', 'n2'], at: 0 }];
    expect(run({ clients, faults, expects: { violation: 'progress' } }).expected).toBe(true);
  });

  it('interactive crashes violate neither progress nor a liveness property', () => {
    const live = openRun(scenarioNamed('raft/leader-crash') as Scenario, { seed: '42' });
    live.simulation.goTo({ time: ms(100) });
    live.simulation.intervene({ do: 'crash', target: ['n1', 'n2', 'n3'] });
    const { verdict, coverage } = live.finish();
    expect(verdict).toBe('undecided');
    const waived = coverage.filter(({ reason }) => reason?.startsWith('no majority'));
    expect(waived.map(({ check }) => check)).toContain('progress');
  });

  it('progress is still required if the nodes halted themselves', () => {
    const quitter = defineProtocol<{ requests: { write: { args: object; result: null } } }>({
      name: 'quitter',
      onRequest: { write: (node) => node.halt('gives up') },
    });
    const { violations, result } = run({ protocol: quitter, clients });
    expect([result.hasMajority, violations[0]?.property]).toEqual([true, 'progress']);
  });
});
