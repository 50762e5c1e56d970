// Measures a call of Raft's handlers in `raft/leader-crash`, beside the least that any engine must spend on it.
//
// To profile it, use `node --prof --no-short-builtin-calls`, which shows V8's built-ins separately.
import { runScenario, type Scenario } from '../harness/index.js';
import { scenarioNamed } from '../scenarios/index.js';
import { print, wantsJson } from './terminal/command-line.js';
import { cpuClock } from './timing/cpu-clock.js';
import { LeastCluster } from './floor/least-cluster.js';
import { QueueScheduler, SimjsScheduler, type Scheduler } from './floor/schedulers.js';
import { table, whole } from './terminal/report.js';

const ROUNDS = { warm: 8, measured: 10 };
const SEEDS_PER_ROUND = 8;

interface Counts {
  readonly steps: number;
  readonly served: number;
}

const scenario = scenarioNamed('raft/leader-crash') as Scenario;

function least(Loop: new () => Scheduler, copies: boolean, invariants: boolean): (seed: string) => Counts {
  return (seed) => new LeastCluster(scenario.protocol, new Loop(), { copies, invariants }, seed).run();
}

function splitbrain(seed: string): Counts {
  const options = { seed, executionMode: 'direct', trace: 'off', evidence: false, corruptions: false } as const;
  const { statistics, history } = runScenario(scenario, options).result;
  return { steps: statistics.steps, served: history.filter(({ type }) => type === 'ok' || type === 'fail').length };
}

const ENGINES = {
  'minimal engine': least(QueueScheduler, false, false),
  'with copies': least(QueueScheduler, true, false),
  'with copies and invariants': least(QueueScheduler, true, true),
  'the same on simjs': least(SimjsScheduler, true, true),
  splitbrain,
};

const json = wantsJson('floor');
const clock = cpuClock();
const totals = Object.entries(ENGINES).map(([name, run]) => ({ name, run, ns: 0, steps: 0, served: 0 }));
for (let round = -ROUNDS.warm; round < ROUNDS.measured; round++) {
  for (const total of totals) {
    const begun = clock.nowNs();
    const runs = Array.from({ length: SEEDS_PER_ROUND }, (_, i) => total.run(`${round}-${i}`));
    if (round < 0) continue;
    total.ns += clock.nowNs() - begun;
    for (const { steps, served } of runs) {
      total.steps += steps;
      total.served += served;
    }
  }
}
const runCount = ROUNDS.measured * SEEDS_PER_ROUND;
const rows = totals.map(({ name, ns, steps, served }) => ({
  name,
  nsPerCall: ns / steps,
  callsPerRun: steps / runCount,
  operationsPerRun: served / runCount,
}));
const lines = rows.map((row) => [row.name, whole(row.nsPerCall), whole(row.callsPerRun), whole(row.operationsPerRun)]);
print(
  json
    ? JSON.stringify({ node: process.version, rows })
    : table([['', 'ns per call', 'calls per run', 'operations per run'], ...lines]),
);
