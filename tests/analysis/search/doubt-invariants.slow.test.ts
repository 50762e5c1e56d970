import { afterAll, describe, expect, it } from 'vitest';
import { expectNoFailure } from '../../../host/api/testing.js';
import { getOrInsert } from '../../../base/maps.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';
import { doubtInvariants } from '../../../analysis/search/invariants/doubt-invariants.js';
import { Workplace } from '../../host/cli/workplace.js';
import { scenarioOf } from '../../programs/programs.js';
import { sampled } from '../../optional.js';

const place = new Workplace();
afterAll(() => place.remove());

const named = (hooks) => ({ name: 'Mine', says: 'A test.', memory: () => new Map(), afterStep() {}, ...hooks });

/** n1 always leads, and every node appends the same entries. */
function withInvariant(hooks) {
  const protocol = defineProtocol({
    name: 'steady',
    durable: () => ({ log: [], stock: new Map([['pens', 5]]) }),
    volatile: () => ({ role: 'Follower', term: 1, parent: null, seen: new Set() }),
    onStart(node) {
      Object.assign(node.volatile, node.id === 'n1' ? { role: 'Leader' } : { parent: 'n1' });
      node.setTimer('tick', ms(50));
    },
    onTimer: {
      tick(node) {
        const { log } = node.durable;
        log.push({ value: log.length, ...(log.length === 15 && { isCheckpoint: true }) });
        node.setTimer('tick', ms(50));
      },
    },
    invariants: [named(hooks)],
  });
  return defineScenario({ name: 'steady', summary: 'A test.', protocol, nodes: 3, until: '1s' });
}

const doubtsOf = (hooks) => doubtInvariants(withInvariant(hooks), { runs: 40 });
const failsIf = (condition) => ({ afterStep: (memory, node, world) => (condition(node, world, memory) ? 'no' : null) });
const oneLeader = (role: string) =>
  failsIf(({ id, volatile }, _, leaders) => volatile.role === role && leaders.set(id, true).size > 1);
const logsAgree = (field: string) =>
  failsIf(({ durable: { log } }, { nodes }) =>
    nodes.some((other) => other.durable.log.some((entry, i) => i < log.length && entry[field] !== log[i][field])),
  );

describe('an invariant that can fail is not doubted', () => {
  it.each([
    ['one leader', oneLeader('Leader')],
    ['a comparison of logs', logsAgree('value')],
    ['a field that few entries have', logsAgree('isCheckpoint')],
    ['a bound that every real value meets', failsIf(({ durable }) => durable.stock.get('pens') < 0)],
    ['a copy of the state', failsIf(({ durable }) => structuredClone(durable).log.length > 25)],
    ['any spelling of a role', failsIf(({ id, volatile }) => id !== 'n1' && volatile.role.toLowerCase() === 'leader')],
    ['an order of words', failsIf(({ id, volatile }) => id !== 'n1' && volatile.role > 'G')],
    [
      'a role that it remembers',
      failsIf(({ id, volatile: { role } }, _, roles) => role !== getOrInsert(roles, id, () => role)),
    ],
    ['a final check', { atEnd: (_, { nodes }) => (nodes.some((node) => node.volatile.term !== 1) ? 'no' : null) }],
  ])('%s', (_, hooks) => expect(doubtsOf(hooks)).toEqual([]));

  it.each(sampled(['raft', 'paxos', 'bully', 'zab', 'quorum', 'two-phase-commit'], { every: 6, from: 1 }))(
    'those of %s',
    (protocol) => {
      expect(doubtInvariants(scenarioNamed(`${protocol}/stormy`), { runs: 1_000 })).toEqual([]);
    },
  );
});

