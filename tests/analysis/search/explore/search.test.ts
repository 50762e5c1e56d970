import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Counterexample, SearchOptions } from '../../../../analysis/search/explore/search/search-types.js';
import { search } from '../../../../analysis/search/explore/search/search.js';
import {
  NONE,
  VIOLATED,
  type StatePart,
  type TransitionSystem,
} from '../../../../analysis/search/explore/transition-system.js';
import { RandomSystem, type Design } from './random-system.js';
import { edgesOf, isEnd, referenceSearch } from './reference-search.js';
import { searchToEnd } from './search-to-end.js';

const SOAK = Number(process.env['SOAK'] ?? 1);
const FULL = { symmetry: false, partialOrder: false };
const VARIANTS: SearchOptions[] = (['breadth-first', 'depth-first'] as const).flatMap((order) =>
  [false, true].flatMap((symmetry) => [false, true].map((partialOrder) => ({ order, symmetry, partialOrder }))),
);

const rarely = fc.constantFrom(false, false, false, false, true);
const designs: fc.Arbitrary<Design> = fc.record({
  seed: fc.noBias(fc.nat()),
  faults: fc.constantFrom(0, 0, 1),
  inFlightMax: fc.constantFrom(2, 3, 100),
  property: fc.constantFrom('none', 'memory', 'world', 'deadlock', 'liveness', 'liveness'),
  isMonotonic: fc.boolean(),
  isTimed: rarely,
  isAsymmetric: rarely,
});

/** Replays a counterexample on whole states, and checks that it shows what it claims. */
function expectValid(system: RandomSystem, counterexample: Counterexample<string, string>): void {
  let row: readonly StatePart[] | number = system.initial();
  const follow = (steps: readonly string[]) =>
    steps.map((step) => {
      const from = row as readonly StatePart[];
      const edge = edgesOf(system, from, Infinity).find(({ move }) => move.step === step);
      expect(edge, step).toBeDefined();
      row = edge!.to;
      return { from, move: edge!.move };
    });
  follow(counterexample.steps);
  if (counterexample.kind === 'safety') {
    expect([row, counterexample.violation]).toEqual([VIOLATED, `violated by ${counterexample.steps.at(-1)}`]);
    return;
  }
  const entry = row;
  if (counterexample.kind === 'deadlock') expect(system.isValidEnd(entry)).toBe(false);
  else expect(system.unmetGoals(entry)).toBe(1);
  if (counterexample.kind === 'deadlock' || counterexample.cycle.length === 0) {
    expect(isEnd(edgesOf(system, entry))).toBe(true);
    return;
  }
  const cycle = follow(counterexample.cycle);
  expect(row).toEqual(entry);
  expect(cycle.map(({ from }) => system.unmetGoals(from))).not.toContain(0);
  const enabled = (state: readonly StatePart[]): number[] =>
    edgesOf(system, state).flatMap(({ move }) => move.fairness ?? []);
  for (const fairness of enabled(entry))
    expect(cycle.some(({ from, move }) => move.fairness === fairness || !enabled(from).includes(fairness))).toBe(true);
}

