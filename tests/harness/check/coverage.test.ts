import { describe, expect, it } from 'vitest';
import { defineProtocol, invariant, type Invariant, type Node, type Request } from '../../../engine/index.js';
import { addedTotals } from '../../../harness/verdict/check-totals.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { defineScenario, runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { idleCheckText } from '../../../host/api/test-support/expect-coverage.js';

interface Cell {
  options: { isStrict: boolean; answers: boolean };
  durable: { value: number | null };
  requests: { read: { args: object; result: number | null }; write: { args: { value: number }; result: null } };
}

const staysSmall: Invariant<Cell> = invariant({
  name: 'Stays Small',
  says: 'The value stays below 100.',
  memory: () => ({ sawValue: false }),
  afterStep(memory, { durable: { value } }) {
    memory.sawValue ||= value !== null;
    return (value ?? 0) >= 100 ? `the value is ${value}` : null;
  },
  disabled: ({ isStrict }) => (isStrict ? null : 'options.isStrict is false'),
  vacuous: ({ sawValue }) => (sawValue ? null : 'nothing was written'),
});

const cell = defineProtocol<Cell>({
  name: 'cell',
  options: { isStrict: true, answers: true },
  durable: () => ({ value: null }),
  marks: ['wrote', 'panicked'],
  onRequest: {
    read(node, { ref }) {
      if (node.options.answers) node.reply(ref, node.durable.value);
    },
    write(node, { ref, args }) {
      node.durable.value = args.value ?? null;
      node.mark('wrote', { value: node.durable.value });
      if (node.options.answers) node.reply(ref, null);
    },
  },
  invariants: [staysSmall],
});

const read = { at: '100ms', client: 'c1', request: 'read', args: { key: 'x' } };
const writeThenRead = (value: number): object[] => [
  { at: 0, client: 'c1', request: 'write', args: { key: 'x', value } },
  read,
];
const check = { consistency: 'linearizable', model: 'kv' };
const scenario = (more: object): Scenario =>
  defineScenario({
    protocol: cell,
    name: 'cell',
    summary: 'One cell.',
    nodes: 1,
    until: '1s',
    script: writeThenRead(1),
    ...more,
  } as never);
const run = (more: object): ScenarioRun => runScenario(scenario(more), { seed: '1' });
const outcome = (more: object): unknown => {
  const { verdict, coverage } = run(more);
  return [verdict, ...notCheckedIn(coverage).map(({ check, reason }) => `${check}: ${reason}`)];
};

describe('an invariant', () => {
  const script = writeThenRead(100);
  const disabled = ['ok', 'Stays Small: options.isStrict is false'];
  it('is checked when it applies', () => {
    expect(outcome({})).toEqual(['ok']);
    expect(outcome({ script })).toEqual(['violation']);
  });
  it('is listed as not checked if an option disables it, without changing the verdict', () => {
    expect(outcome({ script, options: { isStrict: false } })).toEqual(disabled);
    expect(outcome({ script, nodeOptions: { n1: { isStrict: false } } })).toEqual(disabled);
  });
  it('can be disabled by an upgrade', () => {
    const faults = [{ do: 'upgrade', target: 'n1', at: 1, options: { isStrict: false } }];
    expect(outcome({ script, faults })).toEqual(disabled);
  });
  it('is listed as not checked if it had no input', () => {
    expect(outcome({ script: [read] })).toEqual(['ok', 'Stays Small: nothing was written']);
  });
});

