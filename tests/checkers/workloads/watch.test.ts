import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { workloadNamed, type WorkloadResult } from '../../../checkers/index.js';
import type { HistoryEvent, Value } from '../../../engine/index.js';
import { expectAllPlanted, expectFound, found } from '../workload-histories.js';

const workload = workloadNamed('watch')!;

type Step = [f: 'r' | 'w', key: string, value: number | null];
type Event = { revision: number; key: string; value: number | null };

/** An operation without a `result` has an unknown outcome. It begins before the `overlaps` previous ones have ended. */
interface Call {
  f: string;
  key?: string;
  input?: Step[];
  result?: { revision: number; steps: Step[] } | { from: number; through?: number; events: Event[] };
  overlaps?: number;
}

const txn = (revision: number, ...steps: Step[]): Call => ({ f: 'txn', input: steps, result: { revision, steps } });
const put = (revision: number, key: string, value: number | null): Call => txn(revision, ['w', key, value]);
const read = (revision: number, key: string, value: number | null): Call => txn(revision, ['r', key, value]);
const timedOut = (key: string, value: number | null): Call => ({ f: 'txn', input: [['w', key, value]] });
const event = (revision: number, key: string, value: number | null): Event => ({ revision, key, value });
const watch = (from: number, ...events: Event[]): Call => ({ f: 'watch', result: { from, events } });
const startOf = (calls: Call[], i: number): number => i - (calls[i]!.overlaps ?? 0) - 0.5;

function historyOf(calls: Call[]): HistoryEvent[] {
  const events = calls.flatMap(({ f, key, input = null, result }, process) => {
    const common = { f, process, ...(key !== undefined && { key }) };
    return [
      { ...common, type: 'invoke' as const, at: startOf(calls, process), value: input },
      { ...common, type: result ? ('ok' as const) : ('info' as const), at: process, value: (result ?? input) as Value },
    ];
  });
  return events.sort((a, b) => a.at - b.at).map(({ at: _, ...one }, index) => ({ ...one, index, time: index }));
}

const judge = (...calls: Call[]): WorkloadResult => workload.judge(historyOf(calls));

const updates = [put(1, 'x', 10), put(2, 'y', 20), put(3, 'x', null)];
const [first, second, third] = [event(1, 'x', 10), event(2, 'y', 20), event(3, 'x', null)];

test.each<[string, Call[]]>([
  ['a reconnection', [watch(1, first), watch(2), watch(2, second, third)]],
  ['a start after a compaction', [watch(3, third)]],
  ['a watch of one key', [{ ...watch(1, first, third), key: 'x' }]],
  ['an update that timed out', [timedOut('y', 30), read(4, 'y', 30), watch(3, third, event(4, 'y', 30))]],
  ['a read of a change that no watch saw', [watch(3, third), timedOut('y', 30), read(4, 'y', 30)]],
  ['a read that overlaps the update', [{ ...read(2, 'x', 10), overlaps: 1 }, watch(3, third)]],
  ['reads around a write', [txn(4, ['r', 'y', 20], ['w', 'y', 30], ['r', 'y', 30]), watch(3, third)]],
])('accepts %s', (_name, calls) => expect(found(judge(...updates, ...calls))).toEqual(['ok']));

