import { expect, it } from 'vitest';
import type { TraceEvent } from '../../../engine/index.js';
import { faultEventInWords, groupsInWords } from '../../../analysis/diagnosis/explain/partition-in-words.js';
import { faultInWords } from '../../../analysis/diagnosis/explain/plan-in-words.js';
import { abridge } from '../../../analysis/diagnosis/explain/story/abridge.js';
import { exactValue, valueInWords } from '../../../analysis/diagnosis/explain/words.js';
import { withFaultAction } from '../../../engine/trace/old-fault-sentences.js';

it.each([
  [{ op: 'cas', key: 'x', from: null, to: 1 }, 'cas x: null → 1'],
  [{ key: 'x', from: 1, to: null }, 'x: 1 → null'],
  [{ op: 'write', key: 'x', value: null }, 'write x null'],
  [{ op: 'write', key: 'x', value: '1' }, 'write x "1"'],
  [['a b', '', 'null'], '["a b", "", "null"]'],
  [new Map([['x', null]]), '{x null}'],
  [{ id: 'n2.3', coordinator: 'n1', start: 5488 }, '{id n2.3, coordinator n1, start 5488}'],
  [{ key: 'x', value: null, lock: null }, '{key x, value null}'],
  [{ term: 1, command: { type: 'put', key: 'x', value: 2 } }, '{term 1, command put x 2}'],
  [{ op: 'move', shard: 1, owner: 'g2' }, '{op move, shard 1, owner g2}'],
  [{ op: 'read', key: 'x', from: null, to: null }, 'read x'],
  [{ number: 2, node: 'n1' }, '2 n1'],
  [{ offset: 2, node: 'n1' }, '{offset 2, node n1}'],
  [Uint8Array.of(1, 255), '0x01ff'],
  [Buffer.from('set x = 1'), '<9 bytes: set x = 1>'],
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
  expect(faultEventInWords(withFaultAction({ ...event, why: 'partition {n1 n2} | {n1 n3} | {n1 n4}' }))).toBe(text);
});

it('tells long byte arrays apart without printing them', () => {
  const texts = [0, 1].map((last) => valueInWords(new Uint8Array(200).fill(last, 199)));
  for (const text of texts) expect(text).toMatch(/^<200 bytes #\w{4}>$/);
  expect(texts[0]).not.toBe(texts[1]);
});

it('shows a list of records as a list', () => {
  const routes = [
    { owner: 'g3', version: 18 },
    { owner: 'g1', version: 20 },
  ];
  expect(abridge({ routes }, { length: 80 })).toBe('routes [{owner g3, version 18}, {owner g1, version 20}]');
});
