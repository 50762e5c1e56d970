import { describe, expect, it } from 'vitest';
import { defineProtocol, type Fault } from '../../engine/index.js';
import { defineScenario, runScenario, type ScenarioRun } from '../../scenarios/index.js';
import { planNotes } from '../../scenarios/run/plan-notes.js';

interface Moody {
  options: { answersUntilMs: number };
  requests: { ask: { args: object; result: null }; tell: { args: object; result: null } };
}
/** Answers at once, and from some time on nobody. Never listens. */
const moody = defineProtocol<Moody>({
  name: 'moody',
  source: 'a test',
  summary: 'Answers for a while.',
  options: { answersUntilMs: 0 },
  onRequest: {
    ask(node, { ref }) {
      if (node.monotonic() < node.options.answersUntilMs * 1000) node.reply(ref, null);
    },
    tell: () => undefined,
  },
});
const clients = { count: 1, operations: [{ request: 'ask' }], think: '1ms', target: 'random' };
const run = (more: object): ScenarioRun =>
  runScenario(
    defineScenario({
      ...{ protocol: moody, name: 'moody', summary: 'Short.', nodes: 3, until: '4s', clocks: true, progress: '1s' },
      ...{ clients, ...more },
    } as never),
    { seed: '1', online: true },
  );
const pause = (more: object): object => ({ faults: [{ do: 'pause', whom: 'n1', at: '1s', ...more }] });

describe('progress that is broken', () => {
  it.each([
    ['without faults', {}, 'between 0 µs, when the run began, and 1 s'],
    [
      'when the last fault has ended',
      { ...pause({ for: '500ms' }), clients: { ...clients, retry: true } },
      'between 1.5 s, when the last fault ended, and 2.5 s',
    ],
    [
      'when a fault stays',
      pause({}),
      'between 1 s and 2 s, while no fault began or ended; without a "for" to end it: fault 1 (pause)',
    ],
    ['when a fault outlasts the run', pause({ for: '1h' }), 'between 1 s and 2 s, while no fault began or ended'],
    [
      'when clients begin late',
      { clients: { ...clients, start: '2s', think: 0 } },
      'between 2 s, when a client asked, and 3 s',
    ],
  ])('%s says so', (_, more, message) => {
    const { violations } = run(more);
    expect(violations.map((one) => one.message)).toEqual([`no operation succeeded ${message}`]);
  });
});

it('progress of some requests alone is told, with the property that asks for the others', () => {
  const both = { ...clients, count: 4, operations: [{ request: 'ask' }, { request: 'tell' }] };
  const served = run({ clients: both, options: { answersUntilMs: 9_000 } });
  expect([served.verdict, planNotes(served)]).toEqual([
    'ok',
    [
      'no tell was answered after the last fault, and progress asks for any request; for this one, add the property ' +
        '{ property: eventually, holds: { event: ok, name: tell }, within: 1s }',
    ],
  ]);
  const asked = { property: 'eventually', holds: { event: 'ok', name: 'tell' }, within: '1s' };
  expect(run({ clients: both, options: { answersUntilMs: 9_000 }, properties: [asked] }).verdict).toBe('violation');
});

describe('progress that nobody can judge', () => {
  const served = { options: { answersUntilMs: 500 } };
  it.each([
    ['as the run ends', pause({ at: '3003ms' }), 'it had until 4.003 s, and the run ended at 4 s'],
    [
      'as clients wait for what a fault may have lost',
      pause({ at: '3500ms' }),
      'no client asked for anything after 3.5 s',
    ],
    [
      'as clients stop',
      { ...pause({ at: '2s' }), clients: { ...clients, stop: '2500ms' } },
      'it had until 3 s, and clients stopped at 2.5 s',
    ],
    [
      'as no client asks any more',
      { ...served, ...pause({}), clients: { ...clients, operationsMax: 3 } },
      'no client asked for anything after 1 s',
    ],
    ['as no client ever asks', { clients: undefined }, 'no client asked for anything after 0 µs'],
  ])('%s is undecided, with the reason', (_, more, why) => {
    const judged = run(more);
    expect([judged.verdict, judged.progress]).toEqual(['undecided', { unjudged: why }]);
    expect(judged.undecided).toBe(`progress was not checked: ${why}`);
  });
  it('is only listed if the faults last until the run ends', () => {
    const { verdict, coverage } = run(pause({ for: '3s' }));
    expect([verdict, coverage[0]?.reason]).toEqual(['ok', 'the faults last until the run ends']);
  });
  it('is not listed as judged', () => {
    const afterwards = (more: object): unknown =>
      run({ ...more, options: { answersUntilMs: 9_000 } }).online?.afterwards;
    expect(afterwards({})).toEqual(['progress']);
    expect(afterwards({ clients: { ...clients, operationsMax: 1 }, ...pause({}) })).toEqual([]);
  });
});

describe('a part of the plan that comes after the end', () => {
  const late: Fault = { do: 'pause', whom: 'n1', at: 10_000_000 };
  const calm = { options: { answersUntilMs: 9_000 }, progress: undefined };
  it.each([
    ['a fault', { faults: [late] }, 'fault 1 (pause) never strikes: it is due at 10 s, and the run ends at 4 s'],
    [
      'operations of the script',
      { script: ['5s', '6s'].map((at) => ({ at, client: 'c1', request: 'ask' })) },
      'c1 never asks for its ask at 5 s, as the run ends at 4 s, nor later operations of the script (2)',
    ],
    [
      'the start of clients',
      { clients: { ...clients, start: '5s' } },
      'clients never ask: they begin at 5 s, and the run ends at 4 s',
    ],
    [
      'the start of clients, after their stop',
      { clients: { ...clients, start: '2s', stop: '1s' } },
      'clients never ask: they stop at 1 s, and begin at 2 s',
    ],
    [
      'an end that has no unit',
      { until: 3, faults: [late] },
      'nothing happened, as the run ended after 3 µs (a number without a unit is microseconds); was 3s meant?',
    ],
    [
      'a fault whose time has no unit',
      { faults: [{ do: 'pause', whom: 'n1', at: 2, for: '1s' }] },
      'faults.0.at is 2 us, as it has no unit; was 2s meant?',
    ],
  ])('%s is told', (_, more, note) => expect(planNotes(run({ ...calm, ...more }))).toEqual([note]));
  it('is told of the first faults, and counted of the others', () => {
    const notes = planNotes(run({ ...calm, faults: Array.from({ length: 9 }, () => late) }));
    expect([notes.length, notes.at(-1)]).toEqual([4, 'as late, and never to strike: 6 more']);
  });
  it('is none where all of it happens', () =>
    expect(planNotes(run({ ...calm, faults: [{ ...late, at: '4s' }] }))).toEqual([]));
});
