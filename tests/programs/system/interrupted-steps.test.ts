import { describe, expect, test } from 'vitest';
import { invariant, ms, type Fault, type Trigger } from '../../../engine/index.js';
import { runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { notesOf } from '../../../harness/run/notes.js';
import { inMacrotask } from '../../../programs/index.js';
import { faultInWords } from '../../../analysis/diagnosis/explain/plan-in-words.js';
import { chainOf, shrink, tryRepro, writtenOut, type Repro } from '../../../analysis/diagnosis/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { printed, runPrograms, scenarioOf, type Setup } from '../programs.js';

const crashAt = (when: Trigger, more: object = {}): Fault =>
  ({ do: 'crash', target: 'subject', scope: 'process', when, for: ms(10), ...more }) as Fault;

const linesWith = (start: string, run: ScenarioRun): string[] =>
  printed(run).flatMap((line) => (line.startsWith(start) ? line.slice(start.length).replace(/, at .*/, '') : []));

/** Runs `code` in the first incarnation, 5 ms after it has written `old` to the file `a`. The second lists the files. */
const withFiles = (code: string): string => `
  const fs = require('fs');
  if (fs.existsSync('a')) console.log('files', fs.readdirSync('/data').map((name) => name + '=' + fs.readFileSync(name)).join());
  else { fs.writeFileSync('a', 'old'); setTimeout(() => { ${code} }, 5); }`;

/** Crashes a program at its first system call, then in another run at its second, and so on. */
async function everyCrash(files: Record<string, string>, setup: Setup = {}, more = {}): Promise<ScenarioRun[]> {
  const scenario = scenarioOf(files, { until: '200ms', ...setup });
  const runs: ScenarioRun[] = [];
  for (let nth = 1; ; nth++) {
    const faults = [crashAt({ systemCall: '*', node: 'n1', from: ms(2), nth }, more)];
    const run = await inMacrotask(() => runScenario({ ...scenario, faults }, { seed: '1', trace: 'events' }));
    if (run.result.strikes[0] === 0) return runs;
    expect(run.violations).toEqual([]);
    runs.push(run);
  }
}

const filesAfterEveryCrash = async (code: string): Promise<string[]> =>
  (await everyCrash({ 'main.js': withFiles(code) })).flatMap((run) => linesWith('files ', run));

describe('a crash at a system call', () => {
  test('can fall inside writeFileSync', async () => {
    expect(await filesAfterEveryCrash(`fs.writeFileSync('a', 'new')`)).toEqual(['a=old', 'a=']);
  });

  test('can fall before each call that changes a file, and says where', async () => {
    const code = `fs.writeFileSync('b', 'new', { flush: true }); fs.chmodSync('b', 0o600); fs.renameSync('b', 'a');
      fs.copyFileSync('a', 'c'); fs.unlinkSync('c');`;
    const runs = await everyCrash({ 'main.js': withFiles(code) });
    expect(runs.map((run) => `${linesWith('interrupted ', run)[0]}: ${linesWith('files ', run)[0]}`)).toEqual([
      'before create b: a=old',
      'between create b and write b: a=old,b=',
      'between write b and fsync b: a=old,b=new',
      'between fsync b and setattr b: a=old,b=new',
      'between setattr b and rename b → a: a=old,b=new',
      'between rename b → a and create c: a=new',
      'between create c and write c: a=new,c=',
      'between write c and remove c: a=new,c=new',
    ]);
  });

  test.each([
    ['catch and finally', `try { fs.writeFileSync('a', 'new') } catch { act() } finally { act() }`],
    ['a promise callback', `Promise.resolve().then(act).catch(act); fs.writeFileSync('a', 'new')`],
    ['a tick', `process.nextTick(act); fs.writeFileSync('a', 'new')`],
    ['listeners', `process.on('exit', act).on('uncaughtException', act); fs.writeFileSync('a', 'new')`],
    ['an asynchronous callback', `fs.writeFile('a', 'new', act)`],
    ['a loop that retries', `for (;;) try { fs.writeFileSync('a', 'new'); break } catch { act() }`],
    [
      'a loop that waits',
      `while (fs.readFileSync('a', 'utf8') !== 'new') try { fs.writeFileSync('a', 'new') } catch {}`,
    ],
  ])('keeps %s from acting', async (_, code) => {
    const act = `const act = () => { console.log('acted'); splitbrain.mark('acted'); fs.writeFileSync('a', 'acted'); };`;
    const faults = [crashAt({ systemCall: 'write', from: ms(2) })];
    const run = await runPrograms(withFiles(act + code), { faults });
    expect([linesWith('files ', run), linesWith('acted', run), [...run.result.marks], run.violations]).toEqual([
      ['a='],
      [],
      [],
      [],
    ]);
  });

  test('can leave the first pages of a write', async () => {
    const program = withFiles(`fs.appendFileSync('a', '.'.repeat(10000))`);
    const scenario = scenarioOf({ 'main.js': program }, { faults: [crashAt({ systemCall: 'write', from: ms(2) })] });
    const sizeOf = (seed: number): number =>
      linesWith('files a=', runScenario(scenario, { seed: `${seed}`, trace: 'events' }))[0]!.length;
    const sizes = await inMacrotask(() => new Set(Array.from({ length: 20 }, (_, seed) => sizeOf(seed))));
    expect(sizes).toEqual(new Set([3, 4096, 8192]));
  });

  const LISTENER = `
    const log = (what) => console.log('got', String(what));
    require('dgram').createSocket('udp4').bind(7).on('message', log);
    require('net').createServer((socket) => socket.on('data', log).on('end', () => log('end'))).listen(7);`;
  const PAIR: Setup = { nodes: 2, define: { programs: { n1: 'main.js', n2: 'listener.js' } } };
  const outcomes = async (code: string, more = {}): Promise<string[]> =>
    (await everyCrash({ 'main.js': withFiles(code), 'listener.js': LISTENER }, PAIR, more)).map(
      (run) => `${linesWith('files ', run)[0]} got ${linesWith('got ', run).join('')}`,
    );

  test('separates messages from file writes, in both orders', async () => {
    const code = `const socket = require('net').connect(7, 'n2', () => {
      socket.write('1'); fs.appendFileSync('a', '+'); socket.write('2'); socket.destroy(); });`;
    expect(await outcomes(code)).toEqual([
      'a=old got ',
      'a=old got end',
      'a=old got 1end',
      'a=old+ got 1end',
      'a=old+ got 12end',
    ]);
  });

  test('separates datagrams', async () => {
    const code = `const socket = require('dgram').createSocket('udp4');
      socket.connect(7, 'n2', () => { socket.send('1'); socket.send('2'); });`;
    expect(await outcomes(code)).toEqual(['a=old got ', 'a=old got 1']);
  });

  test('leaves a lost machine silent, whatever its finally block does', async () => {
    const code = `const socket = require('net').connect(7, 'n2', () => {
      try { fs.appendFileSync('a', '+') } finally { socket.end('late'); socket.destroy(); require('net').connect(7, 'n2').end(); } });`;
    const faults = [crashAt({ systemCall: 'write', from: ms(2) }, { scope: 'machine', for: undefined })];
    const run = await runPrograms({ 'main.js': withFiles(code), 'listener.js': LISTENER }, { ...PAIR, faults });
    expect([...run.result.trace!.events(['send'])].map(({ name }) => name)).toEqual([
      'SYN',
      'SYN-ACK',
      'handshake ACK',
    ]);
  });

  test('withholds the result of a served request that has taken effect', async () => {
    const program = withFiles('') + `splitbrain.serve({ put() { fs.appendFileSync('a', '+'); } });`;
    const run = await runPrograms(program, {
      define: { requests: ['put'] },
      script: [{ client: 'c1', request: 'put', at: '20ms' }],
      faults: [crashAt({ systemCall: 'send' })],
    });
    expect([linesWith('files ', run), run.result.history.at(-1)!.type]).toEqual([['a=old+'], 'info']);
  });

  test('in the first step is no failure to start, and invariants do not see that step', async () => {
    const program = `require('fs').writeFileSync('a', 'x'); splitbrain.expose(() => ({ isReady: true })); console.log('up');`;
    const isReady = invariant({
      name: 'ready',
      says: 'A running node has finished its first step.',
      memory: () => null,
      afterStep: (_, { up, volatile }) => (up && !('isReady' in volatile) ? 'not ready' : null),
    });
    const faults = [{ do: 'restart', target: 'subject', when: { systemCall: 'write' }, times: 4 } as const];
    const run = await runPrograms(program, { define: { invariants: [isReady] }, faults });
    expect([run.violations, run.result.strikes, linesWith('up', run)]).toEqual([[], [4], ['']]);
  });

  test.each([
    ['is delayed', { faults: [crashAt({ systemCall: 'write' }, { after: 1 })] }],
    ['aims at another node', { faults: [crashAt({ systemCall: 'write', node: 'n2' }, { target: 'n1' })] }],
    ['would leave no majority', { survivable: true, faults: [crashAt({ systemCall: 'write' })] }],
  ])('lets the step finish if it %s', async (_, setup) => {
    const run = await runPrograms(`require('fs').writeFileSync('a', 'x'); console.log('done')`, { nodes: 2, ...setup });
    expect(linesWith('interrupted', run)).toEqual([]);
    expect(printed(run, 'n2')).toEqual(['done']);
  });

  test('is reported if its call never comes, and refuses a peer', async () => {
    const { result } = await runPrograms('', { faults: [crashAt({ systemCall: 'rename' })] });
    expect(notesOf(result).join()).toContain('no program made a system call that matches "rename"');
    await expect(runPrograms('', { faults: [crashAt({ systemCall: 'send', peer: 'n1' })] })).rejects.toThrow(/"peer"/);
  });
});

describe('fuzzing', () => {
  const saving = (save: string, define: Setup['define'] = {}): Scenario => {
    const program = `const fs = require('fs');
      const state = fs.existsSync('state') ? JSON.parse(fs.readFileSync('state', 'utf8')) : { count: 0 };
      setInterval(() => { state.count++; const text = JSON.stringify(state); ${save} }, 50);`;
    return scenarioOf({ 'main.js': program }, { until: '2s', swarm: { families: ['crash'] }, define });
  };
  const firstFailure = (scenario: Scenario): Promise<Repro | undefined> =>
    inMacrotask(() => {
      for (let seed = 1; seed <= 60; seed++) {
        const { repro } = fuzzSeed(scenario, `${seed}`, { settings: {} });
        if (repro !== null) return repro;
      }
      return undefined;
    });
  const replacing = (flush: boolean): string =>
    `fs.writeFileSync('new', text, { flush: ${flush} }); fs.renameSync('new', 'state');`;

  test('finds, shrinks and explains an overwrite in place', async () => {
    const scenario = saving(`fs.writeFileSync('state', text);`, { crashScope: 'process' });
    const run = (one: Repro) => inMacrotask(() => tryRepro(scenario, one));
    const host = {
      run: (repros: readonly Repro[]) => Promise.all(repros.map(run)),
      writeOut: (one: Repro) => inMacrotask(() => writtenOut(scenario, one)),
      stopped: () => false,
    };
    const { repro } = (await shrink((await firstFailure(scenario))!, host, { runsMax: 200 }))!;
    expect(repro.plan!.faults!.map(faultInWords)).toEqual([
      expect.stringMatching(/^crash n1, at the first write call of n1 for/),
    ]);
    const { keySteps = [] } = await inMacrotask(() => chainOf(scenario, repro));
    expect(keySteps.map(({ says }) => says).join()).toMatch(
      /; interrupted between create state and write state, at \S*main.js:3/,
    );
  });

  test('accepts a write, a sync and a rename, but not without the sync', async () => {
    expect(await firstFailure(saving(replacing(true)))).toBeUndefined();
    expect(await firstFailure(saving(replacing(false)))).toBeDefined();
  });
});
