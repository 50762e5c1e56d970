import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import type { Progress } from '../../host/api/node.js';
import { NIGHTLY } from '../optional.js';
import { toyScenario, Workplace } from './cli/workplace.js';
import { node } from './built.js';

const place = new Workplace();
const executor = new node.WorkerPool();
afterAll(() => Promise.all([place.remove(), executor.close()]));

const toy = place.path(place.write('toy.ts', toyScenario({})));
const STALE_READ = 'raft/bug-stale-read';

describe('fuzz', () => {
  it('returns the report that the command prints', async () => {
    const out = place.path('same');
    const { writeErrors, ...report } = await node.fuzz(STALE_READ, { runs: 8, shrink: false, out, executor });
    const { stdout } = await place.run(['fuzz', STALE_READ, '--runs', '8', '--no-shrink', '--out', out, '--json']);
    expect(report).toMatchObject({ verdict: 'violation', bug: 'reads-local' });
    expect(JSON.parse(stdout)).toEqual({ ...report, seconds: expect.any(Number) as number });
    expect(writeErrors).toEqual([]);
  });

  it('stops when the signal is aborted, and resumes to the result of an uninterrupted campaign', async () => {
    const options = { runs: 40, workers: 1, set: { nodes: 2 }, out: place.path('resume'), executor };
    const controller = new AbortController();
    const seen: Progress[] = [];
    const onProgress = (progress: Progress): void => {
      seen.push(progress);
      controller.abort();
    };
    const partial = await node.fuzz(toy, { ...options, signal: controller.signal, onProgress });
    expect(partial.interrupted).toBe(true);
    expect(partial.runs).toBeLessThan(40);
    expect(seen[0]).toMatchObject({ stage: 'fuzz', done: partial.runs, total: 40 });

    const resumed = await node.fuzz(toy, { ...options, resume: true });
    const whole = await node.fuzz(toy, options);
    expect(resumed).toEqual({ ...whole, seconds: resumed.seconds });
  });

  it('can be split into shards and merged', async () => {
    const out = place.path('shards');
    const shards = [1, 2].map((index) => node.fuzz(toy, { runs: 3, shard: { index, count: 2 }, out, executor }));
    const files = (await Promise.all(shards)).map(({ campaign }) => campaign);
    expect(await node.mergeCampaigns(files, { out })).toMatchObject({ runs: 6, missing: [] });
  });
});

it('an aborted signal gives an empty or unminimized result, and makes explain reject', async () => {
  const out = place.path('aborted');
  const stopped = { signal: AbortSignal.abort(new Error('enough')), executor };
  expect(await node.fuzz(toy, { out, ...stopped })).toMatchObject({ runs: 0, interrupted: true });

  const { repro } = (await node.fuzz(STALE_READ, { shrink: false, out, executor })).failures[0]!;
  expect(await node.shrink(repro, stopped)).toMatchObject({ property: 'linearizable', interrupted: true });
  await expect(node.explain(repro, stopped)).rejects.toThrow('enough');

  const study = place.path(place.write('stopped.yaml', `name: toy\nscenarios: [${toy}]\n`));
  expect(await node.runStudy(study, stopped)).toMatchObject({ files: [], interrupted: true });
  expect(await node.grade(toy, { out, ...stopped })).toMatchObject({ students: [], submissions: 1, interrupted: true });
});

it('aborting a study cancels the run in progress', async () => {
  place.write('long.yaml', `name: long\nscenarios: [${toy}]\nset: { until: 1000h, history: measured }\nseeds: 2\n`);
  const controller = new AbortController();
  const options = { workers: 1, signal: controller.signal, onProgress: () => controller.abort(), executor };
  expect(await node.runStudy(place.path('long.yaml'), options)).toMatchObject({ interrupted: true, files: [] });
  expect(executor.busy).toBe(0);
});

it.each<[() => Promise<unknown>, string]>([
  [() => node.fuzz(toy, { runs: 0 }), 'runs: expected a positive integer, got 0'],
  [() => node.fuzz(toy, { workers: 1.5 }), 'workers: expected an integer from 1 to 256, got 1.5'],
  [() => node.fuzz(toy, { timeMs: NaN }), 'timeMs: expected a positive number of milliseconds'],
  [() => node.fuzz(toy, { seed: 7 as never }), 'seed: expected a string, got 7'],
  [() => node.fuzz(toy, { shard: { index: 0, count: 2 } }), 'shard: expected { index, count } with 1 ≤ index ≤ count'],
  [() => node.fuzz(toy, { executor: {} as never }), 'executor: expected an Executor'],
  [() => node.fuzz(toy, { run: 5 } as never), 'unknown option "run"'],
  [() => node.fuzz(toy, null as never), 'options: expected an object, got null'],
  [() => node.fuzz({} as never), 'scenario: expected a string, got {}'],
  [() => node.fuzz(toy, { resume: true, out: place.path('none') }), 'cannot resume: no matching campaign'],
  [() => node.fuzz('missing.yaml', { out: place.path('none'), executor }), 'cannot read missing.yaml: no such file'],
  [() => node.loadScenario(7 as never), 'target: expected a string, got 7'],
  [() => node.mergeCampaigns([]), 'files: expected a non-empty array of paths'],
  [() => node.shrink('missing.json'), 'cannot read missing.json: no such file'],
  [() => node.runStudy('missing.yaml'), 'cannot read missing.yaml: no such file'],
  [() => node.grade(place.folder, { seeds: -1 }), 'seeds: expected an integer from 1 to 1000000, got -1'],
])('rejects invalid input with a UsageError (%#)', async (call, message) => {
  await expect(call()).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(message) as string,
  });
});

it('the API prints nothing by default, and a program exits even if it never closes its pool', NIGHTLY, () => {
  mkdirSync(place.path('node_modules'));
  symlinkSync(fileURLToPath(new URL('../../', import.meta.url)), place.path('node_modules/splitbrain'));
  place.write('noisy.ts', toyScenario({ outside: `console.log('loaded');` }));
  const program = `import { fuzz, WorkerPool } from 'splitbrain/node';
    await fuzz('noisy.ts', { runs: 2 });
    const lines = [];
    await fuzz('noisy.ts', { runs: 2, executor: new WorkerPool({ onLog: (text) => lines.push(text) }) });
    console.log(JSON.stringify(lines));`;
  const options = { cwd: place.folder, encoding: 'utf8', timeout: 300_000 } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', program], options);
  expect([status, stdout, stderr]).toEqual([0, '["loaded\\n"]\n', '']);
  expect(existsSync(place.path('.splitbrain/noisy-ts.campaign'))).toBe(true);
});

it('a scenario file can import splitbrain/node without having it installed', async () => {
  const bare = new Workplace();
  bare.write(
    'derived.ts',
    `import { loadScenario } from 'splitbrain/node';
    export const scenario = await loadScenario('abd/happy-path');`,
  );
  const { status, stdout, stderr } = await bare.run(['run', 'derived.ts']).finally(() => bare.remove());
  expect([status, stderr]).toEqual([0, '']);
  expect(stdout).toContain('abd/happy-path');
});