describe('a consistency check', () => {
  it('passes if it had operations to check', () => expect(outcome({ check })).toEqual(['ok']));
  it.each([
    ['there are no clients', { script: [] }],
    ['no request is answered', { options: { answers: false } }],
    ['nothing is read', { script: writeThenRead(1).slice(0, 1) }],
    ['all requests are excluded', { check: { ...check, leaveOut: ['read', 'write'] } }],
    ['writes have no arguments', { script: ['write', 'read'].map((request) => ({ at: 0, client: 'c1', request })) }],
  ])('is undecided if %s', (_, more) => {
    const { verdict, undecided } = run({ check, ...more });
    expect([verdict, undecided]).toEqual(['undecided', expect.stringMatching(/^linearizable was not checked: /)]);
  });
  it('does not make the run undecided with requireInput: false', () => {
    const more = { check: { ...check, requireInput: false }, options: { answers: false } };
    expect(outcome(more)).toEqual([
      'ok',
      expect.stringMatching(/^linearizable: /),
      'request of any kind: never succeeded (timed out)',
    ]);
  });
  it('rejects a store that answers every read with undefined', () => {
    const onRequest = {
      ...cell.onRequest,
      read: (node: Node<Cell>, { ref }: Request<Cell, 'read'>) => node.reply(ref, undefined as never),
    };
    expect(outcome({ check, protocol: { ...cell, onRequest } })).toEqual(['violation']);
  });
  it('is listed as not checked with history: measured', () => {
    expect(outcome({ check, history: 'measured' })).toEqual(['ok', expect.stringMatching(/^linearizable: history is/)]);
  });
});

describe('a property', () => {
  const [wrote, panicked, misspelt] = [{ mark: 'wrote' }, { mark: 'panicked' }, { mark: 'wroet' }];
  it.each([
    [{ property: 'always', holds: { not: misspelt } }, 'the protocol has no mark "wroet"'],
    [{ property: 'always', holds: { not: { event: 'fail', node: 'c2' } } }, 'there was no "invoke" event at c2'],
    [
      { property: 'always', holds: { inside: { enter: panicked, leave: wrote, max: 1 } } },
      'there was no mark "panicked"',
    ],
    [{ property: 'leadsTo', when: panicked, then: wrote, within: '1ms' }, 'its "when" condition never held'],
    [{ property: 'mutual exclusion', enter: panicked, leave: wrote }, 'there was no mark "panicked"'],
    [{ property: 'one leader a term', leads: panicked, term: 'value' }, 'there was no mark "panicked"'],
    [{ property: 'at most once', sent: wrote, delivered: panicked, message: 'value' }, 'there was no mark "panicked"'],
    [{ property: 'at least once', sent: panicked, delivered: wrote, message: 'value' }, 'there was no mark "panicked"'],
    [{ property: 'total order', deliver: wrote, message: 'id' }, 'a mark "wrote" lacks the field "id"'],
    [{ property: 'no lost update', read: 'read' }, 'no update followed a read'],
    [{ property: 'conservation', request: 'audit', total: 1 }, 'no audit returned all balances'],
  ])('is undecided without input: %j', (property, reason) => {
    expect(outcome({ properties: [property] })).toEqual(['undecided', `${property.property}: ${reason}`]);
  });

  it.each([
    { property: 'always', holds: { not: panicked } },
    { property: 'always', holds: { not: { event: 'fail', name: 'read' } } },
    { property: 'leadsTo', when: wrote, then: { event: 'ok' }, within: '100ms' },
  ])('counts as checked if it could have failed: %j', (property) => {
    expect(outcome({ properties: [property] })).toEqual(['ok']);
  });
});

describe('a campaign', () => {
  const totals = (...scenarios: Scenario[]) =>
    scenarios.map((one) => fuzzSeed(one, '1', { settings: {} }).checks!).reduce(addedTotals);
  const [busy, idle] = [scenario({ check }), scenario({ check, script: [] })];

  it('accepts a seed in which a check had no input if the check had input in another seed', () => {
    expect(fuzzSeed(idle, '1', { settings: {} }).verdict).toBe('ok');
    expect(idleCheckText(totals(idle, busy))).toBeUndefined();
    expect(totals(idle, busy)).toEqual(totals(busy, idle));
  });
  it('is undecided if a check had no input in any seed', () => {
    expect(idleCheckText(totals(idle, idle))).toMatch(/^linearizable was not checked in any run/);
  });
});
