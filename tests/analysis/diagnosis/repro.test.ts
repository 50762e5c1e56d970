import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../engine/index.js';
import { readRepro } from '../../../analysis/diagnosis/index.js';

const whole = {
  format: 'splitbrain-repro',
  version: 1,
  scenario: 'raft/leader-crash',
  seed: '7',
  faults: [{ do: 'crash', target: 'n1', at: '1s', for: 500_000 }],
  network: { loss: 0.1, latency: '5ms' },
  overrides: { 'net.loss n1>n2 AppendEntries#3': 0.999 },
};
const text = JSON.stringify(whole, null, 2);

function problem(content: string): string {
  try {
    readRepro(content, 'r.json');
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  return 'none';
}

describe('a repro', () => {
  it('accepts times in scenario syntax', () => {
    const { faults, network } = readRepro(text, 'r.json');
    expect([faults?.[0]?.at, faults?.[0]?.for]).toEqual([1_000_000, 500_000]);
    expect(network).toEqual({ loss: 0.1, latency: { constant: 5_000 } });
  });

  it.each([
    ['an unsupported version', { version: 2 }, /^r\.json:3:14: version: expected 1, got 2$/],
    ['a seed that is not a string', { seed: 7 }, /^r\.json:5:11: seed: expected a string, got 7$/],
    ['an unknown field', { sed: '7' }, /: sed: unknown key "sed"; did you mean seed\?$/],
    [
      'an unknown fault',
      { faults: [{ do: 'crsh' }] },
      /: faults\.0\.do: expected one of .* got "crsh"; did you mean crash\?$/,
    ],
    ['an unknown network field', { network: { los: 1 } }, /: network\.los: unknown key "los"; did you mean loss\?$/],
    ['a choice out of range', { overrides: { x: 1 } }, /: overrides\.x: .* got 1$/],
    ['overrides that are a list', { overrides: [1] }, /: overrides: expected a mapping, got \[1\]$/],
    ['settings that are not strings', { settings: { nodes: 7 } }, /: settings\.nodes: expected a string, got 7$/],
    ['an unknown format', { format: 'x' }, /^r\.json:1:1: this file is not a repro/],
    [
      'an oversized file',
      { seed: 'x'.repeat(1e7) },
      /^r\.json:1:1: the file is too large: \d+ characters \(the limit is 10000000/,
    ],
  ])('rejects %s and reports its location', (_, change, message) => {
    expect(problem(JSON.stringify({ ...whole, ...change }, null, 2))).toMatch(message);
  });

  it('reports a location for any corruption of the file', async () => {
    const edits = fc.record({
      at: fc.nat(text.length),
      cut: fc.nat(30),
      put: fc.oneof(fc.string(), fc.constantFrom('[', '{', '"', '1e999', '\t', '&a *a')),
    });
    await fc.assert(
      fc.property(fc.array(edits, { minLength: 1, maxLength: 3 }), (changes) => {
        const changed = changes.reduce((old, { at, cut, put }) => old.slice(0, at) + put + old.slice(at + cut), text);
        const found = problem(changed);
        if (found !== 'none') expect(found).toMatch(/^r\.json:\d+:\d+: ./);
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});
