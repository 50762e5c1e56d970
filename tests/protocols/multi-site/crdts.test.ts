import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { gCounter, pnCounter } from '../../../protocols/multi-site/crdts/counters.js';
import { orSet } from '../../../protocols/multi-site/crdts/or-set.js';
import { lwwRegister, mvRegister } from '../../../protocols/multi-site/crdts/registers.js';
import { sequence } from '../../../protocols/multi-site/crdts/sequence.js';
import type { Dot } from '../../../protocols/parts/causal-context.js';
import { sameValue } from '../../../protocols/parts/values.js';
import { SOAK } from '../../checkers/soak.js';
import { checkProperty } from '../../check-property.js';

/** A CRDT under test. `update` turns a small random number into a delta. */
interface Subject<State> {
  readonly empty: State;
  merge(a: State, b: State): State;
  update(state: State, dot: Dot, choice: number): State;
}

const subject = <State>(one: Subject<State>): Subject<unknown> => one;

const SUBJECTS = {
  'G-counter': subject({ ...gCounter, update: (state, { actor }, choice) => gCounter.add(state, actor, choice) }),
  'PN-counter': subject({
    ...pnCounter,
    update: (state, { actor }, choice) => pnCounter.add(state, actor, choice - 3),
  }),
  // Two timestamps make ties frequent.
  'LWW register': subject({ ...lwwRegister, update: (_, dot, choice) => lwwRegister.write(dot, choice % 2, choice) }),
  'multi-value register': subject({
    ...mvRegister,
    update: (state, dot, choice) => mvRegister.write(dot, state.context, choice),
  }),
  'observed-remove set': subject({
    ...orSet,
    update: (state, dot, choice) => (choice < 4 ? orSet.add : orSet.remove)(state, dot, choice % 2),
  }),
  sequence: subject({
    ...sequence,
    update(state, dot, choice) {
      const { length } = sequence.value(state);
      if (choice === 7 && length > 0) return sequence.delete(state, dot.counter % length);
      return sequence.insert(state, dot, choice % (length + 1), choice);
    },
  }),
};

const ACTORS = ['a', 'b', 'c'];
const site = fc.nat(ACTORS.length - 1);

/** In each step, a site may first merge another site's state or any earlier delta, and then makes an update. */
const steps = fc.array(
  fc.record({
    site,
    choice: fc.nat(7),
    state: fc.option(site, { freq: 2 }),
    delta: fc.option(fc.nat(20), { freq: 2 }),
  }),
  { minLength: 1, maxLength: 12, size: 'max' },
);
const picks = fc.array(fc.nat(1_000), { minLength: 30, maxLength: 30 });

type Steps = typeof steps extends fc.Arbitrary<infer T> ? T : never;

/** Returns the deltas of an execution, and every state that a site went through. Only such states need to merge. */
function execute({ empty, merge, update }: Subject<unknown>, execution: Steps) {
  const sites = ACTORS.map(() => ({ state: empty, counter: 0 }));
  const deltas: unknown[] = [];
  const states = [empty];
  for (const step of execution) {
    const own = sites[step.site]!;
    if (step.state !== null) own.state = merge(own.state, sites[step.state]!.state);
    if (step.delta !== null && deltas.length > 0) own.state = merge(own.state, deltas[step.delta % deltas.length]);
    const delta = update(own.state, { actor: ACTORS[step.site]!, counter: ++own.counter }, step.choice);
    own.state = merge(own.state, delta);
    deltas.push(delta);
    states.push(own.state, merge(empty, delta));
  }
  return { deltas, states, sites: sites.map(({ state }) => state) };
}

type Law = (crdt: Subject<unknown>, run: ReturnType<typeof execute>, picked: number[]) => boolean;

function ofStates(holds: (merge: Subject<unknown>['merge'], a: unknown, b: unknown, c: unknown) => boolean): Law {
  return ({ merge }, { states }, picked) => {
    const [a, b, c] = picked.map((n) => states[n % states.length]);
    return holds(merge, a, b, c);
  };
}

const LAWS = {
  commutative: ofStates((merge, a, b) => sameValue(merge(a, b), merge(b, a))),
  associative: ofStates((merge, a, b, c) => sameValue(merge(merge(a, b), c), merge(a, merge(b, c)))),
  idempotent: ofStates((merge, a, b) => sameValue(merge(a, a), a) && sameValue(merge(merge(a, b), b), merge(a, b))),
  'convergent under any delivery order, with duplicates': ({ empty, merge }, { deltas, sites }, picked) => {
    const shuffled = [...deltas, ...deltas]
      .map((delta, i) => ({ delta, rank: picked[i]! }))
      .sort((x, y) => x.rank - y.rank)
      .map(({ delta }) => delta);
    const deliver = (start: unknown, all: unknown[]) => all.reduce((state, delta) => merge(state, delta), start);
    const inOrder = deliver(empty, deltas);
    return [empty, ...sites].every((start) => sameValue(deliver(start, shuffled), inOrder));
  },
} satisfies Record<string, Law>;

