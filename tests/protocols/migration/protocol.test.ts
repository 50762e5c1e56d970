import { describe, expect, it } from 'vitest';
import type { Migration } from '../../../protocols/migration/protocol.js';
import { drift } from '../../../scenarios/migration/experiments/drift.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  inPart,
  overridesNode,
  replacesHandlers,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { answers, get, link, put, run, scenarioWith, send } from './runs.js';

const fenced = ['old', 'new'] as const;
const backfill = send(500, 'backfill');
const abd = { new: { protocol: 'abd', nodes: 3 } };
const newIsDown = (atMs: number, forMs: number) => link('proxy', 'new', { loss: 1 }, atMs, forMs);

describe.each([
  ['dual-writes', 1],
  ['change-feed', 2],
] as const)('with %s, the new store ends with x=%i while the old one has x=2', (strategy, expected) => {
  const compare = [get(3_000, 'old'), get(3_100, 'new')];

  it('after one lost message', () => {
    const script = [backfill, put(600, 1), put(700, 2), ...compare];
    expect(answers(run({ strategy, fenced }, { script, faults: [newIsDown(700, 10)] })).slice(-2)).toEqual([
      2,
      expected,
    ]);
  });

  it('after two concurrent writes, of which the first is slow to reach the new store', () => {
    const script = [backfill, put(600, 1), { ...put(650, 2), client: 'c1' }, ...compare];
    const faults = [link('proxy', 'new', { latency: '100ms' }, 600, 10)];
    expect(answers(run({ strategy, fenced }, { script, faults })).slice(-2)).toEqual([2, expected]);
  });
});

describe.each(['change-feed', 'dual-writes'] as const)('phases with %s', (strategy) => {
  it('existing keys, earlier writes and every kind of update reach both stores, also after the cutover', () => {
    const script = [
      put(400, 7, 'a', 'old'),
      put(450, 1),
      backfill,
      send(700, 'cas', { key: 'x', from: 1, to: 2 }),
      send(750, 'cas', { key: 'x', from: 1, to: 3 }),
      send(800, 'cutover'),
      send(900, 'append', { key: 'y', value: 4 }),
      ...['old', 'new'].flatMap((store, i) => [...'axy'].map((key, j) => get(1_000 + 300 * i + 50 * j, store, key))),
    ];
    expect(answers(run({ strategy, existingKeys: ['a'] }, { script })).slice(-6)).toEqual([7, 2, [4], 7, 2, [4]]);
  });

  it('requests out of order are refused, and complete stops the updates of the old store', () => {
    const script = [
      put(400, 1),
      ...['cutover', 'backfill', 'cutover', 'complete'].map((name, i) => send(500 + 20 * i, name)),
      ...['cutover', 'cutover', 'complete', 'rollback'].map((name, i) => send(800 + 20 * i, name)),
      put(900, 2),
      get(1_000),
      get(1_100, 'old'),
    ];
    expect(answers(run({ strategy }, { script })).filter((answer) => answer !== 'ok')).toEqual([
      'the backfill has not started; send backfill first',
      'the backfill has not finished (keys left: 0)',
      'the old store still serves clients; send cutover first',
      'the migration is complete, so the old store is out of date',
      2,
      1,
    ]);
  });

  it('the backfill repeats a copy that fails', () => {
    const script = [put(400, 1), backfill, get(3_000, 'new')];
    const faults = [link('proxy', 'old', { loss: 1 }, 500, 100), newIsDown(500, 1_000)];
    expect(answers(run({ strategy }, { script, faults })).at(-1)).toBe(1);
  });
});

it('the backfill does not copy a value that a write in flight is about to replace', () => {
  const script = [{ ...put(700, 1), client: 'c1' }, send(720, 'backfill'), get(2_000, 'new')];
  // A read at 720 ms would overtake the write, and its reply would arrive after the change has left the log.
  const faults = [
    link('proxy', 'old', { latency: '100ms' }, 700, 10),
    link('old', 'proxy', { latency: '250ms' }, 720, 10),
  ];
  expect(answers(run({ fenced }, { script, faults })).at(-1)).toBe(1);
});

describe('switching', () => {
  const script = [backfill, put(700, 1), { ...send(800, 'cutover'), client: 'c1' }, get(850), put(900, 2)];
  const completions = (outageMs: number) =>
    run({ fenced, timeoutMs: 50 }, { script, faults: [newIsDown(700, outageMs)] })
      .result.history.filter(({ type, time }) => type !== 'invoke' && time > 800_000)
      .map(({ f, type, error }) => `${f}: ${error ?? type}`);

  it('holds updates, but not reads, until the other store has caught up', () => {
    expect(completions(400)).toEqual(['read: ok', 'cutover: ok', 'write: ok']);
  });

  it('is abandoned after pauseMsMax, and the held updates go ahead', () => {
    expect(completions(2_000)).toEqual(['read: ok', 'cutover: the new store did not catch up in 500 ms', 'write: ok']);
  });

  it('a retry that arrives after the cutover is not executed again', () => {
    const fields = {
      clients: { count: 1, retry: true, start: '1h', operations: [{ request: 'read' }] },
      script: [backfill, send(700, 'append', { key: 'x', value: 1 }, 'proxy', 'c1'), send(750, 'cutover'), get(1_500)],
      faults: [link('proxy', 'c1', { loss: 1 }, 700, 100)],
    };
    expect(answers(run({}, fields, abd))).toEqual(['ok', 'ok', 'ok', [1]]);
  });

  it('migration/rollback keeps a write that was made after the cutover', () => {
    const { history } = runScenario(named('migration/rollback'), { seed: '1' }).result;
    const reads = history.filter(({ type, f, key }) => type === 'ok' && f === 'read' && key === 'c');
    expect(reads.map(({ value }) => value)).toEqual([1, 2]);
    expect(history.filter(({ type, f }) => type === 'ok' && (f === 'cutover' || f === 'rollback'))).toHaveLength(2);
  });
});

