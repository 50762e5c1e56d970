import { describe, expect, it } from 'vitest';
import { Simulation, type SimulationConfig } from '../../../engine/index.js';
import { runScenario, withSettings, type Scenario } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { probe, quiet, runQuiet } from '../probe.js';

const asking: SimulationConfig = quiet({
  nodes: 7,
  groupSize: 3,
  protocol: probe({
    onStart: (node) => node.broadcast({ type: 'Hello' } as never),
    onMessage: { Hello: () => undefined },
    onRequest: { read: (node, { ref, args }) => node.reply(ref, [node.id, args.key, args.consistency] as never) },
    invariants: [
      {
        name: 'Small World',
        says: '',
        memory: () => new Set(),
        afterStep: (seen: Set<string>, { id }: { id: string }, world: { nodes: readonly unknown[] }) =>
          seen.add(id).size > 3 || world.nodes.length > 3 ? 'sees another group' : null,
      },
    ],
  }),
  clients: {
    count: 4,
    target: 'random',
    operations: [{ request: 'read', args: { key: '$key', consistency: '$node' } }],
  },
});

describe('nodes in groups', () => {
  it('are isolated: each group has its own nodes, clients, keys and invariants', () => {
    const { history, violations, statistics } = runQuiet(asking);
    expect(violations).toEqual([]);
    const groupOf = (node: string): number => Math.floor((Number(node.slice(1)) - 1) / 3);
    const answers = history.filter(({ type }) => type === 'ok').map(({ value }) => value as [string, string, string]);
    expect(new Set(answers.map(([node]) => node)).size).toBe(7);
    for (const [node, key, other] of answers) {
      expect(groupOf(other)).toBe(groupOf(node));
      expect(key).toBe(`x@n${groupOf(node) * 3 + 1}`);
    }
    // Each node in a group of three sends to two peers. A node that is alone in its group sends nothing.
    expect(statistics.sent - 2 * answers.length).toBe(12);
  });

  it('form a single group if groupSize covers all nodes', () => {
    const { groupSize: _, ...whole } = asking;
    expect(new Simulation({ ...asking, groupSize: 7 }).run().digest).toBe(new Simulation(whole).run().digest);
  });

  it('elect one leader per group, and each group is a separate store', () => {
    const settings = { nodes: '9', groupSize: '3', 'clients.count': '6', 'clients.keys': '1' };
    const scenario = withSettings(scenarioNamed('raft/happy-path') as Scenario, settings);
    const { verdict, result } = runScenario(scenario, { seed: '1' });
    expect(verdict).toBe('ok');
    expect(result.marks.get('became-leader')).toBeGreaterThanOrEqual(3);
    expect(new Set(result.history.map(({ key }) => key))).toEqual(new Set(['x@n1', 'x@n4', 'x@n7']));
  });

  it('cannot have a survivable plan', () => {
    expect(() => new Simulation({ ...asking, survivable: true })).toThrow('cannot be combined with groupSize');
  });
});
