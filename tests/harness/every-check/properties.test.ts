import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineProtocol, type Plain } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { propertySchema } from '../../../harness/schema/property-schema.js';
import { loadBalancer } from '../../../protocols/load-balancer/protocol.js';

/* The laws of `laws.test.ts`, for the properties. Each node of a group plays its marks from a script. */

/** A time in milliseconds, the index of a node in its group, a mark, and the number of its subject. */
type Mark = readonly [atMs: number, node: number, mark: string, subject: number];

interface Row {
  readonly fields: object;
  readonly correct: readonly Mark[];
  readonly broken: readonly Mark[];
}

const mark = (name: string) => ({ mark: name });
const delivered: Mark[] = [
  [1, 0, 'sent', 1],
  [2, 0, 'sent', 2],
  [3, 0, 'got', 1],
  [4, 0, 'got', 2],
  [5, 1, 'got', 1],
  [6, 1, 'got', 2],
];
const lost = delivered.filter(([, node, name, subject]) => !(node === 1 && name === 'got' && subject === 2));
const neverDelivered = delivered.filter(([, , name, subject]) => !(name === 'got' && subject === 2));
const swapped: Mark[] = [...delivered.slice(0, 4), [5, 1, 'got', 2], [6, 1, 'got', 1]];
const once: Mark[] = delivered.slice(0, 4);
const deliver = { deliver: mark('got'), message: 'id', complete: true };
const broadcast = { ...deliver, broadcast: mark('sent') };
const counts = { sent: mark('sent'), delivered: mark('got'), message: 'id', complete: true };
const elected: Mark[] = [
  [1, 0, 'stood', 1],
  [2, 0, 'led', 1],
];
const inside = { inside: { enter: mark('led'), leave: mark('left'), min: 1 } };
const each = (names: string[], row: Row) => Object.fromEntries(names.map((name) => [name, row]));

const ROWS: Record<string, Row> = {
  ...each(['agreement', 'uniform agreement'], { fields: deliver, correct: delivered, broken: lost }),
  ...each(['total order', 'uniform total order'], { fields: deliver, correct: delivered, broken: swapped }),
  validity: { fields: broadcast, correct: delivered, broken: neverDelivered },
  ...each(['integrity', 'uniform integrity'], {
    fields: broadcast,
    correct: delivered,
    broken: [...delivered, [7, 1, 'got', 2]],
  }),
  ...each(['FIFO order', 'uniform FIFO order', 'causal order', 'uniform causal order'], {
    fields: broadcast,
    correct: delivered,
    broken: swapped,
  }),
  ...each(['at most once', 'exactly once'], { fields: counts, correct: once, broken: delivered }),
  'at least once': { fields: counts, correct: once, broken: neverDelivered },
  'one leader a term': {
    fields: { leads: mark('led'), term: 'id' },
    correct: [...elected, [3, 1, 'led', 2]],
    broken: [...elected, [3, 1, 'led', 1]],
  },
  'short elections': {
    fields: { stands: mark('stood'), leads: mark('led'), term: 'id', within: '20ms', termsMax: 2 },
    correct: elected,
    broken: [...elected.slice(0, 1), [50, 0, 'led', 1]],
  },
  'mutual exclusion': {
    fields: { enter: mark('entered'), leave: mark('left'), lock: 'id' },
    correct: [
      [1, 0, 'entered', 1],
      [2, 1, 'entered', 2],
    ],
    broken: [
      [1, 0, 'entered', 1],
      [2, 1, 'entered', 1],
    ],
  },
  'atomic commitment': {
    fields: {
      participants: ['n1'],
      votesYes: mark('yes'),
      commits: mark('commit'),
      aborts: mark('abort'),
      transaction: 'id',
    },
    correct: [
      [1, 0, 'yes', 1],
      [2, 0, 'commit', 1],
      [3, 1, 'abort', 2],
    ],
    broken: [
      [1, 0, 'yes', 1],
      [2, 0, 'commit', 1],
      [3, 1, 'abort', 1],
    ],
  },
  always: { fields: { holds: { not: mark('failed') } }, correct: elected, broken: [[1, 0, 'failed', 1]] },
  eventually: { fields: { holds: mark('led'), within: '20ms' }, correct: elected, broken: [[50, 0, 'led', 1]] },
  eventuallyAlways: {
    fields: { holds: inside, within: '20ms' },
    correct: elected,
    broken: [...elected, [50, 0, 'left', 1]],
  },
  leadsTo: {
    fields: { when: mark('stood'), then: mark('led'), within: '20ms' },
    correct: elected,
    broken: elected.slice(0, 1),
  },
};

/** These compare replies, and have their own tests below. */
const OF_REPLIES = ['conservation', 'no lost update'];

const DETAILS: Record<string, (subject: number) => Plain> = {
  numbers: (id) => ({ id }),
  pairs: (id) => ({ id: [id, 'n1'] }),
  records: (id) => ({ id: { round: id } }),
  strings: (id) => ({ id: `${id}.n1` }),
};

function player(marks: readonly Mark[], detailOf: (subject: number) => Plain) {
  return defineProtocol({
    name: 'player',
    onStart(node) {
      for (const [i, [atMs, index]] of marks.entries())
        if (node.members[index] === node.id) node.setTimer('play', 1000 * atMs, i, `${i}`);
    },
    onTimer: { play: (node, i: number) => node.mark(marks[i]![2], detailOf(marks[i]![3])) },
    onRequest: { ping: (node, { ref }) => node.reply(ref, null) },
  });
}

