import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { POWER } from '../../../../programs/javascript/loader/rewrite-powers.js';
import * as exponentials from '../../../../programs/javascript/math/exponentials.js';
import * as trigonometry from '../../../../programs/javascript/math/trigonometry.js';
import { printed, runPrograms } from '../../programs.js';

const portable = { ...exponentials, ...trigonometry };
const SPECIAL = [0, -0, 1, -1, Infinity, -Infinity, NaN, Number.MIN_VALUE, Number.MAX_VALUE, 710, Math.PI, 1e6, 1e22];
/** V8's own functions are within one unit in the last place, and its hyperbolic ones within about two. */
const ULPS_MAX = 4;

function ulpsBetween(a, b) {
  const [left, right] = new BigInt64Array(new Float64Array([a, b]).buffer);
  return Object.is(a, b) ? 0 : Math.abs(Number(left - right));
}

const ordinary = fc.integer().map((n) => n / 2 ** 31);
const argument = fc.oneof(
  fc.double(),
  ordinary,
  ordinary.map((x) => x * 30),
  ordinary.map((x) => x * 2e6),
);

test.each(Object.keys(portable))('%s agrees with V8 except in the last bits', async (name) => {
  const examples = SPECIAL.flatMap((x) => SPECIAL.map((y) => [x, y]));
  const agrees = (x: number, y: number): boolean => ulpsBetween(portable[name](x, y), Math[name](x, y)) <= ULPS_MAX;
  await fc.assert(fc.property(argument, argument, agrees), {
    seed: 1,
    numRuns: 3000 * Number(process.env.SOAK ?? 1),
    examples,
  });
});

test('results that a double can hold are exact', () => {
  const { log, log2, log10, cbrt, hypot, sin, cos, asin, acos, atan, atan2, cosh } = portable;
  for (let n = 0; n <= 22; n++) expect(log10(Number(`1e${n}`))).toBe(n);
  for (let n = -1000; n <= 1000; n++) expect(log2(2 ** n)).toBe(n);
  for (let n = 1; n <= 2000; n++) expect([cbrt(n * n * n), hypot(3 * n, 4 * n)]).toEqual([n, 5 * n]);
  expect([log(Math.E), log(2), log(10), cosh(0)]).toEqual([1, Math.LN2, Math.LN10, 1]);
  expect([sin(Math.PI / 2), cos(Math.PI), cos(0)]).toEqual([1, -1, 1]);
  expect([2 * asin(1), acos(-1), 4 * atan(1), 2 * acos(0), atan2(0, -1)]).toEqual(Array(5).fill(Math.PI));
});

test('a program gets exact integer powers, and the conversions and errors of the real functions', async () => {
  const run = await runPrograms(`
    const wrong = [];
    for (let base = 2; base <= 40; base++)
      for (let n = 0; BigInt(base) ** BigInt(n) <= 2n ** 53n; n++)
        if (Math.pow(base, n) !== Number(BigInt(base) ** BigInt(n)) || base ** n !== Math.pow(base, n)) wrong.push([base, n]);
    console.log(wrong.length, '2' ** '3', Math.pow('2', [3]), Math.log(), Math.hypot(), [100, 1000].map(Math.log10).join());
    for (const mixed of [() => 2n ** 2, () => Math.sin(1n)]) try { mixed(); } catch ({ name }) { console.log(name); }`);
  expect(printed(run)).toEqual(['0 8 8 NaN 0 2,3', 'TypeError', 'TypeError']);
});

test('a context of node:vm computes as its program does', async () => {
  const program = `const powers = () => Array.from({ length: 300 }, (_, n) => [1.3 ** n, Math.sinh(n / 7)]).join();
    console.log(powers());
    console.log(require('node:vm').runInNewContext('(' + powers + ')()'));`;
  const native = Array.from({ length: 300 }, (_, n) => [1.3 ** n, Math.sinh(n / 7)]).join();
  const [own, inContext] = printed(await runPrograms(program));
  expect(inContext).toBe(own);
  expect(own).not.toBe(native);
});

test('a run has its own power operator, even if another copy of the runtime has replaced it', async () => {
  const program = 'const power = (base, n) => base ** n; console.log(power(2, 3));';
  await runPrograms(program);
  Object.defineProperty(globalThis, POWER, { value: () => 0, configurable: true });
  expect(printed(await runPrograms(program))).toEqual(['8']);
});
