import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRepro, type Repro } from '../../search/index.js';
import { reproText } from '../../search/repro/repro-text.js';
import { reproYaml } from '../../search/repro/repro-yaml.js';

const repro: Repro = {
  format: 'splitbrain-repro',
  version: 1,
  scenario: 'raft/leader-crash',
  seed: '7',
  bug: 'counts-votes-not-voters',
  property: 'Leader Completeness',
  plan: {
    nodes: 3,
    clocks: { offsetMax: 0, driftPpmMax: 0 },
    script: [{ at: 1_800_000, client: 'c1', request: 'write', args: { key: 'a, b: #c', value: 1 } }],
    faults: [{ do: 'crash', whom: 'n1', for: 20_500, at: 0 }],
    until: 10_000_000,
  },
  others: 'dull',
  overrides: {
    'net.duplicate n2>n3 Vote#3': 0,
    'node.election-timeout n1#12': 0.9,
    'net.latency n1>n2 Vote#1': 'dull',
  },
};

describe('a repro in YAML', () => {
  it('parses to the same repro as JSON and explains its choices', () => {
    const yaml = reproYaml(repro, '../docs/schema/repro.schema.json');
    expect(yaml).toBe(`# yaml-language-server: $schema=../docs/schema/repro.schema.json
format: splitbrain-repro
version: 1
scenario: raft/leader-crash
seed: "7"
bug: counts-votes-not-voters
property: Leader Completeness
plan: # all that there is and happens
  nodes: 3
  clocks: true
  script:
    - { at: 1.8 s, client: c1, request: write, args: { key: "a, b: #c", value: 1 } }
  faults:
    - { at: 0, do: crash, whom: n1, for: 20.5 ms }
  until: 10 s
others: dull # where chance decides, nothing interesting happens
overrides: # but for these choices, each a number in [0, 1) or dull
  net.duplicate n2>n3 Vote#3: 0 # the 3rd Vote from n2 to n3 arrives twice
  node.election-timeout n1#12: 0.9 # the 12th election-timeout of n1 is higher than 90 % of them
  net.latency n1>n2 Vote#1: dull # the 1st Vote from n1 to n2: nothing interesting happens
`);
    expect(readRepro(yaml, 'r.yaml')).toEqual(repro);
    expect(readRepro(reproText(repro), 'r.json')).toEqual(repro);
  });

  it('preserves any string', () => {
    const parts = fc.constantFrom(
      'a',
      '1',
      '.',
      ':',
      ' ',
      '#',
      '-',
      '"',
      ',',
      '{',
      'e',
      '0x',
      'null',
      '\u0085',
      '\n',
      '>',
      '/',
    );
    const texts = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.array(parts, { maxLength: 5 }).map((all) => all.join('')),
    );
    fc.assert(
      fc.property(texts, (text) => {
        const script = [{ at: 0, client: 'c1', request: 'write', args: { [text]: text } }];
        expect(readRepro(reproYaml({ ...repro, script }), 'r.yaml').script).toEqual(script);
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('reports error locations correctly with either kind of comment', () => {
    const wrong = reproYaml(repro).replace('do: crash', 'do: crsh');
    expect(() => readRepro(wrong, 'r.yaml')).toThrow(/^r\.yaml:13:20: plan\.faults\.0\.do: .* found "crsh"/);
    const json = reproText(repro).replace('"seed": "7"', '// the 7th "seed"\n  "seed": 7');
    expect(() => readRepro(json, 'r.json')).toThrow(/^r\.json:6:11: seed: a text was expected, found 7$/);
  });
});
