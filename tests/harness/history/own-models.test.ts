import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defineModel, writeJepsen, writeJsonl } from '../../../checkers/index.js';
import { clone, defineProtocol } from '../../../engine/index.js';
import { checkHistory } from '../../../harness/history/check-history.js';
import { readHistoryText } from '../../../harness/history/history-text.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { ARGUMENTS, completionOf, machineOf, recipePairs, REQUESTS } from '../../checkers/models/generated-machines.js';

function scenarioOf(handlers: object, operations: object[], check: object, fields: object = {}) {
  const protocol = defineProtocol({ name: 'service', durable: () => ({ log: [], last: 0 }), onRequest: handlers });
  const clients = { count: 3, think: '20ms', operations };
  return defineScenario({
    name: 'service',
    summary: 'A service.',
    protocol,
    nodes: 1,
    until: '300ms',
    clients,
    check,
    ...fields,
  });
}

const linearizableFor = (model: unknown): object => ({ consistency: 'linearizable', model });
const take = (node, { ref }): void => node.reply(ref, ++node.durable.last);

it('a node that runs a generated machine passes against that machine', async () => {
  const passes = fc.property(recipePairs, fc.boolean(), ({ right }, online) => {
    const machine = machineOf(right);
    // The node keeps only a log, so that the engine never copies the machine's state.
    const handle = (node, { ref, name, args }): void => {
      const state = machine.init();
      node.durable.log.push({ f: name, args: clone(args) });
      const { type, reply, error } = node.durable.log.map((entry) => completionOf(machine, state, entry)).at(-1);
      if (type === 'ok') node.reply(ref, reply);
      else node.fail(ref, error);
    };
    const operations = REQUESTS.flatMap((request) => ARGUMENTS.map((args) => ({ request, args })));
    const handlers = Object.fromEntries(REQUESTS.map((request) => [request, handle]));
    const scenario = scenarioOf(handlers, operations, linearizableFor(defineModel(machine)));
    expect(runScenario(scenario, { seed: '1', online, corruptions: false }).judgement?.verdict).toBe('ok');
  });
  await fc.assert(passes, { seed: 1, numRuns: 40 });
});

describe('in a run without faults, a state that grows is', () => {
  const machine = (count) => ({ requests: { take: (orders) => count(orders).push({}) } });
  const steps = (count) => ({
    operations: {
      take: {
        step: (orders, { outcome, output }) =>
          count(orders).push({}) === output || outcome === 'unknown' ? [orders] : [],
      },
    },
  });

  it.each([
    ['a machine', machine],
    ['steps', steps],
  ])('not copied for each request by %s', (_, form) => {
    const copiedItems = (until: string): number => {
      const copies = new Map<unknown[], number>();
      const count = (orders: unknown[]): unknown[] => (copies.has(orders) || copies.set(orders, orders.length), orders);
      const model = defineModel({ init: () => [], ...form(count) });
      const scenario = scenarioOf({ take }, [{ request: 'take', args: {} }], linearizableFor(model), { until });
      expect(runScenario(scenario, { seed: '1', corruptions: false }).verdict).toBe('ok');
      return [...copies.values()].reduce((sum, length) => sum + length);
    };
    expect(copiedItems('8s')).toBeLessThanOrEqual(copiedItems('2s'));
  });
});

describe.each([
  ['a machine', defineModel({ init: () => ({ last: 0 }), requests: { take: (state) => ++state.last } }), '$key'],
  [
    'a machine with byKey',
    defineModel({
      init: (key) => ({ last: key === 'x' ? 0 : NaN }),
      byKey: true,
      requests: { take: (state) => ++state.last },
    }),
    'x',
  ],
  [
    'steps',
    defineModel({
      init: () => 0,
      operations: {
        take: { step: (last, { key, output = last + 1 }) => (key === 'x' && output === last + 1 ? [output] : []) },
      },
    }),
    'x',
  ],
])('with groupSize, %s', (_, model, key) => {
  const runOf = (handler, online = false) => {
    const fields = { nodes: 2, groupSize: 1 };
    const scenario = scenarioOf(
      { take: handler },
      [{ request: 'take', args: { key } }],
      linearizableFor(model),
      fields,
    );
    return runScenario(scenario, { seed: '1', online });
  };

  it.each([false, true])('passes correct groups (online: %s)', (online) =>
    expect(runOf(take, online).verdict).toBe('ok'),
  );

  it('finds the one group that is broken', () => {
    const run = runOf((node, { ref }) => node.reply(ref, node.id === 'n2' ? 1 : ++node.durable.last));
    expect(run.verdict).toBe('violation');
    expect(run.judgement!.text({})).toContain('@n2');
  });

  it.each([writeJsonl, writeJepsen])('passes the history file too', (write) => {
    const text = write(runOf(take).result.history);
    const asked = { model, consistency: undefined, shouldStop: () => false };
    expect(checkHistory(readHistoryText([text], { file: 'h' }), 'h', asked).judgement.verdict).toBe('ok');
  });
});

