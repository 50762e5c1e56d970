import { compileFunction } from 'node:vm';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { POWER, powerOperator, rewritePowers } from '../../../../programs/javascript/loader/rewrite-powers.js';

const evaluate = (code) => compileFunction(code, [POWER])(powerOperator((base, exponent) => base ** exponent));

const gap = fc.constantFrom('', ' ', '\n', ' /* ** ) */ ', ' // ** \n');
const { expression } = fc.letrec((tie) => ({
  operand: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom('2', '1.5', 'x', 'box.y', 'x++', '"3"'),
    tie('expression').map((inner) => `(${inner})`),
  ),
  expression: fc.oneof(
    { maxDepth: 4 },
    tie('operand'),
    fc
      .tuple(tie('operand'), gap, fc.constantFrom('**', '**', '*', '-'), gap, tie('operand'))
      .map((parts) => parts.join('')),
    fc.tuple(tie('operand'), tie('operand'), tie('operand')).map((operands) => operands.join('**')),
    fc
      .tuple(fc.constantFrom('x', '(x)', 'box.y', 'box["y"]'), gap, tie('operand'))
      .map(([target, space, value]) => `${target}${space}**=${value}`),
  ),
}));

test('rewritten code has no operator left, and keeps its result and its lines', async () => {
  const keepsMeaning = (text) => {
    const code = `let x = 1.1; const box = { y: 0.9 }; const result = ${text}; return [result, x, box.y];`;
    const rewritten = rewritePowers('main.js', code);
    expect(evaluate(rewritten)).toEqual(evaluate(code));
    expect(rewritten.split('\n')).toHaveLength(code.split('\n').length);
    expect(rewritten.replaceAll(/\/\*.*?\*\/|\/\/.*/g, '')).not.toContain('**');
  };
  await fc.assert(fc.property(expression, keepsMeaning), { seed: 1, numRuns: 500 });
});

test('a statement without a semicolon does not become a call', () => {
  const code = 'let n = 2, result = 3 ** n++\n(() => result++)()\nreturn result';
  expect(evaluate(rewritePowers('main.js', code))).toBe(10);
});

test.each(['const glob = "**/*.js";', 'a[i++] **= 2;', 'let = 2 ** ;'])('%s is left as it is', (code) => {
  expect(rewritePowers('main.js', code)).toBe(code);
});
