import { describe, expect, it } from 'vitest';
import { defineProtocol } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';

const protocol = defineProtocol({
  name: 'mirror',
  onRequest: {
    ask: (node, { ref }) => node.reply(ref, { id: 7 }),
    contains: (node, { ref }) => node.reply(ref, false),
    write: (node, { ref }) => node.reply(ref, 'stored'),
  },
});

function historyOf(operations: object[], clients = {}, more = {}) {
  const input = { name: 'test', summary: 'A test.', protocol, nodes: 1, until: '1s', ...more };
  const scenario = defineScenario({ ...input, clients: { count: 3, think: '10ms', operations, ...clients } } as never);
  return runScenario(scenario, { seed: '1' }).result.history;
}

/** Returns the distinct arguments that were sent, as JSON. */
const sent = (...setup: Parameters<typeof historyOf>): string[] =>
  [...new Set(historyOf(...setup).flatMap(({ args }) => (args === undefined ? [] : JSON.stringify(args))))].sort();

it('a history has the arguments and the reply, beside the value in the form of Jepsen', () => {
  const first = (request: string) => historyOf([{ request, args: { value: 2, version: 1 } }], { count: 1 }).slice(0, 2);
  expect(first('contains')).toMatchObject([
    { value: 2, args: { value: 2, version: 1 } },
    { value: false, reply: false },
  ]);
  expect(first('write')).toMatchObject([{ value: 2 }, { value: 2, reply: 'stored' }]);
});

describe('the arguments of a request', () => {
  it('draw each $oneOf on its own', () =>
    expect(sent([{ request: 'ask', args: [{ $oneOf: [1, 2] }, { $oneOf: ['a', '$key'] }] }])).toEqual([
      '[1,"a"]',
      '[1,"x"]',
      '[2,"a"]',
      '[2,"x"]',
    ]));

  it('fill in variables and saved results within a string, and leave any other $ alone', () => {
    const then = [{ request: 'ask', args: ['/orders/$order.id/$key', '$client-1', 'for $5 or $keys'] }];
    expect(sent([{ request: 'ask', args: [], keep: 'order', then }], { count: 1 })).toEqual([
      '["/orders/7/x","c1-1","for $5 or $keys"]',
      '[]',
    ]);
  });

  it('prefer a saved result that is called client', () => {
    const then = [{ request: 'ask', args: ['$client.id'] }];
    expect(sent([{ request: 'ask', args: [], keep: 'client', then }])).toEqual(['[7]', '[]']);
  });

  it.each([[[]], ['a']])('refuse the choice %j', (values) =>
    expect(() => sent([{ request: 'ask', args: { n: { $oneOf: values } } }])).toThrow(
      'clients.operations.0.args.n: expected only $oneOf, with a list of values',
    ),
  );
});

describe('by', () => {
  const operations = [
    { request: 'ask', args: ['first', '$client'], by: ['c1'] },
    { request: 'ask', args: ['second', '$client'], by: ['c1', 'c3'] },
  ];

  it.each([{}, { think: undefined, rate: 100 }])('gives an operation only to its clients, with %j', (loop) =>
    expect(sent(operations, loop)).toEqual(['["first","c1"]', '["second","c1"]', '["second","c3"]']),
  );

  it('must name clients that exist', () =>
    expect(() => sent(operations, { count: 2 })).toThrow('by.1: there is no client c3; expected one of c1 to c2'));
});
