import { describe, expect, it } from 'vitest';
import {
  ms,
  Simulation,
  type ClientsConfig,
  type ClientSession,
  type OperationSpec,
  type ScriptedOperation,
  type SimulationConfig,
} from '../../../engine/index.js';
import { assertReplaysIdentically, assertSameAtBothSpeeds, assertTravelsInTime } from '../../laws/index.js';
import { probe, quiet, runQuiet } from '../probe.js';

const desk = probe({
  volatile: () => ({ tickets: 0 }),
  onRequest: {
    take: (node, { ref }) => node.reply(ref, { number: ++node.volatile['tickets'] }),
    show: (node, { ref, args }) => node.reply(ref, args),
    where: (node, { ref }) => node.reply(ref, node.id),
    refuse: (node, { ref }) => node.fail(ref, 'no'),
    never: () => undefined,
    onlyAtN3: (node, { ref }) => (node.id === 'n3' ? node.reply(ref, node.id) : node.redirect(ref, null)),
  },
});

const LATENCY = ms(1);
const THINK = ms(10);

function configOf(clients: Partial<ClientsConfig>, more: Partial<SimulationConfig> = {}) {
  return {
    protocol: desk,
    nodes: 3,
    until: ms(400),
    network: { latency: { constant: LATENCY } },
    clients: { count: 1, operations: [], think: { constant: THINK }, timeout: ms(50), ...clients },
    ...more,
  };
}

const sent = (session: ClientSession, more: Partial<ClientsConfig> = {}): readonly ScriptedOperation[] =>
  runQuiet(configOf({ session, ...more })).operations;

const showsOldTicket: ClientSession = function* (client) {
  const first = yield* client.request('take', {}, { target: 'n1' });
  yield* client.request('take', {}, { target: 'n1' });
  if (first.outcome !== 'ok') return;
  yield* client.sleep(ms(client.random.integer('wait', 0, 30)));
  yield* client.request('show', { key: client.key, ticket: first.value.number, id: client.unique() });
};

describe('a session', () => {
  it('keeps an old reply, and starts again when it returns', () => {
    const shown = sent(showsOldTicket).filter(({ request }) => request === 'show');
    expect(shown.slice(0, 2).map(({ args }) => args)).toEqual([
      { key: 'x', ticket: 1, id: 1 },
      { key: 'x', ticket: 3, id: 2 },
    ]);
  });

  it('gets each kind of outcome, also from a yield without a star', () => {
    const outcomes: unknown[] = [];
    sent(function* (client) {
      for (const request of ['where', 'refuse', 'never'])
        outcomes.push(yield client.request(request, {}, { target: 'n2' }));
    });
    expect(outcomes.slice(0, 3)).toEqual([
      { outcome: 'ok', value: 'n2' },
      { outcome: 'failed', reason: 'no' },
      { outcome: 'unknown', reason: 'timed out' },
    ]);
  });

  it('thinks before a request, unless it has slept', () => {
    const times = sent(function* (client) {
      yield* client.request('where', {});
      yield* client.sleep(ms(20));
      yield* client.sleep(ms(5));
      yield* client.request('where', {});
      yield* client.sleep(0);
    }).map(({ at }) => at);
    const gaps = times.slice(1, 3).map((at, i) => at - times[i]! - 2 * LATENCY);
    expect({ first: times[0], gaps }).toEqual({ first: THINK, gaps: [ms(25), 0] });
  });

  it('chooses among the nodes', () => {
    const targets = sent(function* (client) {
      yield* client.request('where', {}, { target: client.random.pick('node', client.nodes.slice(1)) });
    }).map(({ target }) => target);
    expect(new Set(targets)).toEqual(new Set(['n2', 'n3']));
  });

  it('may stay idle in some clients', () => {
    const session: ClientSession = function* (client) {
      yield* client.id === 'c2' ? client.request('where', {}) : client.sleep(ms(1));
    };
    expect(new Set(sent(session, { count: 3 }).map(({ client }) => client))).toEqual(new Set(['c2']));
  });

  it('draws a key for each start, and unique values across clients', () => {
    const session: ClientSession = function* (client) {
      yield* client.request('show', { keys: [client.key], id: client.unique() });
      yield* client.request('show', { keys: [client.key], id: client.unique() });
    };
    const all = sent(session, { count: 2, keys: 3 });
    const argsOf = (operations: typeof all) => operations.map(({ args }) => args as { keys: [string]; id: number });
    const keys = argsOf(all.filter(({ client }) => client === 'c1')).map(({ keys: [key] }) => key);
    expect(new Set(keys)).toEqual(new Set(['x', 'y', 'z']));
    expect(keys.filter((key, i) => i % 2 === 1 && key !== keys[i - 1])).toEqual([]);
    expect(new Set(argsOf(all).map(({ id }) => id)).size).toBe(all.length);
  });

  it('cannot change the history, and its strings are not placeholders', () => {
    const session: ClientSession = function* (client) {
      const args = { text: '$unique' };
      const shown = yield* client.request('show', args);
      args.text = 'changed';
      if (shown.outcome === 'ok') shown.value.text = 'changed';
    };
    const [invoked, answered] = runQuiet(configOf({ session })).history;
    expect([invoked!.args, answered!.reply]).toEqual([{ text: '$unique' }, { text: '$unique' }]);
  });

  it('obeys the laws of runs', () => {
    const config = quiet(configOf({ session: showsOldTicket, count: 3, keys: 2 }, { until: ms(1_500) }));
    assertSameAtBothSpeeds(config, ['1', '2']);
    assertReplaysIdentically(config);
    assertTravelsInTime(config, 5);
  });
});

