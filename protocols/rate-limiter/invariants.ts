import { invariant, type Invariant, type Micros } from '../../engine/index.js';
import { getOrInsert } from '../parts/maps.js';
import { windowStart, type Policy } from './algorithms.js';
import { policyOf, type RateLimiter } from './shape.js';

/** An admission, and the interval ending with it that exceeds the steady rate by the most requests. */
interface Entry {
  readonly time: Micros;
  readonly node: string;
  since: Micros;
  count: number;
}

/** The recent admissions under each limit, in order of time. */
type Ledger = Map<string, Entry[]>;

interface Memory {
  readonly shared: Ledger;
  readonly nodes: Map<string, { admitted: number; readonly local: Ledger }>;
}

/** Forgetting an admission can hide a violation, but cannot cause a false report. */
const BUCKETS_MAX = 1_000;
const SPARE_ENTRIES = 64;

/**
 * Checks the admission times, as the limiters' clocks gave them. A shared limit covers all nodes. A local limit covers
 * one node until it restarts, so n nodes together admit up to n times the bound.
 */
export const rateLimit: Invariant<RateLimiter> = invariant({
  name: 'Rate Limit',
  says:
    'At most limit requests are admitted in each fixed window (fixed window, sliding counter) or in any window ' +
    '(sliding log). At most b + rt are admitted in any time t, where b is the burst (token bucket), the limit ' +
    '(sliding counter) or 1 (leaky bucket).',
  source: 'The table of bounds in protocols/rate-limiter/README.md',
  memory: (): Memory => ({ shared: new Map(), nodes: new Map() }),
  afterStep({ shared, nodes }, { id, options, volatile: { admitted, latest } }) {
    if (latest === null) return void nodes.set(id, { admitted, local: new Map() });
    const seen = nodes.get(id)!;
    if (seen.admitted === admitted) return null;
    seen.admitted = admitted;
    const policy = policyOf(options);
    const ledger = latest.isShared ? shared : seen.local;
    const name = `${options.keyPrefix} ${policy.algorithm} ${policy.limit} ${policy.window} ${latest.bucket}`;
    const entries = getOrInsert(ledger, name, () => [], BUCKETS_MAX);
    for (const time of latest.times) {
      const excess = record(entries, { time, node: id, since: time, count: 1 }, policy);
      if (excess !== null) return `the limit for ${latest.bucket} was exceeded: ${excess}`;
    }
    return null;
  },
  vacuous: ({ shared, nodes }) =>
    shared.size === 0 && [...nodes.values()].every(({ local }) => local.size === 0) ? 'no request was admitted' : null,
});

/** Nodes learn of their admissions in any order, so an entry may be inserted before others that must be rechecked. */
function record(entries: Entry[], entry: Entry, policy: Policy): string | null {
  const position = entries.findLastIndex(({ time }) => time <= entry.time) + 1;
  entries.splice(position, 0, entry);
  for (let i = position; i < entries.length; i++) {
    const excess = windowExcess(entries, i, policy) ?? rateExcess(entries, i, policy);
    if (excess !== null) return excess;
  }
  const kept = policy.limit + SPARE_ENTRIES;
  if (entries.length > 2 * kept) entries.splice(0, kept);
  return null;
}

function windowExcess(entries: readonly Entry[], i: number, { algorithm, limit, window }: Policy): string | null {
  if (i < limit || algorithm === 'token-bucket' || algorithm === 'leaky-bucket') return null;
  const { time } = entries[i]!;
  const since = entries[i - limit]!.time;
  const start = algorithm === 'sliding-log' ? time - window + 1 : windowStart(time, window);
  return since < start ? null : describe(entries, since, time, limit + 1, `${limit} in one window`);
}

function rateExcess(entries: readonly Entry[], i: number, policy: Policy): string | null {
  const { algorithm, limit, window } = policy;
  if (i === 0 || algorithm === 'fixed-window' || algorithm === 'sliding-log') return null;
  const entry = entries[i]!;
  const { since, count } = entries[i - 1]!;
  const earned = (entry.time - since) * limit;
  if (count * window <= earned) return null;
  entry.since = since;
  entry.count = count + 1;
  const burst = { 'token-bucket': policy.burst, 'sliding-counter': limit, 'leaky-bucket': 1 }[algorithm];
  const bound = burst + Math.floor(earned / window);
  return entry.count <= bound ? null : describe(entries, since, entry.time, entry.count, `${bound} in that time`);
}

function describe(entries: readonly Entry[], from: Micros, to: Micros, count: number, bound: string): string {
  const nodes = new Set(entries.filter(({ time }) => time >= from && time <= to).map(({ node }) => node));
  const period = `from ${from / 1_000} ms to ${to / 1_000} ms`;
  return `${[...nodes].join(' and ')} admitted ${count} requests ${period}, but the bound is ${bound}`;
}
