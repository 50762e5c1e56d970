import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import { runs } from '../../../host/api/fast-check.js';
import { expectHolds, expectNoFailure } from '../../../host/api/testing.js';
import { defineScenario, type Scenario } from '../../../harness/index.js';
import { checkProperty } from '../../check-property.js';

interface Store {
  options: { answers: boolean };
  requests: { read: { args: object; result: null }; write: { args: object; result: null } };
}

/** A store that forgets every write and does not declare the arguments of its requests. */
const forgetful = defineProtocol<Store>({
  name: 'forgetful',
  options: { answers: true },
  onRequest: {
    read: (node, { ref }) => (node.options.answers ? node.reply(ref, null) : undefined),
    write: (node, { ref }) => (node.options.answers ? node.reply(ref, null) : undefined),
  },
});
const store = (more: object): Scenario =>
  defineScenario({
    protocol: forgetful,
    name: 'forgetful',
    summary: 'Forgets.',
    nodes: 1,
    until: '1s',
    check: { consistency: 'linearizable', model: 'kv' },
    ...more,
  });
const clients = { count: 1, operations: [{ request: 'read' }, { request: 'write' }] };
const checkAll = async (scenario: Scenario): Promise<string> => {
  const property = fc.property(runs(scenario), (run) => expectHolds(scenario, run));
  return String((await checkProperty(property, { seed: 1, endOnFailure: true })).errorInstance);
};

describe('fast-check catches a store that forgets every write', () => {
  const script = [
    { at: 0, client: 'c1', request: 'write', args: { key: 'x', value: 1 } },
    { at: '100ms', client: 'c1', request: 'read', args: { key: 'x' } },
  ];
  it.each([
    ['with default arguments', { clients }],
    ['with several keys', { clients: { ...clients, keys: 5 } }],
    [
      'that is only read after a write',
      { clients: { count: 1, operations: [{ request: 'write', then: [{ request: 'read' }] }] } },
    ],
    ['that has only a script', { script }],
  ])('%s', (_, more) => expect(checkAll(store(more))).resolves.toContain('not linearizable'));
});

describe('a store that never replies', () => {
  const silent = (): Scenario => store({ clients, options: { answers: false } });
  const message = 'undecided: linearizable was not checked in any run';
  it('fails a property test', () => expect(checkAll(silent())).resolves.toContain(message));
  it('fails a multi-seed test', () =>
    expect(expectNoFailure(silent(), { seeds: 3 })).rejects.toThrow('violation: strict/stall'));
});
