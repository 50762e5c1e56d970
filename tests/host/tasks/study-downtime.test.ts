import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ms, seconds, type History, type Micros } from '../../../engine/index.js';
import type { Period } from '../../../harness/load/service-sample.js';
import { runScenario, serviceOf, type Scenario } from '../../../harness/index.js';
import { sumOf } from '../../../harness/statistics.js';
import { faultFreeThresholds } from '../../../harness/timeline/fault-free-thresholds.js';
import { measureScenario } from '../../../host/tasks/study/measure-scenario.js';
import type { Measurements } from '../../../host/tasks/study/measured.js';
import { crash, store, type NodeOutage } from '../../harness/timeline/stores.js';
import { byTier } from '../../optional.js';

const seed = '1';
const UNTIL = seconds(8);
const operations = [{ request: 'read' }, { request: 'write' }];
const measured = (scenario: Scenario): Measurements => measureScenario(scenario, { seed, timers: [] }, {});

function uptimeOf({ slices = [] }: Measurements, request: string): number {
  return slices.find((slice) => slice.request === request)!.values['uptime']!;
}

const clientSettings = fc.record(
  {
    count: fc.constantFrom(1, 4),
    rate: fc.constantFrom(5, 20, 100),
    timeout: fc.constantFrom('300ms', '1s', '60s'),
    retry: fc.boolean(),
  },
  { requiredKeys: ['count', 'timeout', 'retry'] },
);

/** One or two outages of all nodes. The last may outlast the run. */
const blackouts = fc
  .uniqueArray(fc.noBias(fc.integer({ min: 10, max: 90 })), { minLength: 2, maxLength: 4 })
  .map((tenths) => tenths.toSorted((a, b) => a - b).map((tenth) => 100 * tenth))
  .map(([a, b, c, d]) => [crash('all', a!, b! - a!), ...(d === undefined ? [] : [crash('all', c!, d - c!)])]);

const cases = fc.record({
  protocol: fc.constantFrom('raft', 'multi-paxos', 'zab', 'abd'),
  clients: clientSettings,
  faults: blackouts,
});

function scenarioOf(protocol: string, clients: object, faults: readonly NodeOutage[]): Scenario {
  return store(protocol, '8s', faults, { clients: { keys: 10, operations, ...clients } });
}

/** Adds up the times from the first waiting request to the next success, if they are longer than the threshold. */
function naiveDowntime(history: History, period: Period, threshold: Micros): Micros {
  const silences: Micros[] = [];
  let open = 0;
  let since: Micros | undefined;
  for (const { type, time } of history.filter((event) => event.time <= period.to)) {
    open += type === 'invoke' ? 1 : -1;
    since ??= time;
    if (type !== 'ok') continue;
    silences.push(time - Math.max(since, period.from));
    since = open > 0 ? time : undefined;
  }
  if (since !== undefined) silences.push(period.to - Math.max(since, period.from));
  return sumOf(silences, (length) => (length > threshold ? length : 0));
}

it('downtime equals a naive count, and covers the time in which all nodes were down', async () => {
  const property = fc.property(cases, ({ protocol, clients, faults }) => {
    const scenario = scenarioOf(protocol, clients, faults);
    const run = measured(scenario);
    const service = run.service!;
    const { outageAfter } = service;
    expect(outageAfter).toBe(faultFreeThresholds(scenarioOf(protocol, clients, []), { seed })!.outageAfter);

    const downtime = sumOf(service.outages, ({ from, to }) => to - from);
    const { history } = runScenario(scenario, { seed, warnings: false }).result;
    expect(downtime).toBe(naiveDowntime(history, service, outageAfter));

    const allDown = faults.map((fault) => Math.min(fault.at + fault.for, service.to, UNTIL) - fault.at);
    // An outage is noticed late, and may then be too short to count.
    const least = sumOf(allDown, (length) => (length > 2 * outageAfter ? length - outageAfter : 0));
    expect(downtime).toBeGreaterThanOrEqual(least);
    const uptimeMax = 100 * (1 - least / (service.to - service.from));
    for (const { request } of operations) expect(uptimeOf(run, request)).toBeLessThanOrEqual(uptimeMax + 1e-9);
  });
  await fc.assert(property, { seed: 1, numRuns: byTier(4, 30) });
});

const patient = { count: 4, rate: 20, timeout: '60s', retry: true };

it('`serviceOf` counts an outage through which most requests have waited', () => {
  const service = serviceOf(runScenario(scenarioOf('raft', patient, [crash('all', 1_000, 6_000)]), { seed }))!;
  expect(service.outageAfter).toBeLessThan(seconds(1));
  expect(service.servedTime).toBeCloseTo(0.2, 1);
});

it('a long first election does not raise the threshold', () => {
  const options = { electionTimeoutMsMin: 5_000, electionTimeoutMsMax: 6_000 };
  const scenario = store('raft', '8s', [], { options, clients: { keys: 10, operations, ...patient } });
  expect(faultFreeThresholds(scenario, { seed })!.outageAfter).toBeLessThan(seconds(1));
});

it('a kind of request is down while its requests wait, although none of them fails', () => {
  const scenario = store('quorum', '8s', [crash('n3', 2_000, 4_000)], {
    options: { n: 3, r: 1, w: 3, requestTimeoutMs: 60_000 },
    clients: { keys: 10, operations, ...patient, target: { nodes: ['n1'] } },
  });
  const run = measured(scenario);
  expect(uptimeOf(run, 'read')).toBe(100);
  expect(uptimeOf(run, 'write')).toBeCloseTo(50, -1);
});

it('a client that is far away even without faults is in service', () => {
  const far = [{ from: 'c4', latency: ms(400) }];
  const scenario = store('raft', '8s', [], { network: { latency: '1ms', links: far } });
  const { outageAfter, partOutageAfter } = faultFreeThresholds(scenario, { seed })!;
  expect(outageAfter).toBeLessThan(ms(400));
  expect(partOutageAfter).toBeGreaterThan(ms(400));
});

it('a failover that retries hide is an outage of each kind of request', () => {
  const run = measured(scenarioOf('raft', { ...patient, rate: 200 }, [crash('leader', 4_000, 4_000)]));
  const uptime = 100 * run.service!.servedTime;
  expect(uptime).toBeLessThan(98);
  for (const { request } of operations) expect(uptimeOf(run, request)).toBeCloseTo(uptime, 0);
});

it.each([
  ['loss: 0', { rule: { latency: '150ms', loss: 0 } }],
  ['an end at the end of the run', { for: '8s' }],
])('%s changes no figure of slow links', (_, change) => {
  const slow = { do: 'link', from: 'all', to: 'all', rule: { latency: '150ms' }, at: 0 };
  const clients = { count: 1, think: '5ms', timeout: '5s', operations };
  const figuresOf = (fault: object) => {
    const scenario = store('abd', '8s', [fault], { clients });
    return { ...measured(scenario).values, uptime: serviceOf(runScenario(scenario, { seed }))!.servedTime };
  };
  expect(figuresOf({ ...slow, ...change })).toEqual({ ...figuresOf(slow), uptime: 1 });
});

it('slow links that also lose messages keep their latency in the run that sets the threshold', () => {
  const thresholdsOf = (rule: object) =>
    faultFreeThresholds(store('abd', '8s', [{ do: 'link', from: 'all', to: 'all', rule, at: 0 }]), { seed });
  expect(thresholdsOf({ latency: '20ms', loss: 0.1 })).toEqual(thresholdsOf({ latency: '20ms' }));
});
