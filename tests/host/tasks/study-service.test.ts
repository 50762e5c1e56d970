import { expect, it } from 'vitest';
import { defineProtocol, ms, seconds } from '../../../engine/index.js';
import type { Scenario } from '../../../harness/index.js';
import { measureScenario, type MeasureOptions } from '../../../host/tasks/study/measure-scenario.js';
import { readStudy } from '../../../host/tasks/study/plan.js';
import { metricsOf, sumUp } from '../../../host/tasks/study/results.js';
import { serviceWarnings } from '../../../host/tasks/study/service-warnings.js';
import { executeRun } from '../../../host/workers/jobs/run-job.js';
import { crash, store } from '../../harness/timeline/stores.js';
import { NIGHTLY } from '../../optional.js';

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
  [
    'a diskless protocol',
    store('viewstamped-replication', '12s', majorityDown),
    {},
    ['stopped', 'unanswered', 'fractions-differ'],
  ],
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

function meansOf(scenario: Scenario): Record<string, number | undefined> {
  const [summed] = sumUp(studyOf(), measured(scenario, { skipsSteady: true }));
  return Object.fromEntries(Object.entries(summed!.estimates).map(([name, estimate]) => [name, estimate?.mean]));
}

const electionAfter = (timeoutMs: number) => ({
  options: { electionTimeoutMsMin: timeoutMs, electionTimeoutMsMax: 1.01 * timeoutMs },
  clients: { count: 1, operations: [{ request: 'read' }], target: 'sticky', think: '500ms' },
});

it('waits for an election of 100 s', NIGHTLY, () => {
  const { options } = electionAfter(100_000);
  const restart = ['n1', 'n2', 'n3'].map((node) => crash(node, 500_000, 100));
  // The first election takes as long, but precedes the measured 900 s.
  expect(meansOf(store('raft', '1000s', restart, { options }))).toMatchObject({
    uptime: expect.closeTo(100 * (800 / 900), 0),
    outages: 1,
  });
});

it('gives bounds if a quorum is still silent after the budget of 2,048 s', NIGHTLY, () => {
  expect(meansOf(store('raft', '20480s', [], electionAfter(5_000_000)))).toMatchObject({
    'uptime at least': 0,
    'uptime at most': expect.closeTo(90, 0),
  });
});

it('counts lost state as down, and the time after a violation as unmeasured', () => {
  const loss = { 'data loss': 100, 'time to loss': expect.closeTo(2_000, -2) };
  expect(meansOf(store('raft', '100s', allWiped))).toMatchObject({ ...loss, unmeasured: expect.closeTo(95, 0) });
  const diskless = meansOf(store('viewstamped-replication', '100s', allWiped));
  expect(diskless).toMatchObject({ ...loss, uptime: expect.closeTo(2, 0) });
  expect(diskless).not.toHaveProperty('unmeasured');
});

it('reports each kind of request', () => {
  const writeAll = store('quorum', '60s', [crash('n1', 30_000, 30_000)], { options: { n: 3, r: 1, w: 3 } });
  expect(meansOf(writeAll)).toMatchObject({
    quorum: expect.closeTo(50, 0),
    'uptime of read': 100,
    'uptime of write': expect.closeTo(50, 0),
  });
});

it.each([
  { target: 'leader', quorum: 50 },
  { target: { role: 'follower' }, quorum: 100 },
])('without the quorum of an election, it matters that the failed node is $target', ({ target, quorum }) => {
  const faults = [{ do: 'crash', target, at: '500s', for: '500s' }];
  const means = meansOf(store('multi-paxos', '1000s', faults, { options: { q1: 3, q2: 1 } }));
  expect(means).toMatchObject({ quorum: expect.closeTo(quorum, 0), uptime: expect.closeTo(quorum, 0) });
});

it('reports each group, and their mean', () => {
  expect(meansOf(store('abd', '15s', majorityDown, { nodes: 6, groupSize: 3 }))).toMatchObject({
    'quorum of group 1': expect.closeTo(60, 0),
    'quorum of group 2': 100,
    quorum: expect.closeTo(80, 0),
    uptime: expect.closeTo(80, -0.5),
    'uptime of write': expect.closeTo(80, -0.7),
  });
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
  // With these timeouts, the first election lasts longer than the threshold.
  const options = { electionTimeoutMsMin: 300, electionTimeoutMsMax: 600 };
  const scenario = store('raft', '2h', longOutages, { options });
  const [{ digest, service }] = measured(scenario, { skipsSteady: true }) as [ReturnType<typeof measureScenario>];
  const job = { kind: 'run', target: 'x.yaml', settings: {}, seed: '1', colour: false, columns: 80 } as const;
  const report = await executeRun(
    { ...job, skipsSteady: true },
    () => Promise.resolve(scenario),
    {},
    () => {},
  );
  // Unlike a study, `run` lists the first election among its outages.
  const withElection = {
    ...service,
    from: expect.toSatisfy((from: number) => from < service!.from),
    outages: [
      expect.objectContaining({ to: expect.toSatisfy((to: number) => to <= service!.from) }),
      ...service!.outages,
    ],
    servedTime: expect.closeTo(service!.servedTime, 4),
    quorumTime: expect.closeTo(service!.quorumTime!, 4),
    servedRequests: expect.closeTo(service!.servedRequests, 4),
  };
  expect(report).toMatchObject({
    digest,
    service: withElection,
    reproduce: 'npx splitbrain run x.yaml --seed 1 --skip-steady',
  });
  expect(report.notes).toContainEqual(expect.stringContaining('miss violations that need longer'));
  expect(service!.longestSilence).toBeGreaterThan(ms(1_700_000));
  // Weighted requests: clients send far more of them per second of service than per second of an outage.
  expect(service!.servedRequests).toBeGreaterThan(service!.servedTime);
});
