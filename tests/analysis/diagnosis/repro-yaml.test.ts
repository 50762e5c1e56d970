import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readRepro, type Repro } from '../../../analysis/diagnosis/index.js';
import { reproText } from '../../../analysis/diagnosis/repro/repro-text.js';
import { reproYaml } from '../../../analysis/diagnosis/repro/repro-yaml.js';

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
    faults: [{ do: 'crash', target: 'n1', for: 20_500, at: 0 }],
    until: 10_000_000,
  },
  others: 'default',
  overrides: {
    'net.duplicate n2>n3 Vote#3': 0,
    'node.election-timeout n1#12': 0.9,
    'net.latency n1>n2 Vote#1': 'default',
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
plan: # the complete setup: nodes, operations and faults
  nodes: 3
  clocks: true
  script:
    - { at: 1.8 s, client: c1, request: write, args: { key: "a, b: #c", value: 1 } }
  faults:
    - { at: 0, do: crash, target: n1, for: 20.5 ms }
  until: 10 s
others: default # random choices take their defaults: no loss, typical delays
overrides: # exceptions, each a number in [0, 1) or "default"
  net.duplicate n2>n3 Vote#3: 0 # the 3rd Vote from n2 to n3 arrives twice
  node.election-timeout n1#12: 0.9 # the 12th election-timeout of n1 is larger than 90% of samples
  net.latency n1>n2 Vote#1: default # the 1st Vote from n1 to n2 takes its default value
`);
    expect(readRepro(yaml, 'r.yaml')).toEqual(repro);
    expect(readRepro(reproText(repro), 'r.json')).toEqual(repro);
  });

  it('writes standard names for stored values, and still reads the old ones', () => {
    const recovering: Repro = { ...repro, interventions: [{ do: 'reseed', seed: 'recovery', afterTime: 2_000_000 }] };
    for (const text of [reproYaml(recovering), reproText(recovering)]) {
      expect(text).toMatch(/seed"?: "?recovery/);
      expect(text).not.toMatch(/dull|peace/);
      expect(readRepro(text, 'new')).toEqual(recovering);
    }
    const old = JSON.stringify(recovering)
      .replaceAll('"default"', '"dull"')
      .replace('"recovery"', '"peace"')
      .replace('"crash","target"', '"crash","whom"');
    expect(old).toMatch(/whom.*dull.*peace/);
    expect(readRepro(old, 'old.json')).toEqual(recovering);
  });

  it('preserves any string', async () => {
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
    await fc.assert(
      fc.property(texts, (text) => {
        const script = [{ at: 0, client: 'c1', request: 'write', args: { [text]: text } }];
        expect(readRepro(reproYaml({ ...repro, script }), 'r.yaml').script).toEqual(script);
      }),
      { seed: 1, numRuns: 50 },
    );
  });

  it('reports error locations correctly with either kind of comment', () => {
    const wrong = reproYaml(repro).replace('do: crash', 'do: crsh');
    expect(() => readRepro(wrong, 'r.yaml')).toThrow(/^r\.yaml:13:20: plan\.faults\.0\.do: .* got "crsh"/);
    const json = reproText(repro).replace('"seed": "7"', '// the 7th "seed"\n  "seed": 7');
    expect(() => readRepro(json, 'r.json')).toThrow(/^r\.json:6:11: seed: expected a string, got 7$/);
  });
});
