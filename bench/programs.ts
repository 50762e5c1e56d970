// Measures the speed and the memory use of simulated programs: `npm run bench -- programs [steps] [express] [heap]`.
import { setImmediate as nextMacrotask } from 'node:timers/promises';
import { getHeapCodeStatistics } from 'node:v8';
import { ms, Simulation, type RunResult, type SimulationInput } from '../engine/index.js';
import { raft } from '../protocols/raft/protocol.js';
import { definePrograms, inMacrotask } from '../host/api/runtime.js';
import { cpuClock } from './timing/cpu-clock.js';
import { PROGRAM_GOALS } from './goals.js';
import { HUNDRED_PER_SECOND } from './suites/raft-suite.js';
import { table, verdict, whole } from './terminal/report.js';
import { timeTask } from './timing/time-task.js';

type UnseededConfig = Omit<SimulationInput, 'seed'>;
type Row = [subject: string, measured: string, goal: string];

/** This file runs from `dist/bench`. */
const base = new URL('../../bench/programs.ts', import.meta.url);
const WARM_UP_RUNS = 300;
const HEAP_RUNS = 3_000;

let runs = 0;

/** Each run has a new seed, as in fuzzing. */
async function run(workload: UnseededConfig): Promise<RunResult> {
  const result = await inMacrotask(() => new Simulation({ ...workload, seed: `bench ${runs++}` }).run());
  if (result.ending !== 'finished')
    throw new Error(`${result.ending}: ${result.violations[0]?.message ?? result.endingMessage}`);
  return result;
}

async function perCpuSecond(
  name: string,
  workload: UnseededConfig,
  count: (result: RunResult) => number,
): Promise<number> {
  const counts: number[] = [];
  const runAsync = async (): Promise<number> => {
    counts.push(count(await run(workload)));
    return 1;
  };
  const task = { name, unit: 'run', runAsync };
  const { unitsPerSecond } = await timeTask('programs', task, { timeMs: 3000, runsMin: 10, clock: cpuClock() }, []);
  return (unitsPerSecond * counts.reduce((sum, one) => sum + one)) / counts.length;
}

async function steps(): Promise<Row[]> {
  const busyRaft = { protocol: raft, nodes: 5, until: ms(10_000), clients: HUNDRED_PER_SECOND };
  const raftRate = await perCpuSecond('raft', busyRaft, ({ events }) => events);
  const goal = Math.min(PROGRAM_GOALS.stepsPerSecond, raftRate / 3);
  const rows: Row[] = [['built-in Raft', `${whole(raftRate)} events/s`, '']];
  for (const [TRANSPORT, durationMs] of Object.entries({ udp: 10_000, tcp: 10_000, http: 2_000, fetch: 2_000 })) {
    const protocol = definePrograms({ base, programs: 'programs/messages.cjs', env: { TRANSPORT } });
    const rate = await perCpuSecond(
      TRANSPORT,
      { protocol, nodes: 5, until: ms(durationMs) },
      (one) => one.statistics.steps,
    );
    rows.push([`programs over ${TRANSPORT}`, `${whole(rate)} steps/s`, verdict(rate >= goal, `≥ ${whole(goal)}`)]);
  }
  return rows;
}

/** The express service, with a crash after a quarter of the time and a partition after half of it. */
function expressService(nodes: number, durationMs: number, REPLICATE = false): UnseededConfig {
  const operations = ['read', 'write'].map((request) => ({ request, weight: 1 }));
  return {
    protocol: definePrograms({
      base,
      programs: 'programs/express-server.cjs',
      client: 'programs/express-client.cjs',
      env: { REPLICATE },
    }),
    nodes,
    until: ms(durationMs),
    clients: { count: 3, rate: 10, keys: 5, operations },
    faults: [
      { do: 'crash', target: 'n1', at: ms(durationMs / 4), for: ms(durationMs / 20) },
      { do: 'partition', shape: { isolate: `n${nodes}` }, at: ms(durationMs / 2), for: ms(durationMs / 20) },
    ],
  };
}

async function express(): Promise<Row[]> {
  const virtualSeconds = ({ history }: RunResult): number => {
    const answered = history.filter(({ type }) => type === 'ok').length;
    if (answered < 450) throw new Error(`express: only ${answered} of about 600 requests were answered`);
    return 60;
  };
  const plain = await perCpuSecond('express', expressService(3, 60_000), virtualSeconds);
  const replicated = await perCpuSecond('replicated', expressService(3, 60_000, true), virtualSeconds);
  const goal = PROGRAM_GOALS.expressSpeedUp;
  return [
    ['three express nodes, 10 requests/s', `${whole(plain)} × real time`, verdict(plain >= goal, `≥ ${goal}`)],
    ['with replication, 20 requests/s', `${whole(replicated)} × real time`, ''],
  ];
}

async function heapAfter(workload: UnseededConfig, count: number): Promise<{ totalBytes: number; codeBytes: number }> {
  for (let i = 0; i < count; i++) await run(workload);
  // Weak references and native wrappers are released only between macrotasks.
  for (let i = 0; i < 3; i++) await nextMacrotask().then(() => globalThis.gc!());
  const totalBytes = process.memoryUsage().heapUsed;
  const { code_and_metadata_size: compiled, bytecode_and_metadata_size: bytecode } = getHeapCodeStatistics();
  return { totalBytes, codeBytes: compiled + bytecode };
}

async function heap(): Promise<Row[]> {
  // The crash leaves open connections and unanswered requests behind.
  const workload: UnseededConfig = { ...expressService(1, 400), faults: [{ do: 'crash', target: 'n1', at: ms(300) }] };
  const before = await heapAfter(workload, WARM_UP_RUNS);
  const after = await heapAfter(workload, HEAP_RUNS);
  const growth = after.totalBytes - before.totalBytes;
  const goal = PROGRAM_GOALS.heapGrowthBytesMax;
  const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(2)} MB`;
  return [
    [`heap growth in ${whole(HEAP_RUNS)} runs`, megabytes(growth), verdict(growth < goal, `< ${goal / 1e6}`)],
    ['of which compiled code', megabytes(after.codeBytes - before.codeBytes), ''],
  ];
}

const PARTS = new Map(Object.entries({ steps, express, heap }));
const names = process.argv.length > 2 ? process.argv.slice(2) : [...PARTS.keys()];
if (!names.every((name) => PARTS.has(name)) || globalThis.gc === undefined) {
  process.stderr.write('usage: npm run bench -- programs [steps] [express] [heap]\n');
  process.exit(2);
}
const rows: Row[] = [];
for (const name of names) rows.push(...(await PARTS.get(name)!()));
process.stdout.write(`${table(rows)}\n`);
