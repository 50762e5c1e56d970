import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  admit,
  ALGORITHMS,
  isIdle,
  type Algorithm,
  type Policy,
  type Usage,
} from '../../../protocols/rate-limiter/algorithms.js';

function policies(algorithm: Algorithm): fc.Arbitrary<Policy> {
  const small = fc.integer({ min: 1, max: 6 });
  const window = fc.integer({ min: 10, max: 100 });
  return fc.record({ algorithm: fc.constant(algorithm), limit: small, window, burst: small, queueMax: fc.nat(4) });
}

/** Clock readings that start below zero, with many short steps. A negative step stands for another node's clock. */
function readings(stepMin: number): fc.Arbitrary<number[]> {
  const step = fc.oneof(fc.nat(3), fc.nat(15), fc.integer({ min: stepMin, max: 150 }));
  return fc.array(step, { minLength: 20, maxLength: 60 }).map((steps) => {
    let time = -200;
    return steps.map((one) => (time += one));
  });
}

/** Returns the admission time of each request, or null if it is refused. */
function decide(policy: Policy, times: readonly number[], forgetsIdle = false): (number | null)[] {
  let usage: Usage | null = null;
  return times.map((now) => {
    if (forgetsIdle && usage !== null && isIdle(usage, now, policy)) usage = null;
    const next = admit(usage && Object.freeze(usage), now, policy);
    usage = next ?? usage;
    return next?.at ?? null;
  });
}

/** Tests each algorithm's bound on every pair of admissions. */
function isWithinBound({ algorithm, limit, window, burst }: Policy, times: readonly number[]): boolean {
  return times.every((from, i) =>
    times.slice(i).every((to, j) => {
      const count = j + 1;
      const fitsRate = (b: number): boolean => count * window <= b * window + (to - from) * limit;
      const fitsFixedWindow = count <= limit || Math.floor(from / window) !== Math.floor(to / window);
      return {
        'fixed-window': fitsFixedWindow,
        'sliding-log': count <= limit || to - from >= window,
        'sliding-counter': fitsFixedWindow && fitsRate(limit),
        'token-bucket': fitsRate(burst),
        'leaky-bucket': fitsRate(1),
      }[algorithm];
    }),
  );
}

const admitted = (decisions: readonly (number | null)[]): number[] => decisions.filter((time) => time !== null);

describe.each(ALGORITHMS)('%s', (algorithm) => {
  it('keeps its bound, even if the clock steps back', async () => {
    const holds = (policy: Policy, times: number[]) => isWithinBound(policy, admitted(decide(policy, times)));
    await fc.assert(fc.property(policies(algorithm), readings(-80), holds), { seed: 1 });
  });

  it('decides the same if idle states are forgotten', async () => {
    await fc.assert(
      fc.property(policies(algorithm), readings(0), (policy, times) => {
        expect(decide(policy, times, true)).toEqual(decide(policy, times));
      }),
      { seed: 1 },
    );
  });
});

it.each(['fixed-window', 'sliding-log', 'token-bucket'] as const)(
  '%s refuses only what would break its bound',
  async (name) => {
    const holds = (policy: Policy, times: number[]): boolean => {
      const decisions = decide(policy, times);
      return times.every(
        (now, i) => decisions[i] !== null || !isWithinBound(policy, [...admitted(decisions.slice(0, i)), now]),
      );
    };
    await fc.assert(fc.property(policies(name), readings(0), holds), { seed: 1 });
  },
);

it('a leaky bucket refuses a request exactly if queueMax others are waiting', async () => {
  const holds = (policy: Policy, times: number[]): boolean => {
    const decisions = decide(policy, times);
    return times.every((now, i) => {
      const waiting = admitted(decisions.slice(0, i)).filter((departure) => departure > now).length;
      return (decisions[i] === null) === waiting >= policy.queueMax;
    });
  };
  const queueing = policies('leaky-bucket').filter(({ queueMax }) => queueMax > 0);
  await fc.assert(fc.property(queueing, readings(0), holds), { seed: 1 });
});

it('a sliding counter weights the previous window by its overlap', () => {
  const policy = { algorithm: 'sliding-counter', limit: 50, window: 60, burst: 1, queueMax: 0 } as const;
  // 42 × 45/60 = 31.5, which leaves room for 18.
  const decisions = decide(policy, [...new Array<number>(42).fill(0), ...new Array<number>(30).fill(75)]);
  expect(decisions.filter((time) => time === 75)).toHaveLength(18);
});
