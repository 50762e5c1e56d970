import { Choices } from '../../../engine/random/choices.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { compareFrequency, medianInterval, percent, Z_9999 } from '../binomial.js';
import { mean, wilson, Z_95 } from '../../statistics.js';
import { compare, type Comparison, defineExperiment, type ExperimentContext, type Table } from '../experiment.js';
import { Bench } from '../measure.js';
import { type ElectionOutcome, electionTrial } from './election-trial.js';

/** Reproduces chapter 9 of Ongaro's thesis: how often votes split, and how long a cluster is without a leader. */
export const electionTimes = defineExperiment({
  name: 'raft/election-times',
  summary: 'How the election timeout range affects split votes and the time needed to replace a crashed leader.',
  teaches:
    'Election timeouts are randomized because servers with equal timeouts become candidates together and split the vote. A few ' +
    'milliseconds of randomness already shorten the outage by seconds, and a timeout range of ten times the request latency is enough.',
  protocol: raft,
  source: 'Ongaro, Consensus: Bridging Theory and Practice, 2014, chapter 9',
  settings: {
    runs: { default: 1000, summary: 'Crashes per timeout range (the thesis uses 1,000)' },
    splitRuns: { default: 8000, summary: 'Crashes per split-vote measurement' },
  },
  run(context) {
    const tally = new Tally(context);
    const splits = splitVotes(context.settings['splitRuns']!, tally);
    const downtimes = downtimesOnLan(context.settings['runs']!, tally);
    return {
      tables: [splits.table, downtimes.table],
      comparisons: [...splits.comparisons, ...downtimes.comparisons],
      notes: NOTES,
      ...tally.totals(),
    };
  },
});

/**
 * The tolerances are wide for two reasons. The thesis gives only the broadcast time of its network, and the longest of
 * 1,000 downtimes varies considerably from one seed to another.
 */
const MODEL_TOLERANCE = 0.2;
const LONGEST_TOLERANCE = 0.4;

const NOTES = [
  'Split votes: five servers, a crashed leader, four eligible candidates, constant one-way latency, and all timers reset by the same heartbeat. The expected rate is the sum over k = 2 … 4 of C(4, k) l^k (1 − l)^(4 − k), where l = latency / timeout range. Each measured rate must be within the 99.99% interval for its number of crashes.',
  'Downtimes: five servers, and two of the four survivors have a short log. The leader crashes at a uniformly random point in a heartbeat interval, which is half the minimum timeout. The thesis gives only the round-trip time, about 15 ms. Here a request takes 2 ms and a reply 13 ms, because a vote is persisted before the reply is sent. Split votes depend on the request latency; with 7.5 ms each way, the results do not match the thesis.',
  `The thesis measured a real cluster with variable latencies, so its medians and means must be matched within ${percent(MODEL_TOLERANCE, 0)} and its longest downtimes within ${percent(LONGEST_TOLERANCE, 0)}. Across seeds, the longest of 1,000 downtimes here ranged from 362 to 635 ms for 150–200, and from 111 to 175 ms for 12–24. With fewer than 1,000 crashes, the tolerances are multiplied by √(1,000 / runs).`,
  'The median for 150–155 is sensitive, because about half of the first elections fail and a second election adds 150 ms. With identical timeouts and constant latencies, the servers stay in lockstep and none ever wins.',
];

interface Part {
  readonly table: Table;
  readonly comparisons: readonly Comparison[];
}

/** Accumulates the totals of the trials and reports progress. */
class Tally extends Bench {
  constructor(private readonly context: ExperimentContext) {
    super();
  }

  get seed(): string {
    return this.context.seed;
  }

  add(outcome: ElectionOutcome, planned: number): void {
    this.count(outcome);
    if (this.runs % 64 === 0) this.context.progress(Math.min(1, this.runs / planned));
  }
}

// -- Split votes --

const RANGE_MS = 150;
const SPLITS = [
  { latency: 0.01, published: 0.0006 },
  { latency: 0.1, published: 0.052 },
  { latency: 0.2, published: 0.181 },
] as const;
/** The number of servers that can win the election after the leader crashes. */
const ELIGIBLE = 4;

function splitVotes(runs: number, tally: Tally): Part {
  const rows: (string | number)[][] = [];
  const comparisons: Comparison[] = [];
  const first: number[] = [];
  for (const { latency, published } of SPLITS) {
    let splits = 0;
    for (let i = 0; i < runs; i++) {
      const outcome = electionTrial({
        seed: `${tally.seed} split ${latency} ${i}`,
        timeoutMsMin: RANGE_MS,
        timeoutMsMax: 2 * RANGE_MS,
        requestMs: latency * RANGE_MS,
        replyMs: latency * RANGE_MS,
        shortLogs: [],
        crashAt: 0.5,
        patienceMs: 100 * RANGE_MS,
      });
      tally.add(outcome, SPLITS.length * runs * 2);
      if (outcome.electedTerm !== 2) splits++;
      if (outcome.firstCandidateAt !== null) {
        first.push((outcome.firstCandidateAt - outcome.heartbeatAt) / 1000 / RANGE_MS - 1);
      }
    }
    const { from, to } = wilson(splits, runs, Z_95);
    const expected = splitProbability(latency);
    rows.push([
      latency,
      runs,
      splits,
      percent(splits / runs),
      `${percent(from)} to ${percent(to)}`,
      percent(expected),
      percent(published),
    ]);
    comparisons.push(compareFrequency(`split votes, latency / range = ${latency}`, splits, runs, expected));
  }
  comparisons.push(firstTimeout(first));
  return {
    table: {
      title: 'Split votes in the first election after a crash: 5 servers, 4 eligible',
      columns: ['latency / range', 'crashes', 'split', 'measured', '95 % interval', 'expected', 'thesis'],
      rows,
    },
    comparisons,
  };
}

