// Measures exhaustive exploration: its rate next to SPIN's, its memory, two workers against one, and each reduction.

import { fileURLToPath } from 'node:url';
import { SearchWorkers } from '../host/tasks/explore/search-on-workers.js';
import { loadModel, type ModelSource } from '../host/tasks/explore/load-model.js';
import { median } from '../harness/statistics.js';
import type { SearchOptions, SearchResult } from '../analysis/search/explore/search/search-types.js';
import { search } from '../analysis/search/explore/search/search.js';
import { processCpuNs } from './timing/cpu-clock.js';
import { hasSpin, runSpin, type SpinModel } from './explore/spin.js';
import { EXPLORE_GOALS } from './goals.js';
import { table, verdict, whole } from './terminal/report.js';

type Row = readonly string[];

const ROUNDS = Number(process.env['ROUNDS'] ?? 3);
const FULL = { symmetry: false, partialOrder: false };

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const sourceOf = (target: string, bounds: ModelSource['bounds'] = {}): ModelSource => ({
  target,
  settings: {},
  bounds,
});
const promela = (name: string, defines: SpinModel['defines']): SpinModel => ({
  file: pathOf(`../../bench/explore/${name}.pml`),
  defines,
  hashBits: 24,
  optimization: '-O2',
});

const MODELS = {
  election: {
    source: sourceOf(pathOf('explore/election.js')),
    spin: promela('election', { TERMS: 2, VOTES_TWICE: 0 }),
  },
  commit: {
    source: sourceOf(pathOf('explore/commit.js'), { nodes: 7 }),
    spin: promela('commit', { PARTICIPANTS: 6, COMMITS_EARLY: 0 }),
  },
};

const PROTOCOLS = [
  ...['raft', 'paxos', 'zab', 'quorum', 'two-phase-commit'].map((name) => `${name}/happy-path`),
  'bully/coordinator-crash',
];
/** The default bounds of a whole protocol allow too many states for a complete search. */
const PROTOCOL_STATES_MAX = 500_000;

interface Measured extends SearchResult {
  /** Distinct states per CPU second of the whole process, including the handlers, the compiler and the collector. */
  readonly rate: number;
  readonly bytesPerStateMax: number;
}

async function measure(source: ModelSource, options: SearchOptions): Promise<Measured> {
  const slices = search(await loadModel(source), options);
  const begun = processCpuNs();
  let bytesPerStateMax = 0;
  for (;;) {
    const { done, value } = slices.next();
    // Below this size, the set's fixed 37 kB of spare entries matter.
    if (value.states > 100_000) bytesPerStateMax = Math.max(bytesPerStateMax, value.visitedBytes / value.states);
    if (done === true) return { ...value, bytesPerStateMax, rate: (1e9 * value.states) / (processCpuNs() - begun) };
  }
}

async function repeated<T>(run: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let round = 0; round < ROUNDS; round++) results.push(await run());
  return results;
}

const atLeast = (label: string, ratio: number, goal: number): Row => [
  label,
  `${ratio.toFixed(2)} ×`,
  verdict(ratio >= goal, `≥ ${goal}`),
];

/** The speed of a shared machine drifts, so each round runs both tools, and each ratio is taken within a round. */
async function speed(): Promise<Row[]> {
  if (!hasSpin()) throw new Error('this benchmark needs spin and gcc: apt-get install spin gcc');
  const rounds = await repeated(speedRound);
  return rounds[0]!.flatMap(({ name, states, bytesPerStateMax }, i): Row[] => {
    const medianOf = (value: (one: Comparison) => number): number => median(rounds.map((round) => value(round[i]!)));
    const { spinRatio, protocolRatio, bytesPerStateMax: bytesGoal } = EXPLORE_GOALS;
    const isModel = name in MODELS;
    const ratio = medianOf(({ rate, spinRate }) => rate / spinRate);
    return [
      [name, `${whole(states)} states`, ''],
      [isModel ? '  SPIN' : '  SPIN on election', `${whole(medianOf(({ spinRate }) => spinRate))} states/s`, ''],
      ['  splitbrain', `${whole(medianOf(({ rate }) => rate))} states/s`, ''],
      atLeast('  relative to SPIN', ratio, isModel ? spinRatio : protocolRatio),
      [
        '  bytes per state, at worst',
        bytesPerStateMax.toFixed(1),
        verdict(bytesPerStateMax <= bytesGoal, `≤ ${bytesGoal}`),
      ],
    ];
  });
}

