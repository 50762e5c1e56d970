import { describe, expect, it } from 'vitest';
import { ms, type ObservedEvent } from '../../../engine/index.js';
import { executeMeasure } from '../../../host/workers/jobs/measure-job.js';
import { loadWarnings } from '../../../host/tasks/study/load-warnings.js';
import { MarkTimer } from '../../../host/tasks/study/mark-timer.js';
import type { Measured } from '../../../host/tasks/study/measured.js';
import { offeredLoadOf } from '../../../host/tasks/study/offered-load.js';
import { readStudy, type Study } from '../../../host/tasks/study/plan.js';
import { estimateOf } from '../../../host/tasks/study/estimator/intervals.js';
import { sumUp } from '../../../host/tasks/study/results.js';
import { markWarnings } from '../../../host/tasks/study/time-until.js';
import { runScenario, withSettings, type Scenario, type Settings } from '../../../harness/index.js';
import { scenarioNamed } from '../../../scenarios/index.js';

const studyOf = (fields: object): Study => readStudy(JSON.stringify({ name: 'x', seeds: 2, ...fields }), 'x.yaml');

describe('the warning about offered load', () => {
  const base = withSettings(scenarioNamed('raft/happy-path') as Scenario, { until: '60s' });

  /** Compares scenario `a` with `b`, which has the given changes. Every run issues 100 operations, except in `b`. */
  function warnings(changes: Settings, fields: object = {}, issuedInB = 100) {
    const study = studyOf({ scenarios: ['a', 'b'], ...fields });
    const measured = study.configurations.map(({ scenario, settings }, configuration) => ({
      configuration,
      seed: 1,
      verdict: 'ok' as const,
      values: {},
      digest: '',
      load: offeredLoadOf(withSettings(base, { ...(scenario === 'b' && changes), ...settings })),
      operations: scenario === 'b' ? issuedInB : 100,
    }));
    return loadWarnings(study, measured);
  }

  it('says which configurations differ, by how much, why, and what to set', () => {
    const [warning, ...others] = warnings({ 'clients.stop': '4s' }, { set: { 'network.loss': [0, 0.1] } });
    expect(others).toEqual([]);
    expect(warning!.message).toContain(
      'the clients stop after 60 s of 60 s in a; 4 s of 60 s in b (a factor of 15). For a fair comparison, use `clients.stop: 60s`',
    );
    expect(warning!.values[1]!.configurations).toEqual(['b network.loss=0', 'b network.loss=0.1']);
  });

  it.each([
    ['clients.stop', '4s', 15],
    ['clients.start', '30s', 2],
    ['clients.count', '12', 3],
    ['clients.think', '200ms', 4],
    ['until', '6s', 10],
    ['clients.rate', '80', null],
    ['clients.operationsMax', '100', null],
  ])('finds a different %s, and its advice removes the difference', (cause, value, ratio) => {
    const found = warnings({ [cause]: value });
    expect(found).toMatchObject([{ cause, ratio }]);
    expect(warnings({ [cause]: value }, { set: found[0]!.set })).toEqual([]);
  });

  it.each([
    ['clients.operations', { 'clients.operations': '[{ "request": "read", "times": 25 }]' }],
    ['script', { script: JSON.stringify(Array(10).fill({ at: 0, client: 'c1', request: 'read' })) }],
  ])('finds a different %s, which no setting can fix', (cause, changes) => {
    expect(warnings(changes)).toMatchObject([{ cause, set: {} }]);
  });

  it.each<[string, Settings, object, number?]>([
    ['a slower protocol or an outage', {}, {}, 3],
    ['a limit that is not reached', { 'clients.operationsMax': '101' }, {}],
    ['the same limit, reached in only one', {}, { set: { 'clients.operationsMax': 100 } }, 3],
    ['a small difference', { 'clients.stop': '59s' }, {}],
    ['the number of clients in an open loop', { 'clients.count': '9' }, { set: { 'clients.rate': 50 } }],
    ['a swept load', {}, { set: { 'clients.count': [0, 1, 8], until: ['1s', '9s'], 'clients.start': '500ms' } }],
    ['a swept parameter of the think time', {}, { set: { 'clients.think.exponential.mean': ['1ms', '1s'] } }],
    ['an intended difference', { 'clients.count': '9' }, { warnAboutLoad: false }],
  ])('ignores %s', (_, changes, fields, issued) => {
    expect(warnings(changes, fields, issued)).toEqual([]);
  });

  it('advises moving a fixed stop time together with the end of the run', () => {
    const changes = { until: '4s', 'clients.stop': '4s' };
    const found = warnings(changes);
    expect(found).toMatchObject([{ cause: 'until', set: { until: '60s', 'clients.stop': '60s' } }]);
    expect(warnings(changes, { set: found[0]!.set })).toEqual([]);
  });

  it('is not silenced by sweeping another setting', () => {
    const causes = (set: object) =>
      warnings({ 'clients.stop': '4s' }, { scenarios: ['b'], set }).map((one) => one.cause);
    expect(causes({ until: ['4s', '60s'] })).toEqual(['clients.stop']);
    expect(warnings({ 'clients.stop': '4s' }, { set: { 'clients.count': [1, 8] } })).toHaveLength(1);
  });
});

