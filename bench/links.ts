// Measures how often the interval of a study that skips steady periods covers the mean of its full simulation.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { median, sumOf } from '../harness/statistics.js';
import type { Estimate } from '../analysis/report/html/estimate.js';
import { runStudy } from '../host/tasks/study/run-study.js';
import { WorkerPool } from '../host/workers/pool/pool.js';
import { Draws, EVENT_KINDS, knownNetwork, type KnownNetwork } from './links/known-network.js';
import { probeLog, probeRows, TOOLS, UNIX_START, type Prober } from './links/probe-log.js';
import { exitWithUsage, print, progress } from './terminal/command-line.js';
import { table } from './terminal/report.js';

const NETWORKS = 60;
const PROTOCOLS = ['raft', 'multi-paxos', 'zab'];
const SLOT_SECONDS = 180;
const SKIPPING_SEEDS = 4;
/** The full simulation gives each site each node equally often. */
const FULL_SEEDS: Readonly<Record<number, number>> = { 3: 9, 5: 10 };
/**
 * A long log divides the budgets for samples among many more periods, but its full simulation would take days. So the log
 * is continued for this long with all links cut and lossy. That time takes its part of the budgets, and its downtime is known,
 * except that it begins with a request that was sent up to `onsetMs` earlier.
 */
const TAIL = { seconds: 7 * 86_400, lossySeconds: 6 * 3_600, onsetMs: 20 } as const;

interface Comparison {
  readonly log: 'alone' | 'in a week';
  readonly isLossy: boolean;
  readonly skipping: Estimate;
  readonly fullMs: number;
}

/** Even numbers have loss: a burst, a usual loss, or both. */
function networkNumbered(number: number): KnownNetwork {
  const draws = new Draws(number, 'recipe');
  const cuts = EVENT_KINDS.filter((kind) => kind !== 'burst');
  const usualLoss = number % 2 === 0 ? draws.pick([0, 0, 0.01, 0.05]) : 0;
  const hasBurst = number % 2 === 0 && (usualLoss === 0 || draws.fraction() < 0.5);
  const kinds = [hasBurst ? 'burst' : draws.pick(cuts), draws.pick(cuts)] as const;
  return knownNetwork({ sites: draws.pick([3, 3, 3, 5]), usualLoss, kinds, slotSeconds: SLOT_SECONDS }, number);
}

function tailLog({ sites, seconds }: KnownNetwork): string {
  const start = UNIX_START + seconds;
  const rows = sites.flatMap((a) =>
    sites
      .filter((b) => a < b)
      .flatMap((b) => [
        `${a},${b},${start},${start + TAIL.seconds},100%`,
        `${a},${b},${start + 1},${start + TAIL.lossySeconds},30%`,
      ]),
  );
  return ['source,target,start,end,loss', ...rows].join('\n');
}

/** The known networks state the loss of each message. */
function traceOf(...file: string[]): object {
  return { file, roundTrip: false };
}

async function compare(number: number, folder: string, executor: WorkerPool): Promise<Comparison[]> {
  const network = networkNumbered(number);
  const tool = new Draws(number, 'tool').pick(Object.keys(TOOLS) as Prober['tool'][]);
  const prober = { tool, intervalSeconds: TOOLS[tool].packets < 20 ? 1 : 5, isStaggered: false };
  // The last round is at the very end, so that the tail follows without a gap.
  const rows = probeRows({ ...network, seconds: network.seconds + prober.intervalSeconds }, prober, number);
  // Other names give the sites other nodes, so the full simulation does not repeat the runs of the skipping one.
  const renamed = (site: string): string => `host${9 - Number(site.at(-1))}`;
  const renamedRows = rows.map((row) => ({ ...row, source: renamed(row.source), target: renamed(row.target) }));
  writeFileSync(join(folder, 'probes.csv'), probeLog(rows, prober));
  writeFileSync(join(folder, 'renamed.csv'), probeLog(renamedRows, prober));
  writeFileSync(join(folder, 'tail.csv'), tailLog(network));
  const downtimes = async (name: string, keys: object): Promise<Estimate[]> => {
    const file = join(folder, `${name}-${number}.yaml`);
    const load = { clients: { count: 2, think: '200ms' }, outageAfter: '250ms' };
    writeFileSync(file, stringify({ name, protocols: PROTOCOLS, ...load, seeds: SKIPPING_SEEDS, ...keys }));
    return (await runStudy(file, { executor, workers: 1 })).scenarios.map(({ estimates }) => estimates['downtime']!);
  };
  const full = await downtimes('full', {
    trace: traceOf('renamed.csv'),
    skipSteady: false,
    seeds: FULL_SEEDS[network.sites.length],
  });
  const alone = await downtimes('alone', { trace: traceOf('probes.csv') });
  const withTail = await downtimes('week', { trace: traceOf('probes.csv', 'tail.csv') });
  return PROTOCOLS.flatMap((protocol, index) => {
    const { mean, low, high } = withTail[index]!;
    const tailMs = 1_000 * TAIL.seconds;
    const inWeek = { mean: mean - tailMs, low: low - tailMs, high: high - tailMs };
    const common = { isLossy: number % 2 === 0, fullMs: full[index]!.mean };
    const events = network.events.map(({ kind }) => kind).join('+');
    const results = `full ${secondsText(full[index]!)}, alone ${secondsText(alone[index]!)}, in a week ${secondsText(inWeek)}`;
    progress(`${number} ${protocol}, ${events}, loss ${network.usualLoss}: ${results}`);
    return [
      { ...common, log: 'alone', skipping: alone[index]! },
      { ...common, log: 'in a week', skipping: inWeek },
    ];
  });
}

function secondsText({ mean, low, high }: Estimate): string {
  const [middle, from, to] = [mean, low, high].map((ms) => (ms / 1_000).toFixed(2));
  return `${middle} s (${from} to ${to})`;
}

function summaryRow(name: string, comparisons: readonly Comparison[]): string[] {
  const covers = ({ log, skipping, fullMs }: Comparison): boolean =>
    skipping.low - (log === 'alone' ? 0 : TAIL.onsetMs) <= fullMs && fullMs <= skipping.high;
  const widthMs = median(comparisons.map(({ skipping }) => skipping.high - skipping.low));
  const seconds = (valueMs: (comparison: Comparison) => number): string =>
    (sumOf(comparisons, valueMs) / 1_000).toFixed(0);
  return [
    name,
    `${comparisons.filter(covers).length} of ${comparisons.length}`,
    `${seconds(({ skipping }) => skipping.mean)} s`,
    `${seconds(({ fullMs }) => fullMs)} s`,
    `${(widthMs / 1_000).toFixed(1)} s`,
  ];
}

const [first = 1, last = first + NETWORKS - 1, ...extra] = process.argv.slice(2).map(Number);
if (![first, last].every(Number.isInteger) || last < first || extra.length > 0)
  exitWithUsage(`usage: npm run bench -- links [FIRST [LAST]]   the numbers of the networks (1 to ${NETWORKS})`);
const folder = mkdtempSync(join(tmpdir(), 'splitbrain-links-'));
const pool = new WorkerPool();
const all: Comparison[] = [];
try {
  for (let number = first; number <= last; number++) all.push(...(await compare(number, folder, pool)));
} finally {
  await pool.close();
  rmSync(folder, { recursive: true });
}
const groups = Map.groupBy(all, ({ log, isLossy }) => `${log}, ${isLossy ? 'with' : 'without'} loss`);
const header = ['networks', 'covered', 'all downtime, skipping', 'in full', 'median width'];
print(table([header, ...Array.from(groups, ([name, own]) => summaryRow(name, own))]));
