import { mkdirSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { Workplace } from './workplace.js';

/** Two mistakes lower a counter, with the same message. The crash comes first, and so hides the pause. */
const SOURCE = `import { defineProtocol } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

function start(node, reason) {
  if (reason !== 'first') node.durable.count = 0;
  node.setTimer('tick', 10_000, node.monotonic());
}

const invariants = [{ name: 'Monotonic', says: 'The count never falls.', memory: () => ({ count: 0 }),
  afterStep(seen, { durable }) {
    if (durable.count < seen.count) return 'the count fell';
    seen.count = durable.count;
    return null;
  } }];

function tick(node, setAt) {
  if (node.monotonic() - setAt > 50_000) node.durable.count = -1;
  else node.durable.count++;
  node.setTimer('tick', 10_000, node.monotonic());
}

export const scenario = defineScenario({ name: 'two', summary: 'Two mistakes.', nodes: 1, until: '600ms',
  protocol: defineProtocol({ name: 'two', durable: () => ({ count: 0 }), onStart: start, onTimer: { tick }, invariants }),
  faults: [{ do: 'crash', target: 'n1', at: '105ms', for: '10ms' }, { do: 'pause', target: 'n1', at: '300ms', for: '100ms' }] });
`;

let place: Workplace;
let whole: FuzzReport;
const fuzz = (line: string) => place.run(`fuzz two.mjs --no-shrink ${line}`.split(' '));
const reportOf = async (line: string) => JSON.parse((await fuzz(`--json ${line}`)).stdout) as FuzzReport;
const causesOf = ({ causes, failures }: Pick<FuzzReport, 'causes' | 'failures'>) =>
  causes.map(({ seeds, repro }) => {
    const { signature, isHidden = false } = failures.find((failure) => failure.repro === repro)!;
    return { seeds, faults: signature!.faults, line: signature!.lines[0]!.line, isHidden };
  });

beforeAll(async () => {
  place = new Workplace();
  place.write('two.mjs', SOURCE);
  whole = await reportOf('--keep-going --runs 2');
});
afterAll(() => place.remove());

it('tells two causes with one message apart, although one hides the other in every run', () => {
  expect(whole.failed).toBe(2);
  expect(causesOf(whole)).toEqual([
    { seeds: ['1', '2'], faults: ['crash n#'], line: 5, isHidden: false },
    { seeds: ['1', '2'], faults: ['pause n#'], line: 17, isHidden: true },
  ]);
});

it('finds the same causes in shards, and after resuming', async () => {
  const shards = [];
  for (const shard of ['1/2', '2/2']) shards.push(await reportOf(`-k --runs 1 --shard ${shard} --out shards`));
  const merged = await place.run(['merge', ...shards.map(({ campaign }) => campaign), '--json', '--out', 'merged']);
  expect(causesOf(JSON.parse(merged.stdout) as FuzzReport)).toEqual(causesOf(whole));
  await fuzz('-k --runs 1 --out resumed');
  expect(causesOf(await reportOf('-k --runs 2 --out resumed --resume'))).toEqual(causesOf(whole));
});

it('searches past a cause that is set aside', async () => {
  const report = await reportOf(`-k --runs 1 --out past --set-aside ${whole.causes[0]!.repro}`);
  expect(report).toMatchObject({ verdict: 'violation', setAside: 1 });
  expect(causesOf(report)).toEqual([{ seeds: ['1'], faults: ['pause n#'], line: 17, isHidden: false }]);
  expect((await fuzz('-k --runs 2 --out past --resume')).stderr).toContain('other causes for --set-aside');
});

it('does not call a campaign clean if all its failures were set aside', async () => {
  const { stdout } = await fuzz(
    `--runs 2 --out none ${whole.causes.map(({ repro }) => `--set-aside ${repro}`).join(' ')}`,
  );
  expect(stdout).toMatch(/^\? two\.mjs .* 0 failures, 2 set aside, undecided: every run/);
  expect(stdout).toContain('known causes');
});

it('names the line in a package that threw an error of a socket', async () => {
  mkdirSync(place.path('node_modules/link'), { recursive: true });
  place.write(
    'node_modules/link/index.js',
    `module.exports = (host) => require('net').connect(1, host).on('error', (error) => {\n  throw error;\n});`,
  );
  place.write('n1.cjs', `require('net').createServer((s) => s.on('data', () => s.resetAndDestroy())).listen(1);`);
  place.write('n2.cjs', `setTimeout(() => require('link')('n1').end('hello'), 10);`);
  place.write(
    'link.yaml',
    '{ name: link, summary: A reset., nodes: 2, until: 1s, swarm: { strategies: as-written }, programs: { n1: n1.cjs, n2: n2.cjs } }',
  );
  const { stdout } = await place.run(['fuzz', 'link.yaml', '--runs', '1']);
  expect(stdout).toMatch(/node_modules\/link\/index\.js:2 +throws at n2\n.*throw error;/);
});