describe('the entries of a session in a script', () => {
  const entry = (request: string, session = {}, at = 0): ScriptedOperation => ({ at, client: 'c1', request, session });
  const follow = (script: readonly ScriptedOperation[]): readonly ScriptedOperation[] =>
    runQuiet(configOf({}, { session: showsOldTicket, script })).operations;
  const ONE_ROUND = [entry('take'), entry('take'), entry('show', { wait: [30], $key: [1], $unique: [7] })];

  it('repeat a random run', () => {
    const original = sent(showsOldTicket, { count: 2, keys: 3 });
    const script = original.map(({ args: _, ...rest }) => rest);
    expect(runQuiet(configOf({ count: 2 }, { session: showsOldTicket, script })).operations).toEqual(original);
  });

  it('give the session its choices, and wait for its sleep', () => {
    expect(follow(ONE_ROUND).at(-1)).toMatchObject({ at: 4 * LATENCY + ms(30), args: { key: 'y', ticket: 1, id: 7 } });
  });

  it('are skipped if the session would send something else', () => {
    const script = [entry('show'), entry('take'), entry('show'), entry('take')];
    expect(follow(script).map(({ request }) => request)).toEqual(['take', 'take']);
  });

  it('cannot give an impossible choice, another target, or one unique value twice', () => {
    const edited = [{ ...entry('take'), target: 'n2' }, entry('take'), entry('show', { wait: [999], $unique: [7] })];
    const [, , , take, , show] = follow([...ONE_ROUND, ...edited]);
    expect(take!.target).toBe('n1');
    expect(show!.session).toMatchObject({ wait: [15], $key: [0] });
    expect((show!.args as { id: number }).id).toBeGreaterThan(7);
  });
});

describe('the target of an operation', () => {
  const answerers = (operation: OperationSpec): Set<unknown> => {
    const { history } = runQuiet(configOf({ operations: [operation], target: 'sticky', timeout: ms(200) }));
    return new Set(history.filter(({ type }) => type !== 'invoke').map(({ f, reply }) => `${f} ${reply}`));
  };

  it('replaces the policy for that request only', () => {
    expect(answerers({ request: 'where', target: 'n2' })).toEqual(new Set(['where n2']));
    expect(answerers({ request: 'where', target: ['n2', 'n3'] })).toEqual(new Set(['where n2', 'where n3']));
    const both = answerers({ request: 'onlyAtN3', target: 'n3', then: [{ request: 'where' }] });
    expect(both).toEqual(new Set(['onlyAtN3 n3', 'where n1']));
  });

  it('goes round its list after a redirect', () => {
    const operations = [{ request: 'onlyAtN3', target: ['n1', 'n2'] }];
    const { trace } = runQuiet(configOf({ operations, operationsMax: 1, timeout: ms(300) }, { trace: 'events' }));
    const asked = [...trace!.events(['send'])].filter(({ node }) => node === 'c1').map(({ peer }) => peer);
    const [first, second] = asked;
    expect(new Set([first, second])).toEqual(new Set(['n1', 'n2']));
    expect(asked.slice(0, 4)).toEqual([first, second, first, second]);
  });
});

