import { expect, it } from 'vitest';
import type { Machine } from '../../../engine/programs/operating-system.js';
import { PreemptionPoints } from '../../../programs/wasm/go/preemption-points.js';

const functions = (count: number, isOwnCode: boolean) =>
  Array.from({ length: count }, (_, i) => ({
    choice: `preempt:${isOwnCode ? 'main' : 'library'}.f${i}`,
    isOwnCode,
    isOutsideLocks: true,
    line: 1,
  }));
const [OWN, LIBRARY] = [functions(50, true), functions(1_000, false)];

/** Returns the functions that may preempt, once all of them have run. */
function sampleOf(draw: number) {
  const points = new PreemptionPoints({ draw: () => draw } as unknown as Machine);
  for (const point of [...OWN, ...LIBRARY]) points.visit(point);
  return [...OWN, ...LIBRARY].filter((point) => points.visit(point));
}

it('preempts all of a small program, and a tenth of its large library', () => {
  const sample = sampleOf(Math.SQRT1_2);
  expect(sample.slice(0, OWN.length)).toEqual(OWN);
  expect((sample.length - OWN.length) / LIBRARY.length).toBeCloseTo(0.1, 1);
});

it('reaches every function with some seed, and no library with the default choice', () => {
  const draws = Array.from({ length: 120 }, (_, i) => Math.sin(i + 1) ** 2);
  expect(new Set(draws.flatMap((draw) => sampleOf(draw))).size).toBe(OWN.length + LIBRARY.length);
  expect(sampleOf(0)).toEqual(OWN);
});
