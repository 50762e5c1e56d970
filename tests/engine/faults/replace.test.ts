import { expect, it } from 'vitest';
import { seconds, Simulation, type AnyProtocol } from '../../../engine/index.js';
import { runScenario, serviceOf, simulationConfig } from '../../../harness/index.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { crash, store } from '../../harness/timeline/stores.js';

const { changeMembers: _, ...singleServerRequests } = raft.onRequest;
const singleServerRaft = { ...raft, onRequest: singleServerRequests } as AnyProtocol;
const replacement = { do: 'replace', target: 'n1', spare: 'n4', at: '2s' };
const withSpare = { nodes: 4, standby: ['n4'] };
/** Without the replacement, the second crash would leave one of three members. */
const faults = [crash('n1', 1_000, 60_000), replacement, crash('n2', 4_000, 60_000)];

it.each([
  ['changeMembers', raft],
  ['addServer and removeServer', singleServerRaft],
])('a replacement through %s lets the group survive a second crash', (__, protocol) => {
  const run = runScenario(store('raft', '8s', faults, { ...withSpare, protocol }), { seed: '1', recordsQuorum: true });
  expect(run.verdict).toBe('ok');
  expect(serviceOf(run)).toMatchObject({ quorumTime: 1, stopped: null });
  expect(new Set(run.result.history.map(({ f }) => f))).toEqual(new Set(['read', 'write']));
});

it('waits for a quorum, and can be rewound', () => {
  const scenario = store('raft', '8s', [crash('n1', 1_000, 60_000), crash('n2', 1_000, 4_000), replacement], withSpare);
  const simulation = new Simulation(simulationConfig(scenario, { seed: '1', live: true, trace: 'states' }));
  const replacedAt = (time: number): number => {
    simulation.goTo({ time: seconds(time) });
    return simulation.system.faults.operator.replacements.completed;
  };
  expect([7.9, 4.9, 7.9].map(replacedAt)).toEqual([1, 0, 1]);
  expect(simulation.run().digest).toBe(runScenario(scenario, { seed: '1' }).result.digest);
});

it.each([
  ['abd', withSpare, 'abd cannot replace a member'],
  ['raft', { nodes: 4 }, 'no spare is on standby to replace n1'],
  ['raft', { ...withSpare, faults: [{ do: 'start', target: 'n4', at: '1s' }, replacement] }, 'n4 started earlier'],
])('is refused for %s with %j', (protocol, nodes, message) => {
  expect(() => runScenario(store(protocol, '3s', faults, nodes), { seed: '1' })).toThrow(message);
});