function propertyOf(crdt: Subject<unknown>, law: Law) {
  return fc.property(steps, picks, (execution, picked) => law(crdt, execute(crdt, execution), picked));
}

describe.each(Object.entries(SUBJECTS))('the merge of the %s', (_, crdt) => {
  it.each(Object.entries(LAWS))('is %s', async (__, law) => {
    await fc.assert(propertyOf(crdt, law), { seed: 1, numRuns: 100 * SOAK });
  });
});

describe('the laws', () => {
  const convergent = 'convergent under any delivery order, with duplicates';
  const withMerge = <State>(name: keyof typeof SUBJECTS, merge: (a: State, b: State) => State) =>
    ({ ...SUBJECTS[name], merge }) as Subject<unknown>;
  const broken = {
    'removes-by-value': withMerge<typeof orSet.empty>('observed-remove set', (a, b) => orSet.merge(a, b, true)),
    'ignores-right-origin': withMerge<typeof sequence.empty>('sequence', (a, b) => sequence.merge(a, b, true)),
    'a counter that sums totals': withMerge<typeof gCounter.empty>('G-counter', (a, b) =>
      Object.fromEntries(ACTORS.map((actor) => [actor, (a[actor] ?? 0) + (b[actor] ?? 0)])),
    ),
    'a register without a tie-break': withMerge<typeof lwwRegister.empty>('LWW register', (a, b) =>
      (b?.timestamp ?? -1) > (a?.timestamp ?? -1) ? b : a,
    ),
  };

  it.each([
    ['removes-by-value', convergent],
    ['ignores-right-origin', convergent],
    ['ignores-right-origin', 'associative'],
    ['a counter that sums totals', 'idempotent'],
    ['a register without a tie-break', 'commutative'],
  ] as const)('show that %s is not %s', async (bug, law) => {
    const result = await checkProperty(propertyOf(broken[bug], LAWS[law]), {
      seed: 1,
      numRuns: 100,
      endOnFailure: true,
    });
    expect(result.errorInstance).toMatchObject({ message: 'Property failed by returning false' });
  });
});

const dot = (actor: string, counter: number): Dot => ({ actor, counter });

describe('concurrent updates', () => {
  it('3.1: a counter keeps every addition and subtraction', () => {
    const start = pnCounter.add(pnCounter.empty, 'a', 5);
    const deltas = [pnCounter.add(start, 'a', 2), pnCounter.add(start, 'b', -4), pnCounter.add(start, 'c', 1)];
    expect(pnCounter.value(deltas.reduce(pnCounter.merge, start))).toBe(4);
  });

  it('the higher timestamp wins', () => {
    const early = lwwRegister.write(dot('b', 1), 10, 'early');
    expect(lwwRegister.merge(early, lwwRegister.write(dot('a', 1), 11, 'late'))?.value).toBe('late');
  });

  it('a write replaces exactly the siblings that it observed', () => {
    const [a, b] = [mvRegister.write(dot('a', 1), {}, 1), mvRegister.write(dot('b', 1), {}, 2)];
    const merged = mvRegister.merge(mvRegister.merge(a, b), mvRegister.write(dot('c', 1), a.context, 3));
    expect(mvRegister.siblings(merged)).toEqual([2, 3]);
  });

  it('3.3.5: an add wins over a removal that had not observed it', () => {
    const start = orSet.add(orSet.empty, dot('a', 1), 'milk');
    const removal = orSet.remove(start, dot('a', 2), 'milk');
    expect(orSet.value(orSet.merge(start, removal))).toEqual([]);
    const added = orSet.merge(start, orSet.add(start, dot('b', 1), 'milk'));
    expect(orSet.value(orSet.merge(added, removal))).toEqual(['milk']);
  });

  it('YATA: words typed at the same position do not interleave', () => {
    const typed = (actor: string, word: string) =>
      [...word].reduce(
        (state, letter, i) => sequence.merge(state, sequence.insert(state, dot(actor, i + 1), i, letter)),
        sequence.empty,
      );
    expect(sequence.value(sequence.merge(typed('b', 'xy'), typed('a', 'ab'))).join('')).toBe('abxy');
  });
});
