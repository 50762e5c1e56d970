// Measures Go nodes: `npm run bench -- wasm [speed|restart|explain|memory|etcd|hashicorp…]`. It needs Go. The last two
// parts run only if they are named, take minutes, and need the settings in the READMEs of their examples.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { US_PER_MS } from '../engine/time.js';
import { runScenario, withSettings, type Scenario } from '../harness/index.js';
import { loadScenario, maelstromScenario, type MaelstromOptions } from '../host/index.js';
import { inMacrotask } from '../programs/index.js';
import { ROOT } from './root.js';
import { WASM_GOALS } from './goals.js';
import { table, verdict, whole } from './terminal/report.js';
import { timedCommand } from './timing/timed-command.js';

type Row = [subject: string, measured: string, goal: string];

const NODE = join(ROOT, 'bench/go-broadcast');
const [WARM_UP_RUNS, TIMED_RUNS] = [10, 20];
const REPEATS = 100;
const RESTARTS = 200;

function broadcast(options: Partial<MaelstromOptions> = {}): Scenario {
  return maelstromScenario({
    bin: NODE,
    workload: 'broadcast',
    timeLimit: 20,
    rate: 10,
    nemesis: ['partition'],
    ...options,
  });
}

/** The CPU time includes V8's compiler and collector threads. */
async function timed(scenario: Scenario, seed: number): Promise<{ cpuMs: number; digest: string; requests: number }> {
  const before = process.cpuUsage();
  const run = await inMacrotask(() => runScenario(scenario, { seed: String(seed) }));
  const { user, system } = process.cpuUsage(before);
  if (run.verdict === 'violation') throw new Error(`seed ${seed}: ${run.violations[0]!.message}`);
  const { digest, history } = run.result;
  return {
    cpuMs: (user + system) / US_PER_MS,
    digest,
    requests: history.filter(({ type }) => type === 'invoke').length,
  };
}

async function speed(): Promise<Row[]> {
  const scenario = broadcast();
  const times: number[] = [];
  for (let seed = 1; seed <= WARM_UP_RUNS + TIMED_RUNS; seed++) times.push((await timed(scenario, seed)).cpuMs);
  const meanMs = times.slice(WARM_UP_RUNS).reduce((sum, time) => sum + time) / TIMED_RUNS;
  const [ratio, goal] = [scenario.until / US_PER_MS / meanMs, WASM_GOALS.realTimeRatio];
  return [
    ['the first run, in which V8 compiles', `${whole(times[0]!)} ms of CPU`, ''],
    ['later runs', `${whole(meanMs)} ms of CPU, ${whole(ratio)} × real time`, verdict(ratio >= goal, `≥ ${goal}`)],
  ];
}

async function restart(): Promise<Row[]> {
  const faults = Array.from({ length: RESTARTS }, (_, i) => ({
    do: 'crash',
    target: 'n0',
    at: `${50 * (i + 1)}ms`,
    for: '1ms',
  }));
  const scenario = withSettings(broadcast({ nodeCount: 1, rate: 0 }), { faults: JSON.stringify(faults) });
  await timed(scenario, 1);
  const [eachMs, goal] = [(await timed(scenario, 2)).cpuMs / RESTARTS, WASM_GOALS.restartMsMax];
  return [['a restart, with init and topology', `${eachMs.toFixed(1)} ms of CPU`, verdict(eachMs < goal, `< ${goal}`)]];
}

async function memory(): Promise<Row[]> {
  const { longRuns, memoryRatioMax } = WASM_GOALS;
  const scenario = broadcast({ timeLimit: 1 });
  const [digests, peaks] = [new Set<string>(), [0, 0, 0, 0]];
  for (let run = 0; run < longRuns; run++) {
    digests.add((await timed(scenario, 1)).digest);
    const quarter = Math.floor((4 * run) / longRuns);
    peaks[quarter] = Math.max(peaks[quarter]!, process.memoryUsage.rss() / 1e6);
  }
  const isFlat = peaks[3]! <= memoryRatioMax * peaks[1]!;
  return [
    [`digests in ${longRuns} short runs of one seed`, String(digests.size), verdict(digests.size === 1, '1')],
    ['peak memory in each quarter of them', `${peaks.map(whole).join(', ')} MB`, verdict(isFlat, 'no growth')],
  ];
}

