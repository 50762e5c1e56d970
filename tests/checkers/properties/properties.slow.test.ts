import { describe, expect, test } from 'vitest';
import {
  always,
  broadcastProperties,
  conservation,
  deliveryCounts,
  eventually,
  eventuallyAlways,
  leaderUniqueness,
  leadsTo,
  mutualExclusion,
  shortElections,
  noLostUpdate,
  type BroadcastEvent,
  type BroadcastProperty,
  type ElectionEvent,
  type ObservedTrace,
} from '../../../checkers/index.js';
import { keptByDefinition, NODES, randomBroadcasts } from './broadcast-oracle.js';
import { chance } from '../random-history.js';
import { SOAK } from '../soak.js';

/**
 * Parses a compact trace: `a+m1` means that node a broadcasts m1, `b.m1` that b delivers m1, and `c!` that c crashes.
 */
function trace(text: string): BroadcastEvent[] {
  return text.split(' ').map((word): BroadcastEvent => {
    const type = { '+': 'broadcast', '.': 'deliver', '!': 'crash' }[word[1]!] as BroadcastEvent['type'];
    return { type, node: word[0]!, ...(type !== 'crash' && { message: word.slice(2) }) };
  });
}

function verdicts(text: string, complete = true): Record<string, string> {
  return Object.fromEntries(
    broadcastProperties(trace(text), NODES, { complete }).map(({ property, verdict }) => [property, verdict]),
  );
}

describe('each broadcast property detects its own violation', () => {
  test.each<[BroadcastProperty, string, readonly BroadcastProperty[]]>([
    ['validity', 'a+1', ['agreement', 'uniform agreement', 'integrity']],
    ['agreement', 'a+1 a.1', ['validity', 'integrity', 'total order']],
    ['uniform agreement', 'a+1 a.1 a!', ['agreement', 'validity']],
    ['uniform integrity', 'a+1 a.1 b.1 c.1 c.1 c!', ['integrity', 'uniform agreement', 'uniform total order']],
    ['uniform integrity', 'a.1 a!', ['integrity', 'validity', 'uniform FIFO order']],
    ['integrity', 'a+1 a.1 b.1 c.1 c.1', ['agreement', 'total order', 'causal order']],
    ['integrity', 'a.1 b.1 c.1', ['agreement']],
    ['integrity', 'a.1 a+1 b.1 c.1', ['agreement']],
    ['total order', 'a+1 b+2 a.1 a.2 b.2 b.1 c.1 c.2', ['agreement', 'FIFO order', 'causal order']],
    ['uniform total order', 'a+1 b+2 a.1 a.2 b.2 b.1 b! c.1 c.2', ['total order', 'agreement']],
    ['FIFO order', 'a+1 a+2 a.2 b.2 c.2 a.1 b.1 c.1', ['agreement', 'total order', 'integrity']],
    [
      'uniform FIFO order',
      'a+1 a+2 c.2 c! a.1 a.2 b.1 b.2',
      ['FIFO order', 'uniform agreement', 'uniform total order'],
    ],
    [
      'uniform causal order',
      'a+1 b.1 b+2 c.2 c! a.1 a.2 b.2',
      ['causal order', 'uniform FIFO order', 'uniform agreement'],
    ],
    ['causal order', 'a+1 b.1 b+2 a.1 a.2 b.2 c.2 c.1', ['agreement', 'FIFO order']],
  ])('%s: %s', (property, text, others) => {
    expect(verdicts(text)[property]).toBe('violation');
    for (const other of others) expect(verdicts(text)[other]).toBe('ok');
  });
  test('an incomplete trace leaves missing deliveries undecided', () => {
    expect(verdicts('a+1 a.1 b+2', false)).toMatchObject({
      validity: 'undecided',
      agreement: 'undecided',
      'total order': 'ok',
    });
  });
  test('only the first broadcast of a message counts', () => {
    expect(verdicts('a+1 a.1 b.1 c.1 a+1')).toMatchObject({ integrity: 'ok', 'causal order': 'ok' });
    expect(verdicts('a+1 a.1 b+1')).toMatchObject({ validity: 'ok' });
    const again = 'a+1 a.1 b.1 c.1 a+2 a+1 a.2 b.2 c.2';
    expect(verdicts(again)).toMatchObject({ 'FIFO order': 'ok', 'causal order': 'ok' });
  });
  test('names the nodes and messages involved', () => {
    const found = broadcastProperties(trace('a+1 b+2 a.1 a.2 b.2 b.1'), NODES)[5];
    expect(found?.says).toBe('a delivered 1 before 2, but b delivered 2 before 1');
    expect(found?.events).toEqual([2, 3, 4, 5]);
  });

  test('agrees with the definitions on small random traces', () => {
    const tally: Record<string, number> = {};
    const wrong: string[] = [];
    for (let seed = 0; seed < 3_000 * SOAK; seed++) {
      const events = randomBroadcasts(seed);
      const found = broadcastProperties(events, NODES, { complete: true });
      for (const { property, verdict } of found) {
        const expected = keptByDefinition(events, property) ? 'ok' : 'violation';
        if (verdict !== expected) wrong.push(`seed ${seed}, ${property}: ${verdict} instead of ${expected}`);
        tally[`${property} ${verdict}`] = (tally[`${property} ${verdict}`] ?? 0) + 1;
      }
    }
    expect(wrong).toEqual([]);
    expect(Object.keys(tally)).toHaveLength(22);
    expect(Math.min(...Object.values(tally))).toBeGreaterThan(20);
  });
});

