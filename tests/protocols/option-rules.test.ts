import { describe, expect, it } from 'vitest';
import { Simulation, type Plain } from '../../engine/index.js';
import { protocolNamed } from '../../harness/index.js';

function start(protocol: string, options: Record<string, Plain>): () => unknown {
  return () => new Simulation({ protocol: protocolNamed(protocol), nodes: 3, seed: '1', until: 1, options }).run();
}

describe('option values', () => {
  it.each<[string, Record<string, Plain>, string]>([
    ['raft', { readMode: 'readindex' }, 'one of readIndex, lease, local'],
    ['raft', { voters: ['n1', 'n1'] }, 'a list of distinct node names'],
    ['raft', { electionTimeoutMsMin: 400 }, 'electionTimeoutMsMin (400) must not exceed electionTimeoutMsMax (300)'],
    ['multi-paxos', { q1: 1.5 }, 'an integer of at least 1, or null'],
    ['multi-paxos', { configuration: [] }, 'a non-empty list of distinct node names, or null'],
    ['paxos', { cure: 'backoff' }, 'one of none, back-off, distinguished'],
    ['abd', { writer: 1 }, 'a node name, or null'],
    ['primary-backup', { mode: 'sync' }, 'one of synchronous, semi-synchronous, asynchronous'],
    ['primary-backup', { witnesses: ['n1'] }, 'the primary n1 must not be one of the witnesses'],
    ['transactions', { balances: { a: '5' } }, 'a map from account names to numbers'],
    ['two-phase-commit', { yesProbability: 90 }, 'a number from 0 to 1'],
    ['three-phase-commit', { repairedAfterMs: '8s' }, 'a non-negative number, or null'],
    ['flood-max', { identities: ['a'] }, 'a list of numbers'],
  ])('%s rejects %j', (protocol, options, message) => {
    expect(start(protocol, options)).toThrow(message);
  });

  it.each<[string, Record<string, Plain>]>([
    ['raft', { electionTimeoutMsMin: 300, voters: ['n1', 'n2'] }],
    ['multi-paxos', { q1: null, q2: 2, configuration: ['n1', 'n2'] }],
    ['transactions', { balances: { a: 5 }, filled: ['x'] }],
  ])('%s accepts %j', (protocol, options) => {
    expect(start(protocol, options)).not.toThrow();
  });
});
