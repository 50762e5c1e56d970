import { describe, expect, it, onTestFinished } from 'vitest';
import { chainOf, verifyScenario } from '../../../host/api/fuzz.js';
import { expectHolds, expectHoldsAsync, expectNoFailure } from '../../../host/api/testing.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { InThreadRunner } from '../../../host/workers/pool/in-thread-runner.js';
import type { RunningJob } from '../../../host/workers/pool/job-runner.js';
import type { Job } from '../../../host/workers/pool/jobs.js';
import { definePrograms, inMacrotask } from '../../../host/api/runtime.js';
import { defineScenario, readYamlScenario, runScenario, type Scenario } from '../../../harness/index.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { StartableProgram } from '../../../programs/startable-program.js';
import { folderWith } from '../../programs/programs.js';

const YAML = 'name: test\nsummary: A test.\nprograms: main.js\nnodes: 1\nuntil: 1s\n';
const INIT_JOBS = new URL('../../../host/cli/init/worker-jobs.ts', import.meta.url).href;
const REPRO = { format: 'splitbrain-repro', version: 1, scenario: 'test', seed: '1' };

/** Writes a scenario whose program uses the clock and randomness, prints a line and throws. */
function failingProject(): { readonly folder: string; readonly target: string; readonly repro: Repro } {
  const folder = folderWith({
    'main.js': "setTimeout(() => { console.log('bye', Date.now() > Math.random()); throw new Error('boom'); }, 5);",
    'test.yaml': YAML,
    'script.txt': 'protocol: ./test.yaml\nnodes: 1\ntick n1 5ms\n',
  });
  const target = `${folder}/test.yaml`;
  return { folder, target, repro: { ...REPRO, file: target } as Repro };
}

type Project = ReturnType<typeof failingProject>;
const SCREEN = { colour: false, columns: 80 };
const CLIENTS = JSON.stringify({ count: 0, operations: [] });
const ONE = { settings: {}, seed: '1' };

/**
 * For each kind of job, an instance that runs programs and a string in its result, or null if it never runs a user's
 * programs. A new kind of job must be added here, so that it cannot forget `inMacrotask`.
 */
const JOBS: {
  [Kind in Job['kind']]: [(project: Project) => Omit<Extract<Job, { kind: Kind }>, 'kind'>, string] | null;
} = {
  run: [({ target }) => ({ target, ...ONE, ...SCREEN }), 'boom'],
  replay: [({ repro }) => ({ file: '-', source: [JSON.stringify(repro)], ...SCREEN }), 'boom'],
  seeds: [({ target }) => ({ target, settings: {}, seeds: ['1'], swarm: true }), 'boom'],
  repros: [({ repro }) => ({ repros: [repro] }), 'no-exceptions'],
  'write-out': [({ repro }) => ({ repro }), 'plan'],
  'look-past': [({ repro }) => ({ repro }), 'null'],
  chain: [({ repro }) => ({ repro }), 'boom'],
  causes: [({ repro }) => ({ repro, failuresMax: 1 }), 'boom'],
  event: [({ repro }) => ({ repro, event: 2 }), 'setTimeout'],
  confirm: [({ repro }) => ({ repro }), '"'],
  'fix-plan': [({ repro }) => ({ repro }), 'programs'],
  variation: [({ repro }) => ({ repro }), 'boom'],
  verify: [({ target }) => ({ target, ...ONE }), 'boom'],
  module: [
    ({ target }) => ({ url: INIT_JOBS, name: 'startOnTrial', input: { target, source: YAML, excused: [] } }),
    'boom',
  ],
  script: [({ folder }) => ({ file: `${folder}/script.txt` }), 'boom'],
  measure: [({ target }) => ({ target, listedAs: 'scenario', timers: [], ...ONE }), 'violation'],
  'measure-seeds': [
    ({ target }) => ({ target, listedAs: 'scenario', timers: [], settings: ONE.settings, seeds: ['1', '2'] }),
    'violation',
  ],
  thresholds: [({ target }) => ({ target, seed: '1', settings: { clients: CLIENTS } }), 'null'],
  'replayed-service': [({ target }) => ({ target, changes: {}, seed: '1', administration: [] }), 'stoppedAt'],
  'program-files': [({ target }) => ({ target }), 'main.js'],
  // This job writes to the working directory, so tests/host/cli/maelstrom-command.test.ts runs it instead.
  maelstrom: null,
  // This job needs a store, so tests/host/cli/cap.test.ts runs it instead.
  'cap-scenario': null,
  // This job needs an invariant, so tests/analysis/search/doubt-invariants.slow.test.ts runs it instead.
  invariants: null,
  'outside-state': null,
  'has-swarm': null,
  'script-repro': null,
  lesson: null,
  counterexample: null,
  check: null,
  cap: null,
  zoo: null,
  'generic-bug': null,
  'generic-control': null,
  follow: null,
  submission: null,
  grade: null,
  mutants: null,
  trials: null,
};

