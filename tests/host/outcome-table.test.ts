// Every reason for ? against everything that judges. Each reason has a twin that differs in one line, and must get ✓.

import { globSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { shownOutcome } from '../../analysis/report/model/shown-verdict.js';
import { plainSeed } from '../../analysis/search/fuzz/plain-seed.js';
import { readShownTrace } from '../../harness/run/trace-frame.js';
import { runScenario, type Scenario } from '../../harness/index.js';
import { loadScenario } from '../../host/api/node.js';
import { expectHolds, expectNoFailure } from '../../host/api/testing.js';
import { gradeGoal } from '../../teaching/grading/grade-goal.js';
import { LiveEngine } from '../../visualizer/live/live-engine.js';
import { toyScenario, Workplace } from './cli/workplace.js';

let place: Workplace;
beforeAll(() => void (place = new Workplace()));
afterAll(() => place.remove());

const SIGNS: Readonly<Record<string, string>> = { 0: '✓', 1: '✗', 3: '?', ok: '✓', violation: '✗', undecided: '?' };

/** Runs the commands in order, and returns the sign for the status of the last. */
function command(...lines: string[]) {
  return async (file: string): Promise<string> => {
    const name = file.replace('.ts', '');
    let done;
    for (const line of lines) {
      const argv = line.replaceAll('FILE', file).replaceAll('NAME', name).split(' ');
      done = await place.run(
        argv.flatMap((word) => (word.includes('*') ? globSync(word, { cwd: place.folder }) : word)),
        { ignoresWarnings: true },
      );
    }
    return SIGNS[done!.status!] ?? done!.stderr;
  };
}

function inProcess(judge: (scenario: Scenario) => Promise<string> | string) {
  return async (file: string): Promise<string> => judge((await loadScenario(place.path(file))) as Scenario);
}

function test(expectation: (scenario: Scenario) => unknown) {
  return inProcess(async (scenario) => {
    using _ = vi.spyOn(console, 'warn').mockImplementation(() => {});
    try {
      await expectation(scenario);
      return '✓';
    } catch (error) {
      return (error as Error).message[0]!;
    }
  });
}

async function grade(scenario: Scenario): Promise<string> {
  const runner = {
    run: async (seeds: readonly string[]) => ({
      outcomes: seeds.map((seed) => plainSeed(scenario, seed, {})),
      lost: null,
    }),
    runWithoutCrashes: async () => [],
    digestOf: async () => null,
    brokenRule: async () => null,
  };
  const { first } = await gradeGoal(runner, ['1', '2']);
  if (first === null) return '✓';
  return first.property === null ? '?' : '✗';
}

const JUDGES = {
  run: command('run FILE'),
  'run --seeds': command('run FILE --seeds 2'),
  replay: command('run FILE --trace NAME.trace', 'replay NAME.trace'),
  verify: command('verify FILE --seeds 2'),
  study: (file: string) => {
    place.write(file.replace('.ts', '.yaml'), `name: study\nscenarios: [${file}]\nseeds: 2\n`);
    return command('study NAME.yaml')(file);
  },
  fuzz: command('fuzz FILE --runs 20 --no-shrink'),
  merge: command(
    ...['1/2', '2/2'].map((shard) => `fuzz FILE --runs 10 --shard ${shard} --out NAME.out`),
    'merge NAME.out/*.campaign',
  ),
  runScenario: inProcess((scenario) => SIGNS[runScenario(scenario, { seed: '1' }).outcome]!),
  page: inProcess((scenario) => {
    const engine = new LiveEngine();
    engine.register(scenario);
    const repro = { format: 'splitbrain-repro', version: 1, scenario: scenario.name, seed: '1' };
    return SIGNS[shownOutcome(engine.openSaved(JSON.stringify(repro))).verdict]!;
  }),
  grade: inProcess(grade),
  expectHolds: test((scenario) => expectHolds(scenario, { seed: '1' })),
  'expectNoFailure with a list': test((scenario) => expectNoFailure(scenario, { seeds: ['1', '2'] })),
  expectNoFailure: test((scenario) => expectNoFailure(scenario, { seeds: 20 })),
};

type JudgeName = keyof typeof JUDGES;
const CAMPAIGNS: JudgeName[] = ['fuzz', 'merge', 'expectNoFailure'];
const CHOSEN_RUNS: JudgeName[] = ['expectHolds', 'expectNoFailure with a list'];
const ALL = Object.keys(JUDGES) as JudgeName[];

const AS_WRITTEN = "swarm: { strategies: 'as-written' },";
const natural = (
  more = '',
): string => `invariants: [{ name: 'Natural', says: 'No count is negative.', memory: () => null,
  afterStep: (_, { durable }) => (durable.seen < 0 ? 'negative' : null), ${more} }],`;

/** The claim passes the test before a campaign, but a protocol that never syncs gives it nothing to fail. */
const claimingFailedSyncs = (hasGap: boolean) => ({
  more: `${natural()} onDisk: { synced() {}, failed() {} },`,
  onMessage: `node.durable.seen++; ${hasGap ? '' : 'node.sync();'}`,
  world: 'swarm: { tolerates: { failedSyncs: true }, permanent: false }',
});

interface Reason {
  readonly reason: string;
  /** Returns the scenario with the gap, or its twin. */
  readonly source: (hasGap: boolean) => Parameters<typeof toyScenario>[0];
  readonly judges: readonly JudgeName[];
  /** The judges that pass in spite of the gap. */
  readonly lenient?: readonly JudgeName[];
}

const REASONS: readonly Reason[] = [
  {
    reason: 'a written fault never takes effect',
    source: (hasGap) => ({
      more: natural(),
      world: `${AS_WRITTEN} faults: [{ do: 'crash', target: 'n1', when: { sent: 'Ping', nth: ${hasGap ? 9999 : 2} }, for: '10ms' }]`,
    }),
    judges: ALL,
  },
  {
    reason: 'the planted bug is disabled',
    source: (hasGap) => ({
      more: `${natural()} bugs: { idle: { says: 'Does nothing.', disabled: () => ${hasGap ? "'it is off'" : 'null'} } },`,
      world: `${AS_WRITTEN} bug: 'idle'`,
    }),
    judges: ALL,
  },
  {
    reason: 'an entry of network.links matches no node',
    source: (hasGap) => ({
      more: `${natural()} roles: ['leader', 'follower'], role: () => ({ name: 'follower' }),`,
      world: `${AS_WRITTEN} network: { links: [{ from: '${hasGap ? 'leader' : 'follower'}', loss: 0.1 }] }`,
    }),
    judges: ALL,
  },
  {
    reason: 'history: measured removes a check',
    source: (hasGap) => ({
      more: natural(),
      world: `${AS_WRITTEN} history: 'measured', properties: [{ property: 'eventually', holds: { mark: 'ready' }, within: '150ms' }],
        notChecked: ${hasGap ? '{}' : "{ history: 'too long' }"}`,
      onMessage: "if (++node.durable.seen === 5) node.mark('ready');",
    }),
    // `verify` makes no check of the history, with or without one.
    judges: ALL.filter((name) => name !== 'verify'),
  },
  {
    reason: 'the budget of events runs out',
    source: (hasGap) => ({ more: natural(), world: `${AS_WRITTEN} budget: { events: ${hasGap ? 20 : 20_000} }` }),
    judges: ALL,
  },
  {
    reason: 'a required invariant has no input',
    source: (hasGap) => ({
      more: natural(`isRequired: true, vacuous: () => ${hasGap ? "'no count changed'" : 'null'}`),
      world: AS_WRITTEN,
    }),
    // A run that a test has chosen need not exercise every check.
    judges: ALL.filter((name) => name !== 'verify' && !CHOSEN_RUNS.includes(name)),
    lenient: CHOSEN_RUNS,
  },
  {
    reason: 'nothing is checked',
    source: (hasGap) => ({
      world: `${AS_WRITTEN} notChecked: ${hasGap ? '{}' : "{ results: 'only crashes matter' }"}`,
    }),
    judges: [...CAMPAIGNS, 'run --seeds'],
    lenient: ['run', 'runScenario', 'expectNoFailure with a list'],
  },
  {
    reason: 'state is kept outside the nodes',
    source: (hasGap) => ({
      more: natural(),
      outside: 'let shared = 0;',
      onMessage: `node.durable.seen = ${hasGap ? '++shared' : 'node.durable.seen + 1'};`,
      world: AS_WRITTEN,
    }),
    judges: [...CAMPAIGNS, 'expectNoFailure with a list'],
  },
  {
    reason: 'a run depends on the real clock',
    source: (hasGap) => ({
      more: natural(),
      onMessage: hasGap
        ? 'if (Date.now() < 4e12) node.durable.seen++;'
        : 'console.log(Date.now()); node.durable.seen++;',
      world: AS_WRITTEN,
    }),
    // `verify` fails on any reading, and code that calls `runScenario` itself is not watched.
    judges: ['run', 'run --seeds', 'replay', 'study', ...CAMPAIGNS, ...CHOSEN_RUNS],
  },
  {
    reason: 'a claim never takes effect',
    source: claimingFailedSyncs,
    judges: CAMPAIGNS,
    lenient: ['run', 'run --seeds', 'runScenario', 'expectNoFailure with a list'],
  },
];

let files = 0;
const written = (source: Parameters<typeof toyScenario>[0]): string =>
  place.write(`toy-${++files}.ts`, toyScenario(source));

async function signsOf(file: string, judges: readonly JudgeName[]): Promise<Record<string, string>> {
  const signs: Record<string, string> = {};
  for (const name of judges) signs[name] = await JUDGES[name](file);
  return signs;
}

const all = (judges: readonly JudgeName[], sign: string) => Object.fromEntries(judges.map((name) => [name, sign]));

describe.each(REASONS)('if $reason', ({ source, judges, lenient = [] }) => {
  it('every judge gives ?', async () => {
    const signs = await signsOf(written(source(true)), [...judges, ...lenient]);
    expect(signs).toEqual({ ...all(judges, '?'), ...all(lenient, '✓') });
  });

  it('the twin gets ✓', async () => {
    expect(await signsOf(written(source(false)), judges)).toEqual(all(judges, '✓'));
  });
});

it('ignores the wording of a reason or a name that the user has chosen', async () => {
  const reasons = ['it has no effect: x', 'the run stopped before its final check', 'to do: x', 'none took effect'];
  const names = ['the written fault', 'the planted bug stays', 'the nodes in the option a', 'changes of membership'];
  const idle = names.map(
    (name, i) =>
      `{ name: '${name}', says: '', memory: () => null, afterStep: () => null, vacuous: () => '${reasons[i]}' }`,
  );
  const more = natural()
    .replace('Natural', 'request ids are natural')
    .replace('[', `[${idle.join(', ')}, `);
  const file = written({ more, world: `${AS_WRITTEN} notChecked: { disks: 'it has no effect: none is used' }` });
  expect(await signsOf(file, ALL)).toEqual(all(ALL, '✓'));
});

it.each([
  'run FILE',
  'run FILE --seeds 2',
  'fuzz FILE --runs 19',
  'fuzz FILE --runs 20 --shard 1/2',
  'fuzz FILE --runs 20 --set swarm.strategies=as-written',
])('%s passes, and names the untried claim', async (line) => {
  const { status, stdout } = await place.run([
    ...line.replace('FILE', written(claimingFailedSyncs(true))).split(' '),
    '--json',
  ]);
  const { notChecked, assumes = [] } = JSON.parse(stdout);
  expect(status).toBe(0);
  expect(notChecked.map(({ check }) => check)).toContain('the claim swarm.tolerates.failedSyncs');
  expect(assumes.map(({ fault }) => fault)).not.toContain('failedSyncs');
});

describe('a file of release 2.0, whose gaps have no codes,', () => {
  const sample = (name: string): string =>
    readFileSync(new URL(`../golden/release-2.0/${name}`, import.meta.url), 'utf8');

  it.each([
    ['idle-fault.campaign', 'undecided'],
    ['abd-generic.campaign', 'ok'],
  ])('keeps the outcome of %s', async (name, verdict) => {
    const { stdout } = await place.run(['merge', place.write(name, sample(name)), '--json']);
    expect(JSON.parse(stdout).verdict).toBe(verdict);
  });

  it.each([
    ['idle-fault.jsonl', 'undecided'],
    ['injected-fault.jsonl', 'ok'],
  ])('keeps the sign of %s on the page', (name, verdict) => {
    expect(shownOutcome(readShownTrace(sample(name).split('\n'))).verdict).toBe(verdict);
  });
});