/** Returns the CPU seconds of a command whose output must contain `expected`. */
function secondsOf(expected: string, ...words: string[]): number {
  const { seconds, stdout } = timedCommand(ROOT, folder, words);
  if (!stdout.includes(expected)) throw new Error(`expected "${expected}" from ${words.join(' ')}:\n${stdout}`);
  return seconds;
}

function explain(): Row[] {
  // The build is not timed.
  broadcast();
  const flags = '-w broadcast --time-limit 20 --rate 10 --nemesis partition -- no-retry'.split(' ');
  const seconds =
    secondsOf('violation: lost', 'maelstrom', '--bin', NODE, ...flags) + secondsOf('key steps', 'explain');
  const goal = WASM_GOALS.explanationCpuMsMax / 1000;
  return [
    [
      'find, shrink and explain a lost message',
      `${seconds.toFixed(1)} s of CPU`,
      verdict(seconds <= goal, `≤ ${goal}`),
    ],
  ];
}

function etcd(): Row[] {
  const fuzz = ['fuzz', join(ROOT, 'examples/etcd-raft/scenario.yaml'), '--runs', String(WASM_GOALS.longRuns)];
  return ['none', 'local-read', 'send-before-sync', 'apply-twice', 'ignore-snapshot'].map((bug) => {
    const seconds = secondsOf(bug === 'none' ? ' 0 failures' : 'key steps', ...fuzz, '--set', `options.BUG=${bug}`);
    const work = bug === 'none' ? `pass ${WASM_GOALS.longRuns} runs` : `find, shrink and explain ${bug}`;
    return [`etcd's raft: ${work}`, `${whole(seconds)} s of CPU`, ''];
  });
}

async function hashicorp(): Promise<Row[]> {
  const example = (await loadScenario(join(ROOT, 'examples/hashicorp-raft/scenario.yaml'))) as Scenario;
  // With a latency of about 50 ms, three clients send 10 requests per second.
  const lasting = (until: string): Scenario => withSettings(example, { 'clients.think': '250ms', until });
  const [short, long, digests] = [lasting('3s'), lasting('60s'), new Set<string>()];
  for (let run = 0; run < REPEATS; run++) digests.add((await timed(short, 1)).digest);
  const { cpuMs, requests } = await timed(long, 1);
  const [ratio, goal] = [long.until / US_PER_MS / cpuMs, WASM_GOALS.socketsRealTimeRatio];
  return [
    [`hashicorp/raft: digests in ${REPEATS} runs of one seed`, String(digests.size), verdict(digests.size === 1, '1')],
    [
      `then ${requests} requests in 60 s`,
      `${whole(cpuMs)} ms of CPU, ${whole(ratio)} × real time`,
      verdict(ratio >= goal, `≥ ${goal}`),
    ],
  ];
}

const PARTS = new Map(Object.entries({ speed, restart, explain, memory, etcd, hashicorp }));
const named = process.argv.slice(2);
if (named.some((name) => !PARTS.has(name)))
  throw new Error(`expected ${[...PARTS.keys()].join(', ')}, got ${named.join(' ')}`);
const folder = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'));
try {
  const rows: Row[] = [];
  for (const [name, measure] of PARTS)
    if (named.length === 0 ? !['etcd', 'hashicorp'].includes(name) : named.includes(name))
      rows.push(...(await measure()));
  process.stdout.write(`${table(rows)}\n`);
} finally {
  rmSync(folder, { recursive: true });
}
