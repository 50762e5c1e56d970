import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodePlain, encodePlain } from '../../../checkers/history/plain-values.js';
import {
  certificateFault,
  consistency,
  defineModel,
  linearizable,
  queue,
  readHistory,
  writeJepsen,
  writeJsonl,
} from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';

type Call = readonly [process: number, f: string, input?: Value, output?: Value, more?: object];

/** Returns a history in which each operation ends before the next begins. They are 200 µs apart. */
const serial = (...calls: Call[]): HistoryEvent[] =>
  calls.flatMap(([process, f, input = null, output = null, more = {}], i) => [
    { index: 2 * i, time: 200 * i, process, f, value: input, ...more, type: 'invoke' as const },
    { index: 2 * i + 1, time: 200 * i + 1, type: 'ok' as const, process, f, value: output, ...more },
  ]);

describe('a step', () => {
  const lock = defineModel<unknown>({
    init: () => null,
    operations: {
      acquire: { step: (holder, { process }) => (holder === null ? [process] : []) },
      release: { step: (holder, { process }) => (holder === process ? [null] : []) },
    },
  });

  it.each([
    [0, 'ok'],
    [1, 'violation'],
  ])('sees the real process: a release by %i is %s', (process, verdict) => {
    const history = serial([0, 'acquire'], [0, 'release'], [0, 'acquire'], [process, 'release']);
    const result = linearizable(history, lock, { evidence: true });
    expect(result.verdict).toBe(verdict);
    expect(certificateFault(history, lock, result)).toBeUndefined();
    for (const level of ['sequential', 'strict-linearizable'] as const)
      expect(consistency(history, lock, { levels: [level] }).verdict).toBe(verdict);
  });

  it('sees the real times', () => {
    const lease = defineModel({
      init: () => -1,
      operations: { acquire: { step: (expiry, op) => (op.returnedAt! >= expiry ? [op.invokedAt + 100] : []) } },
    });
    expect(linearizable(serial([0, 'acquire'], [1, 'acquire'], [0, 'acquire']), lease).verdict).toBe('ok');
  });

  it('may change its state in place', () => {
    const tickets = defineModel({
      init: () => ({ last: 0 }),
      operations: { take: { step: (state, { output }) => (++state.last === output ? [state] : []) } },
    });
    const [call0, end0, call1, end1] = serial([0, 'take', null, 2], [1, 'take', null, 1]);
    const overlapping = [call0!, call1!, end0!, end1!].map((event, index) => ({ ...event, index }));
    expect(linearizable(overlapping, tickets).verdict).toBe('ok');
  });

  it.each([
    [() => true, 'the step of take in model own returned true; expected a list of the possible next states'],
    [(_, { output }) => [output.number], /model own throws TypeError.* for take/],
  ])('gets a clear error for its mistake', (step, message) => {
    const model = defineModel({ init: () => 0, operations: { take: { step } } } as never);
    expect(() => linearizable(serial([0, 'take']), model)).toThrow(message);
  });
});

describe('a state machine', () => {
  const machine = {
    init: () => ({ revision: 0, chosen: false }),
    requests: {
      put: (state) => ++state.revision,
      choose(state) {
        if (state.chosen) throw new Error('already chosen by someone');
        state.chosen = true;
      },
    },
  };

  it('has one state for all keys, unless it has byKey', () => {
    const history = serial([0, 'put', 1, 1, { key: 'x' }], [0, 'put', 1, 2, { key: 'y' }]);
    expect(linearizable(history, defineModel(machine)).verdict).toBe('ok');
    expect(linearizable(history, defineModel({ ...machine, byKey: true })).verdict).toBe('violation');
  });

  it('compares the refusals that it lists, and ignores other failures', () => {
    const model = defineModel({ ...machine, refusals: ['already chosen'] });
    const refused = (error: string): Call => [0, 'choose', null, null, { type: 'fail', error }];
    const verdictOf = (...calls: Call[]) => linearizable(serial(...calls), model).verdict;
    expect(verdictOf([0, 'choose'], refused('already chosen'))).toBe('ok');
    expect(verdictOf(refused('already chosen'), [0, 'choose'])).toBe('violation');
    expect(verdictOf(refused('not the leader'), [0, 'choose'])).toBe('ok');
    expect(verdictOf([0, 'choose'], [0, 'choose'])).toBe('violation');
  });

  it('asks for a refusal to be listed', () =>
    expect(() => linearizable(serial([0, 'choose'], [0, 'choose']), defineModel(machine))).toThrow(
      expect.objectContaining({ hint: 'If that is a refusal, list it in refusals.' }),
    ));

  it.each([
    [{ init: () => 0 }, 'model own has neither requests nor operations'],
    [{ requests: {} }, 'expected init to be a function'],
    [{ ...machine, reads: ['get'] }, 'reads has get, expected one of put, choose'],
  ])('is refused if it is malformed', (definition, message) =>
    expect(() => defineModel(definition as never)).toThrow(message),
  );

  it.each([
    [{ rows: [{ value: null }] }, 'ok'],
    [{ rows: [{}] }, 'ok'],
    [{ rows: [{ value: 0 }] }, 'violation'],
    [{ rows: [] }, 'violation'],
  ])('with an undefined field takes the reply %j as %s', (reply, verdict) => {
    const own = defineModel({ init: () => ({}), requests: { get: () => ({ rows: [{ value: undefined }] }) } });
    expect(linearizable(serial([0, 'get', null, reply]), own).verdict).toBe(verdict);
  });

  it('agrees with the built-in queue on concurrent histories with unknown outcomes', async () => {
    const own = defineModel({
      init: () => [] as unknown[],
      requests: { enqueue: (items, { value }) => void items.push(value), dequeue: (items) => items.shift() },
    });
    const move = fc.record({ process: fc.nat(2), isPut: fc.boolean(), value: fc.nat(2), isLost: fc.nat(5) });
    const verdicts = new Set<string>();
    const agree = fc.property(fc.array(move, { maxLength: 14, size: 'max' }), (moves) => {
      const open = new Map<number, HistoryEvent>();
      const history = moves.map(({ process, isPut, value, isLost }, index): HistoryEvent => {
        const call = open.get(process);
        const event = { index, time: index, process: index, type: 'invoke', f: isPut ? 'enqueue' : 'dequeue' } as const;
        if (call === undefined) return open.set(process, { ...event, value: isPut ? value + 1 : null }).get(process)!;
        open.delete(process);
        return {
          ...call,
          index,
          type: isLost === 0 ? 'info' : 'ok',
          value: call.value ?? (value === 0 ? null : value),
        };
      });
      const { verdict } = linearizable(history, queue);
      verdicts.add(verdict);
      expect(linearizable(history, own).verdict).toBe(verdict);
    });
    await fc.assert(agree, { seed: 1, numRuns: 500 });
    expect(verdicts).toEqual(new Set(['ok', 'violation']));
  });
});

