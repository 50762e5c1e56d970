// Measures the postgres service on its examples: `npm run bench -- postgres`. It needs Linux, PostgreSQL and
// `npm ci --prefix examples/programs/postgres`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ms, Simulation, type SimulationInput } from '../engine/index.js';
import { definePrograms, inMacrotask, postgres } from '../host/api/runtime.js';
import { DATABASE } from '../programs/web/services/postgres/real/catalog.js';
import { acquireCluster, emptySnapshot, releaseCluster } from '../programs/web/services/postgres/real/cluster-pool.js';
import { RunningCluster } from '../programs/web/services/postgres/real/running-cluster.js';
import { totalCpuMs } from './timing/cpu-clock.js';
import { POSTGRES_GOALS } from './goals.js';
import { table, verdict, whole } from './terminal/report.js';

type Row = [subject: string, measured: string, goal: string];

/** This file runs from `dist/bench`. */
const example = new URL('../../examples/programs/postgres/lost-update/', import.meta.url);
const RESETS = 50;
const STANDBY_RUNS = 4;

function bank(standbys: readonly string[] = []): SimulationInput {
  const replicas = Object.fromEntries(standbys.map((node) => [node, postgres({ standbyOf: 'db' })]));
  const protocol = definePrograms({
    base: example,
    programs: { 'web*': 'server.js', db: postgres({ init: 'schema.sql' }), ...replicas },
    client: 'client.js',
    env: { DATABASE_URL: 'postgres://db/bank', FOR_UPDATE: true },
  });
  return {
    protocol,
    seed: '1',
    nodes: ['web1', 'web2', 'db', ...standbys],
    until: ms(3000),
    clients: { count: 6, target: { nodes: ['web1', 'web2'] }, operations: [{ request: 'deposit', args: {} }] },
  };
}

/** Returns a scenario in which every statement is a commit, which is the worst case for replication. */
function inserts(standbys: readonly string[] = []): SimulationInput {
  const replicas = Object.fromEntries(standbys.map((node) => [node, postgres({ standbyOf: 'db' })]));
  const protocol = definePrograms({
    base: new URL('../replicas/', example),
    programs: { web: 'server.js', db: postgres({ init: 'schema.sql' }), ...replicas },
    client: 'client.js',
    env: { PRIMARY: 'db' },
  });
  const clients = { count: 3, operations: [{ request: 'add', args: { key: '$key', value: '$unique' } }] };
  return { protocol, seed: '1', nodes: ['web', 'db', ...standbys], until: ms(3000), clients };
}

async function standbyCost(name: string, inputOf: typeof bank): Promise<Row> {
  const sides = [inputOf(), inputOf(['db2'])].map((input) => ({ input, cpuMs: 0, served: 0 }));
  // The first round creates the servers, and is not counted.
  for (let round = 0; round <= STANDBY_RUNS; round++) {
    for (const side of sides) {
      const before = totalCpuMs(process.pid);
      const { history } = await inMacrotask(() => new Simulation({ ...side.input, seed: String(round) }).run());
      side.served += history.filter(({ type }) => type === 'ok').length;
      if (round > 0) side.cpuMs += (totalCpuMs(process.pid) - before) / STANDBY_RUNS;
    }
  }
  const [alone, replicated] = [sides[0]!.cpuMs, sides[1]!.cpuMs];
  const [ratio, goal] = [replicated / alone, POSTGRES_GOALS.standbyRatioMax];
  const measured = `${ratio.toFixed(2)} (${whole(replicated)} / ${whole(alone)} ms of CPU, ${sides[1]!.served} / ${sides[0]!.served} requests)`;
  return [`${name}, with a standby / without`, measured, verdict(ratio <= goal, `≤ ${goal}`)];
}

async function digests(): Promise<Row[]> {
  const input: SimulationInput = {
    ...bank(),
    faults: [
      { do: 'crash', target: 'db', scope: 'process', at: ms(1000), for: ms(200) },
      { do: 'crash', target: 'web1', scope: 'process', at: ms(2000), for: ms(200) },
    ],
  };
  const found = new Set<string>();
  let [waits, cpuMs] = [0, totalCpuMs(process.pid)];
  for (let i = 0; i < POSTGRES_GOALS.identicalRuns; i++) {
    const { digest, marks } = await inMacrotask(() => new Simulation(input).run());
    found.add(digest);
    waits = marks.get('lock-wait') ?? 0;
  }
  cpuMs = (totalCpuMs(process.pid) - cpuMs) / POSTGRES_GOALS.identicalRuns;
  return [
    [`digests in ${POSTGRES_GOALS.identicalRuns} runs`, String(found.size), verdict(found.size === 1, '1')],
    [`one run, with two crashes and ${waits} lock waits`, `${whole(cpuMs)} ms of CPU`, ''],
  ];
}

/** A reset ends the server, restores its files, starts it, and connects the monitor. */
function reset(): Row[] {
  const snapshot = emptySnapshot();
  const times: number[] = [];
  for (let i = 0; i < RESETS; i++) {
    const begun = performance.now();
    const cluster = acquireCluster(snapshot);
    const running = new RunningCluster(cluster, () => 0);
    const used = performance.now();
    running.openOwn({ database: DATABASE }).connection.rows('create table t as select generate_series(1, 1000)');
    const usedMs = performance.now() - used;
    running.end('discard');
    releaseCluster(cluster);
    times.push(performance.now() - begun - usedMs);
  }
  const medianMs = times.sort((a, b) => a - b)[RESETS / 2]!;
  const goal = POSTGRES_GOALS.resetMsMax;
  return [['reset between runs, median wall time', `${whole(medianMs)} ms`, verdict(medianMs <= goal, `≤ ${goal}`)]];
}

async function timeToExplain(file: string, goal: number): Promise<Row> {
  const cwd = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
  const paths = [new URL('../../bin/splitbrain.js', import.meta.url), new URL(`../${file}.yaml`, example)];
  const [bin, scenario] = paths.map((url) => fileURLToPath(url));
  const child = spawn(process.execPath, [bin!, 'fuzz', scenario!], { cwd, stdio: ['ignore', 'pipe', 'ignore'] });
  let [output, cpuMs, isRunning] = ['', 0, true];
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const closed = once(child, 'close').then(() => (isRunning = false));
  // The servers' supervisors outlive the command, so their time is not added to it and must be sampled.
  for (; isRunning; await Promise.race([sleep(20), closed])) cpuMs = Math.max(cpuMs, totalCpuMs(child.pid!));
  rmSync(cwd, { recursive: true });
  if (!output.includes('key steps')) throw new Error(`${file} was not explained:\n${output}`);
  const measured = `${(cpuMs / 1000).toFixed(1)} s of CPU`;
  return [`find, shrink and explain ${file}`, measured, verdict(cpuMs <= goal, `≤ ${goal / 1000}`)];
}

const rows: Row[] = [];
const wants = (part: string): boolean => process.argv.length === 2 || process.argv.includes(part);
if (wants('server'))
  rows.push(
    ...reset(),
    ...(await digests()),
    await timeToExplain('lost-update/scenario', POSTGRES_GOALS.lostUpdateCpuMsMax),
  );
if (wants('standby')) rows.push(await standbyCost('transactions', bank), await standbyCost('single inserts', inserts));
for (const name of ['stale-read', 'lost-order', 'two-primaries'].filter(wants))
  rows.push(await timeToExplain(`replicas/${name}`, POSTGRES_GOALS.replicaBugCpuMsMax));
process.stdout.write(`${table(rows)}\n`);
