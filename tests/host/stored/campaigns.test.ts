import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { CAMPAIGN_VERSION } from '../../../host/tasks/campaign/stored-campaign.js';
import { Workplace } from '../cli/workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** One sample of each version of the file format. Never rewrite a sample; add one for each new version. */
const SAMPLES = ['lcr-stormy.campaign', 'lcr-generic-v2.campaign'];

it('there is a sample of each version of the campaign file', () => {
  expect(SAMPLES).toHaveLength(CAMPAIGN_VERSION);
});

it.each(SAMPLES)('the saved campaign %s is read completely', async (sample) => {
  const kept = fileURLToPath(new URL(`../../golden/${sample}`, import.meta.url));
  const { status, stdout } = await place.run(['merge', kept, '--json']);
  const { runs, failures } = JSON.parse(stdout) as { runs: number; failures: { seed: string; property: string }[] };
  expect([status, runs, failures.map(({ seed }) => seed)]).toEqual([1, 3, ['1', '2', '3']]);
  expect(new Set(failures.map(({ property }) => property))).toEqual(new Set(['the maximum leads']));
});

const golden = (name) => readFileSync(new URL(`../../golden/${name}`, import.meta.url), 'utf8');

async function runsIn(file) {
  return JSON.parse((await place.run(['merge', file, '--json'])).stdout).runs;
}

it('a campaign of release 2.0 is read completely', async () => {
  expect(await runsIn(place.write('2.0.campaign', golden('release-2.0/abd-generic.campaign')))).toBe(2);
});

it.each(['planner-5', 'planner-10', 'release-1.3.0'])(
  '--resume keeps a campaign of %s, reports its counts, and starts again',
  async (name) => {
    const stored = golden(`abd-generic-${name}.campaign`);
    const { runs } = JSON.parse(stored).tally;
    place.write(`${name}/abd-generic.campaign`, stored);
    const resume = (total) => place.run(['fuzz', 'abd/generic', '--runs', total, '--resume', '--out', name, '--json']);
    const { stdout, stderr } = await resume('1');
    expect(stderr).toMatch(
      new RegExp(`has ${runs} runs? and 0 failures.*kept in ${name}/abd-generic.earlier.campaign`),
    );
    expect(JSON.parse(stdout).runs).toBe(1);
    expect(readFileSync(place.path(`${name}/abd-generic.earlier.campaign`), 'utf8')).toBe(stored);

    expect((await resume('2')).stderr).not.toContain('starts again');
    expect(await runsIn(`${name}/abd-generic.campaign`)).toBe(2);
  },
);

it('--resume finds the failures of an earlier campaign again, although their runs take another course', async () => {
  const name = 'paxos-stormy-forgets-promise-2-of-2.campaign';
  place.write(`failed/${name}`, golden(`legacy/${name}`));
  const flags = '--bug forgets-promise --shard 2/2 --runs 2 --resume --no-shrink --out failed --json'.split(' ');
  const { status, stdout, stderr } = await place.run(['fuzz', 'paxos/stormy', ...flags]);
  expect(stderr).toContain('seed 28: Agreement');
  expect([status, JSON.parse(stdout).failures]).toMatchObject([1, [{ property: 'Agreement' }]]);
});

it('--resume names the saved scenario if the command has chosen another', async () => {
  await place.run(['fuzz', 'two-phase-commit/stormy', '--runs', '1', '--out', 'short']);
  const message = await place.refusal(['fuzz', 'two-phase-commit', '--resume', '--out', 'short']);
  expect(message).toContain('name two-phase-commit/stormy to resume it');
});

it('merge refuses shards of different rules', async () => {
  const shardOf = (planner, shard) => {
    const stored = JSON.parse(golden(`abd-generic-planner-${planner}.campaign`));
    const key = { ...stored.key, version: '1.7.0', shard: { shard, of: 2 } };
    return place.write(`${planner}-${shard}.campaign`, JSON.stringify({ ...stored, key }));
  };
  expect((await place.run(['merge', shardOf(10, 0), shardOf(10, 1)])).status).not.toBe(2);
  for (const other of [5, 11])
    expect(await place.refusal(['merge', shardOf(10, 0), shardOf(other, 1)])).toContain('whose rules differ');
});