interface Comparison extends Measured {
  readonly name: string;
  readonly spinRate: number;
}

async function speedRound(): Promise<Comparison[]> {
  const round: Comparison[] = [];
  for (const [name, { source, spin }] of Object.entries(MODELS)) {
    const { states, cpuSeconds } = runSpin(spin);
    const ours = await measure(source, FULL);
    if (ours.states !== states) throw new Error(`${name} has ${ours.states} states, but ${states} in SPIN`);
    round.push({ ...ours, name, spinRate: states / cpuSeconds });
  }
  const { spinRate } = round[0]!;
  for (const name of PROTOCOLS)
    round.push({ ...(await measure(sourceOf(name), { ...FULL, statesMax: PROTOCOL_STATES_MAX })), name, spinRate });
  return round;
}

/**
 * This section measures elapsed time, so it needs two idle cores. As in the command without `--bound`, a smaller search
 * comes first. It is not timed.
 */
async function workers(): Promise<Row[]> {
  const run = async (count: number): Promise<{ states: number; elapsed: number; cpu: number }> => {
    const threads = new SearchWorkers(MODELS.election.source, { ...FULL, workers: count });
    await threads.search({ timeouts: 3 });
    const begun = processCpuNs();
    const { states, elapsedMs } = await threads.search({}).finally(() => threads.close());
    return { states, elapsed: elapsedMs / 1_000, cpu: (processCpuNs() - begun) / 1e9 };
  };
  const rounds = await repeated(async () => ({ one: await run(1), two: await run(2) }));
  if (rounds.some(({ one, two }) => one.states !== two.states)) throw new Error('the numbers of states differ');
  const seconds = (name: 'one' | 'two', clock: 'elapsed' | 'cpu'): number =>
    median(rounds.map((round) => round[name][clock]));
  const times = (name: 'one' | 'two'): Row => [
    `${seconds(name, 'elapsed').toFixed(2)} s`,
    `${seconds(name, 'cpu').toFixed(2)} CPU s`,
  ];
  return [
    ['election, one worker', ...times('one')],
    ['election, two workers', ...times('two')],
    atLeast(
      '  speed-up',
      median(rounds.map(({ one, two }) => one.elapsed / two.elapsed)),
      EXPLORE_GOALS.twoWorkersRatio,
    ),
  ];
}

async function reductions(): Promise<Row[]> {
  const variants = { symmetry: { partialOrder: false }, 'partial order': { symmetry: false }, both: {} };
  const rows: Row[] = [];
  for (const [name, { source }] of Object.entries(MODELS)) {
    const full = await measure(source, FULL);
    rows.push([`${name}, no reduction`, `${whole(full.states)} states`, '']);
    for (const [label, options] of Object.entries(variants)) {
      const { states, rate } = await measure(source, options);
      const faster = full.states / full.rate / (states / rate);
      rows.push([
        `  ${label}`,
        `${whole(states)} states`,
        `${(full.states / states).toFixed(1)} × fewer, ${faster.toFixed(1)} × as fast`,
      ]);
    }
  }
  return rows;
}

const SECTIONS = new Map(Object.entries({ speed, workers, reductions }));
const names = process.argv.length > 2 ? process.argv.slice(2) : [...SECTIONS.keys()];
if (!names.every((name) => SECTIONS.has(name))) {
  process.stderr.write('usage: [ROUNDS=3] npm run bench -- explore [speed] [workers] [reductions]\n');
  process.exit(2);
}
for (const name of names) process.stdout.write(`${table(await SECTIONS.get(name)!())}\n`);