describe('an invariant is doubted', () => {
  it('if it misspells a value', () => {
    const reads = [{ field: 'volatile.role', values: ['"Leader"', '"Follower"'] }];
    const misspellings = [{ field: 'volatile.role', value: 'leader', actual: 'Leader' }];
    expect(doubtsOf(oneLeader('leader'))).toEqual([
      { invariant: 'Mine', wasSeenToFail: false, missingFields: [], misspellings, reads },
    ]);
  });

  /** Adds a condition that works, so that the invariant as a whole is seen to fail. */
  const besideBound = (condition) => failsIf((node, ...rest) => node.volatile.term < 0 || condition(node, ...rest));

  it.each(['LEADER', 'Leder', 'Leaders', 'Laeder'])('if one of its conditions spells Leader as %s', (value) => {
    const slip = besideBound(({ id, volatile }, _, leaders) => volatile.role === value && leaders.set(id, 1).size > 1);
    expect(doubtsOf(slip)).toMatchObject([{ wasSeenToFail: true, misspellings: [{ value, actual: 'Leader' }] }]);
  });

  it('if one of its conditions consults a memory that it never fills', () => {
    const slip = besideBound(({ id, volatile }, _, terms) => volatile.term < terms.get(id));
    expect(doubtsOf(slip)).toMatchObject([{ wasSeenToFail: true, unfilledMemory: ['memory'] }]);
  });

  it.each([
    ['durable.stock.length', 'of a map', besideBound(({ durable }) => durable.stock.length > 3)],
    ['volatile.seen.length', 'of a set', besideBound(({ volatile }) => volatile.seen.length > 3)],
    ['durable.lease', 'in a branch that no run takes', besideBound((n) => n.volatile.term > 1 && n.durable.lease)],
    ['volatile.ended', 'at the end', { ...besideBound(() => false), atEnd: (_, { nodes }) => nodes[0].volatile.ended }],
  ])('if it reads %s %s', (field, _, hooks) => {
    expect(doubtsOf(hooks)).toMatchObject([{ wasSeenToFail: true, missingFields: [field] }]);
  });

  it.each([
    ['durable.log.*.command', false, logsAgree('command')],
    ['role', false, failsIf((node) => node.role === 'Leader')],
    ['durable.term', true, failsIf(({ durable, volatile }) => durable.term < 0 || volatile.term < 0)],
  ])('if it reads %s, which no node has', (field, wasSeenToFail, hooks) => {
    expect(doubtsOf(hooks)).toMatchObject([{ wasSeenToFail, missingFields: [field] }]);
  });

  const climbToRoot = (node, world) => {
    while (node.volatile.parent !== null) node = world.node(node.volatile.parent);
  };

  it.each(
    sampled(
      [
        ['returns false instead of a message', { afterStep: (_, node) => node.volatile.term === 1 }],
        ['only throws or loops on altered states', failsIf(climbToRoot)],
      ],
      { every: 2 },
    ),
  )('if it %s', (_, hooks) => expect(doubtsOf(hooks)).toMatchObject([{ wasSeenToFail: false }]));

  it.each([
    ['leader', 1],
    ['Leader', 0],
  ])('for programs that expose Leader, if it compares %s: %i', async (role, count) => {
    const main = `splitbrain.expose(() => ({ role: require('os').hostname() === 'n1' ? 'Leader' : 'Follower' }));
      setInterval(() => {}, 1000);`;
    const scenario = scenarioOf({ 'main.js': main }, { nodes: 3, define: { invariants: [named(oneLeader(role))] } });
    expect(await inMacrotask(() => doubtInvariants(scenario, { runs: 2 }))).toHaveLength(count);
  });
});

describe('a doubt', () => {
  const REASON =
    'never seen to fail, even on altered states; it compares volatile.role with "leader", but nodes had "Leader"; ' +
    'it read volatile.role ("Leader")';
  const SOURCE = `
    import { defineProtocol } from 'splitbrain';
    import { defineScenario } from 'splitbrain/scenarios';
    const afterStep = (_, node) => (node.volatile.role === 'leader' ? 'a node leads' : null);
    const invariants = [{ name: 'No Leader', says: 'No node leads.', memory: () => null, afterStep }];
    const protocol = defineProtocol({ name: 'typo', volatile: () => ({ role: 'Leader' }), invariants });
    export const scenario = defineScenario({ name: 'typo', summary: 'A test.', protocol, nodes: 2, until: '1s', swarm: {} });`;

  async function expectDoubt(expected: number, ...argv: string[]) {
    const { status, stdout } = await place.run([...argv, '--json']);
    const report = JSON.parse(stdout);
    expect([status, report.checked ?? []]).toEqual([expected, []]);
    expect(report.notChecked).toContainEqual({ check: 'No Leader', reason: REASON });
    expect(report.doubtedInvariants).toMatchObject([{ invariant: 'No Leader', wasSeenToFail: false }]);
    return report;
  }

  it('is in the results of run, fuzz and merge, which are undecided without another check', async () => {
    const file = place.write('typo.mjs', SOURCE);
    await expectDoubt(0, 'run', file);
    await expectDoubt(3, 'run', file, '--seeds', '2');
    const { campaign } = await expectDoubt(3, 'fuzz', file, '--runs', '3');
    await expectDoubt(3, 'merge', campaign);
  });

  it('leaves a test without another check undecided', async () => {
    const test = expectNoFailure(withInvariant(oneLeader('leader')), { seeds: 2 });
    await expect(test).rejects.toThrow(/^\? [^]*not checked: Mine: never seen to fail/);
  });
});