describe('coordination', () => {
  test('one leader a term', () => {
    const lead = (node: string, term: number) => ({ node, term });
    expect(leaderUniqueness([lead('a', 1), lead('b', 2), lead('a', 1)]).verdict).toBe('ok');
    expect(leaderUniqueness([lead('a', 1), lead('b', 2), lead('c', 2)])).toMatchObject({
      verdict: 'violation',
      events: [1, 2],
      says: 'b and c are both leaders of term 2',
    });
    expect(leaderUniqueness([lead('a', NaN), lead('b', NaN)])).toMatchObject({
      says: 'a and b are both leaders of a term that is missing or not a number',
    });
  });
  test('short elections', () => {
    /**
     * Checks a compact trace. `5a+7` means that node a becomes a candidate for term 7 at time 5, `6a*` that it becomes
     * the leader at time 6, and `9a-` that it steps down at time 9.
     */
    const judge = (text: string, from = 0, end = 40): string => {
      const events = [...text.matchAll(/(\d+)(\w)([+*-])(\d*)/g)].map(([, time, node, what, term]): ElectionEvent => {
        const type = ({ '+': 'stands', '*': 'leads', '-': 'leaves' } as const)[what as '+' | '*' | '-'];
        return { type, node: node!, time: Number(time), ...(term === '' ? {} : { term: term! }) };
      });
      const { verdict, says } = shortElections({ events, end }, { from, within: 10, termsMax: 2 });
      return says ?? verdict;
    };
    expect(judge('5a+1 6a* 20a- 25b+2 30b*')).toBe('ok');
    expect(judge('5a+1 11a*')).toBe('there was no leader from 0.000 s to 0.000 s');
    expect(judge('5a* 20a- 31b*', 0, 40)).toContain('there was no leader');
    // When one of two leaders steps down, the other still counts as a leader, until it becomes a candidate again.
    expect(judge('5a* 15b* 20a-')).toBe('ok');
    expect(judge('5a* 15b* 20a- 21b+3')).toContain('there was no leader');
    // Elections still in progress at the end, and elections before the last fault ended.
    expect(judge('5a* 31a-')).toBe('ok');
    expect(judge('5a+1 6b+2 7a+3 35a*', 30)).toBe('ok');
    expect(judge('5a+1 6b+2 7a+3 35a*', 20)).toContain('there was no leader');
    expect(judge('1a+1 2b+1 3b+2 4a* 5b+3 6a+4 7b*')).toBe('ok');
    expect(judge('1a+1 2b+2 3b+3 4a*')).toContain('had candidates but no leader by');
    expect(judge('1a+1 2b+2 3b+3 4a*')).toContain('3 terms (1, 2, 3) had');
  });
  test('mutual exclusion', () => {
    const step = (type: 'enter' | 'leave', who: string, lock = 'x') => ({ type, who, lock });
    expect(
      mutualExclusion([step('enter', 'a'), step('enter', 'b', 'y'), step('leave', 'a'), step('enter', 'b')]).verdict,
    ).toBe('ok');
    expect(mutualExclusion([step('enter', 'a'), step('enter', 'a')]).verdict).toBe('ok');
    expect(mutualExclusion([step('enter', 'a'), step('enter', 'b')])).toMatchObject({
      verdict: 'violation',
      says: 'b entered the critical section of x while a was in it',
    });
  });
  test('delivery counts', () => {
    const of = (text: string, complete = true) =>
      deliveryCounts(
        text.split(' ').map((word) => ({ type: word[0] === '+' ? 'sent' : 'delivered', message: word.slice(1) })),
        { complete },
      ).map(({ verdict }) => verdict);
    expect(of('+1 .1 +2 .2')).toEqual(['ok', 'ok', 'ok']);
    expect(of('+1 .1 .1')).toEqual(['violation', 'ok', 'violation']);
    expect(of('+1 .1 +2')).toEqual(['ok', 'violation', 'violation']);
    expect(of('+1 .1 +2', false)).toEqual(['ok', 'undecided', 'undecided']);
    expect(of('.1')).toEqual(['violation', 'ok', 'violation']);
  });
  test('no lost update', () => {
    // Each word is one event: `ar1` means that client a reads 1, and `aw` that client a writes.
    const of = (text: string, key = 'x') =>
      noLostUpdate(
        text.split(' ').map((word) => ({
          type: word[1] === 'r' ? 'read' : 'write',
          who: word[0]!,
          key,
          ...(word[1] === 'r' && { value: Number(word.slice(2)) }),
        })),
      );
    expect(of('ar1 aw br2 bw ar3 br3 aw').verdict).toBe('ok');
    expect(of('ar1 br1 aw bw')).toMatchObject({
      says: "a and b both read x = 1 and replaced it, so a's update is lost",
      events: [2, 3],
    });
    expect(of('ar1 aw ar1 aw').says).toBe('a replaced x = 1 twice, so its first update is lost');
    // A write is blind if the client has not read since its previous write. Otherwise, only its latest read counts.
    expect(of('ar1 br1 aw aw cw').verdict).toBe('ok');
    expect(of('ar1 br1 aw br2 bw').verdict).toBe('ok');
  });
  test('conservation', () => {
    expect(conservation([{ balances: { a: 10, b: 0 } }, { balances: { a: 3, b: 7n } }], 10).verdict).toBe('ok');
    expect(conservation([{ balances: { a: 10, b: 0 } }, { balances: { a: 3, b: 10 } }], 10)).toMatchObject({
      says: 'the balances add up to 13, expected 10',
      events: [1],
    });
    expect(conservation([{ balances: { a: -1, b: 11 } }], 10).verdict).toBe('violation');
    expect(conservation([{ balances: { a: -1, b: 11 } }], 10, { mayOverdraw: true }).verdict).toBe('ok');
  });
});