describe('the time until a mark', () => {
  const events = (
    [
      ['mark', 200, 'n1'],
      ['crash', 1000, 'n2'],
      ['crash', 3000, 'n1'],
      ['mark', 3300, 'n3'],
      ['mark', 3900, 'n2'],
      ['crash', 6000, 'n3'],
    ] as const
  ).map(([kind, time, node], id): ObservedEvent => ({ id, kind, time: ms(time), node, name: 'up' }));

  it.each([
    [{}, [1, 1, 0, 200]],
    [{ after: 'crash' }, [3, 1, 1, 300]],
    [{ after: 'crash', from: 'first' }, [3, 1, 1, 2300]],
    [{ after: 'crash', sameNode: true }, [3, 1, 2, 2900]],
    [{ after: 'up' }, [3, 2, 1, 3700]],
    [{ mark: ['down', { mark: 'up', node: 'n2' }] }, [1, 1, 0, 3900]],
    [{ after: 'fault' }, [0, 0, 0, 0]],
  ])('pairs starts with marks: %j', (rule, [starts, intervals, unfinished, totalMs]) => {
    const [definition] = studyOf({ scenarios: ['a'], timeUntil: { t: { mark: 'up', ...rule } } }).timers;
    const timer = new MarkTimer(definition!.rule);
    for (const event of events) timer.see(event);
    expect(timer.timingAt(ms(10_000))).toMatchObject({ starts, intervals, unfinished, totalUs: ms(totalMs!) });
  });

  const scenario = withSettings(scenarioNamed('raft/happy-path') as Scenario, {
    until: '1500ms',
    faults: '[{ "do": "crash", "target": "leader", "at": "600ms" }]',
  });

  async function measure(timeUntil: object, set: object = {}) {
    const study = studyOf({ scenarios: ['s'], set, timeUntil });
    const timers = study.timers.map(({ rule }) => rule);
    const measured: Measured[] = [];
    for (const [configuration, { settings }] of study.configurations.entries()) {
      const job = { kind: 'measure', target: 's', listedAs: 'scenario', settings, seed: '1', timers } as const;
      const found = await executeMeasure(
        job,
        () => Promise.resolve(scenario),
        {},
        () => undefined,
      );
      measured.push({ configuration, seed: 1, ...found });
    }
    return { measured, rows: sumUp(study, measured), warnings: markWarnings(study, measured) };
  }

  it('agrees with the trace, does not change the run, and needs no trace itself', async () => {
    const { result } = runScenario(scenario, { seed: '1', trace: 'events' });
    const elected = [...result.trace!.events(['mark'])].find(
      (one) => one.name === 'became-leader' && one.time > ms(600),
    );
    const timers = {
      crash: { mark: 'became-leader', after: 'crash' },
      fault: { mark: 'became-leader', after: 'fault' },
    };
    const { rows, measured, warnings } = await measure(timers);
    const expected = { mean: (elected!.time - ms(600)) / 1000 };
    expect(rows[0]!.estimates).toMatchObject({ crash: expected, fault: expected });
    expect([measured[0]!.digest, warnings]).toEqual([result.digest, []]);
    const untraced = await measure(timers, { history: 'measured' });
    expect(untraced.rows[0]!.estimates).toMatchObject({ crash: expected, silence: null });
  });

  it('counts and reports runs without a start or without the mark', async () => {
    const timers = { t: { mark: 'became-leader', after: 'crash' } };
    const { rows, warnings } = await measure(timers, { until: ['500ms', '610ms'] });
    expect(rows.map(({ estimates, timeUntil }) => [estimates['t'], timeUntil['t']])).toMatchObject([
      [null, { runsWithoutStart: 1, runsWithoutMark: 0 }],
      [
        { mean: 10, bound: 'lower' },
        { runsWithoutStart: 0, runsWithoutMark: 1 },
      ],
    ]);
    expect(warnings).toMatchObject([
      { kind: 'no-start', configurations: ['s until=500ms'] },
      { kind: 'no-mark', configurations: ['s until=610ms'] },
    ]);
  });

  it('lists the marks that occurred if a name never does', async () => {
    const { warnings } = await measure({ t: { mark: 'became-leder' } }, { until: '500ms' });
    expect(warnings.map(({ message }) => message)).toEqual([
      expect.stringMatching(/"became-leder"\. Did you mean became-leader\? Marks that occurred: became-candidate, /),
    ]);
  });
});

