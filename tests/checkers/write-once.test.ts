import { expect, it } from 'vitest';
import { linearizable, writeOnce } from '../../checkers/index.js';
import type { HistoryEvent, Value } from '../../engine/index.js';

const LOST = Symbol('lost');
type Step = readonly [f: string, input: Value, output: Value | typeof LOST];

/** Returns a history in which each operation ends before the next begins. */
function oneAfterAnother(steps: readonly Step[]): HistoryEvent[] {
  return steps
    .flatMap(([f, input, output], process) => [
      { type: 'invoke', process, f, value: input } as const,
      output === LOST
        ? ({ type: 'info', process, f, value: input } as const)
        : ({ type: 'ok', process, f, value: output } as const),
    ])
    .map((event, index) => ({ ...event, index, time: index }));
}

it.each<[string, string, ...Step[]]>([
  ['ok', 'the first proposal wins', ['learn', null, null], ['propose', 1, 1], ['propose', 2, 1], ['read', null, 1]],
  ['ok', 'an unanswered proposal wins', ['propose', 1, LOST], ['propose', 2, 1]],
  ['ok', 'an unanswered proposal loses', ['propose', 1, LOST], ['propose', 2, 2]],
  ['violation', 'each client is told its own value', ['propose', 1, 1], ['propose', 2, 2]],
  ['violation', 'a value is chosen before it is proposed', ['propose', 1, 2], ['propose', 2, 2]],
  ['violation', 'a chosen value is forgotten', ['propose', 1, 1], ['learn', null, null]],
  [
    'ok',
    'a node does not know a decision',
    ['begin', null, 'commit'],
    ['outcome', null, 'undecided'],
    ['outcome', null, 'unknown'],
  ],
  ['ok', 'an unanswered transaction aborts', ['begin', null, LOST], ['outcome', null, 'abort']],
  ['violation', 'an abort is reported as a commit', ['begin', null, 'commit'], ['outcome', null, 'abort']],
  ['violation', 'two nodes disagree', ['begin', null, LOST], ['outcome', null, 'abort'], ['outcome', null, 'commit']],
  ['violation', 'a commit follows a No vote', ['begin', ['n2'], 'commit']],
  ['violation', 'a transaction is decided before it begins', ['outcome', null, 'abort'], ['begin', null, 'abort']],
])('%s if %s', (verdict, _, ...steps) => expect(linearizable(oneAfterAnother(steps), writeOnce).verdict).toBe(verdict));