/**
 * Returns the probability of a split vote. The vote splits if at least two other servers time out within one message
 * latency of the first candidate, because then no candidate gets three votes.
 */
function splitProbability(l: number): number {
  const r = 1 - l;
  return 6 * l * l * r * r + 4 * l * l * l * r + l * l * l * l;
}

/** The minimum of s uniform draws has mean 1 / (s + 1) of the range, and variance s / ((s + 1)² (s + 2)). */
function firstTimeout(shares: readonly number[]): Comparison {
  const n = ELIGIBLE + 1;
  const deviation = Math.sqrt(ELIGIBLE / (n * n * (n + 1)));
  const tolerance = (Z_9999 * deviation) / Math.sqrt(shares.length);
  return compare('first timeout, as a fraction of the range', mean(shares), 1 / n, tolerance, '');
}

// -- Downtimes --

const REQUEST_MS = 2;
const REPLY_MS = 13;
const PATIENCE_MS = 10_000;
const TIMEOUTS: readonly { readonly range: readonly [number, number]; readonly share: number }[] = [
  // With nearly equal timeouts an election takes seconds, so these ranges get fewer trials.
  { range: [150, 150], share: 0.02 },
  { range: [150, 151], share: 0.1 },
  { range: [150, 155], share: 1 },
  { range: [150, 175], share: 1 },
  { range: [150, 200], share: 1 },
  { range: [150, 300], share: 1 },
  { range: [12, 24], share: 1 },
  { range: [25, 50], share: 1 },
  { range: [50, 100], share: 1 },
];

interface Downtimes {
  readonly name: string;
  readonly crashes: number;
  /** The downtimes in milliseconds, in ascending order. Crashes after which no leader was elected are excluded. */
  readonly elected: readonly number[];
}

function downtimesOnLan(runs: number, tally: Tally): Part {
  const measured = new Map<string, Downtimes>();
  for (const { range, share } of TIMEOUTS) {
    const one = downtimes(range, Math.max(5, Math.ceil(runs * share)), tally);
    measured.set(one.name, one);
  }
  const of = (name: string): Downtimes => measured.get(name)!;
  const wider = Math.sqrt(Math.max(1, 1000 / runs));
  const near = (name: string, value: number, published: number, tolerance = MODEL_TOLERANCE): Comparison =>
    compare(name, value, published, published * tolerance * wider, 'ms');
  const equal = of('150–150');
  return {
    table: {
      title: 'Time without a leader after a crash, in ms: 5 servers, 2 of the 4 survivors ineligible',
      columns: ['timeouts', 'crashes', 'none in 10 s', 'shortest', 'median', '95 % interval', 'mean', 'longest'],
      rows: [...measured.values()].map(rowOf),
    },
    comparisons: [
      compare('150–150: no leader after 10 s', 1 - equal.elected.length / equal.crashes, 1, 0, ''),
      near('150–155: median', medianDowntime(of('150–155')), 287),
      near('150–200: longest', longest(of('150–200')), 513, LONGEST_TOLERANCE),
      near('12–24: mean', mean(of('12–24').elected), 35),
      near('12–24: longest', longest(of('12–24')), 152, LONGEST_TOLERANCE),
    ],
  };
}

function downtimes([timeoutMsMin, timeoutMsMax]: readonly [number, number], crashes: number, tally: Tally): Downtimes {
  const elected: number[] = [];
  const name = `${timeoutMsMin}–${timeoutMsMax}`;
  for (let i = 0; i < crashes; i++) {
    const seed = `${tally.seed} downtime ${name} ${i}`;
    const choices = new Choices(seed);
    const outcome = electionTrial({
      seed,
      timeoutMsMin,
      timeoutMsMax,
      requestMs: REQUEST_MS,
      replyMs: REPLY_MS,
      shortLogs: ['n4', 'n5'],
      crashAt: choices.draw(choices.stream('experiment', 'crash', 0.5)),
      patienceMs: PATIENCE_MS,
    });
    tally.add(outcome, 2 * TIMEOUTS.length * crashes);
    if (outcome.electedAt !== null) elected.push((outcome.electedAt - outcome.crashedAt) / 1000);
  }
  return { name, crashes, elected: elected.sort((a, b) => a - b) };
}

function rowOf(of: Downtimes): (string | number)[] {
  const { name, crashes, elected } = of;
  const none = crashes - elected.length;
  const times = [...elected, ...Array.from({ length: none }, () => Infinity)];
  const shown = (value: number): string => (value === Infinity ? 'over 10,000' : value.toFixed(0));
  const { from, to } = medianInterval(times, Z_95);
  return [
    name,
    crashes,
    none,
    shown(times[0]!),
    shown(medianDowntime(of)),
    `${shown(from)} to ${shown(to)}`,
    none > 0 ? '–' : mean(elected).toFixed(0),
    shown(longest(of)),
  ];
}

/** Returns the median downtime, or Infinity if no leader was elected after more than half of the crashes. */
function medianDowntime({ crashes, elected }: Downtimes): number {
  return elected[Math.floor((crashes - 1) / 2)] ?? Infinity;
}

function longest({ crashes, elected }: Downtimes): number {
  return elected[crashes - 1] ?? Infinity;
}
