import { describe, expect, it } from 'vitest';
import { defineProtocol, type Fault } from '../../../engine/index.js';
import { defineScenario, runScenario, type ScenarioRun } from '../../../harness/index.js';
import { withPlan } from '../../../harness/run/plan.js';
import { planNotes } from '../../../harness/run/plan-notes.js';

interface Moody {
  options: { answersUntilMs: number };
  requests: { ask: { args: object; result: null }; tell: { args: object; result: null } };
}
/** Replies immediately until a given time, and then stops replying. */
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
      protocol: moody,
      name: 'moody',
      summary: 'Short.',
      nodes: 3,
      until: '4s',
      clocks: true,
      progress: '1s',
      clients,
      ...more,
    } as never),
    { seed: '1', online: true },
  );
const pause = (more: object): object => ({ faults: [{ do: 'pause', target: 'n1', at: '1s', ...more }] });

describe('a progress violation', () => {
  it.each([
    ['without faults', {}, 'between 0 µs, when the run began, and 1 s'],
    [
      'when the last fault has ended',
      { ...pause({ for: '500ms' }), clients: { ...clients, retry: true } },
      'between 1.5 s, when the last fault ended, and 2.5 s',
    ],
    [
      'when a fault never ends',
      pause({}),
      'between 1 s and 2 s, while no fault started or ended; still active because "for" is not set: fault 1 (pause)',
    ],
    ['when a fault outlasts the run', pause({ for: '1h' }), 'between 1 s and 2 s, while no fault started or ended'],
    [
      'when clients start late',
      { clients: { ...clients, start: '2s', think: 0 } },
      'between 2 s, when a client sent a request, and 3 s',
    ],
  ])('is described %s', (_, more, message) => {
    const { violations } = run(more);
    expect(violations.map((one) => one.message)).toEqual([`no operation succeeded ${message}`]);
  });
});

it('a missing "for" is not blamed on a fault of the fuzzer or of a repro', () => {
  const { scenario } = run({});
  const faults: Fault[] = [{ do: 'pause', target: 'n1', at: 1_000_000 }];
  const fuzzed = runScenario(scenario, { seed: '1', faults });
  const planned = runScenario(withPlan(scenario, { nodes: 3, until: 4_000_000, clients: scenario.clients!, faults }), {
    seed: '1',
  });
  for (const { violations } of [fuzzed, planned])
    expect(violations[0]!.message).toMatch(/; still active: fault 1 \(pause\)$/);
});

it('a request type that makes no progress is stuck, and violates a property that requires it', () => {
  const both = { ...clients, count: 4, operations: [{ request: 'ask' }, { request: 'tell' }] };
  const served = run({ clients: both, options: { answersUntilMs: 9_000 } });
  expect(served.violations).toMatchObject([{ property: 'progress/stuck', cause: 'tell stalled' }]);
  const asked = { property: 'eventually', holds: { event: 'ok', name: 'tell' }, within: '1s' };
  expect(run({ clients: both, options: { answersUntilMs: 9_000 }, properties: [asked] }).violations[0].property).toBe(
    'eventually',
  );
});

describe('the progress check', () => {
  const served = { options: { answersUntilMs: 500 } };
  it.each([
    ['because the run ends', pause({ at: '3003ms' }), 'the deadline was 4.003 s, but the run ended at 4 s'],
    ['because clients are waiting for lost requests', pause({ at: '3500ms' }), 'no client sent a request after 3.5 s'],
    [
      'because clients stop',
      { ...pause({ at: '2s' }), clients: { ...clients, stop: '2500ms' } },
      'the deadline was 3 s, but clients stopped at 2.5 s',
    ],
    [
      'because clients send no more requests',
      { ...served, ...pause({}), clients: { ...clients, operationsMax: 3 } },
      'no client sent a request after 1 s',
    ],
    ['because there are no clients', { clients: undefined }, 'no client sent a request after 0 µs'],
  ])('is undecided %s', (_, more, why) => {
    const judged = run(more);
    expect([judged.verdict, judged.progress]).toEqual(['undecided', { unjudged: why }]);
    expect(judged.undecided).toBe(`progress was not checked: ${why}`);
  });
  it('does not make the run undecided if the faults last until the end of the run', () => {
    const { verdict, coverage } = run({ ...pause({ for: '3s' }), options: { answersUntilMs: 500 } });
    expect([verdict, coverage[0]?.reason]).toEqual(['ok', 'the faults last until the run ends']);
    expect(run(pause({ for: '3s' })).undecided).toMatch(/^request of any kind was not checked/);
  });
  it('is not listed as checked if it was skipped', () => {
    const afterwards = (more: object): unknown =>
      run({ ...more, options: { answersUntilMs: 9_000 } }).online?.afterwards;
    expect(afterwards({})).toEqual(['progress']);
    expect(afterwards({ clients: { ...clients, operationsMax: 1 }, ...pause({}) })).toEqual([]);
  });
});

describe('notes about the plan', () => {
  const late: Fault = { do: 'pause', target: 'n1', at: 10_000_000 };
  const calm = { options: { answersUntilMs: 9_000 }, progress: undefined };
  it.each([
    [
      'a late fault',
      { faults: [late] },
      'fault 1 (pause) is never injected: it is due at 10 s, but the run ends at 4 s',
    ],
    [
      'late scripted operations',
      { script: ['5s', '6s'].map((at) => ({ at, client: 'c1', request: 'ask' })) },
      'c1 never sends its ask: it is due at 5 s, but the run ends at 4 s (2 scripted operations are too late in total)',
    ],
    [
      'clients that start after the end',
      { clients: { ...clients, start: '5s' } },
      'clients send no requests: they start at 5 s, but the run ends at 4 s',
    ],
    [
      'clients that stop before they start',
      { clients: { ...clients, start: '2s', stop: '1s' } },
      'clients send no requests: they stop at 1 s, before they start at 2 s',
    ],
    ['a run that is too short', { until: 3, faults: [late] }, 'nothing happened because the run ended after 3 µs'],
  ])('report %s', (_, more, note) => expect(planNotes(run({ ...calm, ...more }))).toEqual([note]));
  it('list the first late faults and count the rest', () => {
    const notes = planNotes(run({ ...calm, faults: Array.from({ length: 9 }, () => late) }));
    expect([notes.length, notes.at(-1)]).toEqual([4, 'and 6 more scheduled after the end of the run']);
  });
  it('are empty if the whole plan is executed', () =>
    expect(planNotes(run({ ...calm, faults: [{ ...late, at: '4s' }] }))).toEqual([]));
});