describe('an exception in a session', () => {
  const failsAtThirdTicket: ClientSession = function* (client) {
    const taken = yield* client.request('take', {}, { target: 'n1' });
    if (taken.outcome === 'ok' && taken.value.number === 3) throw new RangeError('sold out');
  };
  const violation = {
    property: 'no-exceptions',
    node: 'c1',
    message: 'the session of c1 threw RangeError: sold out',
    stack: [{ file: expect.stringContaining('sessions.test.ts') as string }],
  };
  const resultOf = (clients: Partial<ClientsConfig>, more: Partial<SimulationConfig> = {}) =>
    new Simulation({ ...configOf(clients, more), seed: '1' }).run();

  it('is a violation, with its line', () => {
    expect(resultOf({ session: failsAtThirdTicket }).violations).toMatchObject([violation]);
  });

  it('is a violation after the last entry of a script too', () => {
    const { operations } = resultOf({ session: failsAtThirdTicket });
    const follow = (script: readonly ScriptedOperation[]) => resultOf({}, { session: failsAtThirdTicket, script });
    expect(follow(operations).violations).toMatchObject([violation]);
    expect(follow(operations.slice(0, 2)).violations).toEqual([]);
  });

  it('is a violation before the first request', () => {
    const session: ClientSession = function* (client) {
      yield* client.sleep(JSON.parse('') as number);
    };
    expect(resultOf({ session })).toMatchObject({ ending: 'violation', violations: [{ property: 'no-exceptions' }] });
  });
});

describe('a mistake in a session', () => {
  const HERE = String.raw`sessions\.test\.ts:\d+:\d+: the session of c1 `;
  // These functions break the types on purpose.
  // oxlint-disable-next-line typescript/no-explicit-any
  const MISTAKES: readonly (readonly [string, (client: any) => unknown, string])[] = [
    [
      'forgets a yield',
      function* (client) {
        client.sleep(5);
        yield* client.request('take');
      },
      String.raw`calls client.sleep\(…\) without yielding it`,
    ],
    [
      'forgets the last yield',
      function* (client) {
        yield* client.sleep(5);
        client.request('take');
      },
      String.raw`calls client.request\('take', …\) without`,
    ],
    [
      'returns at once',
      function* () {
        yield* [];
      },
      'returns before it has yielded anything',
    ],
    [
      'yields a helper',
      function* (client) {
        yield showsOldTicket(client);
      },
      'yields a generator',
    ],
    [
      'never lets time pass',
      function* (client) {
        yield* client.sleep(0);
      },
      'sleeps 100000 times without sending',
    ],
    ['is no generator', (client) => void client.request('take'), 'returns undefined, and not a generator'],
    ['is async', () => Promise.reject(new Error('late')), 'returns a promise, and not a generator'],
    [
      'names an unknown request',
      function* (client) {
        yield* client.request('tak');
      },
      `${HERE}sends the unknown request "?tak"?; .* take, show`,
    ],
    [
      'names an unknown node',
      function* (client) {
        yield* client.request('take', {}, { target: ['n1', 'n4'] });
      },
      `${HERE}.*expected one of n1, n2, n3, got "?n4`,
    ],
    [
      'has an unknown option',
      function* (client) {
        yield* client.request('take', {}, { to: 'n1' });
      },
      `${HERE}.*expected { target`,
    ],
    [
      'sends a function',
      function* (client) {
        yield* client.request('show', { call: () => 1 });
      },
      `${HERE}.*not plain data: .*args.call`,
    ],
    [
      'sleeps for a string',
      function* (client) {
        yield* client.sleep('5ms');
      },
      `${HERE}sleeps for "?5ms`,
    ],
    [
      'draws without a label',
      function* (client) {
        yield* client.sleep(client.random.integer(1, 5));
      },
      `${HERE}.*expected a label`,
    ],
  ];

  it.each(MISTAKES)('is reported if it %s', (_, session, message) => {
    expect(() => sent(session as ClientSession)).toThrow(
      expect.objectContaining({ code: 'session', message: expect.stringMatching(message) }),
    );
  });

  it('is reported if it uses outside state, once it has to run again', () => {
    let starts = 0;
    const session: ClientSession = function* (client) {
      yield* client.request('show', { starts: ++starts });
      yield* client.request('take', {});
    };
    const script = ['show', 'where', 'take'].map((request) => ({ at: 0, client: 'c1', request, session: {} }));
    expect(() => runQuiet(configOf({}, { session, script }))).toThrow('took another course when it was run again');
  });
});