test.each<[string, string, Call[], number[]]>([
  [
    'watch-skip',
    'operation 6 covered revisions 2 to 3, but left out y = 20 at revision 2, which operation 2 reported',
    [watch(2, third)],
    [2, 6],
  ],
  [
    'watch-skip',
    'operation 6 covered revisions 3 to 3, but left out the deletion of x at revision 3, which operation 4 reported',
    [{ f: 'watch', result: { from: 3, through: 3, events: [] } }],
    [4, 6],
  ],
  [
    'nonmonotonic-watch',
    'operation 6 delivered x = 10 at revision 1 although it continued from 2',
    [watch(2, first, second)],
    [6],
  ],
  ['nonmonotonic-watch', 'operation 6 delivered x = 10 at revision 1 twice', [watch(1, first, first)], [6]],
  [
    'unexpected-event',
    'operation 8 delivered y = 30 at revision 5, but no operation can have made that change',
    [timedOut('y', 30), watch(4, event(4, 'y', 30), event(5, 'y', 30))],
    [8],
  ],
  [
    'unexpected-event',
    'operation 6 delivered y = 20 at revision 2, but it watches x',
    [{ ...watch(1, first, second), key: 'x' }],
    [6],
  ],
  [
    'inconsistent-revision',
    'operation 6 delivered x = 11 at revision 1, but operation 0 reported x = 10 at revision 1',
    [watch(1, event(1, 'x', 11))],
    [0, 6],
  ],
  [
    'inconsistent-revision',
    'operation 5 created revision 3, but so did operation 4',
    [{ ...put(3, 'y', 30), overlaps: 1 }],
    [4, 5],
  ],
  [
    'stale-read',
    'operation 6 returned revision 2, although it began after operation 4 had returned revision 3',
    [read(2, 'x', 10)],
    [4, 6],
  ],
  [
    'nonmonotonic-revision',
    'operation 6 created revision 3, although it began after operation 4 had returned revision 3',
    [put(3, 'y', 30)],
    [4, 6],
  ],
  [
    'wrong-read',
    'operation 8 read x = 10 at revision 3, but operation 4 reported the deletion of x at revision 3',
    [timedOut('x', 10), read(3, 'x', 10)],
    [4, 8],
  ],
  [
    'wrong-read',
    'operation 10 read y = 20 at revision 4, but operation 8 reported y = 30 at revision 4',
    [timedOut('y', 30), read(4, 'y', 30), read(4, 'y', 20)],
    [8, 10],
  ],
  [
    'watch-skip',
    'operation 8 read y = 30 at revision 4, but the watches that covered revisions 3 to 4 left out that change',
    [timedOut('y', 30), read(4, 'y', 30), put(5, 'x', 40), watch(3, third, event(5, 'x', 40))],
    [2, 8],
  ],
])('%s: %s', (anomaly, sentence, calls, evidence) => {
  const result = judge(...updates, ...calls);
  expectFound(result, anomaly, sentence);
  expect(result.findings.map(({ operations }) => operations)).toEqual([evidence]);
});

test('every anomaly is covered by a planted fault', () => expectAllPlanted([workload]));

test('is undecided without an event, or without a budget', () => {
  expect(judge(...updates, watch(1))).toMatchObject({ verdict: 'undecided', open: 'no watch delivered a change' });
  const history = historyOf([...updates, watch(1, first)]);
  expect(workload.judge(history, { budget: { steps: 2 } })).toMatchObject({ verdict: 'undecided', exhausted: 'steps' });
});

test('refuses results of another shape', () => {
  expect(() => judge(put(1.5, 'x', 1))).toThrow('txn returned');
  expect(() => judge(watch(1, { revision: 1 } as Event))).toThrow('watch returned');
  expect(() => judge({ ...put(1, 'x', 1), input: [] })).toThrow('which it did not request');
});

const writesOf = (steps: Step[] = []): Step[] => steps.filter(([f]) => f === 'w');

/** The definition: some choice of revisions for the updates that timed out gives a log that explains every result. */
function isExplicable(calls: Call[], revisionMax: number, chosen: (number | null)[] = []): boolean {
  const call = calls[chosen.length];
  if (call === undefined) return explains(calls, chosen);
  const { result } = call;
  const isUpdate = result !== undefined && 'steps' in result && writesOf(result.steps).length > 0;
  const anyRevision = [null, ...Array.from({ length: revisionMax }, (_, i) => i + 1)];
  const choices = result === undefined ? anyRevision : [isUpdate ? result.revision : null];
  return choices
    .filter((revision) => revision === null || !chosen.includes(revision))
    .some((revision) => isExplicable(calls, revisionMax, [...chosen, revision]));
}