describe('maps, sets and bytes', () => {
  const { plain } = fc.letrec((tie) => ({
    plain: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(fc.integer(), fc.string(), fc.boolean(), fc.constant(null), fc.uint8Array({ maxLength: 3 })),
      fc.array(tie('plain'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('a', 'b'), tie('plain'), { noNullPrototype: true }),
      fc.array(fc.integer(), { maxLength: 3 }).map((items) => new Set(items)),
      fc.array(fc.tuple(fc.constantFrom(1, 'a', 'b'), tie('plain')), { maxLength: 3 }).map((pairs) => new Map(pairs)),
    ),
  }));

  it.each([writeJsonl, writeJepsen])('survive in a file', (write) =>
    fc.assert(
      fc.property(plain, (reply) => {
        const [, end] = readHistory(write(serial([0, 'get', null, null, { reply }]))).history;
        expect(end!.reply).toEqual(reply);
      }),
      { seed: 1 },
    ),
  );

  it('are decoded from any JSON without an error', async () => {
    const key = fc.constantFrom('#set', '#map', '#bytes', 'a');
    await fc.assert(
      fc.property(fc.dictionary(key, fc.jsonValue(), { maxKeys: 2 }), (json) => void encodePlain(decodePlain(json))),
      { seed: 1, numRuns: 500 },
    );
  });
});

it('the evidence against a state machine has the answer that it expected', () => {
  const seats = defineModel({
    init: () => ({ free: 1 }),
    refusals: ['sold out'],
    requests: {
      book(state) {
        if (state.free === 0) throw new Error('sold out');
        return { left: --state.free };
      },
    },
  });
  const why = (...calls: Call[]) => linearizable(serial(...calls), seats, { evidence: true }).keys[0]!.evidence!.why;
  expect(why([1, 'book', null, { left: 5 }])).toContain(
    'the model replies {"left":0}, because the state is {"free":1}',
  );
  expect(why([1, 'book', null, { left: 0 }], [2, 'book', null, { left: 0 }])).toContain('the model refuses (sold out)');
});

it('the evidence names a failed request only if its effect explains the reply', () => {
  const counter = defineModel({
    init: () => ({ sum: 0 }),
    requests: { add: (state, { value }) => (state.sum += value) },
  });
  const why = (reply: number) => {
    const history = serial([1, 'add', 3], [2, 'add', 2, reply]);
    const failed = history.with(1, { ...history[1]!, type: 'fail', error: 'full' });
    return linearizable(failed, counter, { evidence: true }).keys[0]!.evidence!.why;
  };
  expect(why(5)).toContain('it would fit if add {"value":3}, which failed with full, had taken effect');
  expect(why(6)).not.toContain('would fit');
});

it('the evidence of a race has the answer that the model gives to the second request', () => {
  const book = (seat: { isFree: boolean }): string => (seat.isFree ? ((seat.isFree = false), 'booked') : 'taken');
  const seat = defineModel({ init: () => ({ isFree: true }), requests: { book } });
  const [call1, end1, call2, end2] = serial([1, 'book', 'ann', 'booked'], [2, 'book', 'bob', 'booked']);
  const race = [call1!, call2!, end1!, end2!].map((event, index) => ({ ...event, index }));
  expect(linearizable(race, seat, { evidence: true }).keys[0]!.evidence!.why).toContain(
    'after book {"value":"ann"} → booked, the model replies taken',
  );
});
