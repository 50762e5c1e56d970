import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { withoutProgress } from '../../cli/without-progress.js';
import { Workplace } from '../../cli/workplace.js';
import { NIGHTLY } from '../../../optional.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const read = (name: string): string => readFileSync(`${root}examples/cluster/${name}`, 'utf8');

/** Each shard finds failures, which must not stop it. Every command examines them again, so the runs are short. */
const CAMPAIGN = { SCENARIO: 'two-generals/last-messenger', RUNS: '3' };

describe('the commands, shard by shard, of the file for', NIGHTLY, () => {
  let place: Workplace;

  beforeEach(() => {
    place = new Workplace();
    mkdirSync(place.path('node_modules/.bin'), { recursive: true });
    symlinkSync(`${root}bin/splitbrain.js`, place.path('node_modules/.bin/splitbrain'));
  });
  afterEach(() => place.remove());

  function bash(script: string, variables: Record<string, string>) {
    const env = { ...process.env, ...CAMPAIGN, ...variables };
    const done = spawnSync('bash', ['-c', script], { cwd: place.folder, env, encoding: 'utf8' });
    return { ...done, stderr: withoutProgress(done.stderr) };
  }

  /** Runs two shards, the second one twice as if it had been restarted, and merges them. */
  function check(shard: string, variablesOf: (shard: number) => Record<string, string>, merge: string): void {
    for (const index of [1, 2, 2]) expect(bash(shard, variablesOf(index))).toMatchObject({ status: 0, stderr: '' });
    expect(bash(shard, { ...variablesOf(1), SCENARIO: 'no/such' }).status).toBe(2);
    expect(bash(merge, variablesOf(1))).toMatchObject({ status: 1, stdout: expect.stringContaining('6 runs') });
  }

  it('GitHub Actions', () => {
    type Jobs = Record<string, { steps: { run?: string }[] }>;
    const { jobs } = parse(read('github-actions.yml')) as { jobs: Jobs };
    const script = (job: string) => `set -e\n${jobs[job]!.steps.find(({ run }) => run?.includes('splitbrain'))!.run}`;
    check(script('fuzz'), (shard) => ({ SHARD: `${shard}/2`, SEED: 'run7' }), script('merge'));
  });

  it('Slurm', () => {
    const script = read('slurm-array.sh');
    const job = { job: '7', SLURM_ARRAY_JOB_ID: '7', SLURM_ARRAY_TASK_COUNT: '2', SLURM_CPUS_PER_TASK: '1' };
    check(script, (shard) => ({ ...job, SLURM_ARRAY_TASK_ID: `${shard}` }), /--wrap "(.*)"/.exec(script)![1]!);
  });

  it('Kubernetes', () => {
    const [, fuzz, merge] = parseAllDocuments(read('kubernetes-job.yaml')).map((document) =>
      String(document.getIn(['spec', 'template', 'spec', 'containers', 0, 'command', 2])),
    );
    const job = { SHARDS: '2', THREADS: '1', RESULTS: place.path('results') };
    check(fuzz!, (shard) => ({ ...job, JOB_COMPLETION_INDEX: `${shard - 1}` }), merge!);
  });
});
