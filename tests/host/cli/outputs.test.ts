import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readFileSync, readdirSync, statSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { loadScenario } from '../../../host/input/loading/load.js';
import { executeRun } from '../../../host/workers/jobs/run-job.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));
const yaml = 'name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\n';
const history = [
  '{"index":0,"time":1,"type":"invoke","process":0,"f":"write","key":"x","value":1}',
  '{"index":1,"time":2,"type":"ok","process":0,"f":"write","key":"x","value":1}\n',
].join('\n');

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('mine.yaml', yaml);
  place.write('h.jsonl', history);
});
afterAll(() => place.remove());

const refusal = (...argv: string[]): Promise<string> => place.refusal(argv);

describe('an output file', () => {
  it.runIf(process.platform === 'linux')('is not left half written if the disk is full', () => {
    // The shell's file size limit acts like a full disk: it truncates one write and fails the next.
    const limited = spawnSync(
      'sh',
      ['-c', `ulimit -f 100; exec "$0" "$@"`, process.execPath, bin, 'run', 'mine.yaml', '--html', 'cut.html'],
      {
        cwd: place.folder,
        encoding: 'utf8',
      },
    );
    expect(limited.status).toBe(2);
    expect(limited.stderr).toContain('cannot write cut.html: it is too large');
    // The result of the run is still reported.
    expect(limited.stdout).toMatch(/^✓ mine {3}seed 1 {3}ok\n/);
    expect(readdirSync(place.folder).filter((name) => name.startsWith('cut'))).toEqual([]);
  });

  it('is never a mix of two concurrent writes', NIGHTLY, () => {
    // Each process writes to its own temporary name, which all of its threads share.
    place.write(
      'names.mjs',
      `import { isMainThread, parentPort, Worker } from 'node:worker_threads';
       import { createJiti } from ${JSON.stringify(import.meta.resolve('jiti'))};
       const files = ${JSON.stringify(fileURLToPath(new URL('../../../host/output/partial-file.ts', import.meta.url)))};
       const { partialName } = await createJiti(files).import(files);
       const name = partialName('a.jsonl');
       if (!isMainThread) parentPort.postMessage(name);
       else new Worker(new URL(import.meta.url)).once('message', (there) => console.log(name + ' ' + there));`,
    );
    const names = [1, 2].map(() => {
      const { stdout } = spawnSync(process.execPath, [place.path('names.mjs')], { encoding: 'utf8' });
      const [here, there] = stdout.trim().split(' ');
      expect([here, there]).toEqual([expect.stringMatching(/^a\.jsonl\..+\.partial$/), here]);
      return here;
    });
    expect(names[0]).not.toBe(names[1]);
  });

  it('is skipped up front if the run is too large for the visualizer, and the verdict is still reported', async () => {
    const told = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const job = {
      kind: 'run',
      target: place.path('mine.yaml'),
      settings: {},
      seed: '1',
      htmlFile: place.path('large.html'),
      colour: false,
      columns: 100,
    } as const;
    const run = (eventsMax?: number): Promise<unknown> => executeRun(job, loadScenario, {}, () => {}, eventsMax);
    const what =
      'the run has more than 50 events, too many for the visualizer: shorten it (--set until=…), or plot its latencies';
    const why = `cannot write ${job.htmlFile}: ${what} (--set history=measured)`;
    expect(await run(50)).toMatchObject({ verdict: 'ok', files: [], notWritten: [why] });
    expect(told.mock.calls).toEqual([[`splitbrain: ${why}\n`]]);
    expect(existsSync(job.htmlFile)).toBe(false);
    const drawn = await run();
    told.mockRestore();
    expect(drawn).toMatchObject({ verdict: 'ok', files: [job.htmlFile] });
    expect(drawn).not.toHaveProperty('notWritten');
  });

  it('is written if --online stops the run early enough, however long the full run would be', async () => {
    const job = {
      kind: 'run',
      target: 'raft/bug-stale-read',
      settings: {},
      seed: '1',
      bug: 'reads-local',
      online: true,
      htmlFile: place.path('refuted.html'),
      colour: false,
      columns: 100,
    } as const;
    // The run has 108 events up to the violation, and 233 in total.
    const report = await executeRun(job, loadScenario, {}, () => {}, 150);
    expect(report).toMatchObject({ verdict: 'violation', files: [job.htmlFile] });
  });

  it('that is a device is written to, not replaced', async () => {
    expect((await place.run(['run', 'mine.yaml', '--trace', '/dev/null'])).status).toBe(0);
    expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
  });

  it('that is a symbolic link is written to its target', async () => {
    place.write('real.jsonl', 'old');
    symlinkSync(place.path('real.jsonl'), place.path('link.jsonl'));
    expect((await place.run(['run', 'mine.yaml', '--trace', 'link.jsonl'])).status).toBe(0);
    expect(lstatSync(place.path('link.jsonl')).isSymbolicLink()).toBe(true);
    expect(readFileSync(place.path('real.jsonl'), 'utf8')).toContain('"footer"');
  });

  it('never overwrites an input', async () => {
    expect(await refusal('run', 'mine.yaml', '--trace', './mine.yaml')).toContain('it is also an input');
    expect(await refusal('check', 'h.jsonl', '--model', 'kv', '--html', 'h.jsonl')).toContain('it is also an input');
    expect(readFileSync(place.path('mine.yaml'), 'utf8')).toBe(yaml);
    expect(readFileSync(place.path('h.jsonl'), 'utf8')).toBe(history);
  });

  it('cannot be -, which usually means standard output', async () => {
    expect(await refusal('run', 'mine.yaml', '--trace', '-')).toContain('expected a file name, got -');
    expect(existsSync(place.path('-'))).toBe(false);
  });

  it('must be in a valid folder, which is checked before the work starts', async () => {
    expect(await refusal('fuzz', 'mine.yaml', '--runs', '5', '--out', 'h.jsonl')).toContain(
      'h.jsonl: part of its path is not a folder',
    );
    expect(await refusal('fuzz', 'mine.yaml', '--runs', '5', '--out', 'h.jsonl/below')).toContain(
      'part of its path is not a folder',
    );
  });
});

describe('an unreasonably large number', () => {
  it('is rejected if it would exhaust the memory', async () => {
    expect(await refusal('run', 'mine.yaml', '--seeds', '99999999999')).toContain('expected at most 1000000,');
    expect(await refusal('verify', 'mine.yaml', '--seeds', '99999999999')).toContain('expected at most 1000000,');
    expect(await refusal('cap', 'abd', '--seeds', '99999999999')).toContain(
      '--seeds: expected at most 10000, got "99999999999"',
    );
    expect(await refusal('run', 'mine.yaml', '--set', 'nodes=1e9')).toContain('expected at most 10000, got 1000000000');
    const clients = 'clients: { count: 1000000000, operations: [{ request: read }] }';
    place.write('many.yaml', `${yaml}${clients}\n`);
    expect(await refusal('run', 'many.yaml')).toContain('many.yaml:6:19: clients.count: expected at most 100000,');
  });
});
