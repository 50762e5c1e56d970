import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { contrast } from '../../../analysis/diagnosis/explain/contrast.js';
import { abridgeValue } from '../../../analysis/diagnosis/explain/story/abridge.js';
import { exactValue } from '../../../analysis/diagnosis/explain/words.js';
import { plainEquals, type Plain } from '../../../engine/index.js';

const FORMATS = [(value: Plain): string => abridgeValue(value, 36), exactValue];

it('names the part of a long value that has changed', () => {
  const log = Array.from({ length: 12 }, (_, index) => ({ index, term: 1 }));
  const change = contrast('log', log, log.with(11, { index: 11, term: 2 }), FORMATS);
  expect(change).toEqual({ name: 'log[11].term', was: '1', is: '2' });
});

it('never shows two different values alike', async () => {
  const padding = 'x'.repeat(200);
  const wrappers: readonly ((value: Plain) => Plain)[] = [
    (value) => [padding, value],
    (value) => ({ padding, grantedAt: value }),
    (value) => padding + JSON.stringify(value),
    (value) => new Set([padding, JSON.stringify(value)]),
    (value) => new TextEncoder().encode(padding + JSON.stringify(value)),
  ];
  const values = fc.jsonValue({ maxDepth: 2 }).map((value) => JSON.parse(JSON.stringify(value)) as Plain);
  const law = fc.property(values, values, fc.constantFrom(...wrappers), (before, after, wrap) => {
    fc.pre(!plainEquals(before, after));
    const { was, is } = contrast('field', wrap(before), wrap(after), FORMATS);
    expect(was).not.toBe(is);
  });
  await fc.assert(law, { seed: 1, numRuns: 300 });
});
