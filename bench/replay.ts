// Measures the replay of a failure trace at its true time scale: its CPU time, and its error against a full simulation.
import { exponentialWithMean } from '../analysis/failure-logs/distributions.js';
import { generateRecord, readRecord, relive, type Meaning } from '../analysis/failure-logs/index.js';
import { defineScenario, protocolNamed, type Scenario, type ScenarioInput } from '../harness/index.js';
import { measureScenario } from '../host/tasks/study/measure-scenario.js';
import { dataCentre, linearizableStore, mixedWorkload } from '../scenarios/shared/key-value-workload.js';
import { exitWithUsage, print } from './terminal/command-line.js';
import { processCpuNs } from './timing/cpu-clock.js';
import { REPLAY_GOALS } from './goals.js';

const NODES = 5;
const DAY_SECONDS = 86_400;
/** The fraction of the time for which each node is down. */
const DOWN_FRACTION = 0.15;

type Store = Pick<ScenarioInput, 'check' | 'clients'> & { readonly means: Meaning };

const STORES: Readonly<Record<string, Store>> = {
  raft: { means: 'crash', clients: mixedWorkload, check: linearizableStore },
  'multi-paxos': { means: 'crash', clients: mixedWorkload, check: linearizableStore },
  // The first crash of a majority would stop a diskless protocol, and the rest of the trace would cost little.
  'viewstamped-replication': { means: 'partition', clients: mixedWorkload, check: linearizableStore },
  // Three of the five nodes store each key, so service is often partial. This needs the longest samples.
  quorum: {
    means: 'crash',
    clients: { count: 4, keys: 3, operations: [{ request: 'read' }, { request: 'write' }], target: 'random' },
  },
};

function replayOf(name: string, days: number, outages: number, load: object = {}): Scenario {
  const cycleSeconds = (days * DAY_SECONDS * NODES) / outages;
  const up = exponentialWithMean(cycleSeconds * (1 - DOWN_FRACTION));
  const down = exponentialWithMean(cycleSeconds * DOWN_FRACTION);
  const trace = [...generateRecord({ up, down }, NODES, days * DAY_SECONDS, '1')].join('\n');
  const { means, clients, ...store } = STORES[name]!;
  const { faults, until } = relive(readRecord(trace, 'generated.csv'), { count: NODES, speed: 1, means });
  return defineScenario({
    name,
    summary: 'A generated trace.',
    protocol: protocolNamed(name),
    nodes: NODES,
    network: dataCentre,
    ...store,
    clients: { ...clients!, ...load },
    faults,
    until,
    budget: { events: Number.MAX_SAFE_INTEGER },
  });
}

function measure(scenario: Scenario, skipsSteady: boolean): { cpuSeconds: number; downSeconds: number } {
  const before = processCpuNs();
  const { service, verdict } = measureScenario(scenario, { seed: '1', timers: [], skipsSteady }, {});
  const cpuSeconds = (processCpuNs() - before) / 1e9;
  const downSeconds = ((1 - service!.servedTime) * (service!.to - service!.from)) / 1e6;
  const what = `${scenario.name}, ${scenario.until / 1e6 / DAY_SECONDS} d, ${scenario.faults!.length} outages`;
  const figures = `${downSeconds.toFixed(1)} s without service, ${cpuSeconds.toFixed(1)} s of CPU, ${verdict}`;
  print(`${what}, ${skipsSteady ? 'shortened' : 'in full'}: ${figures}`);
  return { cpuSeconds, downSeconds };
}

function printGoal(what: string, measured: number, limit: number): void {
  print(`  ${what}: ${measured.toPrecision(3)} (goal ≤ ${limit}${measured <= limit ? '' : ', missed'})`);
}

function measureCpu(name: string): void {
  const week = measure(replayOf(name, 7, 700), true).cpuSeconds;
  printGoal('CPU seconds for a week', week, REPLAY_GOALS.weekCpuSecondsMax);
  printGoal('a year ÷ a week', measure(replayOf(name, 365, 700), true).cpuSeconds / week, REPLAY_GOALS.yearRatioMax);
}

function measureError(name: string): void {
  // A light load keeps the history of the full simulation in memory.
  const scenario = replayOf(name, 1, 100, { count: 2, think: { exponential: { mean: '1s' } } });
  const [shortened, full] = [measure(scenario, true).downSeconds, measure(scenario, false).downSeconds];
  printGoal('error of the time without service', Math.abs(shortened / full - 1), REPLAY_GOALS.downtimeErrorMax);
}

const [part = 'cpu', ...names] = process.argv.slice(2);
if (!['cpu', 'error'].includes(part) || names.some((name) => !Object.hasOwn(STORES, name)))
  exitWithUsage(`usage: npm run bench -- replay [cpu|error] [${Object.keys(STORES).join('|')}]...`);
for (const name of names.length > 0 ? names : Object.keys(STORES)) (part === 'cpu' ? measureCpu : measureError)(name);
