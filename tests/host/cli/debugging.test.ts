import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { NIGHTLY } from '../../optional.js';
import { FORGETFUL_REGISTER } from './forgetful-register.js';
import { ended, toyScenario, Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place.remove());

/** The type annotations move the code when it is compiled, so only a source map gives the right column. */
const THROWS = toyScenario({
  outside: 'function last(log: readonly { term: number }[]): number { return log[3]!.term; }',
  onMessage: 'last([]);',
});

async function reportOf(source: string, ...flags: string[]): Promise<RunReport & { readonly stderr: string }> {
  const { stdout, stderr } = await place.run(['run', place.write('mine.ts', source), '--json', ...flags]);
  return { ...(JSON.parse(stdout) as RunReport), stderr };
}

it("an exception is reported with the user's frames, at their positions in the TypeScript source", async () => {
  const { violations } = await reportOf(THROWS);
  const column = THROWS.split('\n')[2]!.lastIndexOf('term') + 1;
  expect(violations[0]!.stack).toMatchObject([
    { function: 'last', file: 'mine.ts', line: 3, column },
    { function: 'Ping', file: 'mine.ts', line: 10 },
  ]);
  expect((await place.run(['run', 'mine.ts'])).stdout).toContain(`\n      at last (mine.ts:3:${column})\n`);
});

it('a real timer is a violation', async () => {
  const { violations } = await reportOf(toyScenario({ onMessage: 'setTimeout(() => {}, 1);' }));
  expect(violations).toMatchObject([
    {
      property: 'determinism',
      message: expect.stringMatching(/^setTimeout .*node\.setTimer/) as string,
      stack: [{ line: 10 }],
    },
  ]);
});

it('the real clock and Math.random get one warning each, and only inside protocol code', async () => {
  const source = toyScenario({ outside: 'new Date();', onMessage: 'Date.now(); Math.random(); new Date(0);' });
  const { verdict, stderr } = await reportOf(source);
  expect(verdict).toBe('ok');
  expect(stderr.match(/calls \S+ at Ping \(mine\.ts:10|new Date/g)).toEqual([
    'calls Date.now at Ping (mine.ts:10',
    'calls Math.random at Ping (mine.ts:10',
  ]);
});

it('a verdict that depends on the execution mode is explained', async () => {
  const recorded = ['--trace-level', 'states'];
  const outside = "import { types } from 'node:util';";
  const noticesDrafts = toyScenario({
    outside,
    onMessage: "if (types.isProxy(node.durable)) throw new Error('a draft');",
  });
  const { violations, notes } = await reportOf(noticesDrafts, ...recorded);
  expect(violations[0]!.message).toMatch(/a draft/);
  expect(notes[0]).toMatch(/Without that recording, the run differs and its verdict is ok\./);
  const fixed = toyScenario({ onMessage: 'structuredClone(node.durable);' });
  expect(await reportOf(fixed, ...recorded)).toMatchObject({ verdict: 'ok', notes: [] });
});

it('an invalid TypeScript scenario is reported at the lines of its fields', async () => {
  const outside = "const faults = [{ do: 'crash', target: 'n1',\n  at: 'soon' }] as const;";
  place.write('mine.ts', toyScenario({ outside, world: '...{ faults },\n  untill: 1' }));
  expect(await place.refusal(['run', 'mine.ts'])).toMatch(/mine\.ts:4:3: faults\.0\.at: .*\nmine\.ts:17:3: untill: /);
  place.write('mine.ts', toyScenario({ world: "faults: [{ do: 'crash', at: 0, target:\n 'n9' }]" }));
  expect(await place.refusal(['run', 'mine.ts'])).toContain('mine.ts:16:2: unknown node');
});

describe('replay --break-at', () => {
  beforeAll(() => place.run(['run', place.write('throws.ts', THROWS), '--trace', 'run.jsonl']));

  it('rejects an event that the run does not have', async () => {
    expect(await place.refusal(['replay', 'run.jsonl', '--break-at', '999'])).toMatch(
      /999: the run has only \d+ events/,
    );
  });

  it('pauses at a suspect or a key step if no handler or invariant failed', async () => {
    await place.run(['run', place.write('forgetful.ts', FORGETFUL_REGISTER), '--trace', 'lost.jsonl']);
    const env = { NODE_OPTIONS: '--inspect=127.0.0.1:0' };
    const { status, stderr } = place.spawn(['replay', 'lost.jsonl', '--break-at', 'violation'], { env });
    expect(stderr).toMatch(
      /splitbrain: (suspect|key step).*stored.*\nsplitbrain: pausing before forgetful's \S+ at n1/,
    );
    expect(status).toBe(1);
  });

  it("pauses before the step's handler, on the main thread and without the watchdog", () => {
    // A debugger inside the process: at each pause it prints the location and waits, and it steps in twice.
    const debug = `import { Session } from 'node:inspector';
      const session = new Session();
      session.connect();
      session.on('Debugger.paused', ({ params: { callFrames: [{ functionName, location }] } }) => {
        console.error('paused in', functionName, functionName === 'Ping' ? location.lineNumber + 1 : '');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
        session.post(functionName === 'Ping' ? 'Debugger.resume' : 'Debugger.stepInto');
      });
      session.post('Debugger.enable');`;
    const preload = pathToFileURL(place.path(place.write('debug.mjs', debug))).href;
    const env = { NODE_OPTIONS: `--inspect=127.0.0.1:0 --import=${preload}`, SPLITBRAIN_HANG_MS: '20' };
    const { status, stderr } = place.spawn(['replay', 'run.jsonl', '--break-at', 'violation'], { env });
    expect(stderr).toMatch(
      /pausing before toy's onMessage\.Ping at n\d \(event \d+\)\n(paused in beforeHandler \n)+paused in Ping 10\n/,
    );
    expect(status).toBe(1);
  });
});

// The workers stay for a TypeScript file, whereas Node would keep the first version of a JavaScript file.
it.each([
  { file: 'number.ts', specifier: './number.js' },
  { file: 'number.mjs', specifier: './number.mjs' },
])('fuzz --watch reruns after a change to $file, with the failing seed first', NIGHTLY, async ({ file, specifier }) => {
  const onTimer = "if (node.id === 'n1' && node.random.integer('roll', 0, 99) === UNLUCKY) throw new Error('unlucky');";
  place.write('watched.ts', toyScenario({ outside: `import { UNLUCKY } from '${specifier}';`, onTimer }));
  const edits = ['7; // again', '-1;'];
  place.write(file, 'export const UNLUCKY = 7;');
  const child = place.start([
    'fuzz',
    'watched.ts',
    '--watch',
    '-n',
    '30',
    '-w',
    '1',
    '--no-shrink',
    '--junit',
    'out.xml',
  ]);
  const totals: string[] = [];
  child.stderr!.on('data', (text: Buffer) => {
    if (!text.includes('watching')) return;
    totals.push(/<system-out>(.*?failed)/.exec(readFileSync(place.path('out.xml'), 'utf8'))![1]!);
    const edit = edits.shift();
    if (edit === undefined) child.kill('SIGINT');
    else place.write(file, `export const UNLUCKY = ${edit}`);
  });
  expect((await ended(child)).status).toBe(130);
  expect(totals).toEqual([expect.stringMatching(/^\d+ runs, 1 failed/), '1 run, 1 failed', '30 runs, 0 failed']);
});
