import { expect, it } from 'vitest';
import { protocolNamed } from '../../harness/built-in-protocols.js';
import { defineScenario } from '../../harness/index.js';
import { fuzzSeed } from '../../analysis/search/index.js';

/** Runs one seed of the measurement in the section "Lasting partitions" of the protocol's README. */
function answerTo(ending, { protocol, seed, options = {}, nodes = 3, survivable }) {
  const scenario = defineScenario({
    name: 'x',
    summary: 'x',
    protocol: protocolNamed(protocol),
    options,
    nodes,
    ...(survivable && { survivable }),
    until: '6s',
    clients: { count: 3, retry: true, operations: [{ request: 'read' }, { request: 'write' }] },
    check: { consistency: 'linearizable', model: 'kv' },
    progress: '2s',
    swarm: { strategies: 'walk', endings: [ending], nodesMin: nodes },
  });
  const { verdict, cause } = fuzzSeed(scenario, seed, { settings: {} });
  return verdict === 'ok' ? 'served' : cause;
}

it.each([
  { protocol: 'raft', options: {}, seed: '3', deaf: 'stuck' },
  { protocol: 'raft', options: { preVote: true }, seed: '3', deaf: 'stuck' },
  { protocol: 'raft', options: { checkQuorum: true }, seed: '3', deaf: 'served' },
  { protocol: 'raft', options: { preVote: true, checkQuorum: true }, seed: '3', deaf: 'served' },
  { protocol: 'multi-paxos', options: {}, seed: '9', deaf: 'served' },
  { protocol: 'multi-paxos', options: {}, seed: '43', deaf: 'late' },
  { protocol: 'multi-paxos', options: {}, nodes: 5, seed: '29', deaf: 'read stalled' },
  { protocol: 'multi-paxos', options: { checkQuorum: false }, seed: '9', deaf: 'stuck' },
  { protocol: 'zab', options: {}, seed: '1', deaf: 'served' },
  { protocol: 'viewstamped-replication', options: {}, survivable: true, seed: '4', deaf: 'stuck' },
  { protocol: 'pbft', options: {}, nodes: 4, seed: '1', deaf: 'served' },
])('$protocol $options survives a cut link, and is $deaf with a deaf node in seed $seed', (row) => {
  expect(answerTo('partial-partition', row)).toBe('served');
  expect(answerTo('deaf', row)).toBe(row.deaf);
});
