import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import type { Executor } from '../../../host/index.js';
import { studyShape } from '../../../analysis/report/json/study-report.js';
import { sharedPool } from '../cli/shared-pool.js';
import { Workplace } from '../cli/workplace.js';
import { node } from '../built.js';

const place = new Workplace();
afterAll(() => place.remove());
const read = (file: string): string => readFileSync(place.path(file), 'utf8');

it.each([
  ['runaway', new node.RunawayHandler('it broke', 'handlers-return', 0)],
  ['crash', new node.OutOfMemory('it broke', 0)],
  ['internal', new node.WorkerFailure('it broke', 0)],
])('reports a run that fails (%s), measures the others, and tries it again', async (cause, error) => {
  const pool = await sharedPool(() => {});
  const study = '{ name: a, scenarios: [abd/happy-path], set: { until: [100ms, 200ms] }, seeds: 2 }';
  const file = place.path(place.write(`${cause}.yaml`, study));
  const executor: Executor = {
    concurrency: 1,
    submit: (job, options) =>
      job.kind === 'measure' && job.seed === '2' && job.settings['until'] === '100ms'
        ? Promise.reject(error)
        : pool.submit(job, options),
  };
  const result = await node.runStudy(file, { executor });
  expect(result.failures).toMatchObject([{ settings: { until: '100ms' }, seed: 2, cause }]);
  expect(result.scenarios).toMatchObject([
    { runs: 1, failed: 1 },
    { runs: 2, failed: 0 },
  ]);
  expect(read(`${cause}/runs.csv`)).toContain('"100ms",2,"failed",,,,,,,"it broke",,,,,,,,,,,,,,,,\r\n');
  expect(read(`${cause}/table.csv`)).toMatch(
    /,"undecided","failed","uptime",.*\r\n.*,1(,[^,]*){48}\r\n.*,0(,[^,]*){48}\r\n$/,
  );
  expect(read(`${cause}/index.html`)).toContain('abd/happy-path until=100ms failed with seed 2');
  expect(await node.runStudy(file, { executor: pool, workers: 1 })).toMatchObject({ resumed: 3, failures: [] });
});

it('keeps the other runs while a scenario that cannot be loaded is corrected', async () => {
  place.write('mine.yaml', '{ name: a, summary: a, protocol: abd, nodes: three, until: 100ms }');
  place.write('load.yaml', '{ name: a, scenarios: [mine.yaml, abd/happy-path], set: { until: 100ms }, seeds: 2 }');
  const study = (...flags: string[]) => place.run(['study', 'load.yaml', '--workers', '1', ...flags]);
  const { status, stdout } = await study();
  expect(status).toBe(2);
  expect(stdout).toMatch(/mine.yaml( +–)+ +2 failed\n/);
  expect((await study('--full')).stdout).toMatch(/mine.yaml( +–){4}\n[^]*mine.yaml( +–){2} +2 failed\n/);
  expect(stdout).toContain('✗ mine.yaml until=100ms failed with seeds 1, 2');
  const json = studyShape.parse(JSON.parse((await study('--json')).stdout));
  expect(json).toMatchObject({ resumed: 2, failures: [{ cause: 'input', seed: 1 }, { seed: 2 }] });

  place.write('mine.yaml', read('mine.yaml').replace('three', '3'));
  // Runs of 100 ms are too short for the checks of abd/happy-path.
  expect(await study()).toMatchObject({ status: 3, stdout: expect.stringContaining('2 runs reused') as string });
  place.write('mine.yaml', read('mine.yaml').replace('3', '5'));
  expect((await study()).stderr).toContain('contains runs from a different version');
});

it('is a usage error if no configuration is valid', async () => {
  place.write('typo.yaml', '{ name: a, scenarios: [abd/happy-path], set: { knots: 3 }, seeds: 2 }');
  expect(await place.refusal(['study', 'typo.yaml', '-w', '1'])).toContain('unknown key');
});
it('repeats the runs of a failed batch one by one, to find the seed', async () => {
  const file = place.path(
    place.write('batch.yaml', '{ name: a, scenarios: [abd/happy-path], outageAfter: 1s, seeds: 100 }'),
  );
  const pool = await sharedPool(() => {});
  const batches: (readonly string[])[] = [];
  const answer = async (seed: string) => {
    if (seed === '60') throw new node.WorkerFailure('it broke', 0);
    return { verdict: 'ok', digest: seed, values: {} };
  };
  const submit = (job: Parameters<Executor['submit']>[0]): Promise<unknown> => {
    if (job.kind !== 'measure-seeds') return job.kind === 'measure' ? answer(job.seed) : pool.submit(job);
    batches.push(job.seeds);
    return Promise.all(job.seeds.map(answer));
  };
  const result = await node.runStudy(file, { executor: { concurrency: 1, submit: submit as Executor['submit'] } });
  expect(batches).not.toEqual([]);
  expect(result).toMatchObject({ failures: [{ seed: 60 }], scenarios: [{ runs: 99, failed: 1 }] });
  expect(read('batch/runs.csv')).toMatch(/,59,"ok",,,,,,"59",.*\r\n.*,60,"failed".*\r\n.*,61,"ok",,,,,,"61",/);
});