describe('a write that arrives after a newer one', () => {
  const script = [backfill, put(700, 1), put(1_200, 2), send(1_500, 'cutover'), get(2_750), get(3_500, 'new')];
  const late = link('proxy', 'new', { latency: '2s' }, 700, 10);
  const crash = { do: 'crash', target: 'proxy', at: '750ms', for: '100ms' };

  it.each([
    ['is ignored by a store with sessions', { fenced }, {}, [late], [2, 2]],
    ['is hidden from clients and repaired in a store without sessions', {}, abd, [late], [2, 2]],
    ['is repaired if the proxy crashed before the call timed out', {}, abd, [late, crash], [2, 2]],
    ['wins if a store without sessions is declared as fenced', { fenced }, abd, [late], [1, 1]],
  ])('%s', (_, options, parts, faults, expected) => {
    expect(answers(run(options, { script, faults }, parts)).slice(-2)).toEqual(expected);
  });

  it.each(['20', 'null'])('does no harm in migration/late-write with checksToSettle=%s', (checks) => {
    const scenario = withSettings(named('migration/late-write'), { 'parts.proxy.options.checksToSettle': checks });
    const { verdict, result } = runScenario(scenario, { seed: '1' });
    expect([verdict, result.marks.get('repairing')]).toEqual(['ok', 1]);
  });
});

it.each([
  [[], 2],
  [fenced, 1],
] as const)('with fenced: %j, a write that loses to a faster clock leaves x=%i', (stores, expected) => {
  const script = [backfill, put(700, 1), put(900, 2), get(3_000, 'new')];
  const faults = [{ do: 'clock', target: 'new', jump: '-1s', at: '800ms' }];
  const quorum = { new: { protocol: 'quorum', nodes: 3 } };
  expect(answers(run({ fenced: stores }, { script, faults }, quorum)).at(-1)).toBe(expected);
});

it('lists and maps are compared by content, and survive a restart of the proxy', () => {
  const script = [
    backfill,
    put(700, { a: [1], b: 2 }),
    send(800, 'cas', { key: 'x', from: { b: 2, a: [1] }, to: [{ c: 3 }] }),
    get(2_000, 'new'),
  ];
  const faults = [newIsDown(700, 300), { do: 'crash', target: 'proxy', at: '900ms', for: '200ms' }];
  expect(answers(run({}, { script, faults, disk: { syncLatency: '1ms' } }, abd)).at(-1)).toEqual([{ c: 3 }]);
});

describe('limits', () => {
  it('a full log refuses updates of further keys until the new store is back', () => {
    const script = [backfill, put(700, 1), put(800, 1, 'y'), put(900, 2), put(2_000, 1, 'y')];
    const outcome = run({ fenced, logMax: 1 }, { script, faults: [newIsDown(700, 500)] });
    expect(answers(outcome)).toEqual(['ok', 'ok', 'the change log is full', 'ok', 'ok']);
  });

  it('requests beyond requestsMax fail', () => {
    const script = [put(700, 1), { ...put(750, 2), client: 'c1' }];
    const faults = [link('proxy', 'old', { loss: 1 }, 700, 100)];
    expect(answers(run({ requestsMax: 1 }, { script, faults }))).toEqual(['overloaded', 'ok']);
  });

  it.each([
    [{ nodes: 2, uses: { old: 'old', new: 'new' } }, 'nodes is 2 (expected 1'],
    [{ uses: { old: 'old', new: 'old' } }, 'the ports old and new both use old'],
  ])('rejects the proxy %j', (proxy, message) => {
    expect(() => scenarioWith({}, {}, { proxy: { protocol: 'migration', ...proxy } })).toThrow(message);
  });
});

describe('migration/stormy fails', () => {
  const skipsWrites = overridesNode<Migration>((node) => ({
    call(port, request, args, context, options) {
      node.call(port, port === 'old' && node.durable.phase === 'switched' ? 'read' : request, args, context, options);
    },
  }));
  const ignoresNew = replacesHandlers({ onResult: { new: () => undefined } });

  it.each([
    ['the old store gets no writes after a cutover', skipsWrites, 'linearizable'],
    ['the feed to the new store stalls', ignoresNew, 'the other store catches up'],
  ])('if %s', (_, sabotage, property) => {
    // Liveness is checked only with the seeds whose faults end early enough.
    expect(assertFailsWithoutGuarantee('migration/stormy', inPart('proxy', sabotage), [...'123456'])).toBe(property);
  });
});

it('migration/drift: dual writes lose the predicted number of writes, and the change feed loses none', () => {
  const { comparisons } = drift.run({ seed: '1', settings: { runs: 1 }, progress: () => undefined });
  expect(comparisons).toHaveLength(5);
  expect(comparisons.filter(({ holds }) => !holds)).toEqual([]);
});
