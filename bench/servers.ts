// Fuzzes real servers, and shrinks the first failure of each cause: `npm run bench -- servers [--time 15m] [etcd|nats]`.
// It needs Go, and the settings in the READMEs of their examples.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { FuzzReport } from '../analysis/report/json/campaign-reports.js';
import { ROOT } from './root.js';
import { table, verdict, whole } from './terminal/report.js';
import { timedCommand } from './timing/timed-command.js';

const SERVERS = ['etcd', 'nats'];
const SHRINK_SECONDS_MAX = 120;

function campaign(server: string, time: string): string[][] {
  const scenario = join(ROOT, 'examples', server, 'scenario.yaml');
  const command = (...words: string[]): { seconds: number; stdout: string } => timedCommand(ROOT, ROOT, words);
  // The build is not timed.
  command('run', scenario);
  const fuzzed = command('fuzz', scenario, '--time', time, '--workers', '1', '--keep-going', '--no-shrink', '--json');
  const { runs, causes } = JSON.parse(fuzzed.stdout) as FuzzReport;
  const secondsPerSeed = fuzzed.seconds / runs;
  const findings = causes.map(({ property, runs: failed, seeds, repro }) => {
    const { seconds } = command('shrink', repro, '--workers', '1');
    return [
      `  ${property} (${repro})`,
      `${failed} seeds`,
      `first at seed ${seeds[0]}, after about ${whole(Number(seeds[0]) * secondsPerSeed)} s`,
      `shrunk in ${whole(seconds)} s ${verdict(seconds <= SHRINK_SECONDS_MAX, `≤ ${SHRINK_SECONDS_MAX}`)}`,
    ];
  });
  return [[server, `${runs} seeds`, `${secondsPerSeed.toFixed(1)} s of CPU each`, ''], ...findings];
}

const { values, positionals } = parseArgs({
  options: { time: { type: 'string', default: '15m' } },
  allowPositionals: true,
});
if (positionals.some((name) => !SERVERS.includes(name)))
  throw new Error(`expected ${SERVERS.join(' or ')}, got ${positionals.join(' ')}`);
for (const server of positionals.length === 0 ? SERVERS : positionals)
  process.stdout.write(`${table(campaign(server, values.time))}\n`);
