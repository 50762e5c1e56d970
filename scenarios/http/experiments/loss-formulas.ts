import { pow } from '../../../engine/index.js';

/*
 * The mean response times of a page load, in round trips. All requests start together on open connections, and only
 * response packets are lost, each with probability p. A packet that is lost G times arrives G timeouts late, where
 * P(G ≥ j) = p^j.
 */

export interface Page {
  readonly requests: number;
  readonly packetsPerResponse: number;
  readonly connections: number;
  /** The retransmission timeout, as a whole number of round trips. */
  readonly timeout: number;
}

/** Sums stop after this many terms. The remainder is negligible for a loss of up to 50%. */
const TERMS = 60;

/** Returns the probability that none of n packets is lost j or more times. */
function allArriveWithin(j: number, n: number, p: number): number {
  return j === 0 ? 0 : p === 0 ? 1 : pow(1 - pow(p, j), n);
}

/** Returns the mean time until n packets have all arrived. */
function timeOfSlowest(n: number, p: number, { timeout }: Page): number {
  let timeouts = 0;
  for (let j = 1; j < TERMS; j++) timeouts += 1 - allArriveWithin(j, n, p);
  return 1 + timeout * timeouts;
}

/** A response waits only for its own packets. */
export function http3Time(p: number, page: Page): number {
  return timeOfSlowest(page.packetsPerResponse, p, page);
}

/** The i-th response waits for the packets of the first i responses. */
export function http2Time(p: number, page: Page): number {
  let sum = 0;
  for (let i = 1; i <= page.requests; i++) sum += timeOfSlowest(i * page.packetsPerResponse, p, page);
  return sum / page.requests;
}

/**
 * A response waits only for its own packets, but its request may first wait for a connection. The connections are
 * independent renewal processes, and each response that they complete removes one request from the queue. The total
 * waiting time is the sum of the queue's expected length over all round trips.
 */
export function http1Time(p: number, page: Page): number {
  const { requests, packetsPerResponse, connections, timeout } = page;
  const queued = Math.max(0, requests - connections);
  const duration = Array.from({ length: TERMS }, (_, t) => {
    const losses = (t - 1) / timeout;
    if (t === 0 || !Number.isInteger(losses)) return 0;
    return allArriveWithin(losses + 1, packetsPerResponse, p) - allArriveWithin(losses, packetsPerResponse, p);
  });
  // finishes[m][t] is the probability that one connection completes its m-th response at the time t.
  const finishes = [[1]];
  for (let m = 0; m < queued; m++) finishes.push(convolve(finishes[m]!, duration));
  let waiting = 0;
  for (let t = 0; t < TERMS; t++) {
    const atLeast = finishes.map((times) => times.slice(0, t + 1).reduce((sum, one) => sum + one));
    const byOne = atLeast.slice(0, queued).map((probability, m) => probability - atLeast[m + 1]!);
    let byAll = [1];
    for (let i = 0; i < connections; i++) byAll = convolve(byAll, byOne);
    for (let completed = 0; completed < queued; completed++) waiting += (queued - completed) * byAll[completed]!;
  }
  return http3Time(p, page) + waiting / requests;
}

/** Returns the distribution of the sum of two independent counts, up to the length of the second distribution. */
function convolve(a: readonly number[], b: readonly number[]): number[] {
  return b.map((_, sum) => a.reduce((total, probability, i) => total + probability * (b[sum - i] ?? 0), 0));
}
