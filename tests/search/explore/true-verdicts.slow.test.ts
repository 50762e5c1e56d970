import { describe, expect, it } from 'vitest';
import { clone, defineProtocol, invariant, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { confirm, startingRepro } from '../../../search/explore/confirm/confirm.js';
import { buildModel } from '../../../search/explore/model/build-model.js';
import { searchToEnd } from '../../../search/explore/search/search.js';

const never = (isWrong, memory = () => null as unknown) =>
  invariant({
    name: 'never',
    says: '',
    memory,
    afterStep: (own, node, world) => (isWrong(node, own, world) ? 'wrong' : null),
  });

/** Explores a protocol without faults, and has the engine confirm a counterexample. */
function explore(definition, { bounds = {}, ...input } = {}) {
  const protocol = defineProtocol({ name: 'test', volatile: () => ({ seen: [] }), ...definition });
  const scenario = defineScenario({ protocol, name: 'test', summary: 'A test.', nodes: 3, until: '1s', ...input });
  const model = buildModel(scenario, { bounds: { faults: 0, ...bounds } });
  const { verdict, counterexample, symmetry, partialOrder } = searchToEnd(model, { statesMax: 50_000 });
  const repro = startingRepro(scenario, {}, undefined);
  if (counterexample)
    expect(confirm(scenario, { counterexample, bounds: model.limits, repro })).not.toHaveProperty('unconfirmed');
  const { obstacles, caveats } = model.coverage();
  return { verdict, symmetry, partialOrder, obstacles: obstacles.join('; '), caveats: caveats.join('; ') };
}

const see = (word) => (node) => void node.volatile.seen.push(word);
const order = (wrong: string) => [never(({ volatile }) => volatile.seen.join() === wrong)];
const wakes = (wake) => ({ onStart: (node) => node.setTimer('wake', ms(10)), onTimer: { wake } });
const ONE_CRASH = { nodes: 1, bounds: { faults: 1, faultKinds: ['crash'] } };
const greetsFirst = (node) => void (node.id !== 'n1' && node.send('n1', { type: 'Hello' }));
const puts = (more = {}) => ({
  nodes: 1,
  clients: { count: 2, operations: [{ request: 'put', args: { id: '$unique' } }], ...more },
});

it('names the faults of the scenario that the model lacks', () => {
  const faults = [{ do: 'crash', target: 'n1', disk: 'wiped', at: '1ms' }];
  expect(explore({}, { faults }).caveats).toContain('no disk is damaged, wiped or full');
  expect(explore({}).caveats).toBe('');
});

it('an invariant of an idle node sees the step of another', () => {
  const afterStep = (_, { id }, world) => (id === 'n1' && world.node('n2')?.durable.isAhead ? 'ahead' : null);
  const protocol = {
    durable: () => ({ isAhead: false }),
    onStart: (node) => void (node.id === 'n2' && node.setTimer('wake', ms(10))),
    onTimer: { wake: (node) => void (node.durable.isAhead = true) },
    invariants: [{ name: 'Behind', says: '', memory: () => null, afterStep }],
  };
  expect(explore(protocol, { nodes: 2 }).verdict).toBe('violation');
});

describe('a node that goes down', () => {
  const twoNodes = { ...ONE_CRASH, nodes: 2 };

  it('is checked after the step in which it halts', () => {
    const protocol = {
      durable: () => ({ isWrong: false }),
      onStart: (node) => ((node.durable.isWrong = false), node.setTimer('wake', ms(10))),
      onTimer: { wake: (node) => ((node.durable.isWrong = true), node.halt('done')) },
      invariants: [never(({ durable }) => durable.isWrong)],
    };
    expect(explore(protocol, { nodes: 1 }).verdict).toBe('violation');
  });

  it('starts again in a new incarnation', () => {
    const hasRestarted = never(({ up, incarnation }) => up && incarnation === 1);
    expect(explore({ invariants: [hasRestarted] }, ONE_CRASH).verdict).toBe('violation');
    const forgets = ({ incarnation, volatile: { seen } }, woken) => {
      if (seen.length > 0) woken.add(incarnation);
      return seen.length === 0 && woken.has(incarnation);
    };
    expect(explore({ ...wakes(see('wake')), invariants: [never(forgets, () => new Set())] }, ONE_CRASH).verdict).toBe(
      'ok',
    );
  });

  it('is seen from the running nodes', () => {
    const isAlone = ({ volatile }, _, world) => volatile.seen && world.nodes.some(({ up }) => !up);
    expect(explore({ invariants: [never(isAlone)] }, twoNodes).verdict).toBe('violation');
  });

  it('shows its empty volatile state only with whileDown', () => {
    const isEmpty = never(({ volatile }) => volatile.seen === undefined);
    expect(explore({ invariants: [isEmpty] }, twoNodes).verdict).toBe('ok');
    expect(explore({ invariants: [{ ...isEmpty, whileDown: true }] }, twoNodes).verdict).toBe('violation');
  });
});

describe('a message to oneself', () => {
  const jobs = (wrong: string) => ({
    onStart: greetsFirst,
    onMessage: {
      Hello(node, _, from) {
        node.volatile.seen.push('hello');
        node.send(node.id, { type: 'Own' });
        node.send(from, { type: 'Ping' });
      },
      Own: see('own'),
      Ping: (node, _, from) => node.send(from, { type: 'Pong' }),
      Pong: see('pong'),
    },
    invariants: order(wrong),
  });

  it('may come after a message that was already on its way, but not after one that its step causes', () => {
    expect([explore(jobs('hello,hello')).verdict, explore(jobs('hello,pong')).verdict]).toEqual(['violation', 'ok']);
  });

  it('may come after a request that was already on its way', () => {
    const server = {
      onRequest: {
        put(node, { ref }) {
          node.volatile.seen.push('put');
          node.reply(ref, null);
          node.send(node.id, { type: 'Own' });
        },
      },
      onMessage: { Own: see('own') },
      invariants: [never(({ volatile }) => volatile.seen.join() === 'put,put')],
    };
    const script = ['c1', 'c2'].map((client) => ({ at: '1ms', client, request: 'put' }));
    expect(explore(server, { nodes: 1, script }).verdict).toBe('violation');
  });

  it('is lost in a crash', () => {
    const transfer = {
      durable: () => ({ isOnItsWay: false }),
      ...wakes((node) => {
        node.durable.isOnItsWay = true;
        node.volatile.seen.push('sent');
        node.send(node.id, { type: 'Own' });
      }),
      onMessage: { Own: (node) => void (node.durable.isOnItsWay = false) },
      invariants: [never(({ durable, volatile }) => durable.isOnItsWay && volatile.seen.length === 0)],
    };
    expect(explore(transfer, ONE_CRASH).verdict).toBe('violation');
  });
});

describe('clients', () => {
  const server = (wrong: string) => ({
    onRequest: { put: (node, { ref, args }) => (node.volatile.seen.push(args.id), node.reply(ref, null)) },
    invariants: order(wrong),
  });

  it('have requests that overtake each other', () => {
    expect(explore(server('2,1'), puts()).verdict).toBe('violation');
  });

  it('retry if the scenario says so, and an old attempt can arrive after the next request', () => {
    const verdicts = [{}, { retry: true }].map((more) => explore(server('1,2,1'), puts(more)).verdict);
    expect(verdicts).toEqual(['ok', 'violation']);
  });

  it('may get the second of two replies first', () => {
    const register = { onRequest: { read: (node, { ref }) => [null, 7].forEach((value) => node.reply(ref, value)) } };
    const check = { model: 'register', consistency: 'linearizable' };
    const clients = { count: 1, operations: [{ request: 'read' }] };
    expect(explore(register, { nodes: 1, clients, check }).verdict).toBe('violation');
  });
});

describe.each([
  ['ifFailed', (node, { ref }) => node.fail(ref, 'no')],
  ['ifUnknown', () => {}],
])('an operation with %s', (key, answer) => {
  const verdicts = (wrong: string) =>
    ['restart', 'repeat', 'continue'].map((next) => {
      const onRequest = {
        open: (node, { ref }) => (see('open')(node), node.reply(ref, null)),
        lock: (node, request) => (see('lock')(node), answer(node, request)),
        unlock: (node, { ref }) => (see('unlock')(node), node.reply(ref, null)),
      };
      const operations = [{ request: 'open', then: [{ request: 'lock', [key]: next }, { request: 'unlock' }] }];
      const definition = { onRequest, invariants: order(wrong), exploration: { unchecked: { deadlock: 'no reply' } } };
      return explore(definition, { nodes: 1, clients: { count: 1, operations }, bounds: { clients: 1, requests: 3 } })
        .verdict;
    });

  it('repeats its request', () => expect(verdicts('open,lock,lock')).toEqual(['ok', 'violation', 'ok']));
  it('continues with its next request', () => expect(verdicts('open,lock,unlock')).toEqual(['ok', 'ok', 'violation']));
});

describe('a request that a node ignores while it starts', () => {
  const verdict = (wake, retry: boolean) => {
    const put = (node, { ref }) => void (node.volatile.seen.length > 0 && node.reply(ref, null));
    return explore({ ...wakes(wake), onRequest: { put } }, puts({ retry })).verdict;
  };

  it('is a deadlock if the client does not retry', () => expect(verdict(see('ready'), false)).toBe('violation'));
  it('is no deadlock if a retry would be served', () => expect(verdict(see('ready'), true)).toBe('ok'));
  it('is a deadlock if every retry is ignored too', () => expect(verdict(() => {}, true)).toBe('violation'));
});

it('a crash loses the writes that a protocol has not synced', () => {
  const saver = (waits: boolean) => ({
    durable: () => ({ isSaved: false }),
    ...wakes((node) => {
      node.durable.isSaved = true;
      node.sync();
      if (!waits) node.volatile.seen.push('acknowledged');
    }),
    onDisk: { synced: see('acknowledged'), failed() {} },
    invariants: [
      never(
        ({ durable, volatile }, own) => (own.was ||= volatile.seen.length > 0) && !durable.isSaved,
        () => ({}),
      ),
    ],
  });
  expect([true, false].map((waits) => explore(saver(waits), ONE_CRASH).verdict)).toEqual(['ok', 'violation']);
});

it('the bound on messages stops neither the starts nor a single large broadcast', () => {
  const flood = (node) => [1, 2, 3, 4, 5].forEach(() => node.broadcast({ type: 'Hello' }));
  const common = { onMessage: { Hello: see('hello') }, invariants: order('hello,hello') };
  expect([{ onStart: flood }, wakes(flood)].map((one) => explore({ ...common, ...one }).verdict)).toEqual([
    'violation',
    'violation',
  ]);
});

describe('a reduction that does not hold is switched off', () => {
  const greeted = { onStart: greetsFirst, onMessage: { Hello: (node, _, from) => void node.volatile.seen.push(from) } };

  it.each([{ sets: ['volatile.seen'] }, { ignored: ['volatile.seen.*'] }])('%j', (exploration) => {
    const { verdict, caveats } = explore({ ...greeted, exploration, invariants: order('n3,n2') });
    expect([verdict, caveats]).toEqual(['violation', expect.stringMatching(/volatile.seen.* does not hold/)]);
  });

  it('a counter that saturates too early', () => {
    const counter = wakes((node) => (node.volatile.count++, node.setTimer('wake', 1)));
    const exploration = { saturating: { 'volatile.count': 1 } };
    const definition = {
      ...counter,
      volatile: () => ({ count: 0 }),
      exploration,
      invariants: [never(({ volatile }) => volatile.count === 5)],
    };
    expect(explore(definition, { nodes: 1, bounds: { timeouts: 5 } }).verdict).toBe('violation');
  });

  const turns = (isWrong, memory) => ({
    ...wakes(see('done')),
    invariants: [never((node, own) => node.volatile.seen.length > 0 && isWrong(node.id, own), memory)],
  });
  const allTurns = { bounds: { timeouts: 3 } };

  it("the order of a set in an invariant's memory", () => {
    const isWrong = (id, done) => [...done.add(id)].join() === 'n2,n1,n3';
    const other = (id, done) => [...done.add(id)].join() === 'n1,n2,n3';
    expect(
      [isWrong, other].map(
        (one) =>
          explore(
            turns(one, () => new Set()),
            allTurns,
          ).verdict,
      ),
    ).toEqual(['violation', 'violation']);
  });

  it("symmetry, if an invariant's memory has a name inside a string", () => {
    const isWrong = (id, own) => (own.text += own.text.includes(id) ? '' : id) === 'n3n1n2';
    const { verdict, symmetry } = explore(
      { ...turns(isWrong, () => ({ text: '' })), exploration: { symmetric: true } },
      allTurns,
    );
    expect([verdict, symmetry.used]).toEqual(['violation', false]);
  });

  it.each(['n1', 'n2', 'n3'])('symmetry, if a final check singles out %s', (name) => {
    const atEnd = (_, world) =>
      world.nodes.some(({ id, volatile }) => id === `${name}` && volatile.seen.length > 0) ? 'wrong' : null;
    const definition = {
      onRequest: { put: (node, { ref }) => (see('put')(node), node.reply(ref, null)) },
      exploration: { symmetric: true },
    };
    const invariants = [{ ...never(() => false), atEnd }];
    expect(explore({ ...definition, invariants }, { ...puts(), nodes: 3, bounds: { requests: 1 } }).verdict).toBe(
      'violation',
    );
  });

  it('symmetry, if a reply or a message to oneself depends on a name', () => {
    const rank = (node) => node.members.indexOf(node.id);
    const replies = { onRequest: { put: (node, { ref }) => node.reply(ref, rank(node)) } };
    const own = { ...wakes((node) => node.send(node.id, { type: 'Own', rank: rank(node) })), onMessage: { Own() {} } };
    const exploration = { symmetric: true };
    const results = [explore({ ...replies, exploration }, { ...puts(), nodes: 3 }), explore({ ...own, exploration })];
    expect(results.map(({ symmetry }) => symmetry.reason)).toEqual(
      results.map(() => expect.stringContaining('renamed')),
    );
  });

  it('partial order, if an invariant counts the steps that change nothing', () => {
    const invariants = [
      never(
        (node, own) => node.id === 'n1' && ++own.steps === 3,
        () => ({ steps: 0 }),
      ),
    ];
    const { verdict, partialOrder } = explore({ onStart: greetsFirst, onMessage: { Hello() {} }, invariants });
    expect([verdict, partialOrder.used]).toEqual(['violation', false]);
  });
});

describe('there is no proof', () => {
  const twoSteps = (first, second) => ({
    volatile: () => ({ seen: [], kept: [] }),
    ...wakes((node) =>
      node.volatile.isLater ? second(node) : (first(node), (node.volatile.isLater = true), node.setTimer('wake', 1)),
    ),
  });
  const keeps = (value) => (node) => void (node.volatile.kept = value(node));
  const appends = (node) => void node.volatile.kept.push(1);
  const CONSTANT = [];

  it.each([
    ['another field', (node) => node.volatile.seen, 'volatile.seen and volatile.kept of n'],
    ['other nodes', () => CONSTANT, 'modifies volatile.kept, an object that other nodes or runs share'],
  ])('if a handler modifies an object that it shares with %s', (_, value, obstacle) => {
    expect(explore(twoSteps(keeps(value), appends)).obstacles).toContain(obstacle);
    expect(explore(twoSteps(keeps(value), () => {})).obstacles).toBe('');
    expect(
      explore(
        twoSteps(
          keeps((node) => clone(value(node))),
          appends,
        ),
      ).obstacles,
    ).toBe('');
  });

  it.each([
    ['a view', (node) => node, 'keeps a view of a node'],
    ['a list that a handler modifies', (node) => node.volatile.seen, 'modifies volatile.seen, which the invariant'],
    ['a copy', (node) => clone(node.volatile.seen), /^$/],
  ])("if an invariant's memory keeps %s", (_, kept, obstacle) => {
    const invariants = [
      never(
        (node, memory) => void (memory[node.id] ??= kept(node)),
        () => ({}),
      ),
    ];
    expect(explore({ ...wakes(see('wake')), invariants }).obstacles).toMatch(obstacle);
  });

  it.each([
    ['list', () => [], appends],
    ['byte array', () => Buffer.from([0]), (node) => void node.volatile.kept[0]++],
  ])("if an invariant's memory replaces its own %s with the node's equal one", (_, fresh, modify) => {
    const keep = ({ volatile }, memory) => void (volatile.isLater || (memory.kept = volatile.kept));
    const definition = {
      ...wakes((node) => (modify(node), void (node.volatile.isLater = true))),
      volatile: () => ({ kept: fresh() }),
      invariants: [never(keep, () => ({ kept: fresh() }))],
    };
    expect(explore(definition).obstacles).toContain('modifies volatile.kept, which the invariant');
  });

  describe.each([true, false])('if an equal state without sharing may come first (%s)', (side) => {
    const tosses = (node) => node.random.chance('coin', 0.5) === side;

    it('and other nodes share the object', () => {
      const either = keeps((node) => (tosses(node) ? CONSTANT : []));
      expect(explore(twoSteps(either, appends)).obstacles).toContain('an object that other nodes or runs share');
    });

    it('and an invariant keeps the object', () => {
      const steps = [
        (node) => tosses(node) && Object.assign(node.volatile, { kept: [], isShown: true }),
        (node) => (node.volatile.isShown = false),
        appends,
      ];
      const keep = ({ volatile }, memory) => void (volatile.isShown && (memory.kept = volatile.kept));
      const definition = {
        ...wakes((node) => (steps[node.volatile.step++]?.(node), node.setTimer('wake', 1))),
        volatile: () => ({ step: 0, kept: [], isShown: false }),
        invariants: [never(keep, () => ({}))],
      };
      expect(explore(definition, { nodes: 1, bounds: { timeouts: 3 } }).obstacles).toContain('which the invariant');
    });
  });

  it('if a handler keeps state outside its node', () => {
    let next = 0;
    expect(explore(wakes((node) => see(next++)(node))).obstacles).toContain('different results for the same input');
  });

  it('if a state is not plain data', () => {
    expect(explore(wakes(see(new URL('file:///a')))).obstacles).toContain('an instance of URL');
  });

  it('if the bounds cut off every run before its goal', () => {
    const exploration = { eventually: [{ name: 'done', holds: () => false }] };
    expect(explore({ ...wakes((node) => node.setTimer('wake', 1)), exploration }).obstacles).toContain(
      'reaches the goal "done"',
    );
  });
});

it('a result says that clocks stand still, if anything reads one', () => {
  const caveats = [(node) => node.monotonic(), () => 0].map(
    (read) => explore(wakes((node) => see(read(node))(node))).caveats,
  );
  expect(caveats).toEqual([expect.stringContaining('clocks stand still'), '']);
});

it.each([
  ['a restart does not reset a clock', { clocks: { resetOnRestart: true } }],
  ['swarm.requests is not used', { swarm: { requests: [{ request: 'put' }] } }],
  ['swarm.options is not used', { swarm: { options: { size: [1, 2] } } }],
])('a result says that %s, if the scenario asks for that', (caveat, fields) => {
  const definition = { ...wakes((node) => see(node.monotonic())(node)), options: { size: 1 }, onRequest: { put() {} } };
  expect([fields, {}].map((one) => explore(definition, one).caveats.includes(caveat))).toEqual([true, false]);
});
