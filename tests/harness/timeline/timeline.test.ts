import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ms, seconds, type History } from '../../../engine/index.js';
import { runScenario, serviceOf, type ScenarioRun, type ServiceSummary } from '../../../harness/index.js';
import { exceedsQuorum, fractionsDiffer } from '../../../harness/timeline/service-comparisons.js';
import { crash, downSteps, schedules, store } from './stores.js';

const run = (...args: Parameters<typeof store>): ScenarioRun =>
  runScenario(store(...args), { seed: '1', recordsQuorum: true });

/**
 * The reference: examines every millisecond of an exported history on its own. A millisecond is down if it is after a
 * moment at which a client waited and before the next served reply, and that gap is longer than the threshold.
 */
function naiveCount(exported: string, endMs: number, outageAfterMs: number) {
  const events = (JSON.parse(exported) as History).map((event) => ({ ...event, time: Math.floor(event.time / 1_000) }));
  const pendingAt = (time: number): number =>
    events.reduce((sum, one) => sum + (one.time > time ? 0 : one.type === 'invoke' ? 1 : -1), 0);
  const replies = new Set(events.filter(({ type }) => type === 'ok').map(({ time }) => time));
  const [first, last] = [events[0]!.time, pendingAt(endMs) > 0 ? endMs : events.at(-1)!.time];
  const gaps = [{ length: 0, waited: 0 }];
  for (let time = first; time < last; time++) {
    if (replies.has(time)) gaps.push({ length: 0, waited: 0 });
    const gap = gaps.at(-1)!;
    if (pendingAt(time) > 0) gap.waited++;
    if (gap.waited > 0) gap.length++;
  }
  return {
    outagesMs: gaps.map(({ length }) => length).filter((length) => length > outageAfterMs),
    longestSilenceMs: Math.max(...gaps.map(({ waited }) => waited)),
    totalMs: last - first,
  };
}

it('agrees with a naive count over the history, and over the schedule for the quorum', async () => {
  const protocols = fc.constantFrom('raft', 'multi-paxos', 'viewstamped-replication', 'abd');
  let outages = 0;
  await fc.assert(
    fc.property(protocols, schedules(3, 5_000), fc.boolean(), (protocol, faults, retry) => {
      // Times in whole milliseconds make the count exact.
      const clients = { count: 2, think: '37ms', timeout: '400ms', retry, operations: [{ request: 'write' }] };
      const finished = run(protocol, '5s', faults, { clients, network: { latency: '3ms' } });
      const history = finished.result.history.map((event) => ({ ...event, time: event.time - (event.time % 1_000) }));
      const service = serviceOf({ ...finished, result: { ...finished.result, history } }, { outageAfter: ms(150) })!;
      const naive = naiveCount(JSON.stringify(history), 5_000, 150);
      expect(service.outages.map(({ length }) => length / 1_000)).toEqual(naive.outagesMs);
      expect(service.longestSilence / 1_000).toBe(naive.longestSilenceMs);
      expect(service.servedTime).toBeCloseTo(1 - naive.outagesMs.reduce((a, b) => a + b, 0) / naive.totalMs, 9);
      const lost = downSteps(faults, service, ms(1)).filter((down) => down >= 2).length;
      expect(service.quorumTime).toBeCloseTo(1 - lost / naive.totalMs, 9);
      outages += naive.outagesMs.length;
    }),
    { seed: 1, numRuns: 30 },
  );
  expect(outages).toBeGreaterThan(30);
});

describe('an outage of a majority', () => {
  const majorityDown = [crash('n1', 2_000, 6_000), crash('n2', 2_000, 6_000)];

  it('is not split by further faults', () => {
    const service = serviceOf(run('raft', '12s', [...majorityDown, crash('n3', 4_000, 100), crash('n3', 6_000, 100)]))!;
    expect(service.longestSilence).toBeGreaterThan(seconds(5.5));
    expect(service.quorumLosses).toEqual([{ from: seconds(2), to: seconds(8) }]);
    const { length, recovery } = service.outages.at(-1)!;
    expect((length - recovery!) / seconds(6)).toBeCloseTo(1, 1);
    expect(service.stopped).toBeNull();
  });

  it('makes the fractions differ, unlike the first election', () => {
    expect(fractionsDiffer(0.94, serviceOf(run('raft', '12s', majorityDown))!)).toBe(true);
    expect(fractionsDiffer(1, serviceOf(run('raft', '3s', []))!)).toBe(false);
  });

  it('exceeds the quorum if the threshold hides it', () => {
    const finished = run('raft', '12s', majorityDown);
    const services = [{}, { outageAfter: seconds(10) }].map((options) => serviceOf(finished, options)!);
    expect(services.map(exceedsQuorum)).toEqual([false, true]);
  });

  it('stops a diskless protocol for good', () => {
    const { stopped } = serviceOf(run('viewstamped-replication', '12s', majorityDown))!;
    expect(stopped).toMatchObject({ cause: 'lost-state', time: expect.closeTo(seconds(2), -5) as number });
    expect(stopped!.message).toContain('the quorum was lost at 2 s with n1, n2 down, and n1, n2 restarted and never');
  });

  it('is the cause of a stop if it never ends', () => {
    expect(serviceOf(run('raft', '6s', majorityDown))!.stopped).toMatchObject({ cause: 'no-quorum' });
  });
});

it('reports a stop that the faults do not explain', () => {
  const deaf = { do: 'link', types: ['AppendEntries'], rule: { loss: 1 }, at: '1s' } as const;
  expect(serviceOf(run('raft', '5s', [deaf]))!.stopped).toMatchObject({ cause: 'stalled' });
});

it('does not count the time after the clients stop', () => {
  const clients = { count: 1, operations: [{ request: 'read' }], stop: '1s' };
  const service: ServiceSummary = serviceOf(run('abd', '9s', [], { clients }))!;
  expect(service).toMatchObject({ servedTime: 1, to: expect.closeTo(seconds(1), -6) as number });
});

it('records the quorum only on request, without changing the run', () => {
  const scenario = store('viewstamped-replication', '2s', [crash('n1', 500, 500)]);
  const [plain, recorded] = [false, true].map((recordsQuorum) => runScenario(scenario, { seed: '1', recordsQuorum }));
  expect(runScenario(scenario, { seed: '1' }).result.quorum).toBeUndefined();
  expect(recorded!.result.digest).toBe(plain!.result.digest);
});
