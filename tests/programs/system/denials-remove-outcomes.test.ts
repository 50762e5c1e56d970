import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { inMacrotask } from '../../../host/api/runtime.js';
import { ms, type Fault } from '../../../engine/index.js';
import { runScenario, type Scenario } from '../../../harness/index.js';
import { printed, scenarioOf } from '../programs.js';
import { byTier } from '../../optional.js';

/** The statements of a generated program. `fd` is the file that it has opened last. */
const CALLS = {
  open: (file: string) => `fd = fs.openSync('${file}', 'w')`,
  openLater: (file: string) => `fd = await promisify(fs.open)('${file}', 'w')`,
  write: (_: string, text: string) => `fs.writeSync(fd, '${text}')`,
  writeLater: (_: string, text: string) => `await promisify(fs.write)(fd, '${text}')`,
  save: (file: string, text: string) => `fs.writeFileSync('${file}', '${text}')`,
  saveLater: (file: string, text: string) => `await fs.promises.writeFile('${file}', '${text}')`,
  rename: (file: string) => `fs.renameSync('${file}', 'c')`,
  syncFolder: () => `fs.fsyncSync(fs.openSync('.', 'r'))`,
  acknowledge: (_: string, text: string) => `console.log('acknowledged ${text}')`,
  rest: () => `await new Promise((resolve) => setTimeout(resolve, 1))`,
};
type Call = readonly [name: keyof typeof CALLS, file: string];

/** The first start creates `a` and makes the calls. The second prints the files. */
function programOf(calls: readonly Call[]): string {
  const statements = calls.map(([name, file], i) => `try { ${CALLS[name](file, `<${i}>`)} } catch {}`);
  return `import fs from 'node:fs';
    import { promisify } from 'node:util';
    setInterval(() => {}, 60_000);
    const content = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : null);
    if (fs.existsSync('started')) console.log('files', JSON.stringify(['a', 'b', 'c'].map(content)));
    else {
      fs.writeFileSync('a', 'old');
      fs.mkdirSync('started');
      await new Promise((resolve) => setTimeout(resolve, 10));
      let fd;
      ${statements.join('\n')}
    }`;
}

const RUNS = byTier(8, 40);
const SET_UP_CALLS = 3;
const kill = { do: 'crash', scope: 'process', target: 'n1', for: ms(1) } as const;

/** Kills the process before each of its system calls, at times between them, and after all of them. */
function killsFor(calls: readonly Call[]): Fault[] {
  const beforeCalls = Array.from({ length: 2 * calls.length }, (_, i): Fault => {
    return { ...kill, when: { systemCall: '*', nth: SET_UP_CALLS + 1 + i } };
  });
  const times = [10.1, 10.3, 10.6, 11.2, 100];
  return [...beforeCalls, ...times.map((time): Fault => ({ ...kill, at: ms(time) }))];
}

/** Returns what the process had acknowledged, with the files that it finds, for each kill that has struck. */
async function statesAfter(scenario: Scenario, kills: readonly Fault[]): Promise<string[]> {
  const states = new Set<string>();
  for (const fault of kills) {
    const run = await inMacrotask(() => runScenario(scenario, { seed: '1', faults: [fault], trace: 'events' }));
    const lines = printed(run).filter((line) => /^(acknowledged|files)/.test(line));
    if (lines.at(-1)?.startsWith('files') === true) states.add(lines.join('; '));
  }
  return [...states];
}

async function statesOf(calls: readonly Call[]): Promise<Record<'usual' | 'denied', string[]>> {
  const files = { 'main.mjs': programOf(calls) };
  const swarm = { tolerates: { tornWrites: false } };
  return {
    usual: await statesAfter(scenarioOf(files, { until: '1s' }), killsFor(calls)),
    denied: await statesAfter(scenarioOf(files, { until: '1s', swarm }), killsFor(calls)),
  };
}

test('every state that a kill leaves with tornWrites: false is possible without it', async () => {
  const names = Object.keys(CALLS) as (keyof typeof CALLS)[];
  const call = fc.tuple(fc.constantFrom(...names, 'open', 'write', 'acknowledge'), fc.constantFrom('a', 'b'));
  let removed = 0;
  const isSubset = async (calls: readonly Call[]): Promise<void> => {
    const { usual, denied } = await statesOf(calls);
    expect(denied).not.toEqual([]);
    expect(denied.filter((state) => !usual.includes(state))).toEqual([]);
    removed += usual.length - denied.length;
  };
  const calls = fc.array(call, { minLength: 2, maxLength: 6 });
  await fc.assert(fc.property(calls, isSubset), { seed: 1, numRuns: RUNS });
  expect(removed).toBeGreaterThan(RUNS / 4);
});

test('a journal keeps its acknowledged records', async () => {
  const record = [['write', 'b'] as const, ['acknowledge', 'b'] as const];
  const { denied } = await statesOf([['open', 'b'], ...record, ...record]);
  expect(denied).toEqual([
    'files ["old",null,null]',
    'acknowledged <2>; files ["old","<1>",null]',
    'acknowledged <2>; acknowledged <4>; files ["old","<1><3>",null]',
  ]);
});