function explains(calls: Call[], created: (number | null)[]): boolean {
  const log = calls
    .flatMap(({ input }, i) => (created[i] ? writesOf(input).map(([, key, to]) => event(created[i]!, key, to)) : []))
    .sort((a, b) => a.revision - b.revision);
  const reported = calls.map(({ result }) => {
    if (result === undefined) return 0;
    return 'steps' in result ? result.revision : Math.max(0, ...result.events.map(({ revision }) => revision));
  });
  return calls.every(({ key: watched, result }, i) => {
    const before = Math.max(0, ...reported.filter((_, other) => other < startOf(calls, i)));
    if (created[i] !== null && created[i]! <= before) return false;
    if (result === undefined) return true;
    if ('events' in result) {
      const due = log.filter(({ revision, key }) => revision >= result.from && (watched ?? key) === key);
      const inRange = due.filter(({ revision }) => revision <= reported[i]!);
      // The changes of one revision may come in any order.
      const sorted = (events: Event[]): string => String(events.map((one) => JSON.stringify(one)).sort());
      const isInOrder = result.events.every(({ revision }, at) => revision === inRange[at]?.revision);
      return isInOrder && sorted(result.events) === sorted(inRange);
    }
    const past = log.filter(({ revision }) => revision <= result.revision && revision !== created[i]);
    const valueOf = (key: string): Value => past.findLast((one) => one.key === key)?.value ?? null;
    return result.revision >= before && result.steps.every(([f, key, value]) => f === 'w' || valueOf(key) === value);
  });
}

const someKey = fc.constantFrom('x', 'y');
const someValue = fc.constantFrom(null, 1, 2);
const request = fc.record({
  kind: fc.constantFrom('read', 'put', 'put both', 'watch', 'watch key', 'timed out', 'timed out in vain'),
  key: someKey,
  value: someValue,
  from: fc.integer({ min: 1, max: 3 }),
  overlaps: fc.nat(2),
});
type Request = typeof request extends fc.Arbitrary<infer T> ? T : never;

/** Runs the requests on a correct store. */
function served(requests: Request[]): Call[] {
  const log: Event[] = [];
  const serve = ({ kind, key, value, from }: Request): Call => {
    const revision = log.at(-1)?.revision ?? 0;
    const current = log.findLast((one) => one.key === key)?.value ?? null;
    const due = log.filter((one) => one.revision >= from).map((one) => ({ ...one }));
    if (kind === 'read') return read(revision, key, current);
    if (kind === 'watch') return watch(from, ...due);
    if (kind === 'watch key') return { ...watch(from, ...due.filter((one) => one.key === key)), key };
    if (kind === 'timed out in vain') return timedOut(key, value);
    const writes = (kind === 'put both' ? ['x', 'y'] : [key]).map((one): Step => ['w', one, value]);
    log.push(...writes.map(([, one]) => event(revision + 1, one, value)));
    return kind === 'timed out' ? timedOut(key, value) : txn(revision + 1, ['r', key, current], ...writes);
  };
  return requests.map((one) => ({ ...serve(one), overlaps: one.overlaps }));
}

const fault = fc.record({ at: fc.nat(), kind: fc.nat(4), shift: fc.constantFrom(-1, 1), value: someValue });

/** Changes one result, which may or may not make the history wrong. */
function plant(
  calls: Call[],
  { at, kind, shift, value }: typeof fault extends fc.Arbitrary<infer T> ? T : never,
): void {
  const { result } = calls[at % calls.length]!;
  if (result === undefined) return;
  if ('steps' in result) {
    if (kind < 2) result.steps[0]![2] = value;
    else result.revision = Math.max(1, result.revision + shift);
    return;
  }
  const { events } = result;
  const target = events[at % events.length];
  if (target === undefined) return;
  const faults = [
    () => events.splice(events.indexOf(target), 1),
    () => events.push(target),
    () => events.reverse(),
    () => (target.value = value),
    () => (result.from += shift),
  ];
  faults[kind]!();
}

test('agrees with the definition on random histories, and errs only by trusting updates that timed out', async () => {
  let violations = 0;
  const agrees = fc.property(fc.array(request, { minLength: 3, maxLength: 7 }), fault, (requests, planted) => {
    const calls = served(requests);
    expect(judge(...calls).findings).toEqual([]);
    plant(calls, planted);
    const isViolation = judge(...calls).verdict === 'violation';
    if (isViolation) violations++;
    if (isViolation || calls.every(({ result }) => result !== undefined))
      expect(isExplicable(calls, calls.length + 1)).toBe(!isViolation);
  });
  await fc.assert(agrees, { seed: 1, numRuns: 1_000 * Number(process.env['SOAK'] ?? 1) });
  expect(violations).toBeGreaterThan(150);
});
