import { describe, expect, it } from 'vitest';
import { defineModel, linearizable, type AnyModel } from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';

/** Checks a history in which each request ends with its reply before the next begins. */
function verdictOf(model: AnyModel, ...calls: [request: string, reply: Value][]): string {
  const history = calls.flatMap(([f, reply], i): HistoryEvent[] => [
    { index: 2 * i, time: 2 * i, process: 0, f, value: null, type: 'invoke' },
    { index: 2 * i + 1, time: 2 * i + 1, process: 0, f, value: reply, type: 'ok' },
  ]);
  return linearizable(history, model).verdict;
}

// Only their identity tells these two apart.
const OPEN = {};
const CLOSED = {};

const doors = {
  requests: defineModel({
    init: () => ({ door: OPEN }),
    requests: {
      close(state) {
        const wasOpen = state.door === OPEN;
        state.door = CLOSED;
        return wasOpen;
      },
      isClosed: (state) => state.door === CLOSED,
    },
  }),
  operations: defineModel({
    init: () => ({ door: OPEN }),
    operations: {
      close: { step: ({ door }, { output }) => (output === (door === OPEN) ? [{ door: CLOSED }] : []) },
      isClosed: { step: (state, { output }) => (output === (state.door === CLOSED) ? [state] : []) },
    },
  }),
};

describe.each(Object.entries(doors))('a model with %s that compares its state with constants', (_, door) => {
  it('accepts a correct history', () => {
    expect(verdictOf(door, ['isClosed', false], ['close', true], ['isClosed', true], ['close', false])).toBe('ok');
  });

  it('rejects a wrong history', () => {
    expect(verdictOf(door, ['close', false])).toBe('violation');
    expect(verdictOf(door, ['close', true], ['isClosed', false])).toBe('violation');
  });
});

it('a model may change an object that it has taken from a template', () => {
  const template = { queue: { items: [] as number[] }, names: new Set<string>() };
  const model = defineModel({
    init: () => ({ ...template }),
    requests: {
      push(state) {
        state.queue.items.push(state.names.add(`name ${state.names.size}`).size);
        return state.queue.items;
      },
    },
  });
  expect(verdictOf(model, ['push', [1]], ['push', [1, 2]])).toBe('ok');
  expect(verdictOf(model, ['push', [1]], ['push', [1]])).toBe('violation');
  expect(template).toEqual({ queue: { items: [] }, names: new Set() });
});
