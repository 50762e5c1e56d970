// `npm run bench -- NAME [arguments]` builds and runs one benchmark. bench/README.md has the results and the method.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * @typedef {object} Benchmark
 * @property {string} measures
 * @property {string} [file] the entry point in bench/, without its extension. Default: the benchmark's name
 * @property {string[]} [nodeFlags]
 * @property {true} [runsSource] true if it cannot be bundled
 */

/** @type {Record<string, Benchmark>} */
const BENCHMARKS = {
  suites: { measures: 'the engine, the protocols and the checkers, with tinybench', file: 'run' },
  peers: { measures: "whole campaigns, beside Go's synctest and fake timers", file: 'run-peers' },
  checkers: { measures: 'the checkers, beside another one or on histories with known verdicts', file: 'run-checkers' },
  explore: { measures: 'exploration, beside SPIN' },
  strategies: { measures: 'the time that each search strategy needs to find each bug' },
  'first-drafts': { measures: 'how often a default campaign finds the bugs of the benchmark protocols' },
  rates: { measures: "each benchmark bug's failures per CPU second, beside the recorded rate" },
  spellings: { measures: 'the bugs that a campaign still reports after a harmless edit of the scenario' },
  weights: { measures: "each strategy's failures per CPU second, and whether other weights would find more bugs" },
  invariants: { measures: 'the slips in invariants that a campaign notices, and the cost of that', runsSource: true },
  explanations: { measures: 'how often the report of a failure shows the faulty step and line' },
  stalls: { measures: 'how often the report of a stall names the blocking field or the loop' },
  fixes: { measures: 'how often replay rejects an edit that fixes nothing, and accepts a true fix' },
  matrix: { measures: 'the false ✓ for broken systems, in each way of testing them' },
  reports: { measures: 'the time from a failing seed to its report, for every benchmark bug' },
  pool: { measures: 'a pool on Redis, beside local threads' },
  programs: { measures: 'simulated Node programs', nodeFlags: ['--expose-gc'] },
  library: { measures: 'a Raft library through the hooks, beside fake timers' },
  postgres: { measures: 'PostgreSQL and its standbys' },
  wasm: { measures: 'Go nodes' },
  servers: { measures: 'the time to find and shrink the bugs of etcd and NATS' },
  page: { measures: 'the visualizer, in Chromium' },
  import: { measures: 'importing failure traces' },
  replay: { measures: 'replaying a failure trace at its true time scale' },
  links: { measures: 'how often a study of a log of links covers the downtime of its full simulation' },
  'log-shapes': { measures: 'how often a study covers the true downtime of a log with gaps, copies or unequal rates' },
  start: { measures: "the command's start, beside Node's" },
  random: { measures: 'our random generator, beside seedrandom' },
  drafts: { measures: 'our drafts, beside immer' },
};

const root = fileURLToPath(new URL('../', import.meta.url));

/** Runs Node, and exits with its status if it fails. */
function node(/** @type {string[]} */ ...args) {
  const { status } = spawnSync(process.execPath, args, { stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

function usage() {
  const width = Math.max(...Object.keys(BENCHMARKS).map((one) => one.length));
  const lines = Object.entries(BENCHMARKS).map(([one, { measures }]) => `  ${one.padEnd(width)}  ${measures}`);
  return `usage: npm run bench -- NAME [arguments]\n\n${lines.join('\n')}\n`;
}

const [name = '--help', ...args] = process.argv.slice(2);
const benchmark = Object.hasOwn(BENCHMARKS, name) ? BENCHMARKS[name] : undefined;
if (name === '--help') process.stdout.write(usage());
else if (benchmark === undefined) {
  process.stderr.write(`unknown benchmark "${name}"\n${usage()}`);
  process.exitCode = 2;
} else {
  const { file = name, nodeFlags = [], runsSource } = benchmark;
  node(`${root}tools/build.js`, 'code');
  if (runsSource) node('--import', import.meta.resolve('./register-typescript.js'), `${root}bench/${file}.ts`, ...args);
  else {
    node(`${root}tools/bundle.js`, 'bench');
    node(...nodeFlags, `${root}dist/bench/${file}.js`, ...args);
  }
}
