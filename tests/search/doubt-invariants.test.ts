import { afterAll, describe, expect, it, vi } from 'vitest';
import { expectNoFailure } from '../../api/testing.js';
import { defineProtocol, ms } from '../../engine/index.js';
import { defineScenario } from '../../harness/index.js';
import { inMacrotask } from '../../runtime/index.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { doubtInvariants } from '../../search/invariants/doubt-invariants.js';
import { Workplace } from '../cli/workplace.js';
import { scenarioOf } from '../runtime/programs.js';

const place = new Workplace();
afterAll(() => place.remove());

const named = (hooks) => ({ name: 'Mine', says: 'A test.', memory: () => new Map(), afterStep() {}, ...hooks });

/** n1 always leads, and every node appends the same entries. */
function withInvariant(hooks) {
  const protocol = defineProtocol({
    name: 'steady',
    durable: () => ({ log: [], stock: new Map([['pens', 5]]) }),
    volatile: () => ({ role: 'Follower', term: 1, parent: null }),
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

const doubtsOf = (hooks) => doubtInvariants(withInvariant(hooks), { runs: 2 });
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
    ['a final check', { atEnd: (_, { nodes }) => (nodes.some((node) => node.volatile.term !== 1) ? 'no' : null) }],
  ])('%s', (_, hooks) => expect(doubtsOf(hooks)).toEqual([]));

  it.each(['raft', 'paxos', 'bully', 'zab', 'quorum', 'two-phase-commit'])('those of %s', (protocol) => {
    expect(doubtInvariants(scenarioNamed(`${protocol}/stormy`), { runs: 1_000 })).toEqual([]);
  });
});

describe('an invariant is doubted', () => {
  it('if it misspells a value', () => {
    const reads = [{ field: 'volatile.role', values: ['"Leader"', '"Follower"'] }];
    expect(doubtsOf(oneLeader('leader'))).toEqual([
      { invariant: 'Mine', wasSeenToFail: false, missingFields: [], reads },
    ]);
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

  it.each([
    ['returns false instead of a message', { afterStep: (_, node) => node.volatile.term === 1 }],
    ['only throws or loops on altered states', failsIf(climbToRoot)],
  ])('if it %s', (_, hooks) => expect(doubtsOf(hooks)).toMatchObject([{ wasSeenToFail: false }]));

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
  const REASON = 'never seen to fail, even on altered states; it read volatile.role ("Leader")';
  const SOURCE = `
    import { defineProtocol } from 'splitbrain';
    import { defineScenario } from 'splitbrain/scenarios';
    const afterStep = (_, node) => (node.volatile.role === 'leader' ? 'a node leads' : null);
    const invariants = [{ name: 'No Leader', says: 'No node leads.', memory: () => null, afterStep }];
    const protocol = defineProtocol({ name: 'typo', volatile: () => ({ role: 'Leader' }), invariants });
    export const scenario = defineScenario({ name: 'typo', summary: 'A test.', protocol, nodes: 2, until: '1s', swarm: {} });`;

  async function expectDoubt(...argv: string[]) {
    const { status, stdout } = await place.run([...argv, '--json']);
    const report = JSON.parse(stdout);
    expect([status, report.checked ?? []]).toEqual([0, []]);
    expect(report.notChecked).toContainEqual({ check: 'No Leader', reason: REASON });
    expect(report.doubtedInvariants).toMatchObject([{ invariant: 'No Leader', wasSeenToFail: false }]);
    return report;
  }

  it('is in the results of run, fuzz and merge, and changes no exit status', async () => {
    const file = place.write('typo.mjs', SOURCE);
    await expectDoubt('run', file);
    await expectDoubt('run', file, '--seeds', '2');
    const { campaign } = await expectDoubt('fuzz', file, '--runs', '3');
    await expectDoubt('merge', campaign);
  });

  it('is a warning in a test', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    try {
      await expectNoFailure(withInvariant(oneLeader('leader')), { seeds: 2 });
      expect(warn).toHaveBeenCalledWith(expect.stringContaining('not checked: Mine: never seen to fail'));
    } finally {
      warn.mockRestore();
    }
  });
});
