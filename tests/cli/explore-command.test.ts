import { existsSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { expectNoCounterexample, ScenarioFailure } from '../../api/testing.js';
import { exploreShape, type ExploreReport } from '../../report/json/explore-report.js';
import { scenarioNamed, type Scenario } from '../../scenarios/index.js';
import { toyScenario, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

async function explored(line: string, status: number): Promise<ExploreReport> {
  const done = await place.run(['explore', ...line.split(' '), '--workers', '1', '--json']);
  expect([done.status, done.stderr]).toEqual([status, '']);
  const report: unknown = JSON.parse(done.stdout);
  expect(exploreShape.parse(report)).toEqual(report);
  return report as ExploreReport;
}

describe('splitbrain explore', () => {
  it('writes a repro that replays, is explained, and can be explored further', async () => {
    const { counterexample } = await explored('two-generals/intro', 1);
    expect(counterexample).toMatchObject({ kind: 'safety', property: 'coordinated attack' });
    const file = counterexample!.repro!;
    expect(JSON.parse(readFileSync(place.path(file), 'utf8'))).toMatchObject({ property: 'coordinated attack' });
    expect((await place.run(['replay'])).status).toBe(1);
    expect((await place.run(['explain'])).stdout).toContain('coordinated attack');
    expect(await explored(`--from ${file} --at 3`, 1)).toMatchObject({ from: { repro: file, event: 3 } });
  });

  it('writes a repro for a fair cycle, which fails until the protocol is fixed', async () => {
    const more = `exploration: { eventually: [{ name: 'heard', holds: ({ nodes }) => nodes[0].durable.seen > 0 }] }`;
    place.write('deaf.ts', toyScenario({ onMessage: '', more }));
    const bounds = '--bound nodes=2 --bound faults=0 --bound timeouts=unlimited --bound messages=2';
    expect((await explored(`deaf.ts ${bounds}`, 1)).counterexample).toMatchObject({ kind: 'liveness' });
    const { status, stdout } = await place.run(['replay']);
    expect([status, stdout]).toEqual([1, expect.stringMatching(/a fair run repeats events[^]* 0 faults/)]);
    place.write('deaf.ts', toyScenario({ more }));
    expect((await place.run(['replay'])).status).toBe(0);
  });

  it('is undecided if the states do not end, names the growing field, and resumes', async () => {
    place.write('toy.ts', toyScenario({}));
    const line = 'toy.ts --bound timeouts=unlimited --bound nodes=2 --bound faults=0';
    const first = await explored(`${line} --states 2000`, 3);
    expect(first.summary).toContain('reached its limit on states');
    expect(first.growing.join()).toContain('durable.seen');
    expect(existsSync(place.path(first.checkpoint!))).toBe(true);
    expect((await explored(`${line} --states 4000 --resume`, 3)).states).toBeGreaterThanOrEqual(4_000);
  });

  it('reports the smaller searches that finished if the defaults do not', async () => {
    const report = await explored('two-phase-commit/happy-path --states 300', 3);
    expect(report).toMatchObject({ bounds: { requests: 2, faults: 1, timeouts: 2 }, stopped: 'states' });
    expect(report.notChecked.map(({ check }) => check)).toContain('every participant decides');
    expect(report.smaller).toContainEqual(
      expect.objectContaining({ stopped: 'exhausted', bounds: expect.objectContaining({ requests: 1, faults: 0 }) }),
    );
  });

  it('on Ctrl-C, reports the search as undecided and saves it', async () => {
    const argv = 'explore paxos/intro --workers 1 --out stopped --json'.split(' ');
    const { status, stdout } = await place.interrupted(argv, 'SIGINT', { tells: true });
    const report = JSON.parse(stdout) as ExploreReport;
    expect([status, report.verdict, report.stopped]).toEqual([130, 'undecided', 'aborted']);
    expect(existsSync(place.path(report.checkpoint!))).toBe(true);
  });

  it.each([
    ['', /either a scenario or --from/],
    ['raft/intro --at 3', /--from and --at need each other/],
    ['raft/intro --bound node=3', /one of nodes, clients.*got "node=3"/],
    ['raft/intro --bound faults=many', /whole number or "unlimited" for faults, got "many"/],
    ['raft/intro --resume', /nothing to resume/],
    ['raft/intro --bound faultKinds=flood', /faultKinds: expected one of .*got "flood"/],
  ])('refuses "%s"', async (line, message) => {
    expect(await place.refusal(['explore', ...line.split(' ').filter(Boolean)])).toMatch(message);
  });
});

describe('expectNoCounterexample', () => {
  const commit = scenarioNamed('two-phase-commit/happy-path') as Scenario;

  it('returns the sentence for a clean search', () => {
    expect(expectNoCounterexample(commit, { bounds: { requests: 1, faults: 0 } })).toMatch(
      /^No violation in any of the [\d,]+ distinct states of .* 1 request .* in flight per link; .* hash collision is below 1e-\d+\. In this search, .*clocks stand still/,
    );
  });

  it('fails with the steps of a counterexample', () => {
    const generals = scenarioNamed('two-generals/intro') as Scenario;
    expect(() => expectNoCounterexample(generals)).toThrow(/violation: coordinated attack[^]*steps +1\. /);
  });

  it('names the properties that had nothing to check, and fails if only the deadlock check had', () => {
    const raft = scenarioNamed('raft/happy-path') as Scenario;
    expect(expectNoCounterexample(raft, { bounds: { requests: 0, faults: 0, timeouts: 1 } })).toMatch(
      /; "Leader Completeness".* had nothing to check; /,
    );
    const gossip = scenarioNamed('gossip/stormy') as Scenario;
    expect(() => expectNoCounterexample(gossip, { bounds: { requests: 1, faults: 0, timeouts: 0 } })).toThrow(
      /but\s+"Convergence"\s+had\s+nothing\s+to\s+check/,
    );
  });

  it('fails if the search is undecided', () => {
    expect(() => expectNoCounterexample(commit, { statesMax: 10 })).toThrow(ScenarioFailure);
  });
});
