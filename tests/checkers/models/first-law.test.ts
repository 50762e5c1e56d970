// A model behaves in the checker as it does when it is called directly. first-law.slow.test.ts tests generated models.

import { describe, expect, it } from 'vitest';
import { defineModel, linearizable } from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/index.js';

/** Returns a history in which the requests of each round overlap. A request is its name, its arguments and its reply. */
function inRounds(rounds: (readonly [string, object, unknown])[][]): HistoryEvent[] {
  return rounds
    .flatMap((round) => [
      ...round.map(([f, args], process) => ({ type: 'invoke', process, f, args })),
      ...round.map(([f, , reply], process) => ({ type: 'ok', process, f, reply })),
    ])
    .map((event, index) => ({ ...event, index, time: index, value: null }) as HistoryEvent);
}

describe('a set that 40 pairs of overlapping requests have filled', () => {
  const members = Array.from({ length: 80 }, (_, i) => i);
  const additions = members
    .filter((i) => i % 2 === 0)
    .map((i) => [i, i + 1].map((id) => ['add', { id }, null] as const));
  const check = (list: (set: Set<number>) => number[], reply: number[]) => {
    const requests = { add: (set, { id }) => void set.add(id), list };
    const model = defineModel({ init: () => new Set<number>(), reads: ['list'], requests });
    const history = inRounds([...additions, [['list', {}, reply]]]);
    return linearizable(history, model, { budget: { steps: 5_000 } }).verdict;
  };
  const sorted = (set: Set<number>): number[] => [...set].sort((a, b) => a - b);

  it('is decided if the machine does not use its order', () => {
    expect(check(sorted, members)).toBe('ok');
    expect(check(sorted, members.slice(1))).toBe('violation');
  });

  it('is no violation if the machine replies with one of its 2⁴⁰ orders', () => {
    const eachPairSwapped = members.map((i) => i ^ 1);
    expect(check((set) => [...set], eachPairSwapped)).toBe('undecided');
  });
});

describe('a machine is refused with its name and line', () => {
  const history = inRounds([[['take', {}, 1]], [['take', {}, 2]]]);
  const check = (fields: object) => () => {
    const counter = { name: 'tickets', init: () => ({ last: 0 }), requests: { take: (state) => ++state.last } };
    return linearizable(history, defineModel({ ...counter, ...fields }), { evidence: true }).verdict;
  };
  const take = (request: (state) => unknown): object => ({ requests: { take: request } });
  const fail = (): never => {
    throw new Error('busy');
  };
  class Counter {
    last = 0;
  }
  let outside = 0;

  it('unless it is correct', () => expect(check({})()).toBe('ok'));

  it.each([
    ['in model tickets, state is an instance of the class Counter', { init: () => new Counter() }],
    ['state.jobs[0] is an instance of the class Date', take((state) => void (state.jobs = [new Date(0)]))],
    ['state.next is a function', { init: () => ({ last: 0, next: () => 1 }) }],
    [
      'state is a record with the accessor last',
      { init: () => Object.defineProperty({}, 'last', { get: fail, enumerable: true }) },
    ],
    ['state is a list with the field last', { init: () => Object.assign([], { last: 0 }) }],
    ['the request take of model tickets returned a promise', take(async () => fail())],
    ['init of model tickets returned a promise', { init: async () => ({ last: 0 }) }],
    ['model tickets throws Error: busy in init', { init: fail }],
    ['model tickets throws Error: busy in show', { ...take(() => 0), show: fail }],
    ['model tickets throws Error: busy for take', take(fail)],
    ['take of model tickets has a reply that no node can send', take(() => new Counter())],
    ['take of model tickets changes the state, but is listed in reads', { reads: ['take'] }],
    ['changes the state, and then refuses (busy)', { refusals: ['busy'], ...take((state) => ++state.last && fail()) }],
    ['depends on more than its state and its arguments', take(() => ++outside)],
  ])('if %s', (message, fields) => {
    expect(check(fields)).toThrow(message);
    expect(check(fields)).toThrow(/^\S*first-law\.test\.ts:\d+:\d+: /);
  });
});

it('a refusal is compared by the longest reason that it begins with', () => {
  const get = (): never => {
    throw new Error('not found yet');
  };
  const model = defineModel({ init: () => ({}), refusals: ['not found', 'not found yet'], requests: { get } });
  const [call, end] = inRounds([[['get', {}, undefined]]]);
  const verdictFor = (error: string) => linearizable([call!, { ...end!, type: 'fail', error }], model).verdict;
  expect(verdictFor('not found yet: retry')).toBe('ok');
  expect(verdictFor('not found')).toBe('violation');
});

it('a machine gets an absent argument as absent, and a null as null', () => {
  const patch = (row, args): void => void ('value' in args && (row.value = args.value));
  const model = defineModel({ init: () => ({ value: 1 }), byKey: true, requests: { patch, get: (row) => row.value } });
  const verdictFor = (last: unknown) => {
    const rounds = [[['patch', {}, null]], [['get', {}, 1]], [['patch', { value: null }, null]], [['get', {}, last]]];
    return linearizable(inRounds(rounds as never), model).verdict;
  };
  expect(verdictFor(null)).toBe('ok');
  expect(verdictFor(1)).toBe('violation');
});
