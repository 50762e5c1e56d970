// Prints the bugs that planners 4 to 6 find in the same CPU time: `npm run bench -- planners`.
import { parseArgs } from 'node:util';
import { withSettings, type Scenario } from '../harness/index.js';
import { finalReadsOf } from '../harness/run/final-reads.js';
import { PlanRandom } from '../harness/swarm/plan-random.js';
import { PLANNER_VERSIONS, rulesOfPlanner } from '../harness/swarm/planner-version.js';
import { inMacrotask } from '../runtime/index.js';
import { genericScenario } from '../scenarios/shared/generic-scenarios.js';
import { fuzzSeed } from '../search/fuzz/fuzz-seed.js';
import { NONE, SEEN } from '../search/mutate/switches.js';
import { strategyOf } from '../search/strategies/portfolio.js';
import { PROTOCOLS_WITH_BUGS, subjectsOf, type Subject } from './bug-subjects.js';
import { exitWithUsage, print, settingsOrUsage } from './terminal/command-line.js';
import { cpuClock, descendantsCpuMs } from './timing/cpu-clock.js';

const USAGE = 'usage: npm run bench -- planners [PROTOCOL[:BUG] | FILE[:BUG] …] [--seconds 2] [--mutants COUNT]';
const PLANNERS = PLANNER_VERSIONS.filter((version) => rulesOfPlanner(version).portfolio);
const REPETITIONS = [0, 1, 2];
/** Enough seeds to compile the code of every strategy. */
const WARM_UP_SEEDS = 45;
/** A mutant that executes this many instrumented expressions in one seed is looping. */
const MUTANT_STEPS_MAX = 50_000_000;

interface Contender extends Subject {
  readonly beforeSeed?: () => void;
}

interface TimedSeed {
  readonly hasFailed: boolean;
  readonly seconds: number;
}

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { seconds: { type: 'string', default: '2' }, mutants: { type: 'string', default: '0' } },
  });
  const seconds = Number(values.seconds);
  if (!(seconds > 0)) throw new Error(`--seconds: expected a positive number, got ${values.seconds}`);
  if (!/^\d+$/.test(values.mutants)) throw new Error(`--mutants: expected a whole number, got ${values.mutants}`);
  return {
    seconds,
    mutants: Number(values.mutants),
    targets: positionals.length > 0 ? positionals : PROTOCOLS_WITH_BUGS,
  };
});

const clock = cpuClock();
const cpuSeconds = (): number => clock.nowNs() / 1e9 + descendantsCpuMs() / 1e3;

/** Draws mutants at random from those that change a value in the generic scenario. Some of them are harmless. */
async function mutantsOf(name: string): Promise<Contender[]> {
  const { loadMutants } = await import('../runner/tasks/mutate/load-mutants.js');
  const { scenarios, mutants, switches } = await loadMutants([name]);
  const scenario = { ...genericScenario(name)!, protocol: scenarios[0]!.protocol };
  switches.choose(NONE, mutants.length, Infinity);
  for (let seed = 1; seed <= WARM_UP_SEEDS; seed++) fuzzSeed(scenario, String(seed), { settings: {} });
  const reached = [...mutants.entries()].filter(([index]) => (switches.seen[index]! & SEEN.differs) !== 0);
  return new PlanRandom(name).sample(reached, options.mutants).map(([index, { file, line, kind }]) => ({
    name: `${file}:${line}:${kind}`,
    scenario,
    beforeSeed: () => switches.choose(index, mutants.length, MUTANT_STEPS_MAX),
  }));
}

function timeSeed({ bug, beforeSeed }: Contender, scenario: Scenario, seed: string): Promise<TimedSeed> {
  return inMacrotask(() => {
    beforeSeed?.();
    const start = cpuSeconds();
    const { verdict } = fuzzSeed(scenario, seed, { settings: {}, ...(bug && { bug }) });
    return { hasFailed: verdict === 'violation', seconds: cpuSeconds() - start };
  });
}

/**
 * Runs a campaign until its first failure or the time limit.
 *
 * @param shared a run that several planners have in common is made once, and each of them is charged its time
 */
async function isFound(subject: Contender, planner: number, series: string, shared: Map<string, TimedSeed>) {
  const scenario = withSettings(subject.scenario, { 'swarm.planner': String(planner) });
  for (let index = 1, seconds = 0; seconds < options.seconds; index++) {
    const seed = `${series}-${index}`;
    const plan = strategyOf(scenario, seed).strategy.plan?.(scenario, seed);
    const key = JSON.stringify([seed, plan ?? planner, finalReadsOf(scenario)]);
    const timed = shared.get(key) ?? (await timeSeed(subject, scenario, seed));
    shared.set(key, timed);
    seconds += timed.seconds;
    if (timed.hasFailed) return seconds <= options.seconds;
  }
  return false;
}

async function warmUp({ name, scenario }: Subject): Promise<void> {
  for (let seed = WARM_UP_SEEDS, seconds = 0; seed > 0 && seconds < 0.5; seed--)
    seconds += (await timeSeed({ name, scenario }, scenario, String(seed))).seconds;
}

/** Returns, for each planner and repetition, 1 if the bug was found and otherwise 0. */
async function measure(subject: Contender): Promise<number[][]> {
  const found = PLANNERS.map((): number[] => []);
  const shared = new Map<string, TimedSeed>();
  for (const repetition of REPETITIONS)
    for (const turn of PLANNERS.keys()) {
      // Each repetition begins with another planner, because the first one also pays for compilation.
      const column = (turn + repetition) % PLANNERS.length;
      found[column]!.push(Number(await isFound(subject, PLANNERS[column]!, `campaign${repetition}`, shared)));
    }
  return found;
}

const rowText = (counts: number[][], name: string): string =>
  `${counts.map((ofPlanner) => ofPlanner.join(' ').padEnd(14)).join('')}${name}`;

print(PLANNERS.map((planner) => `planner ${planner}`.padEnd(14)).join(''));
const rows: number[][][] = [];
const warmed = new Set<string>();
for (const target of options.targets) {
  const load = options.mutants > 0 ? mutantsOf : subjectsOf;
  for (const subject of await load(target).catch((error: Error) => exitWithUsage(`${error.message}\n${USAGE}`))) {
    if (!warmed.has(subject.scenario.name)) await warmUp(subject);
    warmed.add(subject.scenario.name);
    rows.push(await measure(subject));
    print(rowText(rows.at(-1)!, subject.name));
  }
}
const totals = PLANNERS.map((_, column) => REPETITIONS.map((i) => rows.filter((row) => row[column]![i] === 1).length));
print(rowText(totals, `found in each repetition, of ${rows.length}`));
