import { expect, it } from 'vitest';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { ballotMonotonicity as multiBallots, agreement } from '../../../protocols/multi-paxos/invariants.js';
import { multiPaxos } from '../../../protocols/multi-paxos/protocol.js';
import { ballotMonotonicity } from '../../../protocols/paxos/invariants.js';
import { paxos } from '../../../protocols/paxos/protocol.js';

/** All acceptors vote for A, but its only learner crashes. Two of them lose their disks, and then vote for C. */
const twoValues = defineScenario({
  name: 'two-values',
  summary: 'Two values are chosen.',
  protocol: paxos,
  nodes: 3,
  options: { learners: 'distinguished', timeoutMs: 200 },
  network: { latency: '20ms' },
  until: '2s',
  clients: { count: 0, operations: [], retry: true, attemptTimeout: '300ms' },
  script: [
    { at: '0ms', client: 'c1', request: 'propose', args: { value: 'A' }, target: 'n1' },
    { at: '115ms', client: 'c2', request: 'propose', args: { value: 'C' }, target: 'n3' },
  ],
  faults: [
    { do: 'crash', target: 'n1', at: '90ms', for: '200ms' },
    { do: 'crash', target: 'n2', at: '110ms', for: '1ms', disk: 'wiped' },
    { do: 'crash', target: 'n3', at: '110ms', for: '1ms', disk: 'wiped' },
  ],
});

it('Agreement counts the votes that no learner received', () => {
  const [violation] = runScenario(twoValues, { seed: '1' }).violations;
  expect(violation).toMatchObject({ property: 'Agreement', message: expect.stringMatching(/A.* was chosen.*C/) });
});

const ballot = (number) => ({ number, node: 'n1' });

/** Shows an invariant one state after another, and returns its last result. */
function lastResult(protocol, invariant, states) {
  const memory = invariant.memory();
  const results = states.map(({ id = 'n1', ...state }) => {
    const durable = { ...protocol.durable(), ...state.durable };
    const volatile = { ...protocol.volatile(), ...state.volatile };
    return invariant.afterStep(memory, { id, up: true, durable, synced: durable, volatile }, {});
  });
  return results.at(-1);
}

it('Ballot Monotonicity notices a vote below a promise that stays in place', () => {
  const votedIn = (maxVBal) => ({
    durable: { acceptor: { maxBal: ballot(5), maxVBal, maxVal: maxVBal && 'A' } },
    volatile: { promised: 1 },
  });
  expect(lastResult(paxos, ballotMonotonicity, [votedIn(null), votedIn(ballot(3))])).toContain('below its promise');

  const promised = { durable: { maxBal: ballot(5) } };
  const votes = new Map([[1, { slot: 1, bal: ballot(3) }]]);
  const voted = { durable: { maxBal: ballot(5), votes }, volatile: { lastVoted: 1 } };
  expect(lastResult(multiPaxos, multiBallots, [promised, voted])).toContain('below its promise');
});

it("Multi-Paxos's Agreement compares slots that cannot be executed yet", () => {
  const learned = (id, value) => ({
    id,
    volatile: { chosen: new Map([[2, { command: { op: 'write', key: 'x', value }, session: null, ref: 'r' }]]) },
  });
  expect(lastResult(multiPaxos, agreement, [learned('n1', 1), learned('n2', 2)])).toContain('for slot 2');
});
