// Prints bugs by search strategies, with the median CPU time to the first failure: `npm run bench -- strategies`.
import { parseArgs } from 'node:util';
import { withSettings, type Settings } from '../harness/index.js';
import { inMacrotask } from '../programs/index.js';
import { timeToFailure, type BenchmarkHost, type RunSeed } from '../analysis/search/benchmark/time-to-failure.js';
import { fuzzSeed } from '../analysis/search/fuzz/fuzz-seed.js';
import { FOLLOW_UPS, STRATEGIES } from '../analysis/search/strategies/portfolio.js';
import { PROTOCOLS_WITH_BUGS, subjectsOf, type Subject } from './bug-subjects.js';
import { exitWithUsage, print, progress, settingsOrUsage } from './terminal/command-line.js';
import { cpuClock, descendantsCpuMs } from './timing/cpu-clock.js';
import { bestOn, PORTFOLIO, strategyTable, type BugTimes } from './terminal/strategy-table.js';

const USAGE = `usage: npm run bench -- strategies [PROTOCOL[:BUG] | FILE[:BUG] …]
  [--strategies NAME,…] [--seconds 2] [--campaigns 5] [--json]`;
const WARM_UP_SECONDS = 0.5;

const options = settingsOrUsage(USAGE, () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      strategies: { type: 'string' },
      seconds: { type: 'string', default: '2' },
      campaigns: { type: 'string', default: '5' },
      json: { type: 'boolean' },
    },
  });
  const [seconds, campaigns] = [Number(values.seconds), Number(values.campaigns)];
  if (!(seconds > 0)) throw new Error(`--seconds: expected a positive number, got ${values.seconds}`);
  if (!Number.isInteger(campaigns) || campaigns < 1)
    throw new Error(`--campaigns: expected a positive integer, got ${values.campaigns}`);
  const known = [...STRATEGIES.map(({ name }) => name), PORTFOLIO];
  const strategies = values.strategies?.split(',');
  const unknown = strategies?.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`--strategies: expected some of ${known.join(', ')}, got ${unknown}`);
  return {
    seconds,
    campaigns,
    strategies,
    isJson: values.json,
    targets: positionals.length > 0 ? positionals : PROTOCOLS_WITH_BUGS,
  };
});

const clock = cpuClock();
const host: BenchmarkHost = {
  cpuMs: () => clock.nowNs() / 1e6 + descendantsCpuMs(),
  now: () => performance.now(),
  stopped: () => false,
};

/** Each campaign has its own copy of the scenario, so that it pays for its own profiling runs. */
async function campaign(subject: Subject, strategy: string, prefix: string, seconds: number): Promise<number> {
  const settings: Settings = strategy === PORTFOLIO ? {} : { 'swarm.strategies': strategy };
  const scenario = { ...withSettings(subject.scenario, settings) };
  const credited = [strategy, ...FOLLOW_UPS.map(({ name }) => name)];
  const run: RunSeed = (index) => {
    const outcome = fuzzSeed(scenario, `${prefix}-${index + 1}`, {
      settings,
      ...(subject.bug && { bug: subject.bug }),
    });
    // A seed that its strategy declines goes to another one.
    return strategy === PORTFOLIO || credited.includes(outcome.strategy!) ? outcome : { ...outcome, verdict: 'ok' };
  };
  const result = await inMacrotask(() => timeToFailure(run, { seconds, failures: 1 }, host));
  return result!.first?.seconds ?? Infinity;
}

async function measure(subject: Subject): Promise<BugTimes> {
  const applicable = STRATEGIES.filter((one) => one.weight!(subject.scenario) > 0).map(({ name }) => name);
  const names = options.strategies ?? [...applicable, PORTFOLIO];
  const seconds = Object.fromEntries(names.map((name) => [name, [] as number[]]));
  for (const name of names) await campaign(subject, name, 'warm-up', WARM_UP_SECONDS);
  // The strategies take turns, so that compilation and other load affect them alike.
  for (let i = 1; i <= options.campaigns; i++) {
    progress(`${subject.name}: campaign ${i} of ${options.campaigns}`);
    for (const name of names) seconds[name]!.push(await campaign(subject, name, `campaign${i}`, options.seconds));
  }
  return { bug: subject.name, seconds };
}

const subjects: Subject[] = [];
for (const target of options.targets)
  subjects.push(...(await subjectsOf(target).catch((error: Error) => exitWithUsage(`${error.message}\n${USAGE}`))));
const rows: BugTimes[] = [];
for (const subject of subjects) rows.push(await measure(subject));
print(
  options.isJson
    ? JSON.stringify(rows.map((row) => ({ ...row, best: bestOn(row) })))
    : strategyTable(rows, options.seconds),
);
