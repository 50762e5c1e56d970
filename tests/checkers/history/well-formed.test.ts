import { describe, expect, test } from 'vitest';
import {
  consistency,
  HistoryError,
  kv,
  linearizable,
  problemsOf,
  readHistory,
  register,
} from '../../../checkers/index.js';
import { locateProblems } from '../../../checkers/formats/read-history.js';
import type { HistoryEvent } from '../../../engine/history.js';
import { randomHistory } from '../random-history.js';

function event(
  index: number,
  type: HistoryEvent['type'],
  process: HistoryEvent['process'],
  f = 'read',
  value: HistoryEvent['value'] = null,
): HistoryEvent {
  return { index, time: index, type, process, f, value };
}

function codes(history: HistoryEvent[]): string[] {
  return problemsOf(history).map((problem) => `${problem.at} ${problem.code}`);
}

describe('a malformed history is rejected', () => {
  test('a completion without an invocation', () => {
    expect(codes([event(0, 'ok', 0)])).toEqual(['0 completion-without-invocation']);
    expect(codes([event(0, 'invoke', 0), event(1, 'ok', 0), event(2, 'fail', 0)])).toEqual([
      '2 completion-without-invocation',
    ]);
  });
  test('two pending operations of one process', () => {
    expect(codes([event(0, 'invoke', 0), event(1, 'invoke', 0)])).toEqual(['1 two-open-operations']);
  });
  test('a repeated or decreasing index', () => {
    expect(codes([event(3, 'invoke', 0), event(3, 'ok', 0)])).toEqual(['1 index-not-rising']);
    expect(codes([event(3, 'invoke', 0), event(2, 'ok', 0)])).toEqual(['1 index-not-rising']);
  });
  test('events without an index', () => {
    const events = [event(0, 'invoke', 0), event(1, 'ok', 0)].map(({ index: _, ...rest }) => rest as HistoryEvent);
    expect(() => consistency(events, kv)).toThrow(/^event 0: the event has no index; .* events\.map\(/);
    expect(codes(events.map((one, index) => ({ ...one, index })))).toEqual([]);
  });
  test('acting after info', () => {
    expect(codes([event(0, 'invoke', 0), event(1, 'info', 0), event(2, 'invoke', 0)])).toEqual(['2 acts-after-info']);
  });
  test('a completion that does not match the pending operation', () => {
    expect(codes([event(0, 'invoke', 0, 'read'), event(1, 'ok', 0, 'write')])).toEqual(['1 completion-of-another']);
    const keyed = [
      { ...event(0, 'invoke', 0), key: 'x' },
      { ...event(1, 'ok', 0), key: 'y' },
    ];
    expect(codes(keyed)).toEqual(['1 completion-of-another']);
  });
  test('nemesis events and gaps between indices are allowed', () => {
    expect(
      codes([event(0, 'info', 'nemesis'), event(5, 'info', 'nemesis'), event(7, 'invoke', 1), event(9, 'ok', 1)]),
    ).toEqual([]);
    expect(
      codes(randomHistory({ operations: 200, processes: 5, names: ['read', 'write'], values: 3, lost: 0.2 }, 1)),
    ).toEqual([]);
  });
  test('the error lists every problem, with its line and a hint', () => {
    const text = [
      '{"index":0,"time":0,"type":"invoke","process":0,"f":"read"}',
      '',
      '{"index":1,"time":0,"type":"invoke","process":0,"f":"read"}',
    ].join('\n');
    const read = readHistory(text);
    const problem = problemsOf(read.history)[0];
    if (problem === undefined) throw new Error('no problem found');
    expect(locateProblems([problem], read, 'h.jsonl')[0]).toBe(
      'h.jsonl:3: process 0 invokes read while its read from event 0 is still pending; expected an ok, fail or info for the pending operation first',
    );
    expect(() => linearizable(read.history, register)).toThrow(HistoryError);
  });
});

describe('operations that a model does not support are rejected', () => {
  test('an unknown name, with a suggestion', () => {
    const history = [event(0, 'invoke', 0, 'wirte', 1), event(1, 'ok', 0, 'wirte', 1)];
    expect(() => linearizable(history, register)).toThrow(
      'model register has no operation wirte; expected read, write',
    );
    try {
      linearizable(history, register);
    } catch (error) {
      expect((error as HistoryError).hint).toBe('Did you mean write?');
    }
  });
  test('a deletion, with the way to express it', () => {
    const history = [event(0, 'invoke', 0, 'delete', null), event(1, 'ok', 0, 'delete', null)];
    expect(() => linearizable(history, kv)).toThrow(
      expect.objectContaining({ hint: 'To delete a value, write null.' }),
    );
  });
  test('an input of the wrong shape', () => {
    const history = [event(0, 'invoke', 0, 'cas', 1), event(1, 'ok', 0, 'cas', 1)];
    expect(() => linearizable(history, kv)).toThrow('invalid input 1 for cas; expected a pair [from, to]');
  });
});
