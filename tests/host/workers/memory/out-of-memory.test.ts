import { spawnSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { toyScenario, Workplace } from '../../cli/workplace.js';
import { NIGHTLY } from '../../../optional.js';
import { expectRunaway, fuzz } from '../../rare-failures.js';

const place = new Workplace();
afterAll(() => place.remove());

const LITTLE_MEMORY = { NODE_OPTIONS: '--max-old-space-size=100' };

describe('out of memory', NIGHTLY, () => {
  const ALLOCATE = 'const all = []; for (;;) all.push(new Array(12_000).fill(0.5));';

  it('a handler that allocates without limit fails its seed, and the campaign continues', () =>
    expectRunaway(place, ALLOCATE, LITTLE_MEMORY));

  it('`run` names a handler that allocates without limit', () => {
    place.write('toy.ts', toyScenario({ onMessage: ALLOCATE }));
    const { status, stdout } = place.spawn(['run', 'toy.ts'], { env: { NODE_OPTIONS: '--max-old-space-size=150' } });
    const text = stdout.replace(/\s+/g, ' ');
    expect([status, text]).toEqual([1, expect.stringMatching(/onMessage\.Ping at n\d .*it allocates without limit/)]);
  });

  it('a pool replaces a thread that runs out of memory between two jobs', () => {
    const outside = `new BroadcastChannel('allocate').onmessage = () => { ${ALLOCATE} };`;
    place.write('toy.ts', toyScenario({ outside }));
    const program = `
      import { fuzz, WorkerPool } from '${new URL('../../../../dist/api/node.js', import.meta.url).href}';
      const executor = new WorkerPool();
      const exited = new Promise((resolve) => process.on('worker', (thread) => thread.on('exit', resolve)));
      await fuzz('toy.ts', { runs: 1, workers: 1, executor });
      new BroadcastChannel('allocate').postMessage('now');
      await exited;
      console.log((await fuzz('toy.ts', { runs: 2, workers: 1, executor })).runs, 'runs');
      process.exit();`;
    const { stdout, stderr } = spawnSync(process.execPath, [place.write('main.mjs', program)], {
      cwd: place.folder,
      env: LITTLE_MEMORY,
      encoding: 'utf8',
      timeout: 300_000,
    });
    expect([stdout, stderr]).toEqual(['2 runs\n', '']);
  });

  it('a protocol that leaks memory across runs gets a warning, but no seed fails', () => {
    const { status, report, stderr } = fuzz(
      place,
      'all.push(new Array(20_000).fill(0));',
      '--runs 16 --workers 1',
      LITTLE_MEMORY,
      'const all: any[] = [];',
    );
    expect([status, report.runs, report.undecided]).toEqual([0, 16, 0]);
    expect(stderr).toMatch(
      /a worker died in seed \d+, which passes in a fresh worker; the protocol may be leaking memory/,
    );
  });
});
