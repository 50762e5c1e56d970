import { describe, expect, test } from 'vitest';
import { certificateFault, linearizable, operationsOf, type Operation } from '../../../checkers/index.js';
import { isPure } from '../../../checkers/models/model.js';
import { projected, omittableOperations } from '../../../checkers/models/omittable.js';
import { sameValue } from '../../../checkers/values.js';
import { fitsByDefinition, linearizableByDefinition } from '../oracle.js';
import { chance } from '../random-history.js';
import { crowdHistory, type Crowd } from '../crowd.js';
import { SOAK } from '../soak.js';
import { worlds, type World } from '../worlds.js';

const RUNS = 60 * SOAK;

function compare(world: World, crowd: Crowd): { ok: number; violation: number } {
  const tally = { ok: 0, violation: 0 };
  for (let seed = 0; seed < RUNS; seed++) {
    // Each operation has two steps, so four of them have as many orders as eight single-step operations.
    const few = world.begin === undefined ? crowd : { ...crowd, operations: 4 };
    const history = crowdHistory(world, few, seed);
    const result = linearizable(history, world.model, { evidence: true });
    const expected = linearizableByDefinition(history, world.model) ? 'ok' : 'violation';
    tally[expected]++;
    expect(result.verdict, `seed ${seed}`).toBe(expected);
    expect(certificateFault(history, world.model, result), `seed ${seed}`).toBeUndefined();
  }
  return tally;
}

describe('every model agrees with the definition on small histories', () => {
  describe.each(Object.entries(worlds))('%s', (_name, world) => {
    test.each<[string, Crowd]>([
      ['all completed', { operations: 7, clients: 3, lies: 0.15 }],
      ['responses lost', { operations: 7, clients: 4, lies: 0.1, lost: 0.25 }],
      ['all concurrent', { operations: 6, clients: 6, lies: 0.2 }],
    ])('%s', (_crowd, crowd) => {
      const { ok, violation } = compare(world, crowd);
      expect(ok).toBeGreaterThan(0);
      expect(violation).toBeGreaterThan(0);
    });
  });
});

/**
 * These histories are too long for brute force, so the verdicts are verified through their certificates instead. They
 * also cover the erasure of responses, which applies to counterexamples of more than eight operations.
 */
describe('every verdict on longer histories has a valid certificate', () => {
  test.each(Object.entries(worlds))('%s', (_name, world) => {
    const tally = { ok: 0, violation: 0, undecided: 0 };
    for (let seed = 0; seed < RUNS; seed++) {
      const operations = world.begin === undefined ? 12 : 6;
      const history = crowdHistory(world, { operations, clients: 4, lies: 0.1, lost: 0.2 }, seed);
      const result = linearizable(history, world.model, { evidence: true });
      tally[result.verdict]++;
      expect(certificateFault(history, world.model, result), `seed ${seed}`).toBeUndefined();
    }
    expect(tally.ok).toBeGreaterThan(0);
    expect(tally.violation).toBeGreaterThan(0);
  });
});

describe('model declarations', () => {
  test.each(Object.entries(worlds))('%s: omitting spare operations keeps a history linearizable', (_name, world) => {
    let left = 0;
    for (let seed = 0; seed < 2 * RUNS; seed++) {
      const size = world.begin === undefined ? 7 : 4;
      const all = operationsOf(crowdHistory(world, { operations: size, clients: 3, lost: 0.15 }, seed));
      const counted = all.filter(
        (one) => one.outcome !== 'failed' || world.model.rule(one.f)?.observed?.(one) === true,
      );
      const random = chance(seed);
      const candidates = counted.filter(() => random() < 0.6);
      const kept = counted.filter((one) => !candidates.includes(one));
      for (const projecting of [false, true]) {
        const spare = omittableOperations(world.model, kept, candidates, projecting);
        left += spare.size;
        const rest = counted.filter((one) => !spare.has(one));
        const asLeft = projecting ? projected(world.model, rest, [...spare]) : rest;
        expect(fitsByDefinition(world.model, asLeft), `seed ${seed}`).toBe(true);
      }
    }
    expect(left).toBeGreaterThan(world.begin === undefined ? 0 : -1);
  });

  /** Replays a valid order, and tries every operation in each intermediate state. */
  test.each(Object.entries(worlds).filter(([, { begin }]) => begin === undefined))(
    '%s: pure, reads, writes and foresee hold in the states of its histories',
    (_name, world) => {
      const { model } = world;
      for (let seed = 0; seed < RUNS / 3; seed++) {
        const history = crowdHistory(world, { operations: 12, clients: 4, lost: 0.1 }, seed);
        const operations = operationsOf(history);
        const byId = new Map(operations.map((one) => [one.id, one]));
        const order = (linearizable(history, model).keys[0]?.linearisation ?? []).map(
          (id) => byId.get(id) as Operation,
        );
        const required = order.filter((one) => one.return !== Infinity);
        const mayBe =
          model.foresee?.(
            required,
            operations.filter((one) => one.return === Infinity),
          ) ?? (() => true);
        let state: unknown = model.init();
        for (const one of [...order, undefined]) {
          expect(mayBe(state), `seed ${seed}`).toBe(true);
          const mistakes = order.map((other) => falseDeclaration(world, state, other));
          expect(
            mistakes.find((mistake) => mistake !== undefined),
            `seed ${seed}`,
          ).toBeUndefined();
          if (one !== undefined) state = model.rule(one.f)?.step(state, one)[0];
        }
      }
    },
  );
});

function falseDeclaration({ model }: World, before: unknown, operation: Operation): string | undefined {
  const rule = model.rule(operation.f);
  const after: readonly unknown[] = rule?.step(before, operation) ?? [];
  const pure = isPure(model, operation);
  if (pure && after.some((next) => !sameValue(next, before))) return 'pure, but changes the state';
  const reads = rule?.reads?.(operation);
  const writes = rule?.writes?.(operation);
  if (reads !== undefined && after.length > 0 !== sameValue(reads, before)) return 'reads something else';
  if (writes !== undefined && after.some((next) => !sameValue(next, writes))) return 'writes something else';
  return writes !== undefined && reads === undefined && after.length !== 1 ? 'writes, but not everywhere' : undefined;
}