it.each(Object.entries(JOBS).flatMap(([kind, entry]) => (entry === null ? [] : [[kind, ...entry] as const])))(
  'a %s job runs programs on the calling thread',
  async (kind, fieldsOf, expected) => {
    const warnings: string[] = [];
    const runner = new InThreadRunner(new AbortController().signal, (text) => warnings.push(text));
    const result = await runner.run({ kind, ...fieldsOf(failingProject()) } as RunningJob, {});
    expect(JSON.stringify(result)).toContain(expected);
    expect(warnings).toEqual([]);
  },
);

it('verify finds state that survives a run of programs', async () => {
  let runs = 0;
  const leaky: StartableProgram = { name: 'leaky', start: ({ host }) => host.machine.mark('run', ++runs) };
  const protocol = definePrograms({ programs: leaky });
  const scenario = defineScenario({ protocol, name: 'test', summary: 'A test.', nodes: 1, until: '1s' });
  const { difference } = await inMacrotask(() => verifyScenario(scenario, '1', () => expect.unreachable()));
  expect(difference).toMatchObject({ left: { name: 'run', body: 1 }, right: { name: 'run', body: 2 } });
});

it.each(['text', 'Buffer.from(text)'])('verify shows a difference in the middle of a long value: %s', async (value) => {
  // Changes inside an object that the host has stored in a global are not undone after a run.
  Reflect.set(globalThis, 'hostState', { runs: 0 });
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'hostState'));
  const main = `const text = 'x'.repeat(500) + ' run ' + ++hostState.runs;
    splitbrain.mark('sent', { data: ${value} });`;
  const target = `${folderWith({ 'main.js': main, 'test.yaml': YAML })}/test.yaml`;
  const runner = new InThreadRunner(new AbortController().signal, () => {});
  const { difference } = await runner.run({ kind: 'verify', target, ...ONE }, {});
  expect(difference).toMatch(/: content\.data differs at offset 505, "x+ run 1" versus "x+ run 2"$/);
});

describe('asynchronous functions', () => {
  const load = async (): Promise<Scenario> => (await loadScenario(failingProject().target)) as Scenario;

  it('report a failure with its output', async () => {
    const scenario = await load();
    await expect(expectNoFailure(scenario)).rejects.toThrow(/boom[^]*prints "bye true"[^]*shrunk/);
    await expect(expectHoldsAsync(scenario, { seed: '1' })).rejects.toThrow(/boom[^]*prints "bye true"/);
    expect((await chainOf(scenario, REPRO as Repro)).message).toContain('boom');
  });

  it('are recommended by expectHolds, which works only in a macrotask', async () => {
    const scenario = await load();
    expect(() => expectHolds(scenario, { seed: '1' })).toThrow('use await expectHoldsAsync');
    await expect(inMacrotask(() => expectHolds(scenario, { seed: '1' }))).rejects.toThrow('boom');
  });
});

describe('a YAML scenario with programs', () => {
  const load = (fields: string): Promise<unknown> =>
    loadScenario(`${folderWith({ 'main.js': '', 'test.yaml': YAML.replace('programs: main.js', fields) })}/test.yaml`);

  it.each([
    ['programs: { n1: ./other.js }', /test\.yaml:3:17: programs\.n1: there is no file .*other\.js$/],
    ['programs: { n1: { redis: { replicaof: db } } }', /test\.yaml:3:28: .*did you mean replicaOf\?/],
    ['programs: { n1: { redis: { promoteAfterMs: 5 } } }', /test\.yaml:3:26: .*applies only to a replica; add/],
    ['programs: { redis: { replicaOf: "redis://db" } }', /test\.yaml:3:33: .*expected a node name, or host:port/],
    ['programs: main.js\nclient: 3', /test\.yaml:4:9: client: expected a string, got 3/],
    ['programs: main.js\nonFailure: restrat', /test\.yaml:4:12: .*did you mean restart\?/],
    ['programs: main.js\nprotocol: raft', /test\.yaml:4:11: protocol: expected either protocol or programs/],
  ])('locates the error in %j', (fields, message) => expect(load(fields)).rejects.toThrow(message));

  it('passes its options to a Redis server', async () => {
    const main = `const socket = require('node:net').connect(7000, 'db');
      socket.on('data', (reply) => splitbrain.mark(String(reply).trim())).write('PING\\r\\n');`;
    const text = YAML.replace('main.js', '{ app: main.js, db: { redis: { port: 7000 } } }').replace(
      's: 1\n',
      's: [db, app]\n',
    );
    const scenario = (await loadScenario(
      `${folderWith({ 'main.js': main, 'test.yaml': text })}/test.yaml`,
    )) as Scenario;
    const { result } = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
    expect([...result.marks.keys()]).toEqual(['+PONG']);
  });

  it('is rejected where programs cannot run', () => {
    expect(() => readYamlScenario(YAML, 'test.yaml')).toThrow('test.yaml:3:11: programs: programs run only in Node');
  });
});
