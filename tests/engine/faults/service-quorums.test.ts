import { expect, it } from 'vitest';
import { quorumTests } from '../../../engine/membership/service-quorums.js';
import { ms, Simulation, type FaultModel, type NodeId } from '../../../engine/index.js';
import { abd } from '../../../protocols/abd/protocol.js';

const names = (text: string): NodeId[] => text.split(' ') as NodeId[];

it('a predicate takes the place of the numbers, for requests and for elections', () => {
  const model: FaultModel = {
    quorum: 'majority',
    isQuorum: (running, { members, request }) => request.name === 'read' || running.includes(members[0]!),
    isElectionQuorum: (running, { members }) => running.includes(members[2]!),
  };
  const { smallest, largest, election } = quorumTests(model, names('a b c'), {}, [
    { request: 'read' },
    { request: 'write' },
  ]);
  expect([smallest(names('b')), largest(names('b c')), largest(names('a'))]).toEqual([true, false, true]);
  expect([election(names('a b')), election(names('c'))]).toEqual([false, true]);
});

it('a run records the losses of a quorum that is a predicate', () => {
  const faultModel: FaultModel = { isQuorum: (running, { members }) => running.includes(members[0]!) };
  const faults = [
    { do: 'crash', target: ['n2', 'n3'], at: ms(10), for: ms(10) },
    { do: 'crash', target: 'n1', at: ms(30), for: ms(10) },
  ] as const;
  const config = { protocol: { ...abd, faultModel }, nodes: 3, seed: '1', until: ms(50), faults, recordsQuorum: true };
  expect(new Simulation(config).run().quorum?.losses).toEqual([{ from: ms(30), to: ms(40), down: ['n1'] }]);
});
