import { expect, it } from 'vitest';
import type { TraceEvent } from '../../engine/index.js';
import { faultEventInWords, groupsInWords } from '../../diagnosis/explain/partition-in-words.js';
import { faultInWords } from '../../diagnosis/explain/plan-in-words.js';
import { exactValue, valueInWords } from '../../diagnosis/explain/words.js';

it.each([
  [{ op: 'cas', key: 'x', from: null, to: 1 }, 'cas x: null → 1'],
  [{ key: 'x', from: 1, to: null }, 'x: 1 → null'],
  [{ op: 'write', key: 'x', value: null }, 'write x null'],
  [{ op: 'write', key: 'x', value: '1' }, 'write x "1"'],
  [['a b', '', 'null'], '["a b", "", "null"]'],
  [new Map([['x', null]]), '{x null}'],
])('formats %j unambiguously', (value, text) => {
  expect(valueInWords(value)).toBe(text);
});

it('cuts a long value between two fields', () => {
  const entry = { index: 1_000_000, term: 2_000_000, command: { op: 'write', value: 123_456_789 } };
  expect(exactValue(entry)).toBe('{index: 1000000, term: 2000000, command: {op: write, …}}');
});

it.each([
  ['a b|c', '{a b} | {c}'],
  ['a h|b h|c h', '{a} | {b} | {c}, bridged by h'],
  ['a b|b c|c d', 'that cuts a–c, a–d, b–d'],
  ['a b|a', 'that cuts no link'],
])('puts no node of the groups %s on two sides', (groups, text) => {
  expect(groupsInWords(groups.split('|').map((group) => group.split(' ')))).toBe(text);
});

it('describes a hub in the same way in a plan and in a trace', () => {
  const groups = ['n2', 'n3', 'n4'].map((node) => ['n1', node]);
  const text = 'partition {n2} | {n3} | {n4}, bridged by n1';
  expect(faultInWords({ do: 'partition', shape: { groups }, at: 0 })).toBe(`${text}, at 0 s`);
  const event: TraceEvent = { id: 1, time: 0, kind: 'fault', node: null, cause: 0, body: { groups } };
  expect(faultEventInWords({ ...event, why: 'partition {n1 n2} | {n1 n3} | {n1 n4}' })).toBe(text);
});
