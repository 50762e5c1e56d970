import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FuzzReport, MergeReport } from '../../../analysis/report/json/campaign-reports.js';
import { byTier, NIGHTLY } from '../../optional.js';
import { ended, toyScenario, Workplace } from './workplace.js';

/** A protocol that fails for a few percent of seeds. */
const TOY = toyScenario({
  onTimer: 'if (node.random.integer("luck", 1, 2000) === 1) node.volatile.last = -1;',
  more: `marks: ['made', 'never-made'],
  invariants: [{ name: 'Luck', says: 'no node has bad luck', memory: () => ({}),
    afterStep: (_: any, node: any) => (node.volatile.last === -1 ? 'bad luck at ' + node.id : null) }],`,
});

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('toy.ts', TOY);
});
afterAll(() => place.remove());

const fuzz = (line: string): string[] => [
  'fuzz',
  'toy.ts',
  ...'--keep-going --no-shrink --json --workers 1'.split(' '),
  ...line.split(' '),
];

/** Parses a campaign's report, dropping its duration and the folder of its files. */
function summaryOf(stdout: string, folder: string): object {
  const report = JSON.parse(stdout.replaceAll(`${folder}/`, '')) as object;
  return { ...report, seconds: 0 };
}

describe('a resumed campaign', () => {
  const runCount = byTier(200, 500);
  const runs = `--runs ${runCount} --workers 2`;
  let whole: object;
  beforeAll(async () => {
    whole = summaryOf((await place.run(fuzz(`${runs} --out whole`))).stdout, 'whole');
    expect((whole as FuzzReport).failures.length).toBeGreaterThan(1);
  });

  it('gives the same report after kill -9 as an uninterrupted campaign', async () => {
    const child = place.start(fuzz(`${runs} --out killed`));
    const done = ended(child);
    const file = place.path('killed/toy-ts.campaign');
    const kept = (): { isOver: boolean; tally: { runs: number } } =>
      existsSync(file)
        ? (JSON.parse(readFileSync(file, 'utf8')) as ReturnType<typeof kept>)
        : { isOver: false, tally: { runs: 0 } };
    while (kept().tally.runs === 0 && child.exitCode === null) await new Promise((resolve) => setTimeout(resolve, 20));
    child.kill('SIGKILL');
    await done;
    const { isOver, tally } = kept();
    // The campaign may have finished before the signal arrived.
    expect(isOver).toBe(tally.runs === runCount);
    expect(tally.runs).toBeGreaterThan(0);
    const { status, stdout } = await place.run(fuzz(`${runs} --out killed --resume`));
    expect([status, summaryOf(stdout, 'killed')]).toEqual([1, whole]);
  });

  it('also works after Ctrl-C, and can be given more runs', NIGHTLY, async () => {
    const { status, stdout } = await place.interrupted(
      fuzz('--runs 1000000 --out cut'),
      / [1-9][\d,]* of 1,000,000 runs/,
    );
    const { interrupted, runs: before } = JSON.parse(stdout) as FuzzReport;
    expect([status, interrupted]).toEqual([130, true]);
    const more = await place.run(fuzz(`--runs ${before + 10} --out cut --resume`));
    const all = await place.run(fuzz(`--runs ${before + 10} --out all`));
    expect(summaryOf(more.stdout, 'cut')).toEqual(summaryOf(all.stdout, 'all'));
  });

  it('is rejected if its options or code have changed', async () => {
    await place.run(fuzz('--runs 5 --out other --set until=100ms'));
    const refusal = (line: string): Promise<string> => place.refusal(fuzz(`--out other --resume ${line}`));
    expect(await refusal('--runs 9')).toMatch(
      /toy-ts-until-100ms\.campaign has --set until=100ms instead of the default settings\n/,
    );
    expect(await refusal('--set until=100ms --shard 1/2')).toMatch(/is unsharded, not shard 1\/2\n/);
    expect(await refusal('--set until=100ms --seed 7')).toMatch(/starts at seed 1, not 7\n/);

    const file = place.path('other/toy-ts-until-100ms.campaign');
    const kept = readFileSync(file, 'utf8');
    writeFileSync(
      file,
      kept.replace(/"version":"[^"]*","runtimeVersion":\d+/, '"version":"9.0.0","runtimeVersion":99'),
    );
    expect(await refusal('--set until=100ms')).toMatch(/was written by splitbrain 9\.0\.0, whose rules differ /);
    writeFileSync(file, kept.replace('"runs":5', '"runs":"many"'));
    expect(await refusal('--set until=100ms')).toMatch(/\.campaign: tally\.runs: .*"many"/);
    writeFileSync(file, kept.slice(0, 100));
    expect(await refusal('--set until=100ms')).toMatch(/\.campaign is not a campaign file\n/);

    writeFileSync(file, kept);
    place.write('toy.ts', `${TOY}// changed\n`);
    expect(await refusal('--set until=100ms')).toMatch(
      /was written before a change to toy\.ts or a file that it imports/,
    );
    place.write('toy.ts', TOY);
    expect(await place.refusal(fuzz('--out nowhere --resume'))).toMatch(
      /cannot resume: no matching campaign in nowhere\n/,
    );
  });

  it('is not overwritten by a new campaign that makes less progress', NIGHTLY, async () => {
    const file = place.path('kept/toy-ts.campaign');
    await place.run(fuzz('--runs 20 --out kept'));
    const interrupted = readFileSync(file, 'utf8').replace('"isOver":true', '"isOver":false');
    writeFileSync(file, interrupted);
    await place.run(fuzz('--runs 10 --out kept'));
    expect(readFileSync(file, 'utf8')).toBe(interrupted);
    await place.run(fuzz('--runs 30 --out kept'));
    expect(readFileSync(file, 'utf8')).toContain('"runs":30');
  });
});