function runWith(property: object, system: object, online = false) {
  const scenario = defineScenario({
    name: 'test',
    summary: 'A test.',
    until: '100ms',
    properties: [property],
    ...system,
  } as never);
  return runScenario(scenario, { seed: '1', online });
}

it('has a row for every property', () => {
  const names = propertySchema(z.number() as never).options.flatMap(({ shape }) =>
    'options' in shape.property ? shape.property.options : [shape.property.value],
  );
  expect([...Object.keys(ROWS), ...OF_REPLIES].sort()).toEqual(names.sort());
});

describe.each(Object.entries(ROWS))('%s', (name, { fields, correct, broken }) => {
  const property = { property: name, ...fields };
  const expectVerdicts = (systemOf: (marks: readonly Mark[]) => object) => {
    for (const online of [false, true]) {
      const passing = runWith(property, systemOf(correct), online);
      expect(passing.verdict, passing.undecided ?? passing.violations[0]?.message).toBe('ok');
      expect(runWith(property, systemOf(broken), online).verdict).toBe('violation');
    }
  };

  it.each(Object.entries(DETAILS))('with %s', (_, detailOf) =>
    expectVerdicts((marks) => ({ protocol: player(marks, detailOf), nodes: 2 })),
  );

  it('with a standby node', () =>
    expectVerdicts((marks) => ({ protocol: player(marks, DETAILS['numbers']!), nodes: 3, standby: ['n3'] })));

  // This property names its nodes.
  if (name !== 'atomic commitment') {
    it('in two groups', () =>
      expectVerdicts((marks) => ({ protocol: player(marks, DETAILS['numbers']!), nodes: 4, groupSize: 2 })));

    it('behind a load balancer', () =>
      expectVerdicts((marks) => ({
        parts: {
          edge: { protocol: loadBalancer, uses: { backends: 'app' } },
          app: { protocol: player(marks, DETAILS['numbers']!), nodes: 2 },
        },
      })));
  }

  if (Object.values(fields).includes('id'))
    it.each([false, true])('is not checked if its marks lack the field (online: %s)', (online) => {
      const run = runWith(property, { protocol: player(correct, (id) => id), nodes: 2 }, online);
      expect([run.verdict, run.undecided]).toEqual(['undecided', expect.stringContaining('lacks the field "id"')]);
    });
});

/** Runs requests in turn against a node that gives the listed replies. */
function runReplies(
  property: object,
  exchanges: readonly (readonly [client: string, request: string, args: Plain, reply: Plain])[],
) {
  const answer = (node, { ref }) => node.reply(ref, exchanges[node.volatile.count++]![3]);
  const protocol = defineProtocol({
    name: 'replies',
    volatile: () => ({ count: 0 }),
    onRequest: Object.fromEntries(exchanges.map(([, request]) => [request, answer])),
  });
  const script = exchanges.map(([client, request, args], i) => ({ at: `${40 * i}ms`, client, request, args }));
  return runWith(property, { protocol, nodes: 1, script, until: '1s' });
}

describe('conservation', () => {
  const property = { property: 'conservation', request: 'read', total: 100 };

  it.each<[string, (a: number, b: number) => Plain]>([
    ['a record', (a, b) => ({ a, b })],
    ['a list', (a, b) => [a, b]],
    ['a Map', (a, b) => new Map(Object.entries({ a, b }))],
    ['fractions', (a, b) => ({ a: a + 0.1, b: b - 0.1 })],
  ])('reads %s, whatever the arguments are', (_, balances) => {
    const verdictWith = (b: number) => runReplies(property, [['c1', 'read', { branch: 1 }, balances(60, b)]]).verdict;
    expect([verdictWith(40), verdictWith(39)]).toEqual(['ok', 'violation']);
  });

  it('says which reply it cannot read', () => {
    const run = runReplies(property, [['c1', 'read', {}, { balances: { a: 100 } }]]);
    expect(run.undecided).toContain('read returned {"balances":{"a":100}}; expected a number for each account');
  });
});

describe('no lost update', () => {
  const verdictWith = (request: string, args: Plain, reply: Plain) =>
    runReplies({ property: 'no lost update', read: 'read' }, [
      ['c1', 'read', {}, 1],
      ['c2', 'read', {}, 1],
      ['c1', 'update', { expected: 1, value: 2 }, true],
      ['c2', request, args, reply],
    ]).verdict;

  it('counts an update only if it has not replied false', () => {
    expect(verdictWith('update', { expected: 1, value: 3 }, true)).toBe('violation');
    expect(verdictWith('update', { expected: 1, value: 3 }, false)).toBe('ok');
  });

  it('takes no other read for an update', () => expect(verdictWith('get', {}, 2)).toBe('ok'));
});

it('mutual exclusion of clients ignores an acquire that replies false', () => {
  const property = {
    property: 'mutual exclusion',
    enter: { event: 'ok', name: 'acquire' },
    leave: { event: 'ok', name: 'release' },
  };
  const verdictWith = (reply: boolean) =>
    runReplies(property, [
      ['c1', 'acquire', {}, true],
      ['c2', 'acquire', {}, reply],
    ]).verdict;
  expect([verdictWith(false), verdictWith(true)]).toEqual(['ok', 'violation']);
});