describe('temporal properties agree with their definitions at every instant', () => {
  type State = { readonly p: boolean; readonly q: boolean };
  const p = (state: State): boolean => state.p;
  const q = (state: State): boolean => state.q;

  test('on small random traces', () => {
    const tally: Record<string, number> = {};
    for (let seed = 0; seed < 4_000 * SOAK; seed++) {
      const random = chance(seed);
      const below = (n: number): number => Math.floor(random() * n);
      let time = 0;
      const often = 0.3 + 0.6 * random();
      const states = Array.from({ length: 1 + below(6) }, () => {
        const state = { p: random() < often, q: random() < 0.4 };
        const at = time;
        time += 1 + below(3);
        return { time: at, state };
      });
      const observed: ObservedTrace<State> = { states, end: time + below(4) };
      const window = { from: below(8), within: below(8) };
      const until = window.from + window.within;
      const stateAt = (t: number): State => states.findLast((one) => one.time <= t)!.state;
      const instants = Array.from({ length: observed.end + 1 }, (_, t) => t);
      const decided = (ok: boolean, end: number): string =>
        ok ? 'ok' : observed.end >= end ? 'violation' : 'undecided';
      const expected = {
        always: decided(
          instants.every((t) => p(stateAt(t))),
          0,
        ),
        eventually: decided(
          instants.some((t) => t >= window.from && t <= until && p(stateAt(t))),
          until,
        ),
        leadsTo: ((): string => {
          const each = states
            .filter(({ state }) => p(state))
            .map(({ time: begun }) => {
              const last = Math.max(begun, window.from) + window.within;
              return decided(
                instants.some((t) => t >= begun && t <= last && q(stateAt(t))),
                last,
              );
            });
          return each.includes('violation') ? 'violation' : each.includes('undecided') ? 'undecided' : 'ok';
        })(),
        eventuallyAlways:
          observed.end < until
            ? 'undecided'
            : decided(
                instants.some((t) => t <= until && instants.every((u) => u < t || p(stateAt(u)))),
                until,
              ),
      };
      const found = {
        always: always(observed, p).verdict,
        eventually: eventually(observed, p, window).verdict,
        leadsTo: leadsTo(observed, p, q, window).verdict,
        eventuallyAlways: eventuallyAlways(observed, p, window).verdict,
      };
      expect({ seed, ...found }).toEqual({ seed, ...expected });
      for (const [name, verdict] of Object.entries(found))
        tally[`${name} ${verdict}`] = (tally[`${name} ${verdict}`] ?? 0) + 1;
    }
    // Every property produces every verdict at least once, except that `always` is never undecided.
    expect(Object.keys(tally)).toHaveLength(11);
    expect(Math.min(...Object.values(tally))).toBeGreaterThan(100);
  });
  test('eventually sees a state that lasts no time at the start of its window', () => {
    const states = [true, false].map((holds) => ({ time: 0, state: { p: holds, q: false } }));
    expect(eventually({ states, end: 10 }, p, { within: 5 }).verdict).toBe('ok');
  });
  test('messages include the times', () => {
    const down = { states: [{ time: 0, state: { p: false, q: false } }], end: 3_000_000 };
    expect(eventually(down, p, { from: 1_000_000, within: 1_000_000 }).says).toBe(
      'did not hold between 1.000 s and 2.000 s',
    );
    expect(eventually(down, p, { from: 1_000_000, within: 9_000_000 }).says).toBe(
      'the trace ends at 3.000 s, before 10.000 s',
    );
  });
});
