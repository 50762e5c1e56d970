import { describe, expect, test } from 'vitest';
import {
  consistency,
  kv,
  OnlineReads,
  type OnlineAnswer,
  type ReadLevel,
  type StalenessBound,
} from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/history.js';
import { weakHistory, type WeakShape } from './consistency-histories.js';
import { chance } from '../random-history.js';
import { SOAK } from '../soak.js';
import { sampled } from '../../optional.js';

const SHAPES: readonly WeakShape[] = [
  { operations: 10, processes: 3, keys: 1, store: 'any', writes: 0.6 },
  { operations: 14, processes: 4, keys: 2, store: 'replicas', lost: 0.1 },
  { operations: 14, processes: 3, keys: 1, store: 'fifo' },
  { operations: 12, processes: 4, keys: 1, store: 'atomic', lost: 0.1, writes: 0.4 },
  { operations: 24, processes: 3, keys: 1, store: 'replicas', writes: 0.4 },
];

const BOUNDS: readonly StalenessBound[] = [
  { versions: 0 },
  { versions: 1 },
  { versions: 2 },
  { us: 4_000 },
  { versions: 2, us: 8_000 },
  {},
];

const LEVELS: readonly (readonly [ReadLevel, StalenessBound])[] = [
  ['regular', {}],
  ['safe', {}],
  ...sampled(BOUNDS, { every: 3, from: 1 }).map((bound) => ['bounded-staleness', bound] as const),
];

/** Makes some writes fail even if they were read, and makes some reads return a future or never-written value. */
function withFailures(history: readonly HistoryEvent[], seed: number): HistoryEvent[] {
  const random = chance(seed);
  return history.map((event): HistoryEvent => {
    if (event.type !== 'ok') return event;
    if (event.f === 'write') return random() < 0.25 ? { ...event, type: 'fail' } : event;
    return random() < 0.03 ? { ...event, value: 1 + Math.floor(random() * 12) } : event;
  });
}

/**
 * Finds the shortest prefix of the history that the offline check refutes, and returns the position of its last event.
 */
function firstRefuted(history: readonly HistoryEvent[], level: ReadLevel, staleness: StalenessBound): number {
  const verdictAt = (end: number): string =>
    consistency(history.slice(0, end), kv, { levels: [level], staleness, evidence: false }).verdict;
  return history.findIndex((_, at) => verdictAt(at + 1) === 'violation');
}

describe.each(LEVELS)('%s %j', (level, bound) => {
  test('reports a violation at the same event as the offline check, and keeps reporting it', () => {
    const tally = { ok: 0, violation: 0, byWrites: 0 };
    for (const [n, shape] of SHAPES.entries()) {
      for (let seed = 0; seed < 100 * SOAK; seed++) {
        const plain = weakHistory(shape, seed);
        const history = seed % 2 === 0 ? plain : withFailures(plain, seed);
        const online = new OnlineReads(kv, level, bound);
        const answers = history.map((event) => online.feed(event));
        const expected = firstRefuted(history, level, bound);
        expect([n, seed, answers.indexOf('violation')]).toEqual([n, seed, expected]);
        const whole = consistency(history, kv, { levels: [level], staleness: bound, evidence: false }).verdict;
        expect([n, seed, answers.at(-1)]).toEqual([n, seed, whole]);
        tally[expected === -1 ? 'ok' : 'violation']++;
        if (history[expected]?.type === 'fail') tally.byWrites++;
      }
    }
    expect(Math.min(tally.ok, tally.violation)).toBeGreaterThan(30 * SOAK);
    expect(tally.byWrites).toBeGreaterThan(3 * SOAK);
  });
});

describe('memory use', () => {
  const long = weakHistory({ operations: 20_000, processes: 5, keys: 2, store: 'atomic' }, 1);
  const most = (level: ReadLevel, bound: StalenessBound, history = long): number => {
    const online = new OnlineReads(kv, level, bound);
    return history.reduce((highest, event) => (online.feed(event), Math.max(highest, online.remembered)), 0);
  };

  test('depends on the bound and the pending operations, not on the length of the history', () => {
    const bounds: readonly StalenessBound[] = [{}, { versions: 0 }, { versions: 20 }, { us: 200_000 }];
    const found = bounds.map((bound) => most('bounded-staleness', bound));
    expect(found[0]).toBeGreaterThan(9_000);
    expect(found[1]).toBeLessThan(60);
    expect(found[2]).toBeLessThan(140);
    expect(found[3]).toBeLessThan(400);
    expect(Math.max(most('regular', {}), most('safe', {}))).toBeLessThan(60);
  });

  test('a pending read may return any value written while it is pending', () => {
    const late = (value: Value): string[] => {
      const history = long.slice(0, 4_000).map((event) => ({ ...event, index: event.index + 1 }));
      const read = { process: 99, f: 'read', key: 'k0' } as const;
      const asked: HistoryEvent = { ...read, index: 0, time: 0, type: 'invoke', value: null };
      const end: HistoryEvent = { ...read, index: 4_001, time: 4_001_000, type: 'ok', value };
      const online = new OnlineReads(kv, 'regular');
      const answers = [asked, ...history].map((event) => online.feed(event));
      const before = online.remembered;
      return [answers.at(-1)!, online.feed(end), before > 800 && online.remembered < 60 ? 'forgets' : 'keeps'];
    };
    const first = long.find(({ f, key }) => f === 'write' && key === 'k0')!.value;
    expect(late(first)).toEqual(['ok', 'ok', 'forgets']);
    expect(late(77_777)).toEqual(['ok', 'violation', 'forgets']);
  });
});

describe('gives up on a key', () => {
  type Step = readonly [f: string, key: string, value: Value];
  const answers = (...steps: readonly Step[]): OnlineAnswer[] => {
    const online = new OnlineReads(kv, 'regular');
    return steps.map(([f, key, value], at) => {
      const event = { process: 0, f, key, value } as const;
      online.feed({ ...event, index: 2 * at, time: 2 * at, type: 'invoke' });
      return online.feed({ ...event, index: 2 * at + 1, time: 2 * at + 1, type: 'ok' });
    });
  };

  test.each<[string, Step]>([
    ['other operations', ['append', 'x', 1]],
    ['read-modify-write operations', ['cas', 'x', [1, 2]]],
    ['unknown operations', ['fly', 'x', 1]],
    ['a repeated value', ['write', 'x', 1]],
    ['a write of the initial value', ['write', 'y', null]],
  ])('with %s, and keeps checking the other keys', (_, step) => {
    expect(answers(['write', 'x', 1], step, ['read', 'z', null], ['read', 'z', 2])).toEqual([
      'ok',
      'gave-up',
      'gave-up',
      'violation',
    ]);
  });

  test('but keeps a violation found on another key', () => {
    expect(answers(['read', 'z', 2], ['append', 'x', 1], ['read', 'y', null])).toEqual(Array(3).fill('violation'));
  });
});
