import { type Micros, ms } from '../../../engine/index.js';
import { Choices } from '../../../engine/random/choices.js';
import { compileDistribution } from '../../../engine/random/distribution.js';
import { mean } from '../../../harness/statistics.js';
import { Z_9999 } from '../../../harness/experiment/binomial.js';
import { compare, type Comparison } from '../../../harness/experiment/experiment.js';
import type { Cluster, ElectionTrial } from './election-trial.js';
import type { Trials } from './trials.js';

/*
 * The first election after a crash, under the assumptions of the thesis's analysis: every survivor has a complete log,
 * and one heartbeat resets all election timers at the same instant.
 */

export interface Splits {
  /** The number of crashes after which the first election produced no leader. */
  readonly splits: number;
  /** The earliest timeout after each crash, as a fraction of the timeout range. */
  readonly firstTimeouts: readonly number[];
}

/** Measures the first election after each of `runs` crashes. `label` distinguishes the seeds of different series. */
export function measureSplits(
  trials: Trials,
  label: string,
  setup: Omit<ElectionTrial, 'seed' | 'crashAt' | 'shortLogs'>,
  runs: number,
): Splits {
  // Unless heartbeats are instant, the request latency must be constant, or the timers would not be reset together.
  const heartbeatTakes = setup.instantHeartbeats === true ? 0 : compileDistribution(setup.request).sample(0);
  const firstTimeouts: number[] = [];
  let splits = 0;
  for (let i = 0; i < runs; i++) {
    const outcome = trials.add({ ...setup, seed: `${trials.seed} ${label} ${i}`, shortLogs: [], crashAt: 0.5 });
    if (outcome.electedTerm !== 2) splits++;
    const timeoutMs = (outcome.firstCandidateAt! - outcome.lastHeartbeatAt - heartbeatTakes) / 1_000;
    firstTimeouts.push((timeoutMs - setup.timeoutMsMin) / (setup.timeoutMsMax - setup.timeoutMsMin));
  }
  return { splits, firstTimeouts };
}

/** The minimum of s uniform draws has mean 1 / (s + 1) of the range, and variance s / ((s + 1)² (s + 2)). */
export function firstTimeout(nodes: number, shares: readonly number[]): Comparison {
  const deviation = Math.sqrt((nodes - 1) / (nodes * nodes * (nodes + 1)));
  const tolerance = (Z_9999 * deviation) / Math.sqrt(shares.length);
  const comparison = compare('first timeout, as a fraction of the range', mean(shares), 1 / nodes, tolerance, '');
  return { ...comparison, from: Math.max(0, comparison.from), to: Math.min(1, comparison.to) };
}

/**
 * Returns the probability of a split vote with a constant latency. Every survivor that is not a candidate votes for the
 * first candidate, so the vote splits if c = s − ⌊n / 2⌋ + 1 of the s survivors time out within one latency of each
 * other. For five servers, three candidates leave the first with only two votes. The probability is the sum over
 * k = c − 1 … s of C(s, k) l^k (1 − l)^(s − k).
 *
 * @param l the latency of a vote request, divided by the timeout range
 */
export function splitProbability(nodes: number, l: number): number {
  if (l >= 1) return 1;
  const survivors = nodes - 1;
  // Build the binomial distribution by adding one survivor at a time.
  let terms = [1];
  for (let i = 0; i < survivors; i++) terms = [...terms, 0].map((term, k) => term * (1 - l) + (terms[k - 1] ?? 0) * l);
  const tail = terms.slice(survivors - Math.floor(nodes / 2)).reduce((sum, term) => sum + term);
  return Math.min(1, tail);
}

/** The outcomes of the sampled model, as fractions of its samples. */
export interface SplitModel {
  /** Elections in which no candidate is given a majority of the votes. */
  readonly split: number;
  /**
   * Elections in which a candidate is given a majority, but some server may start the next election before the votes
   * arrive. The model does not follow that race.
   */
  readonly open: number;
}

/**
 * Samples the first election for any latency distribution, without running a protocol. A server becomes a candidate if
 * it times out before a vote request reaches it. Otherwise it votes for the candidate whose request arrives first.
 */
export function sampleSplits(cluster: Cluster, samples: number, seed: string): SplitModel {
  const choices = new Choices(seed);
  const stream = choices.stream('election', 'model', 0);
  const [timeout, request, reply] = [
    { uniform: [ms(cluster.timeoutMsMin), ms(cluster.timeoutMsMax)] as const },
    cluster.request,
    cluster.reply,
  ].map((distribution) => {
    const sampler = compileDistribution(distribution);
    return (): Micros => sampler.sample(choices.draw(stream));
  });
  let [split, open] = [0, 0];
  for (let i = 0; i < samples; i++) {
    const timeouts = Array.from({ length: cluster.nodes - 1 }, timeout!).sort((a, b) => a - b);
    const wonAt = majorityAt(timeouts, request!, reply!);
    if (wonAt === Infinity) split++;
    else if (wonAt >= timeouts[0]! + ms(cluster.timeoutMsMin)) open++;
  }
  return { split: split / samples, open: open / samples };
}

/**
 * Returns the time at which a candidate has received a majority of the votes, or Infinity if the vote is split.
 *
 * @param timeouts the time at which each survivor's timer expires, in ascending order
 */
function majorityAt(timeouts: readonly Micros[], request: () => Micros, reply: () => Micros): Micros {
  const firstRequests = timeouts.map(() => ({ at: Infinity, from: -1 }));
  const votes = timeouts.map((): Micros[] => []);
  for (const [server, timeout] of timeouts.entries()) {
    // Later candidates cannot reach this server before its timeout, so it is already known whether it is a candidate.
    if (firstRequests[server]!.at < timeout) continue;
    firstRequests[server] = { at: timeout, from: server };
    for (const other of timeouts.keys()) {
      const at = timeout + request();
      if (at < firstRequests[other]!.at) firstRequests[other] = { at, from: server };
    }
  }
  for (const [server, { at, from }] of firstRequests.entries()) votes[from]!.push(server === from ? at : at + reply());
  const majority = Math.floor((timeouts.length + 1) / 2) + 1;
  return votes.find(({ length }) => length >= majority)?.sort((a, b) => a - b)[majority - 1] ?? Infinity;
}
