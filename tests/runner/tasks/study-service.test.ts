import { expect, it } from 'vitest';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import type { Scenario } from '../../../harness/index.js';
import { measureScenario, type MeasureOptions } from '../../../runner/tasks/study/measure-scenario.js';
import { readStudy } from '../../../runner/tasks/study/plan.js';
import { metricsOf, sumUp } from '../../../runner/tasks/study/results.js';
import { serviceWarnings } from '../../../runner/tasks/study/service-warnings.js';
import { executeRun } from '../../../runner/workers/jobs/run-job.js';
import { crash, store } from '../../harness/timeline/stores.js';

const studyOf = (fields: object = {}) =>
  readStudy(JSON.stringify({ name: 'x', scenarios: ['store'], ...fields }), 'x.yaml');
const measured = (scenario: Scenario, options: Partial<MeasureOptions> = {}) => [
  { configuration: 0, seed: 1, ...measureScenario(scenario, { seed: '1', timers: [], ...options }, {}) },
];
const majorityDown = [crash('n1', 2_000, 6_000), crash('n2', 2_000, 6_000)];
const longOutages = [crash('n1', 60_000, 3_600_000), crash('n2', 1_800_000, 3_600_000)];
const allWiped = ['n1', 'n2', 'n3'].map((node) => ({ ...crash(node, 2_000, 3_000), disk: 'wiped' }));
const forgetful = defineProtocol<{ requests: Record<'read' | 'write', { args: object; result: null }> }>({
  name: 'forgetful',
  summary: 'Acknowledges every request, and stores nothing.',
  onRequest: { read: (node, { ref }) => node.reply(ref, null), write: (node, { ref }) => node.reply(ref, null) },
});

it.each([
  ['no faults', store('raft', '3s', []), {}, []],
  ['a lost majority', store('raft', '12s', majorityDown), {}, ['fractions-differ']],
  ['a diskless protocol', store('viewstamped-replication', '12s', majorityDown), {}, ['stopped', 'fractions-differ']],
  [
    'a long threshold',
    store('raft', '12s', majorityDown),
    { outageAfter: seconds(9) },
    ['exceeds-quorum', 'fractions-differ'],
  ],
  [
    'skipped updates',
    store('raft', '2h', longOutages),
    { skipsSteady: true },
    ['fractions-differ', 'shortened', 'skipped-time'],
  ],
  ['skipped time without faults', store('raft', '2h', []), { skipsSteady: true }, ['skipped-time']],
  ['an exhausted budget', store('raft', '9s', [], { budget: { events: 2_000 } }), {}, ['cut-short']],
  ['a run that a violation ended', store('raft', '12s', allWiped), {}, ['cut-short', 'fractions-differ']],
  ['a store without checks', store('raft', '1s', [], { protocol: forgetful }), {}, ['unchecked']],
])('warns as it should of %s', (_, scenario, options, kinds) => {
  expect(serviceWarnings(studyOf(), measured(scenario, options)).map(({ kind }) => kind)).toEqual(kinds);
});

it('gives a timer the true time, and lets it keep the name of a built-in metric', () => {
  const study = studyOf({ timeUntil: { downtime: { mark: 'became-leader', after: { event: 'crash', node: 'n2' } } } });
  const timers = study.timers.map(({ rule }) => rule);
  const allDown = [...longOutages, crash('n3', 1_800_000, 3_600_000)];
  const [summed] = sumUp(study, measured(store('raft', '2h', allDown), { timers, skipsSteady: true }));
  expect(metricsOf(study).filter(({ name }) => name === 'downtime')).toHaveLength(1);
  expect(summed!.estimates['downtime']!.mean).toBeCloseTo(3_600_000, -4);
});

it('repeats a shortened run of a study with run --skip-steady', async () => {
  const scenario = store('raft', '2h', longOutages);
  const [{ digest, service }] = measured(scenario, { skipsSteady: true }) as [ReturnType<typeof measureScenario>];
  const job = { kind: 'run', target: 'x.yaml', settings: {}, seed: '1', colour: false, columns: 80 } as const;
  const report = await executeRun(
    { ...job, skipsSteady: true },
    () => Promise.resolve(scenario),
    {},
    () => {},
  );
  expect(report).toMatchObject({ digest, service, reproduce: 'npx splitbrain run x.yaml --seed 1 --skip-steady' });
  expect(report.notes).toContainEqual(expect.stringContaining('miss violations that need longer'));
  expect(service!.longestSilence).toBeGreaterThan(ms(1_700_000));
  // Weighted requests: clients send far more of them per second of service than per second of an outage.
  expect(service!.servedRequests).toBeGreaterThan(service!.servedTime);
});
