import { describe, expect, it } from 'vitest';
import { defineProtocol, type Plain } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';

/* A conversion that rests on a guess may pass a history, but never fails one. */

type Exchange = readonly [request: string, args: Plain, reply: Plain];

/** Returns the verdict with the gaps of a serial run, or the message with which it is refused. */
function outcome(check: object, ...exchanges: Exchange[]): string {
  const answer = (node, { ref }) => node.reply(ref, exchanges[node.volatile.count++]![2]);
  const protocol = defineProtocol({
    name: 'replies',
    volatile: () => ({ count: 0 }),
    onRequest: Object.fromEntries(exchanges.map(([request]) => [request, answer])),
  });
  const script = exchanges.map(([request, args]) => ({ at: '0ms', client: 'c1', request, args }));
  const input = { name: 'test', summary: 'A test.', protocol, nodes: 1, until: '1s', script, check, finalReads: false };
  try {
    const { verdict, coverage } = runScenario(defineScenario(input as never), { seed: '1' });
    const gaps = coverage.filter(({ check: name, reason }) => reason !== null && name.startsWith('the '));
    return [verdict, ...gaps.map((gap) => `without ${gap.check}`)].join(' ');
  } catch (error) {
    return `refused: ${(error as Error).message}`;
  }
}

const linearizable = (model: string, more = {}) => ({ consistency: 'linearizable', model, ...more });

describe('a request that a workload does not know', () => {
  const counter = { workload: 'counter-bounds' };
  const add: Exchange = ['add', { value: 5 }, null];

  it('is listed if the history passes', () =>
    expect(outcome(counter, add, ['ping', {}, 'pong'], ['read', {}, 5])).toBe('ok without the replies to ping'));

  it('is refused if the history fails, unless it is left out', () => {
    const exchanges: Exchange[] = [add, ['increment', {}, null], ['read', {}, 6]];
    expect(outcome(counter, ...exchanges)).toContain('the check has no request increment (expected: add, read)');
    expect(outcome({ ...counter, leaveOut: ['increment'] }, ...exchanges)).toBe('violation');
  });

  it('is refused if it returns the data', () =>
    expect(outcome(counter, add, ['get', {}, 0], ['get', {}, 5], ['read', {}, 5])).toContain('no request get'));
});

describe('a further argument of a read', () => {
  const exchanges = (last: Plain): Exchange[] => [
    ['write', { table: 'a', value: 1 }, null],
    ['read', { table: 'a' }, 1],
    ['read', { table: 'b' }, last],
  ];

  it('is listed if the history passes', () =>
    expect(outcome(linearizable('kv'), ...exchanges(1))).toBe('ok without the argument table of read'));

  it('is refused if the history fails, unless it is declared not to matter', () => {
    expect(outcome(linearizable('kv'), ...exchanges(null))).toContain('the name key for an argument that selects');
    expect(outcome(linearizable('kv', { ignoreArgs: ['table'] }), ...exchanges(null))).toBe('violation');
  });
});

describe('a sole argument', () => {
  it.each([[[7]], [[{ element: 7 }]]])('is the element, in the reply %j', (reply) =>
    expect(outcome(linearizable('set'), ['add', { element: 7 }, null], ['read', {}, reply])).toBe('ok'),
  );

  it('is no amount if the read has it too', () =>
    expect(outcome(linearizable('counter'), ['increment', { id: 2 }, null], ['read', { id: 2 }, 1])).toContain(
      'the argument id of increment may be its value, or select the object',
    ));
});

describe('several arguments', () => {
  const outcomeOf = (reply: Plain) =>
    outcome(linearizable('queue'), ['enqueue', { job: 1, priority: 2 }, null], ['dequeue', {}, reply]);

  it('are one value', () =>
    expect([outcomeOf({ job: 1, priority: 2 }), outcomeOf({ job: 9, priority: 2 })]).toEqual(['ok', 'violation']));

  it('are refused if the replies have no records', () =>
    expect(outcomeOf(1)).toContain('expected: an argument named value'));
});

describe('the reply to an update', () => {
  const outcomeOf = (reply: Plain, read: Plain) =>
    outcome(
      linearizable('kv'),
      ['write', { value: 1 }, null],
      ['read', {}, 1],
      ['write', { value: 2 }, reply],
      ['read', {}, read],
    );

  it('may be false whether or not a write has taken effect', () =>
    expect([outcomeOf(false, 1), outcomeOf(false, 2), outcomeOf(false, 3)]).toEqual(['ok', 'ok', 'violation']));

  it('is a refusal if an enqueue gets false', () => {
    const full = (taken: Plain): Exchange[] => [
      ['enqueue', { value: 1 }, true],
      ['enqueue', { value: 2 }, false],
      ['dequeue', {}, 1],
      ['dequeue', {}, taken],
    ];
    expect([null, 2].map((taken) => outcome(linearizable('queue'), ...full(taken)))).toEqual(['ok', 'violation']);
  });

  it.each([['wrong version'], [{ ok: false }]])('is not taken for a success if it is %j', (reply) =>
    expect(outcomeOf(reply, 1)).toContain('which the check takes for a success'),
  );

  it('is a success otherwise', () => expect(outcomeOf('stored', 1)).toBe('violation'));
});

it('an echo may repeat all arguments', () => {
  const outcomeOf = (reply: Plain) => outcome({ workload: 'echo' }, ['echo', { value: 5 }, reply]);
  expect([5, { value: 5 }, { value: 6 }].map(outcomeOf)).toEqual(['ok', 'ok', 'violation']);
});
