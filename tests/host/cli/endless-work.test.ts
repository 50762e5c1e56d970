import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { fuzz, type Executor } from '../../../host/api/node.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { InThreadRunner } from '../../../host/workers/pool/in-thread-runner.js';
import type { RunningJob } from '../../../host/workers/pool/job-runner.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { ended, toyScenario, Workplace, type Done } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

/** Writes a scenario whose handler never returns, once its thread has started `HANG_AT` runs. */
function scenarioFile(name: string, onMessage: string): string {
  const source = toyScenario({
    outside: 'const hangAt = Number(process.env.HANG_AT); let runs = 0;',
    onTimer: `if (node.id === 'n1' && node.volatile.last++ === 0 && ++runs >= hangAt) { process.stderr.write('endless'); for (;;); }`,
    onMessage,
    world: `faults: [10, 30, 50].map((at) => ({ do: 'pause', target: 'n3', at: at + 'ms', for: '5ms' }))`,
  });
  return place.write(name, source);
}

/** Presses Ctrl-C once the endless work has begun. The watchdog is off, so nothing else can end the command. */
function interrupted(line: string, hangAt: number): Promise<Done> {
  const child = place.start(line.split(' '), { HANG_AT: String(hangAt), SPLITBRAIN_HANG_MS: '1e9' });
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stderr!.on('data', (text: Buffer) => text.includes('endless') && !child.killed && child.kill('SIGINT'));
  return ended(child);
}

describe('Ctrl-C', () => {
  it('abandons an endless seed, and the campaign resumes to the same result', async () => {
    const line = `fuzz ${scenarioFile('passing.ts', '')} --runs 40 --workers 1 --json`;
    const { status, stdout } = await interrupted(line, 30);
    const partial = JSON.parse(stdout) as FuzzReport;
    expect([status, partial.interrupted, partial.failed, partial.undecided]).toEqual([130, true, 0, 0]);
    expect(partial.runs).toBeGreaterThan(0);

    const resumed = JSON.parse((await place.run(`${line} --resume`.split(' '))).stdout) as FuzzReport;
    const whole = JSON.parse((await place.run(line.split(' '))).stdout) as FuzzReport;
    expect(resumed).toEqual({ ...whole, runs: 40, seconds: resumed.seconds });
  });

  it('reports the finished seeds of run --seeds, without a ✓', NIGHTLY, async () => {
    const { status, stdout } = await interrupted(`run ${scenarioFile('seeds.ts', '')} --seeds 400`, 10);
    expect(status).toBe(130);
    expect(stdout).toMatch(/^\? seeds.ts +[1-9]\d* seeds: .*interrupted/);
  });

  it.each(sampled(['fuzz', 'shrink', 'explain'], { every: 3 }))(
    'keeps the smallest repro if %s meets an endless candidate',
    async (command) => {
      const file = scenarioFile(`${command}.ts`, `if (++node.durable.seen > 20) throw new Error('full');`);
      const repro = { format: 'splitbrain-repro', version: 1, scenario: 'toy', file, seed: '1' };
      const target = command === 'fuzz' ? file : place.write(`${command}.json`, JSON.stringify(repro));
      const { status, stdout, stderr } = await interrupted(
        `${command} ${target} --workers 1`,
        command === 'fuzz' ? 8 : 5,
      );
      const [small = ''] = /\S+-small\.json/.exec(stdout + stderr) ?? [];
      expect([status, small], stdout + stderr).toEqual([130, expect.stringContaining(command)]);
      expect((await place.run(['replay', small])).status).toBe(1);
    },
  );

  it('names a failure that comes after an unfinished seed', async () => {
    const controller = new AbortController();
    const { signal } = controller;
    const runner = new InThreadRunner(new AbortController().signal, () => {});
    const submit = async (job: RunningJob): Promise<unknown> => {
      if (job.kind !== 'seeds' || job.seeds[0] !== '1') return runner.run(job, {});
      await once(signal, 'abort');
      return [];
    };
    const log: string[] = [];
    const { runs } = await fuzz('raft/bug-stale-read', {
      executor: { concurrency: 2, submit } as Executor,
      out: place.path('later'),
      signal,
      onProgress() {
        if (readdirSync(place.folder, { recursive: true }).some((file) => /reads-local-\d+\.json$/.test(String(file))))
          controller.abort();
      },
      onLog: (text) => log.push(text),
    });
    expect([runs, log]).toEqual([0, [expect.stringMatching(/^seed \d+ violates linearizable: .*not counted/)]]);
  });

  it('ends a scenario file that never finishes loading', NIGHTLY, async () => {
    const file = place.write('loading.ts', toyScenario({ outside: `console.error('endless'); for (;;);` }));
    expect(await interrupted(`fuzz ${file} --workers 1`, 0)).toEqual({
      status: 130,
      stdout: expect.stringMatching(/^\? loading.ts +0 runs .*interrupted/),
      stderr: 'endless\n',
    });
    // The main thread loads the file to look for its planted bug, so the signal itself ends the process.
    expect(await interrupted(`run ${file} --bug none`, 0)).toMatchObject({ status: null, stdout: '' });
  });
});
