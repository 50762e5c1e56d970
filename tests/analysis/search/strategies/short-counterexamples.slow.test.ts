import { expect, it } from 'vitest';
import { defineProtocol, ms } from '../../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../../harness/index.js';
import { raft } from '../../../../protocols/raft/protocol.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { caspaxosScenario } from '../caspaxos.js';
import { genericWithSwarm } from '../generic-with-swarm.js';

function scenarioOf(protocol, fields): Scenario {
  return defineScenario({
    name: 'short',
    summary: 'A test.',
    protocol: defineProtocol(protocol),
    nodes: 3,
    until: '6s',
    clients: { count: 3, target: 'random', operations: [{ request: 'read' }, { request: 'write' }] },
    check: { consistency: 'linearizable', model: 'kv' },
    swarm: { strategies: 'phases' },
    ...fields,
  });
}

/** The broken Raft forgets its vote when a pre-candidate hears from the leader of its term. */
function preVotingRaft(isBroken: boolean): Scenario {
  function AppendEntries(node, message, from) {
    const isReassured = node.volatile.role === 'pre-candidate' && message.term === node.durable.currentTerm;
    if (isBroken && isReassured) node.durable.votedFor = null;
    raft.onMessage.AppendEntries(node, message, from);
  }
  return scenarioOf({ ...raft, onMessage: { ...raft.onMessage, AppendEntries } }, { options: { preVote: true } });
}

/** After an Accept has timed out, the broken proposer sends its next write under the same ballot. */
function retryingPaxos(isBroken: boolean): Scenario {
  const { protocol } = caspaxosScenario();
  function giveUp(node) {
    const { round } = node.volatile;
    node.volatile.prepared = isBroken && round?.phase === 2 ? round.ballot : null;
    protocol.onTimer.giveUp(node);
  }
  function write(node, request) {
    const { prepared: ballot, round } = node.volatile;
    if (ballot === null || round !== null) return protocol.onRequest.write(node, request);
    const { value } = request.args;
    const id = -value;
    node.volatile.prepared = null;
    node.volatile.round = { ref: request.ref, ballot, id, written: value, phase: 2, voters: [], highest: -1, value };
    for (const member of node.members) node.send(member, { type: 'Accept', ballot, id, value });
    node.setTimer('giveUp', ms(100));
  }
  const volatile = () => ({ round: null, rounds: 0, prepared: null });
  return scenarioOf({ ...protocol, volatile, onTimer: { giveUp }, onRequest: { ...protocol.onRequest, write } }, {});
}

function firstViolation(scenario: Scenario, seeds: number, bug?: string): string | null {
  for (let seed = 1; seed <= seeds; seed++) {
    const { property } = fuzzSeed(scenario, String(seed), { settings: {}, bug });
    if (property !== null) return property;
  }
  return null;
}

it.each([
  ['a late request for a vote after a split vote', preVotingRaft, 'One Vote Per Term'],
  ['a second value under the ballot of an undecided round', retryingPaxos, 'linearizable'],
])('phases find %s', (_, system, property) => {
  expect(firstViolation(system(true), 40)).toBe(property);
  expect(firstViolation(system(false), 8)).toBeNull();
});

it('phases find a bug that needs a snapshot after 200 updates', () => {
  expect(
    firstViolation(genericWithSwarm('multi-paxos', { strategies: 'phases' }), 60, 'omits-snapshot'),
  ).not.toBeNull();
});
