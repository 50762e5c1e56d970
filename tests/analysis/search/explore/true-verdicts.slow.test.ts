import { describe, expect, it } from 'vitest';
import { clone, defineProtocol, invariant, ms } from '../../../../engine/index.js';
import { defineScenario } from '../../../../harness/index.js';
import { confirm, startingRepro } from '../../../../analysis/search/explore/confirm/confirm.js';
import { buildModel } from '../../../../analysis/search/explore/model/build-model.js';
import { searchToEnd } from './search-to-end.js';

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
const wakesRepeatedly = (wake) =>
  wakes((node) => {
    wake(node);
    node.setTimer('wake', 1);
  });
/** Returns a request handler that records a word, and then answers. */
const serves =
  (word, answer = (node, { ref }) => node.reply(ref, null)) =>
  (node, request) => {
    node.volatile.seen.push(word);
    answer(node, request);
  };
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
      onStart(node) {
        node.durable.isWrong = false;
        node.setTimer('wake', ms(10));
      },
      onTimer: {
        wake(node) {
          node.durable.isWrong = true;
          node.halt('done');
        },
      },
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
    expect(explore(jobs('hello,hello')).verdict).toBe('violation');
    expect(explore(jobs('hello,pong')).verdict).toBe('ok');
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
    onRequest: { put: (node, request) => serves(request.args.id)(node, request) },
    invariants: order(wrong),
  });

  it('have requests that overtake each other', () => {
    expect(explore(server('2,1'), puts()).verdict).toBe('violation');
  });

  it('retry if the scenario says so, and an old attempt can arrive after the next request', () => {
    expect(explore(server('1,2,1'), puts()).verdict).toBe('ok');
    expect(explore(server('1,2,1'), puts({ retry: true })).verdict).toBe('violation');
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
  const onRequest = { open: serves('open'), lock: serves('lock', answer), unlock: serves('unlock') };
  const exploration = { unchecked: { deadlock: 'no reply' } };

  function verdict(next: string, wrong: string) {
    const operations = [{ request: 'open', then: [{ request: 'lock', [key]: next }, { request: 'unlock' }] }];
    const input = { nodes: 1, clients: { count: 1, operations }, bounds: { clients: 1, requests: 3 } };
    return explore({ onRequest, invariants: order(wrong), exploration }, input).verdict;
  }

  const verdicts = (wrong: string) =>
    Object.fromEntries(['restart', 'repeat', 'continue'].map((next) => [next, verdict(next, wrong)]));

  it('repeats its request', () => {
    expect(verdicts('open,lock,lock')).toEqual({ restart: 'ok', repeat: 'violation', continue: 'ok' });
  });

  it('continues with its next request', () => {
    expect(verdicts('open,lock,unlock')).toEqual({ restart: 'ok', repeat: 'ok', continue: 'violation' });
  });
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
  const saver = ({ waits }) => ({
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
  expect(explore(saver({ waits: true }), ONE_CRASH).verdict).toBe('ok');
  expect(explore(saver({ waits: false }), ONE_CRASH).verdict).toBe('violation');
});

it('the bound on messages stops neither the starts nor a single large broadcast', () => {
  const flood = (node) => [1, 2, 3, 4, 5].forEach(() => node.broadcast({ type: 'Hello' }));
  const common = { onMessage: { Hello: see('hello') }, invariants: order('hello,hello') };
  expect(explore({ ...common, onStart: flood }).verdict).toBe('violation');
  expect(explore({ ...common, ...wakes(flood) }).verdict).toBe('violation');
});

describe('a reduction that does not hold is switched off', () => {
  const greeted = { onStart: greetsFirst, onMessage: { Hello: (node, _, from) => void node.volatile.seen.push(from) } };

  it.each([{ sets: ['volatile.seen'] }, { ignored: ['volatile.seen.*'] }])('%j', (exploration) => {
    const { verdict, caveats } = explore({ ...greeted, exploration, invariants: order('n3,n2') });
    expect(verdict).toBe('violation');
    expect(caveats).toMatch(/volatile.seen.* does not hold/);
  });

  it('a counter that saturates too early', () => {
    const counter = wakesRepeatedly((node) => node.volatile.count++);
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

  it.each(['n2,n1,n3', 'n1,n2,n3'])("the order %s of a set in an invariant's memory", (wrong) => {
    const isWrong = (id, done) => [...done.add(id)].join() === wrong;
    const definition = turns(isWrong, () => new Set());
    expect(explore(definition, allTurns).verdict).toBe('violation');
  });

  it("symmetry, if an invariant's memory has a name inside a string", () => {
    const isWrong = (id, own) => (own.text += own.text.includes(id) ? '' : id) === 'n3n1n2';
    const definition = { ...turns(isWrong, () => ({ text: '' })), exploration: { symmetric: true } };
    expect(explore(definition, allTurns)).toMatchObject({ verdict: 'violation', symmetry: { used: false } });
  });

  it.each(['n1', 'n2', 'n3'])('symmetry, if a final check singles out %s', (name) => {
    const atEnd = (_, world) =>
      world.nodes.some(({ id, volatile }) => id === `${name}` && volatile.seen.length > 0) ? 'wrong' : null;
    const definition = {
      onRequest: { put: serves('put') },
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
    expect(explore({ ...replies, exploration }, { ...puts(), nodes: 3 }).symmetry.reason).toContain('renamed');
    expect(explore({ ...own, exploration }).symmetry.reason).toContain('renamed');
  });

  it('partial order, if an invariant counts the steps that change nothing', () => {
    const invariants = [
      never(
        (node, own) => node.id === 'n1' && ++own.steps === 3,
        () => ({ steps: 0 }),
      ),
    ];
    const result = explore({ onStart: greetsFirst, onMessage: { Hello() {} }, invariants });
    expect(result).toMatchObject({ verdict: 'violation', partialOrder: { used: false } });
  });
});

describe('there is no proof', () => {
  const twoSteps = (first, second) => ({
    volatile: () => ({ seen: [], kept: [] }),
    ...wakes((node) => {
      if (node.volatile.isLater) return second(node);
      first(node);
      node.volatile.isLater = true;
      node.setTimer('wake', 1);
    }),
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
    const keepsCopy = keeps((node) => clone(value(node)));
    expect(explore(twoSteps(keepsCopy, appends)).obstacles).toBe('');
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
      ...wakes((node) => {
        modify(node);
        node.volatile.isLater = true;
      }),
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
        ...wakesRepeatedly((node) => steps[node.volatile.step++]?.(node)),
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
  expect(explore(wakes((node) => see(node.monotonic())(node))).caveats).toContain('clocks stand still');
  expect(explore(wakes(see(0))).caveats).toBe('');
});

it.each([
  ['a restart does not reset a clock', { clocks: { resetOnRestart: true } }],
  ['swarm.requests is not used', { swarm: { requests: [{ request: 'put' }] } }],
  ['swarm.options is not used', { swarm: { options: { size: [1, 2] } } }],
])('a result says that %s, if the scenario asks for that', (caveat, fields) => {
  const definition = { ...wakes((node) => see(node.monotonic())(node)), options: { size: 1 }, onRequest: { put() {} } };
  expect(explore(definition, fields).caveats).toContain(caveat);
  expect(explore(definition).caveats).not.toContain(caveat);
});
