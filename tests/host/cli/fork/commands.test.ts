import { readdirSync, readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { OwnModule } from '../../../../harness/instances/module-instance.js';
import { programOfRun } from '../../../../host/input/loading/own-program.js';
import { campaignKey, differenceFrom } from '../../../../host/tasks/campaign/campaign-key.js';
import { subjectOf } from '../../../../host/workers/distributed/remote-jobs.js';
import { LiveEngine } from '../../../../visualizer/live/live-engine.js';
import { evaluateFiles } from '../../../../visualizer/live/own-scenario.js';
import { Workplace } from '../workplace.js';
import { NIGHTLY } from '../../../optional.js';

/* Paxos is small, so its forks load quickly. The acceptors of `careless` accept a proposal against their promise. */

const SAME = ['--set', 'protocol=./same/protocol.ts'];
const CARELESS = ['--set', 'protocol=./careless/protocol.ts'];

let place: Workplace;
beforeAll(async () => {
  place = new Workplace();
  for (const name of ['same', 'careless', 'edited']) await place.run(['new', name, '--from', 'paxos']);
  edit('careless/acceptor.ts', /node\.bug\('accepts-below-promise'\)/, 'true');
});
afterAll(() => place.remove());

function edit(file: string, code: RegExp, replacement: string): void {
  const text = readFileSync(place.path(file), 'utf8');
  expect(text).toMatch(code);
  place.write(file, text.replace(code, replacement));
}

async function json<Report>(...argv: string[]): Promise<Report> {
  const { stdout, stderr } = await place.run([...argv, '--json']);
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as Report;
}

it("run gives the original's digest with an unedited fork", async () => {
  const { digest } = await json<{ digest: string }>('run', 'paxos/given-state');
  expect(await json('run', 'paxos/given-state', ...SAME)).toMatchObject({ digest, protocol: 'same' });
});

it(
  'the repro of a campaign, and its test, find the fork from another folder',
  { ...NIGHTLY, timeout: 300_000 },
  async () => {
    const fuzzed = await place.run(['fuzz', 'paxos/stormy', '--runs', '50', ...CARELESS]);
    expect(fuzzed.status, fuzzed.stdout + fuzzed.stderr).toBe(1);
    const [, repro] = /splitbrain (?:replay|open) (\S+\.json)/.exec(fuzzed.stdout)!;
    const elsewhere = new Workplace(place.folder);
    const replayed = await elsewhere.run(['replay', `../${repro}`]);
    expect(replayed.status, replayed.stderr).toBe(1);
    expect((await elsewhere.run(['export', `../${repro}`, '--to', 'test', '--out', 'a.test.ts'])).status).toBe(0);
    const test = readFileSync(elsewhere.path('a.test.ts'), 'utf8');
    expect(test).toContain(`import { carelessFork as protocol } from '../careless/protocol.js';`);
    expect(test).toContain('await expectFixed(withSettings(scenario, { protocol }), {');
    expect(test).not.toContain('settings:');
    await elsewhere.remove();
  },
);

it('explore finds the mistake in an edited fork', { ...NIGHTLY, timeout: 300_000 }, async () => {
  const { status, stdout } = await place.run(['explore', 'paxos/intro', '--time', '1h', ...CARELESS]);
  expect(status, stdout).toBe(1);
  expect(stdout).toContain('violation');
});

it('fuzz notices state that a fork keeps in its module', { timeout: 300_000 }, async () => {
  await place.run(['new', 'shared', '--from', 'paxos']);
  edit('shared/protocol.ts', /\nexport const sharedFork/, '\nlet starts = 0;$&');
  edit('shared/protocol.ts', /onStart\(.*\{$/m, "$& node.mark('started', ++starts);");
  const { stdout } = await place.run([
    'fuzz',
    'paxos/intro',
    '-n',
    '2',
    '--no-shrink',
    '--set',
    'protocol=./shared/protocol.ts',
  ]);
  expect(stdout).toMatch(/starts.*shared\/protocol\.ts/s);
});

it('cap measures a fork in the place of its original', { ...NIGHTLY, timeout: 300_000 }, async () => {
  await place.run(['new', 'my-abd', '--from', 'abd']);
  edit('my-abd/protocol.ts', /onStart\(.*\{$/m, '$& node.halt("broken");');
  const { stdout } = await place.run(['cap', 'abd', '--brief', '--set', 'protocol=./my-abd/protocol.ts']);
  expect(stdout).toMatch(/\.\/my-abd\/protocol\.ts +linearizable +held +neither side/);
  edit('my-abd/protocol.ts', /node\.halt\(/, 'throw new Error(');
  const thrown = await place.refusal(['cap', 'abd', '--brief', '--set', 'protocol=./my-abd/protocol.ts']);
  expect(thrown).toMatch(/cap cannot measure my-abd: .*broken/);
  expect(await place.refusal(['cap', 'abd', '--brief', ...SAME])).toContain('expected a fork of abd');
  expect(await place.refusal(['cap', ...SAME])).toContain('needs the name of the protocol');
});

it(
  'a study finds a fork beside its file, and repeats its runs after an edit',
  { ...NIGHTLY, timeout: 300_000 },
  async () => {
    const study =
      'name: forks\nscenarios: [paxos/intro]\nset: { protocol: [paxos, ../edited/protocol.ts] }\nseeds: 2\n';
    place.write('studies/forks.yaml', study);
    const digests = async (): Promise<string[]> => {
      const { stderr } = await place.run(['study', 'studies/forks.yaml', '--out', 'results']);
      const file = readdirSync(place.path('results')).find((name) => name.endsWith('.jsonl'));
      expect(file, stderr).toBeDefined();
      const lines = readFileSync(place.path(`results/${file}`), 'utf8').matchAll(/"digest":"(\w+)"/g);
      return Array.from(lines, ([, digest]) => digest!);
    };
    const originals = new Set(await digests());
    expect(originals.size).toBe(2);
    edit('edited/protocol.ts', /onStart\(.*\{$/m, "$& node.mark('started');");
    expect(new Set(await digests()).difference(originals).size).toBe(2);
  },
);

it('a campaign is not resumed after an edit of the fork, and remote workers check its files', () => {
  const set = { protocol: place.path(place.write('one.ts', 'export const a = 1;')) };
  const before = campaignKey('paxos/stormy', { seed: '1', set });
  place.write('one.ts', 'export const a = 2;');
  expect(differenceFrom(campaignKey('paxos/stormy', { seed: '1', set }), before)).toContain('before a change to');
  const job = { kind: 'seeds', target: 'paxos/stormy', settings: set, seeds: ['1'], swarm: true } as const;
  expect(subjectOf(job).files).toEqual([set.protocol]);
});

it('the page runs a fork that it has been given, and names one that it lacks', () => {
  const settings = { protocol: place.path('same/protocol.ts') };
  const repro = { format: 'splitbrain-repro', version: 1, scenario: 'paxos/intro', seed: '1' };
  const engine = new LiveEngine();
  const open = (fields: object) => engine.open(JSON.stringify({ ...repro, ...fields }));
  expect(() => open({ settings })).toThrow('this page does not contain the protocol');
  const register = (modules: readonly OwnModule[], file: string): void =>
    engine.registerFork(file, () => evaluateFiles([modules]));
  Reflect.apply(compileFunction(programOfRun(undefined, settings)!, ['ownFork']), undefined, [register]);
  const { digest } = open({}).footer;
  expect(open({ settings })).toMatchObject({ header: { protocol: 'same', forkOf: 'paxos' }, footer: { digest } });
});

it.each([
  [['new', 'mine', '--from', 'rafy'], 'did you mean raft?'],
  [['new', 'program', 'mine', '--from', 'raft'], '--from takes one name'],
  [['new', 'same', '--from', 'raft'], 'same already exists'],
  [['run', 'paxos/intro', '--set', 'protocol=./missing.ts'], 'cannot read ./missing.ts: no such file'],
  [['run', 'paxos/intro', '--set', 'protocol=./same/shape.ts'], 'exports no protocol'],
])('refuses %j', async (argv, message) => expect(await place.refusal(argv)).toContain(message));

it("list shows a protocol's marks", async () => {
  expect((await place.run(['list', 'raft'])).stdout).toMatch(
    /Marks of raft .*\n {2}abandoned-change, [^]*vote-granted\n/,
  );
});