it('every order and reduction agrees with a naive search on random protocols', async () => {
  const seen = new Set<string>();
  const noteCases = (system, result, isSafe, states) => {
    const { counterexample, symmetry, partialOrder } = result;
    seen.add(counterexample?.kind ?? `ok with ${system.goals.length} goals`);
    if (counterexample?.kind === 'liveness') seen.add(counterexample.cycle.length > 0 ? 'cycle' : 'stop');
    if (isSafe && result.states < states && symmetry.used !== partialOrder.used)
      seen.add(symmetry.used ? 'symmetry reduces' : 'partial order reduces');
    if (symmetry.reason?.includes('renamed') === true) seen.add('asymmetry noticed');
    if (partialOrder.reason?.includes('ticks') === true) seen.add('ticks noticed');
  };
  const property = fc.property(designs, (design) => {
    const system = new RandomSystem(design);
    const reference = referenceSearch(system, 600 * Math.min(SOAK, 5));
    fc.pre(reference !== null);
    const { states, transitions, cutOff, shortest, hasLasso } = reference;
    const isSafe = Object.keys(shortest).length === 0;
    for (const options of VARIANTS) {
      const result = searchToEnd(system, options);
      const { counterexample, symmetry, partialOrder } = result;
      if (counterexample !== undefined) expectValid(system, counterexample);
      // Removed messages do not count as in flight, so the reduction can find a real violation beyond that bound.
      const seesMore = partialOrder.used && cutOff['messages']! > 0;
      if (!seesMore || !isSafe || hasLasso) expect(result.verdict).toBe(isSafe && !hasLasso ? 'ok' : 'violation');
      if (isSafe && !symmetry.used && !partialOrder.used) expect(result).toMatchObject({ states, transitions, cutOff });
      if (options.order === 'breadth-first' && !seesMore && counterexample?.kind === 'safety')
        expect(counterexample.steps).toHaveLength(shortest.safety!);
      if (options.order === 'breadth-first' && !partialOrder.used && counterexample?.kind === 'deadlock')
        expect(counterexample.steps).toHaveLength(shortest.deadlock!);
      noteCases(system, result, isSafe, states);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 80 * SOAK, endOnFailure: true });
  expect([...seen].sort().join(', ')).toBe(
    'asymmetry noticed, cycle, deadlock, liveness, ok with 0 goals, ok with 1 goals, partial order reduces, safety, ' +
      'stop, symmetry reduces, ticks noticed',
  );
});

/**
 * Independent counters that count up to `max`. With `trap`, counter 0 sends itself a message in its first step, and
 * ignores that message except at the value `trap`, where it is a violation.
 */
function counters(count: number, max: number, trap?: number): TransitionSystem<string, string> {
  const message = count * (max + 1);
  const mix = (value: number): number => Math.imul(value ^ (value >>> 15), 0x85ebca6b);
  return {
    identity: 'counters',
    slotCount: count,
    bounds: [],
    goals: [],
    permutationCount: 1,
    initial: () => Array.from({ length: count }, (_, slot) => slot * (max + 1)),
    moves: (part) =>
      part === message || part % (max + 1) === max
        ? []
        : [{ step: 'count', source: part + 1, sends: part === 0 && trap !== undefined ? [message] : [] }],
    receiverOf: (part) => (part === message ? 0 : NONE),
    deliveries: (_, receiver) => [
      { step: 'deliver', source: NONE, receiver, ...(receiver === trap ? { outcome: VIOLATED } : {}) },
    ],
    apply: () => NONE,
    violation: () => 'trapped',
    isValidEnd: () => true,
    unmetGoals: () => 0,
    hash: (part) => [mix(mix(mix(2 * part + 1))), mix(mix(mix(2 * part + 2)))],
    rename: (part) => part,
    exportPart: (part) => part,
    importPart: (part) => part as StatePart,
  };
}

describe('a large search', () => {
  it('visits each state once, with at most 16 bytes per state at every moment', () => {
    const slices = search(counters(3, 59), FULL);
    let slice = slices.next();
    for (; slice.done !== true; slice = slices.next())
      if (slice.value.states > 80_000) expect(slice.value.visitedBytes / slice.value.states).toBeLessThanOrEqual(16);
    expect(slice.value).toMatchObject({ verdict: 'ok', states: 60 ** 3, transitions: 3 * 59 * 60 ** 2, depth: 3 * 59 });
    expect(slice.value.collisionProbability / (60 ** 6 / 2 ** 65)).toBeCloseTo(1);
  });

  it('keeps fewer states waiting in depth-first order', () => {
    const waiting = (options: SearchOptions): number =>
      searchToEnd(counters(6, 9), { ...options, statesMax: 20_000 }).frontier;
    expect(waiting({ order: 'depth-first' })).toBeLessThan(waiting({}) / 10);
  });

  it('is undecided at a limit, or when the caller stops it', () => {
    expect(searchToEnd(counters(6, 9), { statesMax: 1_000 })).toMatchObject({
      verdict: 'undecided',
      stopped: 'states',
    });
    const limited = searchToEnd(counters(6, 9), { memoryBytesMax: 1_000_000 });
    expect(limited).toMatchObject({ verdict: 'undecided', stopped: 'memory' });
    expect(limited.visitedBytes).toBeLessThan(1_000_000);
    const slices = search(counters(6, 9));
    slices.next();
    expect(slices.next('time').value).toMatchObject({ verdict: 'undecided', stopped: 'time' });
  });
});

it.each(VARIANTS)('finds a message that matters only after 300 steps of being ignored: %o', (options) => {
  const { counterexample, partialOrder } = searchToEnd(counters(1, 400, 300), options);
  expect(counterexample).toEqual({
    kind: 'safety',
    violation: 'trapped',
    steps: [...Array<string>(300).fill('count'), 'deliver'],
  });
  expect(partialOrder.used).toBe(options.partialOrder);
});