it('with groupSize, a built-in model has an object in each group', () => {
  const verdictOf = (generate): string => {
    const fields = { nodes: 2, groupSize: 1 };
    const scenario = scenarioOf(
      { generate },
      [{ request: 'generate', args: {} }],
      linearizableFor('unique-ids'),
      fields,
    );
    return runScenario(scenario, { seed: '1' }).verdict;
  };
  expect(verdictOf(take)).toBe('ok');
  expect(verdictOf((node, { ref }) => node.reply(ref, ++node.durable.last >> 1))).toBe('violation');
});

describe('a function of the history', () => {
  const runWith = (history, handler = take) => {
    const scenario = scenarioOf({ take: handler }, [{ request: 'take', args: { order: '$unique' } }], { history });
    return runScenario(scenario, { seed: '1' });
  };

  it('can show that it rejects a repeated reply, although all arguments differ', () => {
    const noTicketTwice = (operations) => {
      const tickets = operations.filter(({ outcome }) => outcome === 'ok').map(({ output }) => output);
      return new Set(tickets).size < tickets.length ? 'a ticket was issued twice' : null;
    };
    expect(runWith(noTicketTwice).verdict).toBe('ok');
    expect(runWith(noTicketTwice, (node, { ref }) => node.reply(ref, ++node.durable.last >> 1)).verdict).toBe(
      'violation',
    );
    expect(runWith(() => null).verdict).toBe('undecided');
  });

  it('has its proof drawn', () => {
    const { judgement } = runWith((operations) => ({ message: 'wrong', operations: operations.slice(1, 3) }));
    const bars = judgement!.text({}).split('\n').slice(2);
    expect(bars).toEqual([
      expect.stringContaining('take {"order":2} →'),
      expect.stringContaining('take {"order":3} →'),
    ]);
  });

  it.each([
    [(operations) => operations[0].nothing.here, /own-models\.test\.ts:\d+:\d+: check\.history throws TypeError/],
    [async () => null, 'of check.history returned a promise'],
    [() => ({ message: 'wrong', operations: [3] }), 'check.history returned'],
  ])('is refused for a mistake', (history, message) => expect(() => runWith(history)).toThrow(message));
});

it('a misspelled $oneOf is refused, whereas another field may begin with $', () => {
  const withArgs = (args: object) => () => scenarioOf({ take }, [{ request: 'take', args }], { history: () => null });
  expect(withArgs({ currency: { $oneof: ['EUR', 'USD'] } })).toThrow('did you mean "$oneOf"?');
  expect(withArgs({ update: { $set: ['EUR'] } })).not.toThrow();
});

it('with groupSize, a function of the history gets one group at a time', () => {
  const history = (operations): string | null => {
    const tickets = operations.filter(({ outcome }) => outcome === 'ok').map(({ output }) => output);
    return new Set(tickets).size < tickets.length ? 'a ticket was issued twice' : null;
  };
  const verdictOf = (handler): string => {
    const fields = { nodes: 2, groupSize: 1 };
    const scenario = scenarioOf({ take: handler }, [{ request: 'take', args: {} }], { history }, fields);
    return runScenario(scenario, { seed: '1' }).verdict;
  };
  expect(verdictOf(take)).toBe('ok');
  expect(verdictOf((node, { ref }) => node.reply(ref, ++node.durable.last >> 1))).toBe('violation');
});
