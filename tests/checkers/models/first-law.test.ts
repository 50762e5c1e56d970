// A model behaves in the checker as it does when it is called directly.

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  certificateFault,
  consistency,
  defineModel,
  historyFor,
  linearizable,
  OnlineLinearizability,
} from '../../../checkers/index.js';
import type { HistoryEvent } from '../../../engine/index.js';
import { ARGUMENTS, completionOf, machineOf, recipePairs, REQUESTS } from './generated-machines.js';

/** Each move lets a client send its request, lets the node execute it, or delivers or loses the reply. */
const schedules = fc.array(
  fc.record({
    client: fc.nat(2),
    f: fc.constantFrom(...REQUESTS),
    args: fc.constantFrom(...ARGUMENTS),
    isLost: fc.nat(9).map((n) => n === 0),
  }),
  { minLength: 15, maxLength: 24 },
);

/** Returns the history of one node that runs the machine. */
function historyOf(machine, moves): HistoryEvent[] {
  const state = machine.init();
  const open = new Map();
  const events = [];
  for (const [process, { client, f, args, isLost }] of moves.entries()) {
    const request = open.get(client);
    if (request === undefined) {
      open.set(client, { process, f, args });
      events.push({ type: 'invoke', process, f, args });
    } else if (request.end === undefined) request.end = completionOf(machine, state, request);
    else {
      open.delete(client);
      events.push({ process: request.process, f: request.f, ...(isLost ? { type: 'info' } : request.end) });
    }
  }
  return events.map((event, index) => ({ ...event, index, time: index, value: null }));
}

/** Tries every order. It never copies or compares a state, but calls the machine again from its start. */
function hasOrder(machine, history: HistoryEvent[]): boolean {
  const operations = history
    .filter(({ type }) => type === 'invoke')
    .map((call) => ({
      call,
      end: history.find(({ type, process }) => process === call.process && (type === 'ok' || type === 'fail')),
    }));
  const fitsLast = (order): boolean => {
    const state = machine.init();
    const { reply, error } = order.map(({ call }) => completionOf(machine, state, call)).at(-1);
    const { end } = order.at(-1);
    return end === undefined || JSON.stringify([reply, error]) === JSON.stringify([end.reply, end.error]);
  };
  const canFinish = (order): boolean => {
    const left = operations.filter((operation) => !order.includes(operation));
    const firstEnd = Math.min(...left.map(({ end }) => end?.index ?? Infinity));
    if (firstEnd === Infinity) return true;
    const orders = left.filter(({ call }) => call.index < firstEnd).map((next) => [...order, next]);
    return orders.some((longer) => fitsLast(longer) && canFinish(longer));
  };
  return canFinish([]);
}

/** The same specification, as steps that change their states in place. */
function stepsOf(machine) {
  const step = (state, operation) => {
    const { reply, error } = completionOf(machine, state, { f: operation.f, args: operation.args });
    const isRight = JSON.stringify([reply, error]) === JSON.stringify([operation.output, operation.error]);
    return operation.outcome === 'unknown' || isRight ? [state] : [];
  };
  const operations = Object.fromEntries(REQUESTS.map((f) => [f, { step, observed: () => true }]));
  return { init: machine.init, operations };
}

describe.each([
  ['a state machine', (machine) => defineModel(machine)],
  ['steps', (machine) => defineModel(stepsOf(machine))],
])('a generated model, as %s,', (_, define) => {
  function verdictsOf(machine, events: HistoryEvent[]): string[] {
    const model = define(machine);
    const history = historyFor(model, events);
    const result = linearizable(history, model, { evidence: true });
    expect(certificateFault(history, model, result)).toBeUndefined();
    const online = new OnlineLinearizability(model);
    return [result.verdict, history.map((event) => online.feed(event)).at(-1)!];
  }

  it('accepts its own histories', async () => {
    const accepts = fc.property(recipePairs, schedules, ({ right }, moves) => {
      const machine = machineOf(right);
      const history = historyOf(machine, moves);
      expect(verdictsOf(machine, history)).toEqual(['ok', 'ok']);
      const model = define(machine);
      expect(consistency(historyFor(model, history), model, { levels: ['sequential'] }).verdict).toBe('ok');
    });
    await fc.assert(accepts, { seed: 1, numRuns: 250 });
  });

  it('agrees with a brute-force search if the node changes one request', async () => {
    const counts = { ok: 0, violation: 0 };
    const agrees = fc.property(recipePairs, schedules, ({ right, changed }, moves) => {
      const history = historyOf(machineOf(changed), moves);
      const verdict = hasOrder(machineOf(right), history) ? 'ok' : 'violation';
      counts[verdict]++;
      expect(verdictsOf(machineOf(right), history)).toEqual([verdict, verdict]);
    });
    await fc.assert(agrees, { seed: 1, numRuns: 250 });
    expect(Math.min(counts.ok, counts.violation)).toBeGreaterThan(50);
  });
});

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