describe('merge', () => {
  beforeAll(async () => {
    for (const shard of ['1/3', '2/3', '3/3']) {
      const { stdout } = await place.run(fuzz(`--runs 50 --shard ${shard} --out ${shard.replace('/', 'of')}`));
      expect(JSON.parse(stdout)).toMatchObject({ runs: 50 });
    }
  });
  const file = (shard: number): string => `${shard}of3/toy-ts-${shard}-of-3.campaign`;

  it('gives the same report for merged shards as for a single machine, and writes all repros', async () => {
    const whole = await place.run(fuzz('--runs 150 --out one'));
    const merged = await place.run(['merge', file(3), file(1), file(2), '--out', 'merged', '--json']);
    const { campaign: _, ...alone } = summaryOf(whole.stdout, 'one') as FuzzReport;
    const { shards, missing, ...together } = summaryOf(merged.stdout, 'merged') as MergeReport;
    expect([merged.status, together]).toEqual([whole.status, alone]);
    expect([shards.map(({ shard }) => shard), missing]).toEqual([['1/3', '2/3', '3/3'], []]);
    const repros = (folder: string): string[] =>
      readdirSync(place.path(folder)).filter((name) => name.endsWith('.json'));
    expect(repros('merged')).toEqual(repros('one'));
  });

  it('reports shards that are missing, duplicated, or from another campaign', async () => {
    const { status, stdout } = await place.run(['merge', file(1), file(3), '--out', 'part']);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(/\n {2}shards +1\/3 ×50, 3\/3 ×50\n {2}missing +2\/3\n/),
    ]);
    place.write('copy.campaign', readFileSync(place.path(file(1))));
    expect(await place.refusal(['merge', file(1), 'copy.campaign'])).toMatch(
      /shard 1\/3 appears twice: 1of3\/.* and copy\.campaign/,
    );
    await place.run(fuzz('--runs 1 --shard 2/3 --seed 5 --out else'));
    const other = 'else/toy-ts-from-5-2-of-3.campaign';
    expect(await place.refusal(['merge', file(1), other])).toMatch(/cannot merge .*: it starts at seed 5, not 1\n/);
    expect(await place.refusal(['merge', 'toy.ts'])).toMatch(/toy\.ts is not a campaign file\n/);
  });
});

it("campaigns that share a folder do not overwrite each other's repros", NIGHTLY, async () => {
  const lines = ['--set until=150ms', '--set until=190ms', '--set until=150ms'];
  const done = await Promise.all(lines.map((line) => ended(place.start(fuzz(`--runs 150 --out both ${line}`)))));
  const reports = done.map(({ stdout }) => JSON.parse(stdout) as FuzzReport);
  expect({ ...reports[2], seconds: 0 }).toEqual({ ...reports[0], seconds: 0 });
  const files = reports.slice(0, 2).flatMap(({ failures }) => failures.map(({ repro }) => repro));
  expect(new Set(files).size).toBe(files.length);
  expect(files.length).toBeGreaterThan(1);
  for (const { failures } of reports)
    for (const { repro, seed, digest } of failures)
      expect(JSON.parse(readFileSync(place.path(repro), 'utf8'))).toMatchObject({ seed, digest });
  expect(readdirSync(place.path('both')).filter((name) => name.endsWith('.partial'))).toEqual([]);
});

it('a campaign continues, with one warning, if its folder becomes unwritable', NIGHTLY, async () => {
  const child = place.start(fuzz('--runs 500 --out lost'));
  const done = ended(child);
  while (!existsSync(place.path('lost')) && child.exitCode === null)
    await new Promise((resolve) => setTimeout(resolve, 5));
  // Replacing the folder with a file makes writes fail even for root. The campaign is suspended meanwhile, because it
  // would otherwise fill or recreate the folder.
  child.kill('SIGSTOP');
  rmSync(place.path('lost'), { recursive: true, force: true, maxRetries: 3 });
  writeFileSync(place.path('lost'), '');
  child.kill('SIGCONT');
  const { status, stdout, stderr } = await done;
  const { runs, failures } = JSON.parse(stdout) as FuzzReport;
  expect([status, runs]).toEqual([1, 500]);
  // The first failure is announced before or after the warning.
  expect(stderr.replace(/^seed \d+ violates Luck.*\n +bad luck at n\d\n/m, '')).toMatch(
    /^splitbrain: cannot write to lost: part of its path is not a folder\n {2}the campaign continues.*\n$/,
  );
  const last = failures.at(-1)!;
  expect(last.unwritten).toBe('part of its path is not a folder');
  const again = await place.run([...last.reproduce.split(' ').slice(2), '--out', 'found-again', '--json']);
  expect(JSON.parse(again.stdout)).toMatchObject({ failures: [{ seed: last.seed, digest: last.digest }] });
});