describe('confidence intervals', () => {
  const ends = (values: number[], max?: number): number[] => {
    const { low, high } = estimateOf(values, max)!;
    return [low, high].map((end) => Number(end.toFixed(2)));
  };

  it('stay in range where Student’s interval does not, and agree with it elsewhere', () => {
    // Student's intervals are −0.48 to 4.48, 96.32 to 101.68, and 1000001 ± 2.48.
    expect(ends([1, 2, 3])).toEqual([0.62, 6.47]);
    expect(ends([96.5, 100, 100, 99.5], 100)).toEqual([91.49, 99.89]);
    expect(ends([1e6, 1e6 + 1, 1e6 + 2])).toEqual([999998.52, 1000003.48]);
    expect(ends([-1, -2, -3])).toEqual([-4.48, 0.48]);
  });

  it('handle no value, one value and equal values', () => {
    expect([estimateOf([]), ends([7]), ends([7], 100)]).toEqual([null, [0, Infinity], [0, 100]]);
    expect([ends([0, 0]), ends([100, 100], 100)]).toEqual([
      [0, 0],
      [100, 100],
    ]);
  });

  // Student's interval covers these means in only about 88% of the samples.
  it.each([
    ['exponential times', (u: number) => -Math.log(u), 1, Infinity],
    ['fractions close to 1', (u: number) => u ** (1 / 30), 30 / 31, 1],
  ])('cover the true mean of %s', (_, quantile, mean, max) => {
    let state = 1;
    const uniform = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
    const estimates = Array.from({ length: 4_000 }, () =>
      estimateOf(
        [1, 2, 3].map(() => quantile(uniform())),
        max,
      )!,
    );
    expect(estimates.filter(({ low, high }) => !(low >= 0 && high <= max))).toEqual([]);
    const coverage = estimates.filter(({ low, high }) => low <= mean && mean <= high).length / estimates.length;
    expect(coverage).toBeGreaterThan(0.925);
    expect(coverage).toBeLessThan(0.965);
  });
});
